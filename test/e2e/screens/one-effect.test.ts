/** Tests that a double click or a held Enter key pays, publishes or invites only once. Add each new operation of that kind to `cases`. */
import { expect, test } from 'vitest';
import type { SupplyView } from '../../../core/features/fleets/operations/invited-fleets.ts';
import type { SubscriptionView } from '../../../core/features/subscriptions/operations/subscriptions.ts';
import type { ApplicationView, ProposalView } from '../../../core/network/operations/operator-views.ts';
import type { ChannelName } from '../../../electron/ipc-contract.ts';
import { fleetRoute, supplyRoute } from '../../../renderer/app/item-routes.ts';
import { sharePlan } from '../../kit/feeds/share-plan.ts';
import { COIN, HOUR_MS, hourMs, planWith, sourceResponses, sourceWith } from '../kit/feed-views.ts';
import { fleetResponses, fleetWith, outsideSample, template } from '../kit/fleet-views.ts';
import { failure, pending, type Responses, type Screen, show } from '../kit/recorded.ts';
import { clickText } from '../kit/recorded-steps.ts';
import { ids, nowMs, type Role, recorded } from '../kit/recording.ts';
import { settled } from '../kit/settled.ts';

interface Case {
  readonly channel: ChannelName;
  readonly route: string;
  readonly as?: Role;
  readonly isOutsideSample?: boolean;
  readonly responses?: Responses;
  /** Fills in the form, and opens the dialog of the last button. */
  readonly prepare?: (screen: Screen) => Promise<unknown>;
  /** The label of the button that makes the call. */
  readonly button: string;
}

const members = recorded('owner', 'ownNetwork.applications', {});
const ada = members.find(({ name }) => name === 'Ada') as ApplicationView;
const applicant = { ...ada, publicName: null, publicNameState: null, state: 'pending', pseudonyms: 0, address: null } as const;
const proposal: ProposalView = {
  id: `0x${'ab'.repeat(32)}`,
  words: 'Alder wants to send 7 coins to Ada.',
  proposer: 'Alder',
  signed: ['Alder'],
  waitsFor: ['Cedar'],
  needed: 2,
  untilMs: nowMs + HOUR_MS,
  state: 'waiting',
  remarks: [],
};
const entry = recorded('owner', 'catalogue.proposal', {});
const offer = recorded('buyer', 'offer.get', { offerId: ids.paidOffer });
const identity = recorded('owner', 'identity.get', {});
const [recordedSupply] = recorded('owner', 'supply.list', { inDelegate: true });
const supply = { ...(recordedSupply as SupplyView), template: { ...template, columns: template.columns.slice(0, 1) } };
const hall = sourceResponses(sourceWith({ name: 'Hall' }), { 'oven.heat': 200 });
const subscription = recorded('buyer', 'subscription.get', { subscriptionId: ids.subscription });
const { conditions, promise, everyReading, terms } = subscription;
const newVersion = { version: 2, title: 'Kiln 2', price: String(COIN), conditions, promise, everyReading, terms, addedColumns: [] };
const changed: SubscriptionView = { ...subscription, newVersion: { ...newVersion, changes: ['price'] } };

async function enterCoins(screen: Screen): Promise<void> {
  await screen.choose(/Ada/);
  await clickText(screen, 'Send more coins');
  await screen.type({ Coins: '7' });
}

const operatorCases: Record<string, Case> = {
  'coins for a member': {
    channel: 'ownNetwork.fund',
    route: '/members',
    async prepare(screen) {
      await enterCoins(screen);
      await screen.press('Send coins');
    },
    button: 'Send coins',
  },
  'coins for an address': {
    channel: 'ownNetwork.fund',
    route: '/advanced/coins',
    async prepare(screen) {
      await screen.type({ Address: ada.address ?? '', Amount: '4' });
      await screen.press('Send coins');
    },
    button: 'Send coins',
  },
  'an approval with starting coins': {
    channel: 'ownNetwork.decide',
    route: '/members',
    responses: { 'ownNetwork.applications': [applicant] },
    prepare: (screen) => screen.choose(/Ada/),
    button: 'Approve',
  },
  "the approval of another company's payment": {
    channel: 'ownNetwork.decideProposal',
    route: '/authorities',
    responses: { 'ownNetwork.proposals': [proposal] },
    prepare: (screen) => screen.press('Approve'),
    button: 'Approve',
  },
  "a member's invitation": {
    channel: 'ownNetwork.invite',
    route: '/members/invite',
    prepare: (screen) => screen.type({ Company: 'Acme' }),
    button: 'Save the invitation',
  },
};

