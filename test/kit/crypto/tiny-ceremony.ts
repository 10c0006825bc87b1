/**
 * Gives tiny circuits and a tiny public file to the ceremonies of a test. Only the processes that compute a ceremony are changed,
 * so this works for nodes, commands and released programs alike.
 */
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { circuitFolder } from '../../../circuits/build.ts';
import { chainSection } from '../../../core/platform/proving/ceremony/powers-file.ts';
import { readSections, sectionOf, writeSections } from '../../../core/platform/proving/ceremony/section-file.ts';
import { writeKnownPowers, writeTinyCircuit } from './ceremony-files.ts';

/** With this many constraints, each step of a rehearsal still lasts long enough for a test to interrupt it. */
const REHEARSAL_CONSTRAINTS = 200;

/**
 * Applies to the processes that start from now on. Returns a phase 1 file that counts as public, and one that does not.
 * The resulting keys can prove a trade only with `forTrades`, which takes longer, because its circuits have the real ones' wires.
 */
export async function enableTinyCeremonies(folder: string, { forTrades = false } = {}) {
  const power = forTrades ? 10 : 5;
  const privateFile = join(folder, 'private.ptau');
  const publicFile = join(folder, 'public.ptau');
  for (const [circuit, publicSignals] of Object.entries({ requirement: 7, readings: 3, quality: 3 })) {
    const path = join(folder, `${circuit}.r1cs`);
    if (forTrades) await writeWithoutConstraints(circuit, path);
    else await writeTinyCircuit(path, circuit === 'quality' ? 12 : 20, publicSignals);
  }
  await writeTinyCircuit(join(folder, 'small-readings.r1cs'), REHEARSAL_CONSTRAINTS, 3);
  await writeKnownPowers(privateFile, power);
  const preload = join(folder, 'tiny-ceremony.mjs');
  writeFileSync(preload, preloadFor(power, await writeAsPublic(privateFile, publicFile)));
  process.env.NODE_OPTIONS = `${process.env.NODE_OPTIONS ?? ''} --import=${pathToFileURL(preload)}`;
  return { publicFile, privateFile };
}

/** Writes a circuit's wires, with 1,000 constraints that are all 0 * 0 = 0, as quick-proofs.ts does for development keys. */
async function writeWithoutConstraints(circuit: string, out: string): Promise<void> {
  const rows = 1000;
  const header = sectionOf(new Map(await readSections(join(circuitFolder(circuit), 'circuit.r1cs'), 'r1cs')), 1);
  header.writeUInt32LE(rows, header.length - 4);
  // Each of a constraint's three sides is a count of four bytes.
  const constraints = Buffer.alloc(rows * 3 * 4);
  await writeSections(out, 'r1cs', new Map([header, constraints].map((bytes, at) => [at + 1, bytes])));
}

/** Copies a phase 1 file without its contributions, which gives it the format of a public file. Returns the copy's SHA-256. */
export async function writeAsPublic(powers: string, out: string): Promise<string> {
  const sections = new Map(await readSections(powers, 'ptau'));
  for (const id of Object.values(chainSection)) sections.delete(id);
  await writeSections(out, 'ptau', sections);
  return createHash('sha256').update(readFileSync(out)).digest('hex');
}

function preloadFor(power: number, hash: string): string {
  return `
    import { existsSync } from 'node:fs';
    import { basename, dirname, join } from 'node:path';
    import { pathToFileURL } from 'node:url';
    if (process.argv[1]?.endsWith('ceremony-process.ts')) {
      const program = pathToFileURL(process.argv[1]);
      const { Constraints } = await import(new URL('constraints.ts', program));
      // Released programs have this file in other folders, and the second preview lacks it.
      const places = ['rules/network/', 'sharing/network/', 'sharing/'].map((folder) => new URL('../../' + folder + 'public-files.ts', program));
      const place = places.find(existsSync);
      const { read } = Constraints;
      Constraints.read = (path) => read(join(import.meta.dirname, basename(dirname(path)) + '.r1cs'));
      if (place) (await import(place)).publicFiles.push({ power: ${power}, algorithm: 'sha256', hash: '${hash}' });
    }`;
}
