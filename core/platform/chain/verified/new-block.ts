/**
 * Proves that our view of the chain is current, by making the validators sign a new block (docs/spec/verified-reads.md, rule R9).
 * We send an empty transfer from a new random account.
 * A block that contains this transfer must have been made afterwards, so the proof depends on no clock.
 */
import { isError, keccak256, Wallet } from 'ethers';
import type { Hex } from '../../../base/bytes.ts';
import type { Random } from '../../../base/ports.ts';
import { AccountKey } from '../../rules/chain/signatures.ts';
import { poll } from '../../system/polling.ts';
import { withTimeout } from '../../system/timeout.ts';
import { isRefusal } from '../connection/chain-failure.ts';
import { verifyBranch } from './branches.ts';
import { halted } from './failures.ts';
import type { Heads } from './heads.ts';
import { claimedBlock, falseReceipt, positionIn, receiptHeight } from './hints.ts';
import type { KnownChain } from './known-chain.ts';
import type { BlockNode, Nodes } from './nodes.ts';

const WAIT_MS_MAX = 10_000;

/** Returns the known chain, whose newest verified block was made during this call. @throws AppError `CHAIN_UNREACHABLE`, `CHAIN_FORKED` */
export async function makeNewBlock(heads: Heads, nodes: Nodes, chainId: number, random: Random): Promise<KnownChain | null> {
  const { chain, verifier } = heads;
  const base = chain.anchor;
  const wallet = new Wallet(new AccountKey(random.bytes(32)));
  const raw = await wallet.signTransaction({ type: 0, chainId, to: wallet.address, gasLimit: 21_000, gasPrice: 0 });
  const hash = keccak256(raw) as Hex;
  const deadline = new AbortController();
  const search = nodes.search(async (node, signal) => {
    const height = await deliver(node, raw, hash, signal);
    const branch = await verifyBranch(verifier, chain, base, node, await claimedBlock(node, height));
    if (positionIn(branch.block, hash, verifier) < 0) throw falseReceipt(height);
    return heads.acceptNew(branch, base);
  }, deadline.signal);
  const outcome = await withTimeout(search, WAIT_MS_MAX, () => halted(undefined)).finally(() => deadline.abort());
  if ('failures' in outcome) throw halted(outcome.failures[0]);
  return outcome.result;
}

/** Sends the transfer, and waits for its receipt. Returns the block height that the node reports, which is not verified yet. */
async function deliver(node: BlockNode, raw: string, hash: Hex, signal: AbortSignal): Promise<number> {
  await node.call('eth_sendRawTransaction', [raw]).catch((error: unknown) => {
    // A node refuses a transfer that it already has from a peer.
    if (!isRefusal(error) && !isError(error, 'NONCE_EXPIRED')) throw error;
  });
  return poll(async () => (await receiptHeight(node, hash)) ?? undefined, {
    everyMs: 20,
    mostMs: 200,
    signal,
    awaited: 'the chain to make a block',
  });
}
