/**
 * Warns about each typed option that has no effect. The warnings go to standard error, and leave the exit status alone.
 * Three kinds are found for every command: an option that a later one overrides, an option in front of its command, and an option that a
 * successful action has never read. An action that reads an option and then drops it needs a row in {@link dependencies}, or calls
 * {@link warnIfTyped} if that depends on more than the other options. Destructuring or copying the options counts as reading them.
 */
import type { Command, Option } from 'commander';
import { fullName } from '../help/command-names.ts';
import { invocation } from '../invocation.ts';
import { warn, warnIgnored } from '../output/output.ts';

/** One occurrence of an option on the command line. */
interface TypedOption {
  readonly command: Command;
  readonly option: Option;
  readonly text: string | undefined;
}

/** Options that have an effect only with another option (`needs`), or only without it (`notWith`). */
type Dependency = { readonly flags: readonly string[] } & ({ readonly needs: string } | { readonly notWith: string });

export const dependencies: Readonly<Record<string, readonly Dependency[]>> = {
  demo: [{ flags: ['--feed'], notWith: '--companies' }],
  'evidence compare': [{ flags: ['--home'], notWith: '--network' }],
  'evidence verify': [{ flags: ['--home'], notWith: '--network' }],
  'feed add': [{ flags: ['--listed', '--yes'], needs: '--template' }],
  'fleet acknowledge': [{ flags: ['--all'], notWith: '--machine' }],
  'fleet create': [
    { flags: ['--yes'], notWith: '--like' },
    { flags: ['--yes'], notWith: '--template' },
  ],
  'fleet supplied answer': [{ flags: ['--accept-changes'], needs: '--yes' }],
  'fleet supply': [
    { flags: ['--columns', '--without', '--unit', '--difference', '--past', '--from', '--accept-changes'], needs: '--source' },
    { flags: ['--accept-changes'], needs: '--yes' },
  ],
  'member approve': [{ flags: ['--no-wait'], needs: '--coins' }],
  'network create': [
    { flags: ['--chain-id', '--groups', '--group-size'], notWith: '--chain' },
    { flags: ['--confirmations'], needs: '--chain' },
  ],
  'network settlement': [{ flags: ['--note'], needs: '--paid' }],
  'node up': [{ flags: ['--metrics', '--keys-folder'], notWith: '--no-start' }],
  'request check': [{ flags: ['--proving-minutes'], notWith: '--check-on-delivery' }],
  'request publish': [{ flags: ['--proving-minutes'], notWith: '--check-on-delivery' }],
  'share accept': [{ flags: ['--price', '--budget', '--terms', '--wait'], notWith: '--delegate' }],
  'source rule': [
    { flags: ['--wait'], notWith: '--remove' },
    { flags: ['--wait'], notWith: '--no-test' },
  ],
  view: [{ flags: ['--decimal-comma'], needs: '--out' }],
  'webhook set': [{ flags: ['--url-file'], notWith: '--url-fd' }],
};

/** Scripts give these options to every command, in case it asks a question. `--json` is read before the action starts. */
const alwaysWelcome = ['--json', '--passphrase-fd', '--passphrase-file', '--yes'];

export function warnOfIgnoredOptions(program: Command): void {
  const typed: TypedOption[] = [];
  let unread: ReadonlySet<string> = new Set();
  recordOptions(program, typed);

  program.hook('preAction', (_, command) => {
    const own = typed.filter((each) => each.command === command && command.getOptionValueSource(each.option.attributeName()) === 'cli');
    const options = new Set(own.map(({ option }) => option));
    invocation().typedFlags = new Set([...options].map(flagOf));
    warnOfMisplaced(typed, command);
    warnOfOverridden(own, command);
    warnOfDependencies(command);
    unread = trackReads(command, [...options]);
  });
  program.hook('postAction', (_, command) => {
    // A command that has failed, or a dry run, can end before it needs an option.
    if (!invocation().terminal.exitCode && !command.opts().dryRun) warnIfTyped([...unread], 'the command did not need it in this case');
  });
}

/** Warns once about each of `flags` that the user has typed. Unlike `warnIgnored`, it also works for options with a default. */
export function warnIfTyped(flags: readonly string[], reason: string): void {
  const { typedFlags } = invocation();
  for (const flag of flags) {
    if (typedFlags?.has(flag)) warnIgnored(flag, true, reason);
    typedFlags?.delete(flag);
  }
}

/** The parser of an option that collects a value from each of its occurrences. */
export const collect = (text: string, earlier: readonly string[] = []): string[] => [...earlier, text];

const flagOf = (option: Option) => option.long ?? option.flags;

function recordOptions(command: Command, typed: TypedOption[]): void {
  for (const option of command.options) command.on(`option:${option.name()}`, (text?: string) => typed.push({ command, option, text }));
  for (const below of command.commands) recordOptions(below, typed);
}

/** A group such as `validator` is a command too, and keeps the options that stand in front of its subcommand. */
function warnOfMisplaced(typed: readonly TypedOption[], running: Command): void {
  for (const { command, option } of typed) {
    const isMisplaced = command !== running && command.getOptionValueSource(option.attributeName()) === 'cli';
    if (isMisplaced && option.long !== '--json') warnIgnored(flagOf(option), true, `it stands in front of "${running.name()}"`);
  }
}

/** The warnings leave out the values, because a link or a URL can contain a secret. */
function warnOfOverridden(typed: readonly TypedOption[], command: Command): void {
  const lines = typed.flatMap(({ option, text }) => {
    const key = option.attributeName();
    const last = typed.findLast((other) => other.option.attributeName() === key) as TypedOption;
    if (last.option !== option) return `${flagOf(option)} has no effect: ${flagOf(last.option)} comes after it.`;
    if (last.text === text || Array.isArray(command.getOptionValue(key))) return [];
    return `An earlier ${flagOf(option)} has no effect: only the last one counts.`;
  });
  for (const line of new Set(lines)) warn(line);
}

function warnOfDependencies(command: Command): void {
  // `warnIfTyped` changes the original set.
  const typed = new Set(invocation().typedFlags);
  for (const dependency of dependencies[fullName(command)] ?? []) {
    const { flags } = dependency;
    if ('needs' in dependency && !typed.has(dependency.needs)) warnIfTyped(flags, `it needs ${dependency.needs}`);
    if ('notWith' in dependency && typed.has(dependency.notWith)) warnIfTyped(flags, `it does not apply with ${dependency.notWith}`);
  }
  // Every export names its file in `--out` or in its last argument.
  const file = command.opts().out ?? command.args.at(-1) ?? '';
  if (/\.(?:xlsx|parquet)$/i.test(file)) warnIfTyped(['--decimal-comma'], 'it applies only to a CSV file');
}

/** Returns the flags of `options`, and removes each one from that set as soon as the action reads its value. */
function trackReads(command: Command, options: readonly Option[]): Set<string> {
  const values = command.opts();
  const unread = new Set<string>();
  // A required option has an effect even if nothing reads it, because the command fails without it.
  const optional = options.filter((option) => !option.mandatory && !alwaysWelcome.includes(flagOf(option)));
  for (const [key, sameValue] of Map.groupBy(optional, (option) => option.attributeName())) {
    const value = values[key];
    const flags = sameValue.map(flagOf);
    for (const flag of flags) unread.add(flag);
    const read = () => {
      for (const flag of flags) unread.delete(flag);
      return value;
    };
    Object.defineProperty(values, key, { get: read });
  }
  return unread;
}
