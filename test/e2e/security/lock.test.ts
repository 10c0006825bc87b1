/**
 * Interrupts the app's work, first with the lock and then by killing its processes. Both need real proofs, so they share one sample.
 * While the app is locked, the tests check its screen, IPC calls and processes.
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { RequirementDescriptionView } from '../../../core/trade/operations/requests.ts';
import type { ChannelName, RequestOf } from '../../../electron/ipc-contract.ts';
import type { ServiceKind } from '../../../electron/views.ts';
import { sharePlan } from '../../kit/feeds/share-plan.ts';
import { launch, picture } from '../kit/app.ts';
import { killService, pidsOf } from '../kit/app-processes.ts';
import { ask, until } from '../kit/bridge.ts';
import { continueWith, running, steps } from '../kit/journey.ts';
import { sampleOf } from '../kit/sample-trade.ts';
import { answered, choosePassphrase, secretPage, typePassphrase } from '../kit/secret-page.ts';
import { buy, importFewRows, offered, record, requireFewRows } from '../kit/small-trade.ts';
import { passphrase } from './passphrase.ts';

const id = `0x${'11'.repeat(32)}`;
/** The kinds of processes that hold a user's keys or data. */
const personal: readonly ServiceKind[] = ['vault', 'delegate', 'operator', 'data', 'prover'];
/** Names that are visible only while the app is unlocked. */
const names = ['Ada', 'Carl', 'Machine temperature', 'Sample network', 'few-rows.csv', 'Secret rows'];

let consumer: string;
let owner: string;

beforeAll(async () => {
  // A quick proof could end before a test has seen it.
  continueWith(await launch({ realProofs: true }), 120_000);
  const { app, window } = running;
  await window.getByRole('button', { name: /^Try with sample data/ }).click();
  await window.getByText('The keychain and a passphrase').click();
  await window.getByRole('button', { name: 'Choose a passphrase' }).click();
  expect(await choosePassphrase(app, passphrase)).toContain('to unlock Vouchsafe');
  await window.getByRole('button', { name: 'Set it up' }).click();
  await window.getByRole('heading', { name: 'Hello, Ada' }).waitFor({ timeout: 250_000 });
  ({ owner, consumer } = sampleOf(await ask(window, 'app.get', {})));
});
afterAll(() => running.close());

