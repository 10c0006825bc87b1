/** Tests how a buyer creates a fleet, adds feeds as machines, compares their readings and dissolves the fleet. */
import { expect, test } from 'vitest';
import { templateText } from '../../../core/features/feeds/rules/template.ts';
import type { FleetView } from '../../../core/features/fleets/operations/fleets.ts';
import { claimedReaders } from '../../../core/features/listings/rules/seals/audience.ts';
import type { InvitationView } from '../../../core/features/shares/operations/shares.ts';
import { fleetRoute } from '../../../renderer/app/item-routes.ts';
import { COIN, HOUR_MS, hourMs } from '../kit/feed-views.ts';
import { fleetResponses, fleetWith, MAKER_CODE, machineState, machineWith, template } from '../kit/fleet-views.ts';
import { failure, fileNamed, type Responses, type Screen, show } from '../kit/recorded.ts';
import { confirm, expectCalls } from '../kit/recorded-steps.ts';
import { ids, recorded } from '../kit/recording.ts';

const MENU = 'More for this fleet';
const { name } = template;
const entry = recorded('buyer', 'listing.get', { listing: ids.feedListing });
const { link } = entry.priced;
const subscription = recorded('buyer', 'subscription.get', { subscriptionId: ids.subscription });
const checked = { subscriptionId: null, version: 1, fromMs: null, warnings: [] };

const bought = { customer: null, readers: null, spent: String(COIN / 5n) };
const first = machineWith('SN-1', bought);
const usedUp = machineWith('SN-2', { ...bought, state: 'used-up', machineState: machineState('stopped', 'The budget is used up.') });
const fleet = fleetWith([usedUp, first], { budget: String((51n * COIN) / 10n), spent: String((2n * COIN) / 5n) });

function showFleet(view: FleetView, responses: Responses = {}): Promise<Screen> {
  return show(fleetRoute(name), { as: 'buyer', responses: { ...fleetResponses(view), ...responses } });
}

test("a buyer reads what the chain reveals, creates a fleet from a feed's link, and saves its template", async () => {
  const empty = fleetWith([]);
  const responses = { ...fleetResponses(empty), 'fleet.create': empty, 'fleet.saveTemplate': { path: '/home/carl/presses.json' } };
  const screen = await show('/fleets/new', { as: 'buyer', responses });
  await screen.sees(/^Every member can see on the chain/);
  await screen.type({ Name: name });
  await screen.select('Columns and conditions from', 'A feed’s link');
  await screen.window.getByRole('textbox', { name: 'Link' }).fill(link);
  await screen.check('fleet-new');
  await screen.press('Choose the folder');
  await expectCalls(screen, 'fleet.create', { name, like: link, into: 'table' });
  await screen.sees(/^Invite your customers/);
  await screen.pick(MENU, 'Save the template');
  await screen.sees(/^The template is saved/);
});

test("a template's file creates a fleet, after another file was refused", async () => {
  const empty = fleetWith([]);
  const reading = { 'file.choose': [fileNamed('presses.json')], 'file.readTemplate': failure('TEMPLATE_INVALID') };
  const screen = await show('/fleets/new', { as: 'buyer', responses: { ...fleetResponses(empty), ...reading, 'fleet.create': empty } });
  await screen.type({ Name: 'Again' });
  await screen.select('Columns and conditions from', 'A template’s file');
  await screen.press('Choose the file');
  await screen.window.getByRole('main').getByRole('alert').waitFor();
  await screen.respond({ 'file.readTemplate': template });
  await screen.press('Choose the file');
  await screen.window.getByRole('main').getByText(name).waitFor();
  await screen.press('Choose the folder');
  await expectCalls(screen, 'fleet.create', { name: 'Again', template: templateText(template) });
  await screen.tab('Table and template');
  await screen.sees(/^Oil.*°C.*: 0 to 110$/);
});

