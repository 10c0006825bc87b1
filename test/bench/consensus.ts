/**
 * Consensus benchmarks in real time. Usage: consensus.ts protocols|transfers|recovery [--only rows]
 * - protocols: compares RBFT with PBFT and Raft without groups ("flat"). Also compares one group with etcd. Executes no transactions.
 * - transfers: compares how fast twelve validators and anvil execute real transfers.
 * - recovery: kills a leader or a whole group, and measures the time until the next block is final.
 * With `--only rows`, it measures only the rows of docs/benchmarks.md.
 */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { launchAnvil } from './anvil.ts';
import { etcdVersion, measureEtcd } from './etcd.ts';
import { figure } from './figures.ts';
import { type MeasuredFigures, measureCluster, transactionBytes, transactionsPerBlock } from './no-op-cluster.ts';
import { type Comparison, clusters, describeSpeeds, groupsOf, type Speed } from './speeds.ts';
import { type Spread, spreadOf } from './spread.ts';
import { measure } from './transaction-rate.ts';
import { accounts, chainId, MeasuredNetwork, SignedTransfers } from './validator-figures.ts';

const rounds = 3;
const kills = 50;
const warmMs = 2_000;
const measureMs = 5_000;
const usage = 'usage: consensus.ts protocols|transfers|recovery [--only rows]';

const print = (line: string) => process.stdout.write(`${line}\n`);
const { values, positionals } = parseArgs({ options: { only: { type: 'string' } }, allowPositionals: true });
if (values.only !== undefined && values.only !== 'rows') throw new Error(usage);
const isOnlyRows = values.only === 'rows';
const [part] = positionals;
if (part === 'protocols') await protocols();
else if (part === 'transfers') await transfers();
else if (part === 'recovery') await recovery();
else throw new Error(usage);
process.exit(0);

async function protocols(): Promise<void> {
  print('Consensus without execution, 200 transactions of 110 bytes per block, over TLS on loopback.');
  print(`All nodes share one process and one core. Medians of ${rounds} rounds of ${measureMs / 1_000} s (min to max).`);
  if (!isOnlyRows) print('* the validators of a group share signature checks, as they do in one process');
  const comparisons = [await compareAt(12), await compareAt(48)];
  figure('One shared core, in real time', ...describeSpeeds(comparisons));
  if (isOnlyRows) return;
  await compareAt(24);
  await besideEtcd();
}

/** Measures and prints the clusters of one size. They take turns, so a change in the machine's speed affects them all. */
async function compareAt(validators: number): Promise<Comparison> {
  const rbftName = `RBFT ${validators / 3} x 3`;
  const chosen = clusters
    .filter(({ groups, members }) => groups * members === validators)
    .filter(({ name }) => !isOnlyRows || name === rbftName || name === 'flat PBFT');
  const figures = new Map<string, MeasuredFigures[]>();
  for (let round = 0; round < rounds; round++)
    for (const { name, groups, members } of chosen)
      for (const sharesChecks of name.startsWith('RBFT') && !isOnlyRows ? [false, true] : [false]) {
        const found = await measureCluster(groupsOf(groups, members), { warmMs, measureMs, sharesChecks });
        const kind = sharesChecks ? `${name} *` : name;
        figures.set(kind, [...(figures.get(kind) ?? []), found]);
      }

  const medianFor = (name: string, field: keyof Speed) => medianOf((figures.get(name) ?? []).map((found) => found[field]));
  const speedOf = (name: string): Speed => ({ blocksPerSecond: medianFor(name, 'blocksPerSecond'), finalMs: medianFor(name, 'finalMs') });
  const pbft = speedOf('flat PBFT');
  for (const [name, found] of figures) {
    const rates = found.map(({ blocksPerSecond }) => blocksPerSecond);
    const { blocksPerSecond, finalMs } = speedOf(name);
    const firstP99 = medianOf(found.map(({ firstFinalMs }) => firstFinalMs.p99));
    print(
      `${validators} nodes, ${name.padEnd(13)} ${blocksPerSecond.toFixed(1)} blocks per second (${Math.min(...rates).toFixed(1)} to ${Math.max(...rates).toFixed(1)}), ` +
        `${(blocksPerSecond / pbft.blocksPerSecond).toFixed(2)} times flat PBFT; final on all nodes after ${finalMs.toFixed(0)} ms (median), ` +
        `on the first within ${firstP99.toFixed(0)} ms (p99); ${found.reduce((total, { viewChanges }) => total + viewChanges, 0)} view changes`,
    );
  }
  return { validators, rbft: speedOf(rbftName), pbft };
}

