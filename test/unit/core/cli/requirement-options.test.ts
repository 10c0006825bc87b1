/** Tests the options of `request publish`. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, assert, describe, expect, onTestFinished, test, vi } from 'vitest';
import { requirementCommand } from '../../../../core/cli/requests/consumer-commands.ts';
import {
  type PublishOptions,
  parseTerms,
  printConditions,
  printTerms,
  readPlannedRequest,
  readRequirement,
} from '../../../../core/cli/requests/requirement-options.ts';
import { encodeSlots } from '../../../../core/proofs/conditions/encoding.ts';
import { parsePublished } from '../../../../core/proofs/conditions/requirement.ts';

afterEach(() => vi.restoreAllMocks());

/** Parses the options in the same way as the command does. Returns the requirement and the text that was written to standard error. */
async function asked(options: string, range = '--between -5 9 ') {
  const publish = requirementCommand().commands.find((command) => command.name() === 'publish');
  assert(publish !== undefined);
  expect(publish.parseOptions(`--column level ${range}${options}`.split(' ')).unknown).toEqual([]);
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true).mockClear();
  const requirement = await readRequirement(publish.opts());
  return { requirement, options: publish.opts<PublishOptions>(), warnings: write.mock.calls.map(([text]) => text).join('') };
}

test('turns the mean and the period into conditions, without a warning', async () => {
  const { requirement, warnings } = await asked('--mean 1 2.5 --time-from 2026-01-01 --time-to 2026-02-01T00:00:00Z --min-days 2');
  expect(requirement.slots.flatMap(({ claims }) => claims)).toEqual([
    { fact: 'least', atLeast: '-5' },
    { fact: 'greatest', atMost: '9' },
    { fact: 'empty', atMost: '0' },
    { fact: 'meanDown', atLeast: '1' },
    { fact: 'meanUp', atMost: '2.5' },
    { fact: 'earliest', atLeast: '2026-01-01T00:00:00Z' },
    { fact: 'latest', atMost: '2026-02-01T00:00:00Z' },
    { fact: 'span', atLeast: '172800' },
  ]);
  expect(warnings).toBe('');
});

test.each(['2026-01-01', '2026-01-01T00:00:00', '2026-01-01T01:00:00+01:00'])('reads %s as midnight in UTC', async (time) => {
  const encoded = async (from: string) => encodeSlots((await asked(`--time-from ${from} --time-to 2026-02-01T00:00:00Z`)).requirement);
  expect(await encoded(time)).toEqual(await encoded('2026-01-01T00:00:00Z'));
});

test.each([
  ['--time-from', { fact: 'earliest', atLeast: '2026-01-01T00:00:00Z' }],
  ['--time-to', { fact: 'latest', atMost: '2026-01-01T23:59:59.999Z' }],
])('takes %s alone', async (option, claim) => {
  expect((await asked(`${option} 2026-01-01`)).requirement.slots[1]?.claims).toEqual([claim]);
});

test.each([
  ['--max-flat 60 --flat-tolerance 0.05', [{ test: 'flat', readings: 60, tolerance: '0.05' }]],
  ['--min-deviation 2', [{ test: 'deviation', atLeast: '2' }]],
  ['--max-jumps 0 20', [{ test: 'jumps', atMost: 0, above: '20' }]],
  ['--min-in-range 99.50% -5 any', [{ test: 'range', from: '-5', atLeast: '99.5%' }]],
  ['--min-below 5 -1', [{ test: 'range', below: '-1', atLeast: '5' }]],
  [
    '--min-above 50 7 --min-above 1 8',
    [
      { test: 'range', above: '7', atLeast: '50' },
      { test: 'range', above: '8', atLeast: '1' },
    ],
  ],
  ['--median any 3', [{ test: 'range', to: '3', moreThan: '50%' }]],
  [
    '--percentile 99.9 0 8',
    [
      { test: 'range', from: '0', moreThan: '0.1%' },
      { test: 'range', to: '8', moreThan: '99.9%' },
    ],
  ],
])('turns %s into quality tests, also without --between', async (options, tests) => {
  expect((await asked(options, '')).requirement.slots).toEqual([
    { asks: 'level', kind: 'number', unit: '', claims: [{ fact: 'empty', atMost: '0' }], tests },
  ]);
});

test('limits empty cells and gaps with claims, which older versions can prove too', async () => {
  expect((await asked('--max-empty 2 --max-gap 10min', '')).requirement.slots).toEqual([
    { asks: 'level', kind: 'number', unit: '', claims: [{ fact: 'emptyPerMillion', atMost: '20000' }] },
    { asks: 'time', kind: 'time', claims: [{ fact: 'longestGap', atMost: '600' }] },
  ]);
});

test('keeps keywords, and warns that they are not checked', async () => {
  expect(await asked('--keyword pump tank')).toMatchObject({
    requirement: { keywords: ['pump', 'tank'] },
    warnings: expect.stringContaining('not checked'),
  });
});

