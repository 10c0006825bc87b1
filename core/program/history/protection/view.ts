/**
 * Builds the report that shows a user how a trade was protected: what each party could see, the trade's steps, and the limits of that
 * protection. The app and the command line show the same sentences. No sentence may claim more than the trade's records show.
 * Those records are passed in as `TradeFacts`. Its `sealedBy` says which source shows the data as sealed (end-to-end encrypted): the
 * member's own records (`home`), or only the blockchain (`chain`), which the operator could forge.
 */

import { isFree } from '../../../base/coins.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { judgesOf, soleJudgeOf } from '../../../platform/rules/authorities/judges.ts';
import { furtherColumnLimits } from '../../../proofs/conditions/coverage.ts';
import { assuranceSentences, developmentKeyLimit, unknownTestsLimit } from '../../evidence/rules/tests.ts';
import type { ProtectionStep, ProtectionView } from '../../operations/protection.ts';
import type { TradeFacts } from './facts.ts';
import {
  describeEncryption,
  describeProof,
  describeRecord,
  describeRequest,
  describeTestProofs,
  describeVerification,
  hasUnprovedConditions,
  provesEveryReading,
} from './offer-steps.ts';
import { describeDecryption, describePayment, describeReEncryption } from './sale-steps.ts';
import type { StepReport } from './step.ts';

export function describeProtection(facts: TradeFacts): ProtectionView {
  const hasValidators = facts.network.chain.genesisHash !== null;
  const consensus = hasValidators ? say`Blockchain with RBFT consensus` : say`External blockchain`;
  // A free trade gets other labels, because members who only share for free never deal with coins or pseudonyms.
  const isFreeTrade = isFree(facts.offer.price);
  return {
    side: facts.offer.side,
    words: facts.offer.words,
    provesEveryReading: provesEveryReading(facts),
    ...(facts.tests && { testAssurance: facts.tests.assurance }),
    hasValidators,
    hasEvidence: facts.events.bought !== undefined && facts.events.ended !== undefined,
    ...(facts.offer.isKeyTrade && { isKeyTrade: true }),
    isOffline: facts.isOffline,
    parties: describeParties(facts),
    steps: [
      stepView('request', say`Request`, isFreeTrade ? say`Public conditions` : say`Pseudonym`, describeRequest(facts)),
      stepView('encryption', say`Encryption`, say`Identity-based encryption`, describeEncryption(facts)),
      stepView('record', say`Record`, say`Signed commitment`, describeRecord(facts)),
      stepView('proof', say`Proof`, say`Zero-knowledge proof (Groth16)`, describeProof(facts)),
      stepView('verification', say`Verification`, say`Smart contract`, describeVerification(facts)),
      ...testSteps(facts),
      stepView('re-encryption', say`Re-encryption`, say`Proxy re-encryption`, describeReEncryption(facts)),
      stepView('decryption', say`Decryption`, say`Comparison with the record`, describeDecryption(facts)),
      stepView('payment', isFreeTrade ? say`Completion` : say`Payment`, consensus, describePayment(facts)),
    ],
    limits: [...limitsOfProof(facts), ...limitsOfTests(facts), ...limitsOfNetwork(facts)],
  };
}

export function stepView(id: ProtectionStep['id'], title: Sentence, technique: Sentence, report: StepReport): ProtectionStep {
  const { state, summary, event, details = [] } = report;
  const block = event === undefined ? null : { number: event.block.number, atSeconds: event.block.seconds };
  return { id, state, title, technique, summary, block, details };
}

function testSteps(facts: TradeFacts): ProtectionStep[] {
  if (facts.tests === null) return [];
  return [stepView('tests', say`Proof of the quality tests`, say`Zero-knowledge proof (Groth16)`, describeTestProofs(facts, facts.tests))];
}

