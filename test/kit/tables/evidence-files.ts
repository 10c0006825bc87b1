/** Verifies evidence files that a test has changed. The genuine ones are in test/vectors/evidence, each beside its network file. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from 'vitest';
import { isAppError } from '../../../core/base/app-error.ts';
import { VerificationError } from '../../../core/ledger/chain-verifier.ts';
import { readNetworkFile, signNetworkFile } from '../../../core/platform/rules/network/network-file.ts';
import { readRecordedTrade } from '../../../core/program/evidence/recorded-trade.ts';
import { parseEvidence } from '../../../core/program/evidence/rules/document.ts';
import { evidenceFiles } from '../../../core/program/evidence/rules/files.ts';
import { verifyEvidence } from '../../../core/program/evidence/verify.ts';
import { operatorKey } from '../networks/network-file.ts';
import { zipOf } from './zip.ts';

export type Files = Record<string, string | Buffer>;

export const documentIn = (files: Files) => JSON.parse(String(files['evidence.json']));

export function evidenceVectors(subfolder: string) {
  const folder = mkdtempSync(join(tmpdir(), 'evidence-'));
  afterAll(() => rmSync(folder, { recursive: true }));
  const vector = (name: string) => join(import.meta.dirname, '../../vectors/evidence', subfolder, name);
  const networkFile = readFileSync(vector('network.json'), 'utf8');
  const { network } = readNetworkFile(networkFile);
  const networkWith = (fields: object) => signNetworkFile({ ...JSON.parse(networkFile).network, ...fields }, operatorKey);

  function verify(files: Files | Buffer, trusted = networkFile) {
    const path = join(folder, 'evidence.zip');
    writeFileSync(path, Buffer.isBuffer(files) ? files : zipOf(files));
    return verifyEvidence({ path, networkFile: trusted });
  }

  /** Packs a changed document as a careful forger would: with a report and proof files that match it, if it can produce them. */
  async function repack(document: { table?: unknown }, original: Files, trusted = networkFile): Promise<Files> {
    const text = JSON.stringify(document);
    try {
      const evidence = parseEvidence(text);
      const files = Object.fromEntries(evidenceFiles(evidence, await readRecordedTrade(evidence, readNetworkFile(trusted).network)));
      return evidence.table === null ? files : { ...files, 'table.bin': original['table.bin'] ?? '' };
    } catch (error) {
      if (!isAppError(error) && !(error instanceof VerificationError)) throw error;
      return { ...original, 'evidence.json': text };
    }
  }

  return { folder, vector, networkFile, network, networkWith, verify, repack };
}
