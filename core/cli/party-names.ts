/** Looks up the confirmed names of the parties that a command prints. */
import { english } from '../base/sentence.ts';
import { type ConfirmedNameView, confirmedWords, recordedBy } from '../operations/confirmed-names.ts';
import type { OfferView } from '../operations/offers.ts';
import type { Call } from '../services/member/member.ts';

export class PartyNames {
  readonly #confirmed: ReadonlyMap<string, ConfirmedNameView>;

  constructor(confirmed: readonly ConfirmedNameView[]) {
    this.#confirmed = new Map(confirmed.map((view) => [view.address, view]));
  }

  of(address: string): string | null {
    return this.#confirmed.get(address)?.name ?? null;
  }

  words(address: string): string {
    const confirmed = this.#confirmed.get(address);
    return confirmed === undefined ? 'an unnamed member' : english(confirmedWords(confirmed));
  }

  /** Print this line without an indent, and before the owner's own texts. A title or a description could otherwise pass for it. */
  recordedBy(owner: string): string {
    return english(recordedBy(this.#confirmed.get(owner) ?? null));
  }
}

export function partiesOf({ owner, consumer }: OfferView): string[] {
  return [owner, consumer];
}

/** Use `refresh` where the user decides whether to buy, or whom to admit. */
export async function partyNames(call: Call, addresses: readonly string[], { refresh = false } = {}): Promise<PartyNames> {
  return new PartyNames(await call('person.confirmed', { addresses: [...new Set(addresses)], refresh }));
}
