/** Starts the app with the sample network, and measures it with much data. Usage: app-data.ts file|viewer */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { launch } from '../e2e/kit/app.ts';
import { trySample } from '../e2e/kit/sample-trade.ts';
import { measureLargeFile } from './app-data/large-file.ts';
import { measureViewer } from './app-data/viewer.ts';

const isViewer = process.argv[2] === 'viewer';
const passphrase = 'a passphrase for the benchmark alone';

const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-bench-data-'));
const running = await launch({ userData: join(folder, 'user-data'), keyring: 'none', animations: true });
try {
  const { app, window } = running;
  app.context().setDefaultTimeout(isViewer ? 120_000 : 1_800_000);
  const answered = app.waitForEvent('window', { timeout: 0 }).then(async (secretWindow) => {
    for (const index of [0, 1]) await secretWindow.locator('input').nth(index).fill(passphrase);
    await secretWindow.locator('button[type=submit]').click();
  });
  const [sample] = await Promise.all([trySample(window), answered]);
  await (isViewer ? measureViewer(running, sample, passphrase) : measureLargeFile(running, folder));
} finally {
  await running.close();
  rmSync(folder, { recursive: true, force: true, maxRetries: 10, retryDelay: 200 });
}
