/** Compares what a command printed with `--json` to its schema in core/cli/json/json-fields.ts. */
import { z } from 'zod';
import { commandLine } from '../../../core/cli/command-line.ts';
import { fullName } from '../../../core/cli/help/command-names.ts';
import { type CommandName, jsonFields } from '../../../core/cli/json/json-fields.ts';

/** Returns the schema of the command's object or of its list. A command may have both. */
export function schemaOf(name: string, isList: boolean): z.ZodType {
  const schema = jsonFields[name as CommandName];
  return schema instanceof z.ZodUnion ? (schema.options[isList ? 1 : 0] as z.ZodType) : schema;
}

/**
 * Throws if the result lacks a declared field, has an undeclared one, or has a value of the wrong type, at any depth.
 * Only a result or an entry with `error` may lack fields of its own.
 */
export function requireDeclaredFields(args: readonly string[], output: string): void {
  const commandArgs = args.filter((word) => word !== '--json');
  const name = nameOf(commandArgs);
  if (name === undefined || !args.includes('--json') || !/^[[{]/.test(output)) return;
  const isList = output.startsWith('[');
  const schema = schemaOf(name, isList);
  // A service prints a log instead of a result.
  if (schema instanceof z.ZodNever) return;
  // A list command that fails prints an object with only the error.
  const expected = schema instanceof z.ZodArray && !isList ? z.strictObject({}) : schema;
  const printed = JSON.parse(output);
  const faults = (isList ? printed : [printed]).flatMap((entry: object) =>
    faultsOf(entry, expected instanceof z.ZodArray ? (expected.element as z.ZodType) : expected),
  );
  if (faults.length > 0)
    throw new Error(`"${name}" does not print what core/cli/json/json-fields.ts declares: ${[...new Set(faults)].join(', ')}`);
}

function faultsOf(entry: object, schema: z.ZodType): string[] {
  const issues = schema.safeParse(entry, { reportInput: true }).error?.issues ?? [];
  return issues.flatMap((issue) => {
    const path = issue.path.filter((step) => typeof step === 'string');
    if (issue.code === 'unrecognized_keys')
      return issue.keys.filter((key) => key !== 'error').map((key) => `${[...path, key].join('.')} is undeclared`);
    // The limits on lengths apply only to windows.
    if (issue.code === 'too_big') return [];
    if (issue.input !== undefined) return `${path.join('.')} is wrong (${issue.message})`;
    return 'error' in entry && path.length === 1 ? [] : `${path.join('.')} is missing`;
  });
}

const program = commandLine();

/** Returns the name of the command that the words choose, or undefined if they choose none that prints JSON. */
function nameOf(args: readonly string[], command = program): string | undefined {
  const below = command.commands.find((each) => each.name() === args[0]);
  if (below !== undefined) return nameOf(args.slice(1), below);
  return Object.hasOwn(jsonFields, fullName(command)) ? fullName(command) : undefined;
}
