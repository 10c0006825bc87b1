/** Compares what a command printed with `--json` to its schema in core/cli/json-fields.ts. */
import { z } from 'zod';
import { type CommandName, jsonFields } from '../../../core/cli/json-fields.ts';

/** Returns the schema of the command's object or of its list. A command may have both. */
export function schemaOf(name: string, isList: boolean): z.ZodType {
  const schema = jsonFields[name as CommandName];
  return schema instanceof z.ZodUnion ? schema.options[isList ? 1 : 0] : schema;
}

/** Throws if the result has an undeclared field or a value of the wrong type, at any depth. Fields may be missing. */
export function requireDeclaredFields(args: readonly string[], output: string): void {
  const words = args.filter((word) => word !== '--json');
  if (words[0] === 'requirement') words[0] = 'request';
  const name = [3, 2, 1].map((count) => words.slice(0, count).join(' ')).find((candidate) => Object.hasOwn(jsonFields, candidate));
  if (name === undefined || !args.includes('--json') || !/^[[{]/.test(output)) return;
  const isList = output.startsWith('[');
  const schema = schemaOf(name, isList);
  // A service prints a log instead of a result.
  if (schema instanceof z.ZodNever) return;
  // A list command that fails prints an object with only the error.
  const expected = schema instanceof z.ZodArray && !isList ? z.strictObject({}) : schema;
  const issues = expected.safeParse(JSON.parse(output), { reportInput: true }).error?.issues ?? [];
  const faults = issues.flatMap((issue) => {
    const path = issue.path.filter((step) => typeof step === 'string');
    if (issue.code === 'unrecognized_keys') return issue.keys.filter((key) => key !== 'error').map((key) => [...path, key].join('.'));
    // The limits on lengths apply only to windows.
    return issue.input === undefined || issue.code === 'too_big' ? [] : [`${path.join('.')} (${issue.message})`];
  });
  if (faults.length > 0) throw new Error(`core/cli/json-fields.ts must declare that "${name}" prints: ${[...new Set(faults)].join(' ')}`);
}
