/** Tests that `network start` follows a backup schedule and changed quotas without a restart, and that the backup can be restored. */
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { poll } from '../../../core/platform/system/polling.ts';
import { createNetwork } from '../../../core/program/operator/founding/creation.ts';
import { serve, vouchsafe } from '../../kit/commands/command-line.ts';
import { withFolder } from '../../kit/ledger/ledger-network.ts';
import { cheapCost } from '../../kit/runner/cheap-passphrase.ts';

test('a running network follows a new schedule and new quotas, and reports both as metrics', () =>
  withFolder(async (root) => {
    const [home, folder, restored] = ['net', 'backups', 'restored'].map((name) => join(root, name)) as [string, string, string];
    mkdirSync(folder);
    const passphrase = 'a passphrase of this test';
    const plan = { name: 'Alone', chainId: 7331, groups: [3, 3, 3, 3], proxies: 1, threshold: 1, firstPort: 0 };
    await createNetwork({ ...plan, home, lock: { passphrase, cost: cheapCost } });
    const [port] = await freePorts(1);
    const network = await serve(['network', 'start', '--home', home, '--metrics', `${port}`], 14, { passphrase });
    const page = async () => (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
    const json = async (args: string[], run = {}) => {
      const { code, output, errors } = await vouchsafe([...args, '--json'], run);
      expect(code, output + errors).toBe(0);
      return JSON.parse(output);
    };
    const secrets = { passphrase: `${passphrase}\n${passphrase}` };
    const fd = ['--backup-passphrase-fd', '3'];
    try {
      const quota = ['storage-node', 'quota', '--home', join(home, 'proxy-1'), '--total'];
      expect(await json([...quota, '2GB'])).toMatchObject({ totalBytes: 2e9, perPseudonymBytes: 64 * 2 ** 30 });
      expect((await vouchsafe([...quota, '500'])).code).not.toBe(0);
      await json(['backup', 'schedule', 'set', '--home', home, '--folder', folder, '--keep', '3', ...fd], secrets);
      const isDone = /^vouchsafe_backup_(last_timestamp_seconds|failed)\{home="net"\} [1-9]/m;
      await poll(async () => isDone.test(await page()) || undefined, { everyMs: 2000, forMs: 240_000 });
      expect(await json(['backup', 'schedule', 'show', '--home', home])).toMatchObject({ keep: 3, kept: 1, overdue: false, failure: null });
      expect(await page()).toContain('vouchsafe_quota_bytes{home="proxy-1"} 2000000000');
      expect(await json(['backup', 'schedule', 'set', '--home', home, '--every-hours', '6'], { passphrase })).toMatchObject({ keep: 3 });
    } finally {
      await network.stop();
    }
    const [name = ''] = readdirSync(folder).filter((file) => file.startsWith('network-'));
    expect(await json(['backup', 'restore', join(folder, name), '--home', restored, ...fd], secrets)).toMatchObject({ kind: 'network' });
    expect(await json(['storage-node', 'quota', '--home', join(restored, 'proxy-1')])).toMatchObject({ totalBytes: 2e9 });
    expect(await json(['backup', 'schedule', 'show', '--home', restored])).toMatchObject({ scheduled: true, keep: 3, kept: 0 });
  }));
