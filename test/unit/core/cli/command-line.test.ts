/** Tests the help texts of all commands. Also checks that simple commands load few modules. */

import { readFileSync } from 'node:fs';
import type { Command } from 'commander';
import { expect, it } from 'vitest';
import { commandLine } from '../../../../core/cli/command-line.ts';
import { commandGroups } from '../../../../core/cli/help.ts';
import { vouchsafe } from '../../../kit/commands/command-line.ts';
import { loadedBy } from '../../../kit/commands/loaded-modules.ts';
import { projectRoot } from '../../../tidy/project.ts';
import { commandReference, runnableCommands } from './command-reference.ts';

const fromSource = { checkout: projectRoot };

it('the help text of every command matches help.txt', async () => {
  // After you change a command, run vitest with -u to update help.txt.
  await expect(helpOf(commandLine()).join('\n')).toMatchFileSnapshot('./help.txt');
});

it('docs/commands.md is current', async () => {
  await expect(commandReference(commandLine())).toMatchFileSnapshot('../../../../docs/commands.md');
});

it('lists what has no effect in the reference, but not in the help', () => {
  const { commands } = commandLine();
  const shown = commands.flatMap(helpOf).filter((text) => !text.startsWith('Usage: vouchsafe request fund'));
  expect(shown.join()).not.toMatch(/has\s+no\s+effect/);
  expect(commandReference(commandLine())).toContain('| `--bond <coins>` | has no effect');
});

it.each(commandGroups)('has a valid example under: $heading', async ({ names, example }) => {
  expect(names).toContain((await chosenBy(example))?.split(' ')[0]);
});

it.each(['request', 'requirement'])('accepts the spelling "%s", also with hidden commands and options', async (word) => {
  expect(await chosenBy(`${word} publish --price 1 --bond 1 --home ada`)).toBe('request publish');
  expect(await chosenBy(`${word} fund 0x01 1 --home ada`)).toBe('request fund');
});

it.each(['--help', 'dataset --help', 'dataset import', 'network mistyped'])('loads only the command definitions for: %s', async (line) => {
  const loaded = await loadedBy(line.split(' '), fromSource);
  expect(loaded).toContainEqual(expect.stringContaining('/core/cli/trades/owner-commands.ts'));
  expect(loaded.filter((url) => !/\/core\/(?:cli|base)\/|\/core-files\.ts$|\/node_modules\/commander\//.test(url))).toEqual([]);
});

it.each(['fees --help', 'help fees'])('ends the help with the JSON fields, without loading their schemas, for: %s', async (line) => {
  expect((await vouchsafe(line.split(' '))).output).toMatch(/\n\nJSON: limit, chargesFees\.\n$/);
  const chunks = (await loadedBy(line.split(' '))).map((url) => readFileSync(new URL(url), 'utf8'));
  expect(chunks.some((code) => code.includes('JSON: limit'))).toBe(true);
  expect(chunks.some((code) => code.includes('ZodObject'))).toBe(false);
});

it('lists datasets without loading the chain client, service clients or prover', async () => {
  const loaded = await loadedBy(['dataset', 'list', '--home', 'nowhere'], fromSource);
  expect(loaded).toContainEqual(expect.stringContaining('/core/services/member/home/person-home.ts'));
  expect(
    loaded.filter((url) =>
      /\/core\/(?:adapters\/chain|adapters\/proving|services\/member\/home\/participant)|\/ethers\/lib.esm\/providers\//.test(url),
    ),
  ).toEqual([]);
});

/** Parses a command line, and returns the name of its command without running it. */
async function chosenBy(line: string): Promise<string | undefined> {
  const program = commandLine();
  let chosen: string | undefined;
  for (const { name, command } of runnableCommands(program))
    command.action(() => {
      chosen = name;
    });
  await program.parseAsync(line.split(' '), { from: 'user' });
  return chosen;
}

function helpOf(command: Command): string[] {
  return [command.helpInformation(), ...command.commands.flatMap(helpOf)];
}
