/**
 * The first stage of verifying an evidence file, with which an auditor checks a trade offline. For each of the trade's five transactions,
 * this file finds out who signed it, and checks that the validators made its block final. Trust starts at the genesis hash in the auditor's
 * network file (the signed description of the network), and follows each change of the validators from there. trade.ts is the second stage.
 */
import { Transaction } from 'ethers/transaction';
import { isAppError } from '../../../base/app-error.ts';
import { fromHex, type Hex, toHex } from '../../../base/bytes.ts';
import { tryParseJson } from '../../../base/json.ts';
import { say } from '../../../base/sentence.ts';
import { decodeHeader } from '../../../ledger/block.ts';
import { type BlockId, type ChainVerifier, decodeUntrusted, rbftCertificate, VerificationError } from '../../../ledger/chain-verifier.ts';
import { type GenesisDocument, genesisHash, parseGenesisDocument } from '../../../ledger/genesis.ts';
import { includedItem } from '../../../ledger/merkle-patricia-trie.ts';
import { ethereumReceiptLogs, type Log } from '../../../ledger/receipt.ts';
import { epochAfter, type LedgerEpoch } from '../../../ledger/system-transactions.ts';
import type { Network } from '../../../platform/rules/network/network-file.ts';
import {
  type CertifiedStep,
  type CertifiedTransaction,
  canonicalJson,
  type Evidence,
  mapSteps,
  type OwnChainEvidence,
  type Steps,
} from './document.ts';
import { evidenceOfOtherNetwork } from './refusals.ts';

/** A block with a valid certificate, and the logs that one of its transactions has emitted. */
export interface BlockInclusion extends BlockId {
  /** The transaction's position in the block. */
  readonly index: number;
  readonly atSeconds: number;
  /** How many of the validators' groups have signed the block. */
  readonly signedGroups: number;
  readonly groups: number;
  readonly logs: readonly Log[];
}

export interface CheckedTransaction {
  readonly hash: Hex;
  readonly sender: Hex;
  readonly to: Hex;
  readonly data: Hex;
  /** Null on an external chain, where the evidence cannot show that the transaction was ever sent. */
  readonly block: BlockInclusion | null;
}

export interface CheckedChain {
  readonly steps: Steps<CheckedTransaction>;
  /** The transactions that are said to record the trade's quality tests as proved. */
  readonly testRecords: readonly BlockInclusion[];
}

/**
 * Checks the signature and the block of each transaction.
 * `verifier` is null if the network uses an external chain, whose blocks cannot be checked.
 * @throws VerificationError, AppError `EVIDENCE_OTHER_NETWORK`
 */
export function checkTransactions({ chain, quality }: Evidence, network: Network, verifier: ChainVerifier | null): CheckedChain {
  // The auditor's network file, not the evidence, decides whether the blocks need certificates (the validators' signatures).
  // Otherwise a forger would simply omit the certificates.
  if (chain.kind === 'external' && verifier === null)
    return { steps: mapSteps(chain.steps, (raw) => ({ ...signedCall(raw, network), block: null })), testRecords: [] };
  if (chain.kind === 'external' || verifier === null || genesisHash(genesisIn(chain)) !== network.chain.genesisHash)
    throw evidenceOfOtherNetwork(network.name);
  const { steps, testRecords } = checkCertificates(chain, quality?.records ?? [], verifier, network.checkpoint);
  return {
    steps: mapSteps(steps, ({ transaction, block }) => ({ ...signedCall(toHex(transaction), network), block })),
    testRecords: testRecords.map(({ block }) => block),
  };
}

