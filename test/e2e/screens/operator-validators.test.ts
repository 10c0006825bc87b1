/** Tests the operator's screens for validators: groups that stop, changes of members, misbehaviour, blocks and logs. */
import { randomUUID } from 'node:crypto';
import { expect, test } from 'vitest';
import { say } from '../../../core/base/sentence.ts';
import type { MemberView } from '../../../core/network/operations/operator-views.ts';
import type { JoinedValidatorView } from '../../../electron/views.ts';
import { COIN } from '../kit/feed-views.ts';
import { validators, validatorsWith, withoutGroups } from '../kit/network-views.ts';
import { failure, fileNamed, type Screen, show } from '../kit/recorded.ts';
import { checkAt, clickText, confirm, expectCalls } from '../kit/recorded-steps.ts';
import { ids, recorded } from '../kit/recording.ts';

const listedAs = (digit: string) => ({ key: `0x${digit.repeat(64)}`, transportKey: `0x${'c'.repeat(64)}`, host: '127.0.0.1', port: 23000 });
const standing = { height: validators.height, group: null, isMute: false, isCaughtUp: true, connected: 12, others: 12 };
const follower: JoinedValidatorView = {
  id: 'validator1',
  networkName: 'Sample network',
  networkId: ids.network,
  listed: listedAs('a'),
  state: 'running',
  error: null,
  group: null,
  standing,
};
const voter = { ...follower, group: 3, standing: { ...standing, group: 3 } };
const block = recorded('owner', 'ownNetwork.block', { number: Number(ids.block) });
const changed = { blockNumber: block.number, epoch: 1, checkpointError: null };

/** Returns the validators after the fourth group has gained a member. */
function withFourth(key: string, changes: Partial<MemberView> = {}) {
  const [member] = validators.groups.flat().filter(({ role }) => role !== 'leader') as [MemberView];
  const added = { ...member, key, connections: { connected: 12, others: 12 }, ...changes };
  return validatorsWith(validators.groups.map((members, group) => (group === 3 ? [...members, added] : members)));
}

const rowOf = (screen: Screen, group: number, member: number) => screen.row(new RegExp(`^Validator ${group}\\.${member}`), 'Validators');

test('the operator sees every validator, how many failures the network tolerates, and that a group keeps three validators', async () => {
  const screen = await show('/validators');
  await screen.sees('It keeps working if 3 validators fail, but all 12 run on one computer. If that computer fails, the network stops.');
  const table = screen.window.getByRole('grid', { name: 'Validators', exact: true });
  expect(await table.getByRole('row').count()).toBe(13);
  await rowOf(screen, 2, 1).click();
  await screen.window
    .getByRole('dialog', { name: 'Validator 2.1' })
    .getByText(/^(Leader|Supervisor|Follower)$/)
    .waitFor();
  await screen.sees('A group has at least 3 validators. This one can be replaced, but not removed.');
  expect(await screen.button('Remove').count()).toBe(0);
  await screen.check('operator-member');
});

test('the overview does not speak of one computer if a validator runs elsewhere', async () => {
  const responses = { 'ownNetwork.validators': withFourth(listedAs('b').key, { url: 'https://birch.example:8443' }) };
  const screen = await show('/overview', { responses });
  await screen.sees('It keeps working if 3 validators fail.');
});

test('the operator is told beforehand whether stopping a group halts the network, and sees why a group does not start', async () => {
  const screen = await show('/validators', {
    responses: { 'ownNetwork.stopGroup': {}, 'ownNetwork.startGroup': failure('LEDGER_PORT_TAKEN') },
  });
  await screen.pick('Actions for group 2', 'Stop group 2');
  await screen.sees('The other groups keep working. This group catches up when you start it again. Nothing is lost.');
  await confirm(screen, 'Stop group 2');
  await screen.respond(withoutGroups(2));
  await screen.sees('Network is working, but parts of it are down');
  await screen.sees('It stops if another whole group fails.');
  await screen.check('operator-without-a-group');
  await screen.pick('Actions for group 3', 'Stop group 3');
  await screen.sees('Without this group, too few groups can vote');
  await confirm(screen, 'Stop group 3');
  await expectCalls(screen, 'ownNetwork.stopGroup', { group: 1 }, { group: 2 });
  await screen.respond(withoutGroups(2, 3));
  await screen.sees('Network is not working');
  await screen.sees('2 of 4 groups can vote; 3 are needed.');
  expect(await screen.window.getByText('Proposes', { exact: true }).count()).toBe(0);
  await screen.check('operator-no-blocks');

  await screen.press('Start group 3');
  await checkAt(screen, 'operator-port-taken', 'LEDGER_PORT_TAKEN');
  await screen.respond({ 'ownNetwork.startGroup': {} });
  await screen.press('Start group 3');
  await screen.window.getByText('LEDGER_PORT_TAKEN').waitFor({ state: 'detached' });
  await expectCalls(screen, 'ownNetwork.startGroup', { group: 2 }, { group: 2 });
});

