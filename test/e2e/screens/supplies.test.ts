/** Tests a customer's screens for a maker's fleet: the invitation, the consent for each machine, and later changes. */
import { expect, test } from 'vitest';
import type { DelegateView } from '../../../core/features/delegates/operations/delegates.ts';
import type { MachinePlanView, SuppliedMachineView, SupplyView } from '../../../core/features/fleets/operations/invited-fleets.ts';
import type { FleetInvitationView } from '../../../electron/ipc-contract.ts';
import { supplyRoute } from '../../../renderer/app/item-routes.ts';
import { sharePlan } from '../../kit/feeds/share-plan.ts';
import { feedWith, HOUR_MS, hourMs, sourceResponses, sourceWith } from '../kit/feed-views.ts';
import { MAKER_CODE, machineState, manualPicture, outsideSample, template } from '../kit/fleet-views.ts';
import { failure, type Responses, type Screen, show } from '../kit/recorded.ts';
import { clickText, confirm, expectCalls } from '../kit/recorded-steps.ts';
import { ids, recorded } from '../kit/recording.ts';

const PAST = 'Also send the past hours that the source has';
const sampleSupply = recorded('owner', 'supply.list', { inDelegate: true }).find(({ invitee }) => invitee === 'Leeds plant') as SupplyView;
const { supplyId, maker } = sampleSupply;
const latest = { oil: 152, pressure: 192, speed: 52 };
const series = ['press1', 'press2'].flatMap((press) => Object.entries(latest).map(([sensor, value]) => [`${press}.${sensor}`, value]));
const withSpeed = { ...template, columns: [...template.columns, { title: 'Speed', unit: '', kind: 'number', optional: true } as const] };

const columnsOf = (press: string) => [
  { title: 'Oil', series: `${press}.oil`, unit: '[degF]' },
  { title: 'Pressure', series: `${press}.pressure`, unit: 'bar' },
  { title: 'Vibration', series: null },
];

function pressWith(name: string, changes: Partial<SuppliedMachineView> = {}): SuppliedMachineView {
  const machine = sampleSupply.machines[name === 'press1' ? 0 : 1] as SuppliedMachineView;
  return { ...machine, name, source: 'Hall', columns: columnsOf(name), revises: true, machineState: machineState('working'), ...changes };
}

function supplyWith(machines: SuppliedMachineView[], changes: Partial<SupplyView> = {}): SupplyView {
  return { ...sampleSupply, fleet: template.name, from: 'Maker GmbH', invitee: 'Acme', template, machines, ...changes };
}

function planWith(changes: Partial<MachinePlanView> = {}): MachinePlanView {
  return { ...sharePlan, fromMs: hourMs, untilMs: null, needsConsent: null, becomesPublic: [], changes: [], ...changes };
}

/** Suggests the columns of an earlier machine for the series of this one. */
const suggestEarlier = ({ machine }: { machine: string }) =>
  [...columnsOf(machine), { title: 'Speed', series: `${machine}.speed`, unit: '' }].map((column) => ({
    ...column,
    origin: 'earlier' as const,
  }));

function showSupply(supply: SupplyView, responses: Responses = {}): Promise<Screen> {
  const hall = sourceResponses(sourceWith({ name: 'Hall' }), Object.fromEntries(series));
  const ofSupply = {
    'supply.list': [supply],
    'supply.suggest': suggestEarlier,
    'share.list': [],
    'person.usesCoins': { usesCoins: false },
  };
  return show(supplyRoute(supplyId), { app: outsideSample(), responses: { ...hall, ...ofSupply, ...responses } });
}

async function match({ window }: Screen, column: string, option: string): Promise<void> {
  await window
    .getByRole('button', { name: new RegExp(` ${column}( \\(.*\\))?$`) })
    .and(window.locator('[aria-haspopup]'))
    .click();
  await window.getByRole('option', { name: option }).click();
}

async function expectNoCoins({ window }: Screen): Promise<void> {
  expect.soft(await window.locator('body').innerText()).not.toMatch(/coin|pseudonym|0x[0-9a-f]{4}|(Owner|Buyer) [0-9A-F]{4}/i);
}

