/** Generates docs/reference/commands.md from the definitions of the commands and their declared JSON fields. */

import { type Command, Help, type Option } from 'commander';
import { z } from 'zod';
import { otherSetUps, otherSetUpsHeading } from '../../../../core/cli/help/command-help.ts';
import { fullName } from '../../../../core/cli/help/command-names.ts';
import { examples } from '../../../../core/cli/help/examples.ts';
import { commandGroups } from '../../../../core/cli/help/help.ts';
import { type CommandName, jsonFields } from '../../../../core/cli/json/json-fields.ts';

/** Returns the commands that do something, by their full names. A mere group of commands has no `--json`. */
export function runnableCommands(parent: Command): { name: string; command: Command }[] {
  return parent.commands.flatMap((command) => {
    const isGroup = command.commands.length > 0 && command.options.every(({ long }) => long === '--help-all');
    return [...(isGroup ? [] : [{ name: fullName(command), command }]), ...runnableCommands(command)];
  });
}

const code = (text: string) => `\`${text}\``;
const cell = (text: string) => text.replaceAll('|', '\\|');
const help = new Help();

/** Returns the schema inside lists and optional or nullable values. */
export const unwrapped = (schema: z.ZodType): z.ZodType =>
  'unwrap' in schema ? unwrapped((schema as z.ZodArray<z.ZodType>).unwrap()) : schema;
export const fieldsOf = (schema: z.ZodType): [string, z.ZodType][] => Object.entries((unwrapped(schema) as z.ZodObject).shape ?? {});

/** Returns sentences that list a schema's fields, with nested fields in parentheses. */
function jsonSentences(schema: z.ZodType): string[] {
  if (schema instanceof z.ZodUnion) return schema.options.flatMap((option) => jsonSentences(option as z.ZodType));
  const names = fieldsOf(schema).map(([name, field]) => {
    const nested = fieldsOf(field).map(([inner]) => code(inner));
    return nested.length === 0 ? code(name) : `${code(name)} (${nested.join(', ')})`;
  });
  if (schema instanceof z.ZodObject && schema.def.catchall instanceof z.ZodUnknown) names.push('…');
  return names.length === 0 ? [] : [`JSON: ${schema instanceof z.ZodArray ? 'a list of ' : ''}${names.join(', ')}.`];
}

/** Lists the values of each enum among the fields and their own fields. */
function enumSentences(schema: z.ZodType, parent = ''): string[] {
  return fieldsOf(schema).flatMap(([name, field]) => {
    const inner = unwrapped(field);
    if (!(inner instanceof z.ZodEnum)) return parent === '' ? enumSentences(field, `${name}.`) : [];
    const values = [...inner.options.map((value) => code(String(value))), ...(field.safeParse(null).success ? ['null'] : [])];
    return `${code(parent + name)} is ${new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(values)}.`;
  });
}

const link = (name: string) => `[${name}](#${name.replaceAll(' ', '-')})`;
const row = (term: string, meaning: string) => `| ${cell(code(term))} | ${cell(meaning)} |`;
const optionRow = (option: Option) => row(option.flags, help.optionDescription(option));
const table = (heading: string, rows: readonly string[]) => [`| ${heading} | meaning |`, '| --- | --- |', ...rows].join('\n');

/** Remembers which command first had a text, so that later commands can link to it. Returns that command, if it is an earlier one. */
type FirstWith = (text: string, name: string) => string | undefined;

/** Shorter lists of options or fields are repeated, because following a link would take longer than reading them. */
const SHARED_OPTIONS_MIN = 3;
const SHARED_WORDS_MIN = 12;

function optionParagraphs(name: string, command: Command, commonRows: readonly string[], firstWith: FirstWith): string[] {
  const own = command.options.filter((option) => option.long !== '--help-all' && !commonRows.includes(optionRow(option)));
  const groups = Map.groupBy(own, ({ long = '', helpGroupHeading, envVar, mandatory }) => {
    if (otherSetUps[name]?.includes(long)) return otherSetUpsHeading;
    return mandatory || envVar !== undefined || long.includes('passphrase') ? undefined : helpGroupHeading;
  });
  const plain = [
    ...command.registeredArguments.map((argument) => row(argument.name(), help.argumentDescription(argument))),
    ...(groups.get(undefined) ?? []).map(optionRow),
  ];
  const tables = plain.length === 0 ? [] : [table('argument or option', plain)];
  const references: string[] = [];
  for (const [heading, options] of groups) {
    if (heading === undefined) continue;
    const text = table(heading.slice(0, -1), options.map(optionRow));
    const earlier = options.length < SHARED_OPTIONS_MIN ? undefined : firstWith(text, name);
    if (earlier === undefined) tables.push(text);
    else references.push(`- ${heading} ${options.map(({ long = '' }) => code(long)).join(', ')}, as for ${link(earlier)}.`);
  }
  const flags = command.options.map(({ long }) => long);
  const lacksPassphrase = flags.includes('--home') && !flags.includes('--passphrase-fd');
  return [...tables, references.join('\n'), lacksPassphrase ? 'It takes no passphrase.' : ''];
}