test('the operator sees whom recovering validators wait for, and stops the wait of that recovery after a warning', async () => {
  const recovery = { networkName: 'Sample network', ids: [randomUUID()], companies: 'Dogwood' };
  const screen = await show('/validators', { responses: { 'validator.recoveries': [recovery], 'validator.stopWaiting': {} } });
  await screen.sees(/^The validators wait for Dogwood\./);
  await screen.check('operator-recovering');
  await screen.press('Stop waiting…');
  await screen.sees('Blocks that only a missing company knows are lost, with the trades and payments in them.');
  await screen.check('operator-stop-waiting');
  await screen.respond({ 'validator.recoveries': [{ ...recovery, ids: [randomUUID()], companies: 'Elm' }] });
  await screen.sees(/^The validators wait for Elm\./);
  expect(screen.calls('validator.stopWaiting')).toEqual([]);
  await confirm(screen, 'Stop waiting');
  await expectCalls(screen, 'validator.stopWaiting', { ids: recovery.ids });
});

test('the operator runs one more validator, saves its file, and sees whether it has caught up', async () => {
  const path = '/home/ada/validator.json';
  const screen = await show('/network/validators', {
    responses: { 'validator.join': { validatorId: follower.id, listed: follower.listed }, 'validator.saveFile': { path } },
  });
  await screen.sees('Where the others reach this computer');
  await screen.check('operator-no-validator');
  await screen.press('Make and start the validator');
  await expectCalls(screen, 'validator.join', { network: { own: ids.network }, host: '127.0.0.1' });
  await screen.respond({ 'validator.list': [follower] });
  await screen.sees(/^This validator copies the network’s records, and has reached block [1-9]/);
  await screen.check('operator-validator');
  await screen.press('Save its file');
  await screen.sees(`Saved as ${path}`);
  await screen.respond({ 'validator.list': [{ ...follower, standing: { ...standing, isCaughtUp: false, connected: 0 } }] });
  await screen.sees('Behind');
  await checkAt(screen, 'operator-not-caught-up', /^It has block \d+, and has not caught up with the network/);
});

test('"Add to network" adds the validator to the chosen group, and the overview shows its company and its last signed block', async () => {
  const { key } = follower.listed;
  const screen = await show('/validators/own', {
    responses: {
      'validator.list': [follower],
      'validator.follow': { url: 'http://127.0.0.1:23001' },
      'ownNetwork.changeValidators': changed,
    },
  });
  await screen.press('Add to network');
  await screen.sees('Add a validator to group 1?');
  await screen.window.getByRole('button', { name: /Group 1, with 3 validators/ }).click();
  await screen.window.getByRole('option', { name: 'Group 4, with 3 validators' }).click();
  await screen.check('operator-add-own');
  await confirm(screen, 'Add a validator to group 4');
  await expectCalls(screen, 'ownNetwork.changeValidators', { change: { kind: 'add', group: 3, validator: follower.listed } });
  await screen.respond({
    'validator.list': [voter],
    'ownNetwork.validators': withFourth(key, { company: 'Birch' }),
    'ownNetwork.lastSigned': { [key]: 12 },
  });
  const cells = () => rowOf(screen, 4, 4).getByRole('gridcell').allInnerTexts();
  await expect.poll(cells).toEqual(['Validator 4.4 (added here)', '4', 'Birch', 'Running', '12']);
  await screen.check('operator-added-validator');
  await screen.press('Run a validator');
  await screen.sees('Sample network, Validator 4.4');
  expect(screen.calls('validator.join')).toEqual([]);
});

