/** The steps of a purchase that an order or a subscription takes by itself. Each runs as a job of the agenda. */

import { finalNonce } from '../../../../adapters/chain/final-nonce.ts';
import { hasReceived } from '../../../../adapters/datasets/received-files.ts';
import { AppError, isAppError } from '../../../../base/app-error.ts';
import type { Hex } from '../../../../base/bytes.ts';
import { type LocalizedText, say } from '../../../../base/sentence.ts';
import type { Guard } from '../../../../sharing/outbox.ts';
import type { SealedFor } from '../../../../sharing/seal/purpose.ts';
import { isServed } from '../../../../sharing/trade/market.ts';
import { type BoughtWork, type BuyingRule, boughtDocument } from '../../../../sharing/trade/purchase-workflow.ts';
import type { ReadingHome } from '../../home/ports.ts';
import type { Member } from '../../work/member.ts';
import type { Caller } from '../../work/progress.ts';
import { isKept } from '../purchases/lost-payments.ts';
import { loadPurchase } from '../purchases/purchases.ts';
import { isReceivedFor } from '../purchases/sealed-purchase.ts';

/** Returns a guard for signing. It calls `refusal` only once the index has every earlier transaction of the account (rule B9). */
export function signingGuard(
  { participant }: Member,
  account: Hex,
  signal: AbortSignal,
  refusal: () => Promise<LocalizedText | null>,
): Guard {
  return async () => {
    const nonce = await finalNonce(participant.index, account, signal);
    const what = await refusal();
    if (what === null) return nonce;
    throw new AppError('RULE_OBJECTS', { what, consequence: 'Nothing was sent.', remedy: 'You need not do anything.' });
  };
}

/** Rethrows any error but a guard's refusal. A refusal means that the chain has changed, so the next round decides again. */
export function ignoreRefusal(error: unknown): void {
  if (!isAppError(error, 'RULE_OBJECTS')) throw error;
}

/** Receives and checks a purchase, and confirms it if it passes. Buys only with a `rule`. */
export function runPurchase({ agenda }: Member, offerId: string, caller: Caller, rule?: BuyingRule): Promise<void> {
  // `isCommand` makes the agenda throw every error, and drop a failed job unless money is locked.
  return agenda.attend({ kind: 'purchase', id: offerId }, { ...caller, isCommand: true, rule }, { confirm: true });
}

/** Whether the data of a purchase has arrived and passed its check. */
export function hasPassedCheck(work: BoughtWork | undefined): boolean {
  return work?.state === 'received' || (work?.state === 'ended' && work.received);
}

/** Whether the storage nodes still serve the data of a purchase. */
export async function isStillServed({ trade }: ReadingHome, offerId: string): Promise<boolean> {
  const offer = await trade.offer(BigInt(offerId));
  return offer !== null && isServed(offer, await trade.timeSeconds());
}

/** Receives a paid purchase that this home lacks: another computer bought it, or the judges have overruled the check here (rule B12). */
export async function fetchPaid(member: Member, offerId: string, caller: Caller): Promise<void> {
  const { participant } = member;
  const stored = () => loadPurchase(participant, offerId);
  if (hasPassedCheck(await stored()) || !(await isStillServed(participant, offerId))) return;
  await member.throttles.purchases(caller.signal, async () => {
    await saveUsedNonces(member, offerId, caller.signal);
    if ((await stored())?.state === 'refused') await runPurchase(member, offerId, caller);
    const work = await stored();
    // Removing only the record restarts the purchase. Its other documents, such as the owner's name at payment, must stay.
    if (work?.state === 'ended' && !work.received) await participant.documents.remove(boughtDocument(offerId));
    await runPurchase(member, offerId, caller);
  });
}

/** Records the nonces that another computer has used. After a restore of the network, this home must use them up too (rule L4). */
async function saveUsedNonces({ participant: { index, trade, memory } }: Member, offerId: string, signal: AbortSignal): Promise<void> {
  const offer = (await index.provider.follower?.requiresProofs()) ? await trade.offer(BigInt(offerId)) : null;
  if (offer === null) return;
  const next = await finalNonce(index, offer.buyer, signal);
  await memory.relyOn(await index.catchUp(), { from: offer.buyer, nonce: next - 1 });
}

export const notFromOwner = say`The data fails its check: the owner has not sealed it for this share, or it is damaged. It is not used.`;

/**
 * Returns why the home lacks the checked data of a paid or kept purchase, or null if it has the data.
 * A forged chain can show any earlier purchase as a delivery, so every use of sealed data checks `sealedFor` here.
 */
export async function whyAbsent(participant: ReadingHome, offerId: string, sealedFor: SealedFor | null): Promise<LocalizedText | null> {
  const work = await loadPurchase(participant, offerId);
  // A purchase that is repeated after a restore starts its record again, but the earlier data stays usable.
  if (hasPassedCheck(work) || (await isKept(participant, offerId))) {
    if (!hasReceived(participant, offerId)) return say`The data of this purchase is deleted from this computer.`;
    return sealedFor === null || (await isReceivedFor(participant, offerId, sealedFor)) ? null : notFromOwner;
  }
  if (work?.state === 'ended') return sealedFor ? notFromOwner : say`The judges found the data correct, but it fails its check here.`;
  return (await participant.index.reading(() => isStillServed(participant, offerId)))
    ? say`The data is not on this computer.`
    : say`The data is not on this computer, and the storage nodes keep it for only 30 days. A backup may still have it.`;
}
