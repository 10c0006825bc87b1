/**
 * Verifies a trade again on this computer, when the user asks for it.
 * There are two checks: that the offer's zero-knowledge proof is valid, and that the local data still has the hash that its owner recorded
 * on the chain. Further columns and quality tests each add a check of that data.
 * A check that cannot be made, for example offline, is reported as not checked, and never as passed.
 */

import type { Hex } from '../../../base/bytes.ts';
import { listed, type Sentence, say } from '../../../base/sentence.ts';
import { type MemberContext, whileOnline } from '../../../platform/member/work/member-context.ts';
import { type Caller, watchFor } from '../../../platform/member/work/progress.ts';
import type { ResponseOf } from '../../../platform/operations/table.ts';
import { transferOf } from '../../../platform/rules/workflows/watch.ts';
import { type Requirement, SLOTS_MAX } from '../../../proofs/conditions/requirement.ts';
import { snarkjsProof } from '../../../proofs/proof.ts';
import { parseVerifyingKey } from '../../../proofs/verifying-key.ts';
import { datasetDocument } from '../../../trade/rules/datasets/dataset-record.ts';
import { falseColumnWarning } from '../../../trade/rules/failed-tests.ts';
import { describeTests } from '../../evidence/rules/tests.ts';
import type { CheckResult } from '../../operations/protection.ts';
import type { TradeFacts } from './facts.ts';
import { provesEveryReading } from './offer-steps.ts';
import { whyUnread } from './step.ts';
import { failedTestsInHome, falseColumnsInHome, readPromisedOffer, type TradeTests } from './tests.ts';

type Comparisons = ResponseOf<'received.check'>['checks'];
type Verdict = Omit<CheckResult, 'subject'>;

const notChecked = (text: Sentence): Verdict => ({ outcome: 'not-checked', text });

/**
 * Runs the checks. `facts` holds the trade's records from the blockchain and from this computer.
 * `compareReceived` compares a buyer's data with its record.
 */
export async function checkTrade(
  member: MemberContext,
  facts: TradeFacts,
  compareReceived: () => Promise<Comparisons>,
  caller: Caller,
): Promise<ResponseOf<'protection.check'>> {
  const { offer, events, tests } = facts;
  const proof = await verifyProof(member, facts);
  const compare = async () => {
    if (events.recorded === undefined) return null;
    if (offer.side === 'owner') return compareOwn(member, offer.datasetId as Hex, events.recorded.args.datasetRoot, caller);
    return offer.received ? compareReceived() : [];
  };
  const checks = await whileOnline(compare, null);
  const data = judgeData(checks);
  const results: CheckResult[] = [
    { subject: 'proof', ...proof },
    { subject: 'data', ...data },
  ];
  // Only the recorded data says something about the owner's promise.
  const isRecorded = data.outcome === 'passed';
  const promised = await readPromisedOffer(events);
  if (promised !== null && promised.requirement.slots.length > SLOTS_MAX) {
    const falseSlots = isRecorded ? await falseColumnsInHome(member.openHome, offer, promised, caller.signal) : null;
    results.push({ subject: 'columns', ...judgeColumns(promised.requirement, falseSlots) });
  }
  if (tests !== null) {
    const failed = isRecorded ? await failedTestsInHome(member.openHome, offer, tests, caller.signal) : null;
    results.push({ subject: 'tests', ...judgeTests(tests, failed) });
  }
  return { results, checks: checks ?? [] };
}

function judgeColumns(requirement: Requirement, falseSlots: readonly number[] | null): Verdict {
  if (falseSlots === null) return notChecked(say`The columns can be checked only on data that matches the owner's record.`);
  if (falseSlots.length === 0)
    return { outcome: 'passed', text: say`The columns that no proof covers are as offered, and meet their conditions.` };
  const warnings = falseSlots.map((slot) => falseColumnWarning(requirement, slot));
  return { outcome: 'failed', text: listed(warnings, ' ') };
}

function judgeTests({ requirement }: TradeTests, failed: readonly number[] | null): Verdict {
  if (failed === null) return notChecked(say`The quality tests can be evaluated only on data that matches the owner's record.`);
  if (failed.length === 0)
    return { outcome: 'passed', text: say`This computer evaluated every quality test on the data, and all of them hold.` };
  const tests = describeTests(requirement).filter((_, index) => failed.includes(index));
  return { outcome: 'failed', text: say`The recorded data does not meet these demands: ${listed(tests, '; ')}.` };
}

async function verifyProof({ openHome }: MemberContext, facts: TradeFacts): Promise<Verdict> {
  const { market, signals, proof, isOffline } = facts;
  if (signals === null && !isOffline) return notChecked(say`The network has no proof for this offer.`);
  if (signals === null || proof === null) return notChecked(whyUnread(facts));

  const key = parseVerifyingKey(market?.circuits.requirement?.verifyingKey);
  if (!(await openHome.prover.verify(key, signals, snarkjsProof(proof))))
    return {
      outcome: 'failed',
      text: say`The recorded proof is not valid for this request and this record. Do not rely on it, and tell the network's operator.`,
    };
  const valid = say`This computer verified the offer's zero-knowledge proof with the key in your network file.`;
  const text = provesEveryReading(facts)
    ? say`${valid} The additional proofs about individual readings were checked by the smart contract, and were not checked again here.`
    : valid;
  return { outcome: 'passed', text };
}

async function compareOwn({ openHome }: MemberContext, datasetId: Hex, recorded: bigint, caller: Caller): Promise<Comparisons> {
  const dataset = await openHome.documents.load(datasetDocument(datasetId));
  if (dataset?.version !== 2) return [];
  const tables = await openHome.tables;
  const root = await tables.recomputeOwn({ datasetId, seed: dataset.seed }, transferOf(openHome, watchFor(caller, 'check')));
  return [{ what: 'dataset-root', local: String(root), chain: String(recorded), holds: root === recorded }];
}

/**
 * Turns the compared hashes into a verdict.
 * `checks` is null if the chain's record is unavailable, and empty if this computer lacks the data.
 */
function judgeData(checks: Comparisons | null): Verdict {
  if (checks === null) return notChecked(say`The network's record of this data is not available, so there is nothing to compare it with.`);
  if (checks.length === 0) return notChecked(say`There is no copy of this trade's data here that Vouchsafe can compare with the record.`);
  if (checks.every(({ holds }) => holds))
    return { outcome: 'passed', text: say`This computer hashed every reading again, and the result equals the owner's record.` };
  return {
    outcome: 'failed',
    text: say`Do not rely on this data. The files on this computer differ from the record. Restore a backup, and check the disk.`,
  };
}
