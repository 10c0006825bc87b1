/** A host withholds status messages, an hour and a letter, and the maker notices each. The tests build on each other. */
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import type { readLetters } from '../../../core/features/fleets/mailboxes.ts';
import { type ChannelFleet, startChannelFleet } from '../../kit/feeds/channel-fleet.ts';
import { dishonestHost } from '../../kit/networks/slot-host.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';

const mailbox = vi.hoisted(() => ({ withholdsAfterMs: Infinity }));
vi.mock('../../../core/features/fleets/mailboxes.ts', async (importOriginal) => {
  const original = await importOriginal<{ readLetters: typeof readLetters }>();
  const readOlder: typeof readLetters = async (...args) => {
    const found = await original.readLetters(...args);
    return { ...found, letters: found.letters.filter(({ serial }) => serial <= mailbox.withholdsAfterMs) };
  };
  return { ...original, readLetters: readOlder };
});

const patiently = { timeout: 120_000, interval: 2000 };
const host = dishonestHost();
let fleet: ChannelFleet;

const received = async () => (await fleet.maker.cli('fleet', 'show', 'presses')).machines[0];
const offered = async () => (await fleet.maker.cli('fleet', 'customers', 'presses'))[0].machines[0];
const supplied = (...args: string[]) => fleet.customer.cli('fleet', 'supplied', ...args);
const hours = async () => (await fleet.rows()).map(([hour]) => hour).sort((left, right) => left - right);
const sendNow = (heat: number) => sendLines(fleet.source, `press1 t=${heat} ${Math.floor(Date.now() / 1000)}`);

beforeAll(async () => {
  host.rules.withholds = ({ kind }) => kind === 'status';
  fleet = await startChannelFleet();
  await fleet.send(1, 20);
  await sendNow(20);
  await fleet.supply();
});
afterAll(async () => {
  host.stop();
  await fleet.scene.end();
});

test('a machine whose hours arrive without its status messages is not working', async () => {
  await expect.poll(hours, patiently).toEqual(expect.arrayContaining([0, 1]));
  const { status, machineState } = await received();
  expect(status).toMatchObject({ version: null, values: [] });
  expect(['unknown', 'no-contact']).toContain(machineState.state);
});

test('without status messages, old hours alone are no sign of a working machine', async () => {
  await supplied('status', 'presses', '--off');
  await fleet.send(2, 20);
  await expect.poll(received, patiently).toMatchObject({ status: null, paid: 3 });
  const { lastDelivery, machineState } = await received();
  // The current hour can have ended during the test.
  expect(machineState.state).toBe(Date.now() - Date.parse(lastDelivery) < 3_600_000 ? 'working' : 'late');
});

test('a withheld hour is a finding until it arrives, and idle hours are none', async () => {
  const earlier = host.all('data').length;
  host.rules.withholds = ({ name }) => name === host.all('data')[earlier]?.slot.name;
  await fleet.send(17, 300);
  await vi.waitUntil(() => host.all('data').length > earlier, patiently);
  await fleet.send(19, 20);
  const start = new Date((fleet.firstHour + 17) * 3_600_000).toISOString();
  await expect
    .poll(received, patiently)
    .toMatchObject({ machineState: { state: 'incomplete' }, findings: [{ kind: 'skipped', count: 1, start }] });

  host.rules.withholds = () => false;
  const { slot, store, message } = host.all('data')[earlier] ?? host.last('data');
  host.plant({ slot, store, message }, message);
  await expect.poll(received, patiently).toMatchObject({ findings: [{ kind: 'outside' }], alarms: [{ worst: { value: 300 } }] });
});

test('a fault code makes the machine silent, and the maker learns the column', async () => {
  await sendNow(3.4e38);
  await supplied('status', 'presses', '--on');
  await expect.poll(received, patiently).toMatchObject({ status: { missingColumn: 'heat' }, machineState: { state: 'silent' } });
  expect((await fleet.maker.run('fleet', 'show', 'presses')).output).toContain('The required column "heat" gets no usable readings.');
});

test('a status ends a pause whose last letter is withheld', async () => {
  await supplied('pause', 'presses', 'press1');
  await expect.poll(offered, patiently).toMatchObject({ state: 'paused' });
  mailbox.withholdsAfterMs = Date.now();
  await supplied('resume', 'presses', 'press1', '--skip-paused');
  await expect.poll(offered, patiently).toMatchObject({ state: 'running' });
  await expect.poll(async () => (await received()).health.cause, patiently).not.toBe('paused');
});