function linksWith(changes: Partial<FleetInvitationView>) {
  const file = { id: 'invitation1', networkName: 'Maker network', from: 'Maker GmbH', invitee: 'Acme', hasAdmission: true };
  const invitation = { ...file, maker, template, terms: null, machinesMax: 10, profiles: [], isCompared: false, ...changes };
  return { links: [], invitations: [], networkInvitations: [], fleetInvitations: [invitation] };
}

test("a newcomer cannot join until the maker's code matches", async () => {
  const screen = await show('/welcome', {
    app: { lock: 'first-start', profiles: [], activeProfile: null, networks: [] },
    responses: {
      'app.links': linksWith({}),
      'link.compareCode': ({ code }) => (code === MAKER_CODE ? {} : failure('INVITATION_CODE_DIFFERS')),
    },
  });
  await screen.type({ 'Maker’s code': '1234' });
  await screen.press('Compare the code');
  await screen.sees('INVITATION_CODE_DIFFERS');
  expect(await screen.button('Join this network').count()).toBe(0);
  expect(screen.calls('link.networkFile')).toEqual([]);
});

test('the first machine is matched by hand, with a converted unit', async () => {
  const supply = supplyWith([], { download: { bytes: 76e6, doneBytes: 0 } });
  const screen = await showSupply(supply, {
    'supply.suggest': columnsOf('press1')
      .slice(0, 2)
      .map(({ title, series: name }) => ({ title, series: name, origin: 'name' })),
    'supply.plan': planWith({ warnings: ['For example, 152 °F becomes 66.67 °C.'] }),
    'supply.add': supply,
  });
  await screen.press('Add a machine');
  await screen.type({ 'Name of the machine': 'press1' });
  await clickText(screen, 'The series "press1.pressure" has numbers in bar.');
  await screen.type({ 'The sensor’s unit': '°F' });
  await match(screen, 'Vibration', 'Leave empty');
  await clickText(screen, PAST);
  await screen.sees(/152 °F becomes 66\.\d+ °C/);
  await screen.sees(/^76 MB of keys for proofs, once before the first delivery/);
  await expectNoCoins(screen);
  await screen.check('invited-machine');
  await manualPicture(screen, 'supply');
  await confirm(screen, 'Agree and send');
  const columns = [{ series: 'press1.oil', unit: '°F' }, { series: 'press1.pressure', unit: 'bar' }, { series: null }];
  await expectCalls(screen, 'supply.add', { supply: supplyId, machine: 'press1', source: 'Hall', columns, fromMs: 0 });
});

test('a further machine takes three clicks', async () => {
  const both = supplyWith([pressWith('press1'), pressWith('press2')]);
  const screen = await showSupply(supplyWith([pressWith('press1')]), { 'supply.plan': planWith(), 'supply.add': both });
  await screen.press('Add a machine');
  await screen.type({ 'Name of the machine': 'press2' });
  await clickText(screen, PAST);
  await screen.sees('press2.oil as Oil');
  await confirm(screen, 'Agree and send');
  await expectCalls(screen, 'supply.add', { machine: 'press2', columns: columnsOf('press2') });
  await screen.respond({ 'supply.list': [both] });
  await screen.row(/press2.*press2\.oil, press2\.pressure/).waitFor();
});

test('the customer lists and exports what a machine has sent, and turns late readings and status messages off', async () => {
  const supply = supplyWith([pressWith('press1')], { sendsStatus: true });
  const period = { machine: 'press1', startMs: hourMs - HOUR_MS, endMs: hourMs, revision: 0, reason: null, sentAtMs: hourMs, rows: 6 };
  const screen = await showSupply(supply, {
    'supply.sent': { items: [{ ...period, state: 'delivered', isRecorded: false, isKept: true }], total: 1 },
    'supply.export': { path: '/home/ada/sent.csv', periods: 1, rows: 6, warnings: [] },
    'supply.revise': supply,
    'supply.status': supply,
  });
  await screen.pick('More for press1', 'What was sent');
  await screen.window.getByRole('dialog').getByText('Delivered', { exact: true }).waitFor();
  await screen.check('invited-sent');
  await screen.agree('Export the readings');
  await screen.sees(/sent\.csv/);
  await expectCalls(screen, 'supply.export', { supply: supplyId, machines: ['press1'], format: 'csv' });
  await confirm(screen, 'Close');

  await screen.pick('More for press1', 'Stop late readings');
  await confirm(screen, 'Stop late readings');
  await expectCalls(screen, 'supply.revise', { machines: ['press1'], isOn: false });
  await screen.tab('Invitation');
  await screen.check('invited-status');
  await clickText(screen, 'Send status messages');
  await expectCalls(screen, 'supply.status', { supply: supplyId, isOn: false });
});

