/**
 * Tests that an owner can import, encrypt, check and prove data while offline. If a step needs the network, the app shows the step as
 * pending. The app performs the pending steps when the network is back.
 */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { EventOf } from '../../electron/ipc-contract.ts';
import { picture } from './app.ts';
import { ask, until } from './bridge.ts';
import { launchSample, type SampleApp } from './sample-app.ts';
import { buy, importFewRows, offered, record, recorded, requireFewRows } from './small-trade.ts';
import { bilingualPicture } from './window-checks.ts';

describe('with the network stopped', () => {
  let running: SampleApp;
  let networkId: string;
  let requestId: string;
  let ready: string;
  let fresh: string;
  let offerId: string;
  let partOfferId: string;

  beforeAll(async () => {
    running = await launchSample();
    const { window, sample } = running;
    window.setDefaultTimeout(120_000);
    await ask(window, 'profile.switch', { profileId: sample.consumer });
    requestId = await requireFewRows(window);
    await ask(window, 'profile.switch', { profileId: sample.owner });
    ready = await importFewRows(running, 'Recorded rows');
    await record(window, ready);
    // Load the request now, because the offline app shows only the requests that it has already loaded.
    expect((await ask(window, 'requirement.open', {})).items).toHaveLength(1);
    networkId = (await ask(window, 'app.get', {})).networks[0]?.id ?? '';
    await ask(window, 'ownNetwork.stop', { networkId });
  }, 600_000);
  afterAll(() => running.close());

  test('the window shows that it is offline, and local data stays readable', async () => {
    const { window } = running;
    await window.getByRole('banner').getByText('offline', { exact: true }).waitFor();
    expect(await ask(window, 'network.status', {})).toMatchObject({ online: false, pkg: 'unreachable' });
    await window.getByRole('navigation').getByRole('link', { name: 'My data', exact: true }).click();
    await window.getByRole('row', { name: /Recorded rows/ }).waitFor();
    await window.getByText(/Your network is stopped.*You see the state of/).waitFor();
  });

  test('a screen that needs the network says so without an alert', async () => {
    const { window, sample } = running;
    await ask(window, 'profile.switch', { profileId: sample.consumer });
    await window.getByRole('navigation').getByRole('link', { name: 'Catalogue', exact: true }).click();
    await window.getByText('This needs the network').waitFor();
    expect(await window.getByRole('alert').count()).toBe(0);
    await bilingualPicture(running, 'offline-catalogue');
    await ask(window, 'profile.switch', { profileId: sample.owner });
    await window.getByRole('navigation').getByRole('link', { name: 'My data', exact: true }).click();
  });

  test('an owner imports and encrypts a dataset, and the upload waits for the network', async () => {
    const { window } = running;
    fresh = await importFewRows(running, 'Offline rows', 60);
    await window.getByRole('row', { name: /Offline rows/ }).click();
    await window.getByRole('tab', { name: 'Sale' }).click();
    await window.getByRole('button', { name: 'Upload encrypted copy' }).click();
    const waiting = await until(
      'the encryption',
      () => ask(window, 'dataset.get', { datasetId: fresh }),
      ({ state, obstacle }) => state === 'encrypted' && obstacle !== null,
    );
    expect(waiting).toMatchObject({ publishing: true, recordedInBlock: null });
    expect(waiting.ciphertextHash).toMatch(/^0x/);
    expect(['SERVICE_UNREACHABLE', 'CHAIN_UNREACHABLE']).toContain(waiting.obstacle?.code);
    await picture(running.app, 'offline-dataset');
  });

  test('an owner checks a dataset against the request, and makes the proof', async () => {
    const { window } = running;
    expect(await ask(window, 'offer.dryRun', { requestId, datasetId: ready, columns: null })).toMatchObject({ holds: true });
    // The test listens for progress, because a quick proof could begin and end between two polls.
    const provingTasks = await window.evaluateHandle(() => {
      const ids: string[] = [];
      Reflect.get(globalThis, 'vouchsafe').listen((event: string, value: EventOf<'task.progress'>) => {
        if (event === 'task.progress' && value.progress.step === 'prove') ids.push(value.id);
      });
      return ids;
    });
    const offer = await ask(window, 'offer.make', { requestId, datasetId: ready, columns: null });
    offerId = offer.offerId;
    expect(offer).toMatchObject({ workState: 'granted', chainState: 'none' });
    const ids = await provingTasks.jsonValue();
    const kinds = (await ask(window, 'app.tasks', {})).filter(({ id }) => ids.includes(id)).map(({ kind }) => kind);
    expect(kinds, 'it was proved').toContain('offer.make');
  });

  test('pending steps appear in the tasks, in the outbox and on Home', async () => {
    const { window } = running;
    const waiting = await until(
      'the outbox',
      () => ask(window, 'outbox.list', {}),
      (steps) => steps.filter(({ method }) => method === 'waiting-for-network').length === 2,
    );
    // The steps are listed in the order in which they were started.
    expect(waiting.map(({ name }) => name)).toEqual([`dataset-${fresh}`, `offer-${offerId}`]);
    await window.getByRole('button', { name: /tasks|Tasks/ }).click();
    const drawer = window.getByRole('complementary', { name: 'Tasks' });
    await drawer.getByText('Waiting for the network').nth(1).waitFor();
    await drawer.getByText('Record a dataset').first().waitFor();
    await picture(running.app, 'offline-tasks');
    await window.keyboard.press('Escape');
    await window.getByRole('navigation').getByRole('link', { name: 'Home', exact: true }).click();
    await window.getByText('2 steps wait to be sent', { exact: false }).waitFor();
  });

  test('the offer of a part that is not recorded yet waits for the network', async () => {
    const { window } = running;
    const waiting = await ask(window, 'offer.make', { requestId, datasetId: fresh, columns: null, part: {} });
    expect(waiting).toMatchObject({ workState: 'drafted', obstacle: { code: expect.stringMatching(/UNREACHABLE$/) } });
    expect(await ask(window, 'dataset.get', { datasetId: waiting.datasetId })).toMatchObject({ state: 'encrypted' });
    partOfferId = waiting.offerId;
  });

  test('when the network is back, pending steps are sent in order and the trade completes', async () => {
    const { window } = running;
    await window.getByRole('button', { name: 'Start', exact: true }).click();
    await recorded(window, fresh);
    await offered(window, offerId);
    await offered(window, partOfferId);
    await window.getByText('You see the state of').waitFor({ state: 'detached' });
    await until(
      'an empty outbox',
      () => ask(window, 'outbox.list', {}),
      (steps) => steps.length === 0,
    );
    const events = (await ask(window, 'activity.list', { offerId })).items.map(({ event }) => event);
    expect(events).toEqual(['Offered']);
    expect((await ask(window, 'activity.list', { datasetId: fresh })).items).toHaveLength(1);
    await buy(window, running.sample.consumer, offerId);
    const { checks } = await ask(window, 'received.check', { offerId });
    expect(checks.filter(({ holds }) => !holds)).toEqual([]);
  });
});
