/**
 * Derives two things from a declaration in json-fields.ts: the schema of the printed JSON, and the plan that converts a view to it.
 *
 * A declaration is the schema of what the command passes to `addResult`. These conversions need no mention:
 * - An amount in `wei` becomes coins, a `localizedText` English, and a time in `seconds` ISO 8601.
 * - A point in time such as `startMs` becomes `start`, in ISO 8601. A length of time such as `sampleMs` stays as it is.
 * - Terms of use become their hash, and an error loses its `data`.
 * The functions `field`, `renamed`, `flat` and `optional` declare the exceptions.
 */

import { z } from 'zod';
import { owedWei } from '../../network/operations/statements.ts';
import { errorView, localizedText, seconds, wei } from '../../platform/operations/shapes.ts';
import { termsOfUseView } from '../../trade/operations/catalogue.ts';
import type { Conversion, Plan, PlannedField } from './json-conversion.ts';

type Shape = z.ZodRawShape;
type Key<Fields> = keyof Fields & string;

interface Exception extends Pick<PlannedField, 'fallback'> {
  readonly name?: string;
  /** `none` also applies to everything inside the field. */
  readonly conversion?: Conversion | 'none';
  /** Prints an amount in wei, and a second time in coins, as `price` and `priceCoins`. */
  readonly inWeiAndCoins?: true;
  readonly isFlat?: true;
  /** Identifies a group of optional fields that are printed together or not at all. */
  readonly group?: object | undefined;
}

const exceptions = new WeakMap<z.core.$ZodType, Exception & { readonly original: z.ZodType }>();

/** Declares an exception to how a field is printed by default, such as a different name or conversion. */
export function field<Schema extends z.ZodType>(original: Schema, exception: Exception): Schema {
  // Attach the exception to a copy, because other fields may use the same schema object.
  const copy = original.clone();
  exceptions.set(copy, { original, ...exceptions.get(original), ...exception });
  return copy;
}

/** Prints the fields of a nested object beside those of its parent. */
export const flat = <Schema extends z.ZodType>(schema: Schema) => field(schema, { isFlat: true });

/** Declares fields that a command prints all together or not at all. For a single field, use zod's `.optional()`. */
export function optional<Fields extends Shape>(fields: Fields) {
  const grouped = Object.entries(fields).map(([key, schema]) => [key, field(schema as z.ZodType, { group: fields })]);
  return Object.fromEntries(grouped) as { [Name in keyof Fields]: z.ZodOptional<Fields[Name]> };
}

export function pick<Fields extends Shape, Name extends Key<Fields>>({ shape }: { shape: Fields }, ...names: Name[]) {
  return Object.fromEntries(names.map((name) => [name, shape[name]])) as Pick<Fields, Name>;
}

export function omit<Fields extends Shape, Name extends Key<Fields>>({ shape }: { shape: Fields }, ...names: Name[]) {
  return Object.fromEntries(Object.entries(shape).filter(([name]) => !names.includes(name as Name))) as Omit<Fields, Name>;
}

/** Picks and renames fields. `names` maps each field's own name to its printed name. */
export function renamed<Fields extends Shape, Name extends Key<Fields>>({ shape }: { shape: Fields }, names: Record<Name, string>) {
  const fields = Object.entries<string>(names).map(([key, name]) => [key, field(shape[key] as z.ZodType, { name })]);
  return Object.fromEntries(fields) as Pick<Fields, Name>;
}

const conversionsBySchema = new Map<z.ZodType, Conversion>([
  [wei, 'coins'],
  [owedWei, 'coins'],
  [seconds, 'unixTime'],
  [localizedText, 'english'],
  [termsOfUseView.unwrap(), 'hash'],
]);

/** Matches the names of points in time, such as `startMs`, but not those of durations, such as `sampleMs`. */
const timeName = /(?:^(?:at|start|end|from|to|until|since|next|first|last|arrival)|At|From|Arrival|Delivery)Ms$/;

