import type { Command } from 'commander';

/** Returns the name without "vouchsafe", such as "member list". Tables such as json-fields.ts use it as their key. */
export function fullName(command: Command): string {
  return command.parent === null ? '' : `${fullName(command.parent)} ${command.name()}`.trim();
}
