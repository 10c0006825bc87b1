/**
 * Writes the second half of the report that shows a user how a trade was protected. It covers the steps after the buyer accepts the offer:
 * re-encryption (the storage nodes convert the data's key for the buyer), decryption and payment. Each step gets a state, a summary and
 * details, based only on `TradeFacts`, the trade's records from the blockchain and from this computer. offer-steps.ts covers the earlier
 * steps.
 */

import { isFree, roundedCoins } from '../../../base/coins.ts';
import { listed, type Sentence, say, verbatim } from '../../../base/sentence.ts';
import { saleStates } from '../../../platform/rules/market/market.ts';
import type { TradeFacts } from './facts.ts';
import { type Detail, notRecorded, type StepReport, textDetail, whyUnread } from './step.ts';

export function describeReEncryption(facts: TradeFacts): StepReport {
  return { ...reportKeyDelivery(facts), details: [...describePromises(facts), ...describeFragments(facts)] };
}

function reportKeyDelivery(facts: TradeFacts): StepReport {
  const { offer, events, keyDelivery } = facts;
  if (keyDelivery?.by === 'proxies')
    return {
      state: 'done',
      summary: say`The storage nodes converted the encrypted key for the buyer, without seeing the key or the data.`,
    };
  if (keyDelivery?.by === 'authorities')
    return {
      state: 'skipped',
      summary: say`The storage nodes did not deliver a usable key, so the buyer got this dataset's key from the operator instead.`,
    };
  if (events.bought === undefined && !hasArrived(facts)) return notRecorded(facts);
  if (isReceiving(facts) && offer.workState !== 'opened')
    return { state: 'waiting', summary: say`This computer has not received the key yet.` };
  const summary = hasArrived(facts)
    ? say`This purchase dates from an older version, which did not record how the key arrived.`
    : say`The purchase allowed the storage nodes to convert the encrypted key for the buyer. Only the receiving computer sees which of them did.`;
  return { state: 'unknown', summary };
}

function describePromises(facts: TradeFacts): Detail[] {
  const { market, events, promisedBy } = facts;
  if (market === undefined || events.verified === undefined) return [];
  return [
    textDetail(
      say`Method`,
      say`The owner split a re-encryption key among the storage nodes. Each storage node uses its piece to compute a fragment of the key that the buyer needs, and proves that the fragment is correct.`,
    ),
    textDetail(say`Fragments needed`, say`${market.threshold} of ${market.proxies.length}`),
    textDetail(say`Promised to deliver`, promisedBy === null ? whyUnread(facts) : nameNodes(facts, promisedBy)),
  ];
}

function describeFragments(facts: TradeFacts): Detail[] {
  const { verified = [], faulty = [] } = facts.keyDelivery ?? {};
  const details: Detail[] = [];
  if (verified.length > 0) details.push(textDetail(say`Fragments verified`, nameNodes(facts, verified)));
  if (faulty.length > 0) details.push(textDetail(say`Fragments refused`, nameNodes(facts, faulty)));
  return details;
}

/** Names storage nodes by their number in the trade's market, and by their company if the network file has it. */
function nameNodes({ market, network }: TradeFacts, indexes: readonly number[]): Sentence {
  const names = indexes.map((index) => {
    const proxy = market?.proxies[index - 1];
    const company = proxy && network.nodes?.find(({ storage }) => storage.includes(proxy.signingKey));
    const name = say`storage node ${index}`;
    return company === undefined ? name : say`${name} (${company.name})`;
  });
  return listed(names, ', ');
}

/** Whether this computer has decrypted the data and found that it matches its record. The buyer may have deleted the data since. */
function hasArrived({ offer }: TradeFacts): boolean {
  return offer.side === 'consumer' && offer.record?.received === true;
}

function isReceiving({ offer }: TradeFacts): boolean {
  const isBought = offer.chainState === 'sold' || offer.chainState === 'paid';
  return isBought && ['found', 'fetched', 'bought', 'opened'].includes(offer.workState ?? '');
}

const unrecordedReason = say`The blockchain does not record the reason. Check the trade on this computer to see whether the data fails a quality test.`;

