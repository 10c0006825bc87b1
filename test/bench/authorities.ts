/**
 * Measures the time to get an identity key from five authorities, of which three are needed.
 * Each authority runs in its own process, and the chain runs on anvil, a local Ethereum node.
 * The first measurement has all authorities running. In the second measurement, one authority's process is suspended.
 * The third measurement is the time to replace one authority with a new one.
 */

import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { checkIdentityKey } from '../../core/crypto/identity-encryption.ts';
import { ready, spawnService, stopService } from '../../core/demo/service-processes.ts';
import { changeAuthorities } from '../../core/program/operator/changes/authorities.ts';
import { surveyAuthorities } from '../../core/program/operator/inspection/authorities.ts';
import { advanceTable, importTable } from '../../core/trade/datasets/tables.ts';
import { identityOfDataset } from '../../core/trade/rules/header-check.ts';
import { startAuthoritiesNetwork } from '../kit/networks/authorities-network.ts';
import { writeReadings } from '../kit/networks/trade-network.ts';

const ROUNDS = 21;

const net = await startAuthoritiesNetwork(5);
const { owner } = net;
const services: ChildProcess[] = [];
try {
  const { datasetId } = await importTable(owner, writeReadings(join(net.folder, 'readings.csv'), 50), {
    pseudonymIndex: 0,
    units: new Map(),
  });
  await advanceTable(owner, datasetId);
  // Remove all services from this process, so that `process.cpuUsage` measures only the work of the member who requests the key.
  for (const proxy of net.services.proxies) await net.stop(proxy);
  for (const { pkg } of net.companies) {
    await net.stop(pkg);
    const service = spawnService('pkg', [pkg], net.lock.passphrase);
    services.push(service);
    await ready(service, 'authority');
  }
  const { chain, contracts } = net.network;
  const identity = identityOfDataset(
    { chainId: BigInt(chain.chainId), ...contracts },
    { datasetId, owner: owner.keysOf(0).account.address },
  );
  process.stdout.write(`median (least to most) of ${ROUNDS} keys, in milliseconds\n`);
  await measure('all five answer (goals: 300 in total, 50 for the requester)', identity);
  services[0]?.kill('SIGSTOP');
  await measure('one is frozen (goal: at most 1000 more)', identity);
  services[0]?.kill('SIGCONT');
  await measureChange();
} finally {
  services[0]?.kill('SIGCONT');
  await Promise.all(services.map(stopService));
  await net.end();
}

async function measure(title: string, identity: string): Promise<void> {
  const total: number[] = [];
  const own: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const begunMs = performance.now();
    const usage = process.cpuUsage();
    const key = await owner.pkg.identityKey(owner.keysOf(0), identity);
    const { user, system } = process.cpuUsage(usage);
    total.push(performance.now() - begunMs);
    own.push((user + system) / 1000);
    assert(checkIdentityKey(owner.engine, owner.parameters, identity, key));
  }
  process.stdout.write(`${title}\n  total time                 ${spread(total)}\n  requester's processor time ${spread(own)}\n`);
}

async function measureChange(): Promise<void> {
  const [proposer, ...others] = net.companies;
  const joining = await net.newCompany('Company F');
  const change = { add: [joining.address], remove: ['Company E'] };
  await assert.rejects(changeAuthorities(proposer.home, net.lock, change), { code: 'AUTHORITIES_WAITING' });
  await net.approveAll([...others, joining]);
  const begunMs = performance.now();
  while (!(await surveyAuthorities(proposer.home)).members.some(({ name, hasShare }) => name === joining.name && hasShare))
    await delay(500);
  const tookMs = Math.round(performance.now() - begunMs);
  process.stdout.write(`one replacement, from the last approval until the new authority serves (goal: 10000): ${tookMs}\n`);
}

function spread(times: readonly number[]): string {
  const sorted = times.map(Math.round).sort((left, right) => left - right);
  return `${String(sorted[ROUNDS >> 1]).padStart(5)}  (${sorted[0]} to ${sorted.at(-1)})`;
}