describe('the lock', () => {
  let requestId: string;

  const lockedScreen = () => running.window.getByRole('heading', { name: 'Vouchsafe is locked' });
  /** Waits until the app is locked and all processes with user data have exited. */
  async function locked(): Promise<void> {
    await lockedScreen().waitFor({ timeout: 120_000 });
    await until(
      'the end of the processes that hold keys',
      async () => (await Promise.all(personal.map((kind) => pidsOf(running.app, kind)))).flat(),
      (pids) => pids.length === 0,
      120_000,
    );
  }
  async function unlock(): Promise<void> {
    const { app, window } = running;
    await window.getByRole('button', { name: 'Unlock' }).click();
    const page = await secretPage(app);
    await answered(page, () => typePassphrase(page, passphrase));
    await lockedScreen().waitFor({ state: 'detached' });
    await window.getByRole('navigation').first().waitFor();
  }

  test('the lock button locks the app, and the locked app hides user data and refuses IPC calls', async () => {
    const { app, window } = running;
    await window.getByRole('navigation').getByRole('link', { name: 'My data', exact: true }).click();
    await window.getByRole('row', { name: /Machine temperature/ }).waitFor();
    await window.getByRole('button', { name: 'Lock now' }).click();
    await locked();
    await picture(app, 'locked');
    const text = await window.evaluate(() => `${document.title} ${document.body.textContent}`);
    expect(names.filter((name) => text.includes(name))).toEqual([]);

    for (const [channel, request] of Object.entries(requests)) {
      const response = ask(window, channel as ChannelName, request as never);
      await expect(response, channel).rejects.toThrow('LOCKED');
    }
    // Check that the refused calls did not start a process.
    await locked();
    const rest = [
      await ask(window, 'app.tasks', {}),
      await ask(window, 'app.logs', { service: null }),
      await ask(window, 'app.services', {}),
    ];
    expect(names.filter((name) => JSON.stringify(rest).includes(name))).toEqual([]);
  });

  test('the local network keeps running while the app is locked, and a crashed service restarts after the unlock', async () => {
    const { app, window } = running;
    const networks = await ask(window, 'app.get', {});
    expect(networks.networks).toMatchObject([{ state: 'running' }]);
    expect(await blockNumber(running.userData)).toBeGreaterThan(0);
    await killService(app, 'pkg');
    const failing = await until(
      'the state of the PKG',
      () => ask(window, 'app.services', {}),
      (services) => services.some(({ kind, state }) => kind === 'pkg' && state === 'failing'),
      30_000,
    );
    expect(failing.find(({ kind }) => kind === 'pkg')?.error?.code).toBe('LOCKED');
    expect(await blockNumber(running.userData)).toBeGreaterThan(0);
  });

  test('each wrong passphrase shows an error, and the correct passphrase still unlocks', async () => {
    const { app, window } = running;
    await window.getByRole('button', { name: 'Unlock' }).click();
    const page = await secretPage(app);
    for (const [wrong, words] of [
      ['wrong horse battery', 'This is not the passphrase.'],
      ['Correct horse battery', 'Check capital letters'],
      ['correct horse', 'try again'],
      ['correct horse batter', 'increases the waiting time'],
    ] as const) {
      await typePassphrase(page, wrong);
      const problem = page.getByRole('alert').filter({ hasText: words });
      await problem.waitFor();
      expect(await problem.textContent(), 'what was typed is not repeated').not.toContain(wrong);
    }
    await picture(app, 'unlock-wrong');
    expect(await lockedScreen().isVisible()).toBe(true);
    await answered(page, () => typePassphrase(page, passphrase));
    // After the unlock, the app shows the previous screen again, with its content.
    await window.getByRole('row', { name: /Machine temperature/ }).waitFor();
    await until(
      'the PKG',
      () => ask(window, 'app.services', {}),
      (services) => services.every(({ state }) => state === 'running'),
      60_000,
    );
  });

  test('the tray menu locks the app', async () => {
    await pressInTray('Lock now');
    await locked();
    await unlock();
  });

  test.each(['suspend', 'lock-screen'] as const)(
    'the system’s %s event locks the app, even while the passphrase window is open',
    async (event) => {
      const { app, window } = running;
      await window.evaluate(() => {
        location.hash = '/settings';
      });
      const change = ask(window, 'lock.changePassphrase', {});
      const question = await secretPage(app);
      const closed = question.waitForEvent('close');
      await app.evaluate(({ powerMonitor }, name) => powerMonitor.emit(name), event);
      await closed;
      expect(await change).toEqual({ changed: false });
      await locked();
      await unlock();
    },
  );

  test('the app locks after the configured idle time', async () => {
    const { window } = running;
    // The tests run on a virtual desktop that gets no input. So the system really is idle, and the app locks itself.
    await ask(window, 'app.settings', { autoLockMinutes: 1 });
    await locked();
    await ask(window, 'app.settings', { autoLockMinutes: 0 });
    await unlock();
  });

  test('locking interrupts a proof, unlocking resumes it, and the trade completes', async () => {
    const { window } = running;
    await ask(window, 'profile.switch', { profileId: consumer });
    requestId = await requireFewRows(window);
    await ask(window, 'profile.switch', { profileId: owner });
    const datasetId = await importFewRows(running, 'Secret rows');
    await record(window, datasetId);
    const interrupted = ask(window, 'offer.make', { requestId, datasetId, columns: null }).then(
      () => 'made',
      () => 'interrupted',
    );
    await until(
      'the proof',
      () => ask(window, 'app.tasks', {}),
      (tasks) => tasks.some(({ kind, progress }) => kind === 'offer.make' && progress?.step === 'prove'),
    );
    await window.getByRole('button', { name: 'Lock now' }).click();
    await locked();
    expect(await interrupted).toBe('interrupted');
    expect(await ask(window, 'app.tasks', {})).toEqual([]);
    await unlock();
    const [offer] = await until(
      'the offer',
      async () => (await ask(window, 'offer.list', {})).items,
      (offers) => offers.length === 1,
    );
    const offerId = offer?.offerId ?? '';
    await offered(window, offerId);
    await buy(window, consumer, offerId);
    // The interrupted task must not stay listed as running.
    await until(
      'the end of every task',
      () => ask(window, 'app.tasks', {}),
      (tasks) => tasks.every(({ endedAtMs }) => endedAtMs !== null),
    );
  });

  test('the app keeps proving readings while it is locked, and the processes with user data exit after the last proof', async () => {
    const { app, window, userData } = running;
    await ask(window, 'profile.switch', { profileId: owner });
    const datasetId = await importFewRows(running, 'Many rows', 20_000);
    const offering = ask(window, 'offer.make', { requestId, datasetId, columns: null }).then(
      () => 'made',
      () => 'interrupted',
    );
    const folder = join(userData, 'profiles', owner, 'datasets', datasetId.slice(2), 'readings');
    const proofs = () => (existsSync(folder) ? readdirSync(folder).filter((name) => name.endsWith('.json')).length : 0);
    await until(
      'the first proof',
      async () => proofs(),
      (count) => count > 0,
    );
    await window.getByRole('button', { name: 'Lock now' }).click();
    expect(await offering).toBe('interrupted');
    await until(
      'the end of the vaults',
      () => pidsOf(app, 'vault'),
      (pids) => pids.length === 0,
    );
    await locked();
    // The requested column has seven segments, with one proof each. The request has no condition on the time column.
    expect(proofs()).toBe(7);
    await unlock();
    await offered(window, (await ask(window, 'offer.list', { datasetId })).items[0]?.offerId ?? '');
  });

  /** Calls the handler of a tray menu item directly, because a test cannot click the system's tray. */
  async function pressInTray(label: string): Promise<void> {
    const { app, window } = running;
    await app.evaluate(({ Menu }) => {
      const build = Menu.buildFromTemplate;
      Menu.buildFromTemplate = (template) => {
        const menu = build.call(Menu, template);
        Reflect.set(globalThis, 'trayMenu', menu);
        return menu;
      };
    });
    // Changing any setting rebuilds the tray menu.
    await ask(window, 'app.settings', { theme: 'light' });
    await app.evaluate((_, text) => {
      const menu = Reflect.get(globalThis, 'trayMenu') as Electron.Menu;
      const item = menu.items.find((each) => each.label === text);
      if (item?.enabled !== true) throw new Error(`the tray has no ${text} to press`);
      item.click();
    }, label);
  }
});

