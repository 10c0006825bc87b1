/** Measures the viewer on a subscription with hourly periods of 4 series at 1 Hz, after a month and after a year. */
import assert from 'node:assert/strict';
import type { Locator, Page } from '@playwright/test';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { type RunningApp, savePicture } from '../../e2e/kit/app.ts';
import { ask } from '../../e2e/kit/bridge.ts';
import type { Sample } from '../../e2e/kit/sample-trade.ts';
import { HOUR_MS, hourOfLines, until } from '../../kit/feeds/feed-scene.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';
import { addDeliveries, openDelegate } from './deliveries.ts';

const sizes = { month: 730, year: 8760 };
/** Halving a year this often reaches single readings. */
const ZOOMS = 16;
/** After an unlock, the app starts its services and loads Home. */
const SETTLE_MS = 5000;
const VIEWER = 'section[aria-label=Viewer]';

export async function measureViewer(running: RunningApp, sample: Sample, passphrase: string): Promise<void> {
  const { app, window, userData } = running;
  const endHour = Math.floor(Date.now() / HOUR_MS) - 1;
  const id = await subscribe(window, sample, endHour);
  const restartDelegate = async (meanwhile?: () => Promise<void>) => {
    await go(window, '/');
    // The lock screen asks for the passphrase by itself.
    const opened = app.waitForEvent('window', { timeout: 0 });
    await ask(window, 'lock.lock', {});
    await meanwhile?.();
    const typing = opened.then(async (secretWindow) => {
      await secretWindow.locator('input').fill(passphrase);
      await secretWindow.locator('button[type=submit]').click();
    });
    await Promise.all([ask(window, 'lock.unlock', {}), typing]);
    await ask(window, 'subscription.list', {});
    await window.waitForTimeout(SETTLE_MS);
  };
  let filled = 1;
  for (const [name, hours] of Object.entries(sizes)) {
    await restartDelegate(async () => {
      const delegate = await openDelegate(userData, sample.consumer, passphrase);
      await addDeliveries(delegate, endHour - hours, endHour - filled).finally(() => delegate.close());
    });
    const summarisedMs = await summarise(window, id, hours);
    const peaks = await peakMegabytes(running);
    // The window loads the screen's code once, which must not count against the month alone.
    await open(window, id);
    await restartDelegate();
    const beforeOpenMs = await processorMs(running);
    const openMs = await open(window, id);
    const openCpuMs = (await processorMs(running)) - beforeOpenMs;
    await window.getByRole('button', { name: /^Time range/ }).click();
    const zoomsMs = [await timeClick(window.getByRole('menuitem', { name: 'All data' }))];
    await savePicture(app, `bench-viewer-${name}`);
    const beforeZoomsMs = await processorMs(running);
    for (let zoom = 0; zoom < ZOOMS; zoom++) zoomsMs.push(await timeClick(window.getByRole('button', { name: 'Zoom in' })));
    const zoomCpuMs = Math.round(((await processorMs(running)) - beforeZoomsMs) / ZOOMS);
    peaks.push(...(await peakMegabytes(running)));
    const sorted = zoomsMs.toSorted((left, right) => left - right);
    const result = [
      `opens in ${openMs} ms`,
      `a zoom takes ${sorted[ZOOMS / 2]} ms, at most ${sorted.at(-1)} ms`,
      `processor time ${openCpuMs} and ${zoomCpuMs} ms`,
      `largest process ${Math.max(...peaks.map(({ megabytes }) => megabytes))} MB`,
      `summarising ${hours - filled} new periods ${(summarisedMs / 1000).toFixed(1)} s`,
    ].join('; ');
    const large = peaks.filter(({ megabytes }) => megabytes > 250).map(({ kind, megabytes }) => `${kind} ${megabytes}`);
    process.stdout.write(`a ${name}: ${result}\n  zooms in ms: ${zoomsMs.join(' ')}\n  peaks in MB: ${large.join(', ')}\n`);
    filled = hours;
  }
  console.log('Goals for the year: it opens in 2 s, a zoom takes 300 ms, both at most twice as long as for the month; 500 MB a process.');
}

