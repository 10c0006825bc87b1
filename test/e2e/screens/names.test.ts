/**
 * Tests how a buyer, an owner and the operator see and use confirmed names.
 * The rules behind these screens are tested in test/integration/membership/naming.long.test.ts and trades/named-trades.long.test.ts.
 */
import { expect, test } from 'vitest';
import { say } from '../../../core/base/sentence.ts';
import type { NamingView } from '../../../core/platform/operations/naming.ts';
import { failure, pending, type Responses, type Screen, show } from '../kit/recorded.ts';
import { ids, nowMs, recorded } from '../kit/recording.ts';

const ADA = 'Ada Machines Ltd';
const CARL = 'Carl Maschinenversicherungsgesellschaft mbH, Hamburg, HRB 12345';
/** The second letter is Cyrillic. */
const MIXED = 'C\u0430rl Insurance';

const networkId = ids.network;
const { owner, consumer: buyer } = recorded('buyer', 'offer.get', { offerId: ids.openOffer });
const ownersNames = recorded('buyer', 'person.confirmed', {});
const buyersName = { address: buyer, name: CARL, confirmedBy: 1, authorities: 1 };

const text = ({ window }: Screen, label: string) => window.getByText(label).filter({ visible: true }).last();

async function checkAt(screen: Screen, name: string, label: string): Promise<void> {
  await text(screen, label).evaluate((element) => element.scrollIntoView({ block: 'center' }));
  await screen.check(`names-${name}`);
}

/** Returns the buyer's request for a name, which covers its first pseudonym and its delegate. */
function buyerAsksFor(name: string, state: NamingView['state'], reason = ''): Responses {
  const addresses = [buyer, ...recorded('buyer', 'delegate.list', {}).map(({ address }) => address)];
  return {
    'naming.list': recorded('owner', 'naming.list', {}).map((naming, index) => ({
      ...naming,
      address: addresses[index] ?? '',
      name,
      state,
      reason,
      isFixed: state === 'confirmed',
      companies: naming.companies.map((company) => ({ ...company, state })),
    })),
    'ownNetwork.applications': recorded('owner', 'ownNetwork.applications', { networkId }).map((member) =>
      member.name === 'Carl' ? { ...member, publicName: name, publicNameState: state } : member,
    ),
  };
}

test("a buyer sees the owner's name before and after paying, and buys only from that name", async () => {
  const screen = await show('/catalogue', { as: 'buyer', responses: { 'order.place': pending } });
  expect(await screen.row(/Confirmed name Ada Machines Ltd/).count()).toBe(2);
  await screen.choose(/2,000 rows/);
  await screen.sees('name confirmed by the operator');
  await screen.press('Buy');
  await screen.sees(`to ${ADA} (name confirmed by the operator).`);
  await screen.agree('Buy');
  await expect.poll(() => screen.calls('order.place')).toMatchObject([{ ownerName: ADA }]);
  await screen.goTo(`/received/${ids.paidOffer}`);
  await screen.tab('Origin & terms');
  await screen.sees('When you paid: name confirmed by the operator.');
});

test('a purchase demands the name that its dialog showed, also if the owner has lost that name since', async () => {
  const screen = await show(`/requirements/${ids.offeredRequest}`, { as: 'buyer', responses: { 'purchase.accept': pending } });
  await screen.press('Buy');
  await screen.sees(`to ${ADA} (name confirmed`);
  await screen.respond({ 'person.confirmed': [] });
  await screen.agree('Buy');
  await expect.poll(() => screen.calls('purchase.accept')).toMatchObject([{ offerId: ids.openOffer, ownerName: ADA }]);
});

