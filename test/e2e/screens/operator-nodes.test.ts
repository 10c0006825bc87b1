/** Tests the screens of a company that runs a node: founding, inviting, moving and stopping it, and the ceremonies for proving keys. */
import { expect, test } from 'vitest';
import { say } from '../../../core/base/sentence.ts';
import type { NodeStatusView } from '../../../core/network/operations/node-status.ts';
import type { PlanProgress } from '../../../core/network/rules/nodes/plan-progress.ts';
import type { CeremonyView } from '../../../core/platform/operations/network.ts';
import type { OwnNetworkView } from '../../../electron/views.ts';
import { health } from '../kit/network-views.ts';
import { failure, fileNamed, pending, type Responses, type Screen, show } from '../kit/recorded.ts';
import { checkAt, clickText, confirm, expectCalls } from '../kit/recorded-steps.ts';
import { recorded } from '../kit/recording.ts';

const network = recorded('owner', 'app.get', {}).networks[0] as OwnNetworkView;
const file = recorded('owner', 'ownNetwork.file', {});
const authorities = recorded('owner', 'ownNetwork.authorities', {});
const names = ['Alder', 'Birch'];
const urlOf = (name: string) => `https://${name.toLowerCase()}.example.org:8443`;
const addressOf = (name: string) => `${urlOf(name)}#${'ab'.repeat(16)}`;
const contributors = [{ name: 'Ada Pumps', code: '7F3A-91C2-0B5E', phase: 2 }];
const proposed: PlanProgress = {
  id: `0x${'ab'.repeat(32)}`,
  code: '7F3A-91C2',
  words: 'A change',
  state: 'approvals',
  missing: ['Birch'],
  step: null,
  error: null,
};

const status: NodeStatusView = {
  ...health,
  name: 'Alder',
  address: addressOf('Alder'),
  port: 8443,
  validatorPort: 8444,
  authorityError: null,
  network: 'Valley Works',
  chain: 'open',
  membership: 'listed',
  toleratesCompanyFailure: false,
  disk: { freeBytes: 80e9, growthBytesPerDay: null, daysUntilFull: null },
  companies: names.map((name) => ({
    name,
    url: urlOf(name),
    isOwn: name === 'Alder',
    state: 'working',
    isConfirmed: true,
    problems: [],
    release: '0.6.0',
    height: 77,
    validators: { running: 6, all: 6 },
    storage: { running: 2, all: 2 },
    missingCopies: 0,
  })),
  changes: [],
  limits: [],
  switchOff: { answer: 'no', reasons: [say`Too few validators can vote or be reached, so trades wait.`] },
};

/** Shows the app of Alder, which shares a network with Birch. */
function showNode(route: string, responses: Responses = {}, changes: Partial<OwnNetworkView> = {}): Promise<Screen> {
  const members = names.map((name) => ({ name, url: urlOf(name), answers: true, hasShare: true, isOwn: name === 'Alder' }));
  const reach = { host: 'alder.example.org', firstPort: 8443, lastPort: 8444 };
  return show(route, {
    app: { networks: [{ ...network, name: 'Valley Works', isNode: true, groups: [], proxies: 0, ...changes }] },
    responses: {
      'ownNetwork.status': status,
      'ownNetwork.health': { ...health, toleratesCompanyFailure: false },
      'ownNetwork.file': { ...file, hasNodes: true, reach, trust: { ...file.trust, authorities: names, needed: 2 } },
      'ownNetwork.authorities': { ...authorities, threshold: 2, members: members.map((member) => ({ ...member, ability: 'able' })) },
      ...responses,
    },
  });
}

test('the first start offers to run a node for a company', async () => {
  const screen = await show('/welcome', { app: { profiles: [], activeProfile: null, networks: [] } });
  await screen.begin('Run an authority for your company');
  await checkAt(screen, 'node-form', 'Name of your company');
});

test('a new node shows its address, and why it cannot found a network', async () => {
  const responses = { 'ownNetwork.found': failure('NODE_ADDRESS_INVALID') };
  const screen = await showNode('/authorities', responses, { name: 'Alder', stage: 'unjoined' });
  await screen.sees(status.address);
  await screen.press('Found a network');
  await screen.type({ 'Name of the network': 'Valley Works', 'Addresses of the other companies': 'Birch' });
  await screen.agree('Propose the founding');
  await screen.sees('NODE_ADDRESS_INVALID');
  await screen.check('node-found');
  await expectCalls(screen, 'ownNetwork.found', { name: 'Valley Works', addresses: ['Birch'] });
});

test("a network's only operator invites a node, after agreeing to hand over the coins, and becomes a node too", async () => {
  const screen = await show('/authorities', {
    responses: {
      'ownNetwork.companies': [{ name: 'Birch', isNode: true }],
      'ownNetwork.becomeNode': {},
      'ownNetwork.changeNodes': proposed,
    },
  });
  await screen.press('Invite a company');
  await screen.type({ 'Name of your company': 'Alder', 'Addresses of the other companies': addressOf('Birch') });
  await screen.agree('Continue');
  await screen.sees(/^With two companies, trading stops/);
  expect(await screen.button('Propose the change').isDisabled()).toBe(true);
  await screen.window.getByText(/^Hand over control of the network’s coins/).click();
  await screen.check('node-invite');
  await confirm(screen, 'Propose the change');
  await expectCalls(screen, 'ownNetwork.becomeNode', { name: 'Alder' });
  await expectCalls(screen, 'ownNetwork.changeNodes', { add: [addressOf('Birch')], remove: [], handsOver: true });
});

