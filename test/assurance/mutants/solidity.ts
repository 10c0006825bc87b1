/** Finds the mutants of the contracts, and runs the Solidity tests on a copy in build/mutants. Assembly blocks have no mutants. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import solc from 'solc';
import { foundryProgram } from '../../kit/runner/platform.ts';
import { insertMutants, type Mutant, Mutator, numberProbes, PROBE, type Runner, type Span, walk } from './mutant.ts';

type Located = { readonly src: string };
type Node = Located &
  (
    | { readonly nodeType: 'IfStatement' | 'Conditional'; readonly condition: Located }
    | {
        readonly nodeType: 'BinaryOperation';
        readonly leftExpression: Located;
        readonly operator: string;
        readonly rightExpression: Located;
      }
    | { readonly nodeType: 'ExpressionStatement' | 'EmitStatement' }
    | { readonly nodeType: 'Literal'; readonly kind: string }
  );

const projectRoot = path.resolve(import.meta.dirname, '../../..');
const folder = 'build/mutants';
const reachedFile = `${folder}/reached.txt`;
const NO_MUTANT = 1_000_000;

/** The cheat codes are declared as `pure`, so every function may call the probe. */
const probeSource = `// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

interface ProbeCheatcodes {
  function envUint(string calldata name) external pure returns (uint256);
  function toString(uint256 value) external pure returns (string memory);
  function writeLine(string calldata file, string calldata line) external pure;
}

function mutantProbe(uint256 probe) pure returns (bool) {
  ProbeCheatcodes vm = ProbeCheatcodes(address(uint160(uint256(keccak256('hevm cheat code')))));
  uint256 active = vm.envUint('MUTANT');
  if (active == ${NO_MUTANT}) vm.writeLine('${reachedFile}', vm.toString(probe));
  return active == probe;
}
`;

/** Forge asks for the compiler's version in every run. This script responds without loading the compiler. */
const compilerScript = `#!/bin/sh
if [ "$1" = --version ]; then echo 'Version: ${solc.version()}'; else exec contracts/solc.mjs "$@"; fi
`;

/** Reads one character for each byte, because solc counts positions in bytes. */
const readSource = (file: string) => readFileSync(path.join(projectRoot, file), 'latin1');

export function findSolidityMutants(files: readonly string[]): Mutant[] {
  const sources = Object.fromEntries(files.map((file) => [file, { content: readFileSync(path.join(projectRoot, file), 'utf8') }]));
  const settings = { stopAfter: 'parsing', outputSelection: { '*': { '': ['ast'] } } };
  const output = JSON.parse(solc.compile(JSON.stringify({ language: 'Solidity', sources, settings })));
  return numberProbes(files.map((file) => mutateFile(file, output.sources[file].ast)));
}

function mutateFile(file: string, tree: unknown): Mutator {
  const source = readSource(file);
  const mutator = new Mutator(file, source, (value) => ['((', value ? `) || ${PROBE})` : `) && !${PROBE})`]);
  for (const node of walk<Node>(tree, ['loopExpression'])) {
    if (node.nodeType === 'IfStatement' || node.nodeType === 'Conditional') mutator.branch(spanOf(node.condition));
    if (node.nodeType === 'BinaryOperation')
      mutator.binary(spanOf(node), spanOf(node.leftExpression), node.operator, spanOf(node.rightExpression));
    if (node.nodeType === 'Literal' && node.kind === 'bool') mutator.flip(spanOf(node));
    if (node.nodeType === 'ExpressionStatement' || node.nodeType === 'EmitStatement') {
      const { start } = spanOf(node);
      mutator.remove({ start, end: source.indexOf(';', start) + 1 });
    }
  }
  return mutator;
}

function spanOf({ src }: Located): Span {
  const [start = 0, length = 0] = src.split(':').map(Number);
  return { start, end: start + length };
}

