/**
 * Times three tasks on a network of twelve validators: selling the sample file, selling it to a second buyer, and proving a large file.
 * The services run in their own processes. This benchmark needs Linux's /proc to measure memory.
 * `--sample-rows N` (default all) sets the number of rows in the sample file. `--rows N` (default 1,000,000) does so for the large file.
 * `--proofs N|all` (default 20) sets the number of proofs for the large file.
 */
import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { Hex } from '../../core/base/bytes.ts';
import { ready, spawnService, stopService } from '../../core/demo/service-processes.ts';
import type { Requirement } from '../../core/proofs/conditions/words.ts';
import { advanceTable, importTable, proveReadings } from '../../core/services/member/datasets/tables.ts';
import type { Participant } from '../../core/services/member/home/participant.ts';
import { createParticipant } from '../../core/services/member/home/participant-home.ts';
import { advanceBuying, askFor, publishRequest } from '../../core/services/member/trade/buying.ts';
import { advanceSale, draftSale } from '../../core/services/member/trade/selling.ts';
import { asOperator } from '../../core/services/operator/as-operator.ts';
import { entityRoles } from '../../core/sharing/chain-reader.ts';
import { cheapCost } from '../kit/cheap-passphrase.ts';
import { createStoryNetwork, writeSampleRows } from '../kit/story-network.ts';
import { figure } from './figures.ts';

const { values } = parseArgs({
  options: {
    'sample-rows': { type: 'string', default: '22695' },
    rows: { type: 'string', default: '1000000' },
    proofs: { type: 'string', default: '20' },
  },
});
const [sampleRows, rows] = [Number(values['sample-rows']), Number(values.rows)];
const proofsMax = values.proofs === 'all' ? Number.MAX_SAFE_INTEGER : Number(values.proofs);
if (![sampleRows, rows, proofsMax].every((count) => Number.isInteger(count) && count > 0)) {
  process.stderr.write('usage: npm run bench -- trade [--sample-rows NUMBER] [--rows NUMBER] [--proofs NUMBER|all]\n');
  process.exit(2);
}

const COIN = 10n ** 18n;
const requirement: Requirement = {
  version: 2,
  slots: [
    { asks: 'value', kind: 'number', unit: '', claims: [{ fact: 'greatest', atMost: '110' }] },
    { asks: 'time', kind: 'time', claims: [{ fact: 'span', atLeast: '0' }] },
  ],
  keywords: [],
};
const lock = { passphrase: 'a passphrase of a benchmark', cost: cheapCost };
const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-bench-trade-'));
const services: ChildProcess[] = [];
const people = new Set<Participant>();

try {
  await startNetwork();
  const owner = await member('owner', entityRoles.owner);
  await measureSample(owner);
  await measureLargeFile(owner);
} finally {
  for (const person of people) await person.close();
  await Promise.all(services.map(stopService));
  rmSync(folder, { recursive: true });
}

async function measureSample(owner: Participant): Promise<void> {
  const file = join(folder, 'sample.csv');
  await writeSampleRows(file, sampleRows);
  const [datasetId, recording] = await timed(() => record(owner, file));
  const readings = await prove(owner, datasetId, Number.MAX_SAFE_INTEGER);
  const first = await sell(owner, datasetId, 'first');
  const [whole, proving] = [recording + readings.seconds + first.offering + first.buying, readings.seconds + first.proving];
  row(`the sample, ${(await (await owner.tables).document(datasetId)).rows} rows: from file to paid`, seconds(whole));
  row('  import, encrypt, upload, record', seconds(recording));
  row(`  ${readings.total} proofs of readings, until they are final`, seconds(readings.seconds));
  row('  offer, with its proof', seconds(first.offering));
  row('  buy, receive, check, confirm', seconds(first.buying));
  row(`  all proofs, ${Math.round((100 * proving) / whole)} % of the time`, seconds(proving));
  row("not counted: the buyer's request, with its proof", seconds(first.asking));
  const second = await sell(owner, datasetId, 'second');
  row('a second buyer: from request to paid', seconds(second.offering + second.buying));
  row('  offer, with its proof', seconds(second.offering));
  row('  buy, receive, check, confirm', seconds(second.buying));
  figure(
    `Selling ${sampleRows} rows, from file to paid`,
    `${seconds(whole)}, of which proofs ${seconds(proving)}; second sale ${seconds(second.offering + second.buying)}`,
  );
}

async function measureLargeFile(owner: Participant): Promise<void> {
  const file = writeLargeFile();
  const [datasetId, recording] = await timed(() => record(owner, file));
  row(`${rows} rows of one column with time: recorded`, seconds(recording));
  const children = readFileSync(`/proc/self/task/${process.pid}/children`, 'utf8').trim().split(' ');
  const [prover, ...others] = children.filter((child) => services.every(({ pid }) => String(pid) !== child));
  assert(prover !== undefined && others.length === 0, "only the owner's prover may run beside the services");
  // Resets Linux's peak memory counter.
  for (const id of ['self', prover]) writeFileSync(`/proc/${id}/clear_refs`, '5');
  const peaks = { program: 0, prover: 0 };
  const made = await prove(owner, datasetId, proofsMax, () => {
    [peaks.program, peaks.prover] = [megabytes('self', 'VmHWM'), megabytes(prover, 'VmHWM')];
  });
  row(`  ${made.done} of ${made.total} proofs`, seconds(made.seconds));
  const projected = made.preparing + ((made.seconds - made.preparing) * made.total) / made.done;
  if (made.done < made.total) row(`  all ${made.total} proofs: a projection, not measured`, `${(projected / 60).toFixed(1)} min`);
  row('  peak memory of the prover', `${peaks.prover} MB`);
  row('  peak memory of the main program', `${peaks.program} MB`);
  const memory = `${peaks.program + peaks.prover - megabytes(prover, 'RssFile')} MB`;
  row('  both, with their shared program files counted once', memory);
  const basis = made.done < made.total ? `, projected from ${made.done}` : '';
  figure(
    `${rows} rows of one column with time`,
    `recorded in ${seconds(recording)}; ${made.total} proofs in ${(projected / 60).toFixed(1)} min${basis}; ${memory}`,
  );
}

