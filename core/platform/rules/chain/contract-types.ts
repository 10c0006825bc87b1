/** The functions and events of the contracts. test/contracts/contract-types.test.ts generates this file from the ABIs. */
// biome-ignore-all format: generated
import type { Hex } from '../../../base/bytes.ts';

/** A whole number. A string holds its decimal digits. */
type Whole = bigint | number | string;
type Bytes = Hex | Uint8Array;
type List<Item> = readonly Item[];

export interface ContractFunctions {
  authorities: {
    AUTHORITIES_MAX: { arguments: readonly []; result: bigint };
    accounts: { arguments: readonly []; result: List<Hex> };
    change: { arguments: readonly [number: Whole, next: List<Hex>, sealedShares: Bytes, previousFile: Bytes, file: Bytes]; result: Record<string, never> };
    changes: { arguments: readonly []; result: bigint };
    eip712Domain: { arguments: readonly []; result: { fields: Hex; name: string; version: string; chainId: bigint; verifyingContract: Hex; salt: Hex; extensions: List<bigint> } };
    isMade: { arguments: readonly [made: { target: Hex; value: Whole; data: Bytes; until: Whole }]; result: boolean };
    isValidSignature: { arguments: readonly [digest: Bytes, signatures: Bytes]; result: Hex };
    make: { arguments: readonly [made: { target: Hex; value: Whole; data: Bytes; until: Whole }, signatures: List<Bytes>]; result: Hex };
    name: { arguments: readonly [previousFile: Bytes, file: Bytes]; result: Record<string, never> };
    networkFile: { arguments: readonly []; result: Hex };
    order: { arguments: readonly [data: Bytes]; result: Record<string, never> };
    shares: { arguments: readonly []; result: Hex };
    state: { arguments: readonly []; result: readonly [bigint, List<Hex>, bigint, Hex, Hex] };
    threshold: { arguments: readonly []; result: bigint };
  };
  entityRegistry: {
    adopt: { arguments: readonly [pseudonyms: List<Hex>]; result: Record<string, never> };
    development: { arguments: readonly []; result: boolean };
    earlier: { arguments: readonly []; result: Hex };
    eip712Domain: { arguments: readonly []; result: { fields: Hex; name: string; version: string; chainId: bigint; verifyingContract: Hex; salt: Hex; extensions: List<bigint> } };
    enrol: { arguments: readonly [enrolment: { pseudonym: Hex; requestKey: Bytes; messageKey: Bytes; roles: Whole; expiry: Whole; secretCommitment: Whole }, signature: Bytes]; result: Record<string, never> };
    enrolmentAccount: { arguments: readonly []; result: Hex };
    entity: { arguments: readonly [pseudonym: Hex]; result: { requestKey: Hex; messageKey: Hex; roles: bigint; expiry: bigint; revoked: boolean; secretCommitment: bigint } };
    isLive: { arguments: readonly [pseudonym: Hex, role: Whole]; result: boolean };
    parametersHash: { arguments: readonly []; result: Hex };
    'revoke(address)': { arguments: readonly [pseudonym: Hex]; result: Record<string, never> };
    'revoke(address,bytes)': { arguments: readonly [pseudonym: Hex, signature: Bytes]; result: Record<string, never> };
  };
  dataRecords: {
    dataRecord: { arguments: readonly [datasetId: Bytes]; result: { owner: Hex; datasetRoot: bigint; headerHash: Hex; ciphertextHash: Hex; ciphertextSize: bigint; recordedAt: bigint; blockTime: bigint } };
    earlier: { arguments: readonly []; result: Hex };
    eip712Domain: { arguments: readonly []; result: { fields: Hex; name: string; version: string; chainId: bigint; verifyingContract: Hex; salt: Hex; extensions: List<bigint> } };
    holderOf: { arguments: readonly [datasetId: Bytes]; result: Hex };
    record: { arguments: readonly [salt: Bytes, owner: Hex, datasetRoot: Whole, headerHash: Bytes, ciphertextHash: Bytes, ciphertextSize: Whole, recordedAt: Whole, signature: Bytes]; result: Record<string, never> };
    recordHash: { arguments: readonly [datasetId: Bytes]; result: Hex };
    registry: { arguments: readonly []; result: Hex };
  };
  groth16Verifier: {
    deployer: { arguments: readonly []; result: Hex };
    isSealed: { arguments: readonly []; result: boolean };
    register: { arguments: readonly [circuitId: Bytes, key: { alpha: List<Whole>; beta: List<List<Whole>>; gamma: List<List<Whole>>; delta: List<List<Whole>>; ic: List<List<Whole>> }]; result: Record<string, never> };
    seal: { arguments: readonly []; result: Record<string, never> };
    verify: { arguments: readonly [circuitId: Bytes, publicSignals: List<Whole>, proof: { a: List<Whole>; b: List<List<Whole>>; c: List<Whole> }]; result: boolean };
    verifyingKeyHash: { arguments: readonly [circuitId: Bytes]; result: Hex };
  };
  sharingMarket: {
    accept: { arguments: readonly [offerId: Whole, acceptance: { recordHash: Bytes; headerHash: Bytes; ciphertextHash: Bytes; price: Whole; arbitersHash: Bytes }]; result: Record<string, never> };
    acknowledge: { arguments: readonly [offerId: Whole]; result: Record<string, never> };
    claim: { arguments: readonly [offerId: Whole]; result: Record<string, never> };
    confirm: { arguments: readonly [offerId: Whole]; result: Record<string, never> };
    creditOf: { arguments: readonly [account: Hex]; result: bigint };
    expire: { arguments: readonly [offerId: Whole]; result: Record<string, never> };
    fund: { arguments: readonly [requestId: Bytes]; result: Record<string, never> };
    grant: { arguments: readonly [offerId: Whole, grantHash: Bytes, threshold: Whole, proxies: Whole, liveUntil: Whole, signature: Bytes]; result: Record<string, never> };
    grantOf: { arguments: readonly [offerId: Whole]; result: { grantHash: Hex; threshold: bigint; proxies: bigint; liveUntil: bigint; revoked: boolean } };
    isGrantLive: { arguments: readonly [offerId: Whole]; result: boolean };
    notDelivered: { arguments: readonly [offerId: Whole]; result: Record<string, never> };
    offer: { arguments: readonly [requestId: Bytes, datasetId: Bytes, salt: Bytes, templateId: Bytes, deadline: Whole]; result: bigint };
    offerOf: { arguments: readonly [offerId: Whole]; result: { state: bigint; owner: Hex; deadline: bigint; dueAt: bigint; provedRows: bigint; provedSegments: bigint; requestId: Hex; datasetId: Hex; datasetRoot: bigint; templateId: Hex; binding: bigint; price: bigint; ownerBond: bigint; consumerBond: bigint } };
    partialOf: { arguments: readonly [offerId: Whole, segmentIndex: Whole]; result: bigint };
    post: { arguments: readonly [offerId: Whole, delivery: { header: Bytes; grant: Bytes; fragments: List<Bytes> }]; result: Record<string, never> };
    provedSegments: { arguments: readonly [offerId: Whole]; result: List<bigint> };
    publish: { arguments: readonly [salt: Bytes, requirementHash: Whole, fields: { slotCount: Whole; minRows: Whole; timeUsed: boolean; timeFrom: Whole; timeTo: Whole; minSpan: Whole; width: Whole; keywords: List<Whole>; meanHi: List<Whole>; slots: List<{ colHash: Whole; lo: Whole; hi: Whole; meanLo: Whole }> }, terms: { price: Whole; bond: Whole; deadline: Whole; grantWindow: Whole; deliverWindow: Whole; confirmWindow: Whole; currency: Hex; exclusiveUntil: Whole; arbitersHash: Bytes }, proof: { a: List<Whole>; b: List<List<Whole>>; c: List<Whole> }, words: string]; result: Hex };
    reclaim: { arguments: readonly [requestId: Bytes]; result: Record<string, never> };
    records: { arguments: readonly []; result: Hex };
    refund: { arguments: readonly [offerId: Whole]; result: Record<string, never> };
    registry: { arguments: readonly []; result: Hex };
    requirementOf: { arguments: readonly [requestId: Bytes]; result: { state: bigint; publisher: Hex; slotCount: bigint; width: bigint; escrow: bigint; requirementHash: bigint; terms: { price: bigint; bond: bigint; deadline: bigint; grantWindow: bigint; deliverWindow: bigint; confirmWindow: bigint; currency: Hex; exclusiveUntil: bigint; arbitersHash: Hex } } };
    revoke: { arguments: readonly [offerId: Whole]; result: Record<string, never> };
    submitAggregate: { arguments: readonly [offerId: Whole, publicSignals: List<Whole>, proof: { a: List<Whole>; b: List<List<Whole>>; c: List<Whole> }, signature: Bytes]; result: Record<string, never> };
    submitSegments: { arguments: readonly [offerId: Whole, submissions: List<{ publicSignals: List<Whole>; proof: { a: List<Whole>; b: List<List<Whole>>; c: List<Whole> }; signature: Bytes }>]; result: Record<string, never> };
    verifier: { arguments: readonly []; result: Hex };
    withdraw: { arguments: readonly [to: Hex]; result: Record<string, never> };
  };
  tradeMarket: {
    DEADLINE_AHEAD_MAX: { arguments: readonly []; result: bigint };
    DEPOSITS_IN_PRICE: { arguments: readonly []; result: bigint };
    WINDOW: { arguments: readonly []; result: bigint };
    WORDS_BYTES_MAX: { arguments: readonly []; result: bigint };
    balanceOf: { arguments: readonly [account: Hex]; result: bigint };
    buy: { arguments: readonly [offerId: Whole, described: Bytes]; result: Record<string, never> };
    close: { arguments: readonly [requestId: Bytes]; result: Record<string, never> };
    confirm: { arguments: readonly [offerId: Whole]; result: Record<string, never> };
    decide: { arguments: readonly [offerId: Whole, atFault: boolean]; result: Record<string, never> };
    eip712Domain: { arguments: readonly []; result: { fields: Hex; name: string; version: string; chainId: bigint; verifyingContract: Hex; salt: Hex; extensions: List<bigint> } };
    isProved: { arguments: readonly [summary: Whole]; result: boolean };
    judge: { arguments: readonly []; result: Hex };
    offer: { arguments: readonly [made: { requestId: Bytes; datasetId: Bytes; grantHash: Bytes; statement: { answer: Whole; summaries: List<Whole>; proof: { a: List<Whole>; b: List<List<Whole>>; c: List<Whole> } }; receipts: List<Bytes>; words: string }]; result: bigint };
    offerOf: { arguments: readonly [offerId: Whole]; result: { state: bigint; owner: Hex; dueAt: bigint; requestId: Hex; datasetId: Hex; described: Hex } };
    proveReadings: { arguments: readonly [proofs: List<{ summary: Whole; before: Whole; next: Whole; proof: { a: List<Whole>; b: List<List<Whole>>; c: List<Whole> } }>]; result: Record<string, never> };
    proxies: { arguments: readonly []; result: List<Hex> };
    publish: { arguments: readonly [salt: Bytes, requirementHash: Whole, terms: { price: Whole; deadline: Whole; exclusiveUntil: Whole; everyReading: boolean }, exampleRoot: Whole, statement: { answer: Whole; summaries: List<Whole>; proof: { a: List<Whole>; b: List<List<Whole>>; c: List<Whole> } }, words: string]; result: Hex };
    readingsOf: { arguments: readonly [prover: Hex, summary: Whole]; result: bigint };
    records: { arguments: readonly []; result: Hex };
    registry: { arguments: readonly []; result: Hex };
    requestOf: { arguments: readonly [requestId: Bytes]; result: { buyer: Hex; deadline: bigint; everyReading: boolean; price: bigint; exclusiveUntil: bigint; requirementHash: bigint } };
    settle: { arguments: readonly [offerId: Whole]; result: Record<string, never> };
    takeBack: { arguments: readonly [offerId: Whole]; result: Record<string, never> };
    threshold: { arguments: readonly []; result: bigint };
    useOf: { arguments: readonly [datasetId: Bytes]; result: { running: bigint; sold: boolean; exclusiveUntil: bigint } };
    verifier: { arguments: readonly []; result: Hex };
    withdraw: { arguments: readonly [to: Hex]; result: Record<string, never> };
  };
  qualityRecords: {
    isProved: { arguments: readonly [subject: Whole]; result: boolean };
    proveTests: { arguments: readonly [proofs: List<{ subject: Whole; before: Whole; next: Whole; proof: { a: List<Whole>; b: List<List<Whole>>; c: List<Whole> } }>]; result: Record<string, never> };
    stateOf: { arguments: readonly [prover: Hex, subject: Whole]; result: bigint };
    verifier: { arguments: readonly []; result: Hex };
  };
  misbehaviourRecords: {
    count: { arguments: readonly []; result: bigint };
    record: { arguments: readonly [accused: Bytes, kind: Whole, epoch: Whole, height: Whole, view_: Whole, proof: Bytes]; result: Record<string, never> };
    records: { arguments: readonly [from: Whole, max: Whole]; result: List<{ accused: Hex; kind: bigint; epoch: bigint; height: bigint; view_: bigint; blockTime: bigint; proofHash: Hex }> };
  };
}

