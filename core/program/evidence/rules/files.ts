/**
 * Generates the text files inside an evidence file, which is the archive with which an auditor verifies a trade offline.
 * The verifier generates these files again from the facts that it has verified, and refuses the evidence if any file differs.
 */
import { sha256 } from '@noble/hashes/sha2.js';
import { toHex, utf8 } from '../../../base/bytes.ts';
import { canonicalJson, type Evidence } from './document.ts';
import { writeReport } from './report.ts';
import { type RecordedTrade, verifyingKeyOf } from './trade.ts';

export const DOCUMENT_NAME = 'evidence.json';
export const TABLE_NAME = 'table.bin';

/** Returns each file's text by its name. The proofs and keys have the formats of snarkjs. */
export function evidenceFiles(evidence: Evidence, trade: RecordedTrade): Map<string, string> {
  const files = new Map([[DOCUMENT_NAME, canonicalJson(evidence)]]);
  const keyHashes = new Map<string, string>();
  for (const circuit of new Set(trade.proofs.map((proof) => proof.circuit))) {
    const key = canonicalJson(verifyingKeyOf(trade, circuit));
    files.set(`keys/${circuit}.json`, key);
    keyHashes.set(circuit, toHex(sha256(utf8(key))).slice(2));
  }
  for (const { name, publicSignals, proof } of trade.proofs) {
    files.set(`proofs/${name}/public.json`, canonicalJson(publicSignals));
    files.set(`proofs/${name}/proof.json`, canonicalJson(proof));
  }
  return files.set('report.txt', writeReport(evidence, trade, keyHashes));
}
