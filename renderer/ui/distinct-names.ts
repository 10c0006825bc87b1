/** A dataset can have several columns with the same name. This hook makes their labels unique for lists and tables. */
import { useTexts } from '../app/texts.ts';

/** Returns a function that gives each column its name. A name that occurs more than once also gets the number of its column. */
export function useDistinctNames(): (columns: readonly { readonly name: string; readonly number: number | null }[]) => string[] {
  const t = useTexts('ui');
  return (columns) => {
    const byName = Map.groupBy(columns, ({ name }) => name);
    return columns.map(({ name, number }) =>
      byName.get(name)?.length === 1 || number === null ? name : t('column.numbered', { name, number }),
    );
  };
}
