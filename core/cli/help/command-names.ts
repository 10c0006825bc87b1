/**
 * Helpers for commands that can be typed in several ways, such as `member list` and `pkg list`.
 * Each command has one canonical name, which tables such as json-fields.ts use as their key.
 * Commander's `alias` adds a spelling within the same group of commands, and {@link alsoUnder} adds one in another group.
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
  // Pass `--json` down explicitly. A command reads only the options of its real parents, so it would miss the flag in `pkg --json list`.
  group.hook('preSubcommand', (_, command) => {
    if (group.opts().json) command.setOptionValue('json', true);
  });
}
