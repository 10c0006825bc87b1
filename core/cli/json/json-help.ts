/**
 * Builds the lines in a command's help that list the fields of its `--json` output, from the schemas in json-fields.ts. build.ts
 * precomputes `jsonHelp`, so the bundled program can show help without loading the schemas.
 */
import { z } from 'zod';
import { jsonFields } from './json-fields.ts';

/** Returns the schema inside lists and optional or nullable values. */
export const unwrapped = (schema: z.ZodType): z.ZodType =>
  'unwrap' in schema ? unwrapped((schema as z.ZodArray<z.ZodType>).unwrap()) : schema;
export const fieldsOf = (schema: z.ZodType): [string, z.ZodType][] => Object.entries((unwrapped(schema) as z.ZodObject).shape ?? {});

/** Returns sentences that list a schema's fields, with nested fields in parentheses. `mark` formats a name. */
export function jsonSentences(schema: z.ZodType, mark = (name: string) => name): string[] {
  if (schema instanceof z.ZodUnion) return schema.options.flatMap((option) => jsonSentences(option as z.ZodType, mark));
  const names = fieldsOf(schema).map(([name, field]) => {
    const nested = fieldsOf(field).map(([inner]) => mark(inner));
    return nested.length === 0 ? mark(name) : `${mark(name)} (${nested.join(', ')})`;
  });
  if (schema instanceof z.ZodObject && schema.def.catchall instanceof z.ZodUnknown) names.push('…');
  return names.length === 0 ? [] : [`JSON: ${schema instanceof z.ZodArray ? 'a list of ' : ''}${names.join(', ')}.`];
}

export const jsonHelp = Object.fromEntries(Object.entries(jsonFields).map(([name, schema]) => [name, jsonSentences(schema)]));
