/** A real maker receives messages that the test builds with the customer's keys. The tests continue one story. */
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { toHex } from '../../../core/base/bytes.ts';
import { acknowledgement } from '../../../core/features/channels/rules/acknowledgement.ts';
import { type DataHeader, dataHeader } from '../../../core/features/channels/rules/data-message.ts';
import { openEnvelope, sealEnvelope } from '../../../core/features/channels/rules/envelope.ts';
import { deleteSlot, fetchSlot, listSlots, putSlot } from '../../../core/features/channels/slots.ts';
import { EMPTY_ROOT } from '../../../core/features/feeds/rules/revisions.ts';
import { messageIdOf } from '../../../core/features/subscriptions/rules/sent-periods.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { nodeAead } from '../../../core/platform/system/node-aead.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { begin } from '../../kit/commands/command-line.ts';
import { type ChannelFleet, startChannelFleet } from '../../kit/feeds/channel-fleet.ts';
import { type Faults, type Supplier, sealHour, supplierOf } from '../../kit/feeds/data-messages.ts';
import { lock } from '../../kit/feeds/share-scene.ts';

/** The table commits at most once a minute. */
const patiently = { timeout: 100_000, interval: 500 };
const slow = { timeout: 300_000 };

let fleet: ChannelFleet;
let customer: OpenHome;
let supplier: Supplier;
let program: ReturnType<typeof begin>;
let first: Awaited<ReturnType<typeof sealHour>>;

async function startMaker() {
  program = begin(['run', '--json', '--home', fleet.maker.home], { passphrase: lock.passphrase, msMax: 900_000 });
  await program.says('"ready"');
}

beforeAll(async () => {
  fleet = await startChannelFleet({ cadence: { periodSeconds: 3600, zone: null, every: { ms: 60_000, take: 'mean' } } });
  // This reading makes the feed older than a day.
  await fleet.send(-10, 20);
  await fleet.supply();
  await vi.waitUntil(async () => (await fleet.maker.cli('purchase', 'list'))[0]?.state === 'ended', patiently);
  const [{ offerId }] = await fleet.maker.cli('purchase', 'list');
  await Promise.all([fleet.customer.stop(), fleet.maker.stop()]);
  cpSync(fleet.maker.home, fleet.scene.at('backup'), { recursive: true });

  customer = await unlockMemberHome({ home: fleet.customer.home, lock });
  supplier = await supplierOf(customer, offerId, fleet.scene.at());
}, slow.timeout);

afterAll(async () => {
  await program?.end('SIGTERM');
  await customer?.close();
  await fleet?.scene.end();
});

const hour = (number: number, heats: number[], faults?: Faults) => sealHour(supplier, fleet.firstHour + number, heats, faults);
const idOf = (number: number, revision = 0) => messageIdOf(supplier.channel, fleet.firstHour + number, revision);
const slots = async (kind: string) => (await listSlots(customer, 0)).filter((slot) => slot.kind === kind);
/** The hours up to 0 are left out everywhere, because the customer's program may have sent them before it stopped. */
const rows = async () =>
  (await fleet.rows())
    .filter(([number]) => number > 0)
    .map(([number, heat]) => `${number}: ${heat}`)
    .sort();

function put(message: Uint8Array) {
  const { buyer: recipient, offerId } = supplier.channel;
  return putSlot(customer, 0, { kind: 'data', name: toHex(customer.random.bytes(16)), recipient, offerId }, message, 'one');
}

function send({ header, payload }: typeof first, change: Partial<DataHeader> = {}) {
  const author = { aead: nodeAead, random: customer.random, account: supplier.account };
  return put(sealEnvelope(author, supplier.channel, dataHeader, { ...header, ...change }, payload));
}

