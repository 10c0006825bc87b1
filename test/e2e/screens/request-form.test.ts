/** A buyer asks for healthy sensors: the form's tests, an example file, the budget of proofs, and how others read the request. */
import { expect, test } from 'vitest';
import type { RequirementDescriptionView } from '../../../core/trade/operations/requests.ts';
import { fileNamed, pending, type Responses, type Screen, show } from '../kit/recorded.ts';
import { ids, recorded } from '../kit/recording.ts';

const responses: Responses = {
  'requirement.check': { problem: null, tests: { check: 'proved', reason: null } },
  'market.prices': null,
  'requirement.publish': pending,
};
const PROVED = 'Proved before payment';
const ON_DELIVERY = 'Checked on delivery, with a refund';
const group = ({ window }: Screen, name: string) => window.getByRole('group', { name, exact: true });

const zone = (name: string) => ({ asks: `Zone ${name}`, kind: 'number' as const, unit: 'Cel', claims: [{ fact: 'least', atLeast: '0' }] });
const wide: RequirementDescriptionView = {
  version: 3,
  slots: [
    {
      ...zone('A'),
      tests: [
        { test: 'flat', readings: 60, proved: true },
        { test: 'healthy', without: ['spikes'], while: { slot: 8, above: '5' } },
      ],
    },
    ...[...'BCDEFGHI'].map(zone),
  ],
  keywords: [],
  testRecords: `0x${'1'.repeat(40)}`,
};

async function published(screen: Screen) {
  await screen.agree('Publish');
  await expect.poll(() => screen.calls('requirement.publish')).toHaveLength(1);
  return screen.calls('requirement.publish')[0];
}

test('one tick asks for a healthy sensor, and a draft keeps it with the single tests', async () => {
  const screen = await show('/requirements/new', { as: 'buyer', responses });
  const { window } = screen;
  await screen.type({ 'What it measures': 'Energy', Price: '5' });
  await window.getByText('A healthy sensor', { exact: true }).click();
  await screen.sees('The name or unit suggests a counter');
  await screen.type({ 'What it measures': 'Oil', Unit: '°C' });
  await screen.pick('Add a condition', 'Events above a value');
  await screen.type({ 'Readings, at least': '50', Above: '90' });
  await group(screen, 'Events above a value').getByText(PROVED).waitFor();
  await screen.sees('Events above a value: at least 50 readings above 90 °C');
  await screen.pick('Add a condition', 'No holes');
  await screen.type({ 'Time without a reading, at most': '10 min' });
  await screen.pick('Add a condition', 'Only while the machine runs');
  await screen.type({ 'is above': '30' });
  await group(screen, 'Events above a value').getByText(ON_DELIVERY).waitFor();
  await group(screen, 'Only while the machine runs').scrollIntoViewIfNeeded();
  await screen.check('request-single-tests');
  await screen.goTo('/received');
  await screen.goTo('/requirements/new');
  await screen.press('Publish');
  const gate = { slot: 0, above: '30' };
  const [slot] = (await published(screen))?.words.slots ?? [];
  expect(slot?.claims).toEqual([]);
  expect(slot?.tests).toEqual([
    { test: 'healthy', edition: 2, while: gate },
    { test: 'range', above: '90', atLeast: '50', while: gate },
    { test: 'hole', seconds: 600, while: gate },
  ]);
});

test('an example gives 32 columns with thresholds, and says where the test does not suit', async () => {
  const file = fileNamed('Plant.csv');
  const inspection = recorded('owner', 'file.inspect', {});
  const number = inspection.columns.filter(({ type }) => type === 'number').slice(0, 1);
  const names = Array.from({ length: 32 }, (_, index) => `Sensor ${index + 1}`);
  const screen = await show('/requirements/new', {
    as: 'buyer',
    responses: {
      ...responses,
      'file.choose': [file],
      'file.inspect': { ...inspection, file, columns: names.flatMap((name) => number.map((column) => ({ ...column, id: name, name }))) },
      'file.advise': {
        rows: 20_000,
        columns: names.map((asks, index) => ({
          asks,
          healthy: { test: 'healthy', band: '0.02', ...(index === 0 && { without: ['frozen'] }) },
          unsuited: index === 1 ? 'set-point' : null,
        })),
      },
      'file.try': { holds: true, slots: [], columns: [] },
    },
  });
  await screen.press('Example file');
  await screen.sees('In your example, this column looks like a set point.');
  await screen.sees(/Owners will read: .*not checked: frozen values/);
  await screen.sees('Would pass');
  expect(await screen.button('Add a column').isDisabled()).toBe(true);
  await screen.window.getByRole('heading', { name: 'Sensor 4', exact: true }).scrollIntoViewIfNeeded();
  await screen.check('request-wide');
  await screen.type({ Price: '5' });
  await screen.press('Publish');
  expect((await published(screen))?.words.slots.filter(({ tests }) => tests !== undefined)).toHaveLength(31);
});

