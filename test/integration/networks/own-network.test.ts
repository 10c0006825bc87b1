/**
 * Tests a network that the app hosts. The tests create the network, run it, and finally restore it from a backup.
 * The tests connect the services in the same way as the app's main process does.
 */

import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MessageChannel } from 'node:worker_threads';
import { ClassicLevel } from 'classic-level';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import type { ListedValidator } from '../../../core/ledger/validators.ts';
import { knownBackups } from '../../../core/network/authority/pkg/backups.ts';
import { chainAt, createValidator } from '../../../core/network/validator/creation.ts';
import { openValidatorKeys } from '../../../core/network/validator/state.ts';
import { homeDocuments } from '../../../core/platform/home/home-documents.ts';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import { Link, type Port } from '../../../core/platform/hosting/link.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { progressView } from '../../../core/platform/operations/shapes.ts';
import { entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import { readNetworkFile } from '../../../core/platform/rules/network/network-file.ts';
import { openForBackup, rehearseBackup, restoreBackup, saveBackup } from '../../../core/program/backup/backup.ts';
import { createMemberHome, unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { startService } from '../../../core/program/launch/service-home.ts';
import { withCommandProgram } from '../../../core/program/member/command-program.ts';
import { type ChannelName, contract, type RequestOf, type ResponseOf } from '../../../electron/ipc-contract.ts';
import { startNetworkService } from '../../../electron/processes/network-service.ts';
import { startOperator } from '../../../electron/processes/operator/service.ts';
import type { StartedService, Surroundings } from '../../../electron/processes/service-process.ts';
import { voteTwice } from '../../kit/consensus/double-voter.ts';
import { cheapCost } from '../../kit/runner/cheap-passphrase.ts';

const networkId = 'abcdefgh';
const key = new Uint8Array(32).fill(7);
const proxyCount = 3;

/** Starts a service and talks to it over a link, as the main process does. */
class Supervised {
  readonly link: Link;
  readonly notified: { readonly event: string; readonly value: unknown }[] = [];
  #service: StartedService | undefined;
  readonly #inside: Link;

  constructor() {
    const { port1, port2 } = new MessageChannel();
    this.link = new Link(port1 as unknown as Port);
    this.#inside = new Link(port2 as unknown as Port);
    for (const event of ['data.changed', 'failed']) this.link.listen(event, (value) => this.notified.push({ event, value }));
  }

  async start(start: (surroundings: Surroundings) => Promise<StartedService>, peers: ReadonlyMap<string, Supervised> = new Map()) {
    this.#service = await start({
      main: this.#inside,
      // If the requested peer service is not running, the promise stays pending forever.
      peer: (kind) => (peers.has(kind) ? Promise.resolve((peers.get(kind) as Supervised).link) : new Promise(() => undefined)),
      log: () => undefined,
    });
    this.#inside.serve(this.#service.handlers);
    return this;
  }

  /** Calls an IPC channel as a window does, and validates the answer against the channel's schema in ipc-contract.ts. */
  async ask<Name extends ChannelName>(name: Name, request: RequestOf<Name>): Promise<ResponseOf<Name>> {
    return contract[name].response.parse(await this.link.call(name, request)) as ResponseOf<Name>;
  }

  async stop(): Promise<void> {
    await this.#service?.stop();
  }
}

