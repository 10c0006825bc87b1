/** Chooses the display name of a dataset that a buyer has received. */
import { nameByColumns } from '../../../dataset/table/exported.ts';
import type { ReceivedView } from '../../../trade/operations/purchases.ts';

/** Returns the buyer's own name for the data, the title of its listing or request, the name of the owner's file, or its columns. */
export function receivedName({ title, listingTitle, words, fileName, columns }: ReceivedView): string {
  return title || listingTitle || words?.title || fileName || nameByColumns(columns.map(({ type, name }) => ({ kind: type, title: name })));
}
