/** Types the manual's recipe for history in a database into bash, and buys its oldest day. Needs sqlite3 and jq. */
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { memberAt } from '../../kit/commands/cli-member.ts';
import { serve } from '../../kit/commands/command-line.ts';
import { sectionCommands } from '../../kit/commands/manual-commands.ts';
import { startTradeNetwork } from '../../kit/networks/trade-network.ts';

const run = promisify(execFile);
const patiently = { timeout: 300_000, interval: 2000 };
/** 100 days, which is more than a feed keeps by default. The second value of each day is bad. */
const samples = `create table samples as
  with recursive steps(n) as (select 0 union all select n + 1 from steps where n < 399)
  select datetime('2024-01-01', (6 * n) || ' hours') as utc, column1 as tag, column2 as unit,
    iif(n % 4 = 1, 0, column3 + n % 4) as value, iif(n % 4 = 1, 24, 192) as quality
  from steps, (values ('Oven.Temp', '°C', 70.5), ('Oven.Pressure', 'bar', 2.5))`;

test('history from a database goes on sale, from its first day and without its bad values', async () => {
  const net = await startTradeNetwork();
  onTestFinished(() => net.end());
  for (const openHome of [net.owner, net.buyer]) {
    await openHome.close();
    const service = await serve(['run', '--home', openHome.home], 1, net.lock);
    onTestFinished(async () => void (await service.stop()));
  }
  const cwd = net.folder;
  writeFileSync(join(cwd, 'passphrase'), `${net.lock.passphrase}\n`, { mode: 0o600 });
  await run('sqlite3', ['plant.db', samples], { cwd });
  const program = `"${process.execPath}" "${join(import.meta.dirname, '../../../build/cli/main.js')}"`;
  const recipe = sectionCommands('docs/manual/machines.md', 'Sell history from a database');
  const script = [
    `vouchsafe() { ELECTRON_RUN_AS_NODE=1 ${program} "$@" --passphrase-file passphrase; }`,
    ...recipe.map((line) => line.replace('--home ada', `--home "${net.owner.home}"`)),
  ];
  await run('bash', ['-e', '-c', script.join('\n')], { cwd, timeout: 120_000 });

  const owner = memberAt(net.owner.home, net.lock);
  const buyer = memberAt(net.buyer.home, net.lock);
  const { link } = await owner.cli('feed', 'show', 'Oven');
  const file = join(cwd, 'oven.csv');
  const limits = ['--budget', '1', '--from', '2024-01-01T00:00Z', '--until', '2024-01-02T00:00Z'];
  await buyer.cli('subscription', 'add', link, ...limits, '--into', file);
  await expect.poll(() => owner.cli('feed', 'show', 'Oven'), patiently).toMatchObject({ earned: '1' });
  const values = () => Array.from(readFileSync(file, 'utf8').matchAll(/^2024-01-01[^,]*,([\d.]+)/gm), ([, value]) => value);
  await expect.poll(values, patiently).toEqual(['70.5', '72.5', '73.5']);
});
