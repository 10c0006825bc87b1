/** Shows that the paper's trade needs nothing from core/features. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { networkFolders } from '../../../core/platform/network-file/folders.ts';
import { startTradeNetwork, writeReadings } from '../../kit/networks/trade-network.ts';
import { tableCsvOf } from '../../kit/tables/table-csv.ts';
import { projectRoot } from '../../tidy/project.ts';

async function outputOf(...args: string[]): Promise<string> {
  return (await promisify(execFile)(process.execPath, args, { cwd: projectRoot })).stdout;
}

test('the platform, the trade and the network type-check without the features and the program', async () => {
  const files = await outputOf('node_modules/typescript/bin/tsc', '--checkers', '1', '--listFiles', '-p', 'test/kit/plain-trade');
  expect(files).toContain('core/trade/owner/offers.ts');
  expect(files.split('\n').filter((file) => /\/core\/(?:features|program)\//.test(file))).toEqual([]);
});

test('an owner sells to a buyer through storage nodes, and none of them loads a feature', async () => {
  const net = await startTradeNetwork();
  onTestFinished(() => net.end());
  const storageNodes = net.services.proxies;
  for (const node of storageNodes) await net.stop(node);
  for (const member of [net.owner, net.buyer]) await member.close();

  const artifactFolder = networkFolders(join(net.folder, 'network'), { groups: [], proxies: 0 }).artifacts;
  const [owner, buyer] = [net.owner, net.buyer].map(({ home }) => ({ home, lock: net.lock, artifactFolder }));
  const file = writeReadings(join(net.folder, 'readings.csv'), 50);
  const savedAs = join(net.folder, 'bought.csv');
  const purchase = await outputOf('test/kit/plain-trade/main.ts', JSON.stringify({ storageNodes, owner, buyer, file, savedAs }));
  expect(JSON.parse(purchase)).toMatchObject({ state: 'ended', outcome: 'paid', keyDelivery: { by: 'proxies' } });
  expect(readFileSync(savedAs, 'utf8')).toBe(await tableCsvOf(file));
});