test('the customer sees the effect of a correction before it agrees', async () => {
  const supply = supplyWith([pressWith('press2')]);
  const screen = await showSupply(supply, {
    'supply.planCorrection': ({ columns }) => ({
      fromMs: hourMs,
      columns: columns.filter(({ unit }) => unit === 'psi').map(({ title }) => ({ title, before: 'In bar', after: 'In psi' })),
      periods: 2,
      outOfReach: 0,
      notTaken: 0,
      warnings: columns.some(({ unit }) => unit === '°C') ? ['Check the series and the unit of "Oil".'] : [],
    }),
    'supply.correct': supply,
  });
  await screen.pick('More for press2', 'Correct a unit or series');
  await screen.sees('Choose another series or unit');
  await screen.type({ 'The sensor’s unit': '°C' });
  await screen.sees(/^Check the series and the unit of "Oil"/);
  await screen.type({ 'The sensor’s unit': '°F' });
  await clickText(screen, 'The series "press2.pressure" has numbers in bar.');
  await screen.window.getByLabel('Or its real unit').last().fill('psi');
  await match(screen, 'Correct from', 'As far back as possible');
  await screen.sees('New: In psi');
  await screen.check('invited-correction');
  await confirm(screen, 'Agree and send');
  await expectCalls(screen, 'supply.correct', { machine: 'press2', fromMs: 0, columns: [{ unit: '°F' }, { unit: 'psi' }] });
});

test('the customer accepts or declines a new column for each machine', async () => {
  const asked = (name: string) => pressWith(name, { unanswered: ['Speed'] });
  const supply = supplyWith([asked('press1'), asked('press2')], { template: withSpeed });
  const screen = await showSupply(supply, { 'supply.answer': supply });
  await screen.sees(/^The maker asks for more: Speed/);
  await expectNoCoins(screen);
  await screen.check('invited-supply');
  await screen.press('Decide for press1');
  await screen.sees('press1.speed as Speed');
  await confirm(screen, 'Agree and send');
  await screen.respond({ 'supply.list': [{ ...supply, machines: [pressWith('press1'), asked('press2')] }] });
  await screen.press('Decide for press2');
  await screen.sees('press2.speed as Speed');
  await match(screen, 'Speed', 'Leave empty');
  await confirm(screen, 'Decline');
  const accepted = { machine: 'press1', columns: [{ title: 'Speed', series: 'press1.speed' }] };
  await expectCalls(screen, 'supply.answer', accepted, { machine: 'press2', columns: [{ title: 'Speed', series: null }] });
});

test("the customer pauses all machines, resumes one on that machine's page, and ends another", async () => {
  const running = supplyWith([pressWith('press1'), pressWith('press2', { listingId: ids.feedListing })]);
  const screen = await showSupply(running, {
    'feed.get': feedWith({ columns: [{ series: 'press2.oil', title: 'Oil', unit: 'Cel', kind: 'number' }] }),
    'supply.pause': running,
    'supply.resume': running,
    'supply.end': running,
  });
  await screen.pick('More for all machines', 'Pause all machines');
  await screen.sees(/^The pause drops all readings from/);
  await confirm(screen, 'Pause');
  await expectCalls(screen, 'supply.pause', { machines: ['press1', 'press2'] });
  const paused = { state: 'paused', machineState: machineState('paused', 'You have paused this machine.') } as const;
  await screen.respond({ 'supply.list': [{ ...running, machines: running.machines.map((machine) => ({ ...machine, ...paused })) }] });
  await screen.pick('More for press1', 'End');
  await confirm(screen, 'End');
  await expectCalls(screen, 'supply.end', { machines: ['press1'] });

  await screen.choose(/press2.*Paused/);
  await screen.sees('You have paused this machine.');
  await expectNoCoins(screen);
  await screen.check('invited-machine-page');
  await screen.pick('More for press2', 'Choose further series');
  await match(screen, 'Vibration', 'press2.speed');
  await confirm(screen, 'Cancel');
  await screen.pick('More for press2', 'Resume');
  await confirm(screen, 'Resume');
  await expectCalls(screen, 'supply.resume', { machines: ['press2'], withPaused: false });
});

