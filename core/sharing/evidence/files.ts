/** The text files inside an evidence file. A verifier writes them again from what it has verified, and refuses any difference. */
import { sha256 } from '@noble/hashes/sha2.js';
import canonicalize from 'canonicalize';
import { toHex, utf8 } from '../../base/bytes.ts';
import type { Evidence } from './document.ts';
import { writeReport } from './report.ts';
import type { RecordedTrade } from './trade.ts';

export const DOCUMENT_NAME = 'evidence.json';
export const TABLE_NAME = 'table.bin';

/** RFC 8785 gives each value exactly one text, so a hash of the text identifies the value. */
const json = (value: unknown): string => canonicalize(value) ?? 'null';

/** Returns each file's text by its name. The proofs and keys have the formats of snarkjs. */
export function evidenceFiles(evidence: Evidence, trade: RecordedTrade): Map<string, string> {
  const files = new Map([[DOCUMENT_NAME, json(evidence)]]);
  const keyHashes = new Map<string, string>();
  for (const circuit of new Set(trade.proofs.map((proof) => proof.circuit))) {
    const key = json(trade.market.circuits[circuit]?.verifyingKey);
    files.set(`keys/${circuit}.json`, key);
    keyHashes.set(circuit, toHex(sha256(utf8(key))).slice(2));
  }
  for (const { name, publicSignals, proof } of trade.proofs) {
    files.set(`proofs/${name}/public.json`, json(publicSignals));
    files.set(`proofs/${name}/proof.json`, json(proof));
  }
  return files.set('report.txt', writeReport(evidence, trade, keyHashes));
}