/** Compiles the copy, and runs each test contract once without an active mutant. Throws if a test fails. */
export async function startForge(mutants: readonly Mutant[]): Promise<Runner> {
  writeCopy(mutants);
  // The probes use gas, so the copy exceeds the limit for a trade.
  const listed = runForge(['--list', '--json', '--no-match-contract', 'TradeGasTest'], NO_MUTANT);
  if (listed.status !== 0) throw new Error(`forge could not compile the mutants:\n${listed.stdout}\n${listed.stderr}`);
  const names = Object.values<object>(JSON.parse(listed.stdout)).flatMap((contracts) => Object.keys(contracts));
  const suites = names.map(recordSuite).sort((left, right) => left.calls - right.calls);
  return {
    reached: new Set(suites.flatMap(({ reached }) => [...reached])),
    findFailure: async ({ probe }) => {
      for (const { name, reached } of suites) {
        const failure = reached.has(probe) ? runSuite(name, probe) : undefined;
        if (failure !== undefined) return failure;
      }
      return undefined;
    },
    close: async () => rmSync(path.join(projectRoot, reachedFile)),
  };
}

function writeCopy(mutants: readonly Mutant[]): void {
  const copy = path.join(projectRoot, folder);
  rmSync(path.join(copy, 'contracts'), { recursive: true, force: true });
  mkdirSync(copy, { recursive: true });
  cpSync(path.join(projectRoot, 'contracts'), path.join(copy, 'contracts'), { recursive: true });
  writeFileSync(path.join(copy, 'contracts/Probe.sol'), probeSource);
  writeFileSync(path.join(copy, 'solc.sh'), compilerScript, { mode: 0o755 });
  for (const file of new Set(mutants.map((mutant) => mutant.file))) {
    const source = `${insertMutants(file, readSource(file), mutants)}import {mutantProbe} from '${folder}/contracts/Probe.sol';\n`;
    writeFileSync(path.join(copy, file), source, 'latin1');
  }
  const settings = readSource('contracts/foundry.toml')
    .replace(/^(src|test|script) = '/gm, `$&${folder}/`)
    .replaceAll("'build/forge/", `'${folder}/`)
    .replace(/^solc = .*/m, `solc = '${folder}/solc.sh'\nfs_permissions = [{ access = 'write', path = '${reachedFile}' }]`);
  writeFileSync(path.join(copy, 'foundry.toml'), settings);
}

/** Returns the probes that a test contract reaches. The number of their calls shows how expensive the contract's tests are. */
function recordSuite(name: string): { name: string; reached: Set<number>; calls: number } {
  writeFileSync(path.join(projectRoot, reachedFile), '');
  const failure = runSuite(name, NO_MUTANT);
  if (failure !== undefined) throw new Error(`${name} fails without a mutant: ${failure}`);
  const calls = readSource(reachedFile).match(/\d+/g) ?? [];
  return { name, reached: new Set(calls.map(Number)), calls: calls.length };
}

function runSuite(name: string, probe: number): string | undefined {
  const { status, stdout, stderr } = runForge(['--match-contract', `^${name}$`, '--fail-fast', '--threads', '1'], probe);
  // Forge would replay the inputs that failed under this mutant.
  rmSync(path.join(projectRoot, folder, 'failures'), { recursive: true, force: true });
  const failure = stdout.match(/^\[FAIL.*/m)?.[0];
  if (status !== 0 && failure === undefined) throw new Error(`forge could not run ${name}:\n${stdout}\n${stderr}`);
  return failure;
}

function runForge(args: readonly string[], probe: number) {
  const env = {
    ...process.env,
    MUTANT: String(probe),
    NO_COLOR: '1',
    FORGE_SNAPSHOT_EMIT: 'false',
    FOUNDRY_CONFIG: `${folder}/foundry.toml`,
    FOUNDRY_INVARIANT_SHRINK_RUN_LIMIT: '0',
    FOUNDRY_FUZZ_FAILURE_PERSIST_DIR: `${folder}/failures`,
    FOUNDRY_INVARIANT_FAILURE_PERSIST_DIR: `${folder}/failures`,
    FOUNDRY_TEST_FAILURES_FILE: `${folder}/failures/tests`,
  };
  return spawnSync(foundryProgram('forge'), ['test', ...args], { cwd: projectRoot, env, encoding: 'utf8', maxBuffer: 1 << 26 });
}
