/**
 * Writes the first half of the report that shows a user how a trade was protected. Each step gets a state, a summary and details, based
 * only on `TradeFacts`, the trade's records from the blockchain and from this computer. This file covers the steps up to the verified
 * offer: request, encryption, record, proof, verification and quality tests. sale-steps.ts covers the rest.
 */

import { isFree } from '../../../base/coins.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { coverageOf, withProofScope } from '../../../proofs/conditions/coverage.ts';
import { assuranceSentences, describeTests, subjectOfTest } from '../../evidence/rules/tests.ts';
import type { TradeFacts } from './facts.ts';
import { type Detail, notRecorded, type StepReport, textDetail, valueDetail, whyUnread } from './step.ts';
import type { TradeTests } from './tests.ts';

export function describeRequest(facts: TradeFacts): StepReport {
  const event = facts.events.published;
  if (event === undefined) return notRecorded(facts);
  const details = [
    valueDetail(say`Buyer's pseudonym`, facts.offer.consumer),
    valueDetail(say`Hash of the conditions (h′)`, event.args.requirementHash),
    textDetail(
      say`Buyer's proof (π′)`,
      withProofScope(facts.offer.words, say`The buyer proved with made-up data that the conditions can be met (R′ = 1).`),
    ),
  ];
  const summary = isFree(facts.offer.price)
    ? say`The buyer asked for the data with conditions that all members can read.`
    : say`The buyer published its conditions under a pseudonym, and all members can read them.`;
  return { state: 'done', summary, event, details };
}

/**
 * Describes how the data was encrypted.
 * Sealed data has an extra end-to-end layer, which is reported only if the member's own records confirm it (`sealedBy` is `home`).
 */
export function describeEncryption(facts: TradeFacts): StepReport {
  const record = facts.events.recorded?.args;
  if (record === undefined) return notRecorded(facts);
  const summary =
    facts.sealedBy === 'home'
      ? say`The owner sealed the data and encrypted it again, on its own computer. The key to the seal comes only with an offer, so the keys of the storage nodes and the operator do not open the file.`
      : say`The owner encrypted the data on its own computer, so the storage nodes got a file that they cannot read.`;
  const details = [
    textDetail(say`Method`, say`AES-256-GCM encrypts the file. Its key is encrypted for an identity that belongs only to this dataset.`),
    valueDetail(say`Hash of the encrypted file`, record.ciphertextHash, say`The file has ${Number(record.ciphertextSize)} bytes.`),
    valueDetail(say`Hash of the encrypted key`, record.headerHash),
  ];
  return { state: 'done', summary, details };
}

export function describeRecord(facts: TradeFacts): StepReport {
  const event = facts.events.recorded;
  if (event === undefined) return notRecorded(facts);
  const summary = say`The owner signed and recorded a hash (a fingerprint) of the data. It reveals no reading, but any later change of a reading would be detected.`;
  const details = [
    valueDetail(say`Owner's pseudonym`, event.args.owner),
    valueDetail(
      say`Root of the dataset`,
      event.args.datasetRoot,
      say`This hash includes secret random values, so nobody can use it to test guesses of the readings.`,
    ),
  ];
  return { state: 'done', summary, event, details };
}

export function describeProof(facts: TradeFacts): StepReport {
  const { offer, events, signals, hasPreview } = facts;
  if (events.verified === undefined) return notRecorded(facts);
  const summary = withProofScope(
    offer.words,
    offer.checkOnDelivery || hasUnprovedConditions(facts) || facts.tests !== null
      ? say`The owner proved that its recorded statistics meet the conditions, and the proof reveals no reading.`
      : say`The owner proved that the recorded data meets the conditions, and the proof reveals no reading.`,
  );
  if (signals === null) return { state: 'done', summary };

  const details = [
    textDetail(
      say`What it states`,
      withProofScope(
        offer.words,
        say`The dataset whose fingerprint (root) the owner recorded has columns whose statistics meet these conditions.`,
      ),
    ),
    textDetail(say`What it hides`, say`Every reading, and the exact statistics, such as the lowest value and the mean.`),
    textDetail(say`What the offer shows`, describeDisclosure(facts)),
  ];
  if (hasPreview)
    details.push(textDetail(say`Preview`, say`The owner chose to let the buyer see a preview of the readings before the sale.`));
  return { state: 'done', summary, details: [...details, ...describeInputs(signals)] };
}

