/** Tests what the window shows if a request, a dataset, received data or an identity is not acceptable. */
import { expect, test } from 'vitest';
import { COIN } from '../kit/feed-views.ts';
import { pending, type Screen, show } from '../kit/recorded.ts';
import { expectCalls } from '../kit/recorded-steps.ts';
import { ids, recorded } from '../kit/recording.ts';

async function showRequest(fields: Readonly<Record<string, string>>): Promise<Screen> {
  const responses = {
    'requirement.check': recorded('buyer', 'requirement.check', {}),
    'market.prices': recorded('buyer', 'market.prices', {}),
    'requirement.publish': pending,
  };
  const screen = await show('/requirements/new', { as: 'buyer', responses });
  await screen.window.getByLabel('What it measures').fill('value');
  await screen.type(fields);
  return screen;
}

test('a request with contradictory bounds shows an error and is not published', async () => {
  const screen = await showRequest({ 'At least': '110', 'At most': '0', Price: '5' });
  await screen.press('Publish');
  await screen.sees('This must not be below the lower bound.');
  expect(await screen.window.getByRole('dialog').count()).toBe(0);
  expect(screen.calls('requirement.publish')).toEqual([]);
});

test('a price above the balance causes a warning, but the request can still be published', async () => {
  const screen = await showRequest({ 'At least': '0', 'At most': '110', Price: '50000' });
  await screen.sees('Your balance is lower than the price');
  await screen.press('Publish');
  await screen.agree('Publish');
  await expectCalls(screen, 'requirement.publish', { price: String(50_000n * COIN) });
});

test('publishing an interrupted request again says that no second request was made', async () => {
  const screen = await showRequest({ 'At least': '0', 'At most': '110', Price: '5' });
  const request = recorded('buyer', 'requirement.get', { requestId: ids.openRequest });
  await screen.respond({ 'requirement.publish': { ...request, isResumed: true } });
  await screen.press('Publish');
  await screen.agree('Publish');
  await screen.sees('No second request was made.');
});

test('if data does not meet a request, the app shows each failed condition and has no Offer button', async () => {
  const requestId = ids.openRequest;
  const dryRun = recorded('owner', 'offer.dryRun', { requestId });
  const tooHot = { holds: false, found: '120.5', own: null };
  const slots = dryRun.slots.map((slot) => ({ ...slot, claims: slot.claims.with(1, tooHot) }));
  const failing = { datasetId: ids.dataset, datasetName: 'Machine temperature', verdict: 'fails', ready: true } as const;
  const unfit = { datasetId: ids.sharedDataset, datasetName: 'Boiler', verdict: 'no-column', ready: true } as const;
  const items = [
    { ...failing, columns: [1] },
    { ...unfit, columns: [null] },
  ];
  const screen = await show(`/open-requirements/${requestId}`, {
    responses: { 'requirement.matches': { items, total: 2 }, 'offer.dryRun': { ...dryRun, holds: false, slots } },
  });
  await screen.sees('has no column that measures this');
  await screen.window.getByRole('main').getByText('Machine temperature', { exact: true }).last().click();
  await screen.sees('Your data does not meet the request');
  await screen.sees(/^Yours: [\d.]+ to 120\.5$/);
  expect(await screen.button('Offer').count()).toBe(0);
});

test('received data that fails its check is marked as unreliable', async () => {
  const text = 'Do not rely on this data.';
  const checks = [{ what: 'root', local: '1', chain: '2', holds: false }];
  const screen = await show(`/received/${ids.paidOffer}/protection`, {
    as: 'buyer',
    responses: { 'protection.check': { checks, results: [{ subject: 'data', outcome: 'failed', text }] } },
  });
  await screen.press('Check now');
  await screen.sees(text);
  await expectCalls(screen, 'protection.check', { offerId: ids.paidOffer });
  await screen.check('protection-failed');
});

test('says that proofs have stopped, and resumes them in the profile and in its delegate', async () => {
  const screen = await show('/datasets', { responses: { 'network.proofsStopped': true, 'network.resumeProofs': { wasStopped: true } } });
  await screen.check('proofs-stopped');
  await screen.press('Resume proofs');
  await expectCalls(screen, 'network.resumeProofs', {}, { ofDelegate: true });
});

test('a revoked member is told about the revocation', async () => {
  const identity = { ...recorded('buyer', 'identity.get', {}), state: 'revoked' } as const;
  const screen = await show('/settings/identity', { as: 'buyer', responses: { 'identity.get': identity } });
  await screen.sees('The operator revoked this identity');
});
