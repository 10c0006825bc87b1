/**
 * Describes what scripts and other programs rely on, and finds what a later version has taken away (docs/recipes.md#released-versions).
 * Run as a program, this file prints the snapshot of its checkout.
 */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Argument, Command, Option } from 'commander';
import { parseSync } from 'rolldown/utils';
import { z } from 'zod';
import { release } from '../../../core/base/release.ts';
import { commandLine } from '../../../core/cli/command-line.ts';
import { fullName } from '../../../core/cli/help/command-names.ts';
import { jsonFields } from '../../../core/cli/json/json-fields.ts';
import { projectRoot, readProjectFile } from '../../tidy/project.ts';
import { fieldsOf, unwrapped } from '../../unit/core/cli/command-reference.ts';
import { schemaOf } from '../commands/json-fields.ts';

/** Each field except `aliases` is a list of words with spaces between them, which keeps the snapshot small. */
interface CommandInterface {
  readonly aliases: readonly string[];
  /** As in the usage, such as `<dataset> [files...]`. An argument with choices is `<shell=bash|zsh>`. */
  readonly arguments: string;
  /** Each way to give a flag: `--json` alone, `--home=*` with any value, `--between=...` with several, or `--preview=chart`. */
  readonly flags: string;
  readonly requiredFlags: string;
  /** The JSON fields of the printed object, such as `report report.columns`. */
  readonly fields: string;
  /** The same for each entry of the printed list. */
  readonly listFields: string;
}

export interface PublicInterface {
  readonly version: string;
  /** The program itself has the name `vouchsafe`. */
  readonly commands: Readonly<Record<string, CommandInterface>>;
  /** The exported values and types of each module of the package. */
  readonly exports: Readonly<Record<string, string>>;
}

/** `owner` is a command or a module. For a command or a module itself, it is `vouchsafe`. */
export interface Removal {
  readonly name: string;
  readonly owner: string;
}

const PROGRAM = 'vouchsafe';
const wordsIn = (text: string): string[] => text.match(/\S+/g) ?? [];

export function describeInterface(program = commandLine()): PublicInterface {
  const all = spellings(program);
  const commands = [program, ...new Set(all.map(({ command }) => command))].map((command) => {
    const name = fullName(command) || PROGRAM;
    const aliases = all.filter((each) => each.command === command && each.spelling !== name).map(({ spelling }) => spelling);
    return [name, describeCommand(command, aliases)];
  });
  const modules = Object.entries<string>(JSON.parse(readProjectFile('package.json')).exports).map(([path, file]) => {
    const names = file.includes('*') ? [] : exportedNames(join(projectRoot, file));
    return [path.replace('.', PROGRAM), names.join(' ')];
  });
  return { version: release, commands: Object.fromEntries(commands), exports: Object.fromEntries(modules) };
}

/** Returns every spelling of every command below `parent`. */
function spellings(parent: Command, before = ''): { spelling: string; command: Command }[] {
  return parent.commands.flatMap((command) =>
    [command.name(), ...command.aliases()].flatMap((word) => [
      { spelling: before + word, command },
      ...spellings(command, `${before}${word} `),
    ]),
  );
}

function describeCommand(command: Command, aliases: readonly string[]): CommandInterface {
  const required = command.options.filter(({ mandatory, defaultValue }) => mandatory && defaultValue === undefined);
  return {
    aliases,
    arguments: command.registeredArguments.map(describeArgument).join(' '),
    flags: command.options.flatMap(describeFlag).join(' '),
    requiredFlags: required.map(({ long }) => long).join(' '),
    fields: describeFields(fullName(command), false),
    listFields: describeFields(fullName(command), true),
  };
}

function describeArgument(argument: Argument): string {
  const choices = argument.argChoices === undefined ? '' : `=${argument.argChoices.join('|')}`;
  const text = `${argument.name()}${choices}${argument.variadic ? '...' : ''}`;
  return argument.required ? `<${text}>` : `[${text}]`;
}

function describeFlag(option: Option): string[] {
  const endings = option.required ? [] : [''];
  if (option.required || option.optional) endings.push(...(option.argChoices ?? ['*']).map((value) => `=${value}`));
  if (option.variadic) endings.push('=...');
  return [option.short, option.long].flatMap((flag) => (flag === undefined ? [] : endings.map((ending) => flag + ending)));
}

function describeFields(command: string, isList: boolean): string {
  if (!Object.hasOwn(jsonFields, command)) return '';
  const schema = schemaOf(command, isList);
  return schema instanceof z.ZodArray === isList ? [...new Set(fieldPaths(schema))].join(' ') : '';
}

function fieldPaths(schema: z.ZodType): string[] {
  const inner = unwrapped(schema);
  if (inner instanceof z.ZodUnion) return inner.options.flatMap((option) => fieldPaths(option as z.ZodType));
  if (inner instanceof z.ZodRecord) return fieldPaths(inner.valueType as z.ZodType);
  return fieldsOf(inner).flatMap(([name, field]) => [name, ...fieldPaths(field).map((path) => `${name}.${path}`)]);
}

