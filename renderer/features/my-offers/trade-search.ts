/** Prepares a typed search for the lists of trades. */
import type { RoleName } from '../../../core/operations/shapes.ts';
import { useTexts } from '../../app/texts.ts';

/**
 * A member without a name is shown as "Buyer 46AF". The member's program knows only the address, and not the window's language.
 * So this hook removes the word for the other party's role.
 */
export function useTradeSearch(typed: string, other: RoleName): string {
  const role = useTexts('ui')(`person.${other}`, { code: '' }).trim().toLocaleLowerCase();
  return typed
    .split(/\s+/)
    .filter((word) => word.toLocaleLowerCase() !== role)
    .join(' ');
}
