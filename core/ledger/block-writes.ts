/** Builds the store entries for a final block: the block, its certificate, its receipts, and the index entries for looking them up. */
import { encodeAs } from '../base/binary-format.ts';
import { concatBytes, type Hex, toBigEndian } from '../base/bytes.ts';
import { type BlockCertificate, encodeBlock, encodeCertificate } from './block.ts';
import {
  blockKey,
  certificateKey,
  epochKey,
  heightKey,
  logKey,
  pendingKey,
  receiptsKey,
  type StoreWrite,
  transactionKey,
} from './ledger-store.ts';
import { topicWrites } from './log-index.ts';
import type { ExecutedBlock } from './ordering.ts';
import { encodeReceipts } from './receipt.ts';
import { epochAfter, ledgerEpochFormat } from './system-transactions.ts';

export interface StorableBlock extends Pick<ExecutedBlock, 'hash' | 'block' | 'receipts'> {
  readonly transactions: readonly { readonly hash: Hex }[];
}

/**
 * Returns the writes that save a final block in the store. Do not use this function for the genesis block.
 * The writes also remove the block's transactions from the journal of pending transactions.
 */
export function blockWrites(storable: StorableBlock, certificate: BlockCertificate): StoreWrite[] {
  const encoded = { block: encodeBlock(storable.block), certificate: encodeCertificate(certificate) };
  const removals = storable.transactions.map(({ hash }) => ({ key: pendingKey(hash), value: null }));
  return [...encodedBlockWrites(storable, encoded), ...removals];
}

/** Like {@link blockWrites}, for a block that is already encoded. These writes do not remove any pending transactions. */
export function encodedBlockWrites(
  { hash, block, transactions, receipts }: StorableBlock,
  encoded: { readonly block: Uint8Array; readonly certificate: Uint8Array },
): StoreWrite[] {
  const { height } = block.header;
  const heightBytes = toBigEndian(BigInt(height), 8);
  const writes: StoreWrite[] = [
    { key: blockKey(height), value: encoded.block },
    { key: receiptsKey(height), value: encodeReceipts(receipts) },
    { key: certificateKey(height), value: encoded.certificate },
    { key: heightKey(hash), value: heightBytes },
  ];
  for (const [index, transaction] of transactions.entries()) {
    writes.push({ key: transactionKey(transaction.hash), value: concatBytes(heightBytes, toBigEndian(BigInt(index), 2)) });
  }
  const addresses = new Set(receipts.flatMap(({ logs }) => logs.map(({ address }) => address)));
  for (const address of addresses) writes.push({ key: logKey(address, height), value: new Uint8Array(0) });
  const next = epochAfter(block);
  if (next !== null) writes.push({ key: epochKey(next.number), value: encodeAs(ledgerEpochFormat, next) });
  return [...writes, ...topicWrites(height, receipts)];
}
