/** Says in words which columns of a feed are converted or absent. */
import { type Sentence, say } from '../../base/sentence.ts';
import { visibleLine } from '../../base/visible-text.ts';
import { conversionNote } from './conversion-notes.ts';
import { absentColumns, conversionsOf, type Listing } from './listing.ts';

export const absenceNote = (title: string): Sentence => say`No series is chosen for the column "${visibleLine(title)}", so it stays empty.`;

/** Tells both sides which columns of a feed are converted or absent. */
export function columnNotes(listing: Pick<Listing, 'columns' | 'converted' | 'absent'>): Sentence[] {
  const unitOf = (title: string) => listing.columns.find((column) => column.title === title)?.unit ?? '';
  return [
    ...conversionsOf(listing).map((each) => conversionNote(each.title, each, unitOf(each.title))),
    ...absentColumns(listing).map(absenceNote),
  ];
}
