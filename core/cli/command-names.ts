/**
 * A command can have several spellings, but it has one name. Tables such as json-fields.ts use that name as their key.
 * Commander's `alias` gives a second spelling within one group, and {@link alsoUnder} gives one in another group.
 */
import type { Command } from 'commander';

/** Returns the name without "vouchsafe", such as "member list". */
export function fullName(command: Command): string {
  return command.parent === null ? '' : `${fullName(command.parent)} ${command.name()}`.trim();
}

/** Returns the subcommands without those that {@link alsoUnder} has added. */
export function ownSubcommands(group: Command): Command[] {
  return group.commands.filter((command) => command.parent === group);
}

/** Lets `group` accept subcommands of `origin` too. Both groups hold the same objects, so the spellings cannot differ in behaviour. */
export function alsoUnder(group: Command, origin: Command, names: readonly string[]): void {
  for (const command of origin.commands.filter((each) => names.includes(each.name()))) {
    group.addCommand(command);
    command.parent = origin;
  }
  group.configureHelp({
    subcommandDescription: (command) => (command.parent === origin ? `the same as \`${fullName(command)}\`` : command.description()),
  });
  // A command reads the options of its own parents only, so it would miss the flag in `pkg --json list`.
  group.hook('preSubcommand', (_, command) => {
    if (group.opts().json) command.setOptionValue('json', true);
  });
}
