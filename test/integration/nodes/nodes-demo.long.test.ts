/** Runs `vouchsafe demo --companies` until its network works. nodes-under-faults.long.test.ts plays the whole story of that demo. */
import { expect, onTestFinished, test } from 'vitest';
import { begin } from '../../kit/commands/command-line.ts';

test('four companies found a network with nine commands', async () => {
  const demo = begin(['demo', '--companies', '4']);
  onTestFinished(() => demo.end('SIGTERM'));
  await demo.says('Step 1: Two members join');
  expect(demo.transcript()).toContain('checked: the founding took 9 commands and one round of approval');
  expect(demo.transcript()).toContain('checked: Alder, Birch, Cedar, Dogwood each run one authority, group of validators');
});
