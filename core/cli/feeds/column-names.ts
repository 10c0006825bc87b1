/** Finds the columns of a feed that options such as `--between` name. */
import type { FeedChoice } from '../../features/feeds/operations/feeds.ts';

type Named = Pick<Partial<FeedChoice['columns'][number]>, 'series' | 'title'>;

/** Finds the column that an option names, by its title or otherwise by its series. */
export function findColumn<Column extends Named>(columns: readonly Column[], name: string): Column | undefined {
  return columns.find(({ title }) => title === name) ?? columns.find(({ series }) => series === name);
}

/** Returns the title of the column that an option names. An unknown name stays as it is, and the operation refuses it. */
export const titleNamed = (columns: readonly Named[], name: string): string => findColumn(columns, name)?.title ?? name;

export const titlesOf = (columns: readonly Named[]) => columns.map(({ series, title }) => title ?? series ?? '');
