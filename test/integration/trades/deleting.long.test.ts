/** Tests deleting with real services: during a sale, with a storage node away, after a crash, and with homes that are restored. */

import { once } from 'node:events';
import { cpSync, existsSync, readdirSync, readFileSync, watch } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { draftSale } from '../../../core/demo/owner-steps.ts';
import { commandOptions } from '../../../core/platform/hosting/link.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import type { Call } from '../../../core/platform/member/work/member-context.ts';
import { createMemberHome } from '../../../core/program/home/home-opening.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { restoreHome } from '../../../core/program/recovery/restore/restore.ts';
import type { DeletionView } from '../../../core/trade/operations/deletions.ts';
import { memberAt } from '../../kit/commands/cli-member.ts';
import { begin, vouchsafe } from '../../kit/commands/command-line.ts';
import { startTradeNetwork, type TradeNetwork, writeReadings } from '../../kit/networks/trade-network.ts';
import { codeOf } from '../../kit/services/services-scene.ts';

const DAY = 24 * 3600;
const patience = { timeout: 120_000 };
let net: TradeNetwork;
let owner: MemberProgram;
let buyer: MemberProgram;
let files = 0;
const faults: string[] = [];

const programOf = (openHome: OpenHome) =>
  openProgram(openHome, { notify: () => undefined, log: (line) => faults.push(line), translate: english });
const ada: Call = (name, request) => owner.call(name, request, commandOptions);
const carl: Call = (name, request) => buyer.call(name, request, commandOptions);
const at = (...names: string[]) => join(net.folder, ...names);
const statesOf = ({ nodes }: DeletionView) => nodes.map(({ state }) => state);
const filesAtNodes = () => net.services.proxies.map((home) => readdirSync(join(home, 'ciphertexts')).length);
const filesOf = (name: string) =>
  ['datasets', 'ciphertexts', 'received'].flatMap((folder) => readdirSync(at(name, folder))).filter((file) => file !== 'download.lock');

async function reopen(name = 'owner'): Promise<void> {
  await owner.close();
  owner = await programOf(await net.reopen(name));
}

async function imported(path = writeReadings(at(`${++files}.csv`), 40 + files)): Promise<Hex> {
  return (await ada('dataset.import', { path, columns: null, pseudonymIndex: 0 })).datasetId as Hex;
}

async function recorded(): Promise<Hex> {
  return (await ada('dataset.publish', { datasetId: await imported() })).datasetId as Hex;
}

async function asked(exclusiveDays = 0): Promise<Hex> {
  const slots = [{ asks: 'temperature', kind: 'number' as const, unit: '', claims: [{ fact: 'greatest', atMost: '50' }] }];
  const terms = { price: String(10n ** 18n), days: 60, exclusiveDays, checkOnDelivery: true, pseudonymIndex: 0 };
  return (await carl('requirement.publish', { words: { version: 2, slots, keywords: [] }, ...terms })).requestId as Hex;
}

const offered = async (requestId: Hex, datasetId: Hex) =>
  (await ada('offer.make', { requestId, datasetId, columns: null, part: { whole: true } })).offerId;

beforeAll(async () => {
  net = await startTradeNetwork();
  owner = await programOf(net.owner);
  buyer = await programOf(net.buyer);
}, 600_000);
afterAll(async () => {
  await Promise.all([owner.close(), buyer.close()]);
  await net.end();
  expect(faults).toEqual([]);
});

test('renames and archives a dataset, and deletes one that never left the computer without asking anybody', async () => {
  const datasetId = await imported();
  for (const name of [' ', 'two\nlines', 'x'.repeat(201)])
    expect(await codeOf(ada('dataset.rename', { datasetId, name }))).toBe('DATASET_NAME_INVALID');
  await ada('dataset.rename', { datasetId, name: ' Öfen ' });
  const requestId = await asked();
  const shown = async () => [
    (await ada('dataset.list', {})).total,
    (await ada('dataset.list', { archived: true })).total,
    (await ada('requirement.matches', { requestId })).total,
  ];
  await ada('dataset.archive', { datasetId, archived: true });
  expect(await shown()).toEqual([0, 1, 0]);
  await ada('dataset.archive', { datasetId, archived: false });
  expect(await shown()).toEqual([1, 0, 1]);
  expect(await ada('dataset.delete', { datasetId })).toMatchObject({ name: 'Öfen', state: 'deleted', nodes: [], obstacle: null });
  expect([await shown(), filesOf('owner'), await codeOf(ada('dataset.get', { datasetId }))]).toEqual([[0, 0, 0], [], 'DATASET_DELETED']);
});

