/**
 * Builds build/contracts/<Name>.json if the inputs have changed. The contracts are unpacked if they are precompiled from the same inputs,
 * and compiled otherwise. The settings match foundry.toml, so tests and deployments run the same bytecode.
 * Invariants: the same inputs always produce the same files. The folder build/contracts is either complete or absent.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Compilation, Precompiled } from '../scripts/setup/precompiled.ts';

const projectRoot = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '..');
const outputFolder = path.join(projectRoot, 'build', 'contracts');
const stampFile = path.join(outputFolder, 'stamp.json');

export const precompiledContracts = new Precompiled(path.join(projectRoot, 'contracts'));

/** The contracts that are deployed, in the order of their deployment (docs/spec/formats-contracts.md). */
export const deployedContracts = [
  'Authorities',
  'EntityRegistry',
  'DataRecords',
  'Groth16Verifier',
  'TradeMarket',
  'QualityRecords',
] as const;

/** Contracts of version 1. They are never deployed again, so only their interfaces are compiled. */
const firstContracts = ['ISharingMarket'] as const;

/** Contracts that need no deployment, because a network's own blockchain has them in its genesis state. */
const genesisContracts = ['MisbehaviourRecords'] as const;
const allContracts = [...deployedContracts, ...genesisContracts, ...firstContracts];

const sourceOf = (name: string): string => `contracts/${/^I[A-Z]/.test(name) ? 'interfaces/' : ''}${name}.sol`;

/** A file in build/contracts. Bytecode is hexadecimal with `0x`. */
export interface CompiledContract {
  readonly abi: readonly object[];
  /** Creation code, without constructor arguments. */
  readonly bytecode: string;
  /** The deployed bytecode. Immutables are zeroed. */
  readonly deployedBytecode: string;
}

/** The code size limit of EIP-170. */
const deployedBytesMax = 24_576;

const settings = {
  optimizer: { enabled: true, runs: 200 },
  evmVersion: 'cancun',
  // Omit the hash of the source code, so that editing a comment does not change the bytecode.
  metadata: { bytecodeHash: 'none', appendCBOR: false },
  remappings: ['@openzeppelin/contracts/=node_modules/@openzeppelin/contracts/'],
  outputSelection: {
    '*': { '*': ['abi', 'evm.bytecode.object', 'evm.deployedBytecode.object'] },
  },
};

interface Diagnostic {
  readonly severity: 'error' | 'warning' | 'info';
  readonly formattedMessage: string;
}

interface CompilerOutput {
  readonly errors?: readonly Diagnostic[];
  readonly contracts?: Record<
    string,
    Record<string, { abi: object[]; evm: { bytecode: { object: string }; deployedBytecode: { object: string } } }>
  >;
}

/** Builds the contracts if the output is out of date, and returns whether it did so. */
export async function buildContracts(): Promise<boolean> {
  const inputs = inputsHash();
  const stamp = `${JSON.stringify({ inputs })}\n`;
  if (existsSync(stampFile) && readFileSync(stampFile, 'utf8') === stamp) return false;
  const files = precompiledContracts.has(inputs) ? await precompiledContracts.unpack(inputs) : (await compileContracts()).files;
  const work = `${outputFolder}.${process.pid}`;
  rmSync(work, { recursive: true, force: true });
  mkdirSync(work, { recursive: true });
  for (const [name, content] of Object.entries(files)) writeFileSync(path.join(work, name), content);
  writeFileSync(path.join(work, path.basename(stampFile)), stamp);
  rmSync(outputFolder, { recursive: true, force: true });
  renameSync(work, outputFolder);
  return true;
}

/** Compiles the contracts from their sources, and writes nothing. Throws if the compiler reports an error or a warning. */
export async function compileContracts(): Promise<Compilation> {
  const sources = inputsHash();
  const contracts = Object.entries(await compile());
  const files = contracts.map(([name, contract]) => [`${name}.json`, Buffer.from(`${JSON.stringify(contract, null, 1)}\n`)]);
  return { sources, files: Object.fromEntries(files) };
}

async function compile(): Promise<Record<string, CompiledContract>> {
  const { default: solc } = await import('solc');
  const sources = Object.fromEntries(
    allContracts.map((name) => [sourceOf(name), { content: readFileSync(path.join(projectRoot, sourceOf(name)), 'utf8') }]),
  );
  const readImport = (name: string): { contents: string } | { error: string } => {
    const file = path.join(projectRoot, name);
    return existsSync(file) ? { contents: readFileSync(file, 'utf8') } : { error: `${name} does not exist` };
  };
  const output = JSON.parse(
    solc.compile(JSON.stringify({ language: 'Solidity', sources, settings }), { import: readImport }),
  ) as CompilerOutput;
  const complaints = (output.errors ?? []).filter(({ severity }) => severity !== 'info');
  if (complaints.length > 0) throw new Error(complaints.map(({ formattedMessage }) => formattedMessage).join('\n'));
  return Object.fromEntries(
    allContracts.map((name) => {
      const contract = output.contracts?.[sourceOf(name)]?.[name];
      if (!contract) throw new Error(`${sourceOf(name)} does not define the contract ${name}`);
      const deployed = contract.evm.deployedBytecode.object;
      if (deployed.length / 2 > deployedBytesMax)
        throw new Error(`${name} has ${deployed.length / 2} bytes, over the limit of ${deployedBytesMax}`);
      return [name, { abi: contract.abi, bytecode: `0x${contract.evm.bytecode.object}`, deployedBytecode: `0x${deployed}` }];
    }),
  );
}

/** Hashes all inputs of the compilation: settings, source files and package versions. */
export function inputsHash(): string {
  const hash = createHash('sha256').update(JSON.stringify(settings));
  for (const folder of ['contracts', 'contracts/interfaces', 'contracts/libraries']) {
    for (const file of readdirSync(path.join(projectRoot, folder)).sort()) {
      if (!file.endsWith('.sol') && file !== 'build.ts') continue;
      const content = readFileSync(path.join(projectRoot, folder, file));
      hash.update(`${folder}/${file}\0${content.length}\0`).update(content);
    }
  }
  for (const name of ['solc', '@openzeppelin/contracts']) {
    const manifest = JSON.parse(readFileSync(path.join(projectRoot, 'node_modules', name, 'package.json'), 'utf8')) as { version: string };
    hash.update(`${name}@${manifest.version}\0`);
  }
  return hash.digest('hex');
}

if (import.meta.main) {
  const built = await buildContracts();
  process.stdout.write(built ? `built ${allContracts.join(', ')}\n` : 'the compiled contracts are up to date\n');
}
