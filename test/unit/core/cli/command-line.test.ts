/** Tests the help texts of all commands. Also checks that simple commands load few modules. */

import type { Command } from 'commander';
import { expect, it } from 'vitest';
import { commandLine } from '../../../../core/cli/command-line.ts';
import { otherSetUps } from '../../../../core/cli/help/command-help.ts';
import { examples } from '../../../../core/cli/help/examples.ts';
import { vouchsafe } from '../../../kit/commands/command-line.ts';
import { loadedBy } from '../../../kit/commands/loaded-modules.ts';
import { readProjectFile } from '../../../tidy/project.ts';
import { commandReference, runnableCommands } from './command-reference.ts';

const fromSource = { fromSource: true };
const { output: firstPage } = await vouchsafe(['--help']);
const firstCommands = [...firstPage.matchAll(/^ {2}([a-z]+) {2,}/gm)].map(([, name]) => name);

it('every command has a help text, and those of the program, a group and a command match help.txt', async () => {
  // docs/reference/commands.md has the texts of all commands, so this snapshot needs only the layouts. Run vitest with -u to update both.
  const all = helpOf(commandLine());
  expect(all.filter((text) => !text.includes('Usage: vouchsafe'))).toEqual([]);
  const shown = all.filter((text) => /^Usage: vouchsafe (?:COMMAND|request \[|request publish)/m.test(text));
  await expect(shown.join('\n')).toMatchFileSnapshot('./help.txt');
});

it('docs/reference/commands.md is current', async () => {
  await expect(commandReference(commandLine())).toMatchFileSnapshot('../../../../docs/reference/commands.md');
});

it('--help fits 50 lines of 80 columns, and begins with the trade', () => {
  const lines = firstPage.trimEnd().split('\n');
  expect(lines.length).toBeLessThanOrEqual(50);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  expect(lines.filter((line) => line.endsWith(':')).slice(0, 2)).toEqual(['Sell data:', 'Buy data:']);
});

it('--help uses a term of the glossary only if it explains the term', () => {
  const entries = [
    ...readProjectFile('docs/manual/glossary.md')
      .toLowerCase()
      .matchAll(/^- \*\*(.+?)\*\*/gm),
  ];
  const terms = entries.flatMap(([, entry = '']) => entry.split(', '));
  const used = terms.filter((term) => new RegExp(`\\b${term}s?\\b`, 'i').test(firstPage));
  expect(used).toContain('home');
  expect(used.filter((term) => !firstCommands.includes(term) && !firstPage.toLowerCase().includes(`a ${term} is `))).toEqual([]);
});

it('--help has only valid commands and examples', async () => {
  expect(firstCommands).toContain('share');
  expect(firstCommands).toContain('fleet');
  expect(commandLine().commands.map((command) => command.name())).toEqual(expect.arrayContaining(firstCommands));
  const chosen = [...firstPage.matchAll(/\$ vouchsafe (.+)/g)].map(([, line = '']) => chosenBy(line));
  expect(await Promise.all(chosen)).toEqual(['demo', 'node up']);
});

it('--help-all lists every command', async () => {
  const { code, output } = await vouchsafe(['--help-all']);
  expect(code).toBe(0);
  for (const command of commandLine().commands) expect(output).toContain(`\n  ${command.name()}  `);
});

it('suggests a command that --help leaves out', async () => {
  expect((await vouchsafe(['ceremonie'])).errors).toContain('Did you mean ceremony?');
});

it.each(['--help', 'dataset --help', 'dataset import', 'network mistyped'])('loads only the command definitions for: %s', async (line) => {
  const loaded = await loadedBy(line.split(' '), fromSource);
  expect(loaded).toContainEqual(expect.stringContaining('/core/cli/trades/trade-commands.ts'));
  expect(loaded.filter((url) => !/\/core\/(?:cli|base)\/|\/core-files\.ts$|\/node_modules\/commander\//.test(url))).toEqual([]);
});

it('leaves the JSON fields to the reference', async () => {
  expect((await vouchsafe(['fees', '--help'])).output).not.toContain('chargesFees');
  expect(readProjectFile('docs/reference/commands.md')).toContain('JSON: `limit`, `chargesFees`.');
});

it('names every option in the reference, in the section of its command or among the common options', () => {
  const program = commandLine();
  const sections = commandReference(program).split('\n## ');
  const section = (name: string) => sections.find((text) => text.startsWith(`${name}\n`)) ?? '';
  const missing = runnableCommands(program).flatMap(({ name, command }) => {
    const named = `${section(name)} ${section('Common options')}`.match(/--[\w-]+/g);
    return command.options.filter(({ long = '' }) => !named?.includes(long)).map(({ long }) => `${name} ${long}`);
  });
  expect(missing).toEqual([]);
});

it('puts the required options first, and the common ones last', async () => {
  const { output } = await vouchsafe(['share', 'add', '--help']);
  const headings = output.match(/^\w.*:$/gm);
  expect(headings?.slice(0, 4)).toEqual(['Arguments:', 'Required options:', 'Options:', 'Which data:']);
  const common = output.slice(output.indexOf('Common options:'), output.indexOf('\nExample'));
  expect(common.match(/(?<=^ {2}(?:-h, )?)--[\w-]+/gm)).toEqual(['--home', '--passphrase-fd', '--passphrase-file', '--json', '--help']);
});

it('has an example for thirty commands', () => {
  expect(Object.keys(examples)).toHaveLength(30);
});

it.each(Object.keys(examples))('ends the help of "%s" with an example that the parser accepts', async (name) => {
  const { output } = await vouchsafe([...name.split(' '), '--help']);
  const [, line = ''] = /\nExample.*:\n {2}vouchsafe (.+)\n$/.exec(output) ?? [];
  expect(await chosenBy(line)).toBe(name);
});

it.each(Object.entries(otherSetUps))('shows what "%s" has for other set-ups only with --help-all', async (name, rare) => {
  const listed = async (option: string) => {
    const { code, output } = await vouchsafe([...name.split(' '), option]);
    expect(code).toBe(0);
    return rare.filter((each) => new RegExp(`^ {2}${each}[ |]`, 'm').test(output));
  };
  expect(await listed('--help')).toEqual([]);
  expect(await listed('--help-all')).toEqual(rare);
});

it('suggests a subcommand that only --help-all shows', async () => {
  expect((await vouchsafe(['network', 'creat'])).errors).toMatch(/Did you mean .*create/);
});

it('lists datasets without loading the chain client, service clients or prover', async () => {
  const loaded = await loadedBy(['dataset', 'list', '--home', 'nowhere'], fromSource);
  expect(loaded).toContainEqual(expect.stringContaining('/core/program/handlers/stored-datasets.ts'));
  expect(
    loaded.filter((url) => /\/core\/platform\/(?:chain|proving|member\/home\/open-home)|\/ethers\/lib.esm\/providers\//.test(url)),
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
