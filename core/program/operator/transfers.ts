/**
 * Sends coins from the operator's own account.
 * Invariant: a transfer is stored before it is sent, and stays stored until the operator has its outcome, so repeating an interrupted
 * command never pays twice. The usual `Outbox` for transactions is unsuitable here.
 * It could finish the transfer during another step, and would then treat the repeated command as a new payment.
 */
import { z } from 'zod';
import type { Hex } from '../../base/bytes.ts';
import { hexOfLength, hexUpTo } from '../../base/hex-shapes.ts';
import { transactionFailed } from '../../platform/chain/transactions/ethers-transaction-sender.ts';
import { REPLACEMENTS_MAX, type Replacing, type SignedTransaction, type TransactionFate } from '../../platform/rules/chain/chain.ts';
import { type Documents, documentFamily, hasDocument, type StoredDocument } from '../../platform/rules/documents/documents.ts';

export const transferSchema = z.strictObject({
  raw: hexUpTo(1024),
  hash: hexOfLength(32),
  from: hexOfLength(20),
  nonce: z.int().min(0),
  earlier: z.array(hexOfLength(32)).readonly().exactOptional(),
});
const transferDocument = documentFamily('transfer-', transferSchema);
const sentDocument = documentFamily('transfers-to-', z.strictObject({ version: z.literal(1), hashes: z.array(hexOfLength(32)) }));

export interface TransferPorts {
  readonly documents: Documents;
  sign(to: Hex, wei: bigint): Promise<SignedTransaction>;
  /** Sends a transfer and waits for its end. If the fee must be raised, passes the new version to `store` first. */
  deliver(transfer: SignedTransaction, signal: AbortSignal | undefined, store: Replacing['store']): Promise<TransactionFate>;
}

/** Returns the part of a document's name that identifies a payment by its recipient and amount. */
export const paymentName = (to: Hex, wei: bigint): string => `${to.slice(2).toLowerCase()}-${wei.toString(36)}`;
const documentOf = (to: Hex, wei: bigint) => transferDocument(paymentName(to, wei));

export const hasTransfer = (documents: Documents, to: Hex, wei: bigint): Promise<boolean> => hasDocument(documents, documentOf(to, wei));

/** Returns the hashes of the finished transfers to an account. */
export async function transfersTo(documents: Documents, to: Hex): Promise<readonly Hex[]> {
  return (await documents.load(sentDocument(to.toLowerCase())))?.hashes ?? [];
}

/** Records a finished transfer. Safe to repeat. */
export async function recordTransfer(documents: Documents, to: Hex, hash: Hex): Promise<void> {
  const hashes = new Set([...(await transfersTo(documents, to)), hash]);
  await documents.save(sentDocument(to.toLowerCase()), { version: 1, hashes: [...hashes] });
}

/** Finishes an interrupted transfer of this amount to this account. Returns false if there is none, or if it had no effect. */
export async function resumeTransfer(ports: TransferPorts, to: Hex, wei: bigint): Promise<boolean> {
  const stored = await ports.documents.load(documentOf(to, wei));
  return stored !== undefined && (await settle(ports, documentOf(to, wei), stored)).kind === 'final';
}

/** Sends a new transfer. Call {@link resumeTransfer} first. @throws AppError `CHAIN_*` */
export async function sendTransfer(ports: TransferPorts, to: Hex, wei: bigint): Promise<void> {
  for (let attempt = 0; ; attempt++) {
    const { kind } = await settle(ports, documentOf(to, wei), await ports.sign(to, wei));
    if (kind === 'final') return;
    if (kind === 'reverted' || attempt === REPLACEMENTS_MAX) throw transactionFailed(kind);
  }
}

async function settle(
  { documents, deliver }: TransferPorts,
  document: StoredDocument<typeof transferSchema>,
  transfer: SignedTransaction,
): Promise<TransactionFate> {
  const store = (version: SignedTransaction) => documents.save(document, version);
  await store(transfer);
  const fate = await deliver(transfer, undefined, store);
  await documents.remove(document);
  return fate;
}