/** Compares one group of three validators with etcd. etcd runs plain Raft. The group runs Raft plus two rounds of signed votes. */
async function besideEtcd(): Promise<void> {
  const valueBytes = transactionsPerBlock * transactionBytes;
  print(`one group of three, ${valueBytes} bytes per write, in sequence; a write is complete when a majority has it on disk`);
  const version = etcdVersion();
  const own: Writes[] = [];
  const etcd: Writes[] = [];
  for (let round = 0; round < rounds; round++) {
    const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-bench-'));
    try {
      const { blocksPerSecond, firstFinalMs } = await measureCluster([3], { warmMs, measureMs, folder });
      own.push({ name: 'one group', rate: blocksPerSecond, p50: firstFinalMs.p50, p99: firstFinalMs.p99 });
      if (version === null) continue;
      const { perSecond, latenciesMs } = await measureEtcd(folder, { valueBytes, warmMs, measureMs });
      const { p50, p99 } = spreadOf(latenciesMs);
      etcd.push({ name: `etcd ${version}`, rate: perSecond, p50, p99 });
    } finally {
      rmSync(folder, { recursive: true });
    }
  }
  const medians = [own, etcd].flatMap((found) => (found[0] === undefined ? [] : [medianFigures(found[0].name, found)]));
  for (const { name, rate, p50, p99 } of medians)
    print(`  ${name}: ${rate.toFixed(1)} per second; ${p50.toFixed(0)} ms (median), ${p99.toFixed(0)} ms (p99)`);
  if (version === null) print('etcd is not installed here (Debian: etcd-server and etcd-client), so it was not measured');
}

function medianFigures(name: string, found: readonly Writes[]): Writes {
  const of = (field: 'rate' | 'p50' | 'p99') => medianOf(found.map((one) => one[field]));
  return { name, rate: of('rate'), p50: of('p50'), p99: of('p99') };
}

interface Writes {
  readonly name: string;
  readonly rate: number;
  readonly p50: number;
  readonly p99: number;
}

async function transfers(): Promise<void> {
  const { rate, anvilRate, light } = await measureTransfers('group', 250, 1.5);
  const anvil = anvilRate === null ? '' : `anvil, one node without consensus: ${anvilRate.toFixed(0)}`;
  figure('Transfers a second among 12 validators', rate.toFixed(0), anvil);
  figure('Until a transfer is final, at 125 a second', `${light.p50.toFixed(0)} ms; 99% within ${light.p99.toFixed(0)} ms`);
  if (!isOnlyRows) await measureTransfers('member', 80, 2);
}

/** Measures and prints the highest rate, and the time until final at half of the rate `goal`. `anvilRate` is null if anvil always hung. */
async function measureTransfers(perProcess: 'group' | 'member', goal: number, goalSeconds: number) {
  const network = await MeasuredNetwork.start(perProcess);
  const rates: number[] = [];
  const anvil: number[] = [];
  let light: Spread;
  try {
    await network.throughput(200);
    for (let round = 0; round < rounds; round++) {
      rates.push(await network.throughput(goal * 6));
      const rate = await measureAnvil();
      if (rate !== null) anvil.push(rate);
    }
    light = await network.finality(goal / 2, 30);
  } finally {
    await network.stop();
  }
  print(
    `12 validators, a process for each ${perProcess}: ${spread(rates)} transfers per second (goal ${goal}); at ${goal / 2} per second, time to finality is ` +
      `${(light.p50 / 1_000).toFixed(2)} s (median), ${(light.p99 / 1_000).toFixed(2)} s (p99; goal ${goalSeconds}), ${(light.max / 1_000).toFixed(2)} s (max)`,
  );
  if (anvil.length > 0) print(`anvil, after each round: ${spread(anvil)} transfers per second`);
  if (anvil.length < rounds) print(`rounds excluded because anvil stopped answering: ${rounds - anvil.length}`);
  return { rate: medianOf(rates), anvilRate: anvil.length === 0 ? null : medianOf(anvil), light };
}

async function recovery(): Promise<void> {
  const network = await MeasuredNetwork.start('member');
  try {
    await network.throughput(100);
    for (const [who, times, goal] of [
      ['leader', kills, 2],
      ['group', Math.ceil(kills / 5), 5],
    ] as const) {
      const { p50, p99, max, count } = await network.recovery(who, times);
      print(
        `the proposing ${who} was killed ${count} times: next final block after ` +
          `${(p50 / 1_000).toFixed(2)} s (median), ${(p99 / 1_000).toFixed(2)} s (p99; goal ${goal}), ${(max / 1_000).toFixed(2)} s (max)`,
      );
    }
  } finally {
    await network.stop();
  }
}

/** Returns anvil's transfers per second. If anvil hangs, returns null, so that the other measurements can continue. */
async function measureAnvil(): Promise<number | null> {
  const transfers = await new SignedTransfers().sign(2_000);
  const { child, url } = await launchAnvil(chainId, accounts);
  try {
    return await measure(
      url,
      transfers.map(({ raw }) => raw),
    );
  } catch (error) {
    if (error instanceof Error && error.name === 'TimeoutError') return null;
    throw error;
  } finally {
    child.kill('SIGKILL');
    await once(child, 'exit');
  }
}

function spread(values: readonly number[]): string {
  return `${medianOf(values).toFixed(0).padStart(5)} (${Math.min(...values).toFixed(0)} to ${Math.max(...values).toFixed(0)})`;
}

function medianOf(values: readonly number[]): number {
  return [...values].sort((left, right) => left - right)[Math.floor(values.length / 2)] ?? Number.NaN;
}
