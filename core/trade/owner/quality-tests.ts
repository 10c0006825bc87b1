/**
 * The owner's side of a request's quality tests (docs/spec/quality.md): the refusals before an offer, and the proofs that a buyer demands.
 * Invariant: all tests are evaluated before anything is sent for an offer, because a chain of proofs that breaks off shows where the data
 * fails.
 */

import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import type { ColumnCommitment } from '../../dataset/table/commitment.ts';
import type { Column } from '../../dataset/table/table.ts';
import type { LocalHome, TradingHome } from '../../platform/member/home/ports.ts';
import { checkQualityKeys } from '../../platform/member/home/trade-tools.ts';
import { loadPoseidon } from '../../platform/proving/poseidon.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import type { QualityKeys } from '../../platform/rules/network/network-file.ts';
import { QUALITY_CIRCUIT, qualityKeysAt } from '../../platform/rules/network/quality-keys.ts';
import { transferOf, type Watch } from '../../platform/rules/workflows/watch.ts';
import { columnMappingOf } from '../../proofs/conditions/column-mapping.ts';
import { provedTests, type Requirement, SLOTS_MAX, testsAsked } from '../../proofs/conditions/requirement.ts';
import { encodeTest } from '../../proofs/quality/encoding.ts';
import { describeTest } from '../../proofs/quality/sentences.ts';
import { qualityProofCount, qualityProofs, testSubject } from '../../proofs/quality/statements.ts';
import { firstFailed } from '../../proofs/quality/table-tests.ts';
import type { ProofChain } from '../datasets/proof-chains.ts';
import type { KnownRequest } from '../market/requests/published-requests.ts';
import type { ReadyDataset } from '../rules/datasets/dataset-record.ts';
import { falseColumnWarning } from '../rules/failed-tests.ts';
import { notMetError, type SaleWork } from '../rules/sale-record.ts';

/** A suggested part has at least this many readings, unless the buyer has chosen a minimum. */
const PART_READINGS_MIN = 30;

/**
 * Adds a minimum of readings to each tested column for which the buyer has set none. A few readings pass almost any test, and even a dead
 * sensor passes a flat-line test that allows more equal readings than there are.
 */
export function withEnoughReadings(requirement: Requirement): Requirement {
  const slots = requirement.slots.map((slot) => {
    const hasMinimum = slot.claims.some((claim) => claim.fact === 'values' && 'atLeast' in claim && Number(claim.atLeast) > 1);
    if (!slot.tests?.length || hasMinimum) return slot;
    const minimum = Math.max(PART_READINGS_MIN, ...slot.tests.map((test) => ('readings' in test ? test.readings + 1 : 0)));
    return { ...slot, claims: [...slot.claims, { fact: 'values', atLeast: String(minimum) }] };
  });
  return { ...requirement, slots };
}

/** Returns the keys with which the request's tests must be proved. Returns undefined if the buyer checks them on delivery. */
function keysAsked({ network }: LocalHome, requirement: Requirement): QualityKeys | undefined {
  return provedTests(requirement).length === 0 ? undefined : qualityKeysAt(network, requirement.testRecords as Hex);
}

/** Returns why no dataset can be offered for a request's tests, or null if offers are possible. */
export function testsRefusal(openHome: LocalHome, requirement: Requirement): AppError | null {
  const consequence = 'Nothing was proved, offered or sent for it.';
  if (requirement.hasUnknownTests)
    return new AppError('OFFER_TESTS_UNKNOWN', {
      what: 'This request has quality tests that this version of Vouchsafe cannot read.',
      consequence,
      remedy: 'Update Vouchsafe. If you have the newest version, ignore this request.',
    });
  if (provedTests(requirement).length === 0 || keysAsked(openHome, requirement) !== undefined) return null;
  return new AppError('OFFER_TESTS_UNKNOWN', {
    what: 'This request wants the proofs of its quality tests in a contract that your network file does not list.',
    consequence,
    remedy: 'If the operator has just added quality tests to the network, try again in a few minutes. Otherwise ignore this request.',
  });
}

export function requireKnownTests(openHome: LocalHome, requirement: Requirement): void {
  const refusal = testsRefusal(openHome, requirement);
  if (refusal !== null) throw refusal;
}

/**
 * Checks the promise of a stored offer as a judge would, on the dataset that is sold.
 * A stored draft may never have been checked against the tests.
 * @throws AppError `OFFER_NOT_MET`, `OFFER_TESTS_UNKNOWN`
 */
export async function requirePromiseHolds(
  openHome: LocalHome,
  requirement: Requirement,
  { datasetId, positions }: SaleWork,
  options: TransferOptions,
): Promise<void> {
  requireKnownTests(openHome, requirement);
  if (requirement.slots.length > SLOTS_MAX) {
    const tables = await openHome.tables;
    const mapping = columnMappingOf((await tables.document(datasetId)).columns, positions);
    const [falseColumn] = await tables.falseColumns(datasetId, requirement, mapping, options);
    if (falseColumn !== undefined) throw notMetError(falseColumnWarning(requirement, falseColumn));
  }
  const asked = testsAsked(requirement);
  if (asked.length === 0) return;
  const results = await (await openHome.tables).evaluateTests(datasetId, requirement, positions, null, options);
  const failed = asked[firstFailed(results) ?? -1];
  if (failed) throw notMetError(say`The data fails this quality test: ${describeTest(failed.test, failed.unit, requirement.slots)}.`);
}

/** Returns a chain of proofs for each test that the request wants proved. Equal tests of one column share a chain. */
export async function testChains(
  openHome: TradingHome,
  dataset: ReadyDataset,
  { request, requirement }: KnownRequest,
  positions: readonly number[],
  watch: Watch,
): Promise<ProofChain[]> {
  const keys = keysAsked(openHome, requirement);
  if (keys === undefined) return [];
  const { address } = keys;
  const { datasetId } = dataset;
  const { trade } = openHome;
  const tables = await openHome.tables;
  const { columns, rows } = await tables.document(datasetId);
  const commitment = await tables.commitment(dataset, transferOf(openHome, watch));
  const hash = await loadPoseidon();

  const chains = new Map<bigint, ProofChain>();
  for (const asked of provedTests(requirement)) {
    const position = positions[asked.slot] as number;
    const column = commitment.columns[position] as ColumnCommitment;
    const test = encodeTest(asked.test, asked.unit, columns[position] as Column);
    const subject = testSubject(column.content, test, hash);
    const name = subject.toString(16).padStart(64, '0');
    chains.set(subject, {
      circuit: QUALITY_CIRCUIT,
      key: keys.circuit.provingKey.sha256,
      name,
      length: qualityProofCount(rows),
      step: `test-${address.slice(-16)}-${name.slice(-40)}`,
      statements: async () => qualityProofs(column, await tables.cells(datasetId, position, transferOf(openHome, watch)), test, hash),
      isProved: () => trade.isTestProved(address, subject),
      stateOf: (sender) => trade.testStateOf(address, sender, subject),
      call: async (links) => {
        // A proof that was made with a hostile key could reveal readings.
        await checkQualityKeys(openHome, keys, request.market, watch);
        return { contract: 'qualityRecords', address, method: 'proveTests', arguments: [links] };
      },
    });
  }
  return [...chains.values()];
}
