/**
 * A fleet collects the readings of many similar machines in one table. Each machine sends them as a feed, one period (such as an hour) at a
 * time. The fleet's template says what each feed must have: the columns and their units, the length of a period, and promises such as
 * ranges of values (docs/spec/fleets.md). This file reads and writes templates, and checks whether a feed's listing (its published
 * description) fits a template. A template file comes from another member, so it is untrusted input.
 */
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import { DAY_MS, DAY_SECONDS } from '../../../base/durations.ts';
import { tryParseJson } from '../../../base/json.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { visibleLine } from '../../../base/visible-text.ts';
import { compareDecimals, parseDecimal } from '../../../dataset/decimal.ts';
import { TIME_TITLE } from '../../../dataset/readings/table-of-readings.ts';
import { COLUMNS_MAX } from '../../../dataset/table/constants.ts';
import { takes } from '../../../dataset/table/cut-choice.ts';
import { intervalText } from '../../../dataset/table/intervals.ts';
import { unitForPeople } from '../../../dataset/units/for-people.ts';
import { isConverted, readUnit } from '../../../dataset/units/spelling.ts';
import { isLaterSpelling } from '../../../dataset/units/vocabulary.ts';
import { columnsAsked, plain } from '../../../proofs/conditions/columns-asked.ts';
import { type RequirementSlot, SLOTS_MAX } from '../../../proofs/conditions/requirement.ts';
import type { ListedFeed, Listing } from '../../listings/rules/listing.ts';
import {
  type Cadence,
  cadenceSchema,
  RECORD_WITHIN_SECONDS_MAX,
  RECORDING_SECONDS,
  recordsWithin,
  shortestPeriodMs,
} from '../../periods/rules/periods.ts';
import { boundIn, neededValues } from './coverage.ts';

export const TEMPLATE_LENGTH_MAX = 65_536;
/** Each range takes one slot of a request, and the time takes another. */
export const RANGES_MAX = SLOTS_MAX - 1;
const TEMPLATE_FORMAT = 'vouchsafe-template-2';
/** Format 1 is only read. It is the same format, from before columns could be optional. */
export const isTemplateFormat = (format: unknown): boolean => format === TEMPLATE_FORMAT || format === 'vouchsafe-template-1';

const isPlainLine = (text: string) => text === visibleLine(text).trim();
const label = (lengthMax: number) => z.string().max(lengthMax).refine(isPlainLine);
const decimal = z.string().regex(/^-?\d{1,49}(\.\d{1,49})?$/);

const columnSchema = z.strictObject({
  title: label(300).min(1),
  unit: label(100),
  kind: z.enum(['number', 'text']),
  /** How the readings of an interval are reduced to one value. Allowed only if `cadence.every` is set, which also gives the default. */
  take: z.enum(takes).optional(),
  /** The sampling rate that the coverage refers to. Without it, an owner could meet any percentage by claiming a slow rate. */
  intervalMs: z
    .number()
    .min(1e-6)
    .max(30 * DAY_MS)
    .optional(),
  /** A machine may lack this column, or its owner may decline it. */
  optional: z.literal(true).exactOptional(),
});
export type TemplateColumn = z.infer<typeof columnSchema>;

export const templateSchema = z.strictObject({
  name: label(80).min(1),
  /** All columns except the time column. */
  columns: z
    .array(columnSchema)
    .min(1)
    .max(COLUMNS_MAX - 1),
  cadence: cadenceSchema,
  promise: z.strictObject({
    between: z.array(z.strictObject({ title: label(300), low: decimal, high: decimal })).max(RANGES_MAX),
    minRows: z.int().min(1),
    coverage: z.number().min(1).max(100).nullable(),
    maxGapSeconds: z.int().min(1).max(DAY_SECONDS).nullable(),
  }),
  everyReading: z.boolean(),
  recordWithinSeconds: z.int().min(RECORDING_SECONDS).max(RECORD_WITHIN_SECONDS_MAX).nullable(),
});
export type Template = z.infer<typeof templateSchema>;

/** The parts of a listing that a template describes. */
export interface Shaped extends Pick<Listing, 'columns' | 'conditions' | 'sampling' | 'everyReading' | 'absent'> {
  readonly feed: Omit<ListedFeed, 'columns' | 'hours'> | null;
}

const noFeed = say`The listing sells a dataset, not a feed.`;