const ownerCases: Record<string, Case> = {
  'an offer': { channel: 'offer.make', route: `/open-requirements/${ids.openRequest}`, button: 'Offer' },
  'a listing': {
    channel: 'listing.add',
    route: `/datasets/${ids.newDataset}/sell`,
    prepare: (screen) => screen.type({ Price: '12' }).then(() => screen.press('Publish')),
    button: 'Publish',
  },
  'a dataset': {
    channel: 'dataset.publish',
    route: `/datasets/${ids.newDataset}/sale`,
    responses: { 'catalogue.proposal': entry },
    prepare: (screen) => screen.press('List in the catalogue'),
    button: 'List in the catalogue',
  },
  'an entry in the catalogue': {
    channel: 'catalogue.add',
    route: `/datasets/${ids.dataset}/sale`,
    responses: { 'catalogue.own': entry, 'catalogue.proposal': entry },
    prepare: (screen) => screen.press('Update the entry'),
    button: 'Update the entry',
  },
  'terms of use': {
    channel: 'terms.attach',
    route: `/datasets/${ids.newDataset}/sell`,
    async prepare(screen) {
      await screen.press('Set terms');
      await screen.type({ Text: 'For your own use.' });
    },
    button: 'Save',
  },
  'a feed': {
    channel: 'feed.add',
    route: '/feeds/new',
    responses: { ...hall, 'feed.plan': planWith({}) },
    async prepare(screen) {
      await clickText(screen, 'oven.heat');
      await screen.type({ Name: 'Oven heat', 'Price per period': '0.5' });
    },
    button: 'Start the feed',
  },
  'a share': {
    channel: 'share.add',
    route: `/datasets/${ids.newDataset}`,
    responses: { 'share.plan': { ...sharePlan, needsConsent: null } },
    async prepare(screen) {
      await screen.press('Share');
      await screen.type({ Partner: 'Carl' });
    },
    button: 'Save the invitation',
  },
  "a machine for a maker's fleet": {
    channel: 'supply.add',
    route: supplyRoute(supply.supplyId),
    responses: {
      ...hall,
      'supply.list': [supply],
      'supply.suggest': [{ title: 'Oil', series: 'oven.heat', unit: 'Cel', origin: 'earlier' }],
      'supply.plan': { ...sharePlan, fromMs: hourMs, untilMs: null, needsConsent: null, becomesPublic: [], changes: [] },
    },
    async prepare(screen) {
      await screen.press('Add a machine');
      await screen.type({ 'Name of the machine': 'oven' });
    },
    button: 'Agree and send',
  },
  'a gateway with its working balance': {
    channel: 'profile.addGateway',
    route: '/settings/identity',
    async prepare(screen) {
      await screen.press('Add a gateway');
      await screen.type({ Name: 'Hall 2' });
    },
    button: 'Save the folder',
  },
  'a withdrawal': {
    channel: 'identity.withdraw',
    route: '/settings/identity',
    responses: { 'identity.get': { ...identity, pseudonyms: identity.pseudonyms.map((each) => ({ ...each, credit: String(COIN) })) } },
    prepare: (screen) => screen.pick('More actions for pseudonym 1', ''),
    button: 'Pay out',
  },
  'more pseudonyms': { channel: 'identity.enrol', route: '/settings/identity', button: 'Enrol' },
};

const buyerCases: Record<string, Case> = {
  'a request': {
    channel: 'requirement.publish',
    route: '/requirements/new/sample',
    responses: { 'requirement.check': recorded('buyer', 'requirement.check', {}), 'market.prices': null },
    prepare: (screen) => screen.press('Publish'),
    button: 'Publish',
  },
  'a purchase': {
    channel: 'purchase.accept',
    route: `/requirements/${ids.offeredRequest}`,
    prepare: (screen) => screen.press('Buy'),
    button: 'Buy',
  },
  "a purchase's confirmation": {
    channel: 'purchase.confirm',
    route: `/received/${ids.paidOffer}`,
    responses: { 'offer.get': { ...offer, chainState: 'sold', workState: 'received', dueAt: Math.floor(nowMs / 1000) + 3600 } },
    prepare: (screen) => screen.press('Confirm and pay'),
    button: 'Confirm and pay',
  },
  'an order': { channel: 'order.place', route: `/catalogue/${ids.listing}`, prepare: (screen) => screen.press('Buy'), button: 'Buy' },
  'a subscription': {
    channel: 'subscription.add',
    route: `/catalogue/${ids.feedListing}`,
    responses: { 'subscription.list': [] },
    prepare: (screen) => screen.press('Subscribe'),
    button: 'Subscribe',
  },
  "a subscription's new price": {
    channel: 'subscription.accept',
    route: `/subscriptions/${ids.subscription}`,
    responses: { 'subscription.list': [changed], 'subscription.get': changed },
    prepare: (screen) => screen.press('Review the change'),
    button: 'Accept the change',
  },
  "customers' invitations": {
    channel: 'customer.inviteAll',
    route: fleetRoute(template.name),
    isOutsideSample: true,
    responses: fleetResponses(fleetWith([])),
    async prepare(screen) {
      await screen.press('Invite customers');
      await screen.type({ Customers: 'Acme\nBirch' });
    },
    button: 'Choose the folder',
  },
};

