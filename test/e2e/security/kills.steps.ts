/**
 * Kills individual processes while they work, and later kills the whole app. Finished work must survive, interrupted work must
 * resume, and partial results must never look complete.
 */

import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, expect, test } from 'vitest';
import type { TaskView } from '../../../core/platform/operations/shapes.ts';
import { launch, newFolder, picture } from '../kit/app.ts';
import { killApp, killAtEachStart, killPage, killService, restarted } from '../kit/app-processes.ts';
import { ask, until } from '../kit/bridge.ts';
import { continueWith, running } from '../kit/journey.ts';
import { type Sample, sampleOf } from '../kit/sample-trade.ts';
import { answered, secretPage, typePassphrase } from '../kit/secret-page.ts';
import { buy, importFewRows, offered, record, recorded, requireFewRows } from '../kit/small-trade.ts';
import { chooseFile } from '../kit/system-dialogs.ts';
import { heightOf } from '../kit/validators.ts';
import { passphrase } from './passphrase.ts';

const allRows = fileURLToPath(new URL('../../../resources/sample/machine-temperature.csv', import.meta.url));
const interrupted = (call: Promise<unknown>) =>
  call.then(
    () => 'done',
    (error: unknown) => String(error),
  );

let sample: Sample;
let requestId: string;
let datasetId: string;

beforeAll(async () => {
  sample = sampleOf(await ask(running.window, 'app.get', {}));
});

const tasks = () => ask(running.window, 'app.tasks', {});
/** Waits until a task of this kind is running and satisfies `isThere`. */
const at = (kind: string, isThere: (task: TaskView) => boolean) =>
  until(`a step of ${kind}`, tasks, (all) => all.some((task) => task.kind === kind && task.state === 'running' && isThere(task)));
const become = (profileId: string) => ask(running.window, 'profile.switch', { profileId });

test('killing the data process during an import: the import fails, leaves no dataset and can be repeated', async () => {
  const { app, window } = running;
  await become(sample.owner);
  const before = await ask(window, 'dataset.list', {});
  const path = join(newFolder(), 'all-rows.csv');
  copyFileSync(allRows, path);
  const { token } = await chooseFile(app, window, 'data', path);
  const request = { file: token, name: 'All rows', columns: null, pseudonymIndex: 0 };
  const importing = interrupted(ask(window, 'dataset.import', request));
  await at('dataset.import', () => true);
  await killService(app, 'data');
  const outcome = await importing;
  expect(outcome).toContain('SERVICE_ENDED');
  expect(outcome).toContain('Repeat the step');
  await restarted(running, 'data');
  expect(await ask(window, 'dataset.list', {})).toEqual(before);
  const { datasetId: imported } = await ask(window, 'dataset.import', request);
  expect(await ask(window, 'dataset.get', { datasetId: imported })).toMatchObject({ rows: 22_695, state: 'imported' });
  expect(
    (await ask(window, 'viewer.rows', { subject: { kind: 'dataset', id: imported }, from: null, to: null, offset: 22_690, count: 10 }))
      .rows,
  ).toHaveLength(5);
});

test('killing the vault process of a profile while it publishes a dataset: publishing resumes automatically', async () => {
  const { app, window } = running;
  datasetId = await importFewRows(running, 'Few rows');
  const sharing = interrupted(ask(window, 'dataset.publish', { datasetId }));
  await at('dataset.publish', ({ progress }) => progress !== null);
  await killService(app, `vault-${sample.owner}`);
  await sharing;
  await restarted(running, 'vault');
  await recorded(window, datasetId);
  expect((await ask(window, 'activity.list', { datasetId })).items, 'recorded once').toHaveLength(1);
  await until('the end of every task', tasks, (all) => all.every(({ endedAtMs }) => endedAtMs !== null));
});

