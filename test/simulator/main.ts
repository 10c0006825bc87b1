/**
 * `npm run simulate -- --seeds N --from S` runs N simulations, with seeds from S upwards, and prints a summary.
 * `--seed X --trace` repeats the simulation with seed X, and prints each event.
 * With `--regroup`, groups join and leave, or validators change groups.
 */
import { parseArgs } from 'node:util';
import { addCoverage, coverageNames, noCoverage } from './coverage.ts';
import { runSeed, setUpOf } from './run.ts';
import { runThreeCompanies } from './three-companies.ts';

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '200' },
    from: { type: 'string', default: '1' },
    seed: { type: 'string' },
    trace: { type: 'boolean', default: false },
    /** Adds and removes groups in every run. */
    regroup: { type: 'boolean', default: false },
    /** Stops after this many failures. */
    failures: { type: 'string', default: '10' },
    /** Runs only the seeds with this network size. For example, `5x3` means five groups of three. */
    network: { type: 'string' },
    /** Runs only the seeds in which whole groups lose their vote logs. */
    'lost-groups': { type: 'boolean', default: false },
    /** Plays the restore of one of three companies instead of random faults. */
    'three-companies': { type: 'boolean', default: false },
  },
});
const print = (line: string) => process.stdout.write(`${line}\n`);
const failuresMax = Number(values.failures);
// The canaries run this file in a copy of the sources that lacks the layouts.
const changesOf = values.regroup ? (await import('./regrouping.ts')).regroupingOf : () => ({});
const simulate: typeof runThreeCompanies = values['three-companies']
  ? runThreeCompanies
  : (seed, onTrace) => runSeed(seed, onTrace, changesOf(seed));
const replayFlags = (['regroup', 'three-companies'] as const).map((flag) => (values[flag] ? ` --${flag}` : '')).join('');

if (values.seed !== undefined) {
  const { violation, traceHash, coverage } = simulate(Number(values.seed), values.trace ? print : undefined);
  print(`seed ${values.seed}: ${violation ?? 'all invariants hold'}; trace ${traceHash}`);
  for (const name of coverageNames) print(`  ${name}: ${coverage[name]}`);
  process.exitCode = violation === null ? 0 : 1;
} else {
  const begun = performance.now();
  const total = noCoverage();
  let failures = 0;
  let run = 0;
  for (let seed = Number(values.from); run < Number(values.seeds) && failures < failuresMax; seed++) {
    const { groups, members, lostGroups } = setUpOf(seed);
    if (values.network !== undefined && values.network !== `${groups}x${members}`) continue;
    if (values['lost-groups'] && lostGroups.length === 0) continue;
    const { violation, coverage } = simulate(seed);
    run++;
    addCoverage(total, coverage);
    if (violation === null) continue;
    failures++;
    print(`seed ${seed}: ${violation}\n  replay: npm run simulate -- --seed ${seed} --trace${replayFlags}`);
  }
  const { user, system } = process.cpuUsage();
  const aMinute = (milliseconds: number) => Math.round(run / (milliseconds / 60_000));
  const rates = `${aMinute(performance.now() - begun)} per minute, ${aMinute((user + system) / 1_000)} per minute of processor time`;
  print(`${run} seeds, ${failures} failed, ${rates}`);
  for (const name of coverageNames) print(`  ${name}: ${total[name]}`);
  process.exitCode = failures === 0 ? 0 : 1;
}
