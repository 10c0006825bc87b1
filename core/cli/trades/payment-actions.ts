/**
 * Implements the commands for a trade's money. `vouchsafe offer earnings` and `purchase spending` sum up a member's paid trades, and differ
 * only in `side`. `offer revoke|claim|expire` and `purchase refund` end a trade.
 */

import { isFree, roundedCoins } from '../../base/coins.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import type { Progress } from '../../platform/member/work/progress.ts';
import { periodText, type RoleName } from '../../platform/operations/shapes.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import type { OfferView } from '../../trade/operations/offers.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { argumentInvalid, offerIdArgument } from '../input/arguments.ts';
import { addEntries, addResult, formatSeconds, print } from '../output/output.ts';
import { partiesOf, partyNames } from '../output/party-names.ts';
import { offerFields, partyNameFields, purchaseFields } from './trade-fields.ts';

const withCoinUnit = (amount: string) => `${amount} ${amount === '1' ? 'coin' : 'coins'}`;
const trades = (count: number) => `${count} paid ${count === 1 ? 'trade' : 'trades'}`;

/** Shows the sum of each month and year, or the paid trades of `period`. */
export function showPayments(side: RoleName, period: string | undefined, options: HomeOptions): Promise<void> {
  if (period !== undefined && !periodText.safeParse(period).success) throw argumentInvalid('write a month as 2026-03, or a year as 2026');
  return withMember(options, (call) => (period === undefined ? printSums(call, side) : printStatement(call, side, period)));
}

async function printSums(call: Call, side: RoleName): Promise<void> {
  const sums = await call('offer.earnings', { side });
  addEntries('offer earnings', sums);
  if (sums.length === 0) print('No paid trade yet.');
  for (const { period, count, wei } of sums) print(`${period.padEnd(7)}  ${withCoinUnit(roundedCoins(wei))}, ${trades(count)}`);
}

async function printStatement(call: Call, side: RoleName, period: string): Promise<void> {
  const { items, total, wei } = await call('offer.payments', { side, period });
  const parties = items.flatMap(({ offer }) => partiesOf(offer));
  const names = await partyNames(call, parties);
  const entries = items.toReversed().map(({ atSeconds, offer }) => {
    const { offerId, datasetId, owner, consumer: buyer, datasetName, words } = offer;
    const subject = datasetName ?? words?.title ?? `dataset ${datasetId}`;
    print(
      `${formatSeconds(atSeconds)}  ${isFree(offer.price) ? 'free' : withCoinUnit(roundedCoins(offer.price))}  ${subject}`,
      `  offer ${offerId}, ${side === 'owner' ? `buyer ${buyer}` : `owner ${owner}`}, ${names.label(side === 'owner' ? buyer : owner)}`,
    );
    return { ...offer, ...partyNameFields(offer, names), atSeconds };
  });
  addEntries('offer earnings', entries);
  print(`${period}: ${withCoinUnit(roundedCoins(wei))}, ${trades(total)}`);
}

/** Ends a trade, or settles its money. */
export function takeStep(step: RequestOf<'offer.step'>['step'], offer: string, options: HomeOptions): Promise<void> {
  return withMember(options, async (call) => {
    const onProgress = ({ note }: Progress) => {
      const trade = note?.trade as OfferView | undefined;
      if (trade === undefined) return;
      if (step === 'refund') addResult('purchase refund', purchaseFields(trade));
      else addResult('offer claim', offerFields(trade));
    };
    const { blockNumber } = await call('offer.step', { offerId: String(offerIdArgument(offer)), step }, { onProgress });
    addResult('offer revoke', { block: blockNumber, ...(step === 'revoke' && { revoked: true }) });
    print(`${step}: final in block ${blockNumber}`);
  });
}