/** Returns the maker's acknowledgement, with hours instead of periods. */
async function answer() {
  const [slot] = await slots('acknowledgement');
  const message = slot && (await fetchSlot(customer, 0, slot, slot.bytes));
  const content = message && openEnvelope(nodeAead, supplier.channel, acknowledgement, message)?.content;
  const held = content?.held.filter(([period]) => period > fleet.firstHour);
  return {
    held: held?.map(([period, count, revision]) => `${period - fleet.firstHour}+${count} revision ${revision}`),
    refused: content?.refused.map(({ run: [period], cause }) => `${period - fleet.firstHour} ${cause}`),
  };
}

function events(name: string) {
  const lines = program
    .transcript()
    .split('\n')
    .filter((line) => line.includes(`"event":"${name}"`));
  return lines.map((line) => JSON.parse(line).data).filter(({ period }) => period > fleet.firstHour);
}

async function subscription() {
  const [{ subscriptionId }] = await fleet.maker.cli('subscription', 'list');
  const { periods, warnings } = await fleet.maker.cli('subscription', 'show', subscriptionId);
  const hourOf = (number: number) =>
    periods.find(({ start }: { start: string }) => Date.parse(start) === (fleet.firstHour + number) * 3_600_000);
  return { warnings: warnings.join(' '), hourOf };
}

test('takes each good hour once, although bad, repeated and early messages wait before it', slow, async () => {
  await put(new Uint8Array(500));
  await put(new Uint8Array(2_000_000));
  await send(await hour(30, [20]));
  await send(await hour(6, [68], { heat: { unit: '[degF]' } }));
  first = await hour(2, [21, 22]);
  for (const message of [first, first, await hour(3, [23]), await hour(4, [24])]) await send(message);
  await startMaker();

  await expect.poll(answer, patiently).toEqual({ held: ['2+3 revision 0'], refused: ['6 columns'] });
  await expect.poll(() => slots('data'), patiently).toHaveLength(1);
  await expect.poll(() => events('delivery').map(({ offerId }) => offerId), patiently).toEqual([idOf(2), idOf(3), idOf(4)]);
  expect(await rows()).toEqual(['2: 21', '2: 22', '3: 23', '4: 24']);
  const { warnings, hourOf } = await subscription();
  expect([hourOf(2), hourOf(6)]).toMatchObject([
    { state: 'paid', offerId: idOf(2), rows: 2, inTable: true, finding: null, recordedAfterSeconds: null },
    { state: 'refused', reason: expect.stringContaining('other times or columns') },
  ]);
  expect(warnings).toContain('Refused deliveries: 1.');
});

test('commands accept the id of a message, and claim no proof or record for it', slow, async () => {
  const { maker, scene } = fleet;
  const onlySigned = "It has only its owner's signature";
  const received: { columns: { name: string }[] }[] = await maker.cli('purchase', 'received');
  expect(received).toContainEqual(expect.objectContaining({ offerId: idOf(2), rows: 2 }));
  // The row of a key trade would have other columns.
  expect(new Set(received.map(({ columns }) => columns[1]?.name)).size).toBe(1);
  expect(await maker.cli('purchase', 'check', idOf(2))).toMatchObject({ holds: true, isOnlySigned: true });
  expect(await maker.cli('purchase', 'origin', idOf(2))).toMatchObject({ extent: { rows: 2 }, isOnlySigned: true });
  for (const verb of ['save', 'export']) {
    const { file, origin } = await maker.cli('purchase', verb, idOf(2), scene.at(`${verb}.csv`));
    expect(readFileSync(file, 'utf8')).toMatch(/,21\s.*,22\s/s);
    expect(readFileSync(origin, 'utf8')).toContain(onlySigned);
    expect(readFileSync(origin, 'utf8')).not.toMatch(/owner recorded|Conditions/);
  }
  const { steps, limits, results } = await maker.cli('purchase', 'protection', idOf(2), '--check');
  expect(steps).toMatchObject([
    { state: 'done' },
    { id: 'record', state: 'skipped' },
    { id: 'proof', state: 'skipped' },
    { state: 'done' },
  ]);
  expect([limits[0], results]).toMatchObject([expect.stringContaining(onlySigned), [{ subject: 'data', outcome: 'passed' }]]);
  expect((await maker.run('evidence', 'save', idOf(2), scene.at('hour.zip'))).errors).toContain(onlySigned);

  await maker.cli('purchase', 'delete', idOf(2));
  expect((await maker.run('purchase', 'check', idOf(2))).errors).toContain('is deleted from this computer');
});