test('a member learns what a name reveals, and follows its request', async () => {
  const screen = await show('/settings/identity', { as: 'buyer', responses: { 'naming.request': failure('NAME_TAKEN') } });
  const isBlocked = () => screen.button('Ask for this name').isDisabled();
  await screen.press('Ask for a name');
  await screen.type({ 'Company name': ADA });
  await text(screen, 'I understand').click();
  expect(await isBlocked()).toBe(true);
  await screen.select('Pseudonym to name', 'Pseudonym 1');
  await checkAt(screen, 'ask', 'All feeds and subscriptions of this profile');
  expect(await isBlocked()).toBe(true);
  await text(screen, 'I understand').click();
  await screen.agree('Ask for this name');
  await screen.window.getByRole('dialog').getByRole('alert').getByText('NAME_TAKEN').waitFor();

  await screen.respond({ 'naming.request': [], ...buyerAsksFor(MIXED, 'pending') });
  await screen.type({ 'Company name': MIXED });
  await screen.agree('Ask for this name');
  await screen.window.getByRole('dialog').waitFor({ state: 'detached' });
  expect(screen.calls('naming.request').at(-1)).toEqual({ name: MIXED, pseudonyms: [0], delegates: [0] });
  await screen.sees('Not confirmed yet');
  await checkAt(screen, 'pending', 'Pseudonym 1 · Automatic trades');
  await screen.respond(buyerAsksFor(MIXED, 'refused', 'Not in the register.'));
  await screen.sees('Reason: Not in the register.');
  await screen.respond(buyerAsksFor(CARL, 'confirmed'));
  await screen.sees('All members see this name.');
  await screen.sees('Pseudonym 1 · Automatic trades');
  expect(await screen.window.getByText('Not confirmed yet').count()).toBe(0);
});

test('the operator refuses a name that mixes alphabets, and confirms only the name that the dialog shows', async () => {
  const screen = await show('/overview', {
    responses: {
      ...buyerAsksFor(MIXED, 'pending'),
      'ownNetwork.decideName': ({ applicationId, name, outcome }) =>
        name === 'Carl Ltd' ? failure('REQUEST_INVALID') : { applicationId, name, state: outcome === 'confirm' ? 'confirmed' : 'refused' },
    },
  });
  await screen.press('Review');
  await screen.choose(/Carl.*Asks for a name/);
  await checkAt(screen, 'review', 'mixes alphabets');
  await screen.press('Refuse the name');
  await screen.window.getByRole('dialog').getByRole('textbox').fill('Not in the register.');
  await screen.agree('Refuse the name');
  await screen.respond(buyerAsksFor(MIXED, 'refused'));
  await screen.sees('You have refused this name.');

  await screen.respond(buyerAsksFor('Carl Ltd', 'pending'));
  await screen.press('Confirm the name');
  await screen.respond(buyerAsksFor(CARL, 'pending'));
  await screen.sees('The name has changed');
  await screen.agree('Confirm the name');
  await screen.sees('REQUEST_INVALID');
  await screen.press('Confirm the name');
  await checkAt(screen, 'confirm', 'Confirm only if');
  await screen.agree('Confirm the name');
  await screen.respond(buyerAsksFor(CARL, 'confirmed'));
  await screen.sees('The member can trade under this name.');
  expect(screen.calls('ownNetwork.decideName')).toMatchObject([
    { name: MIXED, outcome: 'refuse', reason: 'Not in the register.' },
    { name: 'Carl Ltd', outcome: 'confirm' },
    { name: CARL, outcome: 'confirm' },
  ]);
});

test('a buyer asks only for named owners', async () => {
  const screen = await show('/requirements/new/sample', {
    as: 'buyer',
    responses: { 'requirement.check': recorded('buyer', 'requirement.check', {}), 'market.prices': null, 'requirement.publish': pending },
  });
  await text(screen, 'More options').click();
  await text(screen, 'Only owners with a confirmed name').click();
  await checkAt(screen, 'demand', 'Who may offer');
  await screen.press('Publish');
  await screen.agree('Publish');
  await expect.poll(() => screen.calls('requirement.publish')).toMatchObject([{ words: { named: true } }]);
});

test('a request for named owners takes an offer only from a named pseudonym', async () => {
  const requestId = ids.openRequest;
  const request = recorded('owner', 'requirement.get', { requestId });
  const screen = await show(`/open-requirements/${requestId}`, {
    responses: {
      'requirement.get': { ...request, words: request.words && { ...request.words, named: true } },
      'person.confirmed': [buyersName],
      'offer.make': recorded('owner', 'offer.get', { offerId: ids.openOffer }),
    },
  });
  await screen.sees(`${CARL} (confirmed name) · Maker pays`);
  await checkAt(screen, 'unnamed', 'the pseudonym of this dataset has none');
  expect(await screen.button('Offer').isDisabled()).toBe(true);
  await screen.respond({ 'person.confirmed': [buyersName, ...ownersNames] });
  await screen.press('Offer');
  await screen.window.waitForURL(/grants/);
});

