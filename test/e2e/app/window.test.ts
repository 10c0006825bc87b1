/**
 * Tests that the window opens from app://, is sandboxed, has context menus, and survives a crash of its page.
 * `npm test` runs this file on every system, so it must stay cheap, and leave the developer's keychain and clipboard alone.
 */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { launch, picture, type RunningApp } from '../kit/app.ts';
import { ask, until } from '../kit/bridge.ts';
import { watchMenus } from '../kit/system-menus.ts';

let running: RunningApp;
beforeAll(async () => {
  running = await launch();
});
afterAll(() => running.close());

test('the window opens from app://', async () => {
  expect(running.window.url()).toMatch(/^app:\/\/vouchsafe\//);
  await picture(running.app, 'first-window');
});

test('the renderer is sandboxed and has no access to Node APIs', async () => {
  expect(await running.window.evaluate(() => typeof Reflect.get(globalThis, 'require'))).toBe('undefined');
  expect(await running.window.evaluate(() => typeof Reflect.get(globalThis, 'process'))).toBe('undefined');
});

test("selected text and text fields have a context menu in the app's language", async () => {
  const { app, window } = running;
  const menus = await watchMenus(app);
  const lead = window.getByText('Keep, share and sell');
  await window.getByRole('heading', { name: 'Welcome to Vouchsafe' }).click({ button: 'right' });
  await lead.selectText();
  await lead.click({ button: 'right' });
  await expect.poll(menus).toEqual([['Copy']]);

  await ask(window, 'app.settings', { language: 'de' });
  await app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.webContents.send('event', 'app.help', {}));
  await window.getByRole('searchbox').click({ button: 'right' });
  await expect
    .poll(async () => (await menus()).at(-1))
    .toEqual(['Rückgängig', 'Wiederholen', 'Ausschneiden', 'Kopieren', 'Einfügen', 'Alles auswählen']);
  await ask(window, 'app.settings', { language: 'en' });
});

test('the page reloads after its process is killed', async () => {
  const { app } = running;
  const pid = await app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.webContents.getOSProcessId() ?? 0);
  const came = app.evaluate(
    ({ BrowserWindow }) =>
      new Promise<string>((resolve) => {
        const contents = BrowserWindow.getAllWindows()[0]?.webContents;
        contents?.once('did-finish-load', () => resolve(contents.getURL()));
      }),
  );
  process.kill(pid, 'SIGKILL');
  expect(await came).toMatch(/^app:\/\/vouchsafe\//);
  const text = () =>
    app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.webContents.executeJavaScript('document.body.textContent'));
  await until('the first screen', text, (shown) => String(shown).includes('Try with sample data'));
  expect(await app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.webContents.getOSProcessId())).not.toBe(pid);
});