test('the app warns before it stops a node that the network needs', async () => {
  const screen = await showNode('/overview');
  await screen.sees('Network is working');
  await screen.sees('The failure of a single company could now stop trading.');
  await screen.sees('The node must run for three days to estimate when the disk will be full.');
  await screen.check('node-overview');
  await screen.pick('Actions for this network', 'Stop');
  await screen.window.getByRole('dialog').getByText('Can we switch off now? No').waitFor();
  await screen.check('node-stop');
});

test('a company changes its address', async () => {
  const screen = await showNode('/authorities', { 'ownNetwork.move': proposed });
  await screen.sees('2 of 2 authorities work, and 2 are needed');
  await screen.press('Change the address');
  await screen.type({ 'New name or address of this computer': 'data.example.org' });
  await screen.check('node-move');
  await confirm(screen, 'Propose the change');
  await expectCalls(screen, 'ownNetwork.move', { host: 'data.example.org' });
});

test('a company cannot leave without a successor, but can be replaced', async () => {
  const screen = await showNode('/authorities', {
    'ownNetwork.companies': [{ name: 'Dogwood', isNode: true }],
    'ownNetwork.changeNodes': proposed,
  });
  await screen.pick('Actions for Birch', 'Remove');
  await screen.sees(/needs a successor/);
  await confirm(screen, 'Cancel');
  await screen.pick('Actions for Birch', 'Replace');
  await screen.type({ 'Addresses of the other companies': addressOf('Dogwood') });
  await screen.agree('Continue');
  await screen.sees('The authorities will be: Alder, Dogwood.');
  await confirm(screen, 'Propose the change');
  await expectCalls(screen, 'ownNetwork.changeNodes', { add: [addressOf('Dogwood')], remove: ['Birch'] });
});

test('a restored node proposes its new address', async () => {
  const screen = await showNode('/overview', {
    'ownNetwork.status': { ...status, membership: 'outdated' },
    'ownNetwork.changeNodes': proposed,
  });
  await screen.sees('The network does not know your node’s new address');
  await screen.check('node-restored');
  await screen.press('Propose the address');
  await confirm(screen, 'Propose the change');
  await expectCalls(screen, 'ownNetwork.changeNodes', { add: [status.address], remove: [] });
});

test('a company proposes a ceremony among the nodes, and gives it up', async () => {
  const screen = await showNode('/authorities', { 'ownNetwork.proposeCeremony': proposed, 'ownNetwork.giveUpCeremony': { wasOpen: true } });
  await screen.press('Begin a ceremony');
  await screen.check('node-ceremony-propose');
  await clickText(screen, 'No file');
  await confirm(screen, 'Propose the ceremony');
  await expectCalls(screen, 'ownNetwork.proposeCeremony', { again: true });
  await screen.respond({ 'ownNetwork.plannedCeremony': { ...proposed, isCeremony: true } });
  await screen.sees('Waiting for approvals. Not yet approved by: Birch.');
  await checkAt(screen, 'node-ceremony-waiting', 'Give up the ceremony');
  await screen.press('Give up the ceremony');
  await confirm(screen, 'Give up the ceremony');
  await expectCalls(screen, 'ownNetwork.giveUpCeremony', {});
  await screen.respond({ 'ownNetwork.plannedCeremony': null });
  await screen.button('Begin a ceremony').waitFor();
});

const ceremony: CeremonyView = {
  host: 'Sample network',
  phase: 2,
  isRehearsal: false,
  isClosed: false,
  busyUntilMs: null,
  contributors: [],
};

test('an operator begins a ceremony from a file, and finishes it after a contribution', async () => {
  const powers = fileNamed('powers.ptau');
  const screen = await show('/authorities', {
    responses: { 'file.choose': [powers], 'ownNetwork.beginCeremony': ceremony, 'ownNetwork.finishCeremony': { outcome: 'finished' } },
  });
  await screen.press('Begin a ceremony');
  await screen.press('Choose a file');
  await screen.sees(powers.name);
  await screen.check('ceremony-begin');
  await confirm(screen, 'Begin');
  await expectCalls(screen, 'ownNetwork.beginCeremony', { file: powers.token });
  await screen.respond({ 'ownNetwork.ceremony': { ...ceremony, contributors } });
  await screen.sees(/^Ceremony hosted by/);
  await screen.sees('Ada Pumps');
  await screen.press('Finish the ceremony');
  await confirm(screen, 'Finish the ceremony');
  await expectCalls(screen, 'ownNetwork.finishCeremony', {});
  await screen.respond({ 'ownNetwork.ceremony': null, 'ownNetwork.file': { ...file, trust: { ...file.trust, contributors } } });
  await screen.sees(/^The contributors below made the keys/);
});

test('a member contributes to a ceremony, and finds the contribution in the final keys', async () => {
  const mine = contributors.map(({ code }) => code);
  const screen = await show('/', {
    responses: { 'ceremony.get': { open: ceremony, mine: [], dropped: false }, 'ceremony.contribute': pending, 'network.checkKeys': {} },
  });
  await screen.press('Show the ceremony');
  await screen.type({ 'Public name': 'Ada Pumps' });
  await screen.check('ceremony-contribute');
  await screen.press('Contribute to the network’s keys');
  await expectCalls(screen, 'ceremony.contribute', { name: 'Ada Pumps' });
  await screen.respond({ 'ceremony.get': { open: { ...ceremony, contributors }, mine, dropped: false } });
  await screen.sees(/^Your contribution is saved/);
  const connected = recorded('owner', 'network.status', {});
  const trust = { ...connected.trust, contributors };
  await screen.respond({ 'ceremony.get': { open: null, mine, dropped: false }, 'network.status': { ...connected, trust } });
  await screen.sees(/^The contributors below made the keys/);
  await checkAt(screen, 'ceremony-finished', /^Your contribution$/);
});
