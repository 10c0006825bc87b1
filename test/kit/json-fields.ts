/** Compares what a command printed with `--json` to its declaration in core/cli/json-fields.ts. */
import { jsonFields } from '../../core/cli/json-fields.ts';

/** Throws if the result, or an entry of its list, has a field that the command does not declare. Nested fields are not compared. */
export function requireDeclaredFields(args: readonly string[], output: string): void {
  const words = args.filter((word) => word !== '--json');
  if (words[0] === 'requirement') words[0] = 'request';
  const name = [3, 2, 1].map((count) => words.slice(0, count).join(' ')).find((candidate) => Object.hasOwn(jsonFields, candidate));
  if (name === undefined || !args.includes('--json') || !/^[[{]/.test(output)) return;
  const { fields, list } = jsonFields[name] ?? {};
  // A service prints a log instead of a result.
  if (fields === undefined && list === undefined) return;
  const result: object = JSON.parse(output);
  const declared = ((Array.isArray(result) ? list : fields) ?? '').replace(/\(.*?\)/g, '').split(' ');
  if (declared.includes('…')) return;
  const printed = new Set([result].flat().flatMap(Object.keys));
  const unknown = [...printed].filter((field) => field !== 'error' && !declared.includes(field));
  if (unknown.length > 0) throw new Error(`core/cli/json-fields.ts must declare that "${name}" prints: ${unknown.join(' ')}`);
}
