/**
 * Compares the built contracts and circuits with the released ones (docs/recipes.md#contracts-and-circuits-are-frozen).
 * Members accept a contract only if it has their own bytecode, and a ceremony's keys fit only the circuit that they were made for.
 */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { buildCircuits, circuitFolder } from '../../circuits/build.ts';
import { releasedCircuits } from '../../circuits/catalogue.ts';
import { buildContracts, type CompiledContract } from '../../contracts/build.ts';
import { releasedPrograms } from '../../core/proofs/released-programs.ts';
import { projectRoot, readProjectFile } from '../tidy/project.ts';

const released = JSON.parse(readProjectFile('test/vectors/released-code.json'));
const sha256 = (bytes: Uint8Array) => createHash('sha256').update(bytes).digest('hex');

test('every contract has the released bytecode', async () => {
  await buildContracts();
  // The creation code contains the deployed code. An interface has no code.
  const hashes = readdirSync(path.join(projectRoot, 'build', 'contracts')).flatMap((file) => {
    const { bytecode = '0x' } = JSON.parse(readProjectFile(`build/contracts/${file}`)) as Partial<CompiledContract>;
    return bytecode === '0x' ? [] : [[path.basename(file, '.json'), sha256(Buffer.from(bytecode.slice(2), 'hex'))]];
  });
  expect(Object.fromEntries(hashes)).toEqual(released.contracts);
});

test('every circuit has the released constraints and witness calculator', async () => {
  await buildCircuits(releasedCircuits);
  const hashes = releasedCircuits.map((name) => {
    const hashOf = (file: string) => sha256(readFileSync(path.join(circuitFolder(name), file)));
    return [name, { r1cs: hashOf('circuit.r1cs'), wasm: hashOf('circuit.wasm') }];
  });
  expect(Object.fromEntries(hashes)).toEqual(released.circuits);
});

test('the prover accepts the released witness calculators', () => {
  for (const name of releasedCircuits) expect(releasedPrograms.get(name)).toBe(`0x${released.circuits[name].wasm}`);
});
