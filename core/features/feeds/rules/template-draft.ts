/**
 * A maker describes a fleet's template as a *draft*: what each column holds, in everyday units, and within which limits.
 * This file turns a draft into the template that customers get, and gives each column the rule that fits its kind
 * (docs/spec/fleets.md#making-a-template). The app's column editor and `fleet create` both use it.
 * A draft's columns can come from an example file of one machine's readings, which the import has inspected.
 */
import { type Sentence, say } from '../../../base/sentence.ts';
import { roleByName } from '../../../dataset/column-role.ts';
import { formatDecimal, parseDecimal } from '../../../dataset/decimal.ts';
import { unitForPeople } from '../../../dataset/units/for-people.ts';
import { readUnit } from '../../../dataset/units/spelling.ts';
import { titleWithoutUnit } from '../../../dataset/units/titles.ts';
import type { ContentView } from '../../../trade/operations/inspection.ts';
import { type Cadence, cadenceSchema } from '../../periods/rules/periods.ts';
import {
  extremeColumns,
  invalidTemplate,
  isOrdered,
  RANGES_MAX,
  type Template,
  type TemplateColumn,
  validatedTemplate,
} from './template.ts';

/** `state` is a state or code that is a number, and `text` is one that is a text. */
export const columnKinds = ['measurement', 'counter', 'state', 'text'] as const;
export type ColumnKind = (typeof columnKinds)[number];

/** A numeric code takes the maximum, so a fault that lasts a second still arrives, and as a value that has occurred. */
export const takeOfKind = { measurement: 'mean', counter: 'last', state: 'max', text: 'last' } as const;

export interface DraftColumn {
  readonly title: string;
  /** In everyday spelling, such as °C. */
  readonly unit: string;
  readonly kind: ColumnKind;
  /** Numbers with a decimal point. */
  readonly limits?: { readonly low: string; readonly high: string } | null | undefined;
  /** Whether a measurement also gets its maximum and minimum. By default, it does if it has limits. */
  readonly withExtremes?: boolean | undefined;
  readonly optional?: boolean | undefined;
  /** What the program has only guessed, and the maker should check. */
  readonly guessed?: readonly ('kind' | 'unit')[] | undefined;
}

export interface TemplateDraft {
  readonly name: string;
  readonly periodSeconds: number;
  /** The time between two rows. Null gives a row for each reading. */
  readonly rowMs: number | null;
  readonly columns: readonly DraftColumn[];
}

export const draftDefaults = { periodSeconds: 3600, rowMs: 60_000 } as const;
/** The percentage of rows in which a measurement with limits needs a value, for its period to count as complete. */
const COVERAGE = 95;

const invalid = (what: Sentence) => invalidTemplate(what, say`Correct it and try again.`);

export const hasExtremes = ({ kind, limits, withExtremes }: DraftColumn): boolean =>
  kind === 'measurement' && (withExtremes ?? Boolean(limits));

/** @throws AppError `TEMPLATE_INVALID` */
export function templateOfDraft({ name, periodSeconds, rowMs, columns: drafted }: TemplateDraft): Template {
  const cadence: Cadence = { periodSeconds, zone: null, every: rowMs === null ? null : { ms: rowMs, take: 'mean' } };
  if (!cadenceSchema.safeParse(cadence).success)
    throw invalid(say`A period must last at least 15 minutes and divide a day, and the time between two rows must divide the period.`);
  if (drafted.length === 0) throw invalid(say`A template needs at least one column.`);

  const columns: TemplateColumn[] = [];
  const extremes: TemplateColumn[] = [];
  const between: Template['promise']['between'] = [];
  for (const draft of drafted) {
    const column = columnOfDraft(draft, cadence);
    const needsValues = rowMs !== null && draft.kind === 'measurement' && draft.limits;
    columns.push(needsValues ? { ...column, intervalMs: rowMs } : column);
    if (draft.limits) between.push(rangeOfDraft(column, draft.limits));
    if (rowMs !== null && hasExtremes(draft)) extremes.push(...extremeColumns(column));
  }
  if (between.length > RANGES_MAX)
    throw invalidTemplate(
      say`A template can have limits for at most ${RANGES_MAX} columns.`,
      say`Leave out the other limits for now. You can set them for alarms once the fleet exists.`,
    );

  const coverage = columns.some(({ intervalMs }) => intervalMs) ? COVERAGE : null;
  const promise = { between, minRows: 1, coverage, maxGapSeconds: null };
  return validatedTemplate(
    { name: name.trim(), columns: [...columns, ...extremes], cadence, promise, everyReading: false, recordWithinSeconds: null },
    invalid,
  );
}

