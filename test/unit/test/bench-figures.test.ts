/** Checks when `npm run bench` rewrites a row of docs/benchmarks.md. */
import { expect, test } from 'vitest';
import { type BenchRun, withFigure } from '../../bench/figures.ts';
import { type LoadSample, mostOtherCores } from '../../bench/other-load.ts';
import { projectFiles, readProjectFile } from '../../tidy/project.ts';

const page = (...rows: readonly string[]) => ['# Benchmarks', '', ...rows, '', 'A note.', ''].join('\n');
const alone = '| Start | 1 s | | `app --only start` | busy |';
const compared = '| Start again | 2 s | other: 3 s | `app` | busy |';
const quiet: BenchRun = { command: 'app', measured: 'today', otherCores: 0.1 };
const write = (name: string, peer: string, run: Partial<BenchRun> = {}) =>
  withFigure(page(alone, compared), { name, result: '4 s', peer }, { ...quiet, ...run });

test('on a quiet machine, a figure replaces only its own row', () => {
  expect(write('Start', '')).toEqual({ page: page('| Start | 4 s | | `app --only start` | today |', compared) });
  expect(write('Start again', 'other: 5 s')).toEqual({ page: page(alone, '| Start again | 4 s | other: 5 s | `app` | today |') });
});

test('a row that holds on any machine is also written on a busy one', () => {
  const row = (result: string) => page(`| Hops | ${result} | | \`app\` | any |`);
  expect(withFigure(row('3'), { name: 'Hops', result: '7', peer: '' }, { ...quiet, otherCores: 2 })).toEqual({ page: row('7') });
});

test.each([
  ['on a busy machine', write('Start', '', { otherCores: 0.3 }), 'the machine was busy: other programs used 0.30 cores'],
  ['if the load is unknown', write('Start', '', { otherCores: null }), 'whether the machine was quiet'],
  ['that the page lacks', write('Stop', ''), 'no such row'],
  ['after other options', write('Start', '', { command: 'app --scale 0.1' }), 'measured with `app --only start`'],
  ['without its compared program', write('Start again', ''), 'not measured'],
])('writes no row %s', (_, outcome, reason) => {
  expect(outcome).toEqual({ refusal: expect.stringContaining(reason) });
});

/** The process 1 has started 2, and 2 has started 3. */
function sample(seconds: number, machineTicks: number, ...ticks: number[]): LoadSample {
  return { atMs: 1000 * seconds, machineTicks, own: ticks.map((each, index) => ({ id: `${index + 1}`, parent: `${index}`, ticks: each })) };
}

test("the benchmark's own processes do not make the machine busy", () => {
  const running = [sample(0, 0, 0), sample(10, 2000, 0, 500, 1500)];
  expect(mostOtherCores([...running, sample(20, 4000, 0, 4000)])).toBe(0);
  const afterKill = sample(20, 3000, 1500);
  expect(mostOtherCores([...running, afterKill])).toBe(0);
});

test('another program counts by its worst stretch', () => {
  expect(mostOtherCores([sample(0, 0, 0), sample(10, 1000, 1000), sample(20, 2500, 2000), sample(30, 3500, 3000)])).toBe(0.5);
});

test('the page has each figure once, and the benchmarks report exactly those', () => {
  const rows = [...readProjectFile('docs/benchmarks.md').matchAll(/^\| ([^|]+) \|[^|]+\|[^|]+\| `[^|]+` \|[^|]+\|$/gm)].map(
    ([, name]) => name,
  );
  const code = projectFiles().filter((file) => file.startsWith('test/bench/'));
  const reported = code.flatMap((file) =>
    [...readProjectFile(file).matchAll(/\bfigure[(:]\s*(['"])(.+?)\1[,)]/g)].map(([, , name]) => name),
  );
  expect(rows).toContain('One proof of 3,024 readings');
  expect(rows.toSorted()).toEqual(reported.toSorted());
});