/** Subscribes to a feed that began a year ago, and buys the hour before `endHour`. */
async function subscribe(window: Page, { owner, consumer }: Sample, endHour: number): Promise<string> {
  await ask(window, 'profile.switch', { profileId: owner });
  const [port = 0] = await freePorts(1);
  const source = await ask(window, 'source.add', { name: 'Press', url: `influx://127.0.0.1:${port}` });
  await sendLines({ port, token: source?.token ?? '' }, hourOfLines((endHour - 1) * HOUR_MS, 1));
  const fromMs = (endHour - sizes.year) * HOUR_MS;
  const { link } = await ask(window, 'feed.add', {
    name: 'Press',
    source: 'Press',
    columns: ['temperature', 'pressure', 'flow', 'power'].map((title) => ({ series: `press.${title}`, title })),
    between: [{ title: 'temperature', low: '0', high: '100' }],
    price: '0',
    periodSeconds: HOUR_MS / 1000,
    fromMs,
    graceSeconds: 1,
    checkOnDelivery: true,
    admits: 'all',
  });
  await ask(window, 'profile.switch', { profileId: consumer });
  const added = await ask(window, 'subscription.add', { listing: link, fromMs, untilMs: (endHour + 48) * HOUR_MS });
  assert(added !== null);
  const { subscriptionId } = added;
  await until('a period is paid', async () => {
    await window.waitForTimeout(2000);
    return (await ask(window, 'subscription.get', { subscriptionId })).paid > 0;
  });
  await window.waitForTimeout(SETTLE_MS);
  return subscriptionId;
}

/** A running program does this as the periods arrive. Returns the time that it takes for all at once. */
async function summarise(window: Page, id: string, hours: number): Promise<number> {
  const begun = performance.now();
  const subject = { kind: 'subscription', id } as const;
  for (;;) {
    const { series } = await ask(window, 'viewer.read', { subject, series: ['1', '2', '3', '4'], from: null, to: null, buckets: 1 });
    for (const { statistics } of series) assert.equal(statistics.count, 3600 * hours);
    if (series.length > 0) return performance.now() - begun;
  }
}

const go = (window: Page, route: string) => window.evaluate((hash) => Reflect.set(location, 'hash', hash), route);

async function open(window: Page, id: string): Promise<number> {
  const begun = performance.now();
  await go(window, `/subscriptions/${id}`);
  await window.waitForFunction((viewer) => document.querySelector(`${viewer}[aria-busy=false] canvas`) !== null, VIEWER);
  return Math.round(performance.now() - begun);
}

/** Returns the time from a click until the frame that shows the new readings. */
function timeClick(target: Locator): Promise<number> {
  return target.evaluate(async (element: HTMLElement, viewer) => {
    const begun = performance.now();
    element.click();
    do await new Promise(requestAnimationFrame);
    while (document.querySelector(`${viewer}[aria-busy=true]`) !== null);
    await new Promise(requestAnimationFrame);
    return Math.round(performance.now() - begun);
  }, VIEWER);
}

async function peakMegabytes({ app }: RunningApp) {
  const metrics = await app.evaluate((electron) => electron.app.getAppMetrics());
  return metrics.map(({ name, type, memory }) => ({ kind: name ?? type, megabytes: Math.round((1024 * memory.peakWorkingSetSize) / 1e6) }));
}

/** The processor time of main, the window and the delegates. A busy machine changes it less than the waiting time. */
async function processorMs({ app }: RunningApp): Promise<number> {
  const metrics = await app.evaluate((electron) => electron.app.getAppMetrics());
  const involved = metrics.filter(({ type, name = '' }) => type === 'Browser' || type === 'Tab' || name.includes('delegate'));
  return Math.round(1000 * involved.reduce((sum, { cpu }) => sum + (cpu.cumulativeCPUUsage ?? 0), 0));
}
