/**
 * Lets solc's SMTChecker prove that the market credits each deposit and price in full, and only once. See market-copy.ts.
 * It needs the program `z3`. Version 4.16 takes seconds, and version 4.8 is much slower.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import solc from 'solc';
import { expect, test } from 'vitest';
import { addAssertions, edit } from './market-copy.ts';

const projectRoot = path.resolve(import.meta.dirname, '../..');
const marketFile = 'contracts/TradeMarket.sol';
const read = (file: string) => readFileSync(path.join(projectRoot, file), 'utf8');

const verdicts: Record<string, string> = { 2961: 'proved', 4661: 'violated', 7812: 'unproved' };

interface Diagnostic {
  readonly errorCode: string;
  readonly severity: string;
  readonly formattedMessage: string;
  readonly sourceLocation?: { readonly start: number };
}

/** The compiler's own solver crashes, so each query goes to z3. */
function solve(query: string): { contents: string } {
  const { stdout, error } = spawnSync('z3', ['-in', '-smt2', '-T:600'], { input: query, encoding: 'utf8', maxBuffer: 1 << 26 });
  if (error) throw error;
  return { contents: stdout.startsWith('timeout') ? 'unknown\n' : stdout };
}

/** Returns the verdict on the invariant for each function of a copy of the market. */
function checkCopy(content: string): Record<string, string> {
  // The engine `bmc` starts each function in an arbitrary state, which is the step of the induction.
  const modelChecker = { engine: 'bmc', solvers: ['smtlib2'], targets: ['assert'], showUnproved: true, showProvedSafe: true };
  const input = JSON.stringify({ language: 'Solidity', sources: { [marketFile]: { content } }, settings: { modelChecker } });
  const output = solc.compile(input, { import: (file: string) => ({ contents: read(file) }), smtSolver: solve });
  const results: Record<string, string> = {};
  for (const { errorCode, severity, formattedMessage, sourceLocation } of JSON.parse(output).errors as Diagnostic[]) {
    if (severity === 'error') throw new Error(formattedMessage);
    const name = [...content.slice(0, sourceLocation?.start).matchAll(/function (\w+)/g)].at(-1)?.[1];
    if (name && verdicts[errorCode]) results[name] = verdicts[errorCode];
  }
  return results;
}

const names = ['publish', 'close', 'offer', 'takeBack', 'buy', 'confirm', 'decide', 'settle', 'proveReadings', 'withdraw'];
const forEachFunction = (verdict: string) => Object.fromEntries(names.map((name) => [name, verdict]));

test('each function of the market keeps the invariant', () => {
  expect(checkCopy(addAssertions(read(marketFile)))).toEqual(forEachFunction('proved'));
});

test('each function can reach its assertion while the watched offer holds money, so no proof is vacuous', () => {
  const copy = edit(addAssertions(read(marketFile)), [[/assert\(_invariant\(\)\)/g, 'assert(kept == 0)', names.length]]);
  expect(checkCopy(copy)).toEqual(forEachFunction('violated'));
});

test('the checker finds four planted faults, each in its own function', () => {
  const faulty = edit(read(marketFile), [
    // A request can be published again, with another price.
    [/.*revert AlreadyPublished.*\n/g, '', 1],
    // An ended offer is paid out again.
    [/if \(state != State.Open && state != State.Sold\) revert/g, 'if (state == State.None) revert', 1],
    // The buyer pays one wei too little.
    [/_take\(request.price\);/g, '_take(request.price - 1);', 1],
    // An owner who takes an offer back gets a price that nobody has paid.
    [/(_requireCaller\(held.owner\);\n.*)State.Unsold/g, '$1State.Paid', 1],
  ]);
  const failed = Object.entries(checkCopy(addAssertions(faulty))).filter(([, verdict]) => verdict !== 'proved');
  expect(Object.fromEntries(failed)).toEqual({ publish: 'violated', settle: 'violated', buy: 'violated', takeBack: 'violated' });
});