/** Derives a template from an existing feed's listing, such that the listing fits it. @throws AppError `TEMPLATE_INVALID` */
export function templateOf(name: string, listing: Shaped): Template {
  const refusal = (what: Sentence) => invalidTemplate(what, say`Choose another feed as the model.`);
  const { feed, sampling, everyReading } = listing;
  if (feed === null) throw refusal(noFeed);
  const [time, ...slots] = slotsByColumn(listing);
  const columns = listing.columns.slice(1).map(({ title, unit, kind }, index) => {
    const take = takeOf({ kind, take: feed.takes?.[index] }, feed.cadence);
    const intervalMs = boundIn(slots[index], 'values', 'atLeast') && sampling?.intervalsMs[index];
    return {
      title,
      unit,
      kind,
      ...(take && { take }),
      ...(intervalMs && { intervalMs }),
      ...(listing.absent?.includes(title) && { optional: true }),
    };
  });
  const between = columns.flatMap(({ title }, index) => {
    const low = boundIn(slots[index], 'least', 'atLeast');
    const high = boundIn(slots[index], 'greatest', 'atMost');
    return low === undefined || high === undefined ? [] : { title, low, high };
  });
  const promise = {
    between,
    minRows: Number(boundIn(time, 'values', 'atLeast')) || 1,
    coverage: columns.some(({ intervalMs }) => intervalMs) ? sampling?.coverage : null,
    maxGapSeconds: Number(boundIn(time, 'longestGap', 'atMost')) || null,
  };
  const { cadence, recordWithinSeconds = null } = feed;
  const template = validatedTemplate({ name, columns, cadence, promise, everyReading, recordWithinSeconds }, refusal);
  const misfit = misfitOf(template, listing);
  if (misfit !== null) throw refusal(misfit);
  return template;
}

export const hasOptionalColumns = ({ columns }: Template): boolean => columns.some(({ optional }) => optional);

export function templateText(template: Template): string {
  return `${JSON.stringify({ format: TEMPLATE_FORMAT, ...template }, null, 2)}\n`;
}

/** Parses and validates the text of a template file. @throws AppError `TEMPLATE_INVALID` */
export function readTemplate(text: string): Template {
  const refusal = (what: Sentence) => invalidTemplate(what, say`Correct the file, or ask its sender for another.`);
  const { format, ...fields } = Object(text.length > TEMPLATE_LENGTH_MAX ? undefined : tryParseJson(text.trim()));
  if (isTemplateFormat(format)) return validatedTemplate(fields, refusal);
  if (typeof format === 'string' && /^vouchsafe-template-\d+$/.test(format))
    throw invalidTemplate(say`The template comes from a newer version of Vouchsafe.`, say`Update Vouchsafe.`);
  throw refusal(say`This file is not a template.`);
}

export function invalidTemplate(what: Sentence, remedy: Sentence): AppError {
  return new AppError('TEMPLATE_INVALID', { what, consequence: 'Nothing was changed.', remedy });
}

export function validatedTemplate(fields: object, refusal: (what: Sentence) => AppError): Template {
  const { data, error } = templateSchema.safeParse(fields);
  if (error !== undefined) {
    const [issue] = error.issues;
    if (issue?.code === 'unrecognized_keys')
      throw refusal(say`A template cannot set "${visibleLine(String(issue.keys[0]).slice(0, 40))}".`);
    throw refusal(invalidField(issue?.path.join('.') ?? ''));
  }
  const contradiction = contradictionIn(data);
  if (contradiction !== null) throw refusal(contradiction);
  return data;
}

const invalidField = (path: string) => say`The field "${path}" of the template is missing or invalid.`;

function contradictionIn({ columns, cadence, promise }: Template): Sentence | null {
  // A listing's schema allows these two values, but an owner's program never creates such a feed, so no machine could fit the template.
  if (cadence.periodSeconds % 60 !== 0) return invalidField('cadence.periodSeconds');
  if (cadence.zone === 'UTC') return invalidField('cadence.zone');
  const titles = new Set([TIME_TITLE]);
  for (const [index, column] of columns.entries()) {
    const { title, unit, kind, take, intervalMs } = column;
    if (titles.has(plain(title))) return say`The table would have two columns with the title "${title}".`;
    titles.add(plain(title));
    if (title !== title.normalize('NFC')) return invalidField(`columns.${index}.title`);
    const { recorded } = readUnit(unit, title);
    // A signed template from Vouchsafe 0.4.0 or earlier may have such a spelling as an unknown unit, and must stay valid.
    if (!isConverted(unit) && isConverted(recorded) && !isLaterSpelling(unit))
      return say`A template must write the unit "${unit}" as "${recorded}".`;
    if (kind === 'text' && unit !== '') return invalidField(`columns.${index}.unit`);
    if (take !== undefined && take !== takeOf(column, cadence)) return invalidField(`columns.${index}.take`);
    if (intervalMs !== undefined && (kind === 'text' || intervalMs < (cadence.every?.ms ?? 0)))
      return invalidField(`columns.${index}.intervalMs`);
  }
  const withoutRange = new Set(columns.filter(({ kind }) => kind === 'number').map(({ title }) => title));
  for (const [index, { title, low, high }] of promise.between.entries())
    if (!withoutRange.delete(title) || !isOrdered(low, high)) return invalidField(`promise.between.${index}`);
  if (promise.coverage !== null && columns.every(({ intervalMs }) => intervalMs === undefined)) return invalidField('columns.0.intervalMs');
  if ((promise.maxGapSeconds ?? 0) >= cadence.periodSeconds) return invalidField('promise.maxGapSeconds');
  if (promise.minRows * (cadence.every?.ms ?? 0) > 1000 * cadence.periodSeconds) return invalidField('promise.minRows');
  return null;
}