/** Checks that each step and each record of a test is in a block that the validators of its time have certified. @throws VerificationError */
export function checkCertificates(
  chain: OwnChainEvidence,
  records: readonly CertifiedStep[],
  verifier: ChainVerifier,
  checkpoint?: BlockId,
) {
  const genesis = verifier.genesis(genesisIn(chain));
  const epochs = [genesis.epoch];
  const epochEnds: BlockId[] = [genesis];
  for (const change of chain.validatorChanges) {
    const { header, hash, transaction } = certify(change, epochs, verifier);
    const next = epochAfter({ header, transactions: [transaction] });
    if (next?.number !== epochs.length) throw new VerificationError(say`block ${header.height} is not the next change of the validators`);
    epochs.push(next);
    epochEnds.push({ height: header.height, hash });
  }
  // The checkpoint is a block that the network file names. Later steps must descend from it, because validators that were replaced there
  // still have their keys, and could sign a history in which they were never replaced.
  const passesCheckpoint = epochEnds.some(({ height, hash }) => height === checkpoint?.height && hash === checkpoint.hash);

  const checkStep = (step: CertifiedStep) => {
    const { header, hash, transaction, votes, committee } = certify(step, epochs, verifier);
    const { height } = header;
    if (checkpoint !== undefined && height >= checkpoint.height && !passesCheckpoint && hash !== checkpoint.hash)
      throw new VerificationError(say`block ${height} does not follow the checkpoint in your network file`);
    const receipt = includedItem(fromHex(header.receiptsRoot), step.index, step.receiptProof.map(fromHex), verifier.keccak256);
    if (receipt === null) throw new VerificationError(say`the receipts of block ${height} do not match its header`);
    const logs = decodeUntrusted(() => ethereumReceiptLogs(receipt));
    const block = {
      height,
      hash,
      index: step.index,
      atSeconds: header.timestampSeconds,
      signedGroups: votes.groups.length,
      groups: committee.groups,
      logs,
    };
    return { transaction, block };
  };
  return { steps: mapSteps(chain.steps, checkStep), testRecords: records.map(checkStep) };
}

/** The last second of the year 9999. */
const SECONDS_MAX = 253_402_300_799;

function certify(entry: CertifiedTransaction, epochs: readonly LedgerEpoch[], verifier: ChainVerifier) {
  const header = decodeUntrusted(() => decodeHeader(fromHex(entry.header)));
  const { height } = header;
  const epoch = epochs[header.epoch];
  const lastHeight = epochs[header.epoch + 1]?.startHeight ?? height;
  if (epoch === undefined || height > lastHeight || header.timestampSeconds > SECONDS_MAX)
    throw new VerificationError(say`block ${height} is not part of the verified chain`);
  const certified = verifier.certify(epoch, header, { kind: rbftCertificate, votes: fromHex(entry.votes) });
  const transaction = includedItem(fromHex(header.transactionsRoot), entry.index, entry.transactionProof.map(fromHex), verifier.keccak256);
  if (transaction === null) throw new VerificationError(say`block ${height} does not hold the reported transaction`);
  return { ...certified, header, transaction };
}

function genesisIn(chain: OwnChainEvidence): GenesisDocument {
  try {
    const genesis = parseGenesisDocument(tryParseJson(chain.genesis));
    // Require the exact canonical text. Otherwise the file could hold extra fields, which parsing drops and the hash does not cover.
    if (canonicalJson(genesis) === chain.genesis) return genesis;
  } catch (error) {
    if (!isAppError(error)) throw error;
  }
  throw new VerificationError(say`the genesis document is malformed`);
}

function signedCall(raw: Hex, network: Network): Omit<CheckedTransaction, 'block'> {
  const { hash, from, to, data, chainId } = decodeTransaction(raw);
  if (hash === null || from === null || to === null) throw malformedTransaction();
  if (chainId !== BigInt(network.chain.chainId)) throw evidenceOfOtherNetwork(network.name);
  return { hash: hash as Hex, sender: from.toLowerCase() as Hex, to: to.toLowerCase() as Hex, data: data as Hex };
}

function decodeTransaction(raw: Hex) {
  try {
    // Reading `from` recovers the sender, which can throw too.
    const { hash, from, to, data, chainId } = Transaction.from(raw);
    return { hash, from, to, data, chainId };
  } catch {
    throw malformedTransaction();
  }
}

const malformedTransaction = () => new VerificationError(say`a transaction is malformed or unsigned`);