/** Reads the source, because a loaded module has no types. */
function exportedNames(file: string): string[] {
  const entries = parseSync(file, readFileSync(file, 'utf8')).module.staticExports.flatMap((statement) => statement.entries);
  return entries.flatMap(({ exportName, moduleRequest }) => {
    if (exportName.name !== null) return [exportName.name];
    return moduleRequest === null ? ['default'] : exportedNames(join(dirname(file), moduleRequest.value));
  });
}

/** Lists what `released` has and `current` lacks. A removed group, command, flag, field or module stands for all its parts. */
export function findRemovals(released: PublicInterface, current: PublicInterface): Removal[] {
  const bySpelling = new Map(
    Object.entries(current.commands).flatMap(([name, command]) => [name, ...command.aliases].map((spelling) => [spelling, command])),
  );
  const ofCommands = Object.entries(released.commands).flatMap(([name, before]) =>
    [name, ...before.aliases].flatMap((spelling) => {
      const now = bySpelling.get(spelling);
      if (now !== undefined) return removedParts(before, now).map((part) => ({ name: part, owner: name }));
      const group = spelling.split(' ').slice(0, -1).join(' ') || PROGRAM;
      return bySpelling.has(group) ? [{ name: spelling, owner: PROGRAM }] : [];
    }),
  );
  const ofModules = Object.entries(released.exports).flatMap(([module, before]) => {
    const now = current.exports[module];
    return now === undefined ? [{ name: module, owner: PROGRAM }] : missingWords(before, now).map((name) => ({ name, owner: module }));
  });
  // Several spellings, or several ways to give a flag, can report the same removal.
  return [...new Map([...ofCommands, ...ofModules].map((removal) => [JSON.stringify(removal), removal])).values()];
}

function missingWords(before: string, now: string): string[] {
  return [...new Set(wordsIn(before)).difference(new Set(wordsIn(now)))];
}

function removedParts(before: CommandInterface, now: CommandInterface): string[] {
  return [
    ...changedArguments(parseArguments(before.arguments), parseArguments(now.arguments)),
    ...removedFlags(before.flags, now.flags),
    // A flag that has become required breaks a script too.
    ...missingWords(now.requiredFlags, before.requiredFlags),
    ...removedFields(before.fields, now.fields),
    ...removedFields(before.listFields, now.listFields),
  ];
}

function parseArguments(usage: string) {
  return wordsIn(usage).map((word) => {
    const [name, choices] = word.slice(1, -1).replace('...', '').split('=');
    return { name: `<${name}>`, choices: choices?.split('|'), isRequired: word.startsWith('<'), isVariadic: word.includes('...') };
  });
}

type Arguments = ReturnType<typeof parseArguments>;

/** Arguments count by their position, so a new name changes nothing. */
function changedArguments(before: Arguments, now: Arguments): string[] {
  const narrowed = before.filter((old, index) => {
    const argument = now[index];
    if (argument === undefined) return true;
    const { choices, isRequired, isVariadic } = argument;
    const keepsChoices = choices === undefined || old.choices?.every((choice) => choices.includes(choice));
    return !keepsChoices || (isRequired && !old.isRequired) || (old.isVariadic && !isVariadic);
  });
  const added = now.slice(before.length).filter(({ isRequired }) => isRequired);
  return [...narrowed, ...added].map(({ name }) => name);
}

function removedFlags(before: string, now: string): string[] {
  const ways = wordsIn(now);
  return missingWords(before, now).flatMap((way) => {
    const [flag = '', value = '*'] = way.split('=');
    if (value === '*' || value === '...' || !ways.some((each) => each.startsWith(`${flag}=`))) return [flag];
    return ways.includes(`${flag}=*`) ? [] : [`${flag} ${value}`];
  });
}

function removedFields(before: string, now: string): string[] {
  const missing = missingWords(before, now);
  return missing.filter((path) => !missing.some((parent) => path.startsWith(`${parent}.`)));
}

/**
 * Returns the removals that the changelog does not name, as the rows that it lacks.
 * Only the first two columns of a table that begins with `| removed | from |` count, above the heading of the released version.
 */
export function missingRows(removals: readonly Removal[], changelog: string, releasedVersion: string): string[] {
  const [newer = '', older] = changelog.split(`\n## ${releasedVersion}\n`);
  if (older === undefined) throw new Error(`The changelog has no heading "## ${releasedVersion}".`);
  const tables = newer.match(/^\| removed \| from \|.*(?:\n\|.*)*/gm) ?? [];
  const rows = tables.flatMap((table) => table.split('\n')).map((row) => row.split('|').map((cell) => cell.trim().split(', ')));
  const isNamed = ({ name, owner }: Removal) =>
    rows.some(([, names, owners]) => names?.includes(`\`${name}\``) && owners?.includes(`\`${owner}\``));
  return removals.filter((removal) => !isNamed(removal)).map(({ name, owner }) => `| \`${name}\` | \`${owner}\` |`);
}

if (import.meta.main) process.stdout.write(`${JSON.stringify(describeInterface(), null, 2)}\n`);
