/** Compares the dependencies of the Linux packages with the binaries in an unpacked app. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { linkedLibraries, loadedLibraries } from '../setup/linux-libraries.mjs';

/** These come with libc.so.6. */
const partOfGlibc = /^(?:ld-linux.*|libdl|libm|libpthread|librt)\.so/;
/** The start of a 64-bit, little-endian ELF file. */
const ELF_START = '\x7fELF\x02\x01';
const SHT_DYNAMIC = 6;
const DT_NEEDED = 1;

/** Returns the libraries that a binary links but the table lacks, and those of the table that no binary uses. */
export function compareLibraries(folder) {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const used = new Set();
  for (const { parentPath, name } of files) {
    // Native modules also bring a binary for musl, on which Electron does not run.
    if (name.includes('musl')) continue;
    const content = readFileSync(path.join(parentPath, name));
    if (content.toString('latin1', 0, ELF_START.length) !== ELF_START) continue;
    for (const library of linkedBy(content)) used.add(library);
    for (const library of Object.keys(loadedLibraries)) if (content.includes(library)) used.add(library);
  }
  const listed = Object.keys({ ...linkedLibraries, ...loadedLibraries });
  const available = [...listed, ...files.map(({ name }) => name)];
  return {
    missing: [...used].filter((library) => !available.includes(library) && !partOfGlibc.test(library)),
    unused: listed.filter((library) => !used.has(library)),
  };
}

/** Reads what `readelf --dynamic` shows as NEEDED. The offsets are those of elf(5). */
function linkedBy(elf) {
  const numberAt = (offset) => Number(elf.readBigUInt64LE(offset));
  const sections = Array.from({ length: elf.readUInt16LE(0x3c) }, (_, index) => {
    const header = numberAt(0x28) + index * elf.readUInt16LE(0x3a);
    return {
      type: elf.readUInt32LE(header + 0x04),
      start: numberAt(header + 0x18),
      size: numberAt(header + 0x20),
      link: elf.readUInt32LE(header + 0x28),
    };
  });
  const dynamic = sections.find(({ type }) => type === SHT_DYNAMIC);
  if (dynamic === undefined) return [];
  const names = [];
  for (let entry = dynamic.start; entry < dynamic.start + dynamic.size; entry += 16) {
    if (numberAt(entry) !== DT_NEEDED) continue;
    const start = sections[dynamic.link].start + numberAt(entry + 8);
    names.push(elf.toString('latin1', start, elf.indexOf(0, start)));
  }
  return names;
}
