/**
 * Compares the `run` of a maker whose many invited machines have all delivered with that of a maker of one. They run side by side.
 * One home plays all customers but the one that delivers during the measurement. The maker has a mailbox for each of them.
 */

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Template, templateText } from '../../../core/features/feeds/rules/template.ts';
import { entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import { HOUR_MS } from '../../kit/feeds/feed-scene.ts';
import { agreeToRecords } from '../../kit/feeds/recorded-periods.ts';
import { createStoryNetwork, freePortsInARow } from '../../kit/networks/story-network.ts';
import { enableQuickProofs } from '../../kit/runner/quick-proofs.ts';
import { lock, Programs } from '../age/programs.ts';
import { compared, DELIVERED, DELIVERIES } from './fleet.ts';
import { admit, closingRules, columnsOf, type Run, range, type Scene, startNetwork, startRun, writeHour } from './fleet-scene.ts';

const FLEET = 'presses';
const MACHINES_OF_CUSTOMER = 4;
const LIVE = [0];

const template: Template = {
  name: FLEET,
  columns: columnsOf(0).map(({ title }) => ({ title, unit: '', kind: 'number' })),
  cadence: { periodSeconds: 3600, zone: null, every: null },
  promise: { between: [{ title: 'temperature', low: '-1000', high: '1000' }], minRows: 1, coverage: null, maxGapSeconds: null },
  everyReading: false,
  recordWithinSeconds: null,
};

export async function invitedFleet(machines: number): Promise<void> {
  await enableQuickProofs();
  const programs = new Programs(mkdtempSync(join(tmpdir(), 'vouchsafe-invited-')));
  await programs.within(180, () => measure(programs, machines)).finally(() => programs.stop());
  rmSync(programs.folder, { recursive: true });
}

async function measure(programs: Programs, machines: number): Promise<void> {
  await createStoryNetwork(programs.folder, lock.passphrase);
  await startNetwork(programs);
  const scene: Scene = { firstMs: (Math.floor(Date.now() / HOUR_MS) - 48) * HOUR_MS, sources: {}, links: [] };
  const one = await startMaker(programs, 'one');
  const all = await startMaker(programs, 'all');

  const others = range(1, machines);
  if (others.length > 0) {
    const plant = await startCustomer(programs, scene, 'plant', others);
    for (const [customer, own] of Map.groupBy(others, (machine) => `Customer ${Math.floor(machine / MACHINES_OF_CUSTOMER)}`))
      await supply(programs, all, plant, customer, own);
    await writeHour(scene, 'plant', others, 1);
    await all.says(DELIVERED, others.length);
    await plant.stop();
  }

  const live = await startCustomer(programs, scene, 'live', LIVE);
  for (const maker of [one, all]) await supply(programs, maker, live, 'Live', LIVE);
  let delivered = 0;
  const deliver = async () => {
    await writeHour(scene, 'live', LIVE, ++delivered);
    await Promise.all([one.says(DELIVERED, delivered), all.says(DELIVERED, others.length + delivered)]);
    await Promise.all([one.rests(), all.rests()]);
  };
  const details = await compared(all, one, 'one machine', DELIVERIES, deliver);
  console.log(`A delivery, in the processor time of a maker with ${machines} invited machines: ${details}. Goal for 200: ratio 1.3`);

  const { machines: shown } = await all.call('fleet.get', { name: FLEET });
  assert.equal(shown.filter(({ paid, notInTable }) => paid > 0 && notInTable === 0).length, machines);
  await Promise.all([one, all, live].map((run) => run.stop()));
}

async function startMaker(programs: Programs, name: string): Promise<Run> {
  await admit(programs, name, entityRoles.consumer);
  const maker = await startRun(programs, name);
  await maker.call('fleet.create', {
    name: FLEET,
    template: templateText(template),
    path: programs.at(`${name}-table`),
    recordsPeriods: true,
  });
  return maker;
}

/** Its source has the first hour of these machines. */
async function startCustomer(programs: Programs, scene: Scene, name: string, machines: readonly number[]): Promise<Run> {
  await admit(programs, name, entityRoles.owner);
  const customer = await startRun(programs, name);
  const port = await freePortsInARow(1);
  const { token } = await customer.call('source.add', { name: 'plant', url: `influx://127.0.0.1:${port}` });
  scene.sources[name] = { port, token: token ?? '' };
  await writeHour(scene, name, machines, 0);
  return customer;
}

async function supply(programs: Programs, maker: Run, owner: Run, customer: string, machines: readonly number[]): Promise<void> {
  const path = programs.at('invitation');
  const { code } = await maker.call('customer.invite', { name: FLEET, customer });
  await maker.call('customer.save', { name: FLEET, customer, path });
  const { supplyId } = await owner.call('supply.accept', { invitation: readFileSync(path, 'utf8'), code });
  for (const machine of machines) {
    const name = `m${machine}`;
    const view = await owner.call('supply.add', {
      supply: supplyId,
      machine: name,
      source: 'plant',
      columns: columnsOf(machine),
      fromMs: 0,
    });
    const added = view.machines.find((each) => each.name === name);
    assert(added !== undefined);
    await owner.call('feed.change', { name: added.listingId, ...closingRules });
  }
  await maker.call('customer.refresh', { name: FLEET });
  for (const machine of machines) await agreeToRecords(owner, supplyId, `m${machine}`);
}
