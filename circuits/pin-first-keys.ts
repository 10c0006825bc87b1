/**
 * Computes each circuit's "first key", which is its proving key before any contribution to a ceremony.
 * Adds the hashes of these keys to first-keys.json, under the hash of the phase 1 file.
 * Usage: pin-first-keys.ts FILE, where FILE is a public phase 1 file (Powers of Tau).
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkPowers, computeFirstKeys } from '../core/platform/proving/ceremony/ceremony.ts';
import { constraintsOf } from '../core/platform/proving/circuit-artifacts.ts';
import { releasedCircuits } from './catalogue.ts';
import pins from './first-keys.json' with { type: 'json' };

async function pin(powers: string | undefined): Promise<void> {
  if (powers === undefined || !(await checkPowers({ powers })).isPublic)
    throw new Error('Only keys from a public file can be pinned. Pass the path of a file that docs/operate/ceremony.md lists.');
  const files = await Promise.all(releasedCircuits.map(constraintsOf));
  const folder = await mkdtemp(join(tmpdir(), 'vouchsafe-first-keys-'));
  try {
    const circuits = files.map(({ path, sha256 }) => ({ constraints: path, out: join(folder, sha256) }));
    const made = await computeFirstKeys({ powers, circuits });
    const keys = Object.fromEntries(files.map(({ sha256 }, index) => [sha256, made.keys[index]]));
    const text = `${JSON.stringify({ ...pins, [made.powers.sha256]: keys }, null, 2)}\n`;
    await writeFile(new URL('./first-keys.json', import.meta.url), text);
    process.stdout.write(text);
  } finally {
    await rm(folder, { recursive: true });
  }
}

await pin(process.argv[2]).catch((error: Error) => {
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
});
