/**
 * Compares sealed shares with unsealed ones. The owner and the partner each have a `vouchsafe run`, and the proofs are real. Needs Linux's /proc.
 * `--only deliveries` or `--only large` chooses a part. `--pairs` and `--rows` set their sizes.
 */
import assert from 'node:assert/strict';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { ShareChoice } from '../../core/features/shares/operations/shares.ts';
import type { Caller } from '../../core/platform/member/work/progress.ts';
import { entityRoles } from '../../core/platform/rules/chain/chain-reader.ts';
import { HOUR_MS, until } from '../kit/feeds/feed-scene.ts';
import { startTradeNetwork } from '../kit/networks/trade-network.ts';
import { addSource, log, paidOffers, SERIES, startRun } from './feeds/plant-scene.ts';
import { descendants, procFile } from './trade/meter.ts';
import { writePlantFile } from './trade/plant-file.ts';

const RATIO_MAX = 1.1;
/** The large file is wide, and only some of its columns are imported. Its bytes then weigh more than the hashing of its table. */
const FILE_COLUMNS = 100;
const TABLE_COLUMNS = 15;

const parts = { deliveries, large };
const { values } = parseArgs({
  options: {
    only: { type: 'string', default: Object.keys(parts).join() },
    pairs: { type: 'string', default: '4' },
    rows: { type: 'string', default: '400000' },
  },
});
const only = values.only.split(',');
const pairs = Number(values.pairs);
const rows = Number(values.rows);
if (![pairs, rows].every((count) => Number.isInteger(count) && count > 0) || only.some((name) => !Object.hasOwn(parts, name))) {
  process.stderr.write(`usage: npm run bench -- sealing [--only ${Object.keys(parts).join()}] [--pairs NUMBER] [--rows NUMBER]\n`);
  process.exit(2);
}

type Kind = 'sealed' | 'unsealed';
type Sides = Record<'owner' | 'partner', Awaited<ReturnType<typeof startRun>>>;
/** In seconds. `owner` and `partner` are the processor times of their programs with all child processes. */
type Cost = Record<'owner' | 'partner' | 'wall', number>;

const net = await startTradeNetwork();
try {
  const partner = await net.person('partner', entityRoles.consumer);
  await Promise.all([net.owner.close(), partner.close()]);
  for (const [name, part] of Object.entries(parts)) if (only.includes(name)) await part();
} finally {
  await net.end();
}

/** Two feeds take turns to deliver an hour of four series at 1 Hz. */
async function deliveries(): Promise<void> {
  const costs: Record<Kind, Cost[]> = { sealed: [], unsealed: [] };
  await withSides(async (sides) => {
    const writeHour = await addSource(sides.owner, Math.floor(Date.now() / HOUR_MS) - pairs - 4);
    for (const kind of ['sealed', 'unsealed'] as const) {
      await writeHour(kind);
      const series = SERIES.map((title) => ({ series: `${kind}.${title}`, title }));
      await share(sides, kind, { source: 'plant', series, fromMs: 0 });
    }
    // The first pair starts the prover, and does not count.
    for (let pair = 0; pair <= pairs; pair++)
      for (const kind of pair % 2 === 0 ? (['sealed', 'unsealed'] as const) : (['unsealed', 'sealed'] as const)) {
        const cost = await costOfDelivery(sides, () => writeHour(kind));
        log(`${kind}: ${describe(cost)}`);
        if (pair > 0) costs[kind].push(cost);
      }
  });

  const [sealed, unsealed] = [medians(costs.sealed), medians(costs.unsealed)];
  const ratio = (sealed.owner + sealed.partner) / (unsealed.owner + unsealed.partner);
  console.log(
    `An hour of a feed, as the median of ${pairs} deliveries\n  sealed:   ${describe(sealed)}\n  unsealed: ${describe(unsealed)}`,
  );
  console.log(`  RESULT: ${ratio.toFixed(2)} times the processor time, ${(sealed.wall / unsealed.wall).toFixed(2)} times the wall time.`);
  console.log(`  Goal: ${RATIO_MAX.toFixed(2)}`);
}

