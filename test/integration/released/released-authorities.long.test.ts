/** Opens a network of five companies that the released program made. That network has held a ceremony and replaced two companies. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { draft, jsonCli, memberAt, sell } from '../../kit/commands/cli-member.ts';
import { serve } from '../../kit/commands/command-line.ts';
import { enableTinyCeremonies } from '../../kit/crypto/tiny-ceremony.ts';
import { storyServices } from '../../kit/networks/story-network.ts';
import { releasedCheckout } from '../../kit/released/released-program.ts';
import { setClock } from '../../kit/runner/shifted-clock.ts';

const DAY_MS = 86_400_000;

test('all authorities work with this program, old purchases are kept, and an updated owner sells to a released buyer', async () => {
  const checkout = await releasedCheckout('ffa6960');
  const folder = mkdtempSync(join(tmpdir(), 'released-authorities-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  await enableTinyCeremonies(folder);
  const at = (name: string) => join(folder, 'demo', name);
  const demo = await jsonCli({ checkout, msMax: 3_000_000 })('demo', '--authorities', '5', '--rows', '50', '--keep', at(''));
  const { passphrase } = demo.kept;
  // The demo has moved the chain's time forward, to reach the judges' turn.
  setClock(Date.now() + 30 * DAY_MS);

  // Company A runs the validators and the storage nodes. The companies F and G have replaced D and E.
  const starting = [
    serve(['network', 'start', '--home', at('network')], storyServices, { passphrase }),
    ...[...'bcfg'].map((letter) => serve(['pkg', '--home', at(`company-${letter}/pkg`)], 1, { passphrase })),
  ];
  for (const service of await Promise.all(starting)) onTestFinished(() => service.stop());
  const list = () => jsonCli({})('authorities', 'list', '--home', at('network'));
  await expect.poll(list, { timeout: 120_000 }).toMatchObject({ mayFail: 2, members: Array(5).fill({ answers: true, hasShare: true }) });

  const buyer = memberAt(at('consumer'), { passphrase, checkout });
  const updatedBuyer = memberAt(buyer.home, { passphrase });
  const purchases = await buyer.cli('purchase', 'list');
  expect(await updatedBuyer.cli('purchase', 'list')).toMatchObject(purchases);
  await updatedBuyer.cli('purchase', 'save', purchases[0].offerId, at('copy.csv'));
  expect(readFileSync(at('copy.csv'), 'utf8')).toBe(readFileSync(at('data.csv'), 'utf8'));

  const owner = memberAt(at('owner'), { passphrase });
  await sell(owner, buyer, await draft(owner));
});
