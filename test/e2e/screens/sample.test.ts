/** Tests what the sample and a member's own network spare the user. */
import { expect, test } from 'vitest';
import { failure, fileNamed, pending, show } from '../kit/recorded.ts';
import { ids, recorded } from '../kit/recording.ts';

const { profiles } = recorded('owner', 'app.get', {});

test('the sample puts nothing on sale until the user asks for it', async () => {
  const app = {
    profiles: profiles.map((profile) => (profile.id === ids.owner ? { ...profile, canStartSampleMachine: true as const } : profile)),
  };
  const screen = await show('/catalogue', { as: 'buyer', app, responses: { 'profile.startSampleMachine': {} } });
  await screen.check('sample-start');
  expect(screen.calls('profile.startSampleMachine')).toEqual([]);
  await screen.press('Start the sample machine');
  await expect.poll(() => screen.calls('profile.startSampleMachine')).toEqual([{}]);
  await screen.respond({}, { profiles });
  expect(await screen.button('Start the sample machine').count()).toBe(0);
});

test('the guide opens its step if the other profile becomes active only after its start has failed', async () => {
  const none = { items: [], total: 0 };
  const responses = {
    'offer.list': { ...recorded('buyer', 'offer.list', { state: 'paid' }), ...none },
    'offer.payments': { ...recorded('owner', 'offer.payments', {}), ...none },
    'profile.switch': failure('SERVICE_FAILING'),
  };
  const screen = await show('/', { as: 'buyer', responses });
  await screen.press('Continue as Ada');
  await screen.sees('The step failed');
  // Ada lacks this screen, so the switch first redirects to Home.
  await screen.goTo('/requirements');
  await screen.respond({}, { activeProfile: ids.owner });
  await screen.sees('Step 2 of 4');
  expect(screen.window.url()).toContain('#/open-requirements/');
});

test('only a real network speaks of bills in real money', async () => {
  const screen = await show('/', { as: 'buyer', responses: { 'person.usesCoins': { usesCoins: true } } });
  await screen.sees('play money, so nobody bills you');
  await screen.respond({}, { profiles: profiles.map((profile) => ({ ...profile, networkName: 'Plant network' })) });
  await screen.sees('The operator bills you in real money');
});

test('the export does not announce a change of letter case, and still uses the requested names', async () => {
  const origin = recorded('buyer', 'market.origin', { offerId: ids.paidOffer });
  const time = { from: 'Time', to: 'time' };
  const renaming = (...renamed: (typeof time)[]) => ({ 'market.origin': origin && { ...origin, renamed } });
  const screen = await show(`/received/${ids.paidOffer}`, { as: 'buyer', responses: { ...renaming(time), 'received.export': pending } });
  expect(await screen.window.getByText(/becomes/).count()).toBe(0);
  await screen.pick('Save…', 'Parquet');
  await expect.poll(() => screen.calls('received.export')).toMatchObject([{ asRequested: true }]);
  const other = await show(`/received/${ids.paidOffer}`, { as: 'buyer', responses: renaming(time, { from: 'Temp', to: 'Room' }) });
  await other.sees(/^“Temp” becomes “Room”\.$/);
});

test('a member verifies evidence without choosing a network file', async () => {
  const file = fileNamed('trade.zip');
  const screen = await show('/', { responses: { 'file.choose': [file], 'evidence.verify': pending } });
  await screen.emit('app.verifyEvidence', {});
  await screen.sees('That of your network “Sample network”');
  await screen.press('Choose the evidence');
  await screen.check('verify-own-network');
  await screen.agree('Verify');
  await expect.poll(() => screen.calls('evidence.verify')).toEqual([{ file: file.token, acceptLarge: false }]);
});
