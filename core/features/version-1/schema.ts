/**
 * Defines the columns of a legacy (version 1) dataset (docs/spec/version-1.md, "Data and commitment").
 * The owner records a hash of the dataset, the *commitment*, on the chain.
 * It covers the name, unit, type, width and scale of each committed column, so the owner cannot give the values another meaning later.
 * Invariant: a parsed schema has 1 to COLUMNS_MAX committed columns with distinct hashes.
 */

import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { Encoder } from '../../base/codec.ts';
import { english, type Sentence, say, verbatim } from '../../base/sentence.ts';
import { fieldHash } from '../../dataset/field.ts';
import { isKeyword, KEYWORD_LENGTH_MAX, normalizeKeyword } from '../../dataset/keywords.ts';
import { COLUMNS_MAX, SCALE_MAX, TAGS_MAX } from './constants.ts';
import { columnIdentity, isLabel, NAME_LENGTH_MAX, TIME_NAME, UNIT_LENGTH_MAX } from './labels.ts';

/** Maximum columns in an imported file, including text columns. */
export const FILE_COLUMNS_MAX = 1024;
/** Bits per stored value. */
export type ColumnWidth = 16 | 32 | 64;

/** A committed column, which means that all its cells are hashed into the dataset's root. */
export interface CommittedColumn {
  /** Zero-based position in the original file. */
  readonly source: number;
  /** The name that is hashed into the commitment. The time column is always called `time`. */
  readonly name: string;
  /** The unit of the values. It is `ms` for the time column, and empty for categories and unitless numbers. */
  readonly unit: string;
  readonly type: 'number' | 'time' | 'category';
  /** Decimal places that are kept: a cell is stored as value * 10^scale. */
  readonly scale: number;
  readonly width: ColumnWidth;
}

/** A column that exists only in the original file. */
export interface TextColumn {
  readonly source: number;
  readonly name: string;
  readonly type: 'text';
}

/** Any column of the original file. */
export type Column = CommittedColumn | TextColumn;

/** The columns of a dataset in the order of the file. */
export interface Schema {
  readonly columns: readonly Column[];
}

const source = z
  .int()
  .min(0)
  .max(FILE_COLUMNS_MAX - 1);
const name = z
  .string()
  .min(1)
  .max(NAME_LENGTH_MAX)
  .refine(isLabel, 'is not in NFC, is surrounded by white space or holds control characters');
const unit = z.string().max(UNIT_LENGTH_MAX).refine(isLabel, 'is not in NFC, is surrounded by white space or holds control characters');

const columnSchema = z.discriminatedUnion('type', [
  z.strictObject({
    source,
    name: name.refine((text) => text !== TIME_NAME, 'is reserved for the time column'),
    unit,
    type: z.literal('number'),
    scale: z.int().min(0).max(SCALE_MAX),
    width: z.literal([16, 32, 64]),
  }),
  z.strictObject({
    source,
    name: z.literal(TIME_NAME),
    unit: z.literal('ms'),
    type: z.literal('time'),
    scale: z.literal(0),
    width: z.literal(64),
  }),
  z.strictObject({
    source,
    name: name.refine((text) => text !== TIME_NAME, 'is reserved for the time column'),
    unit: z.literal(''),
    type: z.literal('category'),
    scale: z.literal(0),
    width: z.literal(64),
  }),
  z.strictObject({ source, name, type: z.literal('text') }),
]);

/** Validates a dataset's list of columns ({@link Schema}) as part of a larger JSON document. */
export const schemaShape = z.strictObject({ columns: z.array(columnSchema).min(1).max(FILE_COLUMNS_MAX) }).check((context) => {
  if (context.issues.length > 0) return;
  for (const problem of schemaProblems(context.value))
    context.issues.push({ code: 'custom', message: english(problem), params: { problem }, input: context.value });
});

function* schemaProblems(schema: Schema): Generator<Sentence> {
  const committed = committedColumns(schema);
  if (committed.length === 0) yield say`there is no number, time or category column`;
  if (committed.length > COLUMNS_MAX)
    yield say`there are ${committed.length} number, time or category columns, but the limit is ${COLUMNS_MAX}`;
  const identities = new Set<string>();
  for (const column of committed) {
    const identity = columnIdentity(column);
    if (identities.has(identity)) yield say`two columns are called "${column.name}" with the same unit, type, scale and width`;
    identities.add(identity);
  }
  const positions = schema.columns.map((column) => column.source);
  if (positions.some((position, index) => index > 0 && position <= (positions[index - 1] as number)))
    yield say`columns are not in the order of the file`;
}

/**
 * Checks a schema chosen by a user.
 * @throws AppError `DATASET_SCHEMA_INVALID` naming the first rule that is broken
 */
export function parseSchema(schema: unknown): Schema {
  const result = schemaShape.safeParse(schema);
  if (result.success) return result.data;
  const [issue] = result.error.issues;
  const location = issue === undefined || issue.path.length === 0 ? '' : ` (${issue.path.join('.')})`;
  const rule = issue?.code === 'custom' ? (issue.params?.problem as Sentence | undefined) : undefined;
  throw new AppError('DATASET_SCHEMA_INVALID', {
    what: say`The choice of columns cannot be used: ${rule ?? verbatim(issue?.message ?? 'it is malformed')}${location}.`,
    consequence: 'Nothing was imported.',
    remedy: say`Choose 1 to ${COLUMNS_MAX} columns with different names; a time column is called "time".`,
  });
}

/**
 * Returns the committed columns, which are all columns except the text columns.
 * A column's index in the result is its position in the commitment.
 */
export function committedColumns(schema: Schema): readonly CommittedColumn[] {
  return schema.columns.filter((column) => column.type !== 'text');
}

/** Returns the hash that identifies a column in requirements and proofs (`colHash`). */
export function columnHash(column: Omit<CommittedColumn, 'source'>): bigint {
  const encoding = new Encoder().text(column.name).text(column.unit).text(column.type).uint(column.width, 1).uint(column.scale, 1).finish();
  return fieldHash('vouchsafe:column:1', encoding);
}

/** A keyword and its hash. */
export interface Tag {
  readonly keyword: string;
  readonly hash: bigint;
}

/** Hashes a keyword to a field element. */
export function keywordHash(keyword: string): bigint {
  return fieldHash('vouchsafe:keyword:1', new Encoder().text(normalizeKeyword(keyword)).finish());
}

/**
 * Normalizes the keywords, removes duplicates and sorts them by hash, as the commitment requires.
 * @throws AppError `DATASET_KEYWORDS_INVALID` if a keyword is invalid, or there are more than TAGS_MAX keywords
 */
export function keywordTags(keywords: readonly string[]): readonly Tag[] {
  const normalized = [...new Set(keywords.map(normalizeKeyword))];
  const unusable = normalized.find((keyword) => !isKeyword(keyword));
  if (unusable !== undefined || normalized.length > TAGS_MAX) {
    throw new AppError('DATASET_KEYWORDS_INVALID', {
      what:
        unusable === undefined
          ? say`There are ${normalized.length} keywords.`
          : say`The keyword "${unusable.slice(0, KEYWORD_LENGTH_MAX)}" is empty, too long or holds control characters.`,
      consequence: 'Nothing was imported.',
      remedy: say`Give at most ${TAGS_MAX} keywords of 1 to ${KEYWORD_LENGTH_MAX} characters.`,
    });
  }
  return normalized.map((keyword) => ({ keyword, hash: keywordHash(keyword) })).sort((left, right) => (left.hash < right.hash ? -1 : 1));
}