/** Returns a drafted column without its limits and extremes. @throws AppError `TEMPLATE_INVALID` */
export function columnOfDraft({ title: typed, unit, kind, optional }: DraftColumn, { every }: Cadence): TemplateColumn {
  const title = typed.normalize().trim();
  if (title === '') throw invalid(say`The column needs a title.`);
  if (kind === 'text' && unit.trim() !== '') throw invalid(say`The column "${title}" holds texts, so it cannot have a unit or limits.`);
  return {
    title,
    unit: unitCode(unit, title),
    kind: kind === 'text' ? 'text' : 'number',
    ...(every && { take: takeOfKind[kind] }),
    ...(optional && { optional }),
  };
}

/** Returns the recorded code of a unit in everyday spelling. @throws AppError `TEMPLATE_INVALID` if it has several meanings */
function unitCode(spelling: string, title: string): string {
  if (spelling.trim() === '') return '';
  const { recorded, meanings } = readUnit(spelling, title);
  if (meanings.length <= 1) return recorded;
  throw invalidTemplate(say`The unit "${spelling}" can mean ${meanings.map(unitForPeople).join(', ')}.`, say`Write the unit out.`);
}

function rangeOfDraft({ title, kind }: TemplateColumn, limits: NonNullable<DraftColumn['limits']>) {
  if (kind === 'text') throw invalid(say`The column "${title}" holds texts, so it cannot have a unit or limits.`);
  const low = plainNumber(limits.low);
  const high = plainNumber(limits.high);
  if (low === undefined || high === undefined || !isOrdered(low, high))
    throw invalid(say`The limits of "${title}" must be two numbers, with the lower one first.`);
  return { title, low, high };
}

/** Writes a number without an exponent, as a template does. Returns undefined for any other text. */
export function plainNumber(text: string): string | undefined {
  const value = parseDecimal(text.trim(), '.');
  return value === null ? undefined : formatDecimal(value);
}

export function guessKind(title: string, unit: string): ColumnKind {
  const role = roleByName({ title, unit }) ?? 'measurement';
  return role === 'code' ? 'state' : role;
}

/** An example does not show which values are harmful, so no column gets limits. @throws AppError `TEMPLATE_INVALID` */
export function columnsOfExample({ columns }: Pick<ContentView, 'columns'>): DraftColumn[] {
  const drafted = columns.filter(({ type }) => type !== 'time').map(draftColumn);
  if (drafted.length === 0) throw invalidTemplate(say`The example has no column of readings.`, say`Choose another file.`);
  // A template states the unit separately. It stays in the title only where it tells two columns apart.
  const bare = drafted.map(({ title, unit }) => (unit !== '' && titleWithoutUnit(title)) || title);
  return drafted.map((column, index) => {
    const title = bare[index] as string;
    return bare.indexOf(title) === bare.lastIndexOf(title) ? { ...column, title } : column;
  });
}

function draftColumn({ name, unit, type }: ContentView['columns'][number]): DraftColumn {
  if (type === 'text') return { title: name, unit: '', kind: 'text' };
  // A spelling such as `g` has several meanings, and the column's name only suggests one.
  const { meanings, recorded } = readUnit(unit, name);
  const isStated = meanings.length <= 1 && recorded === readUnit(unit).recorded;
  return { title: name, unit, kind: guessKind(name, unit), guessed: isStated ? ['kind'] : ['kind', 'unit'] };
}