const revised = ['2+2 revision 1', '4+1 revision 0'];

test('replaces an hour only by a descendant or a correction, and checks it again', slow, async () => {
  await program.end('SIGKILL');
  await send(await hour(2, [21, 22, 150]), { revision: 1, ancestors: [first.header.root] });
  await send({ ...(await hour(3, [0])), payload: new Uint8Array() }, { revision: 1, correction: 1, datasetId: null, root: EMPTY_ROOT });
  await send(await hour(4, [99]), { revision: 1 });
  await send(first);
  await startMaker();

  await expect.poll(answer, patiently).toEqual({ held: revised, refused: ['4 conflict', '6 columns'] });
  await expect
    .poll(() => events('revision'), patiently)
    .toMatchObject([
      { offerId: idOf(2, 1), rows: 3, revision: 1 },
      { rows: 0, files: [] },
    ]);
  expect([events('delivery'), await rows()]).toEqual([[], ['2: 150', '2: 21', '2: 22', '4: 24']]);
  expect((await subscription()).hourOf(2)).toMatchObject({ rows: 3, finding: { kind: 'outside' } });
  const from = new Date((fleet.firstHour + 1) * 3_600_000).toISOString();
  expect(await fleet.maker.cli('fleet', 'export', 'presses', fleet.scene.at('all.csv'), '--from', from)).toMatchObject({ rows: 4 });
  expect(await fleet.maker.cli('view', 'fleet', 'presses', '--from', from)).toMatchObject({ series: [{ count: 4, greatest: 150 }] });
});

test('a restored maker acknowledges what its table has', slow, async () => {
  await program.end('SIGTERM');
  rmSync(fleet.maker.home, { recursive: true });
  cpSync(fleet.scene.at('backup'), fleet.maker.home, { recursive: true });
  for (const slot of await slots('acknowledgement')) await deleteSlot(customer, 0, slot);
  await send(first);
  await startMaker();

  await expect.poll(answer, patiently).toEqual({ held: revised, refused: [] });
  expect((await subscription()).hourOf(2)).toMatchObject({ state: 'paid', offerId: idOf(2, 1) });
});

test('asks again for the hours that neither its home nor its table has', slow, async () => {
  await program.end('SIGTERM');
  rmSync(fleet.table, { recursive: true });
  await startMaker();
  await expect.poll(answer, patiently).toEqual({ held: [], refused: [] });
  await send(await hour(4, [24]));
  await expect.poll(rows, patiently).toEqual(['4: 24']);
});

test('--keep-days deletes only the old hours from the home, and a backup has the others', slow, async () => {
  const { maker, scene } = fleet;
  await send(await hour(-8, [12]));
  await send(await hour(19, [39]));
  await expect.poll(() => [-8, 19].every((number) => program.transcript().includes(idOf(number))), patiently).toBe(true);
  await maker.cli('fleet', 'change', 'presses', '--keep-days', '1');
  await expect.poll(async () => (await maker.run('purchase', 'check', idOf(-8))).errors, patiently).toContain('is deleted');
  expect(await fleet.rows()).toContainEqual([-8, 12]);

  writeFileSync(scene.at('secret'), lock.passphrase, { mode: 0o600 });
  const backup = [scene.at('maker.backup'), '--backup-passphrase-file', scene.at('secret')];
  const restored = scene.personAt('restored');
  await maker.cli('backup', 'save', ...backup);
  await restored.cli('backup', 'restore', ...backup);
  expect(await restored.cli('purchase', 'check', idOf(19))).toMatchObject({ holds: true });
});
