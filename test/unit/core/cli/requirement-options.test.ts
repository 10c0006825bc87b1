/** Tests the options of `requirement publish`. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, assert, expect, onTestFinished, test, vi } from 'vitest';
import { consumerCommands } from '../../../../core/cli/requests/consumer-commands.ts';
import {
  type PublishOptions,
  parseTerms,
  printConditions,
  printTerms,
  readRequirement,
} from '../../../../core/cli/requests/requirement-options.ts';
import { encodeSlots } from '../../../../core/proofs/conditions/encoding.ts';

afterEach(() => vi.restoreAllMocks());

/** Parses the options in the same way as the command does. Returns the requirement and the text that was written to standard error. */
async function asked(options: string) {
  const publish = consumerCommands()[0]?.commands.find((command) => command.name() === 'publish');
  assert(publish !== undefined);
  expect(publish.parseOptions(`--column level --between -5 9 ${options}`.split(' ')).unknown).toEqual([]);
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

test.each(['--scale 0', '--width 32', '--offers 1', '--bond 2', '--grant-hours 1', '--deliver-hours 1', '--confirm-hours 1'])(
  'ignores %s, and prints a warning on standard error',
  async (option) => {
    const { requirement, warnings } = await asked(option);
    expect(warnings).toMatch(new RegExp(`^${option.split(' ')[0]} has no effect: .*\n$`));
    expect(requirement).toEqual((await asked('--min-rows 1')).requirement);
  },
);

test.each([
  ['--time-from', { fact: 'earliest', atLeast: '2026-01-01T00:00:00Z' }],
  ['--time-to', { fact: 'latest', atMost: '2026-01-01T23:59:59.999Z' }],
])('takes %s alone', async (option, claim) => {
  expect((await asked(`${option} 2026-01-01`)).requirement.slots[1]?.claims).toEqual([claim]);
});

test('keeps keywords, and warns that they are not checked', async () => {
  expect(await asked('--keyword pump tank')).toMatchObject({
    requirement: { keywords: ['pump', 'tank'] },
    warnings: expect.stringContaining('not checked'),
  });
});

test.each([
  '--mean 1',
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

test('reads the units and the days in a file like those in options', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'request-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const slots = [
    { asks: 'Flow', kind: 'number', unit: 'm³/h', claims: [] },
    { asks: 'time', kind: 'time', claims: [{ fact: 'latest', atMost: '2024-03-31' }] },
  ];
  const file = join(folder, 'request.json');
  writeFileSync(file, JSON.stringify({ version: 2, slots, keywords: [] }));
  const requirement = await readRequirement({ ...(await asked('--min-rows 1')).options, file });
  expect(requirement.slots).toMatchObject([{ unit: 'm3/h' }, { claims: [{ atMost: '2024-03-31T23:59:59.999Z' }] }]);
});

test('repeats the request in words, and includes the last day', async () => {
  const { requirement, options } = await asked(
    '--unit kWh --time-from 2024-03-01 --time-to 2024-03-31 --min-days 2 --price 2.5 --exclusive-until 2027-01-31',
  );
  expect(requirement.slots[0]).toMatchObject({ unit: 'kW.h' });
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  printConditions(requirement);
  const { price, days, exclusiveUntil = 0 } = parseTerms(options);
  printTerms({ price, deadline: Date.UTC(2027, 0, 1 + days) / 1000, exclusiveUntil }, requirement);
  expect(write.mock.calls.join('')).toBe(`You ask for:
  level (kWh)
    the least value at least -5 kWh
    the greatest value at most 9 kWh
    empty cells at most 0
  time
    the earliest time at least 1 March 2024, 00:00:00 UTC
    the latest time at most 31 March 2024, 23:59:59.999 UTC
    the time from first to last row at least 2 days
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
