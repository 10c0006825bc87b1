/** Runs Forge's linter, and the contracts' fuzz and invariant tests with a new seed each day. `FOUNDRY_FUZZ_SEED` repeats a day. */
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { expect, test } from 'vitest';
import { foundryProgram } from '../kit/runner/platform.ts';

const seed = process.env.FOUNDRY_FUZZ_SEED ?? `0x${new Date().toISOString().slice(0, 10).replaceAll('-', '')}`;

/** With the flags `--root` and `--config-path` in place of FOUNDRY_CONFIG, the linter finds no file and passes. */
function runForge(args: string[], variables: Record<string, string> = {}) {
  const env = { ...process.env, NO_COLOR: '1', FORGE_SNAPSHOT_EMIT: 'false', FOUNDRY_CONFIG: 'contracts/foundry.toml', ...variables };
  return spawnSync(foundryProgram('forge'), args, { cwd: path.resolve(import.meta.dirname, '../..'), env, encoding: 'utf8' });
}

test('the linter finds only comparisons of deadlines with the time of the block', () => {
  const { status, stderr } = runForge(['lint']);
  const findings = [...stderr.matchAll(/^\w+\[([\w-]+)\].*\n.* contracts\/(\S+\.sol):/gm)].map(([, rule, file]) => `${file} ${rule}`);
  // Validators refuse a new block whose time is far from their clocks, and the deadlines last for hours or days.
  expect(findings.filter((finding) => !finding.startsWith('test/')).sort()).toEqual([
    'Authorities.sol block-timestamp',
    ...Array(3).fill('EntityRegistry.sol block-timestamp'),
    ...Array(5).fill('TradeMarket.sol block-timestamp'),
  ]);
  expect(status).toBe(0);
});

test(`the fuzz and invariant tests pass with the seed ${seed}`, () => {
  const variables = { FOUNDRY_FUZZ_SEED: seed, FOUNDRY_FUZZ_RUNS: '512', FOUNDRY_INVARIANT_RUNS: '64' };
  const { status, stdout } = runForge(['test', '--match-test', '^(testFuzz|invariant)'], variables);
  expect(stdout).toMatch(/\[PASS\] invariantEveryCoinIsAccountedFor\(\) \(runs: 64/);
  expect(status, stdout).toBe(0);
});
