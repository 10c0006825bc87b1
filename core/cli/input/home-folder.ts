/** Replaces `~` at the start of a path with the user's folder. Shells do not do this after `--home=`, in quotes, or on Windows. */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { sep } from 'node:path';
import { type Command, InvalidArgumentError } from 'commander';
import { warn } from '../output/output.ts';

/** Applies to each option and argument of `command` whose value is called `file`, `folder` or `path` in the help. */
export function expandHomeFolder(command: Command): void {
  const options = command.options.filter(({ flags }) => /[<[](?:file|folder|path)/.test(flags));
  const operands = command.registeredArguments.filter((operand) => /^(?:file|folder|path)/.test(operand.name()));
  for (const each of [...options, ...operands])
    each.argParser((text: string, before?: string | readonly string[]) =>
      each.variadic ? [...(before ?? []), expanded(text)] : expanded(text),
    );
}

function expanded(path: string): string {
  const [first = ''] = path.replaceAll(sep, '/').split('/');
  if (first !== '~') {
    const isOfUser = /^~[\w.-]+$/.test(first) && first !== path && !existsSync(first);
    if (isOfUser) throw new InvalidArgumentError(`Write the full path of ${first}, or ./${first} for a folder with that name.`);
    return path;
  }
  const meant = homedir() + path.slice(1);
  const literal = `.${sep}${path}`;
  // A folder that is really called ~ may hold a home, and the scripts that use that home must still find it.
  if (existsSync(meant) || !existsSync(literal)) return meant;
  warn(`Using ${literal}, in a folder called ~, because ${meant} does not exist.`);
  return literal;
}
