/** A customer's gateway has an older protocol number than its network. It goes on collecting, and delivers after its update. */
import { expect, onTestFinished, test } from 'vitest';
import { protocol } from '../../../core/base/release.ts';
import { serve, vouchsafe } from '../../kit/commands/command-line.ts';
import { bundleWithProtocol } from '../../kit/commands/other-protocol.ts';
import { startChannelFleet } from '../../kit/feeds/channel-fleet.ts';
import { lock } from '../../kit/feeds/share-scene.ts';

const patiently = { timeout: 120_000, interval: 1000 };

test('a gateway that is locked out says who must update, keeps its readings, and delivers them after the update', async () => {
  const older = { passphrase: lock.passphrase, bundle: await bundleWithProtocol(protocol - 1) };
  const fleet = await startChannelFleet();
  onTestFinished(() => fleet.scene.end());
  const { customer } = fleet;
  await fleet.supply();
  await expect.poll(fleet.rows, patiently).toEqual([[0, 20]]);
  await customer.stop();

  const gateway = await serve(['run', '--home', customer.home], 1, older);
  onTestFinished(gateway.stop);
  await fleet.send(1, 21);
  await fleet.send(2, 22);
  const outputOf = async (...args: string[]) => (await vouchsafe([...args, '--home', customer.home], older)).output;
  const machine = async () => JSON.parse(await outputOf('fleet', 'supplied', 'list', '--json'))[0].machines[0];
  const machineState = { state: 'late', remedy: expect.stringContaining('Update Vouchsafe on this computer') };
  await expect.poll(machine, patiently).toMatchObject({ machineState });
  await expect.poll(() => machine().then(({ delivered, unconfirmed }) => delivered + unconfirmed), patiently).toBe(3);
  expect(await outputOf('status')).toMatch(/connection +impaired.*runs a newer version of Vouchsafe.*Update Vouchsafe on this computer/s);
  expect(await fleet.rows()).toEqual([[0, 20]]);

  await gateway.stop();
  await customer.start();
  await expect.poll(fleet.rows, patiently).toEqual([
    [0, 20],
    [1, 21],
    [2, 22],
  ]);
});