/** Shares a whole dataset with its original file. Each share gets new programs, so neither inherits the other's memory. */
async function large(): Promise<void> {
  const path = join(net.folder, 'plant.csv');
  writePlantFile(path, rows, FILE_COLUMNS);
  const columns = Array.from({ length: TABLE_COLUMNS }, (_, index) => index);
  const { datasetId } = await withSides(({ owner }) => owner.call('dataset.import', { path, columns, pseudonymIndex: 0 }));

  const measure = (kind: Kind) =>
    withSides(async (sides) => {
      const peaks = [peakMeter(sides.owner.pid), peakMeter(sides.partner.pid)];
      const before = sides.owner.usage().seconds;
      let partSeconds: number | undefined;
      const onProgress: Caller['onProgress'] = ({ step }) => {
        if (step !== 'cut') partSeconds ??= sides.owner.usage().seconds - before;
      };
      const cost = await costOfDelivery(sides, () => share(sides, kind, { datasetId, original: true }, onProgress));
      assert(partSeconds !== undefined, 'the recording must report its progress');
      return { partSeconds, text: `${describe(cost)}; at most ${peaks.map((peak) => peak()).join(' and ')} MB` };
    });
  const unsealed = await measure('unsealed');
  const sealed = await measure('sealed');

  const part = `${sealed.partSeconds.toFixed(1)} s of the owner's processor time`;
  console.log(`A file of ${Math.round(statSync(path).size / 1e6)} MB with its table, from the share to the payment`);
  console.log(`  sealed:   ${sealed.text}\n  unsealed: ${unsealed.text}\n  making the sealed share's own part: ${part}`);
}

async function withSides<Result>(work: (sides: Sides) => Promise<Result>): Promise<Result> {
  const owner = await startRun(net.owner.home, net.lock);
  try {
    const partner = await startRun(join(net.folder, 'partner'), net.lock);
    return await work({ owner, partner }).finally(partner.stop);
  } finally {
    await owner.stop();
  }
}

/** Makes a share, and confirms its partner. A feed's period then closes as soon as a later reading arrives. */
async function share({ owner, partner }: Sides, kind: Kind, choice: ShareChoice, onProgress?: Caller['onProgress']): Promise<void> {
  const path = join(net.folder, 'invitation.vouchsafe-share');
  const request = { ...choice, unsealed: kind === 'unsealed', with: kind, path };
  const { shareId, feed, sealed } = await owner.call('share.add', request, onProgress && { onProgress });
  assert.equal(sealed, kind === 'sealed');
  if (feed !== null) await owner.call('feed.change', { name: feed, graceSeconds: 1, waitSeconds: 86_400 });
  const { code, obstacle } = await partner.call('invitation.accept', { invitation: readFileSync(path, 'utf8') });
  assert(code !== null, `the partner has not asked: ${JSON.stringify(obstacle)}`);
  await owner.call('share.confirm', { shareId, code });
}

/** Measures from `cause` until the next payment. The processor times include the work that follows it. */
async function costOfDelivery({ owner, partner }: Sides, cause: () => Promise<unknown>): Promise<Cost> {
  const paid = await paidOffers(net);
  const before = { owner: owner.usage().seconds, partner: partner.usage().seconds, ms: performance.now() };
  await cause();
  await until('the delivery is paid', async () => (await paidOffers(net)) > paid, HOUR_MS);
  const wall = (performance.now() - before.ms) / 1000;
  const [ofOwner, ofPartner] = await Promise.all([owner.settled(), partner.settled()]);
  return { owner: ofOwner - before.owner, partner: ofPartner - before.partner, wall };
}

/** Returns a function that ends the watch, and gives the peak in MB of the program's largest process. The prover never sees the file. */
function peakMeter(pid: number): () => number {
  writeFileSync(`/proc/${pid}/clear_refs`, '5');
  let kibibytes = 0;
  const poll = () => {
    const ids = [String(pid), ...descendants(String(pid))].filter((id) => !procFile(`${id}/cmdline`).includes('prover-process'));
    for (const id of ids) kibibytes = Math.max(kibibytes, Number(/^VmHWM:\s+(\d+)/m.exec(procFile(`${id}/status`))?.[1] ?? 0));
  };
  const timer = setInterval(poll, 250).unref();
  return () => {
    clearInterval(timer);
    poll();
    return Math.round((kibibytes * 1024) / 1e6);
  };
}

function medians(costs: readonly Cost[]): Cost {
  const median = (field: keyof Cost) => {
    const sorted = costs.map((cost) => cost[field]).sort((left, right) => left - right);
    return ((sorted[(sorted.length - 1) >> 1] as number) + (sorted[sorted.length >> 1] as number)) / 2;
  };
  return { owner: median('owner'), partner: median('partner'), wall: median('wall') };
}

function describe({ owner, partner, wall }: Cost): string {
  return `owner ${owner.toFixed(2)} s and partner ${partner.toFixed(2)} s of processor time; ${wall.toFixed(1)} s in all`;
}
