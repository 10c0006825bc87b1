/** The false answers that a node can give without any keys. */
import { toQuantity } from 'ethers';
import { fromHex, type Hex, toHex } from '../../../core/base/bytes.ts';
import { Decoder } from '../../../core/base/codec.ts';
import { type Block, decodeBlock, encodeBlock } from '../../../core/ledger/block.ts';
import { decodeReceipts, encodeReceipts, type Receipt } from '../../../core/ledger/receipt.ts';
import { changing, type Lie, together, without } from './lying-node.ts';

export interface Batch {
  readonly blocks: readonly { readonly block: Hex; readonly receipts: Hex }[];
}

export interface StateProof {
  readonly nodes: readonly Hex[];
  readonly codes: readonly Hex[];
}

const heightOf = (block: Hex) => decodeBlock(fromHex(block)).header.height;
export const receiptsIn = (encoded: Hex) => decodeReceipts(new Decoder(fromHex(encoded)));

export const withoutProofs = without('vouchsafe_provenCall');

/** Changes the receipts in batches of blocks. */
export function changingReceipts(change: (receipt: Receipt, height: number) => Receipt): Lie {
  const changed = ({ block, receipts }: Batch['blocks'][number]) => receiptsIn(receipts).map((receipt) => change(receipt, heightOf(block)));
  return changing<Batch>('vouchsafe_blocks', (batch) => ({
    ...batch,
    blocks: batch.blocks.map((stored) => ({ ...stored, receipts: toHex(encodeReceipts(changed(stored))) })),
  }));
}

/** Changes blocks, and keeps their certificates. */
export function changingBlocks(change: (block: Block) => Block): Lie {
  const changed = (holder: { readonly block?: Hex }) =>
    holder.block === undefined ? holder : { ...holder, block: toHex(encodeBlock(change(decodeBlock(fromHex(holder.block))))) };
  return together(
    changing('vouchsafe_head', changed),
    changing('vouchsafe_certifiedBlock', changed),
    changing<Batch>('vouchsafe_blocks', (batch) => ({ ...batch, blocks: batch.blocks.map(changed) })),
  );
}

export function skippingBlock(height: number): Lie {
  return together(
    changing<Batch>('vouchsafe_blocks', (batch) => ({ ...batch, blocks: batch.blocks.filter(({ block }) => heightOf(block) !== height) })),
    (call, ask) => ask(call.method === 'vouchsafe_certifiedBlock' && call.params[0] === height ? { ...call, params: [height + 1] } : call),
  );
}

/** A negative position counts from the end of the proof. */
export function missingTrieNode(position: number): Lie {
  return changing<StateProof>('vouchsafe_provenCall', (proof) => ({ ...proof, nodes: proof.nodes.toSpliced(position, 1) }));
}

/** This EVM code returns 1,024 zero bytes. */
const RETURN_ZEROS = '0x6104006000f3';
export const otherCode = changing<StateProof>('vouchsafe_provenCall', (proof) => ({
  ...proof,
  codes: proof.codes.map(() => RETURN_ZEROS),
}));

export const droppedEvents = changingReceipts((receipt) => ({ ...receipt, logs: [] }));

export const hiddenReceipts = together(
  changing('eth_getTransactionReceipt', () => null),
  changing('eth_getTransactionByHash', () => null),
);

export const failedReceipts = changing<object>('eth_getTransactionReceipt', (receipt) => ({ ...receipt, status: '0x0' }));

/** Drops each transaction, and reports it as a success in the newest block. */
export const inventedReceipts: Lie = async (call, ask) => {
  if (call.method === 'eth_sendRawTransaction') return `0x${'00'.repeat(32)}`;
  if (call.method !== 'eth_getTransactionReceipt') return ask(call);
  const [other] = (await ask({ method: 'eth_getBlockReceipts', params: ['latest'] })) as object[];
  return { ...other, transactionHash: call.params[0], status: '0x1' };
};

export const hugeHeight = together(
  changingBlocks((block) => ({ ...block, header: { ...block.header, height: 2 ** 48 } })),
  changing('eth_blockNumber', () => toQuantity(2 ** 48)),
);

export const lowGasEstimates = changing('eth_estimateGas', () => toQuantity(20_000));