/** The schemas of converted values. Conversions that are not listed give a string. */
const convertedSchemas: Partial<Record<Conversion, z.ZodType>> = {
  unixTimeOrNull: z.string().nullable(),
  textOrNull: z.string().nullable(),
  countedFromOne: z.int(),
};

interface Derived {
  readonly schema: z.ZodType;
  readonly plan?: Plan;
}
type DerivedField = Derived & PlannedField & Pick<Exception, 'group'> & { readonly path: readonly string[] };

/**
 * Returns the printed schema and the conversion plan for a declaration.
 * `chosen` overrides the conversion that the values inside `declared` would get from their schema.
 */
export function derive(declared: z.ZodType, chosen?: Exception['conversion']): Derived {
  if (chosen === 'none') return { schema: declared };
  if (declared === errorView) return derive(errorView.omit({ data: true }));
  if (declared instanceof z.ZodDefault || declared instanceof z.ZodReadonly) return derive(declared.unwrap() as z.ZodType, chosen);

  if ('unwrap' in declared) {
    // A list, or an optional or nullable value.
    const { schema, plan } = derive((declared as z.ZodArray<z.ZodType>).unwrap(), chosen);
    return { schema: declared.clone({ ...declared.def, [declared instanceof z.ZodArray ? 'element' : 'innerType']: schema }), plan };
  }

  const conversion = chosen ?? conversionsBySchema.get(declared);
  if (conversion !== undefined) return { schema: convertedSchemas[conversion] ?? z.string(), plan: conversion };
  // Only a strict object names all its fields. Other objects, unions and records are printed as they are.
  if (!(declared instanceof z.ZodObject && declared.def.catchall instanceof z.ZodNever)) return { schema: declared };

  const fields = deriveFields(declared);
  const plan = fields.map(({ name, path, plan, fallback }) => ({ name, path: path.join() === name ? undefined : path, plan, fallback }));
  return { schema: printedObject(fields), plan };
}

function deriveFields({ shape }: z.ZodObject): DerivedField[] {
  return Object.entries(shape).flatMap(([key, declared]) => deriveField(key, declared));
}

/** Returns the printed fields that one field of a view gives. */
function deriveField(key: string, declared: z.ZodType): DerivedField[] {
  const { original = declared, name, conversion, fallback, inWeiAndCoins, isFlat, group } = { ...exceptions.get(declared) };
  const path = [key];

  if (isFlat) {
    const isNullable = original instanceof z.ZodNullable;
    return deriveFields((isNullable ? original.unwrap() : original) as z.ZodObject).map((inner) => ({
      ...inner,
      path: [key, ...inner.path],
      schema: isNullable ? inner.schema.nullable() : inner.schema,
      group: group ?? inner.group,
    }));
  }

  if (inWeiAndCoins)
    return [
      { name: key, path, group, schema: original },
      { name: `${key}Coins`, path, group, ...derive(original) },
    ];

  const isTime = timeName.test(key) && conversion !== 'none';
  const { schema, plan } = derive(original, conversion ?? (isTime ? 'time' : undefined));
  // With a fallback, an optional field is always printed.
  const printed = fallback === undefined ? schema : (schema as z.ZodOptional<z.ZodType>).unwrap();
  return [{ name: name ?? (isTime ? key.slice(0, -2) : key), path, group, plan, fallback, schema: printed }];
}

function printedObject(fields: readonly DerivedField[]): z.ZodObject {
  const shape = Object.fromEntries(fields.map(({ name, schema, group }) => [name, group === undefined ? schema : schema.optional()]));
  return z.strictObject(shape).superRefine((value, context) => {
    // Once a field of a group is printed, the others are required.
    for (const { name, schema, group } of fields) {
      const isRequired = group !== undefined && fields.some((other) => other.group === group && other.name in value);
      if (isRequired && !(name in value) && !schema.safeParse(undefined).success)
        context.addIssue({ code: 'custom', path: [name], input: undefined });
    }
  });
}
