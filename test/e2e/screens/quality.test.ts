/** The states of quality tests that the sample does not reach: offers without them, a failed test, and a network without their key. */
import { expect, test } from 'vitest';
import { pending, show } from '../kit/recorded.ts';
import { ids, recorded } from '../kit/recording.ts';

const networkId = ids.network;
const ada = { name: 'Ada', code: '1111-2222-3333-4444', phase: 2 };
const carl = { name: 'Carl', code: '5555-6666-7777-8888', phase: 2 };

test('an offer that lacks the tests cannot be bought, and a failed test is named', async () => {
  const requestId = ids.offeredRequest;
  const request = recorded('buyer', 'requirement.get', { requestId });
  const [offer] = recorded('buyer', 'requirement.offers', { requestId });
  if (offer === undefined || request.words === null) throw new Error('The recorded request lacks its offer or its conditions.');
  const tests = [{ test: 'flat', readings: 60 } as const];
  const words = { ...request.words, slots: request.words.slots.map((slot) => (slot.kind === 'number' ? { ...slot, tests } : slot)) };
  const screen = await show(`/requirements/${requestId}`, {
    as: 'buyer',
    responses: {
      'market.prices': recorded('buyer', 'market.prices', {}),
      'offer.preview': recorded('buyer', 'offer.preview', { offerId: offer.offerId }),
      'requirement.get': { ...request, words },
      'requirement.offers': [
        { ...offer, words, lacksTests: 'not-promised' },
        { ...offer, words, offerId: '2', lacksTests: 'not-proved' },
        { ...offer, words, offerId: '3', chainState: 'sold', workState: 'refused', received: true, failedTest: 0 },
      ],
    },
  });
  await screen.sees('This offer does not promise your quality tests.');
  await screen.sees('The proofs of your quality tests are not recorded.');
  await screen.sees('you get a refund plus the owner’s deposit');
  expect(await screen.button('Buy').count()).toBe(0);
  await screen.check('offers-without-tests');
});

test('the form says why a network checks tests only on delivery', async () => {
  const reason = 'This network has no key for proofs of quality tests.';
  const responses = { 'requirement.check': { problem: null, tests: { check: 'on-delivery', reason } } } as const;
  const screen = await show('/requirements/new/sample', { as: 'buyer', responses });
  await screen.sees(reason);
  await screen.sees(/checked on delivery/i);
});

test('the form and its confirmation warn of tests without a minimum of rows', async () => {
  const responses = { 'requirement.check': { problem: null, tests: { check: 'proved', reason: null } }, 'market.prices': null } as const;
  const screen = await show('/requirements/new', { as: 'buyer', responses });
  const warning = /A very short dataset can pass/;
  await screen.window.getByLabel('What it measures').fill('oil');
  expect(await screen.window.getByText(warning).count()).toBe(0);
  await screen.pick('Add a condition', 'Live sensor');
  await screen.type({ 'Flat readings in a row, at most': '60', Price: '5' });
  await screen.sees(warning);
  await screen.type({ 'Rows, at least': '1000' });
  await expect.poll(() => screen.window.getByText(warning).count()).toBe(0);
  await screen.type({ 'Rows, at least': '1' });
  await screen.check('tests-without-rows');
  await screen.press('Publish');
  await screen.window.getByRole('dialog').getByText(warning).waitFor();
});

test('the operator adds the key', async () => {
  const responses = { 'ownNetwork.qualityKey': { state: 'missing' }, 'ownNetwork.addQualityKey': pending } as const;
  const screen = await show('/authorities', { responses });
  await screen.press('Add the key');
  await screen.agree('Add the key');
  await expect.poll(() => screen.calls('ownNetwork.addQualityKey')).toEqual([{ networkId }]);
});

test('the operator begins a ceremony for the key alone, and sees the contributors of both parts', async () => {
  const file = recorded('owner', 'ownNetwork.file', { networkId });
  const { qualityContributors: _, ...trust } = file.trust;
  const screen = await show('/authorities', {
    responses: {
      'ownNetwork.file': { ...file, trust: { ...trust, contributors: [ada] } },
      'ownNetwork.qualityKey': { state: 'needs-ceremony' },
      'ownNetwork.beginCeremony': { phase: 2, isRehearsal: false, isQuality: true, isClosed: false, contributors: [] },
    },
  });
  await screen.press('Make the key for quality tests');
  await screen.window
    .getByRole('dialog')
    .getByRole('button', { name: /^Begin/ })
    .click();
  await expect.poll(() => screen.calls('ownNetwork.beginCeremony')).toEqual([{ networkId, isQuality: true }]);
  const open = { host: file.name, phase: 2, isRehearsal: false, isClosed: false, busyUntilMs: null, contributors: [ada, carl] };
  await screen.respond({ 'ownNetwork.ceremony': { ...open, quality: { contributors: [{ ...carl, code: '9999-0000-9999-0000' }] } } });
  await screen.window.getByText('9999-0000-9999-0000').scrollIntoViewIfNeeded();
  await screen.check('ceremony-with-quality');
});