function describeDisclosure({ offer }: TradeFacts): Sentence {
  return !offer.sealed
    ? say`Members see the titles, units and precision of the proved columns, and what the owner states, such as rows and time range.`
    : say`Members see the titles, units and precision of the proved columns, and the period of a feed's delivery.`;
}

/**
 * Explains the proof's public inputs, in the circuit's order (docs/spec/proofs.md).
 * The inputs for unused columns and text columns are 0, and are left out.
 */
function describeInputs(signals: readonly bigint[]): Detail[] {
  const meanings = [
    say`The result R. The value 1 means that all conditions are met.`,
    say`The hash h of the conditions.`,
    say`The recorded root of the dataset.`,
    say`The id of the dataset.`,
    say`A value that ties the proof to this offer, so nobody can reuse the proof for another offer.`,
    say`The hash of the positions, titles and units of the proved columns.`,
  ];
  return signals.flatMap((signal, index) => {
    if (index >= meanings.length && signal === 0n) return [];
    const meaning = meanings[index] ?? say`The hash of the readings in requested column ${index - meanings.length + 1}.`;
    return valueDetail(say`Public input ${index + 1}`, signal, meaning);
  });
}

export function describeVerification(facts: TradeFacts): StepReport {
  const event = facts.events.verified;
  if (event === undefined) return notRecorded(facts);
  const summary = say`The contract verified the proof against the request and the record, without seeing the data.`;
  const [result, conditionsHash] = facts.signals ?? [];
  if (result === undefined || conditionsHash === undefined) return { state: 'done', summary, event };

  const readings = provesEveryReading(facts)
    ? say`The contract also verified proofs that every number and time in the proved columns fits the recorded counts, range and sum.`
    : say`The contract demanded no proof of the single readings.`;
  const details = [
    valueDetail(say`Same result: R = R′`, result, say`The contract accepts only a proof whose result equals that of the buyer's proof.`),
    valueDetail(
      say`Same conditions: h = h′`,
      conditionsHash,
      say`The contract took this hash from the request, so a proof of other conditions would have failed.`,
    ),
    textDetail(say`Single readings`, readings),
    textDetail(say`Keys for proofs`, describeKeys(facts.market?.ceremony !== undefined)),
  ];
  return { state: 'done', summary, event, details };
}

export function describeTestProofs(facts: TradeFacts, tests: TradeTests): StepReport {
  const { assurance, keys, requirement, provedIn } = tests;
  const summary = assuranceSentences[assurance];
  const details = describeTests(requirement).map((text, index): Detail => {
    const subject = provedIn && subjectOfTest(requirement, tests, index);
    return { label: say`Test ${index + 1}`, text, value: subject === undefined ? null : String(subject) };
  });
  if (assurance === 'unknown') return { state: 'unknown', summary: say`${summary} ${whyUnread(facts)}`, details };
  if (provedIn === undefined || keys === undefined) return { state: assurance === 'unproved' ? 'unknown' : 'skipped', summary, details };

  details.push(
    valueDetail(
      say`Record of the proofs`,
      keys.address,
      say`This contract lists each test under the value shown above, a hash of the test and the offered column. The proofs reveal no reading, and count for every buyer.`,
    ),
    textDetail(say`Keys for proofs`, describeKeys(keys.ceremony !== undefined)),
  );
  return { state: 'done', summary, event: { block: provedIn }, details };
}

/**
 * Whether the request has a condition that the proofs of readings cannot cover, such as one on a median.
 * `offer.words` is the request's description.
 */
export function hasUnprovedConditions({ offer }: TradeFacts): boolean {
  return offer.words !== null && coverageOf(offer.words).afterDelivery !== null;
}

/**
 * Whether the contract has verified proofs of the individual readings.
 * A request with only text columns gets no such proofs, even if it demands them.
 */
export function provesEveryReading({ offer, events: { verified } }: TradeFacts): boolean {
  return offer.checkOnDelivery === false && verified !== undefined && verified.args.summaries.some((summary) => summary !== 0n);
}

function describeKeys(hasCeremony: boolean): Sentence {
  if (!hasCeremony)
    return say`These are development keys, which one party made alone. There was no ceremony, in which several members make the keys together.`;
  return say`According to the network file, these keys were made jointly, in a procedure called a ceremony. Nobody can forge a proof if at least one contributor in each phase of the ceremony was honest.`;
}
