/** Tests how a maker invites customers to its fleet, sees their machines, and withdraws an invitation. */
import { expect, test } from 'vitest';
import type { CustomerMachineView, CustomerView } from '../../../core/features/fleets/operations/invited-fleets.ts';
import type { ApplicationView } from '../../../core/network/operations/operator-views.ts';
import { fleetRoute } from '../../../renderer/app/item-routes.ts';
import { HOUR_MS, hourMs } from '../kit/feed-views.ts';
import {
  fleetResponses,
  fleetWith,
  hotMachine,
  MAKER_CODE,
  machineState,
  machineWith,
  manualPicture,
  outsideSample,
  template,
} from '../kit/fleet-views.ts';
import { fileNamed, type Responses, type Screen, show } from '../kit/recorded.ts';
import { confirm, expectCalls } from '../kit/recorded-steps.ts';
import { ids, recorded } from '../kit/recording.ts';

const { name } = template;
const ended = { startMs: hourMs - HOUR_MS, endMs: hourMs, limit: 110, worst: { value: 150, atMs: hourMs - HOUR_MS / 2 } };
const overheated = machineWith('Acme/press1', {
  customer: 'Acme',
  machineState: machineState('was-out-of-range'),
  alarms: hotMachine.alarms.slice(0, 1).map((alarm) => ({ ...alarm, ...ended })),
  conversions: [{ title: 'Oil', from: '[degF]' }],
});
const fleet = fleetWith([overheated, machineWith('Acme/press2', { customer: 'Acme' })], { paid: 4 });

function pressWith(press: string, changes: Partial<CustomerMachineView> = {}): CustomerMachineView {
  const running = { state: 'running', machineState: machineState('working'), refusal: null } as const;
  return { name: press, machine: `Acme/${press}`, ...running, declined: ['Vibration'], unanswered: [], ...changes };
}

const acme: CustomerView = {
  ...(recorded('buyer', 'customer.list', { name: ids.fleet })[0] as CustomerView),
  customer: 'Acme',
  code: MAKER_CODE,
  state: 'bound',
  machines: [pressWith('press1'), pressWith('press2')],
  versions: ['0.6.0'],
};
const birch: CustomerView = { ...acme, customer: 'Birch Metals', state: 'invited', bound: null, machines: [], versions: [] };

function written(...customers: string[]) {
  const folder = '/home/carl/invitations';
  const invitations = customers.map((customer) => ({ customer, code: MAKER_CODE, path: `${folder}/${customer}`, isNew: true }));
  return { folder, invitations };
}

function showFleet(customers: CustomerView[], responses: Responses = {}): Promise<Screen> {
  const ofFleet = { ...fleetResponses(fleet), 'customer.list': customers, 'person.usesCoins': { usesCoins: false } };
  return show(fleetRoute(name), { as: 'buyer', app: outsideSample(), responses: { ...ofFleet, ...responses } });
}

test('a maker invites a list of customers with admissions, after correcting a name that is there twice', async () => {
  const customers = ['Acme', 'Birch Metals', 'Cole Forging'];
  const screen = await showFleet([], {
    'file.choose': [fileNamed('customers.csv')],
    'file.readInvitees': customers,
    'customer.inviteAll': written(...customers),
  });
  await screen.press('Invite customers');
  await screen.type({ Customers: 'Acme\nACME' });
  await screen.sees('“ACME” is named twice.');
  await screen.press('Read a CSV list');
  await screen.sees('3 customers');
  await screen.window.getByText('Let each customer join the network with its file').click();
  await screen.check('invited-dialog');
  await screen.agree('Choose the folder');
  await screen.window.getByRole('dialog').getByText(MAKER_CODE).waitFor();
  await expectCalls(screen, 'customer.inviteAll', { name, customers, admits: true });
});

