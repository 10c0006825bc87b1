/**
 * Starts the app with the sample network and its two profiles. Before a run of several files, scripts/e2e.mjs runs this file as a program.
 * It then sets the sample up once, in the folder VOUCHSAFE_E2E_SAMPLE, and each test file gets a copy.
 */
import { cpSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { launch, newFolder, type RunningApp } from './app.ts';
import { ask, until } from './bridge.ts';
import { type Sample, trySample } from './sample-trade.ts';

const template = process.env.VOUCHSAFE_E2E_SAMPLE;

export interface SampleApp extends RunningApp {
  readonly sample: Sample;
}

/** Returns the app on Ada's Home. Call it once in a file, because all copies use the same ports. */
export async function launchSample(environment: Readonly<Record<string, string>> = {}): Promise<SampleApp> {
  const running = await launch({ environment, userData: template === undefined ? newFolder() : copyOf(template) });
  const sample = await (template === undefined ? trySample(running.window) : unlockSample(running));
  await running.window.getByRole('heading', { name: 'Hello, Ada' }).waitFor({ timeout: 120_000 });
  return { ...running, sample };
}

async function unlockSample({ window }: RunningApp): Promise<Sample> {
  const { profiles } = await ask(window, 'lock.unlock', {});
  await until(
    'the services',
    () => ask(window, 'app.services', {}),
    // The operator's process starts last.
    (services) => services.some(({ kind }) => kind === 'operator') && services.every(({ state }) => state === 'running'),
    240_000,
  );
  // The window has cached that the network was offline during its start.
  await window.reload();
  const idOf = (person: string) => profiles.find(({ name }) => name === person)?.id ?? '';
  return { owner: idOf('Ada'), consumer: idOf('Carl') };
}

function copyOf(folder: string): string {
  const userData = newFolder();
  cpSync(join(folder, 'user-data'), userData, { recursive: true });
  return userData;
}

if (import.meta.main && template !== undefined) {
  const running = await launch({ userData: join(template, 'user-data') });
  await trySample(running.window);
  await running.close();
  // On Linux, each test file has its own keyring. It starts as a copy of this one, which unseals the sample's key.
  if (process.platform === 'linux') cpSync(join(homedir(), '.local/share/keyrings'), join(template, 'keyrings'), { recursive: true });
}
