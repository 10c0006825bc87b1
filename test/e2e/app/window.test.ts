/**
 * Tests that the window opens from app://, is sandboxed, and survives a crash of its page.
 * `npm test` runs this file on every system, so it must stay cheap, and leave the developer's keychain and clipboard alone.
 */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { launch, picture, type RunningApp } from '../kit/app.ts';
import { until } from '../kit/bridge.ts';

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
