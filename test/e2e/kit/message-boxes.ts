/** Replaces the system's message boxes, which a test cannot read or click. */
import type { ElectronApplication } from '@playwright/test';
import { until } from './bridge.ts';
import { inMain } from './in-main.ts';

/**
 * Answers all further message boxes with OK, and collects their texts. Returns a function that returns the collected texts and clears them.
 */
export async function readMessageBoxes(app: ElectronApplication): Promise<() => Promise<string[]>> {
  await app.evaluate(({ dialog }) => {
    const messages: string[] = [];
    Reflect.set(globalThis, 'saidInBoxes', messages);
    Reflect.set(dialog, 'showMessageBox', async (options: Electron.MessageBoxOptions) => {
      messages.push(`${options.message}\n${options.detail ?? ''}`);
      return { response: 0, checkboxChecked: false };
    });
  });
  return () => app.evaluate(() => (Reflect.get(globalThis, 'saidInBoxes') as string[]).splice(0));
}

interface OpenBox {
  readonly text: string;
  press(label: string): void;
}

/** Chooses Quit in the menu, and presses `button` in the question. Returns the question's text. Each call into main is safe to repeat. */
export async function quitFromMenu(app: ElectronApplication, button: 'Quit' | 'Keep running'): Promise<string> {
  await inMain(() =>
    app.evaluate(({ dialog, Menu }) => {
      Reflect.deleteProperty(globalThis, 'openBox');
      Reflect.set(dialog, 'showMessageBox', ({ message, detail, buttons = [] }: Electron.MessageBoxOptions) => {
        const { promise, resolve } = Promise.withResolvers();
        const box: OpenBox = { text: `${message}\n${detail}`, press: (label) => resolve({ response: buttons.indexOf(label) }) };
        Reflect.set(globalThis, 'openBox', box);
        return promise;
      });
      const entries = Menu.getApplicationMenu()?.items.flatMap(({ submenu }) => submenu?.items ?? []);
      entries?.find(({ label }) => label === 'Quit')?.click();
    }),
  );
  const read = () => inMain(() => app.evaluate(() => (Reflect.get(globalThis, 'openBox') as OpenBox | undefined)?.text ?? ''));
  const question = await until('the question before quitting', read, (text) => text !== '', 60_000);
  await inMain(() => app.evaluate((_, label) => (Reflect.get(globalThis, 'openBox') as OpenBox).press(label), button));
  return question;
}
