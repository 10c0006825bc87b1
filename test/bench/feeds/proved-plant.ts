/**
 * Measures an owner's `run` whose feeds prove every reading, as with `feed add --prove-all`. The proofs are real.
 * Two feeds each deliver one hour to three subscribers. The first must start the prover, and the second finds it running, as in a busy plant.
 * With one proved series, the owner makes 4 proofs of readings and 3 of conditions. With four series, it makes 10 and 3.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { HOUR_MS, until } from '../../kit/feeds/feed-scene.ts';
import { startTradeNetwork } from '../../kit/networks/trade-network.ts';
import { descendants, procFile } from '../trade/meter.ts';
import { addFeed, addSource, log, openBuyers, paidOffers, SERIES, startOwner } from './plant-scene.ts';
import { usageOf } from './usage.ts';

const HOUR_SECONDS = 3600;

export async function provedPlant(): Promise<void> {
  const net = await startTradeNetwork();
  await net.owner.close();
  const buyers = await openBuyers(net);
  const owner = await startOwner(net);
  try {
    const firstHour = Math.floor(Date.now() / HOUR_MS) - 12;
    const writeHour = await addSource(owner, firstHour);
    const proverSeconds = proverMeter(owner.pid);
    /** Closes an hour of a machine. Returns the processor time of the owner's `run` with all its processes, and of its prover alone. */
    const deliver = async (machine: string) => {
      const goal = (await paidOffers(net)) + buyers.length;
      const before = { all: await owner.settled(), prover: proverSeconds() };
      await writeHour(machine);
      const isDone = async () => {
        await delay(1000);
        proverSeconds();
        return (await paidOffers(net)) >= goal;
      };
      await until('all deliveries are paid', isDone, HOUR_MS);
      const used = { all: (await owner.settled()) - before.all, prover: proverSeconds() - before.prover };
      log(`the feed "${machine}" has delivered: ${used.all.toFixed(1)} s, prover ${used.prover.toFixed(1)} s`);
      return used;
    };

    for (const [name, ranged] of Object.entries({ one: SERIES.slice(0, 1), all: SERIES })) {
      await writeHour(name);
      await addFeed(owner, buyers, { name, fromMs: firstHour * HOUR_MS, ranged, checkOnDelivery: false });
    }
    for (const buyer of buyers) await buyer.begin();
    const one = await deliver('one');
    const all = await deliver('all');

    const times = (hour: typeof one) => `${hour.all.toFixed(1)} s, of which the prover ${hour.prover.toFixed(1)} s`;
    const series = Math.floor((SERIES.length * HOUR_SECONDS) / all.all);
    console.log("The owner's processor time for an hour at 1 Hz and 3 subscribers");
    console.log(`  one proved series, and the prover's start: ${times(one)}`);
    console.log(`  ${SERIES.length} proved series, and a running prover: ${times(all)}`);
    console.log(`  proved series that fill one core: ${series}`);
  } finally {
    await Promise.all([owner.stop(), ...buyers.map((buyer) => buyer.close())]);
    await net.end();
  }
}

/** Returns a function that adds up the processor time of a program's provers. An idle prover ends, so call it every few seconds. */
function proverMeter(pid: number): () => number {
  const seconds = new Map<string, number>();
  return () => {
    const provers = descendants(String(pid)).filter((id) => procFile(`${id}/cmdline`).includes('prover-process'));
    for (const id of provers) seconds.set(id, Math.max(seconds.get(id) ?? 0, usageOf({ pid: Number(id) }).seconds));
    return [...seconds.values()].reduce((sum, each) => sum + each, 0);
  };
}
