/** Converts the text that a user types into the search box of a list of trades into a query for the backend. */
import { searchable } from '../../../core/platform/operations/page.ts';
import type { RoleName } from '../../../core/platform/operations/shapes.ts';
import { useTexts } from '../../app/texts.ts';

/**
 * Returns the search text without the word for the other party's role. The app shows a member without a name as "Buyer 46AF", so users
 * search for that label. But the backend knows only the member's address, and not the translated word "Buyer", so it would find nothing.
 */
export function useTradeSearch(typed: string, other: RoleName): string {
  const role = searchable(useTexts('ui')(`person.${other}`, { code: '' }).trim());
  return typed
    .split(/\s+/)
    .filter((word) => searchable(word) !== role)
    .join(' ');
}
