/** Tests which values of the real commands are completed. The stories on the command line test the lists. */
import type { Command } from 'commander';
import { expect, test, vi } from 'vitest';
import { commandLine } from '../../../../../core/cli/command-line.ts';
import { idByPrefix } from '../../../../../core/cli/input/arguments.ts';

vi.mock('../../../../../core/cli/input/listed-ids.ts', () => ({
  listedIds: new Proxy(
    {},
    { get: (_, kind: string) => ({ noun: kind, ids: async (__: object, prefix: string) => [`${prefix}-${kind}`] }) },
  ),
}));

/** Returns the arguments and options that the command's action gets. */
async function received(line: string): Promise<unknown[]> {
  const program = commandLine();
  const values: unknown[] = [];
  const record = (command: Command): void => {
    command.commands.forEach(record);
    command.action((...given) => void values.push(...given.slice(0, -2).flat(), ...Object.values(given.at(-2))));
  };
  record(program);
  await program.parseAsync([...line.split(' '), /^(?:pkg|member)/.test(line) ? '--network-home' : '--home', 'ada'], { from: 'user' });
  return values;
}

test.each([
  ['offer make ABCD 0x12345', '0xabcd-request', '0x12345-dataset'],
  ['dataset import abcd --for 1234', 'abcd', '0x1234-request'],
  ['view dataset abcd', '0xabcd-dataset'],
  ['view feed abcd', 'abcd'],
  ['catalogue show abcd', '0xabcd-entry'],
  ['listing approve abcd 0x1234', '0xabcd-ownEntry', '0x1234'],
  ['listing show abcd', '0xabcd-entry'],
  ['listing remove abcd', '0xabcd-ownEntry'],
  ['catalogue buy abcd --terms 0x1234', '0xabcd-listing', '0x1234'],
  ['network fund 0xabcd 1000', '0xabcd', '1000'],
  ['network settlement --paid abcd', '0xabcd-application'],
  ['network validators remove abcd', '0xabcd-validator'],
  ['dataset delete 123', '123'],
  ['purchase fetch 1234', '1234'],
  ['member revoke abcd', '0xabcd-application'],
  ['authorities approve abcd --refuse', '0xabcd-proposal'],
  [`authorities approve ${'a'.repeat(32)}`, `0x${'a'.repeat(32)}-proposal`],
  [`dataset show 0x${'a'.repeat(64)}`, `0x${'a'.repeat(64)}`],
])('%s', async (line, ...expected) => {
  expect(await received(line)).toEqual(expect.arrayContaining(expected));
});

const approvals = ['authorities approve ID', 'member approve ID', 'member name ID Ada', 'member role ID owner'];

test.each(approvals)('%s needs 32 digits', async (line) => {
  await expect(received(line.replace('ID', `0x${'a'.repeat(31)}`))).rejects.toThrow('needs 32 digits');
});

test('a prefix must have four digits, and fit exactly one id', async () => {
  const find = (digits: string) => idByPrefix(digits, 'dataset', async () => ['0xabcd01', '0xabcd12', '0xabcd12', '0x123456']);
  expect(await find('abcd1')).toBe('0xabcd12');
  await expect(find('abcd')).rejects.toThrow('0xabcd01, 0xabcd12');
  await expect(find('bcd0')).rejects.toThrow('No listed dataset');
  await expect(find('123')).rejects.toThrow('at least 4 digits');
});
