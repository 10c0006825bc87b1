/** Tests the archives of compiled code: that the project's own are current, and that a damaged one is refused. */
import { mkdtempSync, rmSync, statSync, truncateSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { zstdCompressSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { precompiledCircuits, sourcesHash } from '../../../circuits/build.ts';
import { circuitNamed, releasedCircuits } from '../../../circuits/catalogue.ts';
import { inputsHash, precompiledContracts } from '../../../contracts/build.ts';
import { Precompiled, sha256 } from '../../../scripts/setup/precompiled.ts';
import { readProjectFile } from '../../tidy/project.ts';

const released = JSON.parse(readProjectFile('test/vectors/released-code.json'));
const outdated = 'The sources have changed. Run: npm run precompile';

test('the contracts are precompiled from the current sources, and have the released bytecode', async () => {
  expect(precompiledContracts.has(inputsHash()), outdated).toBe(true);
  const files = await precompiledContracts.unpack(inputsHash());
  for (const [name, hash] of Object.entries(released.contracts)) {
    const { bytecode } = JSON.parse(String(files[`${name}.json`]));
    expect(sha256(Buffer.from(bytecode.slice(2), 'hex')), name).toBe(hash);
  }
});

test.each(releasedCircuits)('the circuit %s is precompiled from the current sources, and has the released hashes', async (name) => {
  const sources = sourcesHash(circuitNamed(name));
  expect(precompiledCircuits.has(sources), outdated).toBe(true);
  const files = await precompiledCircuits.unpack(sources);
  expect({ r1cs: sha256(files['circuit.r1cs']!), wasm: sha256(files['circuit.wasm']!) }).toEqual(released.circuits[name]);
});

const files = { output: Buffer.from('compiled') };

function packed() {
  const folder = mkdtempSync(path.join(tmpdir(), 'vouchsafe-precompiled-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const precompiled = new Precompiled(folder);
  precompiled.pack([{ sources: 'first', files }]);
  return { precompiled, archive: path.join(folder, 'precompiled.zst') };
}

test('keeps the archive if edited sources give the same output', async () => {
  const { precompiled, archive } = packed();
  utimesSync(archive, 1000, 1000);
  expect(precompiled.has('edited')).toBe(false);
  precompiled.pack([{ sources: 'edited', files }]);
  expect(await precompiled.unpack('edited')).toEqual(files);
  expect(statSync(archive).mtimeMs).toBe(1_000_000);
});

test.each<[string, (archive: string) => void]>([
  ['has other content', (archive) => writeFileSync(archive, zstdCompressSync('replaced'))],
  ['is truncated', (archive) => truncateSync(archive, 10)],
  ['is missing', (archive) => rmSync(archive)],
])('refuses an archive that %s', async (_, damage) => {
  const { precompiled, archive } = packed();
  damage(archive);
  await expect(precompiled.unpack('first')).rejects.toThrow(/precompiled\.zst cannot be unpacked .* Restore the file/);
});