test('killing the prover during a proof: the proof is repeated', async () => {
  const { app, window } = running;
  await become(sample.consumer);
  const mine = async () => (await ask(window, 'requirement.mine', {})).items;
  const earlierIds = (await mine()).map((request) => request.requestId);
  const added = async () => (await mine()).filter((request) => !earlierIds.includes(request.requestId));
  const publishing = interrupted(requireFewRows(window));
  await at('requirement.publish', ({ progress }) => progress?.step === 'prove');
  await killService(app, 'prover');
  await publishing;
  await restarted(running, 'prover');
  const [requirement] = await until(
    'the publication',
    added,
    ([request]) => request?.state === 'open' && request.publishedInBlock !== null,
  );
  requestId = requirement?.requestId ?? '';
  expect(await added()).toHaveLength(1);
});

test('killing the validators, the PKG and the proxies during publishing: the services restart and publishing resumes', async () => {
  const { app, window } = running;
  await become(sample.owner);
  await ask(window, 'catalogue.add', { datasetId, title: 'Few rows', keywords: [] });
  const other = await importFewRows(running, 'Other rows', 50);
  const sharing = interrupted(ask(window, 'dataset.publish', { datasetId: other }));
  await at('dataset.publish', ({ progress }) => progress !== null);
  for (const kind of ['validator', 'pkg', 'proxy'] as const) await killService(app, kind);
  await sharing;
  for (const kind of ['validator', 'pkg', 'proxy'] as const) await restarted(running, kind);
  await recorded(window, other);
  expect((await ask(window, 'catalogue.list', {})).items).toMatchObject([{ datasetId }]);
  expect((await ask(window, 'activity.list', { datasetId: other })).items, 'recorded once').toHaveLength(1);
});

test('killing one validator group repeatedly: trading continues, and the group catches up after a restart', async () => {
  const { app, window } = running;
  const networkId = (await ask(window, 'app.get', {})).networks[0]?.id ?? '';
  const group = `validator-${networkId}-1`;
  const more = await importFewRows(running, 'More rows', 45);
  const sharing = interrupted(ask(window, 'dataset.publish', { datasetId: more }));
  await at('dataset.publish', ({ progress }) => progress !== null);
  const endKilling = await killAtEachStart(running, group);
  await sharing;
  await recorded(window, more);
  const { recordedInBlock } = await ask(window, 'dataset.get', { datasetId: more });
  expect((await ask(window, 'activity.list', { datasetId: more })).items, 'recorded once').toHaveLength(1);
  // Transactions become final even while the whole group is down.
  await record(window, await importFewRows(running, 'Rows that three groups record', 46));
  expect((await ask(window, 'app.services', {})).find(({ id }) => id === group)?.state).toBe('failing');
  await picture(app, 'killed-group');
  await endKilling();
  await ask(window, 'app.restartService', { id: group });
  for (const member of [1, 2, 3])
    await until(
      'the blocks that it missed',
      () => heightOf(running, networkId, `validator-1-${member}`),
      (height) => height > (recordedInBlock ?? Number.POSITIVE_INFINITY),
    );
});

test("killing the operator's process: the current call fails, and the next call succeeds", async () => {
  const { app, window } = running;
  const networkId = (await ask(window, 'app.get', {})).networks[0]?.id ?? '';
  const { pseudonyms } = await ask(window, 'identity.get', {});
  const { index, address } = pseudonyms[0] as (typeof pseudonyms)[number];
  const balance = async () =>
    BigInt((await ask(window, 'identity.get', {})).pseudonyms.find((pseudonym) => pseudonym.index === index)?.balance ?? '0');
  const before = await balance();
  const funding = interrupted(ask(window, 'ownNetwork.fund', { networkId, address, amount: '5' }));
  await at('ownNetwork.fund', () => true);
  await killService(app, 'operator');
  const outcome = await funding;
  if (outcome !== 'done') expect(outcome).toContain('SERVICE_ENDED');
  await restarted(running, 'operator');
  await ask(window, 'ownNetwork.fund', { networkId, address, amount: '7' });
  // Each transfer arrives in full or not at all.
  await until(
    'the coins',
    async () => String((await balance()) - before),
    (more) => more === '7' || more === '12',
  );
});

