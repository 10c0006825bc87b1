/**
 * Adds a column to an existing fleet. A fleet collects the feeds of many machines in one table, and its template lists the columns that
 * these feeds must have. A new column is optional and comes last, so the table keeps its id, and feeds without the column still fit.
 */
import { isDeepStrictEqual } from 'node:util';
import { requiredColumns } from '../../../../adapters/export/growing/shapes.ts';
import { isAppError } from '../../../../base/app-error.ts';
import { say, sentenceOf } from '../../../../base/sentence.ts';
import { unitForPeople } from '../../../../dataset/units/for-people.ts';
import { readUnit } from '../../../../dataset/units/spelling.ts';
import type { AddedColumn } from '../../../../operations/fleets.ts';
import { readTemplate, type Template, templateText } from '../../../../sharing/listings/template.ts';
import { cannotBuy } from '../orders/accepted-listing.ts';
import type { FleetRecord } from '../subscriptions/fleet-records.ts';
import { misfitIn } from '../subscriptions/fleet-rules.ts';
import type { Subscriptions } from '../subscriptions/subscriptions.ts';
import { subscriptionsOf } from './machines.ts';

/** Returns the template with the column appended, or the same object if it already has this column. @throws AppError `FLEET_INVALID` */
export function withColumn(template: Template, { title: typed, unit: spelling, kind, take }: AddedColumn): Template {
  const title = typed.normalize().trim();
  if (title === '') throw cannotBuy('FLEET_INVALID', say`The column needs a title.`);
  if (kind === 'text' && (spelling !== '' || take !== undefined))
    throw cannotBuy('FLEET_INVALID', say`A text column cannot have a unit, and you cannot choose how its values are combined.`);
  if (take !== undefined && template.cadence.every === null)
    throw cannotBuy(
      'FLEET_INVALID',
      say`This fleet keeps every reading as its own row, so you cannot choose how a column's readings are combined.`,
    );
  const { recorded: unit, meanings } = spelling.trim() === '' ? { recorded: '', meanings: [] } : readUnit(spelling, title);
  if (meanings.length > 1)
    throw cannotBuy(
      'FLEET_INVALID',
      say`The unit "${spelling}" can mean ${meanings.map(unitForPeople).join(', ')}.`,
      say`Write the unit out.`,
    );

  const column = { title, unit, kind, ...(take && { take }), optional: true as const };
  if (template.columns.some((known) => isDeepStrictEqual(known, column))) return template;
  try {
    // Owners get the template as a file, so write it and read it back to run the same checks as they will.
    return readTemplate(templateText({ ...template, columns: [...template.columns, column] }));
  } catch (error) {
    if (!isAppError(error, 'TEMPLATE_INVALID')) throw error;
    throw cannotBuy('FLEET_INVALID', sentenceOf(error.sentences.what));
  }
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