test('after a restore, the customer confirms again, and is asked about status messages and recorded periods', async () => {
  const restored = pressWith('press1', { state: 'restored', backupAtMs: hourMs, machineState: machineState('needs-consent') });
  const supply = supplyWith([restored], { asksForStatus: true, sendsStatus: null });
  const screen = await showSupply(supply, { 'supply.confirm': supply, 'supply.status': supply, 'supply.allowRecords': supply });
  await screen.sees(/^Also send the readings since/);
  await screen.press('Confirm again');
  await expectCalls(screen, 'supply.confirm', { supply: supplyId, sinceBackup: false });
  await screen.respond({ 'supply.list': [{ ...supply, machines: [pressWith('press1')] }] });
  await screen.sees('Send status messages to the maker?');
  await screen.check('invited-status-question');
  await screen.press('Do not send');
  await expectCalls(screen, 'supply.status', { isOn: false });

  await screen.respond({ 'supply.list': [supplyWith([{ ...restored, state: 'running', asksForRecords: true }])] });
  await screen.sees(/^The maker now wants each period recorded/);
  await screen.row(/press1.*Needs your consent/).waitFor();
  await screen.press('Decide');
  await confirm(screen, 'Agree');
  await expectCalls(screen, 'supply.allowRecords', { machines: ['press1'] });
});

test('after a second use of its invitation, the customer signs the file for its gateway', async () => {
  const own = recorded('owner', 'delegate.list', {})[0] as DelegateView;
  const gateway = { ...own, number: 1, name: 'Hall 2', address: `0x${'12'.repeat(20)}` };
  const screen = await showSupply(supplyWith([pressWith('press1')], { hasSecondUse: true }), {
    'delegate.list': [own, gateway],
    'link.saveForGateway': { path: '/home/ada/hall.vouchsafe-invitation' },
  });
  await screen.sees(/^Somebody else has tried to accept your invitation/);
  await screen.pick('More for all machines', 'Sign the file for Hall 2');
  await screen.sees(/^Saved\. Move the file to Hall 2/);
  await expectCalls(screen, 'link.saveForGateway', { supply: supplyId, delegate: gateway.address });
});

test('a known maker needs no second code, but a series that was declined needs a separate agreement', async () => {
  const renewed = supplyWith([], { template: withSpeed });
  const screen = await showSupply(supplyWith([], { state: 'withdrawn' }), {
    'link.supply': { supplyId },
    'supply.plan': planWith({ changes: ['The series "press2.speed" would be sent.'] }),
    'supply.add': renewed,
  });
  await screen.press('Close details');
  await screen.row(/Presses.*Fleet of Maker GmbH.*Withdrawn/).waitFor();
  await screen.respond({ 'app.links': linksWith({ profiles: [ids.owner] }) });
  await screen.sees(/^Accepting does not send any readings yet/);
  await screen.agree('Accept');
  await expectCalls(screen, 'link.supply', { id: 'invitation1', profileId: ids.owner });
  expect(screen.calls('link.compareCode')).toEqual([]);

  await screen.respond({ 'app.links': { ...linksWith({}), fleetInvitations: [] }, 'supply.list': [renewed] });
  await screen.sees('No machines yet');
  await screen.press('Add a machine');
  await screen.type({ 'Name of the machine': 'press2' });
  await screen.sees(/^The series "press2.speed" would be sent/);
  expect(await screen.button('Agree and send').isDisabled()).toBe(true);
  await clickText(screen, 'I agree to these changes');
  await confirm(screen, 'Agree and send');
  await expectCalls(screen, 'supply.add', { machine: 'press2', acceptChanges: true });
});
