/** Runs a whole trade with real proofs, through `vouchsafe demo`. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { startAnvil, vouchsafe } from '../../kit/commands/command-line.ts';
import { temporaryIn } from '../../kit/runner/platform.ts';
import { disableQuickProofs } from '../../kit/runner/quick-proofs.ts';

test('the demo completes on an existing EVM chain, accepts a negative lower bound, and leaves no files', async () => {
  disableQuickProofs();
  const anvil = await startAnvil();
  onTestFinished(() => anvil.stop());
  const temporary = mkdtempSync(join(tmpdir(), 'story-'));
  onTestFinished(() => rmSync(temporary, { recursive: true, force: true }));

  const command = ['demo', '--chain', anvil.url, '--rows', '600', '--between', '-5', '110'];
  const { code, output, errors } = await vouchsafe(command, { environment: temporaryIn(temporary) });
  expect(errors).toBe('');
  expect(output).toContain('5 services run: PKG, 4 proxies');
  expect(output).toContain('every reading is proved, and three proxies signed storage receipts');
  expect(output).toContain('checked: the contract refuses the offer: ExclusivelyTaken');
  expect(output).toContain('checked: the received file equals the sent one');
  expect(output).toContain('a part is cut: the 2 requested columns, without the original file');
  expect(output).toContain('a chart of 30 points and 20 sample rows');
  expect(output).toContain('All 14 checks passed.');
  expect(code).toBe(0);
  expect(readdirSync(temporary)).toEqual([]);
});
