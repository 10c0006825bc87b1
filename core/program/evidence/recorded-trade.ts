/**
 * Checks the transactions in an evidence file, which lets an auditor verify a trade offline, and returns the trade that they record.
 * The checks themselves do no input or output, so this file loads their cryptography and the contracts' ABIs.
 * It runs both when evidence is saved and when it is verified.
 */

import { marketCodec } from '../../platform/chain/contracts/trade-calls.ts';
import { loadVerifier } from '../../platform/chain/validators/load-verifier.ts';
import { loadPoseidon } from '../../platform/proving/poseidon.ts';
import type { Network } from '../../platform/rules/network/network-file.ts';
import type { Evidence } from './rules/document.ts';
import { checkTrade, type RecordedTrade } from './rules/trade.ts';
import { checkTransactions } from './rules/transactions.ts';

/** @throws VerificationError, AppError `EVIDENCE_OTHER_NETWORK` */
export async function readRecordedTrade(evidence: Evidence, network: Network): Promise<RecordedTrade> {
  const { chainId, genesisHash } = network.chain;
  const verifier = genesisHash === null ? null : await loadVerifier({ chainId, genesisHash });
  return checkTrade(checkTransactions(evidence, network, verifier), evidence, { network, codec: marketCodec, hash: await loadPoseidon() });
}
