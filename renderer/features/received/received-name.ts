/** Names received data. */
import type { ReceivedView } from '../../../core/operations/purchases.ts';

const COLUMNS_IN_NAME = 3;

/** Returns the name of the owner's file. Data that came without that file is named after its columns. */
export function receivedName({ fileName, columns }: Pick<ReceivedView, 'fileName' | 'columns'>): string {
  if (fileName !== '') return fileName;
  const names = columns.filter(({ type }) => type !== 'time' || columns.length === 1).map(({ name }) => name);
  return `${names.slice(0, COLUMNS_IN_NAME).join(', ')}${names.length > COLUMNS_IN_NAME ? ` +${names.length - COLUMNS_IN_NAME}` : ''}`;
}
