/**
 * Sends a proposal to the operator's own authority, which then asks the other authorities to approve the proposal.
 * The proposal either founds a network or changes a network's list of authorities.
 */
import { Wallet } from 'ethers';
import { providerOf } from '../../../adapters/chain/connect.ts';
import { encodeCall } from '../../../adapters/chain/contract-calls.ts';
import { sendAndWait } from '../../../adapters/chain/ethers-transaction-sender.ts';
import { systemRandom } from '../../../adapters/system/system-random.ts';
import { AppError } from '../../../base/app-error.ts';
import { type Hex, toHex } from '../../../base/bytes.ts';
import { listed, say } from '../../../base/sentence.ts';
import { approvalsMissing } from '../../../sharing/authorities/approvals.ts';
import { type Proposal, proposalCode, termsId, termsOf } from '../../../sharing/authorities/changes/document.ts';
import { type ChangeProgress, changeProgressSchema } from '../../../sharing/authorities/changes/progress.ts';
import { ownAuthority } from '../../operator/own-authority.ts';

interface ChangeOrder {
  /** The folder of the operator's company or network. */
  readonly home: string;
  readonly keys: { readonly decisionKey: Hex; readonly treasuryKey: Hex };
  readonly proposal: Proposal;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Approves a proposal, and returns once the change is final. Safe to repeat.
 * In the result, `faulty` lists the companies that sent an invalid answer.
 * @throws AppError `AUTHORITIES_WAITING`, `CHANGE_*`, `CHAIN_*`, `SERVICE_*`
 */
export async function runChange({ home, keys, proposal, signal }: ChangeOrder): Promise<{ parameters: Hex; faulty: string[] }> {
  const { connection, signer } = await ownAuthority(home, keys.decisionKey);
  let run = toHex(systemRandom.bytes(16));
  for (;;) {
    const request = { method: 'POST', path: '/v3/change-proposals', value: { version: 3, run, proposal }, signer, signal, isSlow: true };
    const { progress } = await connection.requestJson(request, changeProgressSchema);
    if (progress.kind === 'final') return { parameters: progress.parameters, faulty: progress.faulty };
    if (progress.kind === 'failed') throw new AppError(progress.code, progress);
    if (progress.kind === 'waiting') throw waitingFor(progress.missing, proposal);
    if (progress.kind === 'signed') {
      await send(proposal, progress, keys.treasuryKey);
      run = toHex(systemRandom.bytes(16));
    }
  }
}

async function send(proposal: Proposal, { call, signatures }: Extract<ChangeProgress, { kind: 'signed' }>, key: Hex): Promise<void> {
  const { network, contract } = termsOf(proposal);
  const provider = providerOf(network);
  try {
    const data = encodeCall('authorities', 'make', [call, signatures]);
    await sendAndWait(provider, new Wallet(key, provider), { to: contract, data }, network.chain.confirmations);
  } finally {
    provider.destroy();
  }
}

function waitingFor(missing: readonly string[], proposal: Proposal): AppError {
  const comparisonCode = proposalCode(proposal);
  const { code, sentences, data } = approvalsMissing(missing, termsId(termsOf(proposal)));
  const remedy = listed([sentences.remedy, say`Tell them the code ${comparisonCode}, for example by phone.`], ' ');
  return new AppError(code, { ...sentences, remedy }, { data: { ...data, comparisonCode } });
}