function describeParties({ sealedBy, hasComplaint, hasPreview }: TradeFacts): ProtectionView['parties'] {
  const buyerSees = hasPreview ? say`Sees only a preview until it accepts the offer` : say`Sees no reading until it accepts the offer`;
  const authoritiesSee = {
    home: say`Issues keys, but cannot open the seal`,
    chain: say`Issues keys, and can read only unsealed data`,
    nobody: say`Issues keys, and could decrypt the data`,
  };
  return [
    { id: 'owner', title: say`Owner`, sees: say`Has the readings` },
    { id: 'contract', title: say`Contract on the blockchain`, sees: say`Sees hashes and proofs, but no reading` },
    { id: 'storage', title: say`Storage nodes`, sees: say`See only encrypted data` },
    {
      id: 'authorities',
      title: say`Operator`,
      sees: hasComplaint ? say`Issues keys, and could decrypt the data to judge this sale` : authoritiesSee[sealedBy ?? 'nobody'],
    },
    { id: 'buyer', title: say`Buyer`, sees: buyerSees },
  ];
}

function limitsOfProof(facts: TradeFacts): Sentence[] {
  const { offer, market, network } = facts;
  const limits = [say`A proof cannot show that readings are genuine.`];
  if (offer.checkOnDelivery)
    limits.push(
      say`The single readings are only checked on delivery. Before that, the proof covers only the statistics that the owner recorded.`,
    );
  else if (hasUnprovedConditions(facts))
    limits.push(say`Some of the conditions are only checked against the readings on delivery, because the proofs do not cover them.`);
  if (offer.sealed)
    limits.push(say`The proof covers only the public conditions. By default, a sealed share proves only that the data has timestamps.`);
  const possibleMarkets = market === undefined ? network.markets : [market];
  if (possibleMarkets.every(({ ceremony }) => ceremony === undefined))
    limits.push(
      say`The operator who set up the network made the keys for proofs alone, and not with others in a ceremony. That operator could therefore forge the proof of this trade. This does not affect the encryption.`,
    );
  return limits;
}

function limitsOfTests({ offer, tests }: TradeFacts): Sentence[] {
  const limits = offer.words ? furtherColumnLimits(offer.words) : [];
  if (offer.words?.hasUnknownTests) limits.push(unknownTestsLimit);
  if (tests === null) return limits;
  if (tests.assurance !== 'proved') limits.push(assuranceSentences[tests.assurance]);
  if (tests.keys !== undefined && tests.keys.ceremony === undefined) limits.push(developmentKeyLimit);
  return limits;
}

function limitsOfNetwork(facts: TradeFacts): Sentence[] {
  const { chain, closed } = facts.network;
  const limits = describeReaders(facts);
  if (!closed) limits.push(say`Anybody who reaches the blockchain can see as much of this trade as the other members.`);
  if (chain.genesisHash === null)
    limits.push(say`This network uses an external blockchain. Vouchsafe trusts its nodes, and cannot show who signed a block.`);
  return limits;
}

export const sealLimit = say`The seal keeps the operator out only if the owner confirmed each partner with the code from that partner's screen, and not just by name.`;

function describeReaders({ offer, network, market, sealedBy, isMarkedReadable, hasComplaint }: TradeFacts): Sentence[] {
  const readers: Sentence[] = [];
  if (isMarkedReadable) readers.push(say`The operator could read some of these readings, because they were also uploaded without a seal.`);
  if (hasComplaint) readers.push(say`The operator could read this data, because it needs the keys to judge a complaint.`);
  if (sealedBy === 'chain')
    readers.push(say`The offer says that the data is sealed, but this computer has no record of its own to confirm that.`);
  if (offer.sealed) return sealedBy === 'home' ? [...readers, sealLimit] : readers;
  if (sealedBy !== null) {
    readers.push(
      say`Everybody who got an offer of this data has the key to its seal, and could pass that key to the operator. The operator can also pose as a buyer, and read what it is offered without paying.`,
    );
    if (!hasComplaint) readers.push(say`A buyer who complains lets the operator read the data. The owner is not told of a complaint.`);
    return readers;
  }
  const { names, needed } = judgesOf(network);
  const hasSingleAuthority = needed === 1 || (market !== undefined && soleJudgeOf(network, market.address) !== null);
  return [
    hasSingleAuthority
      ? say`This data was uploaded without a seal. The operator could read it, because it runs the service that issues the keys.`
      : say`This data was uploaded without a seal, so ${needed} of the operator's ${names.length} companies together could read it.`,
  ];
}
