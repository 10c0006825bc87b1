/** Kills the owner's and the subscriber's `vouchsafe run` at random moments, while a machine writes and its hours are sold. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { startMarket } from '../bench/trade/market.ts';
import { HOUR_MS, hourOfLines, ownerWithSource, running, subscriber, until } from '../kit/feeds/feed-scene.ts';
import { seededRandom } from '../kit/runner/seeded-random.ts';

/** A delivery takes about this long, so kills hit all of its steps. */
const PAUSE_MS_MAX = 6000;
const ROWS = 60;

/** Returns the violations. The machine writes one hour more than the budget pays for. */
export async function crashFeeds(kills: number, seed: string, onNote: (text: string) => void): Promise<string[]> {
  const random = seededRandom(`crash feeds ${seed}`);
  const share = () => (random.bytes(1)[0] as number) / 256;
  const bought = Math.min(16, Math.ceil(kills / 3));
  const firstMs = (Math.floor(Date.now() / HOUR_MS) - bought - 3) * HOUR_MS;
  const hour = (index: number) => hourOfLines(firstMs + index * HOUR_MS, 3600 / ROWS);
  const market = await startMarket(mkdtempSync(join(tmpdir(), 'vouchsafe-crash-feeds-')));
  const { owner, write, addFeed } = await ownerWithSource(market);
  const programs = [await running(owner)];
  try {
    await write(hour(0));
    const { buyer, subscriptionId, rows } = await subscriber(market, await addFeed(firstMs), firstMs, String(bought / 10));
    programs.push(await running(buyer));
    const writing = async () => {
      for (let index = 1; index <= bought + 1; index++) await delay(PAUSE_MS_MAX).then(() => write(hour(index)));
    };
    const killing = async () => {
      for (let kill = 1; kill <= kills; kill++) {
        await delay(share() * PAUSE_MS_MAX);
        const victim = Number(share() < 0.5);
        await programs[victim]?.end('SIGKILL');
        programs[victim] = await running(victim === 0 ? owner : buyer);
        onNote(`feeds: kill ${kill} hit the ${victim === 0 ? 'owner' : 'subscriber'}, after ${rows().length / ROWS} deliveries`);
      }
    };
    await Promise.all([writing(), killing()]);
    const shown = () => buyer.cli('subscription', 'show', subscriptionId);
    await until('the budget is used up', async () => (await shown()).state === 'used-up' && rows().length >= bought * ROWS);
    const { spent, periods } = await shown();
    const paid = (periods as { state: string }[]).filter(({ state }) => state === 'paid').length;
    const feed = await owner.cli('feed', 'show', 'press');
    const source = await owner.cli('source', 'show', 'press');
    const times = new Set(rows().map((row) => row.split(',')[0]));
    const expected: [what: string, found: unknown, wanted: unknown][] = [
      ['the readings in the journal', Math.min(source.readings, 4 * ROWS * (bought + 2)), 4 * ROWS * (bought + 2)],
      ['the paid periods', paid, bought],
      ["the subscriber's spending", spent, String(bought / 10)],
      ["the owner's earnings", feed.earned, String(bought / 10)],
      ["the rows in the subscriber's file", rows().length, bought * ROWS],
      ['the different times in that file', times.size, bought * ROWS],
    ];
    return expected.flatMap(([what, found, wanted]) => (found === wanted ? [] : `${what}: ${found}, and not ${wanted}`));
  } catch (error) {
    for (const program of programs) onNote(program.transcript());
    throw error;
  } finally {
    await Promise.all(programs.map((program) => program.end('SIGTERM')));
    await market.stop();
  }
}
