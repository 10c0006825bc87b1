/**
 * The mean of a row hides a short peak, so a fleet's template can also ask for a measurement's *extremes*: its maximum and minimum in each
 * row. They are ordinary optional columns, such as "Oil max" for "Oil", because the signed template has no field for them.
 * This file recognises them (docs/spec/fleets.md#extremes).
 */
import type { Template, TemplateColumn } from './template.ts';

type Columns = { readonly columns: readonly TemplateColumn[] };

/** Returns the two columns for the extremes of a measurement. */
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
