/** Brings each paid period of a subscription into the home, and from there into the buyer's folder. */
import { existsSync } from 'node:fs';
import { isAppError } from '../../../base/app-error.ts';
import type { Said } from '../../../base/sentence.ts';
import { limitsOf, objectionTo, purchaseRules, type Standing } from '../../../sharing/listings/buyer-rules.ts';
import type { FeedBooks, PaidPeriod } from '../../../sharing/listings/feed-books.ts';
import { passingErrors } from '../../../sharing/service-ports.ts';
import { type Member, progressOf } from '../member.ts';
import { collect, hasPassed } from '../orders/by-rule.ts';
import type { Caller } from '../progress.ts';
import { boughtNamed } from '../trade/buying.ts';
import { writeDeliveries } from '../trade/delivery-folder.ts';
import { feedOffer } from './bookkeeper.ts';
import type { SubscriptionRecord } from './record.ts';

const { B1, B4 } = purchaseRules;

export class Collector {
  /** Why the data of a paid offer could not be fetched. The next start of the program tries again. */
  readonly failures = new Map<string, Said>();
  readonly #member: Member;
  #books: FeedBooks | undefined;
  /** How many of the books' payments have been looked at. */
  #seen = 0;
  #last = 0;
  /** The payments whose data has passed its check. */
  #passed: PaidPeriod[] = [];
  /** How many of them the table at `path` has got, and how many deliveries it held then. */
  #written = { path: '', count: 0, held: 0 };

  constructor(member: Member) {
    this.#member = member;
  }

  isBehind(books: FeedBooks, into: string | null): boolean {
    return books !== this.#books || this.#seen < books.payments.length || (into !== null && this.#written.count < this.#passed.length);
  }

  /** Looks at the payments that are new. `isStopped` leaves those of later subscriptions alone. */
  async collect(standing: Standing, isStopped: boolean, caller: Caller): Promise<void> {
    const { books, subscribed } = standing;
    const { last } = limitsOf(standing);
    if (books !== this.#books || last > this.#last) {
      [this.#books, this.#seen, this.#passed, this.#last] = [books, 0, [], last];
      this.#written = { path: '', count: 0, held: 0 };
    }
    for (; this.#seen < books.payments.length; this.#seen++) {
      caller.signal.throwIfAborted();
      const paid = books.payments[this.#seen] as PaidPeriod;
      const isCovered = !isStopped && paid.period >= subscribed.first && paid.period <= last;
      if ((paid.subscriptionId === subscribed.subscriptionId || isCovered) && (await this.#fetch(paid, caller))) this.#passed.push(paid);
    }
  }

  /** Writes what the table at `path` lacks. With `isThorough`, it compares all deliveries and not only the new ones. */
  async write(standing: Standing, { listing }: SubscriptionRecord, path: string, caller: Caller, isThorough = false): Promise<void> {
    const { participant } = this.#member;
    const options = { signal: caller.signal, onProgress: progressOf('copy', caller.onProgress) };
    const write = async (payments: readonly PaidPeriod[]) => {
      const paid = await this.#fitForTable(payments, standing);
      const held = await writeDeliveries(participant, path, { listingId: listing.listingId, columns: listing.columns, paid }, options);
      return { held, given: paid.length };
    };
    const before = path === this.#written.path && !isThorough ? this.#written : { count: 0, held: 0 };
    const count = this.#passed.length;
    if (before === this.#written && before.count === count) return;
    const fresh = await write(this.#passed.slice(before.count));
    // A table that has lost deliveries was deleted or replaced.
    const { held } = fresh.held < before.held + fresh.given ? await write(this.#passed) : fresh;
    this.#written = { path, count, held };
  }

  async #fetch({ offerId }: PaidPeriod, caller: Caller): Promise<boolean> {
    if (this.failures.has(offerId)) return hasPassed(await boughtNamed(this.#member.participant, offerId));
    try {
      return await collect(this.#member, offerId, caller);
    } catch (error) {
      // One delivery that is lost for good must not hold up the later ones.
      if (!isAppError(error) || passingErrors.includes(error.code) || error.code.startsWith('DISK_')) throw error;
      this.failures.set(offerId, error.sentences.what);
      return false;
    }
  }

  /** Leaves out deleted data, and offers that the user has bought by hand against the rules. */
  #fitForTable(payments: readonly PaidPeriod[], standing: Standing): Promise<PaidPeriod[]> {
    const { participant } = this.#member;
    return participant.index.read((tables) =>
      payments.filter(({ offerId, subscriptionId }) => {
        const offer = existsSync(participant.receivedFolder(offerId)) ? tables.offer(BigInt(offerId)) : undefined;
        return offer !== undefined && objectionTo(feedOffer(offer, subscriptionId), standing, { B1, B4 }) === null;
      }),
    );
  }
}
