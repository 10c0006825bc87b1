/** Looks up the names of the parties that a command prints. */
import { english, type Sentence } from '../base/sentence.ts';
import { type ConfirmedNameView, confirmedWords, privateWords } from '../operations/confirmed-names.ts';
import type { OfferView } from '../operations/offers.ts';
import type { ResponseOf } from '../operations/table.ts';
import type { Call } from '../services/member/work/member.ts';

export class PartyNames {
  readonly #confirmed: ReadonlyMap<string, ConfirmedNameView>;
  readonly #private: ReadonlyMap<string, Sentence | null>;

  constructor(confirmed: readonly ConfirmedNameView[], people: ResponseOf<'person.names'>) {
    this.#private = new Map(people.map((person) => [person.address, privateWords(person)]));
    this.#confirmed = new Map(confirmed.map((view) => [view.address, view]));
  }

  /** Returns only a confirmed name. */
  of(address: string): string | null {
    return this.#confirmed.get(address)?.name ?? null;
  }

  words(address: string): string {
    const confirmed = this.#confirmed.get(address);
    return confirmed === undefined ? (this.privateWords(address) ?? 'an unnamed member') : english(confirmedWords(confirmed));
  }

  /** Returns the user's name for an address, or otherwise the unconfirmed one from an invitation. */
  privateWords(address: string): string | undefined {
    const label = this.#private.get(address);
    return label ? english(label) : undefined;
  }

  /** Print this line without an indent, and before the owner's own texts. A title or a description could otherwise pass for it. */
  recordedBy(owner: string): string {
    return `Recorded by ${this.words(owner)}`;
  }
}

export function partiesOf({ owner, consumer }: OfferView): string[] {
  return [owner, consumer];
}

/** Use `refresh` where the user decides whether to buy, or whom to admit. */
export async function partyNames(call: Call, addresses: readonly string[], { refresh = false } = {}): Promise<PartyNames> {
  return new PartyNames(await call('person.confirmed', { addresses: [...new Set(addresses)], refresh }), await call('person.names', {}));
}
