/**
 * This worker thread decrypts two datasets and compares them. An authority's judge (judge.ts) starts it when the operator suspects that
 * both datasets hold the same data. The thread has a memory limit, because it parses untrusted data.
 */

import { parentPort, workerData } from 'node:worker_threads';
import { compareTables } from '../../dataset/table/compare.ts';
import { loadPoseidon } from '../../platform/proving/poseidon.ts';
import { temporaryFolder } from '../../platform/tables/keyed-folder.ts';
import { openTable } from '../../platform/tables/received-table.ts';
import { withTable } from '../../platform/tables/table-folder.ts';
import type { JudgedFile } from './sale-check.ts';

const inputFiles = (workerData as { files: readonly [JudgedFile, JudgedFile] }).files;
const withTemporaryFolder = (file: JudgedFile) => ({ ...file, folder: temporaryFolder(file.folder) });
const files = [withTemporaryFolder(inputFiles[0]), withTemporaryFolder(inputFiles[1])] as const;
const hash = await loadPoseidon();
const originals: (string | null)[] = [];
for (const { ciphertext, folder, key, expected } of files) {
  const verdict = await openTable(ciphertext, folder, key, expected, hash, {});
  if (!verdict.ok) throw new Error(verdict.reason);
  originals.push(verdict.document.original?.sha256 ?? null);
}
const [first, second] = files;
const comparison = await withTable(first.folder, (one) => withTable(second.folder, (other) => compareTables(one, other)));
parentPort?.postMessage({ isSameFile: originals[0] !== null && originals[0] === originals[1], ...comparison });
