/** Tests the options of `requirement publish`. */
import { afterEach, assert, expect, test, vi } from 'vitest';
import { consumerCommands } from '../../../../core/cli/consumer-commands.ts';
import { requirementAsked } from '../../../../core/cli/requirement-options.ts';
import { encodeSlots } from '../../../../core/proofs/conditions/encoding.ts';

afterEach(() => vi.restoreAllMocks());

/** Parses the options in the same way as the command does. Returns the requirement and the text that was written to standard error. */
async function asked(options: string) {
  const publish = consumerCommands()[0]?.commands.find((command) => command.name() === 'publish');
  assert(publish !== undefined);
  expect(publish.parseOptions(`--column level --between -5 9 ${options}`.split(' ')).unknown).toEqual([]);
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true).mockClear();
  const requirement = await requirementAsked(publish.opts());
  return { requirement, warnings: write.mock.calls.map(([text]) => text).join('') };
}

test('turns the mean and the period into conditions, without a warning', async () => {
  const { requirement, warnings } = await asked('--mean 1 2.5 --time-from 2026-01-01 --time-to 2026-02-01T00:00:00Z --min-days 2');
  expect(requirement.slots.flatMap(({ claims }) => claims)).toEqual([
    { fact: 'least', atLeast: '-5' },
    { fact: 'greatest', atMost: '9' },
    { fact: 'empty', atMost: '0' },
    { fact: 'meanDown', atLeast: '1' },
    { fact: 'meanUp', atMost: '2.5' },
    { fact: 'earliest', atLeast: '2026-01-01' },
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

test('keeps keywords, and warns that they are not checked', async () => {
  expect(await asked('--keyword pump tank')).toMatchObject({
    requirement: { keywords: ['pump', 'tank'] },
    warnings: expect.stringContaining('not checked'),
  });
});

test.each(['--mean 1', '--time-from 2026-01-01', '--min-days 1.5'])('refuses %s', async (options) => {
  await expect(asked(options)).rejects.toMatchObject({ code: 'ARGUMENT_INVALID' });
});
