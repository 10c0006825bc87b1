/** Compares the invited fleet's messages, trades and table with what the customer has agreed to. */
import { ok } from 'node:assert';
import { Readable } from 'node:stream';
import { isDeepStrictEqual } from 'node:util';
import { toHex } from '../../../core/base/bytes.ts';
import { once } from '../../../core/base/once.ts';
import { EMPTY, type Table } from '../../../core/dataset/table/table.ts';
import { type Channel, channelKeyOf } from '../../../core/features/channels/rules/channel.ts';
import { dataHeader, payloadKeyOf } from '../../../core/features/channels/rules/data-message.ts';
import { openEnvelope } from '../../../core/features/channels/rules/envelope.ts';
import { partnerKeyOf } from '../../../core/features/listings/rules/share-rules.ts';
import { loadPoseidon } from '../../../core/platform/proving/poseidon.ts';
import { openPayload } from '../../../core/platform/rules/seals/payload.ts';
import { nodeAead } from '../../../core/platform/system/node-aead.ts';
import { checkPayload } from '../../../core/platform/tables/received-table.ts';
import { openCells } from '../../../core/platform/tables/table-folder.ts';
import type { InvitedFleet } from './invited-fleet.ts';
import { type InvitedMachine, TOO_HOT, type Version } from './invited-machine.ts';
import type { Snapshot, Trade } from './snapshot.ts';
import { type Row, readTable } from './tables.ts';
import { dayAt } from './time.ts';
import type { World } from './world.ts';

const poseidon = once(loadPoseidon);
/** The keys by their offers. A restored network may lose a key's trade. */
const channels = new Map<string, Channel>();

export function* leakedSales({ invitedFleet, trades }: World & Snapshot) {
  for (const { name, listingId, owed } of invitedFleet.machines)
    for (const { day } of trades.filter((trade) => trade.listingId === listingId)) {
      if (day === null) continue;
      if (!owed.has(day)) yield `${name} has offered day ${day}, which is not shared`;
      else if (!invitedFleet.recordedDays.has(day)) yield `the chain shows that ${name} ran on day ${day}`;
    }
}

/** Decrypts every data message that has left the customer, even if it has never arrived. */
export async function* leakedMessages({ invitedFleet, trades, story }: World & Snapshot) {
  const { customer, machines } = invitedFleet;
  for (const trade of trades)
    if (trade.owner === customer.address && trade.day === null && !channels.has(String(trade.offerId)))
      channels.set(String(trade.offerId), channelOf(invitedFleet, trade));
  for (const [tag, { slot, bytes }] of customer.slots.unchecked) {
    customer.slots.unchecked.delete(tag);
    const channel = channels.get(slot.offerId);
    const machine = machines.find(({ listingId }) => listingId === channel?.listingId);
    ok(channel && machine, 'each message names the key trade of a machine');
    const { revision, rows } = await openMessage(channel, bytes, `${customer.home}-message`);
    const day = dayAt(rows[0]?.ms ?? 0);
    story.add(`${machine.name} has sent revision ${revision} of day ${day}, with ${rows.length} rows`);
    const agreed = [machine.owed.get(day) ?? [], machine.fragments.get(day) ?? []].flat();
    if (!agreed.some((version) => isDeepStrictEqual(rows, machine.rows(version))))
      yield `${machine.name} has sent these rows of day ${day}: ${JSON.stringify(rows)}`;
  }
}

function channelOf({ customer, maker }: InvitedFleet, { listingId, shareId, requestId, offerId }: Trade): Channel {
  ok(listingId && shareId, 'a key is traded for a share');
  const partnerKey = toHex(partnerKeyOf(maker.keys.account, listingId).publicKey);
  const key = channelKeyOf(customer.keys.account, { listingId, shareId, partnerKey, requestId });
  return { listingId, shareId, owner: customer.address, buyer: maker.address, offerId: String(offerId), key };
}

async function openMessage(channel: Channel, bytes: Uint8Array, path: string) {
  const opened = openEnvelope(nodeAead, channel, dataHeader, bytes);
  ok(opened?.content.datasetId, "each message opens with the maker's key, and has rows");
  const { datasetId, root, revision } = opened.content;
  const sealed = { bytes: opened.rest.length, pieces: Readable.from([opened.rest]) };
  const payload = await openPayload(nodeAead, payloadKeyOf(channel, datasetId), sealed);
  const folder = { path, key: toHex(channel.key) };
  const expected = { datasetId, datasetRoot: BigInt(root), asked: null, origin: { owner: channel.owner, sealedFor: null } };
  const verdict = await checkPayload((read) => read(payload), folder, expected, await poseidon(), {});
  ok(verdict.ok && verdict.document.original === null, 'each message has only a table');
  const table = await openCells(folder, verdict.document);
  return { revision, rows: await rowsOf(table).finally(() => table.close()) };
}

async function rowsOf(table: Table): Promise<Row[]> {
  const rows = Array.from({ length: table.rows }, () => ({ ms: 0, cells: {} as Record<string, number> }));
  for (const [position, { kind, title, decimals }] of table.columns.entries()) {
    // An empty column is stored as texts.
    if (kind === 'text') {
      for await (const texts of table.texts(position)) ok(texts.join('') === '', 'the machines send no texts');
      continue;
    }
    const integers: bigint[] = [];
    for await (const block of table.integers(position)) integers.push(...block);
    for (const [index, row] of rows.entries()) {
      const value = Number(integers[index]) / 10 ** decimals;
      if (kind === 'time') row.ms = 1000 * value;
      else if (integers[index] !== EMPTY) row.cells[title] = value;
    }
  }
  return rows;
}

/** Each day in the table must be exactly one agreed version: the `newest`, or at least the one that the table has `reached` before. */
export async function* wrongPeriods({ table, machines }: InvitedFleet, least: 'newest' | 'reached') {
  const periods = Map.groupBy(await readTable(table), ({ ms, cells }) => `day ${dayAt(ms)} of ${cells.machine}`);
  for (const machine of machines)
    for (const [day, versions] of machine.owed) {
      const period = `day ${day} of ${machine.nameInFleet}`;
      const rows = (periods.get(period) ?? []).sort((left, right) => left.ms - right.ms);
      periods.delete(period);
      const required = least === 'newest' ? versions.length - 1 : machine.reached.get(day);
      if (rows.length === 0 && required === undefined) continue;
      const withoutReasons = rows.map(({ ms, cells: { template_reason: _, ...cells } }) => ({ ms, cells }));
      const found = versions.findLastIndex((version) => isDeepStrictEqual(withoutReasons, rowsInTable(machine, version)));
      if (found < (required ?? 0)) yield `the table has these rows for ${period}: ${JSON.stringify(rows)}`;
      else machine.reached.set(day, found);
      if (rows.some(({ cells }) => String(cells.template_reason).includes(`reached ${TOO_HOT}`) !== (cells.template_check === 'outside')))
        yield `the table has a wrong reason for ${period}: ${JSON.stringify(rows)}`;
    }
  for (const period of periods.keys()) yield `the table has ${period}, which must not leave`;
}

function rowsInTable(machine: InvitedMachine, version: Version): Row[] {
  const isHot = version.times.some((ms) => machine.hotTimes.has(ms));
  const verdict = { machine: machine.nameInFleet, template_check: isHot ? 'outside' : 'met' };
  return machine.rows(version).map(({ ms, cells }) => ({ ms, cells: { ...cells, ...verdict } }));
}
