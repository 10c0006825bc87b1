/**
 * Turns the addresses of other members into names for a command's output.
 * A *confirmed* name is a company name that the network's operators have verified, and takes precedence.
 * A *private* name is one that the user has given to the address.
 */
import { english } from '../../base/sentence.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import { type ConfirmedNameView, describeConfirmedName } from '../../platform/operations/confirmed-names.ts';
import type { ResponseOf } from '../../platform/operations/table.ts';
import type { OfferView } from '../../trade/operations/offers.ts';

export class PartyNames {
  readonly #confirmed: ReadonlyMap<string, ConfirmedNameView>;
  readonly #private: ReadonlyMap<string, string | null>;

  constructor(confirmed: readonly ConfirmedNameView[], people: ResponseOf<'person.names'>) {
    this.#private = new Map(people.map((person) => [person.address, person.name]));
    this.#confirmed = new Map(confirmed.map((view) => [view.address, view]));
  }

  /** Returns the confirmed name of an address, or null if it has none. */
  of(address: string): string | null {
    return this.#confirmed.get(address)?.name ?? null;
  }

  /** Returns the best available name for display: confirmed, private, or "an unnamed member". */
  label(address: string): string {
    const confirmed = this.#confirmed.get(address);
    return confirmed === undefined ? (this.privateLabel(address) ?? 'an unnamed member') : english(describeConfirmedName(confirmed));
  }

  /** Returns the user's name for an address, in quotation marks. */
  privateLabel(address: string): string | undefined {
    const name = this.#private.get(address);
    return name ? `"${name}"` : undefined;
  }

  /**
   * Returns the line that names a dataset's owner.
   * Print it without an indent, and before any text that the owner wrote, because a title or description could otherwise imitate it.
   */
  recordedBy(owner: string): string {
    return `Recorded by ${this.label(owner)}`;
  }
}

export function partiesOf({ owner, consumer }: OfferView): string[] {
  return [owner, consumer];
}

/** Loads the names of the given addresses. Set `refresh` for up-to-date names where the user decides whether to buy, or whom to admit. */
export async function partyNames(call: Call, addresses: readonly string[], { refresh = false } = {}): Promise<PartyNames> {
  return new PartyNames(await call('person.confirmed', { addresses: [...new Set(addresses)], refresh }), await call('person.names', {}));
}