test('the operator adds a validator from its file, is told that it voted twice, and replaces it', async () => {
  const liar = listedAs('b');
  const screen = await show('/validators', {
    responses: {
      'validator.list': [follower],
      'file.choose': [fileNamed('validator.json')],
      'file.readValidator': failure('VALIDATOR_FILE_INVALID'),
      'validator.follow': { url: 'http://127.0.0.1:23001' },
      'ownNetwork.changeValidators': changed,
    },
  });
  await screen.pick('Actions for group 4', 'Add a validator to group 4');
  await clickText(screen, 'A validator that somebody else runs');
  await screen.press('Choose a file');
  await screen.sees('VALIDATOR_FILE_INVALID');
  await screen.respond({ 'file.readValidator': liar });
  await screen.press('Choose a file');
  await screen.sees('Listens at');
  await screen.check('operator-add-member');
  await confirm(screen, 'Add a validator to group 4');
  await screen.sees(/^The validators are changed/);

  const evidence = { accused: liar.key, epoch: 1, height: 70, view: 0, blockNumber: block.number, transactionHash: block.hash };
  await screen.respond({
    'ownNetwork.validators': withFourth(liar.key),
    'ownNetwork.misbehaviour': [{ ...evidence, kind: 'two-prepares' }],
  });
  await screen.sees('Validator 4.4 broke the rules');
  await checkAt(screen, 'operator-misbehaviour', 'Voted for two blocks in one round');
  await screen.press('Replace');
  await screen.window.getByText(/, on this computer$/).click();
  await screen.check('operator-replace-member');
  await confirm(screen, 'Replace');
  const replacement = { change: { kind: 'replace', key: liar.key, by: follower.listed } };
  await expectCalls(screen, 'ownNetwork.changeValidators', { change: { kind: 'add', group: 3, validator: liar } }, replacement);
  await screen.respond({ 'ownNetwork.validators': withFourth(follower.listed.key) });
  await screen.sees('All of these validators have been removed. You need not do anything.');
  await screen.window.getByRole('grid', { name: 'Broken rules', exact: true }).getByRole('row').nth(1).click();
  await screen.window.getByRole('heading', { name: `Block ${block.number}` }).waitFor();
});

test('the operator is asked before stopping its own validator, and still sees it as a member', async () => {
  const { key } = voter.listed;
  const responses = { 'validator.list': [voter], 'ownNetwork.validators': withFourth(key), 'validator.stop': {}, 'validator.start': {} };
  const screen = await show('/validators', { responses });
  await rowOf(screen, 4, 4)
    .filter({ hasText: /Running/ })
    .waitFor();
  await screen.press('Run a validator');
  await screen.sees(/^It votes in group 4/);
  await screen.press('Stop');
  await screen.sees(/^It stays a member of group 4/);
  await screen.check('operator-stop-validator');
  await confirm(screen, 'Stop');
  await expectCalls(screen, 'validator.stop', { validatorId: voter.id });
  await screen.respond({
    'validator.list': [{ ...voter, state: 'stopped', standing: null }],
    'ownNetwork.validators': withFourth(key, { state: 'unreachable' }),
  });
  await screen.sees(/^It is still a member of group 4/);
  expect(await screen.button('Add to network').count()).toBe(0);
  await screen.press('Start');
  await expectCalls(screen, 'validator.start', { validatorId: voter.id });
  await screen.press('Validators of your network');
  await rowOf(screen, 4, 4).getByText('Stopped').waitFor();
});

test('the operator removes a fourth validator of a group, and replaces another with a new one on this computer', async () => {
  const { key } = listedAs('b');
  const screen = await show('/validators', {
    responses: {
      'ownNetwork.validators': withFourth(key),
      'ownNetwork.changeValidators': changed,
      'validator.join': { validatorId: follower.id, listed: follower.listed },
      'validator.follow': { url: 'http://127.0.0.1:23001' },
    },
  });
  await rowOf(screen, 4, 4).click();
  await screen.press('Remove');
  await screen.sees('Remove Validator 4.4?');
  await screen.check('operator-remove-member');
  await confirm(screen, 'Remove');
  await rowOf(screen, 1, 1).click();
  await screen.press('Replace');
  await clickText(screen, 'A new validator on this computer');
  await confirm(screen, 'Replace');
  const replacement = { kind: 'replace', key: validators.groups[0]?.[0]?.key, by: follower.listed };
  await expectCalls(screen, 'ownNetwork.changeValidators', { change: { kind: 'remove', key } }, { change: replacement });
  await expectCalls(screen, 'validator.follow', { validatorId: follower.id, height: validators.height });
});

