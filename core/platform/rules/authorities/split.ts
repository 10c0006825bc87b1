/**
 * A network of version 1 has a single key service (PKG), which also judges disputed sales.
 * It can later be split into several authorities, but the market contracts from before the split keep the old PKG as their only judge.
 * This file holds the rules for those markets (docs/spec/version-1.md, "Splitting a PKG").
 */
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import type { ChainReader } from '../chain/chain-reader.ts';
import type { TradeReader } from '../market/market.ts';
import type { AuthorityCard, Network } from '../network/network-file.ts';

/** Whether the market was deployed before the split. The old PKG is the only judge of such a market. */
export function isEarlierMarket({ markets, earlier }: Network, market: Hex): boolean {
  return markets.slice(0, earlier?.markets ?? 0).some(({ address }) => address === market);
}

/**
 * Refuses a new offer on a market from before the split.
 * The old PKG is the only judge there. If new offers were allowed, the old PKG could buy one, read the data, and award itself a refund.
 * @throws AppError `OFFER_MARKET_CLOSED`
 */
export function requireCurrentJudges(network: Network, market: Hex): void {
  if (!isEarlierMarket(network, market)) return;
  throw new AppError('OFFER_MARKET_CLOSED', {
    what: 'This request cannot get offers any more, because it was published before several companies began to run the network together.',
    consequence: 'Nothing was proved, offered or sent.',
    remedy: 'Ask the buyer to publish the request again.',
  });
}

/**
 * Refuses to remove the old PKG from the authorities while an open sale has the old PKG as its only judge.
 * @throws AppError `CHANGE_SALES_OPEN`
 */
export async function requireJudgeStays(
  network: Network,
  next: readonly AuthorityCard[],
  trade: Pick<TradeReader, 'soldOffers' | 'timeSeconds'>,
  registry: Pick<ChainReader, 'entity'>,
): Promise<void> {
  const isPkg = ({ account }: AuthorityCard) => account === network.earlier?.enrolmentAddress;
  const pkg = network.authorities?.members.find(isPkg);
  if (pkg === undefined || next.some(isPkg)) return;
  let lastDue = 0n;
  // The split deployed a new registry (`EntityRegistry`). Count a sale only if its owner is enrolled there.
  // The old PKG can still enrol fake owners in the old registry. If their sales counted, the old PKG could block its own removal.
  for (const { market, owner, dueAt } of await trade.soldOffers())
    if (isEarlierMarket(network, market) && dueAt > lastDue && (await registry.entity(owner))?.revoked === false) lastDue = dueAt;
  if (lastDue < (await trade.timeSeconds())) return;
  throw new AppError('CHANGE_SALES_OPEN', {
    what: say`${pkg.name} cannot be removed yet, because no other company can check certain sales that are still open. These sales use a market from before the key service was split among several companies.`,
    consequence: 'Nothing was changed.',
    remedy: say`Repeat the change when these sales have ended. The last one ends by ${new Date(Number(lastDue) * 1000)}.`,
  });
}
