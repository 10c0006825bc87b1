/**
 * The purchase steps that orders and subscriptions run without asking the user: checking the buying rules just before a transaction is
 * signed, receiving the data, and fetching data that is paid but missing from this home (the folder with the member's keys and data).
 * Each purchase runs as a job of the agenda, the member's queue of background jobs.
 */

import { AppError, fallBackTo } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { type LocalizedText, say } from '../../../base/sentence.ts';
import { withChainErrors } from '../../../platform/chain/contracts/contract-events.ts';
import type { ChainIndex } from '../../../platform/chain/index/chain-index.ts';
import { finalStateTag } from '../../../platform/chain/readers/finality.ts';
import { receiptPace } from '../../../platform/chain/transactions/transaction-delivery.ts';
import { archiveOf } from '../../../platform/home/archive.ts';
import type { CallOptions } from '../../../platform/hosting/link.ts';
import type { ReadingHome } from '../../../platform/member/home/ports.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import type { Caller } from '../../../platform/member/work/progress.ts';
import { isServed } from '../../../platform/rules/market/market.ts';
import type { SealedFor } from '../../../platform/rules/market/sealed-payload.ts';
import type { Guard } from '../../../platform/rules/workflows/outbox.ts';
import { poll } from '../../../platform/system/polling.ts';
import { beginWait } from '../../../platform/system/waits.ts';
import { hasReceived } from '../../../platform/tables/received-files.ts';
import { loadPurchase } from '../../../trade/buyer/purchases.ts';
import { type BoughtWork, type BuyingRule, boughtDocument, restarted } from '../../../trade/rules/purchase-workflow.ts';
import { isKept } from '../purchases/lost-payments.ts';
import { isReceivedFor } from '../purchases/sealed-purchase.ts';
import type { Listing } from '../rules/listing.ts';

/**
 * Returns a check to run just before a transaction is signed.
 * The check waits until the local index of the blockchain has all earlier transactions of the account (rule B9), and then calls `refusal`.
 * It throws `RULE_OBJECTS` if `refusal` gives a reason, and otherwise returns the nonce to sign with.
 */
export function signingGuard(
  { openHome }: MemberContext,
  account: Hex,
  signal: AbortSignal,
  refusal: () => Promise<LocalizedText | null>,
): Guard {
  return async () => {
    const nonce = await finalNonce(openHome.index, account, signal);
    const what = await refusal();
    if (what === null) return nonce;
    throw new AppError('RULE_OBJECTS', { what, consequence: 'Nothing was sent.', remedy: 'You need not do anything.' });
  };
}

/**
 * Returns the account's next nonce, once the index holds every transaction with a lower one.
 * A guard's check against the index must see all earlier transactions of the account.
 * The index may hold later transactions of the account too. One of them has then used the nonce, so nothing signed with it takes effect.
 * @throws AppError `CHAIN_UNREACHABLE`
 */
async function finalNonce(index: ChainIndex, account: Hex, signal?: AbortSignal): Promise<number> {
  const { provider, network } = index;
  const read = withChainErrors(async () => {
    const tag = await finalStateTag(provider, network.chain.confirmations);
    if (tag !== 'latest') return { nonce: await provider.getTransactionCount(account, tag), block: tag };
    // Our validators serve only the latest state, so read the nonce before and after the block number.
    // If both reads agree, the nonce belongs to that block.
    const nonce = await provider.getTransactionCount(account, tag);
    const block = await provider.getBlockNumber();
    return nonce === (await provider.getTransactionCount(account, tag)) ? { nonce, block } : undefined;
  });
  using _wait = beginWait('the chain to confirm your latest transactions');
  const { nonce, block } = await poll(read, { ...receiptPace, signal });
  return await poll(async () => ((await index.catchUp()).number >= block ? nonce : undefined), { ...receiptPace, signal });
}

/**
 * Swallows the refusal of a {@link signingGuard}, and rethrows any other error.
 * A refusal means that the chain has changed, so the next round decides again.
 */
export const ignoreRefusal = fallBackTo(undefined, 'RULE_OBJECTS');

/** The agenda throws every error of an automatic purchase, and drops its failed job unless money is locked. */
const automaticOptions: CallOptions = { throwsEveryError: true, decidesAlone: true, skipsBackgroundWork: true };

/**
 * Receives and checks a purchase, and confirms it if it passes.
 * An offer that is still open is bought only if a `rule` is given and allows it.
 */