test('proofs beyond the budget need a choice and a confirmation', async () => {
  const screen = await show('/requirements/new', { as: 'buyer', responses });
  const { window } = screen;
  await screen.type({ 'What it measures': 'Oil', 'Rows, at least': '5000000', Price: '5' });
  await screen.sees(/^Owners prove no readings.* would take about/);
  expect(await window.getByText(PROVED, { exact: true }).count()).toBe(0);
  await window.getByText('Prove all that can be proved', { exact: true }).click();
  await screen.check('request-budget');
  await screen.press('Publish');
  const dialog = window.getByRole('dialog');
  await dialog.getByText(/^An owner proves 5,000,000 rows in about/).waitFor();
  expect(await dialog.getByRole('button', { name: 'Publish' }).isDisabled()).toBe(true);
  await screen.check('request-budget-confirmation');
  await dialog.getByText(/^I accept that the proofs take/).click();
  expect(await published(screen)).toMatchObject({ checkOnDelivery: false });
});

test('a published request says which tests and columns are proved', async () => {
  const requestId = ids.openRequest;
  const request = recorded('buyer', 'requirement.get', { requestId });
  const screen = await show(`/requirements/${requestId}`, {
    as: 'buyer',
    responses: {
      'market.prices': null,
      'requirement.get': { ...request, words: wide, terms: { ...request.terms, checkOnDelivery: false } },
    },
  });
  const rows = screen.window.getByRole('list', { name: 'Conditions' }).getByRole('listitem');
  const labelsOf = (index: number) => rows.nth(index).getByText(/^(Proved before|Checked on)/);
  await screen.sees(/not checked: spikes\), while column .Zone I. is above 5 °C/);
  expect(await labelsOf(0).allInnerTexts()).toEqual([PROVED, PROVED, ON_DELIVERY]);
  expect(await labelsOf(8).allInnerTexts()).toEqual([ON_DELIVERY]);
  await screen.check('request-mixed');
});

test('an owner sees which part of the test its sensor fails', async () => {
  const requestId = ids.openRequest;
  const request = recorded('owner', 'requirement.get', { requestId });
  const trial = recorded('owner', 'offer.dryRun', { requestId });
  const slots = [{ asks: 'Temperature', kind: 'number' as const, unit: '', claims: [], tests: [{ test: 'healthy' as const }] }];
  const faults = [{ firstRow: 5, lastRow: 400, period: null, least: '70', greatest: '70', part: 'frozen' as const }];
  const tests = [{ holds: false, found: 'frozen', faults }];
  const screen = await show(`/open-requirements/${requestId}`, {
    responses: {
      'requirement.get': { ...request, words: { version: 3, slots, keywords: [] } },
      'offer.dryRun': { ...trial, holds: false, slots: trial.slots.slice(0, 1).map((slot) => ({ ...slot, claims: [], tests })) },
      'viewer.read': recorded('owner', 'viewer.read', {}),
    },
  });
  await screen.sees('Not met: a healthy sensor');
  await screen.sees('Rows 5 to 400: frozen at one value, 70');
  await screen.check('request-unhealthy');
});

test('a buyer learns that a further column was not as offered', async () => {
  const requestId = ids.offeredRequest;
  const offers = recorded('buyer', 'requirement.offers', { requestId }).map((offer) => ({
    ...offer,
    words: wide,
    answer: wide.slots.map(({ asks }) => ({ title: asks, unit: 'Cel', decimals: 1, rounded: false })),
    chainState: 'sold' as const,
    workState: 'refused' as const,
    received: true,
    falseColumn: 8,
  }));
  const request = { ...recorded('buyer', 'requirement.get', { requestId }), words: wide };
  const responses = { 'market.prices': null, 'requirement.get': request, 'requirement.offers': offers };
  const screen = await show(`/requirements/${requestId}`, { as: 'buyer', responses });
  await screen.sees('The column “Zone I” differs from the offer');
  await screen.sees('Not proved, but checked on delivery:');
});

test('an owner learns of requests that need a newer version', async () => {
  const open = { ...recorded('owner', 'requirement.open', {}), needsUpdate: 2 };
  const screen = await show('/open-requirements', { responses: { 'requirement.open': open } });
  await screen.sees('2 further requests need a newer version of Vouchsafe.');
  await screen.check('requests-need-update');
});