test('the services screen shows the restarts', async () => {
  const { app, window } = running;
  await window.evaluate(() => {
    location.hash = '/settings/services';
  });
  await window
    .getByText(/restarted (once|\d+ times)/)
    .first()
    .waitFor();
  await picture(app, 'killed-services');
  const services = await ask(window, 'app.services', {});
  expect(services.filter(({ restarts }) => restarts > 0).map(({ kind }) => kind)).toEqual(
    expect.arrayContaining(['data', 'vault', 'prover', 'validator', 'pkg', 'proxy', 'operator']),
  );
  expect(services.filter(({ state }) => state !== 'running')).toEqual([]);
});

test('killing the renderer during a proof: the same screen reloads, and the proof continues', async () => {
  const { app, window } = running;
  await window.evaluate(() => {
    location.hash = '/datasets';
  });
  await window.getByRole('row', { name: /Few rows/ }).waitFor();
  const earlierIds = (await tasks()).map(({ id }) => id);
  // This call never returns, because the test kills the renderer that makes the call.
  void interrupted(ask(window, 'offer.make', { requestId, datasetId, columns: null }));
  await at('offer.make', ({ progress }) => progress?.step === 'prove');
  const inPage = (code: string) =>
    app.evaluate(({ BrowserWindow }, script) => BrowserWindow.getAllWindows()[0]?.webContents.executeJavaScript(script), code);
  await killPage(app);
  await until(
    'the reload of the previous screen',
    () => inPage('document.querySelector("main")?.textContent ?? ""'),
    (text) => String(text).includes('Few rows'),
    120_000,
  );
  expect(await inPage('location.hash')).toBe('#/datasets');
  await picture(app, 'killed-window');
  const response = (await inPage('window.vouchsafe.call("app.tasks", {})')) as { value: TaskView[] };
  expect(
    response.value.filter(({ id, kind, state }) => kind === 'offer.make' && state !== 'failed' && !earlierIds.includes(id)),
  ).toHaveLength(1);
});

/** Kills all of the app's processes and starts the app again. */
async function killAndStart(): Promise<void> {
  await killApp(running);
  continueWith(await launch({ userData: running.userData }), 120_000);
  const prompt = await secretPage(running.app);
  await answered(prompt, () => typePassphrase(prompt, passphrase));
  await running.window.getByRole('navigation').first().waitFor();
  await become(sample.owner);
}

test('killing the whole app during a proof: the next start resumes the proof', async () => {
  await killAndStart();
  const { window } = running;
  const [offer] = (await ask(window, 'offer.list', { datasetId })).items;
  expect(offer?.workState).not.toBe('ended');
  await offered(window, offer?.offerId ?? '');
  expect((await ask(window, 'offer.list', { datasetId })).total).toBe(1);
});

test.each([
  ['commits and encrypts', ['imported', 'committed']],
  ['uploads', ['encrypted']],
  ['records', ['uploaded']],
])('killing the whole app while it %s a dataset: the next start resumes the work and records the dataset', async (what, steps) => {
  const { window } = running;
  const killed = await importFewRows(running, `Rows that it ${what}`, 1500);
  void interrupted(ask(window, 'dataset.publish', { datasetId: killed }));
  await at('dataset.publish', ({ progress }) => progress !== null && steps.includes(progress.step));
  await killAndStart();
  const begun = await ask(running.window, 'dataset.get', { datasetId: killed });
  expect(begun.state === 'ready', 'it is ready only when it is recorded').toBe(begun.state === 'ready' && begun.recordedInBlock !== null);
  // The network may still be starting.
  expect([undefined, 'SERVICE_UNREACHABLE', 'CHAIN_UNREACHABLE']).toContain(begun.obstacle?.code);
  await recorded(running.window, killed);
  expect((await ask(running.window, 'activity.list', { datasetId: killed })).items, 'recorded once').toHaveLength(1);
});

test('the trade completes after all these crashes', async () => {
  const { window } = running;
  const [offer] = (await ask(window, 'offer.list', { datasetId })).items;
  const offerId = offer?.offerId ?? '';
  await buy(window, sample.consumer, offerId);
  const { checks } = await ask(window, 'received.check', { offerId });
  expect(checks).toMatchObject([{ what: 'dataset-root', holds: true }]);
});
