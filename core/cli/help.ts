/** Arranges `--help`: the commands by who needs them, without what has no effect. */
import { type Command, Help, Option } from 'commander';
import { assert } from '../base/assert.ts';
import { homeVariable, passphraseFileVariable } from './shared-options.ts';

export const commandGroups = [
  {
    heading: 'Getting started:',
    names: ['demo', 'join', 'identity', 'status'],
    example: 'join --home ada --network network.json --name Ada',
  },
  {
    heading: 'For owners, who sell data:',
    names: ['dataset', 'offer', 'terms', 'source', 'feed'],
    example: 'dataset import pump.csv --home ada',
  },
  {
    heading: 'For buyers, who need data:',
    names: ['catalogue', 'request', 'purchase', 'subscription', 'fleet'],
    example: 'catalogue list temperature --home carl',
  },
  {
    heading: 'For every member:',
    names: ['share', 'view', 'history', 'activity', 'statement', 'people', 'outbox', 'fees', 'clock', 'backup', 'passphrase'],
    example: 'statement 2026-03 --out march.csv --home ada',
  },
  {
    heading: 'For servers and shells:',
    names: ['run', 'delegate', 'webhook', 'completion'],
    example: 'run --home ada --passphrase-file passphrase.txt',
  },
  {
    heading: 'For operators, who run a network:',
    names: ['node', 'network', 'pkg', 'validator', 'proxy', 'authorities', 'ceremony', 'judge', 'verify'],
    example: 'network create --home net',
  },
];

const footer = `
Environment:
  ${homeVariable}             the default of --home and --network-home
  ${passphraseFileVariable}  the default of --passphrase-file

For the options of a command, run: vouchsafe COMMAND --help`;

/** Puts each top-level command into its group, and ends each group with its example. */
export function groupCommands(program: Command): void {
  const ordered = commandGroups.flatMap(({ heading, names }) =>
    names.flatMap((name) => program.commands.find((command) => command.name() === name)?.helpGroup(heading) ?? []),
  );
  assert(ordered.length === program.commands.length, 'every top-level command must be in commandGroups');
  program.configureHelp({
    visibleCommands: () => ordered,
    groupItems: (_, visible, groupOf) => Map.groupBy(visible, groupOf),
    subcommandTerm: (command) => command.name(),
    formatItemList(heading, items, helper) {
      const group = commandGroups.find((each) => each.heading === heading);
      const example = group === undefined ? [] : [`  Example: vouchsafe ${group.example}`];
      return Help.prototype.formatItemList(heading, [...items, ...example], helper);
    },
  });
  program.addHelpText('after', footer);
}

/** An option that is accepted only so that scripts keep working. docs/commands.md lists it, but help and completion do not. */
export function ignoredOption(flags: string, reason?: string): Option {
  return new Option(flags, reason === undefined ? 'has no effect' : `has no effect: ${reason}`).hideHelp();
}
