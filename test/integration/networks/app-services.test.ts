/**
 * Tests the app's services without windows. The test connects the services in the same way as the main process does. Two profiles trade a
 * file on a real network, using only the IPC channels. The tests include cancellation, restarts and refused calls.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MessageChannel } from 'node:worker_threads';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { english } from '../../../core/base/sentence.ts';
import { type Handlers, Link, type Port } from '../../../core/platform/hosting/link.ts';
import type { Notice } from '../../../core/platform/member/work/member-context.ts';
import type { RequirementDescriptionView } from '../../../core/trade/operations/requests.ts';
import { type ChannelName, contract, type RequestOf, type ResponseOf } from '../../../electron/ipc-contract.ts';
import { startData } from '../../../electron/processes/data/service.ts';
import { startProver } from '../../../electron/processes/prover-service.ts';
import type { StartedService } from '../../../electron/processes/service-process.ts';
import { startVault } from '../../../electron/processes/vault/service.ts';
import { type Service, serve, vouchsafe, withoutSlowNotices } from '../../kit/commands/command-line.ts';
import { createStoryNetwork, storyServices, writeSampleRows } from '../../kit/networks/story-network.ts';

const ROWS = 300;
const passphrase = 'the operator of the network';
const ether = 10n ** 18n;
const choice = { pseudonymIndex: 0 };

/** Returns both ends of a link, named `here` and `there`. The second end uses `handlers` to answer calls. */
function connected(handlers: Handlers = {}): { readonly here: Link; readonly there: Link } {
  const { port1, port2 } = new MessageChannel();
  return { here: new Link(port1 as unknown as Port), there: new Link(port2 as unknown as Port, handlers) };
}

/** A request in the form that a service receives. The main process adds file paths before it forwards a request. */
type Sent<Name extends ChannelName> = (string extends keyof RequestOf<Name> ? unknown : Omit<RequestOf<Name>, 'file'>) & {
  readonly path?: string;
  readonly home?: string;
};
interface ServiceEvent {
  readonly event: string;
  readonly value: unknown;
}

/** A client for a service. Like the main process, it validates every answer against the IPC contract. */
class ServiceClient {
  readonly link: Link;
  readonly notified: ServiceEvent[] = [];
  readonly service: StartedService;

  constructor(link: Link, service: StartedService) {
    this.link = link;
    this.service = service;
    for (const event of ['changed', 'work', 'notice', 'log']) link.listen(event, (value) => this.notified.push({ event, value }));
  }

  async ask<Name extends ChannelName>(
    name: Name,
    request: Sent<Name>,
    options: { readonly signal?: AbortSignal; readonly onProgress?: (progress: unknown) => void } = {},
  ): Promise<ResponseOf<Name>> {
    const response = await this.link.call(name, request, options);
    return contract[name].response.parse(response) as ResponseOf<Name>;
  }
}

