/**
 * Fills a network with requests and with a fifth as many paid trades, all between one owner and one buyer.
 * Every tenth request stays open. The others expire, as the past requests of a subscription would have.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { mapInTurns } from '../../../core/base/in-turn.ts';
import type { Requirement } from '../../../core/proofs/conditions/words.ts';
import type { Participant } from '../../../core/services/member/home/participant.ts';
import { advanceBuying, askFor, publishRequest } from '../../../core/services/member/trade/buying.ts';
import { advanceSale, advanceTable, draftSale, importTable, proveReadings } from '../../../core/services/member/trade/selling.ts';
import { entityRoles } from '../../../core/sharing/chain-reader.ts';
import { openMember } from './network.ts';
import { COIN } from './settings.ts';

export const REQUESTS_PER_TRADE = 5;
export const REQUESTS_PER_OPEN_ONE = 10;
const SHORT_SECONDS = 60;
const LONG_SECONDS = 300 * 86_400;

/** Grows the network from `from` to `to` requests. */
export async function fill(folder: string, from: number, to: number): Promise<void> {
  const owner = await openMember(folder, 'owner', entityRoles.owner);
  const buyer = await openMember(folder, 'buyer', entityRoles.consumer);
  const other = await openMember(folder, 'other', entityRoles.consumer);
  try {
    for (let count = from; count < to; count += REQUESTS_PER_TRADE) {
      const others = Array.from({ length: REQUESTS_PER_TRADE - 1 }, (_, offset) => count + offset);
      await Promise.all([trade(folder, owner, buyer, count + others.length), mapInTurns(others, 1, (each) => ask(other, each))]);
      if (count % 100 === 0) process.stderr.write(`${count} of ${to} requests\n`);
    }
  } finally {
    await Promise.all([owner, buyer, other].map((person) => person.close()));
  }
  await delay(1000 * SHORT_SECONDS);
}

async function trade(folder: string, owner: Participant, buyer: Participant, count: number): Promise<void> {
  const line = (_: unknown, minute: number) =>
    `${new Date(Date.UTC(2026, 0, 1, count, minute)).toISOString()},${(60 + 30 * Math.sin(count + minute * minute)).toFixed(2)}\n`;
  const file = join(folder, 'hour.csv');
  writeFileSync(file, `time,temperature\n${Array.from({ length: 60 }, line).join('')}`);
  const { datasetId } = await importTable(owner, file, { name: `hour ${count}`, pseudonymIndex: 0, units: new Map() });
  await advanceTable(owner, datasetId);
  await proveReadings(owner, datasetId);
  const { offerId } = await draftSale(owner, await ask(buyer, count), datasetId);
  await advanceSale(owner, offerId);
  await advanceBuying(buyer, BigInt(offerId), { buy: true, confirm: true });
  await advanceSale(owner, offerId);
}

/** Publishes request number `count`. No two requests have the same conditions. */
async function ask(buyer: Participant, count: number) {
  const slots: Requirement['slots'] = [
    { asks: 'temperature', kind: 'number', unit: '', claims: [{ fact: 'greatest', atMost: String(110 + count) }] },
    { asks: 'time', kind: 'time', claims: [{ fact: 'span', atLeast: '0' }] },
  ];
  const deadline = Math.floor(Date.now() / 1000) + (count % REQUESTS_PER_OPEN_ONE === 0 ? LONG_SECONDS : SHORT_SECONDS);
  const terms = { price: String(COIN / 100n), deadline, exclusiveUntil: 0, everyReading: true };
  const { requestId } = await askFor(buyer, { version: 2, slots, keywords: [] }, terms, 0);
  await publishRequest(buyer, requestId);
  return requestId;
}