const cases = [
  ...Object.entries({ ...operatorCases, ...ownerCases }),
  ...Object.entries(buyerCases).map(([name, each]) => [name, { ...each, as: 'buyer' }] as [string, Case]),
];

/** Returns the last button with this label, which is the one of the open dialog, once it can be pressed. */
async function findButton({ window }: Screen, name: string) {
  await settled(window);
  const button = window.getByRole('button', { name, exact: true }).last();
  await button.click({ trial: true });
  return button;
}

async function open({ channel, route, as = 'owner', isOutsideSample, responses, prepare, button }: Case, response: unknown) {
  const screen = await show(route, { as, app: isOutsideSample ? outsideSample() : {}, responses: { ...responses, [channel]: response } });
  await prepare?.(screen);
  /** Waits until the call has arrived, the screen has reacted, and no button rests. Only the kind of input can then stop a repeat. */
  async function expectOneCall(): Promise<void> {
    await expect.poll(() => screen.calls(channel).length).toBeGreaterThan(0);
    await settled(screen.window);
    await expect.poll(() => screen.window.locator('button[aria-disabled]:not([data-pending])').count()).toBe(0);
    expect(screen.calls(channel)).toHaveLength(1);
  }
  return { screen, button: await findButton(screen, button), expectOneCall };
}

/** The system counts the clicks of a double click, so the second one can come after any wait. */
async function clickAgain({ window: { mouse } }: Screen, clickCount: number): Promise<void> {
  await mouse.down({ clickCount });
  await mouse.up({ clickCount });
}

// After a failure, every form is still there and could be sent again. So a failure is the hardest case of a quick answer.
const quickAnswer = failure('DISK_FULL');

test.each(cases)('a double click sends %s once, also if the answer arrives between the clicks', async (_, each) => {
  const { screen, button, expectOneCall } = await open(each, quickAnswer);
  await button.click();
  await expectOneCall();
  // The error may have moved the button.
  if (await button.isVisible()) await button.hover();
  await clickAgain(screen, 2);
  await expectOneCall();
});

test.each(cases)('Enter and further clicks send %s once while it is running', async (_, each) => {
  const { screen, button, expectOneCall } = await open(each, pending);
  await button.hover();
  await button.press('Enter');
  await screen.window.keyboard.press('Enter');
  await clickAgain(screen, 1);
  await expectOneCall();
});

test('a held Enter key submits a form once, and a new press submits it again', async () => {
  const { screen, expectOneCall } = await open(operatorCases['an approval with starting coins'] as Case, quickAnswer);
  const { keyboard } = screen.window;
  await screen.type({ 'Starting coins': '7' });
  await keyboard.down('Enter');
  await expectOneCall();
  // A key that is already down repeats.
  await keyboard.down('Enter');
  await keyboard.up('Enter');
  await expectOneCall();
  await keyboard.press('Enter');
  await expect.poll(() => screen.calls('ownNetwork.decide')).toHaveLength(2);
});

test('a button rests after a quick answer, until an entry changes', async () => {
  const { screen, button } = await open(operatorCases['an approval with starting coins'] as Case, quickAnswer);
  // The rest must not end by itself on a slow computer, so timers of half a second or more never fire.
  await screen.window.evaluate(() => {
    const start = window.setTimeout;
    Object.assign(window, { setTimeout: (handler: () => void, ms = 0) => (ms < 500 ? start(handler, ms) : 0) });
  });
  await button.click();
  await screen.sees('DISK_FULL');
  await button.click({ force: true });
  await settled(screen.window);
  expect(screen.calls('ownNetwork.decide')).toHaveLength(1);
  await screen.type({ 'Starting coins': '7' });
  await screen.window.keyboard.press('Enter');
  await expect.poll(() => screen.calls('ownNetwork.decide')).toHaveLength(2);
});

test('neither a double click nor a held Enter key answers the question that it has opened', async () => {
  const screen = await show('/members');
  const { keyboard } = screen.window;
  const dialog = screen.window.getByRole('dialog');
  await enterCoins(screen);
  await keyboard.down('Enter');
  await dialog.waitFor();
  await keyboard.down('Enter');
  await keyboard.up('Enter');
  await screen.agree('Cancel');
  await dialog.waitFor({ state: 'detached' });

  await screen.press('Send coins');
  await dialog.waitFor();
  await screen.window.mouse.move(5, 300);
  await clickAgain(screen, 2);
  await (await findButton(screen, 'Send coins')).hover();
  await clickAgain(screen, 2);
  await settled(screen.window);
  expect(await dialog.count()).toBe(1);
  expect(screen.calls('ownNetwork.fund')).toEqual([]);
});
