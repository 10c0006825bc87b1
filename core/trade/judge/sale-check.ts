/**
 * If a buyer does not confirm a purchase, an authority's judge (judge.ts) decrypts the sold file and checks it against the offer.
 * The file is untrusted, so this check runs in a worker thread with a memory limit. The file's key is the only secret that the thread gets.
 */

import { assert } from '../../base/assert.ts';
import { previewHash } from '../../dataset/table/preview.ts';
import { FALSE_PREVIEW } from '../../dataset/table/preview-shape.ts';
import { loadPoseidon } from '../../platform/proving/poseidon.ts';
import type { Judgement } from '../../platform/rules/market/messages.ts';
import type { PreviewClaim } from '../../platform/rules/market/preview-claim.ts';
import type { KeyedFolder } from '../../platform/tables/keyed-folder.ts';
import { temporaryFolder } from '../../platform/tables/keyed-folder.ts';
import type { TableKey } from '../../platform/tables/payload-file.ts';
import { type ExpectedTable, openPlainTable } from '../../platform/tables/received-table.ts';
import { withTable } from '../../platform/tables/table-folder.ts';
import { previewOfReceived } from '../../platform/tables/table-preview.ts';
import { evaluateTests, firstFailed } from '../../proofs/quality/table-tests.ts';
import { failedTestReason } from '../rules/failed-tests.ts';

export interface JudgedFile {
  readonly ciphertext: string;
  /** Temporary folder for the unpacked file. */
  readonly folder: string;
  readonly key: TableKey;
  readonly expected: ExpectedTable;
}

export interface JudgedSale<Claims = unknown> extends JudgedFile {
  /** Whether the offer promises the quality tests of the request in `expected.asked`. */
  readonly hasTests: boolean;
  readonly preview: PreviewClaim | null;
  /** What the judge's policy has read in the offer. */
  readonly claims: Claims;
}

/** Checks a sold file. `checkClaims` gets the folder of the unpacked table, and returns why the table differs from the claims, or null. */
export async function checkSale<Claims>(
  { ciphertext, folder: path, key, expected, hasTests, preview, claims }: JudgedSale<Claims>,
  checkClaims: (folder: KeyedFolder, claims: Claims) => Promise<string | null>,
): Promise<Judgement> {
  const folder = temporaryFolder(path);
  const verdict = await openPlainTable(ciphertext, folder, key, expected, await loadPoseidon(), {});
  if (!verdict.ok) return verdict;
  const reason = (await checkClaims(folder, claims)) ?? (hasTests ? await checkTests(folder, expected) : null);
  if (reason !== null) return { ok: false, step: 4, reason };
  if (preview === null || previewHash(await previewOfReceived(folder, preview.level)) === preview.hash) return { ok: true };
  return { ok: false, step: 4, reason: FALSE_PREVIEW };
}

async function checkTests(folder: KeyedFolder, { asked }: ExpectedTable): Promise<string | null> {
  assert(asked !== null, 'promised tests need their columns');
  const failed = firstFailed(await withTable(folder, (table) => evaluateTests(table, asked.requirement, asked.positions)));
  return failed === null ? null : failedTestReason(asked.requirement, failed);
}
