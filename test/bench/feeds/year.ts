/**
 * Plays many hours of a feed with one subscriber, by moving the clock. Members and services run in this process, with cheap proofs.
 * The feed's retention is a quarter of the played time, as 90 days are of a year.
 */
import assert from 'node:assert/strict';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { english } from '../../../core/base/sentence.ts';
import { movableClock } from '../../kit/shifted-clock.ts';
import { figure } from '../figures.ts';
import { installTrapdoorKeys, proveByTrapdoor } from '../trapdoor.ts';

await installTrapdoorKeys();
const { releaseGarbage } = await import('../../../core/adapters/system/small-heap.ts');
const { openProgram } = await import('../../../core/services/member/program.ts');
const { HOUR_MS, hourOfLines, until } = await import('../../kit/feed-scene.ts');
const { freePortsInARow } = await import('../../kit/story-network.ts');
const { startTradeNetwork } = await import('../../kit/trade-network.ts');

const periods = Number(process.argv[2]);
const compared = Math.min(100, Math.floor(periods / 4));
const keepDays = Math.ceil(periods / 4 / 24);
/** The clock moves in steps of this many hours. Each step is a batch of deliveries. */
const STEP = 5;
let measuring = 0;
const scene = await startTradeNetwork();
const moveClock = movableClock(join(scene.folder, 'clock'));
const [owner, buyer] = await Promise.all(
  [scene.owner, scene.buyer].map(async (participant) => {
    participant.prover.prove = proveByTrapdoor;
    const program = await openProgram(participant, { tell: () => undefined, log: console.error, translate: english });
    await program.begin();
    return program;
  }),
);
assert(owner !== undefined && buyer !== undefined);
try {
  const port = await freePortsInARow(1);
  const { token } = await owner.call('source.add', { name: 'press', url: `influx://127.0.0.1:${port}`, keepDays });
  const firstMs = (Math.floor(Date.now() / HOUR_MS) - 1) * HOUR_MS;
  const write = (hour: number) =>
    until('the source takes the readings', async () => {
      const sent = { method: 'POST', headers: { authorization: `Token ${token}` }, body: hourOfLines(firstMs + hour * HOUR_MS, 60) };
      return (await fetch(`http://127.0.0.1:${port}/api/v2/write?precision=s`, sent).catch(() => undefined))?.status === 204; // it is starting
    });
  await write(0);
  const { link } = await owner.call('feed.add', {
    ...{ name: 'press', source: 'press', columns: [{ series: 'press.temperature' }, { series: 'press.flow' }], between: [] },
    ...{ periodSeconds: 3600, fromMs: firstMs, graceSeconds: 0, waitSeconds: 0, keepDays },
    ...{ price: String(10n ** 15n), checkOnDelivery: true, admits: 'all', pseudonymIndex: 0 },
  });
  const untilMs = firstMs + (periods + 48) * HOUR_MS;
  const asked = { listing: link, budget: String(10n ** 19n), fromMs: firstMs, untilMs, pseudonymIndex: 0 };
  const { subscriptionId } = await buyer.call('subscription.add', { ...asked, path: join(scene.folder, 'table') });
  const marks = [{ paid: 0, ...usage() }];
  for (let paid = 1 + STEP; paid <= periods; paid += STEP) {
    moveClock(STEP * HOUR_MS);
    await scene.wait(STEP * 3600);
    for (let hour = paid - STEP; hour < paid; hour++) await write(hour);
    // The whole view of a subscription is too dear to be asked for ten times a second.
    await until(`${paid} periods are paid`, async () => {
      const { total } = await buyer.call('subscription.periods', { subscriptionId, limit: 0 });
      const { items } = await buyer.call('subscription.periods', { subscriptionId, offset: Math.max(0, total - paid), limit: 1 });
      return total >= paid && items[0]?.state === 'paid';
    });
    marks.push({ paid, ...usage() });
    console.log(marks.at(-1));
  }
  assert.equal((await buyer.call('subscription.get', { subscriptionId })).paid, marks.at(-1)?.paid);
  const steps = Math.floor(compared / STEP);
  const mark = (place: number) => marks.at(place) as (typeof marks)[number];
  const ratio = (mark(-1).seconds - mark(-1 - steps).seconds) / (mark(1 + steps).seconds - mark(1).seconds);
  const [half, last] = [mark(marks.length >> 1), mark(-1)];
  const text = `${ratio.toFixed(2)} times; halfway and at the end: heap ${half.heap} and ${last.heap} MB, owner's documents ${half.files} and ${last.files}`;
  figure(`${last.paid} hourly deliveries, the last ${steps * STEP} over the first`, text);
  console.log(`${text}. Goal: 1.2 times, flat, bounded`);
} finally {
  await Promise.all([owner.close(), buyer.close()]);
  await scene.end();
}

/** The processor time leaves out the measuring itself. */
function usage() {
  const before = process.cpuUsage();
  releaseGarbage();
  const home = join(scene.folder, 'owner');
  const files = readdirSync(home, { recursive: true }).filter((name) =>
    statSync(join(home, String(name)), { throwIfNoEntry: false })?.isFile(),
  );
  const own = process.cpuUsage(before);
  const seconds = (before.user + before.system - measuring) / 1e6;
  measuring += own.user + own.system;
  return { seconds, heap: Math.round(process.memoryUsage().heapUsed / 1e5) / 10, files: files.length };
}
