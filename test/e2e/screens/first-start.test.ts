/** Follows each way of the welcome screen, at the first start and for a further profile. */
import { expect, test } from 'vitest';
import { failure, fileNamed, pending, type Responses, type Screen, show } from '../kit/recorded.ts';
import { ids, nowMs, recorded } from '../kit/recording.ts';

const empty = { profiles: [], networks: [], activeProfile: null };
const networkFile = fileNamed('network.json');
const withNetworkFile: Responses = {
  'file.choose': [networkFile],
  'link.openFile': failure('INVITATION_UNREADABLE'),
  'file.readNetwork': recorded('owner', 'ownNetwork.file', { networkId: ids.network }),
  'file.testNetwork': { problem: null },
};
const withKey: Responses = { 'lock.begin': recorded('owner', 'app.get', {}) };

const takeWay = ({ window }: Screen, name: string) => window.getByRole('button', { name: new RegExp(`^${name}`) }).click();

test('a newcomer sets up the sample without a question about the keys', async () => {
  const screen = await show('/', { app: { ...empty, lock: 'first-start' }, responses: withKey });
  await screen.window.getByRole('heading', { name: 'Welcome to Vouchsafe' }).waitFor();
  await screen.check('first-start');
  await takeWay(screen, 'Try with sample data');

  const progress = { step: 'enrol', fraction: 0.6 };
  const task = { id: 'task0001', kind: 'profile.trySample', subject: '', about: null, error: null, cancellable: true, progress };
  await screen.respond({ 'profile.trySample': pending, 'app.tasks': [{ ...task, state: 'running', startedAtMs: nowMs, endedAtMs: null }] });
  await screen.button('Set it up').waitFor();
  await screen.check('first-start-sample');
  await screen.press('Set it up');
  await screen.check('first-start-steps');
  expect(await screen.button('Back').isDisabled()).toBe(true);
  expect(screen.calls('lock.begin')).toEqual([{ withPassphrase: null }]);
});

test('after the sample, the question about the keys comes before a profile or a file of the user', async () => {
  const settings = { ...recorded('owner', 'app.get', {}).settings, isKeyChoicePostponed: true };
  const screen = await show('/welcome', { app: { settings }, responses: withKey });
  await takeWay(screen, 'Start with my own files');
  await screen.sees('First, protect your keys');
  await screen.goTo('/datasets/import');
  await screen.check('first-start-keys');
  await screen.window.getByText('Also protect my keys with a passphrase').click();
  await screen.press('Choose a passphrase');
  await expect.poll(() => screen.calls('lock.begin')).toEqual([{ withPassphrase: true }]);
});

test('the ways to share, to join and to restore', async () => {
  const screen = await show('/', { app: empty });
  await screen.begin('Share data with a partner');
  await screen.check('first-start-share');
  await takeWay(screen, 'Run a network here');
  await screen.check('first-start-run');
  await screen.press('Back');
  await takeWay(screen, 'I got an invitation');
  await screen.check('first-start-join');
  await screen.press('Back');
  await screen.begin('Restore');
  await screen.check('first-start-restore');
  await screen.window.getByText('The recovery phrase', { exact: true }).click();
  await screen.check('first-start-restore-phrase');
  await screen.press('Back');
  await screen.begin('Run an authority for your company');
  await screen.check('new-authority');
});

test('a further profile needs its names, and its form returns if the user cancels', async () => {
  const screen = await show('/welcome', { responses: { ...withNetworkFile, 'profile.create': failure('CANCELLED') } });
  await takeWay(screen, 'I got an invitation');
  await screen.press('Choose a file');
  await screen.button('Join this network').waitFor();
  await screen.check('join-file');
  await screen.press('Join this network');
  await screen.press('Set up the profile');
  await screen.check('profile-form');
  expect(screen.calls('profile.create')).toEqual([]);
  await screen.window.getByLabel('Name on this computer').fill('Third');
  await screen.window.getByLabel('Your real name').fill('Thea Third');
  await screen.window.getByLabel('How to reach you').fill('third@example.org');
  await screen.press('Set up the profile');
  await expect
    .poll(() => screen.calls('profile.create'))
    .toMatchObject([{ name: 'Third', realName: 'Thea Third', contact: 'third@example.org', network: { file: networkFile.token } }]);
  await screen.button('Set up the profile').waitFor();
  await screen.check('profile-form-ended');
});

test('a restore from the recovery phrase begins with the network file', async () => {
  const screen = await show('/welcome', { responses: { ...withNetworkFile, 'profile.restore': pending } });
  await screen.begin('Restore');
  await screen.window.getByText('The recovery phrase', { exact: true }).click();
  await screen.press('Choose a file');
  await screen.press('Join this network');
  await expect.poll(() => screen.calls('profile.restore')).toEqual([{ file: networkFile.token }]);
});
