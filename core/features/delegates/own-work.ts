/**
 * Pays a delegate's surplus to the payout address that its member has chosen. A delegate is a second home that trades for a member on an
 * unattended computer, and this code runs there. The delegate keeps only the amount that it needs for trading, its working balance.
 */

import { assert } from '../../base/assert.ts';
import type { Hex } from '../../base/bytes.ts';
import { ALLOWANCE_WEI } from '../../base/coins.ts';
import { least, most } from '../../platform/chain/transactions/fees.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import type { ReadingHome } from '../../platform/member/home/ports.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import { delegateMutex, totalBalance } from './maintenance.ts';
import { feeReserve, Payments } from './payments.ts';

/** A payment is made only if it is worth this many times its fee. */
const FEES_IN_PAYMENT = 20n;

/** Returns the number and the sum of the prices that an account has received (`to`) or paid (`from`). */
export function pricesOf({ index }: ReadingHome, side: 'to' | 'from', address: Hex): Promise<{ count: number; wei: bigint }> {
  return index.read((tables) => tables.prices(side, address));
}

/**
 * Pays the earnings above the working balance to the payout address. Returns whether it paid.
 * Coins from the member are never passed on, so the member can raise the working balance without telling the delegate.
 */
export function payOutEarnings(openHome: OpenHome, signal: AbortSignal): Promise<boolean> {
  return delegateMutex(openHome, async () => {
    const { account } = openHome.keysOf(0);
    const payments = new Payments(openHome, 'earnings');
    const passed = await payments.settle(account, signal);
    const earnings = (await pricesOf(openHome, 'to', account.address)).wei - passed;
    return earnings > 0n && paySurplus(openHome, payments, earnings, signal);
  });
}

/** Stores a new working balance in a delegate's home, and pays all that it holds above that amount to the payout address. */
export function keepOnly({ openHome, closing, changed }: MemberContext, workingBalance: bigint): Promise<void> {
  return delegateMutex(openHome, async () => {
    await openHome.membership.setWorkingBalance(workingBalance);
    const { account } = openHome.keysOf(0);
    const payments = new Payments(openHome, 'surplus');
    await payments.settle(account, closing);
    if (await paySurplus(openHome, payments, await totalBalance(openHome, account.address), closing)) changed('identity');
  });
}

async function paySurplus(openHome: OpenHome, payments: Payments, weiMax: bigint, signal: AbortSignal): Promise<boolean> {
  const { delegate } = openHome;
  assert(delegate !== undefined, 'only a delegate has a working balance of its own');
  const { account } = openHome.keysOf(0);
  const reserve = await feeReserve(openHome);
  // The delegate always keeps at least the allowance, a small amount that each account gets only once, because it needs those coins to
  // share data for free.
  const floor = most(BigInt(delegate.workingBalance), ALLOWANCE_WEI) + reserve;
  const due = async () => least(weiMax, (await totalBalance(openHome, account.address)) - floor);
  const wanted = await due();
  if (wanted <= FEES_IN_PAYMENT * reserve) return false;

  // A balance on the markets cannot pay transaction fees, so we withdraw it to the account before a large payment.
  if ((await openHome.coins(account.address)) < 2n * wanted && (await openHome.credit(account.address)) > 0n)
    await openHome.withdraw(account, account.address);
  const wei = await due();
  if (wei > 0n) await payments.pay(account, delegate.payout, wei, signal);
  return wei > 0n;
}