steps('kill -9', () => import('./kills.steps.ts'));

/** Returns the local network's newest block number, over JSON-RPC. */
async function blockNumber(userData: string): Promise<number> {
  const folder = join(userData, 'networks');
  const [network] = readdirSync(folder);
  const file = join(folder, network as string, 'network.json');
  expect(existsSync(file)).toBe(true);
  const [url] = /http:\/\/127\.0\.0\.1:\d+/.exec(readFileSync(file, 'utf8')) ?? [];
  const response = await fetch(url as string, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'eth_blockNumber', params: [] }),
  });
  return Number(((await response.json()) as { result: string }).result);
}

const offerId = '1';
const networkId = 'network1';
const file = 'token001';
const name = 'Oven';
const approval = { buyer: `0x${'11'.repeat(20)}`, approved: true };
const feed: RequestOf<'feed.add'> = {
  name,
  source: name,
  price: '1',
  columns: [{ series: 'a' }],
  periodSeconds: 900,
  between: [],
  checkOnDelivery: true,
  admits: 'all',
};
const words: RequirementDescriptionView = { version: 2, slots: [{ asks: 'a', kind: 'text', claims: [] }], keywords: [] };

/** One request for each IPC channel that involves user data. The app must refuse all of them while it is locked. */
const requests: { readonly [Name in Exclude<ChannelName, `app.${string}` | `lock.${string}` | 'file.dropped'>]: RequestOf<Name> } = {
  'profile.create': { name: 'Eve', realName: 'Eve', contact: 'e', roles: ['owner'], network: { own: networkId }, restore: false },
  'profile.restore': { file },
  'profile.addRole': { role: 'consumer' },
  'profile.addGateway': { name: 'press', workingBalance: '1' },
  'profile.replaceDelegate': {},
  'profile.switch': { profileId: 'profile1' },
  'profile.rename': { profileId: 'profile1', name: 'Eve' },
  'profile.showPhrase': {},
  'profile.rehearsePhrase': {},
  'profile.createStandalone': { name: 'Eve' },
  'profile.trySample': {},
  'profile.addSampleFleet': {},
  'profile.startSampleMachine': {},
  'backup.save': {},
  'backup.restore': { file },
  'ownNetwork.saveBackup': { networkId },
  'ownNetwork.schedule': { networkId },
  'ownNetwork.setSchedule': { networkId, everyHours: 24, keep: 7, newFolder: false },
  'ownNetwork.endSchedule': { networkId },
  'ownNetwork.lastDay': { networkId },
  'ownNetwork.memberUsage': { networkId },
  'ownNetwork.freeStorage': { networkId },
  'ownNetwork.setQuotas': { networkId, nodes: [1], quotas: {} },
  'file.choose': { kind: 'data' },
  'file.saveStatement': { format: 'csv', statement: { language: 'en', title: 'May', notes: [], columns: [], rows: [], total: null } },
  'file.sample': {},
  'clock.show': {},
  'clock.confirm': {},
  'draft.list': { profileId: null },
  'draft.save': { profileId: null, key: 'a', text: null },
  'file.watched': { name: 'a.csv' },
  'file.readNetwork': { file },
  'file.testNetwork': { file },
  'file.readTemplate': { file },
  'file.readInvitees': { file },
  'file.readValidator': { file },
  'file.inspect': { file },
  'file.lines': { file, answers: {} },
  'dataset.list': {},
  'dataset.summary': {},
  'dataset.get': { datasetId: id },
  'dataset.copyWithUnits': { datasetId: id, requestId: id },
  'dataset.cut': { datasetId: id, cut: {} },
  'dataset.contents': { datasetId: id, cut: {} },
  'dataset.import': { file, name: 'x', columns: null, pseudonymIndex: 0 },
  'dataset.previewUpdate': { file, columns: null, update: { datasetId: id, mode: 'add' } },
  'dataset.importSettings': { datasetId: id },
  'dataset.similar': { file },
  'preset.list': {},
  'preset.save': { name: 'x' },
  'preset.load': { file },
  'preset.remove': { name: 'x' },
  'watch.get': {},
  'watch.begin': {},
  'watch.change': { quietSeconds: 60 },
  'watch.end': {},
  'dataset.publish': { datasetId: id },
  'dataset.pause': { datasetId: id },
  'dataset.confirm-units': { datasetId: id },
  'dataset.removedReadings': { datasetId: id },
  'dataset.confirm-gaps': { datasetId: id },
  'dataset.save': { datasetId: id },
  'dataset.rename': { datasetId: id, name: 'Oven' },
  'dataset.tag': { datasetIds: [id], add: ['Oven'] },
  'dataset.tags': {},
  'dataset.historyTrades': { datasetIds: [id] },
  'dataset.archive': { datasetId: id, archived: true },
  'dataset.delete': { datasetId: id },
  'deletion.plan': { datasetId: id },
  'dataset.holders': { datasetId: id },
  'dataset.trades': { datasetIds: [id] },
  'deletion.list': {},
  'received.delete': { offerId },
  'viewer.describe': { subject: { kind: 'dataset', id } },
  'viewer.read': { subject: { kind: 'source', id: name }, series: [], from: null, to: null, buckets: 100 },
  'viewer.rows': { subject: { kind: 'subscription', id }, from: null, to: null, offset: 0, count: 10 },
  'viewer.periods': { subject: { kind: 'feed', id: name }, from: null, to: null },
  'viewer.period': { subject: { kind: 'feed', id: name }, atMs: 0 },
  'viewer.export': { subject: { kind: 'dataset', id }, from: null, to: null, format: 'csv' },
  'requirement.open': {},
  'requirement.matches': { requestId: id },
  'requirement.wanted': { datasetIds: [id] },
  'requirement.mine': {},
  'requirement.get': { requestId: id },
  'requirement.check': { words },
  'requirement.publish': { words, price: '10', days: 1, exclusiveDays: 0, pseudonymIndex: 0 },
  'requirement.continue': { requestId: id },
  'requirement.discard': { requestId: id },
  'requirement.close': { requestId: id },
  'requirement.reclaim': { requestId: id },
  'requirement.offers': { requestId: id },
  'offer.dryRun': { requestId: id, datasetId: id, columns: null },
  'offer.contents': { requestId: id, datasetId: id, columns: null },
  'offer.make': { requestId: id, datasetId: id, columns: null },
  'offer.continue': { offerId },
  'offer.preview': { offerId },
  'offer.planPreview': { datasetId: id, cut: {}, level: 'chart' },
  'offer.updatesNeeded': {},
  'offer.list': {},
  'offer.payments': {},
  'offer.earnings': { side: 'owner' },
  'offer.get': { offerId },
  'offer.step': { offerId, step: 'revoke' },
  'purchase.fetch': { offerId },
  'purchase.accept': { offerId },
  'purchase.receive': { offerId },
  'purchase.confirm': { offerId },
  'catalogue.list': {},
  'catalogue.own': { datasetId: id },
  'catalogue.proposal': { datasetId: id },
  'catalogue.add': { datasetId: id, title: 'Pump', keywords: [] },
  'catalogue.remove': { datasetId: id },
  'terms.attached': { datasetId: id },
  'terms.attach': { datasetId: id, text: null },
  'terms.text': { hash: id },
  'market.requests': {},
  'market.prices': { words },
  'market.pastTrades': { owner: `0x${'11'.repeat(20)}` },
  'market.stated': { offerId: '1' },
  'market.origin': { offerId: '1' },
  'file.savePicture': { name: 'Press', png: 'iVBORw0KGgo=' },
  'file.show': { path: '/saved.csv' },
  'file.try': { file, words },
  'received.list': {},
  'received.check': { offerId },
  'protection.get': { offerId },
  'protection.check': { offerId },
  'protection.block': { number: 1 },
  'evidence.plan': { offerId },
  'evidence.save': { offerId, withData: true },
  'evidence.verify': { file, network: file },
  'evidence.export': { file, network: file, format: 'csv' },
  'received.save': { offerId },
  'requirement.export': { requestId: id, format: 'csv' },
  'received.export': { offerId, format: 'csv' },
  'activity.list': {},
  'activity.export': {},
  'listing.search': {},
  'listing.get': { listing: id },
  'listing.preview': { listing: id },
  'listing.thumbnail': { listingId: id, version: 1 },
  'listing.trackRecord': { listing: id },
  'listing.suggest': { datasetId: id },
  'listing.add': { datasetId: id, keywords: [], price: '1', admits: 'all', checkOnDelivery: true },
  'listing.end': { listingId: id },
  'listing.mine': {},
  'share.plan': { datasetId: id },
  'share.add': { datasetId: id, with: name },
  'share.save': { shareId: name },
  'share.list': {},
  'share.confirm': { shareId: name, again: true },
  'share.end': { shareId: name },
  'invitation.list': {},
  'invitation.consent': { shareId: name },
  'invitation.remove': { shareId: name },
  'link.openFile': { file },
  'link.networkFile': { id: file },
  'link.accept': { id: file, profileId: 'profile1' },
  'link.compareCode': { id: file, code: '0000' },
  'link.supply': { id: file, profileId: 'profile1' },
  'link.admit': { id: file },
  'link.handOver': {},
  'link.saveForGateway': { supply: name, delegate: approval.buyer },
  'listing.approve': { listingId: id, ...approval },
  'listing.deposits': {},
  'listing.limitDeposits': { limit: '1' },
  'order.place': { listing: id, pseudonymIndex: 0, waitSeconds: 0 },
  'order.list': {},
  'order.cancel': { requestId: id },
  'delegate.deliveries': { number: 0 },
  'delegate.list': {},
  'delegate.change': { number: 0, workingBalance: '1' },
  'delegate.end': { number: 0 },
  'source.add': { name, url: null },
  'source.connect': { to: { source: name }, access: {} },
  'source.browse': { connectionId: 'abcdefgh', parent: null },
  'source.watch': { connectionId: 'abcdefgh', ids: [] },
  'source.disconnect': { connectionId: 'abcdefgh' },
  'source.change': { name },
  'source.answer': { name, answer: 'keep' },
  'source.resetSeries': { name, series: 'a' },
  'source.continueSeries': { name, series: 'a', from: null },
  'source.preview': { connectionId: 'abcdefgh', id: 'a', rules: [] },
  'source.certificate': {},
  'health.list': {},
  'health.webhook': {},
  'health.changeWebhook': { action: 'test' },
  'source.list': {},
  'source.get': { name },
  'source.renewToken': { name },
  'source.series': { name },
  'source.remove': { name },
  'source.import': { name, fromMs: 0, toMs: 1, pseudonymIndex: 0 },
  'feed.plan': feed,
  'feed.add': feed,
  'feed.change': { name },
  'feed.list': {},
  'feed.get': { name },
  'feed.periods': { name },
  'feed.pause': { name },
  'feed.resume': { name },
  'feed.end': { name },
  'feed.approve': { name, ...approval },
  'subscription.add': { listing: id, untilMs: 0 },
  'subscription.list': {},
  'subscription.get': { subscriptionId: id },
  'subscription.periods': { subscriptionId: id },
  'subscription.change': { subscriptionId: id },
  'subscription.into': { subscriptionId: id, into: 'csv' },
  'subscription.resume': { subscriptionId: id },
  'subscription.stop': { subscriptionId: id },
  'subscription.accept': { subscriptionId: id, version: 2, price: '1' },
  'subscription.export': { subscriptionId: id, format: 'csv' },
  'subscription.found': {},
  'fleet.create': { name, like: id, into: 'table' },
  'fleet.list': {},
  'fleet.get': { name },
  'fleet.saveTemplate': { name },
  'fleet.check': { name, machine: name, listing: id },
  'fleet.add': { name, machine: name, listing: id },
  'fleet.remove': { name, machine: name },
  'fleet.into': { name, into: 'table' },
  'fleet.export': { name, format: 'csv' },
  'fleet.dissolve': { name },
  'fleet.limits': { name, changes: [] },
  'fleet.describe': { name, machine: name },
  'alarm.list': {},
  'alarm.acknowledge': {},
  'health.webhookValues': { withValues: false },
  'customer.invite': { name, customer: name },
  'customer.inviteAll': { name, customers: [name], admits: false },
  'customer.list': { name },
  'customer.refresh': { name },
  'customer.withdraw': { name, customer: name },
  'customer.readmit': { name, customer: name, machine: name },
  'supply.list': {},
  'supply.sent': { supply: name },
  'supply.export': { supply: name, format: 'csv' },
  'supply.refresh': {},
  'supply.suggest': { supply: name, machine: name, source: name },
  'supply.plan': { supply: name, machine: name, source: name, columns: [] },
  'supply.add': { supply: name, machine: name, source: name, columns: [] },
  'supply.allowRecords': { supply: name },
  'supply.pause': { supply: name },
  'supply.resume': { supply: name, withPaused: false },
  'supply.end': { supply: name },
  'supply.answer': { supply: name, machine: name, columns: [{ title: name, series: null }] },
  'supply.planCorrection': { supply: name, machine: name, columns: [{ title: name, series: null }] },
  'supply.correct': { supply: name, machine: name, columns: [{ title: name, series: null }] },
  'supply.revise': { supply: name, isOn: true },
  'supply.status': { supply: name, isOn: true },
  'supply.confirm': { supply: name },
  'link.checkMachine': { name, machine: name, file },
  'link.addMachine': { name, machine: name, file },
  'person.list': {},
  'person.names': {},
  'person.me': {},
  'person.usesCoins': {},
  'person.confirmed': {},
  'person.name': { address: `0x${'11'.repeat(20)}`, name: 'Eve' },
  'outbox.list': {},
  'queue.list': {},
  'queue.cancel': { id: name },
  'queue.listing': { datasetId: id, keywords: [], price: '1', admits: 'all', checkOnDelivery: true, replaces: null },
  'queue.share': { datasetId: id, with: name, admits: false, plan: sharePlan },
  'identity.get': {},
  'identity.apply': { realName: 'Eve', contact: 'e', roles: ['owner'] },
  'identity.enrol': { count: 1 },
  'identity.renew': {},
  'naming.list': {},
  'naming.plan': { name: 'Metering Ltd', pseudonyms: [0], delegates: [] },
  'naming.request': { name: 'Metering Ltd', pseudonyms: [0], delegates: [] },
  'identity.withdraw': { pseudonymIndex: 0, to: `0x${'11'.repeat(20)}` },
  'network.status': {},
  'network.verification': {},
  'network.addressesToAllow': {},
  'network.allowAddresses': { addresses: [] },
  'network.useFile': { file },
  'reconciliation.get': {},
  'reconciliation.accept': { code: '0000' },
  'reconciliation.useFile': { file },
  'reconciliation.dismiss': {},
  'network.resetAnchor': { dropCheckpoint: false },
  'network.freshness': {},
  'network.file': {},
  'share.networkCodes': { shareId: '0x0000000000000000' },
  'ownNetwork.host': { name: 'x', port: 0 },
  'ownNetwork.create': { name: 'x', proxies: 1, threshold: 1 },
  'ownNetwork.start': { networkId },
  'ownNetwork.stop': { networkId },
  'ownNetwork.remove': { networkId },
  'ownNetwork.saveFile': { networkId },
  'ownNetwork.startGroup': { networkId, group: 0 },
  'ownNetwork.stopGroup': { networkId, group: 0 },
  'ownNetwork.validators': { networkId },
  'ownNetwork.checkpoint': { networkId },
  'ownNetwork.qualityKey': { networkId },
  'ownNetwork.addQualityKey': { networkId },
  'ownNetwork.renewCertificates': { networkId },
  'ownNetwork.publishCheckpoint': { networkId },
  'ownNetwork.changeValidators': { networkId, change: { kind: 'remove', key: id } },
  'ownNetwork.misbehaviour': { networkId },
  'ownNetwork.pace': { networkId, minutes: 10 },
  'ownNetwork.saveLogs': { networkId },
  'ownNetwork.blocks': { networkId, before: null },
  'ownNetwork.block': { networkId, number: 1 },
  'ownNetwork.checkBlock': { networkId, number: 1 },
  'ownNetwork.applications': { networkId },
  'ownNetwork.invite': { networkId, invitee: 'Acme' },
  'ownNetwork.admissions': { networkId },
  'ownNetwork.admitsWithCoins': { networkId },
  'ownNetwork.withdrawAdmission': { networkId, admissionId: `0x${'11'.repeat(8)}` },
  'ownNetwork.invitedMembers': { networkId, admissionId: null, bound: null },
  'ownNetwork.pseudonymLimit': { networkId, applicationId: `0x${'11'.repeat(16)}` },
  'ownNetwork.setPseudonymLimit': { networkId, applicationId: `0x${'11'.repeat(16)}`, pseudonymsMax: 16 },
  'ownNetwork.decideRole': { networkId, applicationId: `0x${'11'.repeat(16)}`, role: 'owner', outcome: 'approve', reason: '' },
  'ownNetwork.decideName': { networkId, applicationId: `0x${'11'.repeat(16)}`, name: 'Metering Ltd', outcome: 'confirm', reason: '' },
  'ownNetwork.decide': { networkId, applicationId: `0x${'11'.repeat(16)}`, outcome: 'approve', reason: '' },
  'ownNetwork.revokePseudonym': { networkId, address: `0x${'11'.repeat(20)}` },
  'ownNetwork.fund': { networkId, address: `0x${'11'.repeat(20)}`, amount: '1' },
  'ownNetwork.file': { networkId },
  'ownNetwork.settlement': { networkId },
  'ownNetwork.statement': { networkId, month: '2026-03' },
  'ownNetwork.letterhead': { networkId },
  'ownNetwork.setLetterhead': { networkId },
  'ownNetwork.rates': { networkId },
  'ownNetwork.changeRate': { networkId, change: { from: '2026-03-01', to: null } },
  'statement.rates': {},
  'statement.worth': { wei: '0', side: 'owner' },
  'statement.list': {},
  'statement.get': { month: '2026-03' },
  'ownNetwork.markPaid': { networkId, month: '2026-03', applicationId: `0x${'11'.repeat(16)}`, outside: null },
  'ownNetwork.proxies': { networkId },
  'network.dismissWarning': { company: 'Birch' },
  'network.checkKeys': {},
  'network.keysProgress': {},
  'fees.get': {},
  'fees.setLimit': { limit: '1' },
  'ceremony.get': {},
  'ceremony.contribute': { name: 'Ada' },
  'ownNetwork.createAuthority': { name: 'Birch', host: 'localhost', port: 0 },
  'ownNetwork.createNode': { name: 'Birch', host: 'localhost', port: 0, validatorPort: 0 },
  'ownNetwork.becomeNode': { networkId, port: 0, validatorPort: 0 },
  'ownNetwork.found': { networkId, name: 'x', addresses: ['x'] },
  'ownNetwork.changeNodes': { networkId, add: [], remove: [], locksOutOlderMembers: false },
  'ownNetwork.move': { networkId, host: 'localhost', port: 0, validatorPort: 0, locksOutOlderMembers: false },
  'ownNetwork.health': { networkId },
  'ownNetwork.webhook': { networkId },
  'ownNetwork.changeWebhook': { networkId, action: 'test' },
  'ownNetwork.status': { networkId },
  'ownNetwork.address': { networkId },
  'ownNetwork.authorities': { networkId },
  'ownNetwork.companies': { networkId, addresses: [] },
  'ownNetwork.changeAuthorities': { networkId, change: { add: [], remove: [], renew: true } },
  'ownNetwork.setNode': { networkId, url: null },
  'ownNetwork.proposals': { networkId },
  'ownNetwork.decideProposal': { networkId, id: `0x${'11'.repeat(32)}`, outcome: 'approved' },
  'ownNetwork.ceremony': { networkId },
  'ownNetwork.plannedCeremony': { networkId },
  'ownNetwork.proposeCeremony': { networkId, again: true },
  'ownNetwork.giveUpCeremony': { networkId },
  'ownNetwork.beginCeremony': { networkId },
  'ownNetwork.finishCeremony': { networkId },
  'ownNetwork.cancelCeremony': { networkId },
  'validator.list': {},
  'validator.join': { network: { own: networkId }, host: '127.0.0.1' },
  'validator.follow': { validatorId: 'validator1', height: 1 },
  'validator.start': { validatorId: 'validator1' },
  'validator.stop': { validatorId: 'validator1' },
  'validator.remove': { validatorId: 'validator1' },
  'validator.saveFile': { validatorId: 'validator1' },
};
