/**
 * An evidence file lets an auditor verify a finished trade offline. This file writes the sentences that the auditor sees afterwards: how
 * the trade ended, what was checked, and what the evidence does not prove. The sentences assume success, so call these functions only after
 * every check has passed. The authorities check a sale only after a complaint, and the chain does not record complaints.
 */
import { type Sentence, say } from '../../../base/sentence.ts';
import { roundingNote } from '../../../dataset/table/rounding.ts';
import { outlierNotes } from '../../../platform/rules/market/stated-outliers.ts';
import type { Network } from '../../../platform/rules/network/network-file.ts';
import { coverageOf, furtherColumnLimits, withProofScope } from '../../../proofs/conditions/coverage.ts';
import { type RequirementSlot, SLOTS_MAX, testCheckOf } from '../../../proofs/conditions/requirement.ts';
import { unitDoubt } from '../../../proofs/conditions/unit-doubt.ts';
import { falseColumnWarning } from '../../../trade/rules/failed-tests.ts';
import { statedIn } from '../../../trade/rules/offer-description.ts';
import { hasTag } from '../../../trade/rules/seals/inner-key.ts';
import type { Evidence } from './document.ts';
import { assuranceSentences, breaksPromise, developmentKeyLimit, unknownTestsLimit } from './tests.ts';
import type { RecordedTrade } from './trade.ts';

/** `failed` lists the quality tests that the included table fails. The chain does not record why the authorities have refunded a trade. */
export function describeOutcome({ quality }: Evidence, trade: RecordedTrade, failed: readonly number[]): Sentence {
  const ending = describeEnding(trade);
  const falseColumn = quality?.falseColumns?.[0];
  if (falseColumn !== undefined) return { template: '{0} {1}', values: [ending, falseColumnWarning(trade.requirement, falseColumn)] };
  if (breaksPromise(trade.tests, failed)) return say`${ending} The included table fails a quality test that the owner promised.`;
  return trade.outcome === 'at-fault' ? say`${ending} This file does not show why.` : ending;
}

function describeEnding({ outcome, isConfirmedByBuyer, isSealed }: RecordedTrade): Sentence {
  if (outcome === null) return say`Only the external chain shows whether this trade took place, and how it ended.`;
  if (outcome === 'at-fault') return say`The trade was refunded, because the authorities decided against the owner.`;
  if (outcome === 'no-verdict')
    return say`The trade was refunded, because neither the buyer nor the authorities confirmed the delivery in time.`;
  if (isConfirmedByBuyer) return say`The trade was completed, and the buyer confirmed the delivery.`;
  if (isSealed) return say`The buyer did not confirm the delivery. The authorities ended the trade, but they cannot check sealed data.`;
  return say`The buyer did not confirm the delivery. The authorities decided for the owner, which does not show that they checked the data.`;
}

export function describeChecks({ chain, readings, table, quality }: Evidence, trade: RecordedTrade, failed: readonly number[]): Sentence[] {
  const checks: Sentence[] = [];
  const scoped = (sentence: Sentence) => withProofScope(trade.requirement, sentence);
  if (chain.kind === 'own')
    checks.push(
      say`The genesis document matches your network file. Certified changes of the validators since then: ${chain.validatorChanges.length}.`,
      say`All five transactions succeeded, and each is in a block that a quorum of the validators has signed.`,
    );
  checks.push(
    scoped(say`The buyer signed the request, and its conditions match the hash h in the proofs.`),
    say`The owner signed the dataset's record and the offer.`,
    scoped(say`The buyer's zero-knowledge proof is valid: example data meets the conditions.`),
    scoped(say`The owner's zero-knowledge proof is valid: the recorded statistics meet these conditions (R = R' and h = h').`),
  );
  if (readings.length > 0)
    checks.push(
      scoped(say`The readings of the offered number and time columns match their counts, range and sum. Valid proofs: ${readings.length}.`),
    );
  if (trade.tests?.assurance === 'proved') checks.push(assuranceSentences.proved);
  if (quality?.proofs.length)
    checks.push(
      testCheckOf(trade.requirement) === 'mixed'
        ? say`The quality tests that need zero-knowledge proofs have them all, for the offered columns. Valid proofs: ${quality.proofs.length}.`
        : say`The zero-knowledge proofs of the quality tests are complete, and belong to the offered columns. Valid proofs: ${quality.proofs.length}.`,
    );
  checks.push(
    say`These storage nodes signed a promise to deliver the data: ${trade.storageNodes.join(', ')}.`,
    say`The buyer signed the purchase of exactly this offer.`,
  );
  if (trade.isConfirmedByBuyer) checks.push(say`The buyer signed the confirmation of the delivery.`);
  if (quality?.falseColumns?.length) checks.push(say`The included table is the one that the owner recorded.`);
  else if (table !== null)
    checks.push(
      failed.length > 0 || trade.requirement.hasUnknownTests
        ? say`The included table is the one that the owner recorded, and it meets every condition that is not a quality test.`
        : say`The included table is the one that the owner recorded, and it meets every condition.`,
    );
  if (table !== null && trade.tests !== null && failed.length === 0) checks.push(say`The included table passes every quality test.`);
  checks.push(say`The report and the proof files match what was verified.`);
  return checks;
}

