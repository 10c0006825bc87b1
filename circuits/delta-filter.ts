/**
 * Delta-encodes the wire numbers of an r1cs file. All instances of a template then have the same bytes, which halves the compressed size.
 * The format is described in groth16/development-key.cpp.
 */
import type { Filter } from '../scripts/setup/precompiled.ts';

const HEADER_BYTES = 12;
const CONSTRAINTS_SECTION = 2;
const LABELS_SECTION = 3;
/** A wire's number and its coefficient. */
const TERM_BYTES = 4 + 32;
const LABEL_BYTES = 8;

export const deltaFilter: Filter = (direction, name, content) => {
  if (!name.endsWith('.r1cs')) return content;
  const result = Buffer.from(content);
  let previous = 0;
  for (const at of numberOffsets(content)) {
    const value = content.readInt32LE(at);
    result.writeInt32LE(direction === 'encode' ? value - previous : value + previous, at);
    previous = direction === 'encode' ? value : value + previous;
  }
  return result;
};

/** Yields the offsets of the wire numbers in the constraints, and of the wires' labels. */
function* numberOffsets(r1cs: Buffer): Generator<number> {
  for (let at = HEADER_BYTES; at < r1cs.length;) {
    const section = r1cs.readUInt32LE(at);
    const end = at + HEADER_BYTES + Number(r1cs.readBigUInt64LE(at + 4));
    at += HEADER_BYTES;
    while (section === CONSTRAINTS_SECTION && at < end) {
      const sideEnd = at + 4 + r1cs.readUInt32LE(at) * TERM_BYTES;
      for (at += 4; at < sideEnd; at += TERM_BYTES) yield at;
    }
    for (; section === LABELS_SECTION && at < end; at += LABEL_BYTES) yield at;
    at = end;
  }
}