describe('two profiles of the app', () => {
  const folder = mkdtempSync(join(tmpdir(), 'app-services-'));
  const at = (...names: string[]) => join(folder, ...names);
  const key = new Uint8Array(32).fill(7);
  let network: Service | undefined;
  let prover: StartedService;
  let data: ServiceClient;
  let owner: ServiceClient;
  let consumer: ServiceClient;

  async function openData(): Promise<ServiceClient> {
    prover = await startProver();
    const service = await startData({}, { peer: async () => connected(prover.peerHandlers).here, log: () => undefined });
    return new ServiceClient(connected(service.handlers).here, service);
  }

  async function openVault(name: string, create?: { readonly networkFile: string }): Promise<ServiceClient> {
    const main = connected();
    const surroundings = {
      main: main.there,
      peer: async (kind: string) => connected(kind === 'data' ? data.service.peerHandlers : prover.peerHandlers).here,
      log: (line: string) => main.there.notify('log', line),
    };
    const config = { home: at(name), key, artifactFolder: at('artifacts'), ...(create === undefined ? {} : { create }) };
    const service = await startVault(config, surroundings);
    main.there.serve(service.handlers);
    return new ServiceClient(main.here, service);
  }

  async function enrolled(name: string, role: 'owner' | 'consumer', networkFile: string): Promise<ServiceClient> {
    const vault = await openVault(name, { networkFile });
    expect(await vault.ask('identity.get', {})).toMatchObject({ state: 'not-applied', pseudonyms: [] });
    const applied = await vault.ask('identity.apply', { realName: name, contact: `${name}@example.org`, roles: [role] });
    expect(applied.state).toBe('pending');
    const { output } = await vouchsafe(['member', 'list', '--network-home', at('network')], { passphrase });
    const application = new RegExp(`^(0x[0-9a-f]{32})  pending .*${name}`, 'm').exec(output)?.[1] as string;
    await vouchsafe(['member', 'approve', application, '--network-home', at('network')], { passphrase });
    const { pseudonyms } = await vault.ask('identity.enrol', { count: 1 });
    expect(await vault.ask('identity.get', {})).toMatchObject({ state: 'enrolled', isRenewalDue: false });
    await vouchsafe(['network', 'fund', pseudonyms[0]?.address as string, '20', '--home', at('network')], { passphrase });
    return vault;
  }

  beforeAll(async () => {
    await createStoryNetwork(folder, passphrase);
    network = await serve(['network', 'start', '--home', at('network')], storyServices, { passphrase });
    data = await openData();
    const networkFile = readFileSync(at('network', 'network.json'), 'utf8');
    owner = await enrolled('Ada', 'owner', networkFile);
    consumer = await enrolled('Carl', 'consumer', networkFile);
    await writeSampleRows(at('data.csv'), ROWS);
  });
  afterAll(async () => {
    for (const asked of [owner, consumer, data]) await asked?.service.stop();
    await prover?.stop();
    await network?.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  test('trade a file through the IPC channels, and resume a cancelled proof', async () => {
    const { phrase } = await owner.link.call<{ phrase: string }>('phrase', {});
    expect(phrase.split(' ')).toHaveLength(24);
    expect(await owner.link.call('summary', {})).toMatchObject({ enrolled: true, roles: ['owner'] });
    expect(await owner.ask('network.status', {})).toMatchObject({ online: true, pkg: 'reachable', threshold: 2 });

    // Inspect the file.
    const inspection = await data.link.call<Omit<ResponseOf<'file.inspect'>, 'file'>>('file.inspect', { path: at('data.csv') });
    expect(inspection.rows).toBe(ROWS);
    expect(inspection.columns.map(({ type }) => type)).toEqual(['time', 'number']);

    // Publish a request.
    const asked = (claims: RequirementDescriptionView['slots'][number]['claims']): RequirementDescriptionView => ({
      version: 2,
      slots: [{ asks: 'Temperature', kind: 'number', unit: 'Cel', claims }],
      keywords: ['machine'],
    });
    const words = asked([
      { fact: 'least', atLeast: '-20' },
      { fact: 'greatest', atMost: '50' },
      { fact: 'values', atLeast: String(ROWS) },
    ]);
    const { problem } = await consumer.ask('requirement.check', {
      words: asked([
        { fact: 'least', atLeast: '5' },
        { fact: 'greatest', atMost: '4' },
      ]),
    });
    expect(english(problem ?? '')).toMatch(/No data can meet this/);
    expect(await consumer.ask('requirement.check', { words })).toEqual({ problem: null });
    const price = String(5n * ether);
    const requirement = await consumer.ask('requirement.publish', { words, price, days: 7, exclusiveDays: 0, pseudonymIndex: 0 });
    expect(requirement).toMatchObject({
      state: 'open',
      mine: true,
      words,
      terms: { price, deposit: String(ether / 2n), exclusiveUntil: 0, checkOnDelivery: false },
    });
    expect((await consumer.ask('requirement.mine', {})).items).toHaveLength(1);

    // Import a dataset.
    const chosen = { columns: [0, 1], answers: { units: { value: { unit: '°F' } } } };
    const imported = await owner.ask('dataset.import', { path: at('data.csv'), name: 'Machine', ...choice, ...chosen });
    expect(imported).toMatchObject({ state: 'imported', name: 'Machine', rows: ROWS, publishing: false });
    expect(imported.columns.map(({ name, unit }) => [name, unit])).toEqual([
      ['timestamp', ''],
      ['value', '[degF]'],
    ]);
    const { datasetId } = imported;
    const view = { subject: { kind: 'dataset', id: datasetId }, from: null, to: null } as const;
    const page = await owner.ask('viewer.rows', { ...view, offset: 290, count: 100 });
    expect(page.rows).toHaveLength(10);
    expect(page.rows[0]?.[0]).toMatch(/^2013-12-.*Z$/);
    expect(page.totalRows).toBe(ROWS);
    const { series } = await owner.ask('viewer.read', { ...view, series: ['1'], buckets: 10 });
    expect(series).toMatchObject([{ statistics: { count: ROWS } }]);
    const steps: unknown[] = [];
    const ready = await owner.ask('dataset.publish', { datasetId }, { onProgress: (progress) => steps.push(progress) });
    expect(ready).toMatchObject({ state: 'ready', publishing: false, obstacle: null });
    expect(steps).toContainEqual({ step: 'encrypted', fraction: null });
    expect(steps).not.toContainEqual(expect.objectContaining({ step: 'prove' }));

    // The title of the owner's column differs from the title in the request, so the owner selects the column by hand.
    const { requestId } = requirement;
    const [open] = (await owner.ask('requirement.open', {})).items;
    expect(open?.requirement).toMatchObject({ requestId, mine: false });
    expect(open?.best).toEqual({ datasetId, datasetName: 'Machine', verdict: 'other-names', columns: [1], ready: true });
    expect(await owner.ask('offer.dryRun', { requestId, datasetId, columns: null })).toMatchObject({
      holds: false,
      slots: [{ column: null }],
    });
    const trial = await owner.ask('offer.dryRun', { requestId, datasetId, columns: [1] });
    expect(trial).toMatchObject({
      holds: true,
      slots: [{ column: 1, fits: true, claims: [{ holds: true }, { holds: true }, { holds: true }] }],
    });

    // Start the offer, cancel it, and resume it.
    const stop = new AbortController();
    const cancelled = owner.ask(
      'offer.make',
      { requestId, datasetId, columns: [1] },
      { signal: stop.signal, onProgress: (progress) => (progress as { step: string }).step === 'proved' && stop.abort() },
    );
    await expect(cancelled).rejects.toMatchObject({ name: 'AbortError' });
    const [begun] = (await owner.ask('offer.list', {})).items;
    expect(begun).toMatchObject({
      side: 'owner',
      workState: expect.stringMatching(/^(proved|granted)$/),
      chainState: 'none',
      waitsFor: 'me',
    });
    const { offerId } = begun as NonNullable<typeof begun>;
    expect(begun?.isInProgress).toBeUndefined();
    expect(await owner.ask('offer.continue', { offerId })).toMatchObject({
      workState: 'offered',
      chainState: 'open',
      waitsFor: 'consumer',
      possibleSteps: ['revoke'],
      answer: [{ title: 'value', unit: '[degF]' }],
    });

    // The buyer buys while the owner is offline. The data is checked and the owner is paid.
    await vi.waitFor(
      () => expect(notices(consumer)).toEqual([{ message: 'An offer arrived', about: { kind: 'offer', id: offerId, side: 'consumer' } }]),
      { timeout: 30_000, interval: 200 },
    );
    expect(await consumer.ask('requirement.offers', { requestId })).toMatchObject([
      { offerId, side: 'consumer', waitsFor: 'me', workState: null },
    ]);
    await owner.service.stop();
    expect(await consumer.ask('purchase.fetch', { offerId })).toMatchObject({ workState: 'fetched', chainState: 'open', waitsFor: 'me' });
    expect(await consumer.ask('purchase.accept', { offerId })).toMatchObject({ workState: 'ended', chainState: 'paid', received: true });
    expect((await consumer.ask('received.list', {})).items).toMatchObject([{ offerId, rows: ROWS, fileName: '' }]);
    const { checks } = await consumer.ask('received.check', { offerId });
    expect(checks.filter(({ holds }) => !holds)).toEqual([]);
    expect(checks.map(({ what }) => what)).toEqual(['dataset-root']);
    expect(await consumer.ask('received.save', { offerId, path: at('copy.csv') })).toMatchObject({ path: at('copy.csv'), isTable: true });
    expect(readFileSync(at('copy.csv'), 'utf8').trim().split('\n')).toHaveLength(ROWS + 1);
    const copy = await consumer.ask('viewer.rows', { ...view, subject: { kind: 'purchase', id: offerId }, offset: 290, count: 100 });
    expect(copy.rows).toEqual(page.rows);

    owner = await openVault('Ada');
    await vi.waitFor(async () => expect((await owner.ask('offer.get', { offerId })).workState).toBe('ended'), {
      timeout: 60_000,
      interval: 500,
    });
    const [payment] = (await owner.ask('offer.payments', {})).items;
    const ended = (await owner.ask('activity.list', {})).items.find(({ event }) => event === 'Ended');
    expect(payment).toMatchObject({ offer: { offerId, price, side: 'owner' }, atSeconds: ended?.atSeconds });
    const identity = await owner.ask('identity.get', {});
    expect(identity.pseudonyms[0]?.credit).toBe(String(5n * ether + ether / 2n));
    await owner.ask('identity.withdraw', { pseudonymIndex: 0, to: identity.pseudonyms[0]?.address as string });
    expect((await owner.ask('identity.get', {})).pseudonyms[0]?.credit).toBe('0');

    // Check the history.
    const events = (await owner.ask('activity.list', {})).items.map(({ event }) => event);
    expect(events).toEqual(expect.arrayContaining(['DataRecorded', 'Published', 'Offered', 'Bought', 'Ended']));
    expect((await owner.ask('activity.list', { datasetId })).total).toBeGreaterThan(3);
    await consumer.ask('activity.export', { path: at('activity.csv') });
    expect(readFileSync(at('activity.csv'), 'utf8').split('\r\n').length).toBeGreaterThan(4);
    const [person] = (await consumer.ask('person.list', {})).items.filter(({ mine }) => !mine);
    expect(person).toMatchObject({ trades: 1, roles: ['owner'], name: null });
    await consumer.ask('person.name', { address: person?.address as string, name: 'Ada of the mill' });
    expect((await consumer.ask('person.list', {})).items).toContainEqual({ ...person, name: 'Ada of the mill' });
    expect(await owner.ask('outbox.list', {})).toEqual([]);
    const logged = [...owner.notified, ...consumer.notified].filter(({ event }) => event === 'log');
    expect(logged.filter(({ value }) => withoutSlowNotices(String(value)) !== '')).toEqual([]);
  });

  test('keep work that waits for the network, and resume it after a restart', async () => {
    writeFileSync(at('other.csv'), readFileSync(at('data.csv')));
    const other = { path: at('other.csv'), columns: null, ...choice };
    const spare = await owner.ask('dataset.import', { ...other, name: 'Spare' });
    await owner.ask('dataset.delete', { datasetId: spare.datasetId });
    await network?.stop();
    const { datasetId } = await owner.ask('dataset.import', { ...other, name: 'Offline' });
    const waiting = await owner.ask('dataset.publish', { datasetId });
    expect(waiting).toMatchObject({ state: 'encrypted', publishing: true, obstacle: { code: 'SERVICE_UNREACHABLE' } });
    expect(await owner.ask('outbox.list', {})).toContainEqual(expect.objectContaining({ kind: 'dataset', state: 'waiting' }));
    // A window's answer may rest on a poll of the chain that is two seconds old.
    await expect.poll(() => owner.ask('network.status', {}), { timeout: 60_000 }).toMatchObject({ online: false, pkg: 'unreachable' });
    expect(await owner.ask('offer.payments', { limit: 50 })).toMatchObject({ wei: String(5n * ether) });
    // A whole statement says how old its data is.
    expect(await owner.ask('offer.payments', {})).toMatchObject({ wei: String(5n * ether), asOfMs: expect.any(Number) });
    const trade = { offerId: (await consumer.ask('received.list', {})).items[0]?.offerId ?? '' };
    expect((await consumer.ask('protection.check', trade)).results).toMatchObject([{ outcome: 'not-checked' }, { outcome: 'passed' }]);
    expect(await consumer.ask('protection.get', trade)).toMatchObject({ isOffline: true, steps: Array(8).fill({ state: 'done' }) });
    expect(await consumer.ask('protection.block', { number: 1 })).toBeNull();
    const table = at('Carl', 'received', trade.offerId, 'table');
    const bytes = readFileSync(table);
    writeFileSync(table, bytes.with(100, (bytes[100] as number) ^ 1));
    expect((await consumer.ask('protection.check', trade)).results[1]).toMatchObject({ subject: 'data', outcome: 'failed' });
    expect((await owner.ask('dataset.list', {})).items.map(({ name }) => name)).toEqual(['Offline', 'Machine']);

    await owner.service.stop();
    owner = await openVault('Ada');
    network = await serve(['network', 'start', '--home', at('network')], storyServices, { passphrase });
    await vi.waitFor(async () => expect((await owner.ask('dataset.get', { datasetId })).state).toBe('ready'), {
      timeout: 120_000,
      interval: 500,
    });
  });

  function notices(asked: ServiceClient): unknown[] {
    const notified = asked.notified.filter(({ event }) => event === 'notice').map(({ value }) => value as Notice);
    return notified.map(({ title, about }) => ({ message: english(title), about }));
  }
});
