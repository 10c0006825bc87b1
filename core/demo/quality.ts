/**
 * The last stages of `vouchsafe demo --quality`, after a sale with quality tests (docs/spec/quality.md).
 * They show that the tests are recorded as proved, and that an owner with a stuck sensor cannot get such a record, even if it cheats.
 */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { assert } from '../base/assert.ts';
import type { Hex } from '../base/bytes.ts';
import type { ColumnCommitment } from '../dataset/table/commitment.ts';
import type { Column } from '../dataset/table/table.ts';
import type { OpenHome } from '../platform/member/home/open-home.ts';
import { loadPoseidon } from '../platform/proving/poseidon.ts';
import { proveStatement } from '../platform/proving/prove-statement.ts';
import { QUALITY_CIRCUIT, qualityKeysForRequests } from '../platform/rules/network/quality-keys.ts';
import { columnsAsked } from '../proofs/conditions/columns-asked.ts';
import { type Requirement, testsAsked } from '../proofs/conditions/requirement.ts';
import { encodeTest } from '../proofs/quality/encoding.ts';
import { type QualityProofs, qualityProofs } from '../proofs/quality/statements.ts';
import type { QualityTest } from '../proofs/quality/tests.ts';
import { requireDataset } from '../trade/datasets/datasets.ts';
import { importTable } from '../trade/datasets/tables.ts';
import { requirePublishedRequest } from '../trade/market/requests/published-requests.ts';
import { codeOf, refusalOf, type Sale, tryOn } from './sale.ts';
import type { StoryListener, StoryPlan } from './story-parts.ts';
import { withStuckSensor } from './stuck-sensor.ts';

export const QUALITY_ROWS = 2000;
/** A live sensor, no spikes, and enough events. The stuck sensor fails the first test. */
export const demoTests: readonly QualityTest[] = [
  { test: 'flat', readings: 60 },
  { test: 'jumps', atMost: 3, above: '20' },
  { test: 'range', above: '90', atLeast: '50' },
];

export async function playQuality(plan: StoryPlan, sale: Sale, owner: OpenHome, listener: StoryListener): Promise<void> {
  listener.stage(0, 'Look up the quality tests');
  const keys = qualityKeysForRequests(owner.network);
  assert(keys !== undefined, "the demo's network has the key for quality tests");
  const { address } = keys;
  const published = await requirePublishedRequest(owner, sale.requestId);
  const sold = await chainsOf(owner, sale.datasetId, published.requirement);
  const recorded = await Promise.all(sold.map(({ subject }) => owner.trade.isTestProved(address, subject)));
  listener.check(`the contract verified the proofs of all ${sold.length} tests, once for all buyers`, recorded.every(Boolean));

  listener.stage(0, 'Try to sell a stuck sensor');
  const datasetId = await importStuckSensor(plan, owner);
  const { slots } = await tryOn(owner, sale.requestId, datasetId);
  const [flat, ...others] = slots.flatMap(({ tests, claims }) => [...tests, ...claims]);
  listener.check(
    `the owner's program finds ${flat?.found} flat readings in a row, and all other conditions hold`,
    flat?.holds === false && others.every(({ holds }) => holds),
  );

  // The owner now bypasses its program. The flat line lies within the first proof's readings.
  const [stuck] = (await chainsOf(owner, datasetId, published.requirement)) as [QualityProofs];
  const prove = (chain: QualityProofs) =>
    proveStatement(owner.prover, QUALITY_CIRCUIT, chain.statement(0), { key: keys.circuit.provingKey.sha256 });
  const code = await codeOf(prove(stuck));
  listener.check(`the circuit refuses: it cannot prove that this sensor is live (${code})`, code === 'PROOF_WITNESS_REFUSED');

  const { publicSignals, proof } = await prove(sold[0] as QualityProofs);
  const [, before, next] = publicSignals as [string, string, string];
  const link = { subject: String(stuck.subject), before, next, proof };
  const call = { contract: 'qualityRecords', address, method: 'proveTests', arguments: [[link]] } as const;
  const refusal = await refusalOf(owner.outbox.perform('proof-of-other-data', owner.keysOf(0).account, call));
  listener.check(`the contract refuses a true proof of the live sensor for the stuck one: ${refusal}`, refusal.startsWith('ProofInvalid'));
}

async function importStuckSensor({ folder, data }: StoryPlan, owner: OpenHome): Promise<Hex> {
  const path = join(folder, 'made-up-stuck-sensor.csv');
  await writeFile(path, withStuckSensor((await readFile(data, 'utf8')).split('\n')).join('\n'));
  return (await importTable(owner, path, { pseudonymIndex: 0, units: new Map() })).datasetId;
}

/** Returns the statements of each test for one of the owner's datasets, without checking that the dataset passes. */
async function chainsOf(owner: OpenHome, datasetId: Hex, requirement: Requirement): Promise<QualityProofs[]> {
  const tables = await owner.tables;
  const { columns } = await tables.document(datasetId);
  const position = columnsAsked(requirement, columns)[0] as number;
  const commitment = await tables.commitment(await requireDataset(owner, datasetId), {});
  const committed = commitment.columns[position] as ColumnCommitment;
  const cells = await tables.cells(datasetId, position, {});
  const hash = await loadPoseidon();
  const encoded = testsAsked(requirement).map(({ test, unit }) => encodeTest(test, unit, columns[position] as Column));
  return encoded.map((test) => qualityProofs(committed, cells, test, hash));
}
