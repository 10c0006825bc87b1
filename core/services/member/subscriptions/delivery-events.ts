/** Tells the host of each delivery. `vouchsafe run` writes these events to its log (docs/manual/scripts.md). */
import { english } from '../../../base/sentence.ts';
import type { Standing } from '../../../sharing/listings/buyer-rules.ts';
import { periodRange } from '../../../sharing/listings/periods.ts';
import type { Member, MemberEvents } from '../member.ts';
import { whyAbsent } from '../orders/by-rule.ts';
import type { Contents } from './contents.ts';
import type { SubscriptionRecord } from './record.ts';

type Arrival = Pick<MemberEvents['delivery'], 'offerId' | 'period' | 'files'>;

export class DeliveryEvents {
  isLatestRounded = false;
  readonly #member: Member;
  readonly #contents: Contents;
  readonly #waiting: Arrival[] = [];
  /** How many of the books' payments are no news. */
  #seen: number | undefined;

  constructor(member: Member, contents: Contents) {
    this.#member = member;
    this.#contents = contents;
  }

  /** Call this before a purchase. */
  begin({ books }: Standing): void {
    this.#seen ??= books.payments.length;
  }

  /** Notes a delivery that has been written to the table. */
  add(arrival: Arrival): void {
    this.#waiting.push(arrival);
  }

  /** Without a table, a delivery counts when it is paid. */
  async send({ books, subscribed }: Standing, { subscriptionId, listing, into }: SubscriptionRecord): Promise<void> {
    const { host, participant } = this.#member;
    const { listingId, title } = listing;
    const paid = books.payments.slice(this.#seen ?? books.payments.length).filter((payment) => payment.subscriptionId === subscriptionId);
    this.#seen = books.payments.length;
    if (into === null)
      for (const { offerId, period } of paid)
        if ((await whyAbsent(participant, offerId)) === null) this.add({ offerId, period, files: [] });
    while (this.#waiting.length > 0) {
      const { offerId, period, files } = this.#waiting.shift() as Arrival;
      const { rows, rounding } = await this.#contents.outline(offerId);
      const { fromMs, toMs } = periodRange(subscribed.cadence, period);
      const start = new Date(fromMs).toISOString();
      const end = new Date(toMs).toISOString();
      this.isLatestRounded = rounding.length > 0;
      host.notify('delivery', {
        subscriptionId,
        listingId,
        title,
        offerId,
        period,
        start,
        end,
        rows,
        rounding: rounding.map(english),
        into,
        files,
      });
    }
  }
}