test('a feed that does not fit is refused before subscribing, and one that fits is bought and added', async () => {
  const screen = await showFleet(fleetWith([]), {
    'fleet.check': failure('FEED_DOES_NOT_FIT'),
    'listing.get': entry,
    'subscription.add': subscription,
    'fleet.add': first,
  });
  await screen.press('Add a machine');
  await screen.type({ Name: 'SN-1' });
  await screen.window.getByRole('textbox', { name: 'Link' }).fill(link);
  await screen.agree('Check the feed');
  await screen.sees('FEED_DOES_NOT_FIT');
  await screen.check('fleet-refused');
  expect(screen.calls('subscription.add')).toEqual([]);
  await screen.respond({ 'fleet.check': checked });
  await screen.agree('Check the feed');
  await screen.select('From', 'The beginning');
  await screen.type({ Budget: '5' });
  await confirm(screen, 'Subscribe');
  await expectCalls(screen, 'subscription.add', { budget: String(5n * COIN), fromMs: entry.priced.feed?.firstMs });
  await expectCalls(screen, 'fleet.add', { name, machine: 'SN-1', listing: link });
});

test('a subscription is taken over without buying anything, and its machine shows the used-up budget', async () => {
  const screen = await showFleet(fleetWith([first]), {
    'fleet.check': { ...checked, subscriptionId: ids.subscription },
    'fleet.add': usedUp,
  });
  await screen.press('Add a machine');
  await screen.type({ Name: 'SN-2' });
  await screen.select('Data from', 'One of your subscriptions');
  await screen.window.getByRole('button', { name: / Subscription$/ }).click();
  await screen.window.getByRole('option', { name: /Sample machine/ }).click();
  await screen.agree('Check the feed');
  await confirm(screen, 'Add');
  await expectCalls(screen, 'fleet.add', { name, machine: 'SN-2', listing: ids.feedListing });

  const ofMachine = { ...subscription, state: 'used-up', into: fleet.into, fleet: { name, machine: 'SN-2' } } as const;
  await screen.respond({ ...fleetResponses(fleet), 'subscription.get': ofMachine });
  await screen.choose(/SN-2.*budget.*0\.2 coins/);
  await screen.button('Raise the budget').waitFor();
  await screen.press('More for this subscription');
  await screen.window.getByRole('menuitem', { name: /^Export once/ }).waitFor();
  expect(await screen.window.getByText(/^(Change the destination|Saved to|Save to a folder)$/).count()).toBe(0);
});

test('the row of a silent or late machine gives the reason', async () => {
  const deadSensor = machineState('silent', 'The required column "Oil" gets no usable readings. Ask the customer to check the sensor.');
  const slowClock = machineState('late', 'The newest readings are dated 15 minutes before their arrival.');
  const screen = await showFleet(
    fleetWith([machineWith('SN-3', { machineState: deadSensor }), machineWith('SN-4', { machineState: slowClock }), first]),
  );
  await screen.sees(/^The required column .Oil. gets no usable readings/);
  await screen.sees(/^The newest readings are dated 15 minutes/);
  await screen.check('fleet-reasons');
});

test('an invitation waits for consent to its price, and its row then shows the code', async () => {
  const price = String(COIN / 10n);
  const share = { sealed: true, readers: claimedReaders({ sealed: true }) };
  const received = recorded('buyer', 'invitation.list', { shareId: ids.share })[0] as InvitationView;
  const ofFeed = { kind: 'feed', periodSeconds: 3600, listingId: ids.feedListing, offerId: null, delivered: 0 } as const;
  const asking: InvitationView = { ...received, ...share, ...ofFeed, price, state: 'needs-consent', isConfirmed: false, delivery: null };
  const waiting: InvitationView = { ...asking, state: 'waiting', code: MAKER_CODE };
  const screen = await showFleet(fleet, {
    'file.choose': [fileNamed('press.vouchsafe-share')],
    'link.checkMachine': { ...checked, share },
    'link.addMachine': { shareId: ids.share },
    'invitation.list': [asking],
    'invitation.consent': waiting,
  });
  await screen.press('Add a machine');
  await screen.type({ Name: 'SN-3' });
  await screen.select('Data from', 'An invitation');
  await screen.press('Choose the file');
  await screen.agree('Check the feed');
  await screen.agree('Add');
  await screen.sees(/^This share costs 0.1 coins/);
  await expectCalls(screen, 'link.addMachine', { name, machine: 'SN-3', file: fileNamed('press.vouchsafe-share').token });
  await confirm(screen, 'Close');

  const invited = machineWith('SN-3', { ...bought, listingId: ids.feedListing, readers: share.readers, code: MAKER_CODE });
  await screen.respond({ 'fleet.get': { ...fleet, machines: [...fleet.machines, invited] } });
  await screen.choose(/SN-3/);
  await screen.type({ Budget: '2' });
  await screen.sees(/budgets add up to 7\.1 coins/);
  await screen.check('fleet-consent');
  await screen.agree('Accept the price');
  await expectCalls(screen, 'invitation.consent', { price, budget: String(2n * COIN) });
  await screen.respond({ 'invitation.list': [waiting] });
  await screen.window.getByRole('dialog').getByText(MAKER_CODE).waitFor();
  await confirm(screen, 'Close');
  await screen.respond({ 'invitation.list': [] });
  await screen.row(new RegExp(`SN-3.*${MAKER_CODE}.*Sealed, no partner yet`)).waitFor();
  await screen.check('fleet-machines');
});

