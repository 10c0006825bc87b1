/** `node scripts/test-timings.mjs` prints the totals of the latest test runs, and the files of the last run that took the most work. */
import { readResults } from './test-results.mjs';

const ROWS = 10;

/** Set-up is a part of both work and waiting. A file that keeps several cores busy can have more work than wall time. */
function totals(timings) {
  const sum = (secondsOf) => Math.round(timings.reduce((total, timing) => total + (secondsOf(timing) || 0), 0));
  return {
    files: timings.length,
    'wall s': sum(({ seconds }) => seconds),
    'set-up s': sum(({ setUpSeconds }) => setUpSeconds),
    'work s': sum(({ processorSeconds }) => processorSeconds),
    'waiting s': sum(({ seconds, processorSeconds }) => Math.max(0, seconds - processorSeconds)),
  };
}

const timings = readResults();
const runs = [...new Set(timings.map(({ run }) => run))].slice(-ROWS);
const timingsOf = (wanted) => timings.filter(({ run }) => run === wanted);
const dearest = timingsOf(runs.at(-1)).sort((left, right) => right.processorSeconds - left.processorSeconds);

console.table(Object.fromEntries(runs.map((run) => [run, totals(timingsOf(run))])));
console.table(Object.fromEntries(dearest.slice(0, ROWS).map((timing) => [timing.file, totals([timing])])));