test('the list of blocks says what happened, and a search begins at the newest block and outlasts a visit to a block', async () => {
  const page = recorded('owner', 'ownNetwork.blocks', { before: null });
  const bought = { kind: 'call', contract: 'tradeMarket', method: 'buy', succeeded: true, count: 1, wei: String(5n * COIN) } as const;
  const others = [
    { ...bought, method: 'offer', count: 2, wei: '20' },
    { ...bought, method: 'confirm', succeeded: false, wei: '0' },
  ];
  const trades = [{ title: 'Boiler temperatures', owner: `0x${'46af'.repeat(10)}`, buyer: `0x${'b0c1'.repeat(10)}` }] as const;
  const found = page
    .slice(0, 2)
    .map((each, index) => ({ ...each, activities: index === 0 ? [bought] : others, trades: index === 0 ? [...trades] : [] }));
  const screen = await show('/advanced/blocks', {
    responses: { 'ownNetwork.blocks': ({ search }) => (search === '' ? page : search === '#123456789012' ? found : []) },
  });
  await screen.check('operator-blocks-in-words');
  await screen.press('Older');
  await screen.window.getByRole('searchbox', { name: /^Search by block/ }).fill('#123456789012');
  await screen.sees('Offer made (2 times) · Failed: Purchase confirmed');
  expect(screen.calls('ownNetwork.blocks').at(-1)).toMatchObject({ before: null, search: '#123456789012' });
  await screen.goTo(`/advanced/blocks/${ids.block}`);
  await screen.goTo('/advanced/blocks');
  await screen.sees('Offer bought, 5 coins');
  await checkAt(screen, 'operator-trade-found', 'Owner 46AF, Buyer B0C1, Boiler temperatures');
  expect(await screen.button('Older').isDisabled()).toBe(true);
  await screen.window.getByRole('searchbox', { name: /^Search by block/ }).fill('Ada');
  await checkAt(screen, 'operator-no-block-found', 'No block found');
});

test('the operator opens a block with the keyboard, reads what its transactions did, and verifies it', async () => {
  const [transaction] = block.transactions as [(typeof block.transactions)[number]];
  const calls = [
    { kind: 'transfer', contract: null, method: null },
    { kind: 'call', contract: 'membership', method: 'change' },
    { kind: 'call', contract: 'misbehaviourRecords', method: 'record' },
  ] as const;
  const transactions = calls.map((call, index) => ({ ...transaction, ...call, hash: `0x${String(index).repeat(64)}` }));
  const screen = await show(`/network/${ids.network}/blocks`, {
    responses: {
      'ownNetwork.block': ({ number }) => (number > block.number ? failure('BLOCK_UNKNOWN') : { ...block, number, transactions }),
    },
  });
  await screen.row(new RegExp(`^${block.number} `), 'Blocks').focus();
  await screen.window.keyboard.press('Enter');
  for (const text of ['Coins sent', 'Validators changed', 'Misbehaviour of a validator recorded']) await screen.sees(text);
  await screen.window.getByRole('button', { name: /^Records of misbehaviour/ }).waitFor();
  await screen.sees('It is final: 3 of 4 groups signed it');
  await screen.sees(/^Validator \d\.\d, Validator \d\.\d$/);
  await screen.press('Check it');
  await expectCalls(screen, 'ownNetwork.checkBlock', { number: block.number }, { number: block.number });
  await screen.sees('6 signatures are valid. Each comes from a different validator of the block’s epoch.');
  await screen.check('operator-block-of-change');
  await screen.goTo(`/network/${ids.network}/blocks/0`);
  await screen.sees('This is the first block');
  await screen.goTo(`/network/${ids.network}/blocks/99999999`);
  await screen.sees('BLOCK_UNKNOWN');
});

test('the operator sees how fast blocks became final, reads the logs, and saves a redacted copy', async () => {
  const path = '/home/ada/network.log';
  const line = { atMs: 1000 * block.atSeconds, service: `pkg-${ids.network}`, text: 'started' };
  const screen = await show(`/network/${ids.network}/pace`, { responses: { 'app.logs': [line], 'ownNetwork.saveLogs': { path } } });
  await screen.window.getByRole('img', { name: /^Final transactions per second over time/ }).waitFor();
  await screen.window.getByRole('img', { name: /^Time until transactions were final/ }).waitFor();
  await screen.goTo(`/network/${ids.network}/services`);
  await screen.window.getByRole('region', { name: 'Lines of the log', exact: true }).getByText('started').waitFor();
  await screen.press('Save redacted');
  await screen.sees(`Saved as ${path}`);
});

test('an operator without a checkpoint sees the steps, and publishes one', async () => {
  const current = recorded('owner', 'ownNetwork.checkpoint', {});
  const summary = say`This network has no checkpoint, so former validators could deceive new members.`;
  const steps = [
    { text: say`Publish the checkpoint.`, isDone: false },
    { text: say`Give only the new network file to new members. Present members receive it automatically.`, isDone: null },
  ];
  const screen = await show('/overview', {
    responses: {
      'ownNetwork.checkpoint': { state: 'missing', checkpoint: null, summary, steps, mayPublish: true },
      'ownNetwork.publishCheckpoint': { isNew: true },
    },
  });
  await checkAt(screen, 'checkpoint-steps', /This network has no checkpoint/);
  await screen.press('Publish checkpoint');
  await expectCalls(screen, 'ownNetwork.publishCheckpoint', { networkId: ids.network });
  await screen.respond({ 'ownNetwork.checkpoint': current });
  expect(await screen.window.getByText(/This network has no checkpoint/).count()).toBe(0);
});
