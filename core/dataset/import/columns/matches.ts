/** Lets a column whose heading was renamed continue a dataset's column (docs/spec/datasets.md, "Adding readings"). */
import { unitInName } from '../../units/titles.ts';
import type { ImportOptions } from '../options.ts';
import type { Layout } from '../plan.ts';
import type { Preset } from '../preset.ts';

/** Gives each matched column its earlier heading, unless the file has that heading too. The column keeps the unit that it states. */
export function withMatches(layout: Layout, { matches = {} }: ImportOptions): Layout {
  const earlierNames = new Map(Object.entries(matches).filter(([, earlier]) => !layout.names.includes(earlier)));
  if (!layout.names.some((name) => earlierNames.has(name))) return layout;
  const names = layout.names.map((name) => earlierNames.get(name) ?? name);
  const units = names.map((name, column) => layout.units[column] ?? (name === layout.names[column] ? null : unitInName(name)));
  return { ...layout, names, units, writtenNames: layout.names };
}

/**
 * Lists the headings that only the file has, and the columns that only the dataset has.
 * `titles` are the dataset's column titles, and `settings` those of its last import.
 */
export function unmatchedColumns(headings: readonly string[], titles: readonly string[], settings: Preset | undefined) {
  const headingsByTitle = new Map(Object.entries(settings?.answers.names ?? {}).map(([heading, title]) => [title, heading]));
  const columns = titles.map((title) => ({ title, heading: headingsByTitle.get(title) ?? title }));
  // The owner has left out the header's other columns on purpose.
  const known = new Set([...columns.map(({ heading }) => heading), ...(settings?.header ?? [])]);
  return {
    columns,
    added: headings.filter((heading) => !known.has(heading)),
    missing: columns.filter(({ heading }) => !headings.includes(heading)),
  };
}
