/** times.json holds the seconds on the clock of the slow checks. They decide only the order of the queue, and the size of its jobs. */
import { readFileSync, writeFileSync } from 'node:fs';

const timesFile = new URL('times.json', import.meta.url);
const times = JSON.parse(readFileSync(timesFile, 'utf8'));

/** The first matching pattern gives the time of a check that is not in the table. */
const guesses = [
  [/^(?!test\/)/, 600],
  [/^test\/e2e\/screens\//, 20],
  [/^test\/e2e\//, 300],
  [/\.long\.test\.ts$/, 150],
  [/^test\/(?:integration|simulator|circuits)\//, 20],
  [/^test\//, 1.5],
];

/** The table leaves out a check whose guess is wrong by less than this. */
const ERROR_SECONDS_MAX = 15;

function guessSeconds(check) {
  return guesses.find(([pattern]) => pattern.test(check))[1];
}

export function expectedSeconds(check) {
  return times[check] ?? guessSeconds(check);
}

/** Rewrites the table from the latest result of each check. */
export function saveTimes(results) {
  const latest = new Map(results.map(({ file, seconds }) => [file, Math.round(seconds)]));
  const rows = [...latest].filter(([check, seconds]) => Math.abs(seconds - guessSeconds(check)) >= ERROR_SECONDS_MAX);
  rows.sort(([left], [right]) => (left < right ? -1 : 1));
  writeFileSync(timesFile, `${JSON.stringify(Object.fromEntries(rows), null, 2)}\n`);
}
