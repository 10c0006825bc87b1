/** Compiles the contracts and circuits from their sources, and compares the output with the precompiled files. */
import { expect, test } from 'vitest';
import { compileCircuit, precompiledCircuits } from '../../circuits/build.ts';
import { releasedCircuits } from '../../circuits/catalogue.ts';
import { compileContracts, precompiledContracts } from '../../contracts/build.ts';
import { type Files, sha256 } from '../../scripts/setup/precompiled.ts';

const hashes = (files: Files) => Object.entries(files).map(([name, content]) => [name, sha256(content)]);

test('the contracts compile to the precompiled files', async () => {
  const { sources, files } = await compileContracts();
  expect(hashes(await precompiledContracts.unpack(sources))).toEqual(hashes(files));
});

// free-signals.long.test.ts has to compile `requirement` anyway, and compares it there.
test.each(releasedCircuits.filter((name) => name !== 'requirement'))('the circuit %s compiles to the precompiled files', async (name) => {
  const { sources, files } = await compileCircuit(name);
  expect(hashes(await precompiledCircuits.unpack(sources))).toEqual(hashes(files));
});
