/** The screens of a profile without a network, and the way from there into one. */
import { expect, test } from 'vitest';
import { contract } from '../../../electron/ipc-contract.ts';
import { failure, fileNamed, type Responses, show } from '../kit/recorded.ts';
import { ids, recorded } from '../kit/recording.ts';

const profiles = recorded('owner', 'app.get', {})
  .profiles.filter(({ id }) => id === ids.owner)
  .map((profile) => ({ ...profile, networkName: '', networkId: null, delegate: null, phraseUnseen: false }));
const app = { profiles, networks: [], lastBackupAtMs: null };

/** As in the app, every call that needs a network fails. A screen that makes one therefore shows an error. */
const refusals: Responses = Object.fromEntries(
  Object.entries(contract)
    .filter(([, { runsIn, worksStandalone }]) => (runsIn === 'vault' || runsIn === 'delegate') && !worksStandalone)
    .map(([name]) => [name, failure('NETWORK_NEEDED')]),
);
const dataset = recorded('owner', 'dataset.get', { datasetId: ids.newDataset });
const responses: Responses = {
  ...refusals,
  'dataset.list': { ...recorded('owner', 'dataset.list', {}), items: [dataset], total: 1 },
  'dataset.allHolders': [{ covered: [], recipients: [], onOffer: [], unsold: [], disclosed: [] }],
  'dataset.holders': { covered: [], recipients: [], onOffer: [], unsold: [], disclosed: [] },
};

test('the welcome screen offers it, and says what restores the data', async () => {
  const screen = await show('/', {
    app: { profiles: [], networks: [], activeProfile: null },
    responses: { 'profile.createStandalone': failure('CANCELLED') },
  });
  await screen.window.getByRole('button', { name: /^Start with my own files/ }).click();
  await screen.sees('Only a backup can restore this profile’s data');
  await screen.check('standalone-form');
  await screen.type({ 'Name on this computer': 'Boiler house' });
  await screen.press('Set up the profile');
  await expect.poll(() => screen.calls('profile.createStandalone')).toEqual([{ name: 'Boiler house' }]);
});

test('shows only what works without a network, and makes no call that needs one', async () => {
  const screen = await show('/', { app, responses });
  const { window } = screen;
  await screen.sees('Only a backup can restore this profile’s data');
  expect(await window.getByRole('navigation').getByRole('link').allInnerTexts()).toEqual(['Home', 'My data', 'Settings']);
  await window.getByRole('heading', { name: 'Ada', exact: true }).waitFor();
  await window.getByRole('region', { name: 'Recent datasets' }).getByText(dataset.name).waitFor();
  await screen.check('standalone-home');

  await screen.goTo(`/datasets/${dataset.datasetId}`);
  await screen.check('standalone-dataset');
  for (const name of ['Sell', 'Share']) expect(await screen.button(name).count(), name).toBe(0);
  await screen.tab('Who has this data?');
  await screen.sees('This needs a network');
  await screen.tab('Details');
  expect(await window.getByRole('tabpanel').innerText()).not.toMatch(/network/i);

  const settings = ['general', 'profile', 'backup', 'lock', 'services', 'about'].map((part) => `/settings/${part}`);
  for (const route of ['/', '/datasets', `/datasets/${dataset.datasetId}`, '/datasets/import', '/datasets/watched', ...settings]) {
    await screen.goTo(route);
    expect.soft(await window.locator('body').innerText(), route).not.toMatch(/offline|NETWORK_NEEDED|words restore|phrase restores/i);
  }
  for (const route of ['/catalogue', '/shares', '/feeds', `/datasets/${dataset.datasetId}/sell`, '/datasets/import/share']) {
    await screen.goTo(route);
    await screen.sees('This needs a network');
  }
  await screen.check('standalone-needs-network');
  expect(Object.keys(refusals).filter((name) => screen.calls(name as keyof Responses).length > 0)).toEqual([]);
});

test('joins with the same profile, unless the user wants a new one', async () => {
  const file = fileNamed('network.json');
  const screen = await show('/', {
    app,
    responses: {
      ...responses,
      'file.choose': [file],
      'link.openFile': failure('INVITATION_UNREADABLE'),
      'file.readNetwork': recorded('owner', 'network.file', {}),
      'file.testNetwork': { problem: null },
      'profile.create': failure('CANCELLED'),
    },
  });
  await screen.press('Join a network');
  await screen.check('standalone-ways');
  await screen.window.getByRole('button', { name: /^Join a network/ }).click();
  await screen.window.getByRole('button', { name: /^Choose/ }).click();
  await screen.press('Join this network');
  await screen.type({ 'Your real name': 'Ada Lovelace', 'How to reach you': 'phone' });
  await screen.check('standalone-join');
  await screen.press('Join');
  const joined = { name: 'Ada', roles: ['owner'], network: { file: file.token }, standalone: ids.owner };
  await expect.poll(() => screen.calls('profile.create')).toMatchObject([joined]);

  await screen.window.getByText('Join with the profile “Ada”').click();
  await screen.type({ 'Name on this computer': 'Second' });
  await screen.press('Set up the profile');
  await expect.poll(() => screen.calls('profile.create')[1]).toMatchObject({ name: 'Second' });
  expect(screen.calls('profile.create')[1]).not.toHaveProperty('standalone');
});
