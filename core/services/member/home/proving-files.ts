/** Tells how much a member must still download before it can make its first offer (docs/spec/proving.md, "Downloads"). */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { Documents } from '../../../sharing/documents/documents.ts';
import type { CeremonyFile } from '../../../sharing/network/ceremony.ts';
import type { TradeMarket } from '../../../sharing/network/network-file.ts';

export interface Download {
  readonly bytes: number;
  readonly doneBytes: number;
}

interface Folders {
  /** The cache of circuits and proving keys. */
  readonly artifacts: string;
  /** Where the check of a ceremony keeps its files. */
  readonly keysCheck: string;
}

/** Returns null if nothing is missing. It reads the files' sizes, so it also sees a download by another process. */
export async function pendingDownload(market: TradeMarket | undefined, documents: Documents, folders: Folders): Promise<Download | null> {
  const circuit = market?.circuits.requirement;
  if (market === undefined || circuit === undefined) return null;
  const parts = [circuit.witnessCalculator, circuit.provingKey].map((file) => progressOf(folders.artifacts, file));
  if (market.ceremony !== undefined) {
    // The check needs the phase 1 file unless the first keys are known. Finding that out is slow, so the size is an upper bound.
    const { isChecked } = await import('../../ceremony/checks.ts');
    if (!(await isChecked(documents, market))) parts.push(progressOf(folders.keysCheck, market.ceremony.powers));
  }
  const total = parts.reduce((sum, part) => ({ bytes: sum.bytes + part.bytes, doneBytes: sum.doneBytes + part.doneBytes }));
  return total.doneBytes < total.bytes ? total : null;
}

function progressOf(folder: string, { sha256, bytes }: CeremonyFile): Download {
  const sizeOf = (suffix: string) => statSync(join(folder, sha256.slice(2) + suffix), { throwIfNoEntry: false })?.size ?? 0;
  return { bytes, doneBytes: sizeOf('') === bytes ? bytes : Math.min(bytes, sizeOf('.download')) };
}
