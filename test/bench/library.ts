/**
 * Measures My data in the app, with 2,000 datasets of one day each. A third of them have tags, and the network does not run.
 * Usage: library.ts [--folder DIR]. A folder keeps the profile for the next run, because the imports take minutes.
 *
 * Each time lasts until the window shows the new rows, and the processor time covers all the app's processes.
 * The list is opened from Home, which has read the datasets' records. It then reads the row counts, which slows the first two sorts.
 */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { fromHex, type Hex } from '../../core/base/bytes.ts';
import { mapConcurrently } from '../../core/base/task-queue.ts';
import { openDocument } from '../../core/crypto/sealed-document.ts';
import { systemSealing } from '../../core/platform/home/argon2id.ts';
import { unlockMemberHome } from '../../core/program/home/home-opening.ts';
import { importTable } from '../../core/trade/datasets/tables.ts';
import { saveTags } from '../../core/trade/datasets/tags.ts';
import { launch, type RunningApp, savePicture } from '../e2e/kit/app.ts';
import { ask } from '../e2e/kit/bridge.ts';
import { choosePassphrase, confirmNewPhrase, secretPage, typePassphrase } from '../e2e/kit/secret-page.ts';
import { chooseFile } from '../e2e/kit/system-dialogs.ts';
import { createStoryNetwork } from '../kit/networks/story-network.ts';

const DATASETS = 2000;
/** Lets the app finish what follows a step, so that the next step does not pay for it. */
const SETTLE_MS = 1000;
const HOME_SETTLE_MS = 15_000;
const passphrase = 'a passphrase for the benchmark alone';
const machines = ['Kühlung', 'Pump', 'Boiler', 'Kiln', 'Press'];

const kept = parseArgs({ options: { folder: { type: 'string' } } }).values.folder;
const folder = kept ?? mkdtempSync(join(tmpdir(), 'vouchsafe-bench-library-'));
const userData = join(folder, 'user-data');

async function createProfile(): Promise<string> {
  mkdirSync(folder, { recursive: true });
  await createStoryNetwork(folder, passphrase);
  const { app, window, close } = await launch({ userData, keyring: 'none' });
  try {
    await Promise.all([ask(window, 'lock.begin', { withPassphrase: true }), choosePassphrase(app, passphrase)]);
    const { token } = await chooseFile(app, window, 'network', join(folder, 'network', 'network.json'));
    const applicant = { name: 'Ada', realName: 'Ada', contact: 'ada@example.org' };
    const creating = ask(window, 'profile.create', { ...applicant, roles: ['owner'], network: { file: token }, restore: false });
    return (await Promise.all([creating, confirmNewPhrase(app)]))[0].profileId;
  } finally {
    await close();
  }
}

/** Imports real files with the program's own import. The app must not be running. */
async function importDatasets(profileId: string): Promise<void> {
  const { sealed } = JSON.parse(readFileSync(join(userData, 'installation.json'), 'utf8')).state.keychain;
  const { key } = (await openDocument(systemSealing, 'sealing-key', { passphrase }, Buffer.from(sealed, 'base64'))) as { key: Hex };
  const openHome = await unlockMemberHome({ home: join(userData, 'profiles', profileId), lock: { key: fromHex(key) } });
  await mapConcurrently([...Array(DATASETS).keys()], 8, async (number) => {
    const day = (number * 739) % DATASETS;
    const timeOf = (row: number) => new Date(Date.UTC(2021, 0, 1 + day, 0, 30 * row)).toISOString();
    const rows = Array.from({ length: 10 + (number % 37) }, (_, row) => `${timeOf(row)},${20 + ((number + row) % 50) / 10},${row}\n`);
    const path = join(folder, `log-${number}.csv`);
    writeFileSync(path, `time,temperature (°C),power (kW)\n${rows.join('')}`);
    const name = `${machines[number % machines.length]} ${day}`;
    const { datasetId } = await importTable(openHome, path, { name, pseudonymIndex: 0, units: new Map() });
    if (number % 3 === 0) await saveTags(openHome, datasetId, [`Hall ${number % 7}`, 'checked']);
    rmSync(path);
  });
  await openHome.close();
}

/** The processor time of all the app's processes. A busy machine changes it less than the waiting time. */
async function processorMs({ app }: RunningApp): Promise<Map<string, number>> {
  const metrics = await app.evaluate((electron) => electron.app.getAppMetrics());
  return new Map(metrics.map(({ name, type, cpu }) => [name ?? type, 1000 * (cpu.cumulativeCPUUsage ?? 0)]));
}

interface Step {
  readonly route?: string;
  readonly header?: string;
  readonly search?: string;
}

/** Runs in the window. Returns the time from a step until the frame that shows other rows. */
async function timeStep({ route, header, search }: Step): Promise<number> {
  const names = () => [...document.querySelectorAll('[role=grid] strong')].slice(0, 5).map(({ textContent }) => textContent);
  const before = names().join();
  const begun = performance.now();
  if (route !== undefined) location.hash = route;
  for (const button of document.querySelectorAll<HTMLElement>('[role=columnheader] button'))
    if (button.textContent === header) button.click();
  if (search !== undefined) {
    document.querySelector<HTMLInputElement>('main input[type=search]')?.select();
    document.execCommand('insertText', false, search);
  }
  while (names().length === 0 || names().join() === before) {
    if (performance.now() - begun > 30_000) throw new Error('The rows have not changed.');
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
  await new Promise(requestAnimationFrame);
  return Math.round(performance.now() - begun);
}

async function measure(running: RunningApp, name: string, step: Step): Promise<void> {
  const before = await processorMs(running);
  const wall = await running.window.evaluate(timeStep, step);
  const used = [...(await processorMs(running))].map(([kind, ms]) => ({ kind, ms: Math.round(ms - (before.get(kind) ?? 0)) }));
  const processor = used.reduce((sum, { ms }) => sum + ms, 0);
  const shares = used.filter(({ ms }) => ms > 0).map(({ kind, ms }) => `${kind} ${ms}`);
  console.log(`${name}: ${wall} ms, with ${processor} ms of processor time (${shares.join(', ')})`);
  await running.window.waitForTimeout(SETTLE_MS);
}

async function measureAll(running: RunningApp): Promise<void> {
  const { app, window } = running;
  await window.waitForTimeout(HOME_SETTLE_MS);
  assert.equal((await ask(window, 'dataset.summary', {})).total, DATASETS);
  await measure(running, 'opening', { route: '/datasets' });
  await savePicture(app, 'bench-library');
  for (const header of ['Name', 'Period', 'Rows', 'Who has it']) {
    await measure(running, `sorting by ${header}`, { header });
    // No dataset has gone anywhere, so reversing that order would change no row.
    if (header !== 'Who has it') await measure(running, '  and reversing', { header });
  }
  await window.getByRole('button', { name: 'Imported' }).click();
  await window.waitForTimeout(SETTLE_MS);
  for (const search of ['kuhlung', 'hall 3 checked', 'pump 19', 'boiler']) await measure(running, `searching "${search}"`, { search });
  console.log('Goal: each step takes less than half a second on a quiet machine.');
}

try {
  if (!existsSync(userData)) await importDatasets(await createProfile());
  // The app would otherwise begin on the screen on which the last run has ended.
  rmSync(join(userData, 'window.json'), { force: true });
  const running = await launch({ userData, keyring: 'none' });
  try {
    await typePassphrase(await secretPage(running.app), passphrase);
    await measureAll(running);
  } finally {
    await running.close();
  }
} finally {
  if (kept === undefined) rmSync(folder, { recursive: true, force: true, maxRetries: 10, retryDelay: 200 });
}