export function describeLimits(evidence: Evidence, trade: RecordedTrade): Sentence[] {
  return [
    ...chainLimits(trade, trade.network),
    ...proofLimits(evidence, trade),
    ...furtherColumnLimits(trade.requirement),
    ...testLimits(evidence, trade),
    ...columnLimits(trade),
    ...(hasTag(trade.offerDescription) ? [say`The offer carried a seal. This file does not show who could read the data.`] : []),
    say`No proof shows that a sensor measured correctly, or which company is behind a pseudonym.`,
  ];
}

function chainLimits({ steps, outcome, market }: RecordedTrade, { chain, checkpoint, authorities }: Network): Sentence[] {
  if (outcome === null)
    return [
      say`This network uses the external chain with the id ${BigInt(chain.chainId)}. Look up the five transactions there. All of them must have succeeded.`,
      say`The last transaction must follow the purchase, and have the event "Ended" of the contract ${market.address} for this offer. Its state is 3 if the owner was paid, and 4 or 5 if the buyer was refunded.`,
    ];
  const isBeforeCheckpoint = Object.values(steps).some(({ block }) => block !== null && block.height <= (checkpoint?.height ?? 0));
  return [
    (authorities?.members.length ?? 1) === 1
      ? say`One company hosts this network. It controls the validators, so it could forge the record of a trade, including the times and the outcome.`
      : say`The companies that run a quorum of the validators could together forge the record of a trade, including the times and the outcome.`,
    isBeforeCheckpoint
      ? say`The validators have changed since this trade began. Replaced validators keep their keys, so they could still sign a false record.`
      : say`Validators that are replaced keep their keys, and could still sign a false record. The newest network file limits that risk.`,
  ];
}

function proofLimits({ readings, table }: Evidence, { market, requirement, terms, isSealed }: RecordedTrade): Sentence[] {
  const limits: Sentence[] = [];
  if (market.ceremony === undefined) limits.push(say`The proving keys had no ceremony, so the party that made them could forge a proof.`);
  if (isSealed)
    limits.push(
      say`This is a sealed share. Its proof covers only the listed conditions, and by default shows only that the data has a time.`,
    );
  if (table !== null) return limits;

  if (!terms.everyReading && readings.length === 0)
    limits.push(
      say`The request left it to the buyer to check the readings on delivery. Without the data, this file does not show that the owner's statistics are true.`,
    );
  else if (readings.length === 0)
    limits.push(say`This file has no proofs of the readings. Without the data, it does not show that the owner's statistics are true.`);
  else if (coverageOf({ ...requirement, slots: requirement.slots.slice(0, SLOTS_MAX) }).afterDelivery !== null)
    limits.push(
      say`Some conditions can be checked only with the data: those on percentiles, medians, texts, different values and hours, and that an extreme is reached.`,
    );
  limits.push(say`The data is not included, so this file does not show that a particular table is the traded one.`);
  return limits;
}

function testLimits({ quality }: Evidence, { requirement, tests }: RecordedTrade): Sentence[] {
  if (tests === null) return requirement.hasUnknownTests ? [unknownTestsLimit] : [];
  const { assurance, keys } = tests;
  const limits = assurance === 'proved' ? [] : [assuranceSentences[assurance]];
  if (keys === undefined) return limits;

  if (assurance === 'unknown')
    limits.push(
      say`Before the purchase, the contract ${keys.address} must have the event "TestProved" with the state 0 for each subject in report.txt.`,
    );
  if (quality?.proofs.length === 0)
    limits.push(say`This file has only the contract's record of the quality tests, so their proofs were not verified again.`);
  if (keys.ceremony === undefined) limits.push(developmentKeyLimit);
  return limits;
}

/** A true proof can still mean less than a reader thinks, for example if the owner's import has rounded a column or removed outliers. */
function columnLimits({ requirement, mapping, offerDescription }: RecordedTrade): Sentence[] {
  const notes = mapping.columns.flatMap((column, index) => {
    const slot = requirement.slots[index] as RequirementSlot;
    return [unitDoubt(slot, column), roundingNote({ ...column, kind: slot.kind })];
  });
  const titleAt = (position: number) => mapping.columns.find((column) => column.position === position)?.title;
  return [...notes.flatMap((note) => note ?? []), ...outlierNotes(statedIn(offerDescription).outliers, titleAt)];
}