test('deletes the parts of a dataset only if the owner says so', async () => {
  const datasetId = await imported();
  const part = (await ada('dataset.cut', { datasetId, cut: { columns: [1] } })).datasetId;
  await ada('dataset.delete', { datasetId });
  expect((await ada('dataset.list', {})).items).toMatchObject([{ datasetId: part }]);
  expect((await ada('dataset.delete', { datasetId, withParts: true })).parts).toMatchObject([{ datasetId: part, state: 'deleted' }]);
  expect(filesOf('owner')).toEqual([]);
});

test('lets a running sale finish, takes everything else back, and is not undone by a backup or the recovery phrase', async () => {
  const datasetId = await recorded();
  expect(await codeOf(ada('dataset.remove', { datasetId }))).toBe('DATASET_ON_CHAIN');
  await ada('catalogue.add', { datasetId, title: 'Oven', keywords: [] });
  const first = await asked();
  const second = await asked();
  const third = await asked();
  await owner.close();
  cpSync(at('owner'), at('backup'), { recursive: true });
  owner = await programOf(await net.reopen('owner'));
  const sold = await offered(first, datasetId);
  const open = await offered(second, datasetId);
  await draftSale(owner.member.openHome, third, datasetId);
  // The buyer pays, but has not received the data when the owner deletes it.
  const stop = new AbortController();
  const onProgress = ({ state }: { state?: string }) => (state === 'bought' ? stop.abort() : undefined);
  await expect(buyer.call('purchase.accept', { offerId: sold }, { ...commandOptions, signal: stop.signal, onProgress })).rejects.toThrow();
  expect((await ada('deletion.plan', { datasetId })).offers).toEqual({ open: 1, keptUntil: expect.any(Number) });

  const away = net.services.proxies[3] as string;
  await net.stop(away);
  expect(statesOf(await ada('dataset.delete', { datasetId }))).toEqual(['kept', 'kept', 'kept', 'away']);
  await net.start(away);
  expect([filesOf('owner'), (await carl('catalogue.list', {})).items]).toEqual([[], []]);
  expect((await ada('offer.list', {})).items).toMatchObject([
    { offerId: sold, chainState: 'sold', datasetName: expect.stringMatching(/csv/) },
    { offerId: open, chainState: 'unsold', workState: 'ended' },
  ]);
  expect(await codeOf(offered(third, datasetId))).toBe('DATASET_DELETED');

  await carl('purchase.receive', { offerId: sold });
  expect(await codeOf(carl('received.delete', { offerId: sold }))).toBe('PURCHASE_NOT_ENDED');
  await carl('purchase.confirm', { offerId: sold });
  expect(await ada('offer.continue', { offerId: sold })).toMatchObject({ workState: 'ended', outcome: 'paid' });
  expect((await carl('received.list', {})).total).toBe(1);
  await carl('received.delete', { offerId: sold });
  const left = [(await carl('received.list', {})).total, (await carl('offer.list', { state: 'under-way' })).total, filesOf('buyer')];
  expect(left).toEqual([0, 0, []]);
  await expect(carl('received.save', { offerId: sold, path: at('copy.csv') })).rejects.toThrow('is deleted from this computer');

  await reopen('backup');
  expect(await codeOf(offered(third, datasetId))).toBe('PROXY_DATASET_DELETED');
  const config = { home: at('phrase'), lock: net.lock };
  const networkFile = readFileSync(at('network', 'network.json'), 'utf8');
  await (await createMemberHome({ ...config, networkFile, phrase: net.owner.phrase })).openHome.close();
  const { openHome, report } = await restoreHome(config);
  await openHome.close();
  expect([report.restored.filter(({ kind }) => kind === 'dataset'), report.missing]).toMatchObject([[{ state: 'deleted' }], []]);
  expect(filesOf('phrase')).toEqual([]);

  // The restored home goes on with the deletion, and asks again by itself at the date that the nodes name.
  await reopen('phrase');
  await owner.begin();
  const deletion = async () => (await ada('deletion.list', { datasetId })).items[0] as DeletionView;
  await expect.poll(async () => statesOf(await deletion()), patience).toEqual(['kept', 'kept', 'kept', 'kept']);
  expect(filesAtNodes()).toEqual([1, 1, 1, 1]);
  await net.wait(31 * DAY);
  await expect.poll(async () => (await deletion()).state, patience).toBe('deleted');
  await expect.poll(() => owner.member.agenda.views(), patience).toEqual([]);
  expect(filesAtNodes()).toEqual([0, 0, 0, 0]);
  await reopen();
  expect((await ada('dataset.delete', { datasetId })).state).toBe('deleted');
}, 600_000);

