/**
 * The parser must accept every released command, spelling, argument and flag, and each command must declare its released JSON fields.
 * Each released-commands-COMMIT.json was generated from that program's definitions. Never remove anything from them.
 */
import { readFileSync } from 'node:fs';
import type { Command } from 'commander';
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { commandLine } from '../../../../core/cli/command-line.ts';
import { fullName } from '../../../../core/cli/help/command-names.ts';
import { schemaOf } from '../../../kit/commands/json-fields.ts';
import { fieldsOf, spellings, unwrapped } from './command-reference.ts';

/** Words are separated by spaces. `1` stands for any value, and `1 2` for several. */
interface ReleasedCommand {
  /** The fields of the printed object, or of each entry of the printed list. */
  readonly fields?: string;
  readonly list?: string;
  /** The ways to give the arguments. The first has only the required ones. */
  readonly arguments: readonly string[];
  readonly required: string;
  /** Options that replace the required ones, and conflict with them. */
  readonly instead?: string;
  /** The other options, once for each of their choices. */
  readonly options: string;
}

/** Each parse begins with the default values, so the tests share the parser. */
const program = commandLine();

function commandsOf(release: string): Record<string, ReleasedCommand> {
  return JSON.parse(readFileSync(new URL(`../../../vectors/released-commands-${release}.json`, import.meta.url), 'utf8'));
}

function commandSpelled(name: string): Command {
  const found = spellings(program).find(({ spelling }) => spelling === name);
  if (found === undefined) throw new Error(`The command "${name}" has vanished.`);
  return found.command;
}

/** Turns `a b(c)` into `a`, `b` and `b.c`. */
function fieldPaths(declaration = ''): string[] {
  const paths: string[] = [];
  const prefixes = [''];
  for (const [token] of declaration.matchAll(/\w+|[()]/g)) {
    if (token === '(') prefixes.push(`${paths.at(-1)}.`);
    else if (token === ')') prefixes.pop();
    else paths.push(`${prefixes.at(-1)}${token}`);
  }
  return paths;
}

function schemaPaths(schema: z.ZodType): string[] {
  const inner = unwrapped(schema);
  if (inner instanceof z.ZodUnion) return inner.options.flatMap((option) => schemaPaths(option as z.ZodType));
  if (inner instanceof z.ZodRecord) return schemaPaths(inner.valueType as z.ZodType);
  return fieldsOf(inner).flatMap(([name, field]) => [name, ...schemaPaths(field).map((path) => `${name}.${path}`)]);
}

async function expectKept(name: string, promised: ReleasedCommand): Promise<void> {
  const command = commandSpelled(name);
  // The command is only parsed.
  command.action(() => undefined);
  const expectAccepted = async (args = '', option = '', required = promised.required) => {
    const commandArgs = `${name} ${args} ${required} ${option}`.trim().split(/ +/);
    await expect(program.parseAsync(commandArgs, { from: 'user' }), commandArgs.join(' ')).resolves.toBe(program);
    // If a flag took no value, its value could pass as an argument.
    expect(command.args.join(' '), commandArgs.join(' ')).toBe(args);
  };
  for (const args of promised.arguments) await expectAccepted(args);
  for (const option of promised.options.split(/ (?=-)/)) await expectAccepted(promised.arguments[0], option);
  if (promised.instead !== undefined) await expectAccepted(promised.arguments[0], '', promised.instead);

  for (const kind of ['fields', 'list'] as const) {
    const schema = schemaOf(fullName(command), kind === 'list');
    const declaredKind = schema instanceof z.ZodArray ? 'list' : 'fields';
    const kept = declaredKind === kind ? schemaPaths(schema) : [];
    const vanished = fieldPaths(promised[kind]).filter((field) => !kept.includes(field));
    expect(vanished).toEqual([]);
  }
}

describe.each([
  ['0.1.0', 'c9ea441'],
  ['0.2.0', '61c4464'],
  ['0.3.0', '91ee2ac'],
  ['0.4.0', '502106e'],
  ['0.5.0', 'f609027'],
  ['0.6.0', 'b475e34'],
])('since %s', (_, release) => {
  test.for(Object.entries(commandsOf(release)))('%s keeps its arguments, flags and JSON fields', ([name, promised]) =>
    expectKept(name, promised),
  );
});
