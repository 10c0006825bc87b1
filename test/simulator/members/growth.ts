/** Measures what must stop growing once the retention is reached. */
import { readdirSync } from 'node:fs';
import { releaseGarbage } from '../../../core/platform/system/small-heap.ts';
import { KEEP_DAYS } from './people.ts';
import type { Trade } from './snapshot.ts';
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

export type Sample = Readonly<Record<(typeof measures)[number]['key'], number>> & {
  readonly fileKinds: readonly string[];
  readonly callKinds: readonly string[];
  readonly deliveries: number;
};

interface Cost {
  /** The chain calls by member and method. */
  readonly calls: ReadonlyMap<string, number>;
  readonly processorMs: number;
}

export function costSoFar({ members }: World): Cost {
  const { user, system } = process.cpuUsage();
  const calls = members.flatMap(({ name, link }) => [...link.calls].map(([method, count]) => [`${name} ${method}`, count] as const));
  return { calls: new Map(calls), processorMs: (user + system) / 1000 };
}

/** Only the days on which one period reaches both subscribers and any lasting partner are comparable. Other days give no sample. */
export function sampleOfDay({ owners, lastingShare }: World, before: Cost, after: Cost, paid: readonly Trade[]): Sample[] {
  const deliveries = paid.length;
  const partners = paid[0]?.owner === lastingShare.owner.address ? 1 : 0;
  if (deliveries !== 2 + partners || today() < RETENTION_DAYS) return [];
  releaseGarbage();
  // A source trims its journal on a real timer, which a run outpaces.
  const files = owners.flatMap(({ home }) => readdirSync(home, { recursive: true, encoding: 'utf8' }));
  // The part of a sealed share stays too, until its owner deletes it.
  const shares = owners.flatMap((owner) => owner.shares);
  const parts = shares.flatMap(({ isFree, datasetId }) => (isFree && datasetId !== null ? datasetId.slice(2) : []));
  const counted = files.filter((path) => !path.startsWith('journals') && !parts.some((id) => path.includes(id)));
  const fileKinds = counted.map((path) => path.replaceAll(/(0x)?[0-9a-f]*\d[0-9a-f]*/g, '*'));
  const callKinds = [...after.calls].flatMap(([kind, count]) => Array<string>(count - (before.calls.get(kind) ?? 0)).fill(kind));
  const sample = {
    heapMegabytes: process.memoryUsage().heapUsed / 1e6,
    ownerFiles: fileKinds.length - DOCUMENTS_PER_SHARE * shares.length,
    fileKinds,
    callKinds,
    deliveries,
    chainCalls: callKinds.length / deliveries,
    processorMs: (after.processorMs - before.processorMs) / deliveries,
  };
  return [sample];
}

/** Compares the medians of the first and the last third of the samples. Returns nothing for a short run. */
export function growthOf(samples: readonly Sample[]) {
  if (samples.length < SAMPLES_MIN) return [];
  const third = Math.floor(samples.length / 3);
  return measures.map(({ key, name, ratioMax }) => ({
    name,
    ratioMax,
    early: typical(samples.slice(0, third), key),
    late: typical(samples.slice(-third), key),
  }));
}

/** A day with the lasting share's delivery costs more. One median of both kinds of days would jump between them. */
function typical(samples: readonly Sample[], key: (typeof measures)[number]['key']): number {
  const kinds = [...Map.groupBy(samples, ({ deliveries }) => deliveries).values()];
  return Math.round(kinds.reduce((sum, days) => sum + median(days.map((day) => day[key])), 0) / kinds.length);
}

/** Names each kind of file or call whose median differs between the first and the last third. */
export function changedKinds(samples: readonly Sample[], key: 'fileKinds' | 'callKinds'): string[] {
  const third = Math.floor(samples.length / 3);
  return [...new Set(samples.flatMap((sample) => sample[key]))].sort().flatMap((kind) => {
    const counts = samples.map((sample) => sample[key].filter((each) => each === kind).length);
    const [early, late] = [median(counts.slice(0, third)), median(counts.slice(-third))];
    return early === late ? [] : `${kind} from ${early} to ${late}`;
  });
}

function median(values: readonly number[]): number {
  return Math.round(values.toSorted((left, right) => left - right)[values.length >> 1] as number);
}
