/**
 * Shuts down a delegate, a separate installation that trades unattended for a member. This revokes the delegate's blockchain account, ends
 * its trades, and returns its coins. It runs in the member's own program, which can derive the delegate's keys, so it works even if the
 * delegate's computer is lost or stolen. Each step reads the chain first, so the whole procedure is safe to repeat.
 */

import { fallBackTo, isAppError } from '../../base/app-error.ts';
import type { ChainAccount } from '../../crypto/key-derivation.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import type { ReadingHome, TradingHome } from '../../platform/member/home/ports.ts';
import { type DelegateRecord, saveDelegate } from '../../platform/member/membership/delegate-records.ts';
import { submitOrAcceptDone } from '../../platform/rules/workflows/workflow.ts';
import { topUpsOf } from './maintenance.ts';
import { feeReserve } from './payments.ts';

/** While trades are running, the delegate keeps enough coins for this many transaction fees. It needs them to settle and to withdraw. */
const RESERVED_FEE_COUNT = 50n;

/** Revokes the delegate, ends its trades and returns its coins. The delegate stays `ending` while one of its trades is running. */
export async function endDelegate(openHome: OpenHome, known: DelegateRecord, signal: AbortSignal): Promise<void> {
  const { documents } = openHome;
  const record = known.state === 'ending' ? known : await saveDelegate(documents, { ...known, state: 'ending' });
  const { account } = openHome.delegateKeys(record.number);
  // Run each step even if an earlier one fails.
  // The coins must come back while the authorities are unreachable, and a thief with the delegate's keys can block its transactions.
  const failures: unknown[] = [];
  const attempt = (step: () => Promise<unknown>) =>
    step().catch((error: unknown) => {
      if (!isAppError(error)) throw error;
      failures.push(error);
    });

  await attempt(() => revoke(openHome, record, signal));
  await attempt(() => topUpsOf(openHome, record.number).settle(openHome.keysOf(record.pseudonymIndex).account, signal));
  await attempt(() => endTrades(openHome, account, signal));

  // Check for running trades before the withdrawal, because a trade that ends after it leaves a new balance to withdraw.
  const isTrading = (await runningOffers(openHome, account)).length > 0;
  await attempt(async () => {
    if ((await openHome.credit(account.address)) > 0n) await openHome.withdraw(account, record.payout);
  });
  await attempt(async () => {
    const reserve = (await feeReserve(openHome)) * (isTrading || failures.length > 0 ? RESERVED_FEE_COUNT : 1n);
    const value = (await openHome.coins(account.address)) - reserve;
    if (value > reserve)
      await openHome.outbox.performAgain(`empty-delegate-${record.number}`, account, { method: 'transfer', to: record.payout, value });
  });

  if (failures.length > 0) throw failures[0];
  if (!isTrading) await saveDelegate(documents, { ...record, state: 'ended' });
}

async function revoke(openHome: OpenHome, { number, address, pseudonymIndex }: DelegateRecord, signal: AbortSignal): Promise<void> {
  const { chain, pkg, membership, outbox } = openHome;
  const isDone = async () => (await chain.entity(address))?.revoked !== false;
  if (await isDone()) return;
  const signature = await pkg.revocation(await membership.ownApplication(), openHome.delegateKeys(number));
  const call = { contract: 'entityRegistry', method: 'revoke(address,bytes)', arguments: [address, signature] } as const;
  await submitOrAcceptDone(isDone, () =>
    outbox.perform(`revoke-delegate-${number}`, openHome.keysOf(pseudonymIndex).account, call, signal),
  );
}

/** Lists the offers in which coins of the account are locked. */
async function runningOffers({ index }: ReadingHome, { address }: ChainAccount) {
  const { items } = await index.offers({ parties: [address], states: ['open', 'sold'] });
  return items.filter(({ state, owner }) => state === 'sold' || owner === address);
}

/**
 * Closes the requests, takes back the open offers, and settles the offers that are overdue.
 * A sold offer that is not overdue stays until its buyer confirms it, or the network's judges decide.
 */
async function endTrades(openHome: TradingHome, account: ChainAccount, signal: AbortSignal): Promise<void> {
  const { index, outbox, trade } = openHome;
  if (openHome.network.markets.length === 0) return;
  const now = await trade.timeSeconds();
  // A rejection means that the other party or the deadline came first. The next round reads the new state.
  const ignoreRejection = fallBackTo(undefined, 'CHAIN_TRANSACTION_REJECTED');

  for (const { requestId, market } of (await index.requests({ buyers: [account.address], openAt: now + 1n })).items) {
    const call = { contract: 'tradeMarket', address: market, method: 'close', arguments: [requestId] } as const;
    await outbox.perform(`close-${requestId.slice(2)}`, account, call, signal).catch(ignoreRejection);
  }
  for (const { offerId, market, state, dueAt } of await runningOffers(openHome, account)) {
    signal.throwIfAborted();
    if (state === 'sold' && now <= dueAt) continue;
    const call = { contract: 'tradeMarket', address: market, method: now > dueAt ? 'settle' : 'takeBack', arguments: [offerId] } as const;
    await outbox.performAgain(`expire-${offerId}`, account, call).catch(ignoreRejection);
  }
}