export interface ContractEvents {
  authorities: {
    Changed: { number: bigint; accounts: List<Hex> };
    Deployed: Record<string, never>;
    EIP712DomainChanged: Record<string, never>;
    Made: { digest: Hex; target: Hex };
    Named: { file: Hex };
  };
  entityRegistry: {
    Deployed: Record<string, never>;
    EIP712DomainChanged: Record<string, never>;
    Enrolled: { pseudonym: Hex; requestKey: Hex; messageKey: Hex; roles: bigint; expiry: bigint; secretCommitment: bigint };
    Revoked: { pseudonym: Hex };
  };
  dataRecords: {
    DataRecorded: { datasetId: Hex; owner: Hex; datasetRoot: bigint; headerHash: Hex; ciphertextHash: Hex; ciphertextSize: bigint; recordedAt: bigint };
    Deployed: Record<string, never>;
    EIP712DomainChanged: Record<string, never>;
  };
  groth16Verifier: {
    Deployed: Record<string, never>;
    Sealed: Record<string, never>;
    VerifyingKeyRegistered: { circuitId: Hex; keyHash: Hex; publicSignals: bigint; data: Hex };
  };
  sharingMarket: {
    Credited: { account: Hex; amount: bigint };
    DeliveryAcknowledged: { offerId: bigint; requestId: Hex; consumer: Hex; dueAt: bigint };
    DeliveryMissing: { offerId: bigint; requestId: Hex; consumer: Hex; bond: bigint; dueAt: bigint };
    DeliveryPosted: { offerId: bigint; requestId: Hex; poster: Hex; delivery: { header: Hex; grant: Hex; fragments: List<Hex> }; dueAt: bigint };
    GrantRevoked: { offerId: bigint; requestId: Hex; owner: Hex };
    OfferAccepted: { offerId: bigint; requestId: Hex; consumer: Hex; acceptance: { recordHash: Hex; headerHash: Hex; ciphertextHash: Hex; price: bigint; arbitersHash: Hex }; dueAt: bigint };
    OfferClaimed: { offerId: bigint; requestId: Hex; owner: Hex; price: bigint };
    OfferConfirmed: { offerId: bigint; requestId: Hex; consumer: Hex; price: bigint };
    OfferExpired: { offerId: bigint; requestId: Hex; owner: Hex };
    OfferGranted: { offerId: bigint; requestId: Hex; owner: Hex; grantHash: Hex; threshold: bigint; proxies: bigint; liveUntil: bigint; dueAt: bigint };
    OfferMade: { offerId: bigint; requestId: Hex; owner: Hex; datasetId: Hex; datasetRoot: bigint; templateId: Hex; deadline: bigint; binding: bigint };
    OfferRefunded: { offerId: bigint; requestId: Hex; consumer: Hex; price: bigint; forfeitedBond: bigint };
    OfferRevoked: { offerId: bigint; requestId: Hex; owner: Hex; price: bigint; forfeitedBond: bigint };
    OfferVerified: { offerId: bigint; requestId: Hex; owner: Hex; segmentCount: bigint; totalRows: bigint };
    RequirementClosed: { requestId: Hex; publisher: Hex; returned: bigint };
    RequirementFunded: { requestId: Hex; publisher: Hex; amount: bigint; escrow: bigint };
    RequirementPublished: { requestId: Hex; publisher: Hex; requirementHash: bigint; fields: { slotCount: bigint; minRows: bigint; timeUsed: boolean; timeFrom: bigint; timeTo: bigint; minSpan: bigint; width: bigint; keywords: List<bigint>; meanHi: List<bigint>; slots: List<{ colHash: bigint; lo: bigint; hi: bigint; meanLo: bigint }> }; terms: { price: bigint; bond: bigint; deadline: bigint; grantWindow: bigint; deliverWindow: bigint; confirmWindow: bigint; currency: Hex; exclusiveUntil: bigint; arbitersHash: Hex }; escrow: bigint; words: string };
    SegmentProved: { offerId: bigint; requestId: Hex; segmentIndex: bigint; rows: bigint; partialValue: bigint };
    Withdrawn: { account: Hex; to: Hex; amount: bigint };
  };
  tradeMarket: {
    Bought: { offerId: bigint; buyer: Hex; dueAt: bigint };
    Closed: { requestId: Hex };
    Deployed: Record<string, never>;
    EIP712DomainChanged: Record<string, never>;
    Ended: { offerId: bigint; state: bigint };
    Offered: { offerId: bigint; requestId: Hex; owner: Hex; datasetId: Hex; grantHash: Hex; answer: bigint; summaries: List<bigint>; words: string };
    Published: { requestId: Hex; buyer: Hex; requirementHash: bigint; terms: { price: bigint; deadline: bigint; exclusiveUntil: bigint; everyReading: boolean }; words: string };
    ReadingsProved: { summary: bigint; prover: Hex; next: bigint };
    Withdrawn: { account: Hex; to: Hex; amount: bigint };
  };
  qualityRecords: {
    Deployed: Record<string, never>;
    TestProved: { subject: bigint; prover: Hex; next: bigint };
  };
  misbehaviourRecords: {
    MisbehaviourRecorded: { accused: Hex; number: bigint; kind: bigint; epoch: bigint; height: bigint; view_: bigint; proof: Hex };
  };
}
