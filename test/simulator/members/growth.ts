/** Measures what must stop growing once the retention is reached. */
import { readdirSync } from 'node:fs';
import { releaseGarbage } from '../../../core/adapters/system/small-heap.ts';
import { KEEP_DAYS } from './people.ts';
import { today } from './time.ts';
import type { World } from './world.ts';

/** The storage nodes keep a sold period for 30 days, and its owner keeps a document until then. */
const RETENTION_DAYS = KEEP_DAYS + 30;
/** With fewer samples, single events decide the result. A run needs about 200 days for this many. */
const SAMPLES_MIN = 30;
/** A share keeps its listing, and its feed or sale, for good. These grow with what the owner does, and not with time. */
const DOCUMENTS_PER_SHARE = 2;

/** Buyers keep their purchases, and the ledger is in this process too, so memory gets a margin. Processor time is noisy. */
const measures = [
  { key: 'heapMegabytes', name: 'heap in MB', ratioMax: 1.15 },
  { key: 'ownerFiles', name: "owners' files", ratioMax: 1.1 },
  { key: 'chainCalls', name: 'chain calls for a delivery', ratioMax: 1.2 },
  { key: 'processorMs', name: 'processor ms for a delivery', ratioMax: 1.5 },
] as const;

export type Sample = Readonly<Record<(typeof measures)[number]['key'], number>> & { readonly fileKinds: readonly string[] };
type Cost = Pick<Sample, 'chainCalls' | 'processorMs'>;

export function costSoFar({ members }: World): Cost {
  const { user, system } = process.cpuUsage();
  return { chainCalls: members.reduce((sum, { link }) => sum + link.calls, 0), processorMs: (user + system) / 1000 };
}

/** Only the days on which one period reaches both of its subscribers are comparable. Other days give no sample. */
export function sampleOfDay({ owners }: World, before: Cost, after: Cost, deliveries: number): Sample[] {
  if (deliveries !== 2 || today() < RETENTION_DAYS) return [];
  releaseGarbage();
  // A source trims its journal on a real timer, which a run outpaces.
  const files = owners.flatMap(({ home }) => readdirSync(home, { recursive: true, encoding: 'utf8' }));
  const fileKinds = files.filter((path) => !path.startsWith('journals')).map((path) => path.replaceAll(/(0x)?[0-9a-f]*\d[0-9a-f]*/g, '*'));
  const sample = {
    heapMegabytes: process.memoryUsage().heapUsed / 1e6,
    ownerFiles: fileKinds.length - DOCUMENTS_PER_SHARE * owners.flatMap(({ shares }) => shares).length,
    fileKinds,
    chainCalls: (after.chainCalls - before.chainCalls) / deliveries,
    processorMs: (after.processorMs - before.processorMs) / deliveries,
  };
  return [sample];
}

/** Compares the medians of the first and the last third of the samples. Returns nothing for a short run. */
export function growthOf(samples: readonly Sample[]) {
  if (samples.length < SAMPLES_MIN) return [];
  const third = Math.floor(samples.length / 3);
  return measures.map(({ key, name, ratioMax }) => {
    const values = samples.map((sample) => sample[key]);
    return { name, ratioMax, early: median(values.slice(0, third)), late: median(values.slice(-third)) };
  });
}

/** Names each kind of the owners' files whose median differs between the first and the last third. */
export function changedFiles(samples: readonly Sample[]): string[] {
  const third = Math.floor(samples.length / 3);
  return [...new Set(samples.flatMap(({ fileKinds }) => fileKinds))].sort().flatMap((kind) => {
    const counts = samples.map(({ fileKinds }) => fileKinds.filter((each) => each === kind).length);
    const [early, late] = [median(counts.slice(0, third)), median(counts.slice(-third))];
    return early === late ? [] : `${kind} from ${early} to ${late}`;
  });
}

function median(values: readonly number[]): number {
  return Math.round(values.toSorted((left, right) => left - right)[values.length >> 1] as number);
}
