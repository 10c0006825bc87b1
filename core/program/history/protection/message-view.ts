/**
 * Explains how a period was protected that came through a channel. It has no trade of its own, so the steps that need one are shown as
 * skipped, and point to the trade that gave the maker its key.
 */

import { say } from '../../../base/sentence.ts';
import { compareWithSignedRoot } from '../../../features/subscriptions/purchases/stored-messages.ts';
import type { ArchivedMessage } from '../../../platform/home/archive-messages.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import type { ResponseOf } from '../../../platform/operations/table.ts';
import { onlySigned } from '../../../trade/operations/purchases.ts';
import type { CheckResult, ProtectionView } from '../../operations/protection.ts';
import { valueDetail } from './step.ts';
import { sealLimit, stepView } from './view.ts';

export function describeMessageProtection({ network }: LocalHome, { keyOfferId, owner, root }: ArchivedMessage): ProtectionView {
  return {
    side: 'consumer',
    isOnlySigned: true,
    words: null,
    provesEveryReading: false,
    hasValidators: network.chain.genesisHash !== null,
    hasEvidence: false,
    isOffline: false,
    parties: [
      { id: 'owner', title: say`Owner`, sees: say`Has the readings` },
      { id: 'contract', title: say`Contract on the blockchain`, sees: say`Sees nothing of this period` },
      { id: 'storage', title: say`Storage nodes`, sees: say`See only encrypted data` },
      { id: 'authorities', title: say`Operator`, sees: say`Issues keys, but cannot open the seal` },
      { id: 'buyer', title: say`Buyer`, sees: say`Has the readings` },
    ],
    steps: [
      stepView('encryption', say`Encryption`, say`Key from an earlier trade`, {
        state: 'done',
        summary: say`The owner signed this period, and encrypted it with a key that you got in an earlier trade.`,
        details: [valueDetail(say`Trade of the key`, keyOfferId)],
      }),
      stepView('record', say`Record`, say`Signed commitment`, {
        state: 'skipped',
        summary: say`The blockchain records the trade of the key, but no single period.`,
      }),
      stepView('proof', say`Proof`, say`Zero-knowledge proof (Groth16)`, {
        state: 'skipped',
        summary: say`No proof covers the readings of this period.`,
      }),
      stepView('decryption', say`Decryption`, say`Owner's signature`, {
        state: 'done',
        summary: say`This computer decrypted the period, and checked that it is exactly what the owner signed.`,
        details: [valueDetail(say`Owner`, owner), valueDetail(say`Signed fingerprint`, BigInt(root))],
      }),
    ],
    limits: [
      onlySigned,
      say`A signature cannot show that readings are genuine, or when they were made.`,
      say`The storage nodes see when a period is sent and its approximate size, and can withhold it.`,
      sealLimit,
    ],
  };
}

const verdicts = {
  'not-checked': say`The data is not on this computer.`,
  passed: say`This computer hashed every reading again, and the result equals what the owner signed.`,
  failed: say`Do not rely on this data. The files on this computer differ from what the owner signed. Restore a backup, and check the disk.`,
};

/** Checks the data again. The results name no proof, because there is none that could pass or fail. */
export async function checkMessageAgain(
  openHome: LocalHome,
  message: ArchivedMessage,
  signal: AbortSignal,
): Promise<ResponseOf<'protection.check'>> {
  const checks = message.bytes === 0 ? [] : [await compareWithSignedRoot(openHome, message, signal)];
  const compared = checks.every(({ holds }) => holds) ? 'passed' : 'failed';
  const outcome: CheckResult['outcome'] = checks.length === 0 ? 'not-checked' : compared;
  return { isOnlySigned: true, checks, results: [{ subject: 'data', outcome, text: verdicts[outcome] }] };
}