test('an exclusive sale outlasts the deletion, so the same file cannot be sold again', async () => {
  const datasetId = await recorded();
  await carl('purchase.accept', { offerId: await offered(await asked(100), datasetId) });
  await ada('dataset.delete', { datasetId });
  const again = await imported(at(`${files}.csv`));
  await ada('dataset.publish', { datasetId: again });
  expect(await codeOf(offered(await asked(), again))).toBe('OFFER_EXCLUSIVE');
  // The next tests count files, so wait until all nodes have copied this one.
  await expect.poll(() => new Set(filesAtNodes()).size, patience).toBe(1);
}, 600_000);

test('finishes at the next start, at whichever write the program has crashed', async () => {
  // The second write is the owner's decision.
  for (let writes = 2, hasCrashed = true; hasCrashed; writes++) {
    const before = filesAtNodes();
    const datasetId = await recorded();
    const { documents } = owner.member.openHome;
    let left = writes;
    hasCrashed = false;
    for (const name of ['save', 'remove'] as const) {
      const write = documents[name].bind(documents) as (...values: unknown[]) => Promise<void>;
      vi.spyOn(documents, name).mockImplementation((...values: unknown[]) => {
        hasCrashed ||= left-- <= 0;
        return hasCrashed ? Promise.reject(new Error('crashed')) : write(...values);
      });
    }
    await codeOf(ada('dataset.delete', { datasetId })).catch(() => undefined); // What counts is the state after the restart.
    await reopen();
    faults.length = 0;
    expect(await codeOf(ada('dataset.get', { datasetId }))).toBe('DATASET_DELETED');
    await owner.begin();
    await expect.poll(() => owner.member.agenda.view({ kind: 'deletion', id: datasetId }), patience).toBeUndefined();
    expect((await ada('deletion.list', { datasetId })).items).toMatchObject([{ state: 'deleted' }]);
    expect([existsSync(at('owner', 'datasets', datasetId.slice(2))), filesAtNodes()]).toEqual([false, before]);
    await reopen();
  }
}, 600_000);

test('the command finishes a deletion during which both it and a storage node were killed', async () => {
  const before = filesAtNodes();
  const datasetId = await recorded();
  await owner.close();
  const run = { passphrase: net.lock.passphrase };
  const [home, slowHome] = net.services.proxies as [string, string];
  const inOwnProcess = async (proxy: string) => {
    await net.stop(proxy);
    const started = begin(['storage-node', '--home', proxy], run);
    onTestFinished(() => started.end('SIGKILL'));
    await started.says('ready: ');
    return started;
  };
  const node = await inOwnProcess(home);
  const slow = await inOwnProcess(slowHome);
  // The command saves the nodes' answers together. A paused node keeps it from finishing before the kill arrives.
  process.kill(slow.pid, 'SIGSTOP');
  const args = ['dataset', 'delete', datasetId, '--home', at('owner')];
  /** Runs the command, and kills `victim` or else the command at the first change in `folder`. */
  const killAt = async (folder: string, victim?: typeof node) => {
    const watcher = watch(folder);
    const command = begin(args, run);
    await once(watcher, 'change');
    watcher.close();
    await (victim ?? command).end('SIGKILL');
    await command.end('SIGKILL');
  };
  await killAt(at('owner', 'ciphertexts'));
  const { cli } = memberAt(at('owner'), run);
  expect(await cli('dataset', 'list')).toContainEqual(expect.objectContaining({ datasetId, state: 'deleting', nodes: [] }));
  await killAt(join(home, 'ciphertexts'), node);
  process.kill(slow.pid, 'SIGCONT');
  const { code, output, errors } = await vouchsafe(args, run);
  expect([code, errors, output]).toEqual([0, '', expect.stringContaining('storage node 1: not confirmed: it does not answer')]);
  await net.start(home);
  expect(await cli('dataset', 'delete', datasetId)).toMatchObject({ state: 'deleted' });
  expect(await cli('dataset', 'list', '--deleted')).toContainEqual(expect.objectContaining({ datasetId, state: 'deleted' }));
  expect([filesOf('owner').filter((name) => name.includes(datasetId.slice(2))), filesAtNodes()]).toEqual([[], before]);
  owner = await programOf(await net.reopen('owner'));
}, 600_000);