test('a sealed invitation says so before it is added, and its machine says who can read it', async () => {
  const share = { sealed: true, readers: claimedReaders({ sealed: true }) };
  const readers = { level: 'partners', text: 'Only you and Ada can read this.' } as const;
  const screen = await showFleet(fleetWith([machineWith('SN-4', { ...bought, readers })]), {
    'file.choose': [fileNamed('sealed.vouchsafe-share')],
    'link.checkMachine': { ...checked, share },
    'subscription.get': { ...subscription, readers },
  });
  await screen.row(/SN-4.*Only the partners/).waitFor();
  await screen.check('fleet-sealed');
  await screen.press('Add a machine');
  await screen.type({ Name: 'SN-5' });
  await screen.select('Data from', 'An invitation');
  await screen.press('Choose the file');
  await screen.agree('Check the feed');
  await screen.sees(/^The invitation says that this share is sealed/);
  await screen.check('fleet-sealed-add');
  await confirm(screen, 'Cancel');
  await screen.choose(/SN-4/);
  await screen.tab('Details');
  await screen.sees(readers.text);
});

test('the viewer lays one series of the chosen machines over each other, and exports them', async () => {
  const silent = machineWith('SN-3', { ...bought, lastDeliveryMs: null });
  const screen = await showFleet(fleetWith([first, usedUp, silent]), {
    'viewer.rows': { totalRows: 6, rows: [], warnings: [] },
    'viewer.export': { path: '/home/carl/view.csv', rows: 6, warnings: [] },
    'fleet.export': { path: '/home/carl/view.csv', periods: 1, rows: 6, warnings: [] },
  });
  const chart = (description: RegExp) => screen.window.getByRole('img', { name: description }).waitFor();
  await screen.tab('Readings');
  await chart(/^SN-1 lies between .* SN-2 lies between/);
  await screen.check('fleet-viewer');
  await screen.press('2 of 3 machines');
  for (const machine of ['SN-1', 'SN-3 (no delivery yet)']) await screen.window.getByRole('dialog').getByText(machine).click();
  await confirm(screen, 'Show');
  await screen.select('Series', 'Pressure (bar)');
  await chart(/^SN-2 .* SN-3 /);
  await screen.press('Export this view');
  await screen.window.getByRole('menuitem', { name: /^CSV/ }).first().click();
  await screen.sees(/view\.csv/);
  await expectCalls(screen, 'fleet.export', { name, machines: ['SN-2', 'SN-3'], format: 'csv' });
});

test('the search finds a fleet and its machines, but not their subscriptions', async () => {
  const screen = await show('/fleets', { as: 'buyer', responses: fleetResponses(fleet) });
  const { window } = screen;
  await screen.row(/Presses.*2 machines/).waitFor();
  await window.keyboard.press('ControlOrMeta+k');
  await window.getByRole('dialog').locator('input').fill('Press');
  const found = window.getByRole('group', { name: 'Fleets' }).getByText(name);
  await found.waitFor();
  expect(await window.getByRole('dialog').getByText('Subscriptions', { exact: true }).count()).toBe(0);
  await found.click();
  await screen.row(/SN-2/).waitFor();
  await window.keyboard.press('ControlOrMeta+k');
  await window.getByRole('dialog').locator('input').fill('sn-2');
  await window.getByRole('group', { name: 'Machines' }).getByText('SN-2').click();
  await screen.press('Machine “SN-2” of the fleet “Presses”');
});

