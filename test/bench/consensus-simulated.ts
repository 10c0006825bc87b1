/**
 * Compares RBFT with PBFT in simulated time, and draws docs/pictures/rbft.svg. docs/benchmarks.md#rbft-and-pbft describes the method.
 * It also prints the messages, bytes and signatures of one block, for more shapes of groups.
 */
import { writeFileSync } from 'node:fs';
import { figure } from './figures.ts';
import { type ChartRow, drawChart } from './rbft-chart.ts';
import { type Costs, type Setting, type SimulatedFigures, simulateCluster } from './simulated-cluster.ts';
import { type Comparison, clusters, describeSpeeds, groupsOf } from './speeds.ts';

const countedBlocks = 5;
const timedBlocks = 20;
const groupSize = 3;
/** Rounded from the processor time that the clusters of `consensus-protocols` need on an AMD EPYC. */
const costs: Costs = { signature: 0.025, verification: 0.065, envelope: 0.02, kilobyte: 0.005 };
const ownCore = (validator: number) => validator;
/** These are the product's layouts (docs/spec/nodes.md#layouts). PBFT's validators belong to the same companies as RBFT's. */
const companyPerGroup = (validator: number) => Math.floor(validator / groupSize);
const threeCompanies = (validator: number) => validator % groupSize;

const print = (line: string) => process.stdout.write(`${line}\n`);

countWork();
print(`Blocks a second and time until final, for 12 / 48 validators, over ${timedBlocks} blocks`);
const oneCore = compare('One shared core', 'no delay', { costs, coreOf: () => 0, delayMs: () => 0 });
const oneSite = compare('One site', '1 ms between validators', { costs, coreOf: ownCore, delayMs: () => 1 });
const near = compare('A company for each group', '20 ms between companies', spreadOver(companyPerGroup, 20));
const far = compare('A company for each group', '80 ms between companies', spreadOver(companyPerGroup, 80));
const mixed = compare('Groups span 3 companies', '20 ms between companies', spreadOver(threeCompanies, 20));
figure('One shared core, no delay', ...describeSpeeds(oneCore.comparisons));
figure('One site, 1 ms', ...describeSpeeds(oneSite.comparisons));
figure('A company for each group, 20 ms', ...describeSpeeds(near.comparisons));
figure('A company for each group, 80 ms', ...describeSpeeds(far.comparisons));
figure('Groups span 3 companies, 20 ms', ...describeSpeeds(mixed.comparisons));
writeFileSync(new URL('../../docs/pictures/rbft.svg', import.meta.url), drawChart([oneCore, oneSite, near, far, mixed]));
print('docs/pictures/rbft.svg is rewritten.');

function spreadOver(companyOf: (validator: number) => number, betweenMs: number): Setting {
  return { costs, coreOf: ownCore, delayMs: (from, to) => (companyOf(from) === companyOf(to) ? 1 : betweenMs) };
}

function compare(title: string, detail: string, setting: Setting): ChartRow {
  const comparisons = [12, 48].map(
    (validators): Comparison => ({
      validators,
      rbft: simulateCluster(groupsOf(validators / groupSize, groupSize), setting, timedBlocks),
      pbft: simulateCluster(groupsOf(validators, 1), setting, timedBlocks),
    }),
  );
  print([`${title}, ${detail}`, ...describeSpeeds(comparisons)].join('\n  '));
  return { title, detail, comparisons };
}

function countWork(): void {
  // Work is free and each hop takes a millisecond, so the time from one block to the next is the number of hops.
  const setting: Setting = { costs: { signature: 0, verification: 0, envelope: 0, kilobyte: 0 }, coreOf: ownCore, delayMs: () => 1 };
  const hopsOf = ({ blocksPerSecond }: SimulatedFigures) => (1_000 / blocksPerSecond).toFixed(0);
  const describe = (found: SimulatedFigures) =>
    `${found.perBlock.messages.toFixed(0)} messages, ${found.perBlock.verifications.toFixed(0)} signature checks, ${hopsOf(found)} hops`;
  const count = (groups: number, members: number) => simulateCluster(groupsOf(groups, members), setting, countedBlocks);

  print('The work for one block of 200 transactions of 110 bytes, summed over all nodes');
  for (const { name, groups, members } of clusters) {
    const found = count(groups, members);
    const { otherMessages, bytes, signatures } = found.perBlock;
    print(
      `${groups * members} nodes, ${name.padEnd(12)} ${describe(found)}; ` +
        `${signatures.toFixed(0)} signatures, ${otherMessages.toFixed(0)} other messages, ${(bytes / 1_000).toFixed(0)} kB`,
    );
  }
  figure('One block among 12 validators', describe(count(4, 3)), `PBFT without groups: ${describe(count(12, 1))}`);
}
