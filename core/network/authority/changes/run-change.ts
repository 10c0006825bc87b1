/**
 * Sends a proposal to the operator's own authority (the company's key service), which then asks the other companies' authorities to approve
 * it. The proposal either founds a network or changes a network's list of authorities.
 */
import { Wallet } from 'ethers';
import { AppError } from '../../../base/app-error.ts';
import { type Hex, toHex } from '../../../base/bytes.ts';
import { listed, say } from '../../../base/sentence.ts';
import { providerOf } from '../../../platform/chain/connection/connect.ts';
import type { ChainProvider } from '../../../platform/chain/connection/ethers-provider.ts';
import { encodeCall } from '../../../platform/chain/contracts/contract-calls.ts';
import { sendAndWait } from '../../../platform/chain/transactions/ethers-transaction-sender.ts';
import { approvalsMissing } from '../../../platform/rules/authorities/approvals.ts';
import { systemRandom } from '../../../platform/system/system-random.ts';
import { beginWait } from '../../../platform/system/waits.ts';
import { ownAuthority } from '../../company/own-authority.ts';
import { type Proposal, proposalCode, termsId, termsOf } from '../../rules/changes/document.ts';
import { type ChangeProgress, changeProgressSchema } from '../../rules/changes/progress.ts';

type FinalChange = Omit<Extract<ChangeProgress, { kind: 'final' }>, 'kind'>;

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
export async function runChange({ home, keys, proposal, signal }: ChangeOrder): Promise<FinalChange> {
  const { connection, signer } = await ownAuthority(home, keys.decisionKey);
  let run = toHex(systemRandom.bytes(16));
  const propose = async () => {
    const request = { method: 'POST', path: '/v3/change-proposals', value: { version: 3, run, proposal }, signer, signal, isSlow: true };
    const { progress } = await connection.requestJson(request, changeProgressSchema);
    if (progress.kind === 'signed') run = toHex(systemRandom.bytes(16));
    return progress;
  };
  const provider = providerOf(termsOf(proposal).network);
  return completeChange(proposal, propose, provider, keys.treasuryKey).finally(() => provider.destroy());
}

/** Calls `propose` until the change is final. In a founding, the account of `senderKey` sends the signed call to the chain. */
export async function completeChange(
  proposal: Proposal,
  propose: (proposal: Proposal) => Promise<ChangeProgress>,
  provider: ChainProvider,
  senderKey: Hex,
): Promise<FinalChange> {
  const { network, contract } = termsOf(proposal);
  using _wait = beginWait('the authorities to complete the change');
  for (;;) {
    const progress = await propose(proposal);
    if (progress.kind === 'final') return { parameters: progress.parameters, faulty: progress.faulty };
    if (progress.kind === 'failed') throw new AppError(progress.code, progress);
    if (progress.kind === 'waiting') throw waitingFor(progress.missing, proposal);
    if (progress.kind === 'signed') {
      const data = encodeCall('authorities', 'make', [progress.call, progress.signatures]);
      await sendAndWait(provider, new Wallet(senderKey, provider), { to: contract, data }, network.chain.confirmations);
    }
  }
}

function waitingFor(missing: readonly string[], proposal: Proposal): AppError {
  const comparisonCode = proposalCode(proposal);
  const { code, sentences, data } = approvalsMissing(missing, termsId(termsOf(proposal)));
  const remedy = listed([sentences.remedy, say`Tell them the code ${comparisonCode}, for example by phone.`], ' ');
  return new AppError(code, { ...sentences, remedy }, { data: { ...data, comparisonCode } });
}
