/**
 * If a buyer complains about a purchase, an authority's judge (judge.ts) decrypts the sold file and checks it against the offer.
 * The file is untrusted, so this check runs in a worker thread with a memory limit. The file's keys are the only secrets that it gets.
 */

import { assert } from '../../base/assert.ts';
import { previewHash } from '../../dataset/table/preview.ts';
import { FALSE_PREVIEW } from '../../dataset/table/preview-shape.ts';
import { loadPoseidon } from '../../platform/proving/poseidon.ts';
import type { Judgement } from '../../platform/rules/market/messages.ts';
import type { PreviewClaim } from '../../platform/rules/market/preview-claim.ts';
import { type KeyedFolder, temporaryFolder } from '../../platform/tables/keyed-folder.ts';
import type { TableKey } from '../../platform/tables/payload-file.ts';
import { type ExpectedTable, openTable } from '../../platform/tables/received-table.ts';
import { withTable } from '../../platform/tables/table-folder.ts';
import { previewOfReceived } from '../../platform/tables/table-preview.ts';
import type { ColumnMapping } from '../../proofs/conditions/column-mapping.ts';
import { findFalseColumns } from '../../proofs/conditions/further-columns.ts';
import { evaluateTests, firstFailed } from '../../proofs/quality/table-tests.ts';
import { failedTestReason, falseColumnReason } from '../rules/failed-tests.ts';

export interface JudgedSale<Claims = unknown> {
  readonly ciphertext: string;
  /** Temporary folder for the unpacked file. */
  readonly folder: string;
  readonly key: TableKey;
  readonly expected: ExpectedTable;
  /** The offered columns, if the offer promises the quality tests and further columns of the request in `expected.asked`. */
  readonly promised: ColumnMapping | null;
  readonly preview: PreviewClaim | null;
  /** What the judge's policy has read in the offer. */
  readonly claims: Claims;
}

/** Checks a sold file. `checkClaims` gets the folder of the unpacked table, and returns why the table differs from the claims, or null. */
export async function checkSale<Claims>(
  { ciphertext, folder: path, key, expected, promised, preview, claims }: JudgedSale<Claims>,
  checkClaims: (folder: KeyedFolder, claims: Claims) => Promise<string | null>,
): Promise<Judgement> {
  const folder = temporaryFolder(path);
  const verdict = await openTable(ciphertext, folder, key, expected, await loadPoseidon(), {});
  if (!verdict.ok) return verdict;
  const reason = (await checkClaims(folder, claims)) ?? (promised && (await checkPromise(folder, expected, promised)));
  if (reason !== null) return { ok: false, step: 4, reason };
  if (preview === null || previewHash(await previewOfReceived(folder, preview.level)) === preview.hash) return { ok: true };
  return { ok: false, step: 4, reason: FALSE_PREVIEW };
}

function checkPromise(folder: KeyedFolder, { asked }: ExpectedTable, mapping: ColumnMapping): Promise<string | null> {
  assert(asked !== null, 'a promise needs its request');
  const { requirement, positions } = asked;
  return withTable(folder, async (table) => {
    const [falseColumn] = await findFalseColumns(table, requirement, mapping);
    if (falseColumn !== undefined) return falseColumnReason(requirement, falseColumn);
    const failed = firstFailed(await evaluateTests(table, requirement, positions));
    return failed === null ? null : failedTestReason(requirement, failed);
  });
}