/** Describes the first point in which a listing differs from the template, or promises less. Returns null if the listing fits. */
export function misfitOf(template: Template, listing: Shaped): Sentence | null {
  const { feed } = listing;
  if (feed === null) return noFeed;
  const misfit = shapeMisfitOf(template, listing) ?? conditionMisfit(template, slotsByColumn(listing), shortestPeriodMs(feed));
  if (misfit !== null) return misfit;
  const { everyReading, recordWithinSeconds } = template;
  if (everyReading && !listing.everyReading)
    return say`The template asks for a proof of every reading, but the feed is checked on delivery.`;
  if (recordWithinSeconds !== null && !recordsWithin(feed, recordWithinSeconds))
    return say`The feed does not promise to record each period within ${intervalText(1000 * recordWithinSeconds)}.`;
  return null;
}

/** Like {@link misfitOf}, but compares only the periods, rows and columns. It ignores all promises. */
export function shapeMisfitOf(template: Template, listing: Shaped): Sentence | null {
  const { feed, columns } = listing;
  if (feed === null || columns[0]?.kind !== 'time') return noFeed;
  return cadenceMisfit(template.cadence, feed.cadence) ?? columnMisfit(template, listing, feed);
}

/**
 * Returns how many of the template's columns a fitting listing or table has. It may lack optional ones at the end,
 * and may have columns of its own in their place. `columns` begins with the time.
 */
export function sharedColumnCount(template: Pick<Template, 'columns'>, columns: readonly { readonly title: string }[]): number {
  let count = 1 + template.columns.findLastIndex(({ optional }) => !optional);
  while (count < template.columns.length && columns[count + 1]?.title === template.columns[count]?.title) count++;
  return count;
}

function cadenceMisfit(expected: Cadence, found: Cadence): Sentence | null {
  const period = ({ periodSeconds, zone }: Cadence) => `${intervalText(1000 * periodSeconds)}${zone === null ? '' : ` (${zone})`}`;
  const rows = ({ every }: Cadence) => (every === null ? say`a row for each reading` : say`a row every ${intervalText(every.ms)}`);
  if (period(found) !== period(expected)) return say`The feed has periods of ${period(found)}, but the template has ${period(expected)}.`;
  if (found.every?.ms !== expected.every?.ms) return say`The feed has ${rows(found)}, but the template has ${rows(expected)}.`;
  return null;
}

function columnMisfit(template: Template, { columns, absent }: Shaped, feed: Pick<ListedFeed, 'cadence' | 'takes'>): Sentence | null {
  for (const [index, expected] of template.columns.slice(0, sharedColumnCount(template, columns)).entries()) {
    const { title } = expected;
    const found = columns[index + 1];
    if (found === undefined || (!expected.optional && absent?.includes(title))) return say`The feed lacks the column "${title}".`;
    if (found.title !== title) return say`The feed has the column "${visibleLine(found.title)}" where the template has "${title}".`;
    if (found.kind !== expected.kind || found.unit !== expected.unit)
      return say`The column "${title}" has ${contentOf(found, expected)}, but the template has ${contentOf(expected, found)}.`;
    const take = takeOf({ kind: found.kind, take: feed.takes?.[index] }, feed.cadence) ?? '';
    const expectedTake = takeOf(expected, template.cadence) ?? '';
    if (take !== expectedTake)
      return say`Each row reduces the readings of one interval to a single value, such as their mean. The column "${title}" uses the method "${take}", but the template asks for "${expectedTake}".`;
  }
  return null;
}

type Content = Pick<Listing['columns'][number], 'kind' | 'unit'>;

/**
 * Describes a column's content for a message, such as "numbers in °C".
 * If its unit would be displayed like that of `other`, the unit's code is shown instead.
 */
export function contentOf({ kind, unit }: Content, other?: Content): Sentence {
  if (kind === 'text') return say`texts`;
  if (unit === '') return say`numbers without a unit`;
  return say`numbers in ${visibleLine(unitForPeople(unit) === unitForPeople(other?.unit ?? '') ? unit : unitForPeople(unit))}`;
}

type Slot = RequirementSlot | undefined;

