/**
 * Starts the app with the sample network and its two profiles. Before a run of several files, scripts/e2e.mjs runs this file as a program.
 * It then sets the sample up once, in the folder VOUCHSAFE_E2E_SAMPLE, and each test file gets a copy.
 */
import { cpSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { launch, newFolder, type RunningApp } from './app.ts';
import { ask, until } from './bridge.ts';
import { colocateValidators } from './colocated-validators.ts';
import { type Sample, sampleOf, trySample } from './sample-trade.ts';

const template = process.env.VOUCHSAFE_E2E_SAMPLE;

export interface SampleApp extends RunningApp {
  readonly sample: Sample;
}

interface SampleOptions {
  readonly environment?: Readonly<Record<string, string>>;
  /**
   * Runs each group of validators in its own process, as the app does for users. A test needs this if it shows, stops, changes or
   * backs up validators. By default, they share one process (colocated-validators.ts).
   */
  readonly separateGroups?: boolean;
}

/** Returns the app on Ada's Home. Call it once in a file, because all copies use the same ports. */
export async function launchSample({ environment = {}, separateGroups = false }: SampleOptions = {}): Promise<SampleApp> {
  const userData = newFolder();
  if (template === undefined) await setUpSample(userData);
  else cpSync(join(template, 'user-data'), userData, { recursive: true });
  if (!separateGroups) colocateValidators(userData);
  const running = await launch({ environment, userData });
  const sample = await unlockSample(running);
  await running.window.getByRole('heading', { name: 'Hello, Ada' }).waitFor({ timeout: 120_000 });
  return { ...running, sample };
}

export async function unlockSample({ window }: RunningApp): Promise<Sample> {
  const unlocked = await ask(window, 'lock.unlock', {});
  await until(
    'the services',
    () => ask(window, 'app.services', {}),
    // The operator's process starts last.
    (services) => services.some(({ kind }) => kind === 'operator') && services.every(({ state }) => state === 'running'),
    240_000,
  );
  // The window has cached that the network was offline during its start.
  await window.reload();
  return sampleOf(unlocked);
}

async function setUpSample(userData: string): Promise<void> {
  const running = await launch({ userData });
  await trySample(running.window);
  await running.close();
}

if (import.meta.main && template !== undefined) {
  await setUpSample(join(template, 'user-data'));
  // On Linux, each test file has its own keyring. It starts as a copy of this one, which unseals the sample's key.
  if (process.platform === 'linux') cpSync(join(homedir(), '.local/share/keyrings'), join(template, 'keyrings'), { recursive: true });
}
