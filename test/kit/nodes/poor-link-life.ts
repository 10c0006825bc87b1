/**
 * Plays an owner and a buyer, each behind a link of 1 Mbit/s with a round trip of 600 ms, 1 % loss and regular cuts.
 * Each command gets one attempt. Usage, through `playIsolated`: poor-link-life.ts FOLDER
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { sleep } from '../../../core/platform/system/polling.ts';
import { tableCsvOf } from '../tables/table-csv.ts';
import { fibre, type RemoteMember, RemoteNetwork, requestForTable, satellite, writeNoisyTable } from './poor-link.ts';

/** A cut is longer than the limit for an answer on a good link. */
const cuts = { lengthMs: 20_000, pauseMs: 50_000 };
/** The first cut of a command begins after this traffic. A command that begins during a cut is simply offline. */
const FIRST_CUT_BYTES = 15_000;
const lossy = { ...satellite, loss: 0.01 };
const [folder = ''] = process.argv.slice(2);

async function cutRegularly(member: RemoteMember, signal: AbortSignal): Promise<number> {
  const bytesBefore = member.traffic();
  while (!signal.aborted && member.traffic() - bytesBefore < FIRST_CUT_BYTES) await sleep(500, { signal });
  let count = 0;
  for (; !signal.aborted; count++) {
    member.setLink({ ...lossy, loss: 1 });
    await sleep(cuts.lengthMs, { signal });
    member.setLink(lossy);
    await sleep(cuts.pauseMs, { signal });
  }
  return count;
}

async function step(member: RemoteMember, ...args: string[]) {
  const begunMs = performance.now();
  const ended = new AbortController();
  member.setLink(lossy);
  const cutting = cutRegularly(member, ended.signal);
  const result = await member.cli(...args).finally(() => ended.abort());
  const seconds = Math.round((performance.now() - begunMs) / 1000);
  process.stdout.write(`${member.name}: ${args.slice(0, 2).join(' ')} took ${seconds} s, with ${await cutting} cuts\n${member.errors}`);
  return result;
}

const network = await RemoteNetwork.start(folder);
const owner = await network.addComputer('owner', lossy);
const buyer = await network.addComputer('buyer', lossy);
const [ownerJoins, buyerJoins] = [await network.invite(owner), await network.invite(buyer)];
const [table, received] = [join(folder, 'table.csv'), join(folder, 'received.csv')];
writeNoisyTable(table, 12_000);

async function publish(): Promise<string> {
  await step(owner, ...ownerJoins);
  const { datasetId } = await owner.cli('dataset', 'import', table);
  await step(owner, 'dataset', 'publish', datasetId, '--no-proofs');
  return datasetId;
}

async function ask(): Promise<string> {
  await step(buyer, ...buyerJoins);
  return (await step(buyer, ...requestForTable)).requestId;
}

const [datasetId, requestId] = await Promise.all([publish(), ask()]);
const { offerId } = await step(owner, 'offer', 'make', requestId, datasetId);
await step(buyer, 'purchase', 'accept', offerId);
assert.equal((await step(buyer, 'purchase', 'confirm', offerId)).outcome, 'paid');
buyer.setLink(fibre);
await buyer.cli('purchase', 'save', offerId, received);
assert.equal(readFileSync(received, 'utf8'), await tableCsvOf(table));
process.stdout.write('checked: the buyer has the table\n');
process.exit(0);
