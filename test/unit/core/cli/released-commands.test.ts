/**
 * A command, spelling, argument, flag, JSON field or export of the last release may vanish only if the changelog names it.
 * The released program made the snapshot with test/kit/released/public-interface.ts. Never edit it.
 */
import { Argument, Command, Option } from 'commander';
import { describe, expect, test } from 'vitest';
import { describeInterface, findRemovals, missingRows, type PublicInterface } from '../../../kit/released/public-interface.ts';
import { readProjectFile } from '../../../tidy/project.ts';

const released: PublicInterface = JSON.parse(readProjectFile('test/vectors/released-commands-fa00929.json'));

test('the changelog names everything that has vanished since the last release', () => {
  const rows = missingRows(findRemovals(released, describeInterface()), readProjectFile('CHANGELOG.md'), released.version);
  expect(rows, 'Restore these, or add the rows to the table "| removed | from | instead |" in CHANGELOG.md').toEqual([]);
});

const changelogWith = (newer: string, older = '') => `# Changelog\n\n## 0.8.0\n\n${newer}\n\n## 0.7.0\n\n${older}\n`;
const table = (...rows: string[]) => ['| removed | from | instead |', '| --- | --- | --- |', ...rows].join('\n');

/** Checks that the guard demands exactly these rows, and is content with them. */
function expectDemanded(before: PublicInterface, now: PublicInterface, rows: readonly string[]): void {
  const removals = findRemovals(before, now);
  expect(missingRows(removals, changelogWith(''), '0.7.0')).toEqual(rows);
  expect(missingRows(removals, changelogWith(table(...rows)), '0.7.0')).toEqual([]);
}

describe('the guard', () => {
  type Definition = (command: Command) => void;

  function withCommand(define: Definition): PublicInterface {
    const program = new Command('vouchsafe');
    define(program.command('pump'));
    return describeInterface(program);
  }

  const nothing: Definition = () => undefined;
  const flag = (flags: string, choices?: string[]): Definition => {
    const option = new Option(flags);
    return (command) => command.addOption(choices === undefined ? option : option.choices(choices));
  };
  const argument = (usage: string, choices?: string[]): Definition => {
    const each = new Argument(usage);
    return (command) => command.addArgument(choices === undefined ? each : each.choices(choices));
  };

  test.for<[string, Definition, Definition, string]>([
    ['a command', (pump) => pump.command('stop').option('--now'), nothing, '| `pump stop` | `vouchsafe` |'],
    ['a spelling of a group', (pump) => pump.alias('motor').command('stop'), (pump) => pump.command('stop'), '| `motor` | `vouchsafe` |'],
    ['a flag', flag('--mode <mode>', ['on', 'off']), nothing, '| `--mode` | `pump` |'],
    ['a short flag', flag('-n, --now'), flag('--now'), '| `-n` | `pump` |'],
    ['a choice', flag('--mode <mode>', ['on', 'off']), flag('--mode <mode>', ['on']), '| `--mode off` | `pump` |'],
    ["a flag's value", flag('--at <time>'), flag('--at'), '| `--at` | `pump` |'],
    ["a flag's further values", flag('--at <times...>'), flag('--at <time>'), '| `--at` | `pump` |'],
    ['the way without a flag', flag('--at <time>'), (pump) => pump.requiredOption('--at <time>'), '| `--at` | `pump` |'],
    ['an argument', argument('[name]'), nothing, '| `<name>` | `pump` |'],
    ['further arguments', argument('<names...>'), argument('<name>'), '| `<names>` | `pump` |'],
    ["an argument's choice", argument('<mode>', ['on', 'off']), argument('<mode>', ['on']), '| `<mode>` | `pump` |'],
    ['the way without an optional argument', argument('[name]'), argument('<name>'), '| `<name>` | `pump` |'],
    ['the way without any argument', nothing, argument('<name>'), '| `<name>` | `pump` |'],
  ])('demands a row for %s', ([, before, now, row]) => expectDemanded(withCommand(before), withCommand(now), [row]));

  test.for<[string, Definition, Definition]>([
    ['a new flag', nothing, flag('--now')],
    ['a flag that takes any value instead of its choices', flag('--mode <mode>', ['on']), flag('--mode <mode>')],
    ['an argument that is renamed and optional', argument('<name>'), argument('[pumps...]')],
    ['a renamed command that keeps its spelling', (pump) => pump.command('stop'), (pump) => pump.command('halt').alias('stop')],
  ])('accepts %s', ([, before, now]) => expectDemanded(withCommand(before), withCommand(now), []));

  test.for(['fields', 'listFields'])('demands a row for each of the JSON %s, but none for the parts of a removed one', (kind) => {
    const plain = withCommand(nothing);
    const withFields = (paths: string) => ({ ...plain, commands: { pump: { ...plain.commands.pump, [kind]: paths } } }) as PublicInterface;
    const rows = ['| `flow` | `pump` |', '| `motor.heat` | `pump` |'];
    expectDemanded(withFields('flow flow.unit motor motor.heat motor.speed'), withFields('motor motor.speed colour'), rows);
  });

  test('demands a row for an exported type or function, and for a module', () => {
    const scheme = released.exports['vouchsafe/scheme']?.replace(/\b(?:Grant|prove)\b/g, '') ?? '';
    expectDemanded(released, { ...released, exports: { 'vouchsafe/scheme': scheme } }, [
      '| `Grant` | `vouchsafe/scheme` |',
      '| `prove` | `vouchsafe/scheme` |',
      '| `vouchsafe/*` | `vouchsafe` |',
    ]);
  });

  const removals = [{ name: '--now', owner: 'pump stop' }];

  test('accepts a row with several names and commands', () => {
    const changelog = changelogWith(table('| `--at`, `--now` | `pump start`, `pump stop` | nothing |'));
    expect(missingRows(removals, changelog, '0.7.0')).toEqual([]);
  });

  test.for([
    ['in a sentence', changelogWith('Use `--now` with `pump stop`.')],
    ['in another table', changelogWith('| new | in |\n| --- | --- |\n| `--now` | `pump stop` |')],
    ['as the replacement', changelogWith(table('| `--at` | `pump stop` | `--now` |'))],
    ['for another command', changelogWith(table('| `--now` | `pump` | |', '| `--at` | `pump stop` | |'))],
    ['as a part of another name', changelogWith(table('| `--now-or-never` | `pump stop` | |'))],
    ['under the released version', changelogWith('', table('| `--now` | `pump stop` | |'))],
  ])('does not count a name %s', ([, changelog = '']) => {
    expect(missingRows(removals, changelog, '0.7.0')).toEqual(['| `--now` | `pump stop` |']);
  });
});
