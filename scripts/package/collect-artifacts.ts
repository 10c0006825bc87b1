/**
 * Collects the contracts, circuits and DEVELOPMENT keys for a package, and writes their SHA-256 hashes to a manifest. The manifest goes
 * into app.asar. A rebuild gives a folder as the argument, which holds the finished keys of the installer that it repeats.
 */

import { createHash } from 'node:crypto';
import { createReadStream, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { copyFile, link, readdir } from 'node:fs/promises';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildCircuits, circuitFolder, readDescription } from '../../circuits/build.ts';
import { releasedCircuits } from '../../circuits/catalogue.ts';
import { developmentKeys } from '../../circuits/development-keys.ts';
import { type ArtifactManifest, manifestName, packagedFolderName } from '../../core/platform/proving/built-artifacts.ts';
import { circuitArtifactNames } from '../../core/platform/proving/circuit-artifacts.ts';
import { parseVerifyingKey, type VerifyingKey } from '../../core/proofs/verifying-key.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const folder = path.join(root, 'build', packagedFolderName);
const givenKeys = process.argv[2];
const files: Record<string, { sha256: string; bytes: number }> = {};

/** Links or copies a file into `folder`, and adds it to the manifest. */
async function collect(source: string, name: string): Promise<void> {
  const target = path.join(folder, name);
  mkdirSync(path.dirname(target), { recursive: true });
  await link(source, target).catch(() => copyFile(source, target));
  await list(name);
}

async function list(name: string): Promise<void> {
  const target = path.join(folder, name);
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(target)) hash.update(chunk as Buffer);
  files[name] = { sha256: `0x${hash.digest('hex')}`, bytes: statSync(target).size };
}

/** Collects a circuit's proving key, and returns its verifying key. */
async function collectKey(circuit: string): Promise<VerifyingKey> {
  const { provingKey, keys } = circuitArtifactNames(circuit);
  if (givenKeys !== undefined) {
    await collect(path.join(givenKeys, path.basename(provingKey)), provingKey);
    return parseVerifyingKey(JSON.parse(readFileSync(path.join(givenKeys, path.basename(keys)), 'utf8')).verifyingKey);
  }
  const { provingKeyPath, verifyingKey, sha256 } = await developmentKeys(circuit);
  await collect(provingKeyPath, provingKey);
  if (files[provingKey]?.sha256 !== `0x${sha256}`)
    throw new Error(
      `the cached proving key of ${circuit} has the wrong hash: remove ${provingKeyPath} and the JSON file that records its hash`,
    );
  return verifyingKey;
}

rmSync(folder, { recursive: true, force: true });
const contracts = path.join(root, 'build', 'contracts');
for (const file of (await readdir(contracts)).sort().filter((name) => /^[A-Z]\w*\.json$/.test(name)))
  await collect(path.join(contracts, file), `contracts/${file}`);
for (const circuit of releasedCircuits) {
  const names = circuitArtifactNames(circuit);
  await buildCircuits([circuit]);
  await collect(path.join(circuitFolder(circuit), 'circuit.wasm'), names.witnessCalculator);
  const verifyingKey = await collectKey(circuit);
  const r1cs = readDescription(circuit)?.r1cs;
  writeFileSync(path.join(folder, names.keys), `${JSON.stringify({ kind: 'DEVELOPMENT', circuit, r1cs, verifyingKey }, null, 2)}\n`);
  await list(names.keys);
}
// The package needs the circuits' constraints, because a ceremony computes its first proving keys from the constraints.
// The circuit `small-readings` is included because a practice run of a ceremony (`--rehearsal`) uses it.
for (const circuit of [...releasedCircuits, 'small-readings']) {
  await buildCircuits([circuit]);
  await collect(path.join(circuitFolder(circuit), 'circuit.r1cs'), circuitArtifactNames(circuit).constraints);
}
const manifest: ArtifactManifest = { version: 1, files };
writeFileSync(path.join(root, manifestName), `${JSON.stringify(manifest, null, 2)}\n`);
process.stdout.write(`collected ${Object.keys(files).length} artifacts\n`);