test("Home lists the recorded fleet once, and neither Shares nor Purchases lists the fleet's machines", async () => {
  const screen = await show('/', {
    as: 'buyer',
    responses: { 'invitation.list': (request) => (request.shareId === '' ? [] : recorded('buyer', 'invitation.list', request)) },
  });
  const flows = screen.window.getByRole('region', { name: 'Data flow' }).getByRole('listitem');
  expect(await flows.filter({ hasText: /press/i }).allInnerTexts()).toEqual([expect.stringContaining(ids.fleet)]);
  for (const route of ['/shares', '/received']) {
    await screen.goTo(route);
    await screen.row(/Readings 2026-03-02/).waitFor();
    expect(await screen.row(/press\d/).count()).toBe(0);
  }
});

test('a buyer exports all machines, shows the folder, and moves the table', async () => {
  const screen = await showFleet(fleet, {
    'file.show': {},
    'fleet.export': { path: '/home/carl/all.csv', periods: 3, rows: 18, warnings: [] },
    'fleet.into': fleet,
  });
  await screen.press('Show in folder');
  await expectCalls(screen, 'file.show', { path: fleet.into });
  await screen.pick(MENU, 'Export once');
  await confirm(screen, 'Choose the file');
  await screen.sees(/all\.csv/);
  expect(screen.calls('fleet.export')).toEqual([{ name, format: 'csv' }]);
  await screen.pick(MENU, 'Change the destination');
  await confirm(screen, 'Choose the folder');
  await expectCalls(screen, 'fleet.into', { name, into: 'table' });
  await screen.tab('Table and template');
  await screen.sees(fleet.into);
  await screen.sees('Has every delivery');
  await screen.check('fleet-table');
});

test('a buyer removes a machine, gives it a new feed from where its data ends, and dissolves the fleet', async () => {
  const fromMs = hourMs + HOUR_MS;
  const screen = await showFleet(fleet, {
    'fleet.remove': fleet,
    'fleet.check': { ...checked, fromMs },
    'listing.get': entry,
    'subscription.add': subscription,
    'fleet.add': usedUp,
    'fleet.dissolve': {},
  });
  await screen.pick('More for SN-2', 'Remove the machine');
  await confirm(screen, 'Remove the machine');
  await expectCalls(screen, 'fleet.remove', { name, machine: 'SN-2' });
  await screen.respond({ 'fleet.get': fleetWith([first, { ...usedUp, state: 'stopped' }]) });
  await screen.pick('More for SN-2', 'Replace the feed');
  await screen.window.getByRole('textbox', { name: 'Link' }).fill(link);
  await screen.agree('Check the feed');
  await screen.sees(/^The table already has this machine’s data until/);
  await screen.select('From', 'The beginning');
  await confirm(screen, 'Subscribe');
  await expectCalls(screen, 'subscription.add', { fromMs });
  await expectCalls(screen, 'fleet.add', { machine: 'SN-2', replaces: true });

  await screen.pick(MENU, 'Dissolve the fleet');
  await confirm(screen, 'Dissolve the fleet');
  await expectCalls(screen, 'fleet.dissolve', { name });
  await screen.respond({ 'fleet.list': [] });
  await screen.sees('No fleets yet');
});

test('a maker adds a column, and switches to replaced and to recorded periods', async () => {
  const plain = fleetWith([], { checkColumns: false, replacesPeriods: false, recordsPeriods: false });
  const screen = await showFleet(plain, { 'fleet.into': plain });
  await screen.tab('Table and template');
  await screen.press('Add the check columns');
  await confirm(screen, 'Cancel');
  await screen.press('Add a column');
  await screen.type({ Title: 'Speed' });
  await confirm(screen, 'Add');
  await screen.press('Replace periods');
  await confirm(screen, 'Switch');
  await screen.respond({ 'fleet.get': { ...plain, replacesPeriods: true } });
  await screen.sees('Stop replacing periods');
  await screen.press('Record each period');
  await confirm(screen, 'Switch');
  await screen.respond({ 'fleet.get': { ...plain, recordsPeriods: true } });
  await screen.sees('Stop recording each period');
  await expectCalls(screen, 'fleet.into', { addColumn: { title: 'Speed' } }, { replacesPeriods: true }, { recordsPeriods: true });
});
