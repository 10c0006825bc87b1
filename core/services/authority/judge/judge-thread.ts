/**
 * This worker thread decrypts and checks one file for the judge.
 * The file is untrusted, so the thread has a memory limit, and the file's key is the only secret that the thread gets.
 */

import { parentPort, workerData } from 'node:worker_threads';
import { temporaryFolder } from '../../../adapters/datasets/keyed-folder.ts';
import { type ExpectedTable, openTable, type TableKey } from '../../../adapters/datasets/received-table.ts';
import { loadPoseidon } from '../../../adapters/proving/poseidon.ts';

export interface JudgedFile {
  readonly ciphertext: string;
  /** Temporary folder for the unpacked file. */
  readonly folder: string;
  readonly key: TableKey;
  readonly expected: ExpectedTable;
}

const { ciphertext, folder, key, expected } = workerData as JudgedFile;
const verdict = await openTable(ciphertext, temporaryFolder(folder), key, expected, await loadPoseidon(), {});
parentPort?.postMessage(verdict.ok ? { ok: true } : verdict);