async function record(owner: Participant, file: string): Promise<Hex> {
  const { datasetId } = await importTable(owner, file, { pseudonymIndex: 0, units: new Map() });
  assert.equal((await advanceTable(owner, datasetId)).state, 'ready');
  return datasetId;
}

/** Proves readings and sends the proofs to the market. Stops after `limit` proofs. */
async function prove(owner: Participant, datasetId: Hex, limit: number, onProof?: () => void) {
  const enough = new AbortController();
  const begun = performance.now();
  const made = { done: 0, total: 0, preparing: 0, seconds: 0 };
  const onProgress = ({ step, done, total }: { step: string; done: number; total: number }) => {
    if (step !== 'prove' || enough.signal.aborted) return;
    Object.assign(made, { done, total, seconds: since(begun) });
    if (done === 0) made.preparing = made.seconds;
    onProof?.();
    if (done === limit && done < total) enough.abort();
  };
  try {
    await proveReadings(owner, datasetId, { signal: enough.signal, onProgress });
    made.seconds = since(begun);
  } catch (error) {
    if (error !== enough.signal.reason) throw error;
  }
  return made;
}

/** Sells the dataset to a new buyer and returns the duration of each step, in seconds. */
async function sell(owner: Participant, datasetId: Hex, name: string) {
  const buyer = await member(name, entityRoles.consumer);
  const terms = { price: String(COIN), deadline: Math.floor(Date.now() / 1000) + 7 * 24 * 3600, exclusiveUntil: 0, everyReading: true };
  const [{ requestId }, asking] = await timed(async () => publishRequest(buyer, (await askFor(buyer, requirement, terms, 0)).requestId));
  const begun = performance.now();
  let proving = 0;
  const onState = (state: string) => {
    if (state === 'proved') proving = since(begun);
  };
  const { offerId } = await draftSale(owner, requestId, datasetId);
  await advanceSale(owner, offerId, { onState });
  const offering = since(begun);
  const [bought, buying] = await timed(() => advanceBuying(buyer, BigInt(offerId), { buy: true, confirm: true }));
  assert(bought.state === 'ended' && bought.outcome === 'paid' && bought.received, 'the data must be received and paid for');
  people.delete(buyer);
  await buyer.close();
  return { asking, proving, offering, buying };
}

async function startNetwork(): Promise<void> {
  const { services: planned } = await createStoryNetwork(folder, lock.passphrase);
  const start = ({ kind, homes }: (typeof planned)[number]) => {
    const service = spawnService(kind, homes, lock.passphrase);
    services.push(service);
    return ready(service, kind, homes.length);
  };
  await Promise.all(planned.filter(({ kind }) => kind === 'validator').map(start));
  await Promise.all(planned.filter(({ kind }) => kind !== 'validator').map(start));
}

async function member(name: string, roles: number): Promise<Participant> {
  const networkHome = join(folder, 'network');
  const networkFile = readFileSync(join(networkHome, 'network.json'), 'utf8');
  const { participant } = await createParticipant({ home: join(folder, name), lock, networkFile });
  people.add(participant);
  const { applicationId } = await participant.membership.apply({ name, contact: name, roles });
  await asOperator({ networkHome, lock }, async (operator) => {
    await operator.decide(applicationId, 'approve', '');
    await operator.fund(participant.keysOf(0).account.address, 20n * COIN);
  });
  await participant.membership.enrol(1);
  return participant;
}

/** Writes a CSV file with one reading per minute, and returns its path. */
function writeLargeFile(): string {
  const file = join(folder, 'large.csv');
  const lineOf = (at: number) => `${new Date(Date.UTC(2020, 0, 1, 0, at)).toISOString()},${(60 + 40 * Math.sin(at * at)).toFixed(3)}\n`;
  writeFileSync(file, 'time,value\n');
  for (let from = 0; from < rows; from += 10_000)
    appendFileSync(file, Array.from({ length: Math.min(10_000, rows - from) }, (_, index) => lineOf(from + index)).join(''));
  return file;
}

function megabytes(processId: string, field: 'VmHWM' | 'RssFile'): number {
  return Math.round(
    (Number(new RegExp(`^${field}:\\s+(\\d+) kB$`, 'm').exec(readFileSync(`/proc/${processId}/status`, 'utf8'))?.[1]) * 1024) / 1e6,
  );
}

async function timed<Result>(work: () => Promise<Result>): Promise<[Result, number]> {
  const begun = performance.now();
  return [await work(), since(begun)];
}

function since(begunMs: number): number {
  return (performance.now() - begunMs) / 1000;
}

function seconds(value: number): string {
  return `${value.toFixed(1)} s`;
}

function row(name: string, result: string): void {
  process.stdout.write(`${name.padEnd(56)}${result.padStart(10)}\n`);
}
