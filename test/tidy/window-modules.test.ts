/** Checks the windows' bundle. It may contain core's rules, but no code for keys, ledgers or chains. */
import { beforeAll, expect, test } from 'vitest';
import { readProjectFile } from './project.ts';

const forbidden =
  /\/core\/(?:crypto|consensus|ledger|adapters|services|cli)\/|\/node_modules\/(?:@noble|@scure|@ethereumjs|@hpke|ethers|snarkjs|ffjavascript|circomlibjs|mcl-wasm|hash-wasm|secp256k1)\//;

let modules: readonly string[];

beforeAll(async () => {
  const setUp = (file: string) => import(new URL(`../../scripts/setup/${file}`, import.meta.url).href);
  const { build, isBuilt } = await setUp('build-steps.mjs');
  const { whileAlone } = await setUp('set-up-lock.mjs');
  if (!isBuilt('windows'))
    await whileAlone(async (lend: unknown) => {
      if (!isBuilt('windows')) await build('windows', { onStart: lend });
    });
  modules = JSON.parse(readProjectFile('build/window-modules.json'));
});

test('no cryptography, ledger or chain is in the bundle of the windows', () => {
  expect(modules.filter((file) => forbidden.test(file))).toEqual([]);
});

test("the windows apply core's own rules", () => {
  expect(modules.some((file) => file.endsWith('/core/dataset/decimal.ts'))).toBe(true);
});