test('an owner confirms the partner of a share by its name, and adds the code later', async () => {
  const share = recorded('owner', 'share.list', {}).find(({ shareId }) => shareId === ids.share);
  if (share === undefined) throw new Error('The recording must have an active share.');
  const partner = { address: buyer, name: buyersName };
  const listing = (changes: Partial<typeof share>): Responses => ({
    'share.list': ({ inDelegate }) => (inDelegate ? [] : [{ ...share, ...changes }]),
  });
  const attempts = [{ ...partner, atMs: nowMs, canBeConfirmed: true }];
  const screen = await show(`/shares/${ids.share}`, {
    responses: { ...listing({ state: 'asking', partner: null, delivery: null, delivered: 0, attempts }), 'share.confirm': share },
  });
  await checkAt(screen, 'partner', CARL);
  await screen.press('This is my partner');
  await checkAt(screen, 'by-name', 'You then trust the operator');
  await screen.agree('Confirm by name');
  const text = say`This share is sealed. You confirmed ${'Maker'} by name instead of by code, so you rely on the operator for your partner's identity.`;
  await screen.respond(listing({ partner, isVouched: true, readers: { level: 'vouched', text } }));
  await screen.sees('All shared data');
  await checkAt(screen, 'vouched', 'You confirmed Maker by name instead of by code, so you rely');
  const code = recorded('buyer', 'invitation.list', {})[0]?.code ?? '';
  await screen.type({ 'Partner’s code': code });
  await screen.press('Confirm');
  await expect.poll(() => screen.calls('share.confirm')).toMatchObject([{ name: CARL }, { code }]);
  await screen.respond(listing({ partner }));
  await screen.sees('Only you and Maker can read this.');
});

test('a partner who was confirmed by name still sees its code', async () => {
  const confirmed = recorded('buyer', 'invitation.list', {});
  const code = confirmed[0]?.code ?? '';
  const text = say`This share is sealed. You were confirmed by name instead of by code, so the owner relies on the operator for your identity.`;
  const vouched = confirmed.map((invitation) => ({ ...invitation, isVouched: true, readers: { level: 'vouched' as const, text } }));
  const screen = await show(`/shares/received/${ids.share}`, {
    as: 'buyer',
    responses: { 'invitation.list': ({ inDelegate }) => (inDelegate ? [] : vouched) },
  });
  await screen.sees(code);
  await checkAt(screen, 'vouched-partner', 'You were confirmed by name instead of by code, so the owner relies');
  await screen.respond({ 'invitation.list': ({ inDelegate }) => (inDelegate ? [] : confirmed) });
  await screen.sees('Only you and');
  await screen.sees(code);
  expect(await screen.window.getByText('Tell the owner this code').count()).toBe(0);
  await screen.goTo('/received');
  await screen.row(/Readings 2026-03-02.*Ada Machines Ltd/).waitFor();
});

test('the part of a sealed share cannot be sold', async () => {
  const datasetId = ids.sharedDataset;
  const dataset = recorded('owner', 'dataset.get', { datasetId });
  const screen = await show(`/datasets/${datasetId}`, { responses: { 'dataset.get': { ...dataset, sealed: true } } });
  await checkAt(screen, 'sealed-part', 'This part is encrypted for one share');
  expect(await screen.button('Sell').count()).toBe(0);
  expect(await screen.window.getByRole('main').locator('a[href$="/sell"]').count()).toBe(0);
});

test('a private name does not hide a confirmed one', async () => {
  const people = recorded('buyer', 'person.list', {});
  const items = people.items.map((person) => (person.address === owner ? { ...person, name: 'Our supplier' } : person));
  const names = recorded('buyer', 'person.names', {}).filter(({ address }) => address !== owner);
  const screen = await show('/people', {
    as: 'buyer',
    responses: { 'person.list': { ...people, items }, 'person.names': [...names, { address: owner, name: 'Our supplier', mine: false }] },
  });
  await checkAt(screen, 'people', 'Our supplier');
  await screen.goTo(`/requirements/${ids.offeredRequest}`);
  await screen.window.getByRole('button', { name: `Confirmed name ${ADA} (your private name: Our supplier)` }).waitFor();
  await checkAt(screen, 'offer', 'Our supplier');
});