/**
 * Describes the first promise of the template that the listing's conditions lack, or returns null.
 * An optional column needs no condition, because it may be empty now and get a sensor later.
 */
function conditionMisfit({ columns, promise }: Template, [time, ...slots]: readonly Slot[], lengthMs: number): Sentence | null {
  const atLeast = (slot: Slot, fact: string, bound: string | number) => isOrdered(String(bound), boundIn(slot, fact, 'atLeast'));
  const atMost = (slot: Slot, fact: string, bound: string | number) => isOrdered(boundIn(slot, fact, 'atMost'), String(bound));
  const { between, minRows, coverage, maxGapSeconds: gap } = promise;
  for (const { title, low, high } of between) {
    const index = columns.findIndex((column) => column.title === title);
    if (columns[index]?.optional) continue;
    const slot = slots[index];
    if (!atLeast(slot, 'least', low) || !atMost(slot, 'greatest', high))
      return say`The feed does not promise that "${title}" stays between ${{ decimal: low }} and ${{ decimal: high }}.`;
  }
  for (const [index, { title, intervalMs, optional }] of columns.entries()) {
    if (optional || coverage === null || intervalMs === undefined) continue;
    const count = neededValues(coverage, lengthMs, intervalMs);
    if (!atLeast(slots[index], 'values', count)) return say`The feed does not promise ${count} values of "${title}" in each period.`;
  }
  if (minRows > 1 && !atLeast(time, 'values', minRows)) return say`The feed does not promise ${minRows} rows in each period.`;
  if (gap !== null && !(atMost(time, 'longestGap', gap) && atLeast(time, 'span', lengthMs / 1000 - gap)))
    return say`The feed does not promise that no gap is longer than ${intervalText(1000 * gap)}.`;
  return null;
}

/** Returns the conditions that offers must prove on each column. Bounds in another unit than the column's do not count. */
function slotsByColumn({ conditions, columns }: Shaped): Slot[] {
  const positions = columnsAsked(conditions, columns);
  return columns.map(({ unit }, position) => {
    const slot = conditions.slots[positions.indexOf(position)];
    return slot?.kind === 'number' && slot.unit !== unit ? undefined : slot;
  });
}

/**
 * Returns how a column reduces the readings of an interval to one value, or undefined if the feed has no intervals.
 * A text column always takes the last value.
 */
export function takeOf({ kind, take }: Pick<Content, 'kind'> & Pick<TemplateColumn, 'take'>, { every }: Cadence): TemplateColumn['take'] {
  if (every === null) return undefined;
  return kind === 'text' ? 'last' : (take ?? every.take);
}

export function isOrdered(low = '', high = ''): boolean {
  const least = parseDecimal(low, '.');
  const greatest = parseDecimal(high, '.');
  return least !== null && greatest !== null && compareDecimals(least, greatest) <= 0;
}

type Columns = { readonly columns: readonly TemplateColumn[] };

/**
 * Returns the two columns for the *extremes* of a measurement: its maximum and minimum in each row, whose mean hides a short peak. They are
 * ordinary optional columns, such as "Oil max" for "Oil", because the signed template has no field for them (docs/spec/fleets.md#extremes).
 */
export function extremeColumns({ title, unit }: Pick<TemplateColumn, 'title' | 'unit'>): TemplateColumn[] {
  return (['max', 'min'] as const).map((take) => ({ title: `${title} ${take}`, unit, kind: 'number', take, optional: true }));
}

/** Returns the measurement whose maximum or minimum this column is. Any other column is returned itself. */
export function measurementOf({ columns }: Columns, column: TemplateColumn): TemplateColumn {
  const { title, unit, take, optional } = column;
  if (!optional || (take !== 'max' && take !== 'min') || !title.endsWith(` ${take}`)) return column;
  const stem = title.slice(0, -` ${take}`.length);
  // The search stops at the column itself, because a measurement comes before its extremes.
  const found = columns.find((each) => each.title === stem || each.title === title);
  return found?.kind === 'number' && found.unit === unit && (found.take ?? 'mean') === 'mean' ? found : column;
}

export const isExtreme = (template: Columns, column: TemplateColumn): boolean => measurementOf(template, column) !== column;

export function extremesOf(template: Columns, { title }: Pick<TemplateColumn, 'title'>): TemplateColumn[] {
  return template.columns.filter((column) => column.title.startsWith(`${title} `) && measurementOf(template, column).title === title);
}

/** Returns a column's range. An extreme without a range of its own has that of its measurement. */
export function rangeOf(template: Pick<Template, 'columns' | 'promise'>, column: TemplateColumn) {
  const own = ({ title }: TemplateColumn) => template.promise.between.find((range) => range.title === title);
  return own(column) ?? own(measurementOf(template, column));
}