test('the maker sees the overheated hour and the converted unit, and nothing about coins', async () => {
  const screen = await showFleet([acme]);
  await screen.row(/Acme\/press1.*Was out of range.*Oil above 110 °C/).waitFor();
  await screen.sees('4 deliveries');
  expect(await screen.window.locator('body').innerText()).not.toMatch(/coin|pseudonym|0x[0-9a-f]{4}|(Owner|Buyer) [0-9A-F]{4}/i);
  await manualPicture(screen, 'fleet');
  await screen.choose(/Acme\/press1/);
  await screen.sees(/Worst value: 150 °C/);
  await screen.tab('Details');
  await screen.sees('Oil from °F');
  await screen.press('Machine “Acme/press1” of the fleet “Presses”');
  const outside = { startMs: ended.startMs, endMs: ended.endMs, kind: 'outside', why: 'Oil reached 150 °C.' } as const;
  await screen.respond({
    'viewer.periods': ({ subject }) => ({
      items: [],
      isComplete: true,
      findings: subject.kind === 'fleet' && subject.machine === overheated.name ? [outside] : [],
    }),
  });
  await screen.tab('Readings');
  await screen.sees(/^One period in this view does not meet the template/);
});

test("the list of customers shows each machine's columns and state, the version, and a second use", async () => {
  const screen = await showFleet([acme, birch]);
  await screen.tab('Customers');
  await screen.row(/Acme.*Version 0\.6\.0 · .*Accepted.*press1.*Declined: Vibration/).waitFor();
  await screen.check('invited-customers');
  await manualPicture(screen, 'invite');
  const machines = [pressWith('press1', { state: 'ended', machineState: null }), pressWith('press2', { unanswered: ['Speed'] })];
  await screen.respond({ 'customer.list': [{ ...acme, machines, versions: [], secondUses: [`0x${'12'.repeat(20)}`] }] });
  await screen.row(/Acme.*A second person has tried to accept.*press1 Ended.*Not answered: Speed/).waitFor();
  expect(await screen.window.getByText(/^Version \d/).count()).toBe(0);
  await screen.check('invited-second-use');
});

test('the maker readmits a machine, withdraws an unused invitation, and issues another again', async () => {
  const removed = { ...acme, machines: [pressWith('press2', { state: 'removed', machineState: null })] };
  const screen = await showFleet([removed, birch], {
    'customer.readmit': acme,
    'customer.withdraw': { ...birch, state: 'withdrawn' },
    'customer.inviteAll': written('Acme'),
  });
  await screen.tab('Customers');
  await screen.row(/Acme.*Removed by you/).waitFor();
  await screen.pick('More for Acme', 'Readmit press2');
  await expectCalls(screen, 'customer.readmit', { name, customer: 'Acme', machine: 'press2' });
  await screen.pick('More for Birch Metals', 'Withdraw');
  await confirm(screen, 'Withdraw');
  await expectCalls(screen, 'customer.withdraw', { name, customer: 'Birch Metals' });
  await screen.respond({ 'customer.list': [acme, { ...birch, state: 'withdrawn' }] });
  await screen.row(/Birch Metals.*Withdrawn/).waitFor();
  await screen.pick('More for Acme', 'Issue the file again');
  await screen.agree('Choose the folder');
  await confirm(screen, 'Done');
  await expectCalls(screen, 'customer.inviteAll', { customers: ['Acme'], again: true });
});

test('after a withdrawal, the maker revokes the customer', async () => {
  const application = recorded('owner', 'ownNetwork.applications', {})[0] as ApplicationView;
  const member = { applicationId: application.applicationId, name: 'Acme Ltd', contact: 'ada@example.org', isRevoked: false };
  const screen = await showFleet([acme], {
    'customer.withdraw': { ...acme, state: 'withdrawn' },
    'ownNetwork.invitedMembers': [member],
    'ownNetwork.decide': { ...application, state: 'revoked' },
  });
  await screen.tab('Customers');
  await screen.pick('More for Acme', 'Withdraw');
  await screen.agree('Withdraw');
  await screen.sees(/You cannot undo this/);
  await screen.agree('Revoke');
  await expectCalls(screen, 'ownNetwork.decide', { applicationId: member.applicationId, outcome: 'revoke' });
  await screen.respond({ 'ownNetwork.invitedMembers': [{ ...member, isRevoked: true }] });
  await screen.sees(/^This member cannot begin new trades/);
});