test.each([
  '--mean 1',
  '--max-flat 0',
  '--flat-tolerance 1',
  '--min-deviation -1',
  '--min-deviation 3 --max-deviation 2',
  '--max-jumps 3',
  '--min-in-range 101 0 1',
  '--min-above 1.5 3',
  '--median any any',
  '--max-gap 10',
  '--file request.json --max-flat 60',
  '--file request.json --min-rows 500000',
  '--file request.json --min-days 365',
  '--file request.json --healthy',
  '--min-days 1.5',
  '--mean 1,000 2',
  '--time-from 2026-02-30 --time-to 2026-03-31',
  '--time-from 2026-03-02 --time-to 2026-03-01',
])('refuses %s', async (options) => {
  await expect(asked(options)).rejects.toMatchObject({ code: 'ARGUMENT_INVALID' });
});

test('refuses an ambiguous unit, and names its choices', async () => {
  await expect(asked('--unit g')).rejects.toMatchObject({ code: 'ARGUMENT_INVALID', message: expect.stringContaining('"gram"') });
});

async function readFile(content: object, onUnknownKeys?: (problem: string) => void) {
  const folder = mkdtempSync(join(tmpdir(), 'request-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'request.json');
  writeFileSync(file, JSON.stringify(content));
  return readRequirement({ ...(await asked('--min-rows 1')).options, file }, onUnknownKeys);
}

const oil = { asks: 'oil', kind: 'number', unit: 'Cel', claims: [] };
const flat = { test: 'flat', readings: 60 };
const request = { version: 2, keywords: [], slots: [oil] };

test.each([
  ['minRows', { minRows: 1000 }],
  ['constructor', { constructor: 1 }],
  ['slots.0.test', { slots: [{ ...oil, test: [flat] }] }],
  ['slots.1.unit', { slots: [oil, { asks: 'time', kind: 'time', unit: 'd', claims: [] }] }],
  ['slots.0.claims.0', { slots: [{ ...oil, claims: [{ fact: 'least', atLeast: '0', atmost: '9' }] }] }],
  ['tolerence', { slots: [{ ...oil, tests: [{ ...flat, tolerence: '1' }] }] }],
])('refuses a file with an unknown key, and names %s', async (path, part) => {
  await expect(readFile({ ...request, ...part })).rejects.toMatchObject({
    code: 'ARGUMENT_INVALID',
    message: expect.stringContaining(path),
  });
});

test('accepts unknown keys in a published request, and reports those in the conditions of a listing', async () => {
  const later = { ...request, colour: 'red', slots: [{ ...oil, shape: 'round' }] };
  expect(parsePublished(JSON.stringify(later))).toEqual(request);
  const problems: string[] = [];
  expect(await readFile(later, (problem) => problems.push(problem))).toEqual(request);
  expect(problems).toEqual([expect.stringContaining('unknown keys: slots.0.shape, colour')]);
});

test('accepts a file with every key that `request list --json` prints', async () => {
  const listed = { ...request, title: 'Oil', slots: [{ ...oil, tests: [flat] }], named: true, testRecords: `0x${'1'.repeat(40)}` };
  expect(await readFile(listed)).toEqual(listed);
});

test.each([
  ['--max-flat 60', true],
  ['--median 1 2 --min-rows 1', true],
  ['--max-flat 60 --min-rows 1000', false],
  ['--mean 1 2', false],
])('for %s, the warning about a minimum of rows is %s', async (options, isWarned) => {
  const { requirement } = await asked(options);
  vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  printConditions(requirement, { checkOnDelivery: false, tests: 'proved' });
  expect(vi.mocked(process.stderr.write).mock.calls.join().includes('no minimum of rows')).toBe(isWarned);
});

test('reads the units and the days in a file like those in options', async () => {
  const slots = [
    { asks: 'Flow', kind: 'number', unit: 'm³/h', claims: [] },
    { asks: 'time', kind: 'time', claims: [{ fact: 'latest', atMost: '2024-03-31' }] },
  ];
  const requirement = await readFile({ ...request, slots });
  expect(requirement.slots).toMatchObject([{ unit: 'm3/h' }, { claims: [{ atMost: '2024-03-31T23:59:59.999Z' }] }]);
});

test('repeats the request in words, and includes the last day', async () => {
  const { requirement, options } = await asked(
    '--unit kWh --max-flat 60 --time-from 2024-03-01 --time-to 2024-03-31 --min-days 2 --price 2.5 --exclusive-until 2027-01-31',
  );
  expect(requirement.slots[0]).toMatchObject({ unit: 'kW.h' });
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  printConditions(requirement, { checkOnDelivery: false, tests: 'on-delivery' });
  const { price, days, exclusiveUntil = 0 } = parseTerms(options);
  printTerms({ price, deadline: Date.UTC(2027, 0, 1 + days) / 1000, exclusiveUntil }, requirement);
  expect(write.mock.calls.join('')).toBe(`You ask for:
  level (kWh)
    the least value at least -5 kWh [proved before payment]
    the greatest value at most 9 kWh [proved before payment]
    empty cells at most 0 [proved before payment]
    never flat for more than 60 readings [checked on delivery]
  time
    the earliest time at least 1 March 2024, 00:00:00 UTC [proved before payment]
    the latest time at most 31 March 2024, 23:59:59.999 UTC [proved before payment]
    the time from first to last row at least 2 days [proved before payment]
You offer 2.5 coins for one dataset. The request is open until 8 January 2027, 00:00:00 UTC.
Data that you buy may be sold to nobody else until 31 January 2027, 23:59:59 UTC.
`);
});

test('suggests the check on delivery for many rows, and confirms that choice', async () => {
  const { requirement, options } = await asked('--min-rows 1500000 --price 1 --check-on-delivery');
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  const terms = { ...parseTerms(options), deadline: 0, exclusiveUntil: 0 };
  printTerms({ ...terms, checkOnDelivery: false }, requirement);
  expect(write.mock.calls.join('')).toMatch(
    /about \d+ minutes to prove every reading of 1500000 rows.\nA request with --check-on-delivery/,
  );
  write.mockClear();
  printTerms(terms, requirement);
  expect(write.mock.calls.join('')).toContain('Check on delivery: only the recorded statistics are proved before payment.');
});

describe('a request of version 3', () => {
  const planned = async (options: string) => readPlannedRequest((await asked(options, '')).options);
  const testsOf = async (options: string) => (await asked(options, '')).requirement.slots.flatMap(({ tests = [] }) => tests);

  test.each([
    ['--healthy', { test: 'healthy', edition: 2 }],
    ['--max-stuck 60 --stuck-band 0.05 --stuck-for 4h', { test: 'stuck', readings: 60, band: '0.05', seconds: 14_400 }],
    ['--max-straight 20', { test: 'straight', readings: 20 }],
    ['--max-hole 10min', { test: 'hole', seconds: 600 }],
    ['--max-spikes 3 20', { test: 'jumps', only: 'spikes', atMost: 3, above: '20' }],
    ['--never-falls', { test: 'jumps', only: 'down', atMost: 0, above: '0' }],
    [
      '--min-episodes 5 90 any --episode-length 1min --episodes-apart 1d',
      { test: 'episodes', from: '90', atLeast: 5, seconds: 60, apart: 86_400 },
    ],
    ['--max-flat 9 --while-above level 0', { test: 'flat', readings: 9, while: { slot: 0, above: '0' } }],
  ])('reads %s', async (options, test) => {
    expect(await testsOf(options)).toEqual([test]);
  });

  test.each([
    ['--max-hole 10', 'a duration such as'],
    ['--max-straight 1', 'at least 2'],
    ['--max-flat 9 --stuck-band 1', 'need --max-stuck'],
    ['--min-episodes 5 any any', 'needs a lower or an upper bound'],
    ['--mean 1 2 --while-above speed 0', 'needs a quality test'],
    [`--healthy ${Array.from({ length: 32 }, (_, index) => `--column c${index}`).join(' ')}`, 'this one has 33'],
  ])('refuses %s', async (options, problem) => {
    await expect(asked(options, '')).rejects.toThrow(problem);
  });

  test('puts the time first, gives each column the conditions, and adds the column of --while-above', async () => {
    const tests = [{ test: 'healthy', edition: 2, while: { slot: 3, above: '100' } }];
    expect((await asked('--column oil(°C) --healthy --while-above speed(rpm) 100 --min-days 1', '')).requirement).toMatchObject({
      version: 3,
      slots: [{ kind: 'time' }, { asks: 'level', claims: [], tests }, { unit: 'Cel', tests }, { asks: 'speed(rpm)' }],
    });
    expect((await asked('--healthy --max-empty 0', '')).requirement.slots[0]?.claims).toEqual([{ fact: 'empty', atMost: '0' }]);
  });

  test('has a budget for proofs, which released options do not have', async () => {
    const large = '--max-flat 60 --min-rows 2000000';
    expect(await planned(large)).toEqual({ words: expect.objectContaining({ version: 2 }), checkOnDelivery: false });
    expect(await planned(`${large} --healthy`)).toMatchObject({ checkOnDelivery: true });
    const { words, checkOnDelivery } = await planned(`${large} --healthy --proving-minutes 60`);
    expect([checkOnDelivery, words.slots[0]?.tests]).toEqual([
      false,
      [
        { test: 'healthy', edition: 2 },
        { test: 'flat', readings: 60, proved: true },
      ],
    ]);
  });

  test('takes columns, units and thresholds from an example, and leaves a counter without --healthy', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'example-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const example = join(folder, 'example.csv');
    const rows = Array.from({ length: 600 }, (_, row) => `${(60 + 9 * Math.sin(row / 20) + Math.sin(row * row)).toFixed(2)},${row * 7}`);
    writeFileSync(example, ['oil (°C),energy (kWh)', ...rows].join('\n'));
    const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    const { slots } = await readRequirement({ example, healthy: true, unit: '', minRows: '1', minDays: '0', keyword: [] });
    expect(slots).toEqual([
      expect.objectContaining({
        asks: 'oil',
        unit: 'Cel',
        tests: [expect.objectContaining({ test: 'healthy', band: expect.any(String) })],
      }),
      { asks: 'energy', kind: 'number', unit: expect.stringContaining('W'), claims: [] },
    ]);
    expect(write.mock.calls.join()).toContain('does not suit a counter');
  });
});
