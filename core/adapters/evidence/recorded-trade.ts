/** Gives the pure checks of evidence their cryptography and the contracts' ABIs. Saving and verifying both run these checks. */
import type { Evidence } from '../../sharing/evidence/document.ts';
import { checkTrade, type RecordedTrade } from '../../sharing/evidence/trade.ts';
import { checkTransactions } from '../../sharing/evidence/transactions.ts';
import type { Network } from '../../sharing/network-file.ts';
import { loadVerifier } from '../chain/load-verifier.ts';
import { marketCodec } from '../chain/trade-calls.ts';
import { loadPoseidon } from '../proving/poseidon.ts';

/** @throws VerificationError, AppError `EVIDENCE_OTHER_NETWORK` */
export async function readRecordedTrade({ chain, readings }: Evidence, network: Network): Promise<RecordedTrade> {
  const { chainId, genesisHash } = network.chain;
  const verifier = genesisHash === null ? null : await loadVerifier({ chainId, genesisHash });
  return checkTrade(checkTransactions(chain, network, verifier), readings, { network, codec: marketCodec, hash: await loadPoseidon() });
}
