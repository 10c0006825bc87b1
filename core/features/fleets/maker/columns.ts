/**
 * Adds a column to an existing fleet. A fleet collects the feeds of many machines in one table, and its template lists the columns that
 * these feeds must have. A new column is optional and comes last, so the table keeps its id, and feeds without the column still fit.
 */
import { isDeepStrictEqual } from 'node:util';
import { isAppError } from '../../../base/app-error.ts';
import { say, sentenceOf } from '../../../base/sentence.ts';
import {
  extremeColumns,
  isExtreme,
  rangeOf,
  readTemplate,
  type Template,
  type TemplateColumn,
  takeOf,
  templateText,
} from '../../feeds/rules/template.ts';
import { columnOfDraft } from '../../feeds/rules/template-draft.ts';
import { requiredColumns } from '../../feeds/tables/shapes.ts';
import { cannotBuy } from '../../listings/orders/accepted-listing.ts';
import type { FleetRecord } from '../../subscriptions/fleet-records.ts';
import { misfitIn } from '../../subscriptions/fleet-rules.ts';
import type { Subscriptions } from '../../subscriptions/subscriptions.ts';
import type { AddedColumn } from '../operations/fleets.ts';
import { subscriptionsOf } from './machines.ts';

/** Returns the template with the column appended, or the same object if it already has this column. @throws AppError `FLEET_INVALID` */
export function withColumn(template: Template, added: AddedColumn): Template {
  const { unit, kind, take, withExtremes } = added;
  if (kind === 'text' && (unit !== '' || take !== undefined))
    throw cannotBuy('FLEET_INVALID', say`A text column cannot have a unit, and you cannot choose how its values are combined.`);
  if ((take !== undefined || withExtremes) && template.cadence.every === null)
    throw cannotBuy(
      'FLEET_INVALID',
      say`This fleet keeps every reading as its own row, so you cannot choose how a column's readings are combined.`,
    );
  try {
    const lacking = addedColumns(template, added).filter((column) => !template.columns.some((known) => isDeepStrictEqual(known, column)));
    // Owners get the template as a file, so write it and read it back to run the same checks as they will.
    return lacking.length === 0 ? template : readTemplate(templateText({ ...template, columns: [...template.columns, ...lacking] }));
  } catch (error) {
    if (!isAppError(error, 'TEMPLATE_INVALID')) throw error;
    throw cannotBuy('FLEET_INVALID', sentenceOf(error.sentences.what));
  }
}

function addedColumns({ columns, cadence }: Template, { title, unit, kind, take, withExtremes }: AddedColumn): TemplateColumn[] {
  const column = columnOfDraft({ title, unit, kind: kind === 'number' ? 'measurement' : kind, optional: true }, cadence);
  if (kind === 'number' || kind === 'text') delete column.take;
  if (take !== undefined) column.take = take;
  if (!withExtremes) return [column];

  const measurement = columns.find((known) => known.title === column.title && (unit === '' || known.unit === column.unit)) ?? column;
  if (takeOf(measurement, cadence) !== 'mean')
    throw cannotBuy('FLEET_INVALID', say`Only a measurement whose rows are means can get a maximum and a minimum.`);
  return [measurement, ...extremeColumns(measurement)];
}

/** Returns the fleet's `checkedExtremes`, together with those among the columns that `template` adds. */
export function listCheckedExtremes(template: Template, before?: FleetRecord): string[] | undefined {
  const added = template.columns.slice(before?.template.columns.length);
  const ranged = added.filter((column) => isExtreme(template, column) && rangeOf(template, column) !== undefined);
  const titles = [...(before?.checkedExtremes ?? []), ...ranged.map(({ title }) => title)];
  return titles.length === 0 ? undefined : titles;
}

/** Whether a template is `original`, apart from added columns. */
export function hasGrownFrom(template: Template, original: Template): boolean {
  const count = original.columns.length;
  const before = { ...template, columns: template.columns.slice(0, count) };
  return requiredColumns(template.columns).length <= count && isDeepStrictEqual(before, original);
}

/**
 * Throws `FLEET_INVALID` if a feed that fits the fleet now would not fit the new template. This happens if the feed already has the new
 * column, but with another unit or rule for intervals. Its data would then be excluded from the fleet.
 */
export function requireStillFitting(subscriptions: Subscriptions, fleet: FleetRecord, template: Template): void {
  if (template === fleet.template) return;
  for (const machine of fleet.machines)
    for (const { record } of subscriptionsOf(subscriptions, machine)) {
      const { name, customer } = machine;
      const misfit = misfitIn({ template, customer }, record.listing);
      if (misfit !== null && misfitIn({ template: fleet.template, customer }, record.listing) === null)
        throw cannotBuy('FLEET_INVALID', say`The machine "${name}" would not fit the fleet. ${misfit}`);
    }
}
