/** Checks that the commands, options and screens in the documentation exist. manual.long.test.ts runs the commands of the manual. */
import { expect, test } from 'vitest';
import { commandLine } from '../../core/cli/command-line.ts';
import { mentionedCommands } from '../kit/commands/manual-commands.ts';
import { projectFiles, readProjectFile } from './project.ts';

const pages = [...projectFiles().filter((file) => /^docs\/(?:manual|operate)\//.test(file)), 'CHANGELOG.md'];
const program = commandLine();

/** Returns the words that name no command or option. */
function unknownWords(args: readonly string[], command = program): string[] {
  const below = command.commands.find((each) => each.name() === args[0]);
  if (below !== undefined) return unknownWords(args.slice(1), below);
  if (command.commands.length > 0 && /^[a-z]/.test(args[0] ?? '')) return args.slice(0, 1);
  return args.filter((word) => word.startsWith('--') && !command.options.some(({ long }) => long === word));
}

test('every command and option that the pages mention exists', () => {
  const commands = [...pages, 'README.md', 'docs/paper.md'].flatMap(mentionedCommands);
  expect(commands).toContainEqual(['node', 'up', '--found', '--name', 'Valley', '--home', 'server']);
  expect(commands.filter((args) => unknownWords(args).length > 0).map((args) => args.join(' '))).toEqual([]);
});

test('every command and option that the systemd units run exists', () => {
  const units = projectFiles().filter((file) => file.startsWith('scripts/package/linux/systemd/'));
  const lines = units.flatMap((file) => readProjectFile(file).match(/(?<=exec vouchsafe ).+/g) ?? []);
  expect(lines).not.toEqual([]);
  expect(lines.flatMap((line) => unknownWords(line.split(' ')))).toEqual([]);
});

test('every screen and button that the page on the paper names is a text of the app', () => {
  const files = projectFiles().filter((file) => file.startsWith('renderer/texts/en/'));
  const texts = new Set(files.flatMap((file) => Object.values(JSON.parse(readProjectFile(file)))));
  const labels = [...readProjectFile('docs/paper.md').matchAll(/\*\*(.+?)\*\*/g)].map(([, label]) => label);
  expect(labels).toContain('My data');
  expect(labels.filter((label) => !texts.has(label))).toEqual([]);
});

test("the app's help has the title of every page, and of no other", () => {
  const texts: Record<string, string> = JSON.parse(readProjectFile('renderer/texts/en/help.json'));
  const titles = [...pages, 'docs/reference/errors.md'].map((page) => [page, /^# (.+)/.exec(readProjectFile(page))?.[1]]);
  expect(Object.fromEntries(Object.entries(texts).filter(([key]) => key.endsWith('.md')))).toEqual(Object.fromEntries(titles));
});
