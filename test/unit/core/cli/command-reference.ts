/** Generates docs/commands.md from the definitions of the commands and their declared JSON fields. */
import { type Command, Help } from 'commander';
import { z } from 'zod';
import { fullName, ownSubcommands } from '../../../../core/cli/help/command-names.ts';
import { commandGroups } from '../../../../core/cli/help/help.ts';
import { type CommandName, jsonFields } from '../../../../core/cli/json/json-fields.ts';
import { fieldsOf, jsonSentences, unwrapped } from '../../../../core/cli/json/json-help.ts';

/** Returns the commands that do something, by their full names. A mere group of commands has no `--json`. */
export function runnableCommands(parent: Command): { name: string; command: Command }[] {
  return ownSubcommands(parent).flatMap((command) => {
    const isGroup = command.commands.length > 0 && command.options.length === 0;
    return [...(isGroup ? [] : [{ name: fullName(command), command }]), ...runnableCommands(command)];
  });
}

/** Returns every spelling of every command below `parent`. */
export function spellings(parent: Command, before = ''): { spelling: string; command: Command }[] {
  return parent.commands.flatMap((command) =>
    [command.name(), ...command.aliases()].flatMap((word) => [
      { spelling: before + word, command },
      ...spellings(command, `${before}${word} `),
    ]),
  );
}

const code = (text: string) => `\`${text}\``;
const cell = (text: string) => text.replaceAll('|', '\\|');
const help = new Help();

/** Lists the values of each enum among the fields and their own fields. */
function enumSentences(schema: z.ZodType, parent = ''): string[] {
  return fieldsOf(schema).flatMap(([name, field]) => {
    const inner = unwrapped(field);
    if (!(inner instanceof z.ZodEnum)) return parent === '' ? enumSentences(field, `${name}.`) : [];
    const values = [...inner.options.map((value) => code(String(value))), ...(field.safeParse(null).success ? ['null'] : [])];
    return `${code(parent + name)} is ${new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(values)}.`;
  });
}

function section(name: string, command: Command, aliases: readonly string[]): string[] {
  const options = command.options.filter(({ long }) => long !== '--json');
  const required = options.filter(({ mandatory, defaultValue }) => mandatory && defaultValue === undefined);
  const usage = [
    `vouchsafe ${name}`,
    ...command.registeredArguments.map(
      (each) => `${each.required ? '<' : '['}${each.name()}${each.variadic ? '...' : ''}${each.required ? '>' : ']'}`,
    ),
    ...required.map(({ flags }) => flags),
  ];
  const rows = [
    ...command.registeredArguments.map((argument) => [argument.name(), help.argumentDescription(argument)] as const),
    ...options.map((option) => [option.flags, help.optionDescription(option)] as const),
  ].map(([term, meaning]) => `| ${cell(code(term))} | ${cell(meaning)} |`);
  const schema = jsonFields[name as CommandName];
  return [
    `## ${name}`,
    `${command.description().replace(/^./, (first) => first.toUpperCase())}.`,
    `    ${usage.join(' ')}`,
    ...aliases.map((alias) => `Also spelled ${code(`vouchsafe ${alias}`)}.`),
    ['| argument or option | meaning |', '| --- | --- |', ...rows].join('\n'),
    [...jsonSentences(schema, code), ...enumSentences(schema), schema.description].filter(Boolean).join(' '),
  ];
}

export function commandReference(program: Command): string {
  const commands = runnableCommands(program);
  const all = spellings(program);
  const aliasesOf = (name: string) =>
    all.filter(({ spelling, command }) => fullName(command) === name && spelling !== name).map(({ spelling }) => spelling);
  const below = (first: string) => commands.filter(({ name }) => name.split(' ')[0] === first);
  const links = (first: string) => below(first).map(({ name }) => `[${name}](#${name.replaceAll(' ', '-')})`);
  return `${[
    '# Commands',
    'This page is generated from the code by `npm test -- test/unit/core/cli/command-line.test.ts -u`. Do not edit it.',
    'Every command also takes `--help` and `--json`. [Scripts and servers](manual/command-line.md#scripts-and-servers) explains environment variables, JSON values, errors and exit codes. Parentheses after a JSON field list the fields of its object, or of each entry of its list. `--help` leaves out what has no effect. All spellings of a command or option behave alike.',
    ...commandGroups.flatMap(({ heading, names }) => [heading, names.map((first) => `- ${links(first).join(', ')}`).join('\n')]),
    ...commands.flatMap(({ name, command }) => section(name, command, aliasesOf(name))),
  ].join('\n\n')}\n`;
}
