/**
 * Arranges the help of each command below the top level. Required options come first, and the common ones last. A command with many options
 * names its further groups with commander's `optionsGroup`, and an empty heading returns to the plain "Options:".
 */
import { type Command, Help, type Option } from 'commander';
import { fullName } from './command-names.ts';
import { examples } from './examples.ts';

export const otherSetUpsHeading = 'For other set-ups:';

/** The subcommands and options that only docs/operate/other-set-ups.md teaches. `--help` leaves them out, and `--help-all` shows them. */
export const otherSetUps: Readonly<Record<string, readonly string[]>> = {
  demo: ['--chain', '--authorities'],
  node: ['close-old-ports'],
  network: ['create', 'start', 'upgrade', 'validators', 'chain-nodes', 'certificates'],
  authorities: ['init', 'node', 'change', 'split'],
  'feed add': ['--template', '--listed', '--without', '--difference', '--yes'],
  'feed change': ['--template', '--difference'],
  fleet: ['add', 'template'],
  'fleet create': ['--like', '--out'],
};

/** `--network-home` is common only in the operator's commands, where it takes the place of `--home` and has its variable. */
const isCommon = ({ long = '', envVar }: Option) => envVar !== undefined || /^--(?:passphrase-.+|json|help.*)$/.test(long);

export function arrangeHelp(command: Command): void {
  const name = fullName(command);
  const rare = otherSetUps[name] ?? [];
  let showsAll = false;

  function headingOf(item: Command | Option, declared: string): string {
    if (!('flags' in item)) return rare.includes(item.name()) ? otherSetUpsHeading : declared;
    if (rare.includes(item.long ?? '')) return otherSetUpsHeading;
    if (isCommon(item)) return command.commands.length > 0 ? 'Options:' : 'Common options:';
    return item.mandatory ? 'Required options:' : declared;
  }

  command.configureHelp({
    ...command.configureHelp(),
    subcommandTerm: (below) => new Help().subcommandTerm(below).replace(' [options]', ''),
    groupItems(_, visible, declaredHeading) {
      const groups = Map.groupBy(visible, (item) => headingOf(item, declaredHeading(item)));
      if (!showsAll) groups.delete(otherSetUpsHeading);
      return new Map([...groups].toSorted(([first], [second]) => rankOf(first) - rankOf(second)));
    },
  });
  const home = command.options.find((option) => option.mandatory && isCommon(option));
  if (home !== undefined) command.usage(`${command.usage()} ${home.flags}`);
  const example = examples[name];
  const advice = /[A-Z]{4}/.test(example ?? '') ? ', in which you replace each word in capitals' : '';
  if (example !== undefined) command.addHelpText('after', `\nExample${advice}:\n  vouchsafe ${name} ${example}`);
  if (rare.length > 0) {
    // Without positional options, a group would take the `--help-all` of its subcommand for its own.
    command.enablePositionalOptions().option('--help-all', 'also show what only other set-ups need');
    command.on('option:help-all', () => {
      showsAll = true;
      command.help();
    });
  }
  for (const below of command.commands) arrangeHelp(below);
}

/** A command's own headings keep their order, in the place of the empty name. */
function rankOf(heading: string): number {
  const order = ['Required options:', 'Options:', '', otherSetUpsHeading, 'Common options:'];
  return order.indexOf(order.includes(heading) ? heading : '');
}