export function runPurchase({ agenda }: MemberContext, offerId: string, caller: Caller, rule?: BuyingRule): Promise<void> {
  return agenda.attend({ kind: 'purchase', id: offerId }, { ...caller, ...automaticOptions, rule }, { confirm: true });
}

export function hasPassedCheck(work: BoughtWork | undefined): boolean {
  return work?.state === 'received' || (work?.state === 'ended' && work.received);
}

/** Whether the storage nodes still serve the data of a purchase. */
export async function isStillServed({ trade }: ReadingHome, offerId: string): Promise<boolean> {
  const offer = await trade.offer(BigInt(offerId));
  return offer !== null && isServed(offer, await trade.timeSeconds());
}

/**
 * Fetches the data of a paid purchase that this home lacks. This happens if another computer bought it, or if it failed the check here but
 * the judges paid its owner (rule B12).
 */
export async function fetchPaid(member: MemberContext, offerId: string, caller: Caller): Promise<void> {
  const { openHome } = member;
  const stored = () => loadPurchase(openHome, offerId);
  if (hasPassedCheck(await stored()) || !(await isStillServed(openHome, offerId))) return;
  await member.throttles.purchases(caller.signal, async () => {
    await saveUsedNonces(member, offerId, caller.signal);
    if ((await stored())?.state === 'refused') await runPurchase(member, offerId, caller);
    const work = await stored();
    if (work?.state === 'ended' && !work.received) await openHome.documents.save(boughtDocument(offerId), restarted(work));
    await runPurchase(member, offerId, caller);
  });
}

/**
 * Records the transaction nonces that another computer has used for this account.
 * Restoring the network from a backup can make those nonces unused again, and this home must then use them up too (rule L4).
 */
async function saveUsedNonces({ openHome: { index, trade, memory } }: MemberContext, offerId: string, signal: AbortSignal): Promise<void> {
  const offer = index.provider.follower === null ? null : await trade.offer(BigInt(offerId));
  if (offer === null) return;
  const next = await finalNonce(index, offer.buyer, signal);
  await memory.relyOn(await index.catchUp(), { from: offer.buyer, nonce: next - 1 });
}

export const emptiedByCorrection = say`The owner has corrected this period, and it has no rows now.`;

const notFromOwner = say`The data fails its check: the owner has not sealed it for this share, or it is damaged or larger than agreed. It is not used.`;

const failedCheck = say`The data failed its check. If it has a price, Vouchsafe complains to the network's operators, who decide whether you get the price back.`;

/**
 * Returns the message for data that failed its check. For a sealed share it does not mention the judges, because it is free.
 */
export const failedCheckMessage = ({ sealedData }: Pick<Listing, 'sealedData'>) => (sealedData ? notFromOwner : failedCheck);

/**
 * Returns why the home lacks the checked data of a purchase, or null if it has the data. The purchase is either paid or kept (received, but
 * its sale was lost in a restore of the network). For sealed (end-to-end encrypted) data, this also checks that the owner signed it for the
 * listing and period in `sealedFor`, because a forged chain could present any earlier purchase as this delivery.
 */
export async function whyAbsent(openHome: ReadingHome, offerId: string, sealedFor: SealedFor | null): Promise<LocalizedText | null> {
  const message = archiveOf(openHome.home).messages.find(offerId);
  if (message?.datasetId === null) return emptiedByCorrection;
  const work = message === undefined ? await loadPurchase(openHome, offerId) : undefined;
  // A purchase that is repeated after a restore starts its record again, but the earlier data stays usable.
  if (message !== undefined || hasPassedCheck(work) || (await isKept(openHome, offerId))) {
    if (!hasReceived(openHome, offerId)) return say`The data of this purchase is deleted from this computer.`;
    return sealedFor === null || (await isReceivedFor(openHome, offerId, sealedFor)) ? null : notFromOwner;
  }
  if (work?.state === 'ended') return sealedFor ? notFromOwner : say`The owner was paid, but the data fails its check here.`;
  // The chain has no offer for a data message, and the storage nodes do not keep it.
  const offer = await openHome.index.reading(() => openHome.trade.offer(BigInt(offerId)), { freshMs: Infinity });
  return offer === null || (await openHome.index.reading(() => isStillServed(openHome, offerId)))
    ? say`The data is not on this computer.`
    : say`The data is not on this computer, and the storage nodes keep it for only 30 days. A backup may still have it.`;
}
