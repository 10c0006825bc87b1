/** A customer adds a machine with an early start, and later declines a new column. The tests build on each other. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type ChannelFleet, startChannelFleet } from '../../kit/feeds/channel-fleet.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';

const HOUR_MS = 3_600_000;
const patiently = { timeout: 120_000, interval: 500 };
const adding = ['fleet', 'supply', 'presses', '--source', 'hall', '--machine', 'press1', '--columns', 'press1.t=heat', '--unit', 'heat=°C'];
let fleet: ChannelFleet;

const timeOf = (hour: number) => new Date((fleet.firstHour + hour) * HOUR_MS).toISOString();
const keyTrades = async () => (await fleet.maker.cli('purchase', 'list')).length;

beforeAll(async () => {
  fleet = await startChannelFleet();
});
afterAll(() => fleet.scene.end());

test('the plan says once what happens to missing readings, and its hint names the fleet', async () => {
  const { output } = await fleet.customer.run(...adding, '--dry-run');
  expect(output.match(/If readings are missing.*/g)).toEqual([expect.stringMatching(/sends it again.*instead waits up to 6h/)]);
  expect(output).toContain('vouchsafe fleet supplied end presses press1');
});

test("a backlog from before the source's oldest reading is sent, back to the chosen start", async () => {
  const { customer, maker, send, rows, machine } = fleet;
  const { machines } = await customer.cli(...adding, '--from', timeOf(-72), '--yes');
  await customer.cli('feed', 'change', machines[0].feed, '--grace', '1s');
  await maker.cli('fleet', 'customers', 'presses');
  await expect.poll(rows, patiently).toEqual([[0, 20]]);
  await send(-73, 17);
  await send(-72, 18);
  await expect.poll(machine, patiently).toMatchObject({ delivered: 2, unconfirmed: 0 });
  await expect.poll(async () => (await rows()).map(([hour]) => hour).sort(), patiently).toEqual([-72, 0]);
});

test('both sides read that the invitation is accepted', async () => {
  expect((await fleet.customer.run('fleet', 'supplied', 'list')).output).toMatch(/^presses {2}accepted /);
  expect((await fleet.maker.run('fleet', 'customers', 'presses')).output).toMatch(/^Acme {2}accepted /);
});

test('declining a new column needs no key trade, and filling it later needs one', async () => {
  const { customer, maker, send, rows } = fleet;
  await maker.cli('fleet', 'change', 'presses', '--add-column', 'speed');
  await maker.cli('fleet', 'customers', 'presses');
  expect((await customer.run('fleet', 'supplied', 'list')).output).toContain('vouchsafe fleet supplied answer presses --home');
  await customer.cli('fleet', 'supplied', 'answer', 'presses', '--without', 'speed');
  const [{ subscriptionId }] = (await maker.cli('fleet', 'show', 'presses')).machines;
  const subscription = () => maker.cli('subscription', 'show', subscriptionId);
  const { version } = await subscription();
  await send(1, 21);
  await expect.poll(rows, patiently).toContainEqual([1, 21]);
  expect(await subscription()).toMatchObject({ version, newVersion: null });
  expect(await keyTrades()).toBe(1);

  await sendLines(fleet.source, `press1 rpm=7 ${(fleet.firstHour + 2) * 3600}`);
  await customer.cli('fleet', 'supplied', 'answer', 'presses', 'press1', '--columns', 'press1.rpm=speed', '--yes');
  await expect.poll(async () => (await subscription()).version, patiently).toBeGreaterThan(version);
  await expect.poll(keyTrades, patiently).toBe(2);
});

test('a share of a source also begins at the chosen time, and says if an existing feed cannot', async () => {
  const share = (partner: string, hour: number) =>
    fleet.customer.run('share', 'add', 'source:hall', '--with', partner, '--from', timeOf(hour), '--out', fleet.scene.at(partner));
  const warning = 'Earlier readings are not sent, even if they arrive later.';
  const first = await share('Lab', -100);
  expect(first.output + first.errors).not.toContain(warning);
  expect(await fleet.customer.cli('share', 'list')).toContainEqual(expect.objectContaining({ with: 'Lab', from: timeOf(-100) }));
  const second = await share('Insurer', -200);
  expect(second.output + second.errors).toContain(warning);
});

test('hints use the id if two makers give their fleets the same name', async () => {
  const { scene, customer } = fleet;
  const other = await scene.member('other');
  await other.cli('fleet', 'create', 'presses', '--template', scene.at('presses.json'), '--into', scene.at('other-table'));
  const { code } = await other.cli('fleet', 'invite', 'presses', 'Acme', '--out', scene.at('other-out'));
  const { output } = await customer.run('fleet', 'supply', scene.at('other-out', 'Acme.vouchsafe-invitation'), '--code', code);
  expect(output).toMatch(/vouchsafe fleet supply 0x\w{16} --source/);
});