function jsonParagraph(name: string, firstWith: FirstWith): string {
  const schema = jsonFields[name as CommandName];
  const fields = [...jsonSentences(schema), ...enumSentences(schema)].join(' ');
  const earlier = fields.split(' ').length < SHARED_WORDS_MIN ? undefined : firstWith(fields.replace('a list of ', ''), name);
  const shape = schema instanceof z.ZodArray ? 'a list, whose entries have' : 'an object with';
  return [earlier === undefined ? fields : `JSON: ${shape} the fields of ${link(earlier)}.`, schema.description].filter(Boolean).join(' ');
}

function usage(name: string, command: Command): string {
  const required = command.options.filter(({ mandatory, defaultValue }) => mandatory && defaultValue === undefined);
  const args = command.registeredArguments.map(
    (each) => `${each.required ? '<' : '['}${each.name()}${each.variadic ? '...' : ''}${each.required ? '>' : ']'}`,
  );
  return ['    vouchsafe', name, ...args, ...required.map(({ flags }) => flags)].join(' ');
}

function isForOtherSetUps(command: Command): boolean {
  const { parent } = command;
  if (parent === null) return false;
  const isListed = command.helpGroup() === otherSetUpsHeading || otherSetUps[fullName(parent)]?.includes(command.name()) === true;
  return isListed || isForOtherSetUps(parent);
}

export function commandReference(program: Command): string {
  const commands = runnableCommands(program);
  const below = (first: string) => commands.filter(({ name }) => name.split(' ')[0] === first);
  const links = (first: string) => below(first).map(({ name }) => link(name));
  // `offer list` has only the common options.
  const common = commands.find(({ name }) => name === 'offer list')?.command.options ?? [];
  const commonRows = common.map(optionRow);
  const firstCommands = new Map<string, string>();
  const firstWith: FirstWith = (text, name) => {
    const first = firstCommands.get(text);
    if (first === undefined) firstCommands.set(text, name);
    return first;
  };

  function section({ name, command }: { name: string; command: Command }): string[] {
    const description = `${command.description().replace(/^./, (first) => first.toUpperCase())}.`;
    return [
      `## ${name}`,
      isForOtherSetUps(command) ? `${description} This is for [other set-ups](../operate/other-set-ups.md).` : description,
      usage(name, command),
      ...optionParagraphs(name, command, commonRows, firstWith),
      examples[name] === undefined ? '' : `Example: ${code(`vouchsafe ${name} ${examples[name]}`)}`,
      jsonParagraph(name, firstWith),
    ];
  }

  const paragraphs = [
    '# Commands',
    'This page is generated from the code by `npm test -- test/unit/core/cli/command-line.test.ts -u`. Do not edit it.',
    'It lists every command with its options and the fields of its JSON. [The command line](../manual/command-line.md) teaches the commands, and explains environment variables, JSON values, errors and exit codes. [The glossary](../manual/glossary.md) explains the terms. Parentheses after a JSON field list the fields of its object, or of each entry of its list. In an example, replace each word in capitals.',
    ...commandGroups.flatMap(({ heading, names }) => [heading, names.map((first) => `- ${links(first).join(', ')}`).join('\n')]),
    '## Common options',
    'Every command takes `--json` and `--help`. A command that takes `--home`, or requires `--network-home`, also takes the two options for the passphrase, unless its section says otherwise. A section repeats one of these options only if it has another meaning there.',
    table('option', commonRows),
    '`--help` leaves out what only [other set-ups](../operate/other-set-ups.md) need. A help that leaves out something for other set-ups offers `--help-all`, which shows it.',
    ...commandGroups.flatMap(({ names }) => names.flatMap(below).flatMap(section)),
  ];
  return `${paragraphs.filter(Boolean).join('\n\n')}\n`;
}
