/**
 * Shows who the other party of a trade is, on the screens where the user decides to buy or to offer.
 * Members trade under pseudonyms, but the network's authorities can confirm a company name for a pseudonym.
 * These components show that name, and how many authorities have confirmed it.
 */
import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import type { ConfirmedNameView } from '../../../core/platform/operations/confirmed-names.ts';
import type { RoleName } from '../../../core/platform/operations/shapes.ts';
import { call } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Hint, type Person, PersonName, usePerson } from '../../ui/index.ts';

/**
 * Returns the member at `address`, and refreshes the confirmed names from the storage nodes, because the cached names can be ten minutes
 * old. The cached names are used until the refresh completes.
 */
function useParty(address: string, side: RoleName): Person {
  const queries = useQueryClient();
  useQuery({
    queryKey: ['fresh names'],
    queryFn: async () => {
      const names = await call('person.confirmed', { refresh: true });
      await queries.invalidateQueries({ queryKey: ['person.confirmed'] });
      return names.length;
    },
  });
  return usePerson()(address, side);
}

/** Returns a function that gives a text such as "name confirmed by 3 of 5 authorities". */
export function useConfirmation(): (confirmed: ConfirmedNameView | null) => string {
  const t = useTexts('names');
  return (confirmed) => (confirmed === null ? t('unnamed') : t('by', { some: confirmed.confirmedBy, count: confirmed.authorities }));
}

export function Party({ address, side }: { readonly address: string; readonly side: RoleName }) {
  const confirmationOf = useConfirmation();
  const { confirmed, mine } = useParty(address, side);
  return (
    <div>
      <PersonName address={address} side={side} showsOwnName />
      {(confirmed || !mine) && <Hint>{confirmed === undefined ? '…' : confirmationOf(confirmed)}</Hint>}
    </div>
  );
}

/**
 * Returns the text that names the owner in a purchase dialog, and remembers the confirmed name that was shown first.
 * The caller passes `ownerName` to the purchase, which fails if the owner has lost that name in the meantime.
 */
export function useShownOwner(address: string): { readonly text: string; readonly ownerName: string | undefined } {
  const t = useTexts('names');
  const confirmationOf = useConfirmation();
  const { label, confirmed } = useParty(address, 'owner');
  const [shown, setShown] = useState(confirmed);
  if (!shown && shown !== confirmed) setShown(confirmed);
  const text = shown === undefined ? label : t('withNote', { name: shown?.name ?? label, note: confirmationOf(shown) });
  return { text, ownerName: shown?.name };
}
