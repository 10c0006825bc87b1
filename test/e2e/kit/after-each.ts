/** What ends every window test. vitest.config.ts loads this file before each test file. */
import { basename } from 'node:path';
import { afterEach, expect } from 'vitest';
import { type RunningApp, runningApps, savePicture } from './app.ts';
import { ask } from './bridge.ts';
import { takeDocumentScrolls } from './document-scrolls.ts';

afterEach(async ({ task }) => {
  expect.soft(takeDocumentScrolls()).toEqual([]);
  if (task.result?.state !== 'fail') return;
  const name = `failed-${basename(task.file.name, '.test.ts')}-${task.name.slice(0, 60).replaceAll(/\W+/g, '-')}`;
  for (const [index, running] of [...runningApps].entries()) await reportFailure(running, `${name}-${index + 1}`);
});

async function reportFailure({ app, window }: RunningApp, name: string): Promise<void> {
  await savePicture(app, name);
  // A recorded screen has only the logs of its recording.
  const logs = window.url().includes('?load=') ? [] : await ask(window, 'app.logs', { service: null });
  const lines = logs.filter(({ service }) => !/^(validator|proxy)/.test(service)).map(({ service, text }) => `${service}: ${text}`);
  const text = (await window.locator('body').innerText()).replaceAll(/\n+/g, ' | ');
  process.stdout.write(`build/screenshots/${name}.png\n${text}\n${lines.slice(-20).join('\n')}\n`);
  // An open dialog would make the next test fail too.
  await window.keyboard.press('Escape');
}
