/** Starts one company's node, a maker, and two customers. One customer's fleet records each hour as a sale, and the other's uses channels. */

import assert from 'node:assert/strict';
import { createQueue } from '../../../core/base/task-queue.ts';
import { templateText } from '../../../core/features/feeds/rules/template.ts';
import { agreeToRecords } from '../../kit/feeds/recorded-periods.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { switchAddress } from '../../kit/nodes/network-namespaces.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';
import { lock, type Programs } from '../age/programs.ts';
import { closingRules, type Run, startRun } from '../feeds/fleet-scene.ts';
import { type Row, template } from './readings.ts';
import type { Site, Sites } from './sites.ts';

/** Each way has one fleet and one customer of this name. */
export type Way = 'sales' | 'channel';
export type Scene = Awaited<ReturnType<typeof startScene>>;
export type Customer = Scene[Way];

/** Only one command at a time can open the operator's home. */
const operatorMutex = createQueue();

/** Starts a node, and admits these members. */
export async function startNode(programs: Programs, members: readonly string[], host = '127.0.0.1') {
  const address = ['--host', host, '--port', '0', '--validator-port', '0'];
  const node = programs.start('node', ['node', 'up', '--found', '--name', 'Maker', ...address]);
  await node.says('The node is running');
  for (const name of members) {
    const file = programs.at(`${name}.vouchsafe-invitation`);
    const { networkCode } = await programs.run('node', 'node', 'invite', '--for', name, '--out', file);
    await programs.run(name, 'join', '--network', file, '--network-code', networkCode);
    await makeOpeningCheap(programs.at(name), lock.passphrase);
  }
  return node;
}

export async function startScene(programs: Programs, sites: Sites) {
  const node = await startNode(programs, ['maker', 'observer'], switchAddress);
  const maker = await startRun(programs, 'maker');
  const start = (way: Way) => startMeteredCustomer(programs, maker, way, sites.add(way));
  const [sales, channel] = await Promise.all([start('sales'), start('channel')]);
  return { programs, node, maker, sales, channel };
}

/** The customer runs at its own site, and has an empty cache of proving keys. */
export async function startMeteredCustomer(programs: Programs, maker: Run, name: string, site: Site) {
  programs.customize(name, { XDG_CACHE_HOME: programs.at(`${name}-cache`) }, site.launcher);
  return { ...(await startCustomer(programs, maker, name, site.sendLines)), site };
}

/** The customer gets a fleet of its own name. The fleet `sales` records each period. */
export async function startCustomer(programs: Programs, maker: Run, name: string, send = sendLines) {
  const fleet = { name, template: templateText({ ...template, name }), path: programs.at(`${name}-table`) };
  await maker.call('fleet.create', { ...fleet, recordsPeriods: name === 'sales' });
  const inviting = ['--network-home', programs.at('node'), '--out', programs.at('invitations')];
  const { code } = await operatorMutex(() => programs.run('maker', 'fleet', 'invite', name, name, ...inviting));
  await programs.run(name, 'fleet', 'supply', programs.at('invitations', `${name}.vouchsafe-invitation`), '--code', code, '--yes');
  await makeOpeningCheap(programs.at(name), lock.passphrase);
  const run = await startRun(programs, name);
  const port = await freePortsInARow(1);
  const { token } = await run.call('source.add', { name: 'hall', url: `influx://127.0.0.1:${port}` });
  assert(token);

  return {
    name,
    run,
    write(machine: string, rows: readonly Row[]): Promise<void> {
      const lines = rows.map(({ time, temperature, pressure }) => `${machine} temperature=${temperature},pressure=${pressure} ${time}\n`);
      return send({ port, token }, lines.join(''));
    },
    /** Adds a machine with its past readings. */
    async supply(machine: string): Promise<void> {
      const columns = template.columns.map(({ title }) => `${machine}.${title}=${title}`);
      const choice = ['--source', 'hall', '--machine', machine, '--columns', ...columns, '--unit', 'temperature=°C', 'pressure=bar'];
      const { machines } = await programs.run(name, 'fleet', 'supply', name, ...choice, '--past', '--yes');
      await run.call('feed.change', { name: machines.at(-1).listingId, ...closingRules });
      await maker.call('customer.refresh', { name });
      if (name === 'sales') await agreeToRecords(run, name, machine);
    },
  };
}