describe('a network hosted in the app', () => {
  const folder = mkdtempSync(join(tmpdir(), 'own-network-'));
  const home = join(folder, 'network');
  const backup = join(folder, 'ours.vouchsafe-backup');
  const passphrase = 'the passphrase of the backup';
  const services: Supervised[] = [];
  const proxies = new Map<string, Supervised>();
  const operator = new Supervised();
  let pkg: Supervised;
  let person: OpenHome;

  const serve = (kind: 'validator' | 'pkg' | 'proxy', ...names: string[]) => serveAt({ home, key }, kind, ...names);
  const serveAt = async (place: { home: string; key: Uint8Array }, kind: 'validator' | 'pkg' | 'proxy', ...names: string[]) => {
    const config = { homes: names.map((name) => join(place.home, name)), key: place.key };
    const service = await new Supervised().start((surroundings) => startNetworkService(kind, config, surroundings));
    services.push(service);
    return service;
  };

  beforeAll(async () => {
    await operator.start((surroundings) => startOperator({ home, key }, surroundings), proxies);
  });

  afterAll(async () => {
    await person?.close();
    await operator.stop();
    for (const service of services.reverse()) await service.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  test('does not exist before it is created', async () => {
    await expect(operator.ask('ownNetwork.blocks', { networkId, before: null })).rejects.toMatchObject({ code: 'NETWORK_NOT_MADE' });
  });

  test('can be created after a cancelled attempt', async () => {
    const plan = { name: 'Ours', proxies: proxyCount, threshold: 2 };
    const cancelling = new AbortController();
    const cancelled = operator.link.call('ownNetwork.init', plan, {
      signal: cancelling.signal,
      onProgress: (value) => {
        if (progressView.parse(value).step === 'network-contracts') cancelling.abort(new Error('cancelled by the user'));
      },
    });
    await expect(cancelled).rejects.toThrow('cancelled by the user');
    await expect(operator.ask('ownNetwork.applications', { networkId })).rejects.toMatchObject({ code: 'NETWORK_NOT_MADE' });

    const steps: string[] = [];
    let fraction = 0;
    const made = await operator.link.call('ownNetwork.init', plan, {
      onProgress: (value) => {
        const progress = progressView.parse(value);
        if (!steps.includes(progress.step)) steps.push(progress.step);
        expect(progress.fraction).toBeGreaterThanOrEqual(fraction);
        fraction = progress.fraction as number;
      },
    });
    expect(made).toEqual({ name: 'Ours', development: true, groups: [3, 3, 3, 3], proxies: proxyCount, threshold: 2 });
    expect(steps).toEqual(['network-keys', 'network-circuits', 'network-chain', 'network-contracts', 'network-file']);
    await expect(operator.link.call('ownNetwork.init', plan)).rejects.toMatchObject({ code: 'NETWORK_EXISTS' });
  });

  test('starts each service only from a home that was made for that kind of service', async () => {
    for (const group of [1, 2, 3, 4]) await serve('validator', ...[1, 2, 3].map((member) => `validator-${group}-${member}`));
    pkg = await serve('pkg', 'pkg');
    // The third proxy stays stopped.
    for (const index of [1, 2]) proxies.set(`proxy-${index}`, await serve('proxy', `proxy-${index}`));
    for (const service of services) expect(await service.link.call('status', {})).toMatchObject({ url: expect.stringMatching(/^http:/) });
    await expect(serve('validator', 'pkg')).rejects.toMatchObject({ code: 'HOME_NOT_A_SERVICE' });
    await expect(serve('proxy', 'proxy-1')).rejects.toMatchObject({ code: 'HOME_IN_USE' });
  });

  test('shows its blocks page by page, the newest first', async () => {
    const newest = await operator.ask('ownNetwork.blocks', { networkId, before: null });
    const numbers = newest.map(({ number }) => number);
    expect(numbers).toEqual(numbers.toSorted((left, right) => right - left));
    expect(numbers.at(-1)).toBe(0);
    const before = await operator.ask('ownNetwork.blocks', { networkId, before: 2 });
    expect(before.map(({ number }) => number)).toEqual([1, 0]);
    expect(await operator.ask('ownNetwork.blocks', { networkId, before: 0 })).toEqual([]);
  });

  test('shows its validators by group, and its fault tolerance', async () => {
    const { groups, resilience, epoch, height } = await vi.waitFor(
      async () => {
        const seen = await operator.ask('ownNetwork.validators', { networkId });
        for (const member of seen.groups.flat())
          expect(member).toMatchObject({ state: 'running', role: expect.any(String), company: 'Ours' });
        return seen;
      },
      { timeout: 60_000, interval: 250 },
    );
    expect(groups.map((group) => group.map(({ role }) => role).toSorted())).toEqual(groups.map(() => ['follower', 'leader', 'supervisor']));
    expect(epoch).toBe(0);
    expect(height).toBeGreaterThan(0);
    expect(resilience).toMatchObject({ makesBlocks: true, groupsToSpare: 1, membersToSpare: 3, lyingGroupsMax: 1, liarsThatFork: 2 });
  });

  test('shows the contents of a block, and verifies its finality from the genesis document', async () => {
    const [newest] = await operator.ask('ownNetwork.blocks', { networkId, before: null });
    const calls: (string | null)[] = [];
    for (let number = newest!.number; number > 0; number--) {
      const block = await operator.ask('ownNetwork.block', { networkId, number });
      expect(block.number).toBe(number);
      for (const { succeeded, gasUsed, kind, contract, method } of block.transactions) {
        expect({ succeeded, hasGas: gasUsed > 0 }).toEqual({ succeeded: true, hasGas: true });
        calls.push(kind === 'call' ? `${contract}.${method}` : kind);
      }
    }
    // Creating the network deployed its contracts and registered the verifying keys.
    expect(calls).toEqual(expect.arrayContaining(['creation', 'groth16Verifier.register', 'groth16Verifier.seal']));
    const proof = await operator.ask('ownNetwork.checkBlock', { networkId, number: newest!.number });
    expect(proof).toMatchObject({ hash: newest!.hash, epoch: 0, groups: 4 });
    expect(proof.signers.map(({ members, keys }) => [members, keys.length])).toEqual(proof.signers.map(() => [3, 2]));
    expect(proof.signers).toHaveLength(3);
    for (const search of [
      `#${newest!.number}`,
      newest!.hash,
      (await operator.ask('ownNetwork.block', { networkId, number: newest!.number })).transactions[0]!.hash,
    ])
      expect(await operator.ask('ownNetwork.blocks', { networkId, before: null, search })).toEqual([newest]);
    for (const search of ['Ada', '99999999', '1'.repeat(100), `0x${'1'.repeat(64)}`])
      expect(await operator.ask('ownNetwork.blocks', { networkId, before: null, search })).toEqual([]);
    expect(await operator.ask('ownNetwork.block', { networkId, number: 0 })).toMatchObject({ number: 0, transactions: [] });
    const beyond = { networkId, number: newest!.number + 1_000 };
    await expect(operator.ask('ownNetwork.block', beyond)).rejects.toMatchObject({ code: 'BLOCK_UNKNOWN' });
    await expect(operator.ask('ownNetwork.checkBlock', beyond)).rejects.toMatchObject({ code: 'BLOCK_UNKNOWN' });
  });

  test('shows what each proxy stores, and which proxy does not answer', async () => {
    const views = await operator.ask('ownNetwork.proxies', { networkId });
    expect(views.map(({ index, reachable }) => [index, reachable])).toEqual([
      [1, true],
      [2, true],
      [3, false],
    ]);
    expect(views[0]).toMatchObject({ ciphertexts: 0, uploads: 0, headers: 0, freeBytes: expect.any(Number) });
  });

  test('approves, funds and enrols a new member', async () => {
    const opened = await createMemberHome({
      home: join(folder, 'person'),
      lock: { key },
      networkFile: readFileSync(join(home, 'network.json'), 'utf8'),
      artifactFolder: join(folder, 'artifacts'),
    });
    person = opened.openHome;
    await person.membership.apply({ name: 'Ada Beispiel', contact: 'ada@example.org', roles: entityRoles.owner });
    await expect.poll(() => pkg.notified).toContainEqual({ event: 'data.changed', value: { topics: ['operator'] } });
    const [application] = await operator.ask('ownNetwork.applications', { networkId });
    expect(application).toMatchObject({ state: 'pending', roles: ['owner'], name: 'Ada Beispiel', pseudonyms: 0 });
    const { applicationId } = application!;
    const approved = await operator.ask('ownNetwork.decide', { networkId, applicationId, outcome: 'approve', reason: '' });
    expect(approved).toMatchObject({ state: 'approved', roles: ['owner'] });
    const { address } = person.keysOf(0).account;
    const amount = 10n ** 18n;
    // The test requests two transfers at the same time. The treasury must send them one after the other.
    await Promise.all([1, 2].map(() => operator.ask('ownNetwork.fund', { networkId, address, amount: amount.toString() })));
    expect(await person.coins(address)).toBe(2n * amount);
    await person.membership.enrol(1);
    expect(await person.chain.entity(address)).toMatchObject({ revoked: false });
    const coins = await operator.ask('ownNetwork.memberCoins', { networkId, applicationId });
    expect(coins).toMatchObject({ sent: String(2n * amount), payments: [{ wei: String(amount) }, { wei: String(amount) }] });
    const found = await operator.ask('ownNetwork.blocks', { networkId, before: null, search: address });
    const activities = found.flatMap((block) => block.activities);
    expect(activities.filter(({ kind }) => kind === 'transfer')).toMatchObject([{ wei: String(amount) }, { wei: String(amount) }]);
  });

  test('records a revocation on the chain, and ignores a repeat of that revocation', async () => {
    const [application] = await operator.ask('ownNetwork.applications', { networkId });
    const request = { networkId, applicationId: application!.applicationId, outcome: 'revoke', reason: 'left the company' } as const;
    expect(await operator.ask('ownNetwork.decide', request)).toMatchObject({ state: 'revoked', pseudonyms: 1 });
    expect(await person.chain.entity(person.keysOf(0).account.address)).toMatchObject({ revoked: true });
    expect(await operator.ask('ownNetwork.decide', request)).toMatchObject({ state: 'revoked' });
  });

  test('shows how fast blocks became final', async () => {
    const pace = await operator.ask('ownNetwork.pace', { networkId, minutes: 60 });
    // The field `waits` counts the transactions that were submitted to the validators since the validators last started.
    // There were four: two transfers, an enrolment and a revocation.
    expect(pace).toMatchObject({ blocks: expect.any(Number), at: expect.any(Array), waits: { count: 4 } });
    // The field `transactions` can be higher than four. A validator may receive the last block of the network's set-up only after the
    // validator has started. That validator then counts the transactions of this block too.
    expect(pace!.transactions).toBeGreaterThanOrEqual(4);
    expect(pace!.perSecond.some((rate) => rate !== null && rate > 0)).toBe(true);
    expect(pace!.perSecond[0]).toBeNull();
    expect(pace!.greatestMs.some((wait) => wait !== null && wait > 0)).toBe(true);
  });

  test('replaces a misbehaving validator and then removes the replacement', async () => {
    const networkFile = readFileSync(join(home, 'network.json'), 'utf8');
    const { network } = readNetworkFile(networkFile);
    const joining = { networkFile, host: '127.0.0.1' };
    const joinedHome = join(folder, 'joined');
    const joined = await new Supervised().start((surroundings) =>
      startNetworkService('validator', { homes: [joinedHome], key, joining }, surroundings),
    );
    services.push(joined);
    const standing = () => joined.link.call('standing', {});
    const { height } = await operator.ask('ownNetwork.validators', { networkId });
    await vi.waitFor(async () => expect(await standing()).toMatchObject({ height, group: null, others: 12 }), { timeout: 60_000 });
    const by = JSON.parse(readFileSync(join(joinedHome, 'validator.json'), 'utf8')) as ListedValidator;

    // The next validator runs only until it is added. The test then uses its keys to sign conflicting votes.
    const place = { home: join(folder, 'double-voter'), lock: { key } };
    const liar = await createValidator({ ...place, ...(await chainAt(home)), host: '127.0.0.1', port: 0, rpcPort: 0 });
    const change = (what: RequestOf<'ownNetwork.changeValidators'>['change']) =>
      operator.ask('ownNetwork.changeValidators', { networkId, change: what });
    const learner = await startService(place.home, place.lock, () => undefined);
    const { blockNumber: changedIn } = await change({ kind: 'add', group: 3, validator: liar }).finally(learner.stop);
    expect(network.checkpoint).toEqual({ height: 0, hash: network.chain.genesisHash });
    expect(await operator.ask('ownNetwork.checkpoint', { networkId })).toMatchObject({
      state: 'current',
      checkpoint: { height: changedIn },
    });
    const changing = await operator.ask('ownNetwork.block', { networkId, number: changedIn });
    expect(changing.transactions.at(-1)).toMatchObject({ contract: 'membership', method: 'change', succeeded: true });
    expect(await operator.ask('ownNetwork.misbehaviour', { networkId })).toEqual([]);
    // The blocks of the former list of validators count too.
    const signedBlocks = Object.values(await operator.ask('ownNetwork.lastSigned', { networkId }));
    expect(signedBlocks.length).toBeGreaterThanOrEqual(6);
    expect(Math.max(...signedBlocks)).toBeGreaterThanOrEqual(changedIn);

    const store = await HomeStore.open(place.home, place.lock);
    const keys = await openValidatorKeys(homeDocuments(store), place.home);
    await store.close();
    await voteTwice(network, keys);
    const [record] = await operator.ask('ownNetwork.misbehaviour', { networkId });
    expect(record).toMatchObject({ accused: liar.key, kind: 'two-prepares', epoch: 1 });
    const { transactions } = await operator.ask('ownNetwork.block', { networkId, number: record!.blockNumber });
    expect(transactions.find(({ hash }) => hash === record!.transactionHash)).toMatchObject({
      contract: 'misbehaviourRecords',
      method: 'record',
    });

    await change({ kind: 'replace', key: liar.key, by });
    await vi.waitFor(async () => expect(await standing()).toMatchObject({ group: 3, connected: 12 }), { timeout: 60_000 });
    // The others learn its height some time after they have connected to it.
    const groups = await vi.waitFor(
      async () => {
        const seen = await operator.ask('ownNetwork.validators', { networkId });
        expect(seen.groups[3]?.at(-1)).toMatchObject({ key: by.key, state: 'running', url: null });
        return seen.groups;
      },
      { timeout: 60_000, interval: 500 },
    );
    await change({ kind: 'remove', key: by.key });
    await vi.waitFor(async () => expect(await standing()).toMatchObject({ group: null }), { timeout: 60_000 });
    await expect(change({ kind: 'remove', key: groups[3]![0]!.key })).rejects.toMatchObject({ code: 'MEMBERSHIP_CHANGE_REFUSED' });
  });

  test('can be backed up while it runs, and a backup overwrites no file except an earlier backup of this network', async () => {
    const [validators] = services;
    const network = await openForBackup(home, { key }, async (target) => {
      await validators!.link.call('copyLedger', { folder: target });
      return true;
    });
    for (const _ of ['first', 'second']) await saveBackup(network, backup, passphrase, { cost: cheapCost });
    expect(await rehearseBackup(backup, passphrase)).toMatchObject({ kind: 'network' });
    const other = join(folder, 'other.txt');
    writeFileSync(other, 'something else');
    await expect(saveBackup(network, other, passphrase)).rejects.toMatchObject({ code: 'BACKUP_PLACE_OCCUPIED' });
    expect(readFileSync(other, 'utf8')).toBe('something else');
    // A backup by another program fails, because that program cannot get the ledger from the running validators.
    await expect(saveBackup(await openForBackup(home, { key }), join(folder, 'b'), passphrase)).rejects.toMatchObject({
      code: 'BACKUP_OF_RUNNING_NETWORK',
    });
  });

  test('continues when one group stops, and halts when two groups stop', async () => {
    const [first, second] = services;
    await first!.stop();
    const without = await operator.ask('ownNetwork.validators', { networkId });
    expect(without.groups[0]?.map(({ state, fault }) => [state, fault?.code])).toEqual(
      Array.from({ length: 3 }, () => ['unreachable', 'SERVICE_UNREACHABLE']),
    );
    expect(without.resilience).toMatchObject({ makesBlocks: true, groupsThatVote: 3, groupsToSpare: 0, membersToSpare: 1 });
    const { address } = person.keysOf(0).account;
    await operator.ask('ownNetwork.fund', { networkId, address, amount: '1' });
    await second!.stop();
    const { resilience } = await operator.ask('ownNetwork.validators', { networkId });
    expect(resilience).toMatchObject({ makesBlocks: false, groupsThatVote: 2, quorum: 3 });
  });

  test('refuses an application that does not exist', async () => {
    const request = { networkId, applicationId: `0x${'12'.repeat(16)}`, outcome: 'approve', reason: '' } as const;
    await expect(operator.ask('ownNetwork.decide', request)).rejects.toMatchObject({ code: 'PKG_APPLICATION_UNKNOWN' });
  });

  test('resumes from its backup on an empty machine', async () => {
    const before = await person.chain.entity(person.keysOf(0).account.address);
    await operator.stop();
    for (const service of services) await service.stop();
    // A damaged ledger must not prevent the backup.
    const [ledger] = globSync('**/ledger', { cwd: home });
    const damaged = new ClassicLevel(join(home, ledger as string));
    await damaged.put('an entry', 'without a checksum');
    await damaged.close();
    const atRest = await saveBackup(await openForBackup(home, { key }), join(folder, 'at-rest.vouchsafe-backup'), passphrase, {
      cost: cheapCost,
    });
    expect(atRest.summary.kind).toBe('network');
    const place = { home: join(folder, 'restored', 'network'), key: new Uint8Array(32).fill(8) };
    expect(await restoreBackup(backup, passphrase, place.home, { key: place.key })).toMatchObject({ kind: 'network' });
    expect(await knownBackups(join(place.home, 'pkg'))).toMatchObject([{ path: backup }]);
    rmSync(home, { recursive: true });

    for (const group of [1, 2, 3, 4]) await serveAt(place, 'validator', ...[1, 2, 3].map((member) => `validator-${group}-${member}`));
    await serveAt(place, 'pkg', 'pkg');
    for (const index of [1, 2, 3]) await serveAt(place, 'proxy', `proxy-${index}`);
    const again = await new Supervised().start((surroundings) => startOperator(place, surroundings));
    services.push(again);
    const { address } = person.keysOf(0).account;
    // The member knows a block that the backup lacks. It goes back only once the restored validators make blocks.
    const coins = await vi.waitFor(() => person.coins(address), { timeout: 120_000, interval: 500 });
    await again.ask('ownNetwork.fund', { networkId, address, amount: '1' });
    expect(await person.coins(address)).toBe(coins + 1n);
    await expect(person.chain.entity(address)).rejects.toThrow('The network was restored');
    await person.close();
    const config = { home: person.home, lock: { key } };
    const output = { warn: () => undefined, onError: (error: Error) => expect.unreachable(error.message) };
    expect(await withCommandProgram(config, output, (call) => call('reconciliation.get', {}))).toMatchObject({ state: 'done' });
    person = await unlockMemberHome(config);
    expect(await person.chain.entity(address)).toEqual(before);
    const [application] = await again.ask('ownNetwork.applications', { networkId });
    expect(application).toMatchObject({ state: 'revoked', name: 'Ada Beispiel', pseudonyms: 1 });
    // Each validator has recovered its earlier votes, and is voting again.
    const states = async () => (await again.ask('ownNetwork.validators', { networkId })).groups.flat().map(({ state }) => state);
    await expect.poll(states, { timeout: 60_000, interval: 500 }).toEqual(new Array(12).fill('running'));
  });
});
