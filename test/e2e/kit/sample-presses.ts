/** Gives the active owner the feeds of presses, to which a buyer can subscribe. */
import type { Page } from '@playwright/test';
import { templateChoice } from '../../../core/features/feeds/operations/feeds.ts';
import type { Template } from '../../../core/features/feeds/rules/template.ts';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';
import { ask } from './bridge.ts';

const HOUR_MS = 3_600_000;
const STEP_MS = 600_000;
const PRICE = 10n ** 17n;
/** Each press has readings for the two hours from this time on. */
const firstMs = (Math.floor(Date.now() / HOUR_MS) - 2) * HOUR_MS;

function templateWith(unit: string): Template {
  return {
    name: 'Presses',
    columns: [
      { title: 'Oil', unit, kind: 'number' },
      { title: 'Force', unit: 'kN', kind: 'number' },
    ],
    cadence: { periodSeconds: HOUR_MS / 1000, zone: null, every: null },
    // The last reading only closes the second hour. Its own hour has too few rows to be sold.
    promise: { between: [{ title: 'Oil', low: '0', high: '120' }], minRows: 6, coverage: null, maxGapSeconds: null },
    everyReading: false,
    recordWithinSeconds: null,
  };
}

/** Starts the feeds "Press 1", "Press 2" and so on, one for each unit. Returns their links. */
export async function sellPresses(window: Page, units: readonly string[]): Promise<string[]> {
  const [port = 0] = await freePorts(1);
  const source = await ask(window, 'source.add', { name: 'Presses', url: `influx://127.0.0.1:${port}` });
  const lines = Array.from({ length: 13 }, (_, step) => {
    const fields = units.map((_, index) => `oil${index}=${50 + 5 * index + (step % 4)}.5`);
    return `press ${fields.join(',')},force=${100 + step} ${(firstMs + step * STEP_MS) / 1000}`;
  });
  await sendLines({ port, token: source?.token ?? '' }, lines.join('\n'));
  const links: string[] = [];
  for (const [index, unit] of units.entries()) {
    const feed = await ask(window, 'feed.add', {
      ...templateChoice(templateWith(unit)),
      name: `Press ${index + 1}`,
      source: 'Presses',
      columns: [
        { series: `press.oil${index}`, title: 'Oil', unit },
        { series: 'press.force', title: 'Force', unit: 'kN' },
      ],
      price: String(PRICE),
      admits: 'all',
      graceSeconds: 0,
      fromMs: firstMs,
    });
    links.push(feed.link);
  }
  return links;
}

/** Subscribes the active buyer from the first reading on, with a budget for so many periods. */
export function subscribe(window: Page, listing: string, periods: bigint) {
  const limits = { budget: String(periods * PRICE), fromMs: firstMs, untilMs: firstMs + 48 * HOUR_MS };
  return ask(window, 'subscription.add', { listing, price: String(PRICE), ...limits });
}
