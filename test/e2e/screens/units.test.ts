/**
 * Tests what a buyer sees of units and rounding: in the request form, before buying, and when saving.
 * test/integration/trades/trade.test.ts follows the same data through a real trade and into the saved file.
 */
import { expect, test } from 'vitest';
import { say } from '../../../core/base/sentence.ts';
import { show } from '../kit/recorded.ts';
import { ids, recorded } from '../kit/recording.ts';

test('the request form asks what an ambiguous unit means, and repeats the request before it is published', async () => {
  const screen = await show('/requirements/new', {
    as: 'buyer',
    responses: { 'requirement.check': recorded('buyer', 'requirement.check', {}), 'market.prices': null },
  });
  const { window } = screen;
  await window.getByRole('textbox', { name: 'What it measures' }).fill('Gas');
  await window.getByRole('textbox', { name: 'At most' }).fill('3');
  await window.getByRole('textbox', { name: 'Unit' }).fill('Mm3');
  await window.getByRole('textbox', { name: 'Price' }).fill('1,000');
  await screen.sees('Write “1000” or “1”.');
  await screen.check('units-ambiguous');
  await window.getByRole('button', { name: /Which unit do you mean/ }).click();
  await window.getByRole('option', { name: 'mm³' }).click();
  await screen.type({ Price: '1', 'Rows, at least': '1500000' });
  await window.getByText(/^An owner proves 1,500,000 rows in about \d+ minutes/).scrollIntoViewIfNeeded();
  await screen.check('units-much-data');
  await window.getByText('Check on delivery', { exact: true }).click();
  await screen.press('Publish');
  await window.getByRole('dialog').getByText('at most 3 mm³').waitFor();
  await window.getByRole('dialog').getByText('Checked on delivery').first().waitFor();
  expect(await window.getByText('Proved before payment', { exact: true }).count()).toBe(0);
  await screen.check('units-publish');
});

test('the buyer sees rounding, a doubtful unit and the bounds in the offered unit before buying', async () => {
  const requestId = ids.offeredRequest;
  const slot = (asks: string, unit: string, atMost: string) => ({
    asks,
    kind: 'number' as const,
    unit,
    claims: [{ fact: 'greatest', atMost }],
  });
  const words = { version: 2 as const, title: 'Hall', slots: [slot('Room', 'Cel', '40'), slot('CO2', '', '1000')], keywords: [] };
  const columns = [
    { title: 'Temp [°F]', unit: '[degF]', decimals: 1, rounded: false },
    { title: 'CO2 (ppm)', unit: '[ppm]', decimals: 0, rounded: false },
  ];
  const notes = {
    doubts: ['The request gives no unit for "CO2", but the column is in ppm.'],
    outliers: [],
    rounding: [say`The owner states that column ${3}, which you did not request, is rounded to ${'the nearest 0.0001'}.`],
    isRounded: true,
    isCoarse: true,
  };
  const stated = { ...recorded('buyer', 'market.stated', { offerId: ids.paidOffer }), columns, notes };
  const screen = await show(`/requirements/${requestId}`, {
    as: 'buyer',
    responses: {
      'requirement.get': { ...recorded('buyer', 'requirement.get', { requestId }), words },
      'requirement.offers': recorded('buyer', 'requirement.offers', { requestId }).map((offer) => ({
        ...offer,
        words,
        answer: columns,
        stated,
      })),
      'market.stated': stated,
      'market.prices': null,
    },
  });
  const { window } = screen;
  await screen.sees('column 3, which you did not request, is rounded to the nearest 0.0001');
  expect(await window.getByRole('row', { name: /^CO2/ }).getByRole('cell').innerText()).toBe('Units in doubt');
  await screen.check('units-rounded-offer');
  await screen.press('Buy');
  for (const text of [/at most 104/, 'Check the units', 'Some values are rounded'])
    await window.getByRole('dialog').getByText(text).waitFor();
  await screen.check('units-rounded-buy');
});

test('the buyer saves the data with the names and units of the request, or as it was delivered', async () => {
  const offerId = ids.paidOffer;
  const origin = recorded('buyer', 'market.origin', { offerId });
  const screen = await show(`/received/${offerId}`, {
    as: 'buyer',
    responses: {
      'market.origin': origin && { ...origin, renamed: [{ from: 'Temp [°F]', to: 'Room (°C)' }] },
      'received.export': { path: '/home/ada/room.csv', notes: [say`"${'Temp [°F]'}" is converted from ${'°F'} to ${'°C'}.`] },
    },
  });
  await screen.sees('“Temp [°F]” becomes “Room (°C)”.');
  await screen.tab('Origin & terms');
  const saveCsv = async () => {
    await screen.press('Save…');
    await screen.window.getByRole('menuitem', { name: /^CSV/ }).first().click();
  };
  await saveCsv();
  await screen.sees('is converted from °F to °C');
  await screen.check('units-converted');
  await screen.window.getByText('with the names and units of my request').click();
  await saveCsv();
  await expect.poll(() => screen.calls('received.export').map(({ asRequested }) => asRequested)).toEqual([true, false]);
});

test('the buyer who saves the original file learns that only the table was checked', async () => {
  const received = recorded('buyer', 'received.list', { offerId: ids.paidOffer });
  const screen = await show(`/received/${ids.paidOffer}`, {
    as: 'buyer',
    responses: {
      'received.list': { ...received, items: received.items.map((item) => ({ ...item, fileName: 'pump.csv' })) },
      'received.save': { path: '/home/ada/pump.csv', isUnchecked: true },
    },
  });
  await screen.press('Save…');
  await screen.window.getByRole('menuitem', { name: /^Original file.*Not checked: .?pump/ }).click();
  await screen.sees('Only the table was checked');
  await screen.check('original-unchecked');
});
