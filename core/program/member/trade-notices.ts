/**
 * Notifies the user of new offers, sales and payments, and of new requests that match the user's data. Each event is reported once.
 * The events come from the index, the local database of the blockchain.
 */

import type { Hex } from '../../base/bytes.ts';
import { isFree } from '../../base/coins.ts';
import { isPast } from '../../base/durations.ts';
import { listed, type Sentence, say } from '../../base/sentence.ts';
import { privateLabel } from '../../features/listings/partners/partner-names.ts';
import type { Order } from '../../features/listings/rules/order.ts';
import { isOwn, type MemberContext, type Notice, timeNow } from '../../platform/member/work/member-context.ts';
import type { RoleName } from '../../platform/operations/shapes.ts';
import { isEarlierMarket } from '../../platform/rules/authorities/split.ts';
import type { ChainChanges } from '../../platform/rules/chain/chain-index.ts';
import type { TradeOffer } from '../../platform/rules/market/market.ts';
import { loadPublishedRequest } from '../../trade/market/requests/published-requests.ts';
import { bestMatch } from '../../trade/owner/open-requests.ts';
import { pricedOffer } from '../history/trades/own-trades.ts';
import { roleNames } from '../identity/roles.ts';

/** The texts of the notifications. Each key is the user's role in the trade (owner or consumer), followed by the trade's state. */
const noticeTexts: Readonly<Record<string, readonly [title: Sentence, body: Sentence]>> = {
  'consumer open': [say`An offer arrived`, say`The offer's proof was checked. You can buy the data.`],
  'consumer at-fault': [
    say`You got your money back`,
    say`The data did not match what the owner recorded. You also got the owner's deposit.`,
  ],
  'consumer no-verdict': [say`You got your money back`, say`Nobody confirmed or checked the data in time.`],
  'owner sold': [say`Your data was bought`, say`You are paid once the data is checked. You need not be online.`],
  'owner paid': [say`You were paid`, say`The price and your deposit are in your balance.`],
  'owner at-fault': [
    say`A sale ended without payment`,
    say`The data did not match what you recorded. The buyer got the price back, and also received your deposit.`,
  ],
  'owner no-verdict': [say`A sale ended without payment`, say`Nobody confirmed or checked the data in time. You have your deposit back.`],
};

/** For free data, these replace the texts that mention money. */
const freeTexts: typeof noticeTexts = {
  ...noticeTexts,
  'owner sold': [say`Your data was accepted`, say`It is free. You need not be online.`],
  'owner paid': [say`Your data was delivered`, say`It was free.`],
  'owner at-fault': [say`A delivery failed`, say`The data did not match its record.`],
  'owner no-verdict': [say`A delivery failed`, say`Nobody confirmed or checked the data in time.`],
  'consumer at-fault': [say`A delivery failed`, say`The data did not match its record.`],
  'consumer no-verdict': [say`A delivery failed`, say`Nobody confirmed or checked the data in time.`],
};

/**
 * Returns the order in a request, or null if there is none. An order is a request to buy one specific listing.
 * Its parser is loaded only if the request's description may hold one.
 */
async function orderOf({ openHome }: MemberContext, requestId: Hex): Promise<Order | null> {
  const description = await openHome.trade.requestDescription(requestId);
  return description.includes('"for"') ? (await import('../../features/listings/rules/order.ts')).orderIn(description) : null;
}

/**
 * Whether an offer's change needs no notification here. Orders and subscriptions notify their buyer themselves.
 * For their trades, the data's owner is notified only of a failure, or of the payment for a listed dataset.
 */
async function needsNoNotice(member: MemberContext, { requestId, owner, state }: TradeOffer): Promise<boolean> {
  const order = await orderOf(member, requestId);
  if (order === null) return false;
  const isNews = state === 'at-fault' || state === 'no-verdict' || (state === 'paid' && order.subscription === undefined);
  return !isOwn(member, owner) || !isNews;
}

/** Finds the notices in the events of new blocks. */
export class Notices {
  readonly #notify: (notice: Notice) => void;
  /** The changes that no poll has seen yet. Undefined before the first poll. */
  #changes: ChainChanges[] | undefined;
  /** The last known states of trades. An event does not always change the state. */
  readonly #states = new Map<string, string>();

  constructor(notify: (notice: Notice) => void) {
    this.#notify = notify;
  }

  /** Sends notices for the changes since the last poll. The first poll sends none, because its events may be months old. */
  async poll(member: MemberContext): Promise<void> {
    const { index } = member.openHome;
    const changes = this.#changes?.splice(0);
    if (changes === undefined) {
      this.#changes = [];
      index.onChange((more) => this.#changes?.push(more));
      return;
    }
    // The index has just caught up, so these reads need no call to the chain.
    await index.reading(() => this.#inspect(member, changes), { orOld: true, freshMs: Number.POSITIVE_INFINITY });
  }

  async #inspect(member: MemberContext, changes: readonly ChainChanges[]): Promise<void> {
    const { pseudonyms, applied } = member.openHome;
    const own = changes.filter(({ accounts }) => pseudonyms.some(({ address }) => accounts.has(address))).flatMap(({ events }) => events);

    for (const offerId of new Set(own.flatMap(({ contract, fields }) => (contract === 'tradeMarket' && fields.offerId) || []))) {
      const offer = await pricedOffer(member.openHome, BigInt(offerId));
      if (offer === null || (await needsNoNotice(member, offer))) continue;
      const texts = isFree(offer.price) ? freeTexts : noticeTexts;
      const labelOf = (address: Hex) => privateLabel(member.openHome, address);
      if (isOwn(member, offer.owner)) this.#noteState('owner', offerId, offer.state, texts, await labelOf(offer.buyer));
      else if (isOwn(member, offer.buyer)) this.#noteState('consumer', offerId, offer.state, texts, await labelOf(offer.owner));
    }

    if (!roleNames(applied.roles).includes('owner')) return;
    for (const { contract, event, fields } of changes.flatMap(({ events }) => events))
      if (contract === 'tradeMarket' && event === 'Published') await this.#noteRequest(member, fields.requestId as Hex);
  }

  #noteState(side: RoleName, offerId: string, state: string, texts = noticeTexts, other: Sentence | null = null): void {
    const message = this.#states.get(`${side} ${offerId}`) === state ? undefined : texts[`${side} ${state}`];
    this.#states.set(`${side} ${offerId}`, state);
    if (message === undefined) return;
    const [title, body] = message;
    this.#notify({ about: { kind: 'offer', id: offerId, side }, title: other === null ? title : listed([title, other], ': '), body });
  }

  async #noteRequest(member: MemberContext, requestId: Hex): Promise<void> {
    if (await orderOf(member, requestId)) return;
    const known = await loadPublishedRequest(member, requestId);
    if (known === undefined || isEarlierMarket(member.openHome.network, known.request.market)) return;
    const match = isPast(known.request.deadline, await timeNow(member)) ? null : await bestMatch(member, known);
    if (match === null) return;
    this.#notify({
      about: { kind: 'requirement', id: requestId, side: 'owner' },
      title: say`A new request matches your data`,
      body: say`A buyer asks for data like "${match.datasetName}".`,
    });
  }
}
