/** The code whose tests are measured, and the size of each sample. */
import { globSync } from 'node:fs';
import path from 'node:path';
import type { Mutant, Runner } from './mutant.ts';
import { findSolidityMutants, startForge } from './solidity.ts';
import { findTypeScriptMutants, startVitest } from './typescript.ts';

export interface Target {
  readonly name: 'contracts' | 'core/crypto' | 'core/trade/rules';
  readonly sampleSize: number;
  findMutants(): Mutant[];
  start(mutants: readonly Mutant[]): Promise<Runner>;
}

const findFiles = (pattern: string) => globSync(pattern, { cwd: path.resolve(import.meta.dirname, '../../..') }).sort();

const cryptoTests = [
  'test/unit/core/crypto/*.test.ts',
  'test/unit/core/platform/system/node-curves.test.ts',
  'test/property/{crypto-*,encrypted-file}.test.ts',
  'test/vectors/{authorities,formats-crypto,identity-based-re-encryption,sealed-payload}.test.ts',
];

/** The integration tests run these rules too, but are too expensive to repeat for each mutant. */
const ruleTests = [
  'test/unit/core/trade/{rules,buyer,owner,market}/**/*.test.ts',
  'test/unit/core/trade/datasets/updates.test.ts',
  'test/unit/core/features/listings/rules/owner-rules.test.ts',
  'test/unit/core/platform/rules/market/stated-outliers.test.ts',
  'test/unit/renderer/features/buyer-models.test.ts',
];

export const targets: readonly Target[] = [
  {
    name: 'contracts',
    sampleSize: 100,
    findMutants: () => findSolidityMutants([...findFiles('contracts/*.sol'), ...findFiles('contracts/libraries/*.sol')]),
    start: startForge,
  },
  {
    name: 'core/crypto',
    sampleSize: 50,
    findMutants: () => findTypeScriptMutants(findFiles('core/crypto/*.ts')),
    start: (mutants) => startVitest(mutants, cryptoTests),
  },
  {
    name: 'core/trade/rules',
    sampleSize: 50,
    findMutants: () => findTypeScriptMutants(findFiles('core/trade/rules/**/*.ts')),
    start: (mutants) => startVitest(mutants, ruleTests),
  },
];
