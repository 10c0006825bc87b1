/** Tests the screens with which a member adds a role or a gateway. data/main-process.steps.ts performs both steps in the real app. */
import { expect, test } from 'vitest';
import { type Screen, show } from '../kit/recorded.ts';
import { ids, nowMs, recorded } from '../kit/recording.ts';

const networkId = ids.network;

async function checkAt(screen: Screen, name: string, label: string): Promise<void> {
  const text = screen.window.getByText(label).filter({ visible: true }).last();
  await text.evaluate((element) => element.scrollIntoView({ block: 'center' }));
  await screen.check(`roles-${name}`);
}

test('a member adds a gateway, and learns what to do with its folder', async () => {
  const screen = await show('/settings/identity', {
    responses: { 'profile.addGateway': { path: '/home/ada/hall', isLocalNetwork: true } },
  });
  await screen.press('Add a gateway');
  await screen.type({ Name: 'Hall 2' });
  await checkAt(screen, 'gateway', 'Only you see it.');
  await screen.agree('Save the folder');
  await checkAt(screen, 'saved', 'Other computers cannot reach this network');
  expect(screen.calls('profile.addGateway')).toEqual([{ name: 'Hall 2', workingBalance: String(20n * 10n ** 18n) }]);
});

test("the settings show a gateway's deliveries, and ask for its name", async () => {
  const local = recorded('owner', 'delegate.list', {});
  const gateway = local.map((delegate) => ({ ...delegate, number: 1, name: 'Hall 2', address: `0x${'2'.repeat(40)}` }));
  const { offerId, consumer, price } = recorded('owner', 'offer.get', { offerId: ids.paidOffer });
  const screen = await show('/settings/identity', {
    responses: {
      'delegate.list': [...local, ...gateway],
      'delegate.deliveries': [{ offerId, side: 'owner', partner: consumer, price, atSeconds: Math.floor(nowMs / 1000) }],
      'naming.request': [],
    },
  });
  await checkAt(screen, 'deliveries', 'Last deliveries');
  await screen.press('Give it your company’s name');
  await screen.window.getByText('I understand').click();
  await screen.agree('Ask for this name');
  await expect.poll(() => screen.calls('naming.request')).toEqual([{ name: 'Ada Machines Ltd', pseudonyms: [], delegates: [1] }]);
});

test('a link offers the missing role, and then opens its screen', async () => {
  const screen = await show('/catalogue', {
    responses: { 'profile.addRole': { role: 'consumer', state: 'added', reason: '', undecided: [] } },
  });
  await checkAt(screen, 'missing', 'Add the buyer’s role');
  await screen.press('Ask for the role');
  await expect.poll(() => screen.calls('profile.addRole')).toEqual([{ role: 'consumer' }]);
  const profiles = recorded('owner', 'app.get', {}).profiles.map((profile) => ({
    ...profile,
    roles: ['owner' as const, 'consumer' as const],
  }));
  await screen.respond({ 'listing.search': { items: [], total: 0, quantities: [] } }, { profiles });
  await screen.window.getByRole('heading', { name: 'Catalogue', exact: true }).waitFor();
  expect(await screen.window.getByText('Add the buyer’s role').count()).toBe(0);
});

test("a link to a listing waits for the buyer's role, until the user discards it", async () => {
  const link = { id: 'link0001', target: { listing: ids.listing } };
  const screen = await show('/', {
    responses: { 'app.links': { ...recorded('owner', 'app.links', {}), links: [link] }, 'app.discardLink': {} },
  });
  await checkAt(screen, 'link-waits', 'Your link leads to a listing');
  await screen.press('Add the buyer’s role');
  await screen.window.getByRole('dialog').press('Escape');
  await screen.press('Discard');
  await expect.poll(() => screen.calls('app.discardLink')).toEqual([{ id: link.id }]);
});

test('the settings offer the missing role', async () => {
  const screen = await show('/settings/identity', { as: 'buyer' });
  await screen.press('Add a role');
  await checkAt(screen, 'dialog', 'Add the owner’s role');
});

test('the operator refuses and then approves a role', async () => {
  const members = recorded('owner', 'ownNetwork.applications', { networkId }).filter(({ name }) => name === 'Ada');
  const asking = (requestedRoleState: 'pending' | 'refused' | 'approved') => ({
    'ownNetwork.applications': members.map((member) => ({ ...member, requestedRole: 'consumer' as const, requestedRoleState })),
  });
  const screen = await show('/overview', {
    responses: {
      ...asking('pending'),
      'ownNetwork.decideRole': ({ applicationId, role, outcome }) => ({
        applicationId,
        role,
        state: outcome === 'approve' ? 'approved' : 'refused',
      }),
    },
  });
  await screen.press('Review');
  await screen.choose(/Ada.*Asks for a role/);
  await checkAt(screen, 'review', 'Asks for the buyer’s role');
  await screen.press('Refuse the role');
  await screen.agree('Refuse the role');
  await screen.respond(asking('refused'));
  await screen.sees('You have refused this role');
  await screen.press('Approve the role');
  await screen.respond(asking('approved'));
  await screen.window.getByText('Asks for the buyer’s role').waitFor({ state: 'detached' });
  const subject = { applicationId: members[0]?.applicationId, role: 'consumer' };
  expect(screen.calls('ownNetwork.decideRole')).toMatchObject([
    { ...subject, outcome: 'refuse' },
    { ...subject, outcome: 'approve' },
  ]);
});