export function describeDecryption(facts: TradeFacts): StepReport {
  const { offer, events, paidBy } = facts;
  const reason = offer.record?.reason;
  if (reason) {
    const summary = say`The buyer's program refused the delivery, because it is not what the owner recorded and offered.`;
    return { state: 'failed', summary, details: [textDetail(say`Reason`, verbatim(reason))] };
  }
  if (offer.outcome === 'at-fault')
    return {
      state: 'failed',
      summary: say`The operator examined the delivery, and found that it is not what the owner recorded and offered.`,
      details: facts.tests === null ? [] : [textDetail(say`Reason`, unrecordedReason)],
    };
  if (hasArrived(facts)) {
    const summary = say`The buyer decrypted the data on its own computer, and found that it is exactly the recorded data.`;
    const method = say`The buyer's program computed the root again from every reading. One changed reading would have given another root.`;
    return { state: 'done', summary, details: [textDetail(say`Method`, method)] };
  }
  if (events.bought === undefined) return notRecorded(facts);
  if (isReceiving(facts)) return { state: 'waiting', summary: say`This computer has not decrypted the data yet.` };
  if (paidBy === 'buyer')
    return {
      state: 'done',
      summary: say`The buyer confirmed the delivery, which Vouchsafe does only after it has decrypted and checked the data.`,
    };
  return { state: 'unknown', summary: say`This computer has no record that the buyer decrypted and accepted the data.` };
}

export function describePayment(facts: TradeFacts): StepReport {
  const { offer, events, paidBy } = facts;
  const { bought, ended } = events;
  if (bought === undefined && ended === undefined) return notRecorded(facts);
  if (bought === undefined)
    return { state: 'skipped', summary: say`The offer ended without being accepted, so it cost the buyer nothing.`, event: ended };

  const details = [textDetail(say`Accepted by the buyer`, say`${new Date(1000 * bought.block.seconds)}, in block ${bought.block.number}`)];
  if (!isFree(offer.price)) details.push(textDetail(say`Price in coins`, say`${{ decimal: roundedCoins(offer.price) }}`));
  if (ended === undefined) {
    const summary = isFree(offer.price)
      ? say`The data is free, and the contract waits for the buyer's confirmation.`
      : say`The contract holds the price until the sale has ended, and all members can see the amount.`;
    return { state: 'waiting', summary, event: bought, details };
  }
  const isPaid = saleStates[Number(ended.args.state)] === 'paid';
  if (!isPaid) return { state: 'skipped', summary: describeRefund(facts), event: ended, details };
  if (paidBy === null) details.push(textDetail(say`Who ended the trade`, whyUnread(facts)));
  return { state: 'done', summary: describePaid(facts), event: ended, details };
}

function describePaid({ offer, paidBy, hasComplaint }: TradeFacts): Sentence {
  if (paidBy === 'judge' && offer.sealed)
    return say`The buyer did not confirm, so the operator closed this free trade without checking the sealed data.`;
  if (paidBy === 'judge')
    return hasComplaint
      ? say`The buyer complained, but the operator decided for the owner.`
      : say`The buyer did not confirm, so the operator decided for the owner. The operator checks the data only if the buyer complains.`;
  if (isFree(offer.price)) return say`The data was free, so the contract only recorded the end of the trade, which all members can see.`;
  return paidBy === 'buyer'
    ? say`The contract held the price until the buyer confirmed, and then paid the owner, as all members can see.`
    : say`The contract paid the locked price to the owner, as all members can see.`;
}

function describeRefund({ offer }: TradeFacts): Sentence {
  if (isFree(offer.price)) return say`This free trade ended without a confirmed delivery.`;
  if (offer.outcome === 'at-fault') return say`The owner was at fault, so the contract gave the buyer the price and the owner's deposit.`;
  if (offer.outcome === 'no-verdict')
    return say`Nobody confirmed or judged the delivery in time, so the contract returned the price and the deposit.`;
  return say`The sale was not completed, so the contract returned the price to the buyer.`;
}
