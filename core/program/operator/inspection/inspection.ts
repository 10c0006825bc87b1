/**
 * Lets an operator inspect a network's blockchain: the status of its validators, its throughput, and the content of its blocks.
 * Blocks are verified against the genesis document, which lists the first validators. The inspection needs no private key.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Transaction } from 'ethers';
import { AppError } from '../../../base/app-error.ts';
import { type Hex, toHex } from '../../../base/bytes.ts';
import { type GenesisDocument, genesisBlock, genesisHash } from '../../../ledger/genesis.ts';
import { mergePaces } from '../../../ledger/pace.ts';
import type { Receipt } from '../../../ledger/receipt.ts';
import { genesisOf } from '../../../network/validator/creation.ts';
import { askAll, askFirst } from '../../../platform/http/connection/several-hosts.ts';
import { readGenesisFile } from '../../../platform/ledger/genesis-file.ts';
import { blockUnknown, signersOfBlocks, type VerifiedBlock, verifyBlock } from '../../../platform/network-file/block-verification.ts';
import { type LocalValidator, surveyNetwork, validatorAt } from '../../../platform/network-file/validator-survey.ts';
import { chainNodesOf, type Network } from '../../../platform/rules/network/network-file.ts';
import { describeCall, type TransactionCall } from './calls.ts';

/** Timeout for fetching the parts of a block. */
const blockResponseMs = 10_000;

interface InspectedTransaction extends TransactionCall {
  readonly hash: Hex;
  readonly succeeded: boolean;
  readonly gasUsed: number;
  readonly logs: number;
  readonly from: Hex;
  /** Null for a contract deployment. */
  readonly to: Hex | null;
}

/**
 * Reads the genesis document from the company's folder `home`.
 * A company that runs no validator may lack the file, and then fetches the document from a validator.
 */
export function genesisIn(home: string, network: Network): Promise<GenesisDocument> {
  const file = join(home, 'genesis.json');
  return existsSync(file) ? readGenesisFile(file) : genesisOf(network);
}

export function inspectNetwork(network: Network, document: GenesisDocument) {
  const members = document.validators.map((group) => group.map(({ key }) => key as Hex));

  /**
   * Fetches and verifies a block.
   * Asks one validator at a time, because verifying a block from a former list of validators needs many headers.
   */
  async function verify(height: number, urls = chainNodesOf(network)): Promise<VerifiedBlock> {
    const url = await findValidatorWithBlock(height, urls, network);
    try {
      const { blocks } = validatorAt(network, url, undefined, blockResponseMs);
      const verified = await verifyBlock(document, blocks, height, network.checkpoint);
      if (verified === null) throw blockUnknown(height);
      return verified;
    } catch (error) {
      const others = urls.filter((other) => other !== url);
      if (!(error instanceof AppError) || others.length === 0) throw error;
      // Try the other validators. If they fail too, report the first error, which is the most informative.
      return verify(height, others).catch(() => Promise.reject(error));
    }
  }

  return {
    genesis: document,
    survey: (local: readonly LocalValidator[]) => surveyNetwork(network, members, local),
    /** Returns throughput and latency statistics for the blocks since `fromMs`, or null if no validator answers. */
    async pace(fromMs: number) {
      // A closed network restricts who may read its chain, so there the operator asks only its own company's server.
      const urls = network.closed ? chainNodesOf(network).slice(0, 1) : network.chain.rpcUrls;
      const responses = await askAll(urls, (url, signal) => validatorAt(network, url, signal).pace(fromMs));
      return mergePaces(responses.flatMap((response) => (response.status === 'fulfilled' ? [response.value] : [])));
    },
    /** Returns the keys that have signed each of these blocks. @throws AppError `BLOCK_NOT_VERIFIED`, `BLOCK_UNKNOWN`, `SERVICE_*` */
    async signers(heights: readonly number[]) {
      const url = await findValidatorWithBlock(Math.max(...heights), chainNodesOf(network), network);
      return signersOfBlocks(document, validatorAt(network, url, undefined, blockResponseMs).blocks, heights);
    },
    /**
     * Returns a verified block with its decoded transactions.
     * @throws AppError `BLOCK_NOT_VERIFIED`, `BLOCK_UNKNOWN`, `SERVICE_UNREACHABLE`
     */
    async block(height: number) {
      if (height === 0) return { hash: genesisHash(document), header: genesisBlock(document).header, transactions: [] };
      const { hash, block, receipts } = await verify(height);
      const transactions = block.transactions.map((raw, position) => inspectTransaction(raw, receipts[position] as Receipt, network));
      return { hash, header: block.header, transactions };
    },
    /** Verifies that a block is final, trusting no node. @throws AppError `BLOCK_NOT_VERIFIED`, `BLOCK_UNKNOWN` */
    verify,
  };
}

async function findValidatorWithBlock(height: number, urls: readonly string[], network: Network): Promise<string> {
  const { found, failures } = await askFirst(urls, async (url, signal) => {
    const headers = await validatorAt(network, url, signal, blockResponseMs).blocks.headers(height, height);
    return headers.length === 0 ? null : url;
  });
  if (found !== null) return found;
  // If any validator answered, report that the block is missing. Report a connection error only if no validator answered.
  throw failures.length === urls.length && failures[0] instanceof AppError ? failures[0] : blockUnknown(height);
}

function inspectTransaction(raw: Uint8Array, { succeeded, gasUsed, logs }: Receipt, network: Network): InspectedTransaction {
  const transaction = Transaction.from(toHex(raw));
  const lower = (address: string) => address.toLowerCase() as Hex;
  const to = transaction.to === null ? null : lower(transaction.to);
  return {
    ...describeCall(transaction, network),
    hash: transaction.hash as Hex,
    from: lower(transaction.from as string),
    to,
    succeeded,
    gasUsed: Number(gasUsed),
    logs: logs.length,
  };
}
