/** Plays a short story on the newest Node, as a server does. Every command is a process on that Node, and the proofs are real. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { draft, jsonCli, memberAt, sell } from '../../kit/commands/cli-member.ts';
import { serve } from '../../kit/commands/command-line.ts';
import { storyServices } from '../../kit/networks/story-network.ts';
import { disableQuickProofs } from '../../kit/runner/quick-proofs.ts';
import { newestNodeFolder } from '../../kit/runner/runtime.ts';

/** The newest Node that this story has passed on. An older one in its folder would hide changes. */
const MAJOR_MIN = 26;

disableQuickProofs();
process.execPath = join(newestNodeFolder(), 'bin', 'node');

test('a network sells a feed, is backed up and restored with its members, and then sells a dataset', async () => {
  const version = execFileSync(process.execPath, ['-p', 'process.versions.node'], { encoding: 'utf8' });
  expect(Number.parseInt(version, 10)).toBeGreaterThanOrEqual(MAJOR_MIN);
  const folder = mkdtempSync(join(tmpdir(), 'newest-node-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));

  const { holds, kept } = await jsonCli({ environment: {} })('demo', '--feed', '--keep', folder);
  expect(holds).toBe(true);
  const run = { passphrase: kept.passphrase, environment: {} };
  const network = memberAt(join(folder, 'network'), run);
  const owner = memberAt(join(folder, 'owner'), run);
  const buyer = memberAt(join(folder, 'consumer'), run);

  const secret = join(folder, 'backup-passphrase');
  writeFileSync(secret, 'the passphrase of the backups');
  for (const { home, cli } of [network, owner, buyer]) {
    await cli('backup', 'save', `${home}.backup`, '--backup-passphrase-file', secret);
    rmSync(home, { recursive: true });
    await cli('backup', 'restore', `${home}.backup`, '--backup-passphrase-file', secret);
  }

  const services = await serve(['network', 'start', '--home', network.home], storyServices, run);
  onTestFinished(services.stop);
  expect(await buyer.cli('subscription', 'list')).toMatchObject([{ paid: 3 }]);
  await sell(owner, buyer, await draft(owner));
});
