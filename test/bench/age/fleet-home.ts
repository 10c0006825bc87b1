/** Gives a maker's home copies of a real machine, and a year of generated deliveries for each copy. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { DatabaseSync } from 'node:sqlite';
import { toHex } from '../../../core/base/bytes.ts';
import { openAlarmStore } from '../../../core/features/alarms/store.ts';
import type { PeriodRun } from '../../../core/features/periods/rules/period-set.ts';
import { fleetTable } from '../../../core/features/subscriptions/destination.ts';
import { fleetDocument } from '../../../core/features/subscriptions/fleet-records.ts';
import { receivedFeedOf } from '../../../core/features/subscriptions/purchases/stored-messages.ts';
import { subscriptionDocument } from '../../../core/features/subscriptions/record.ts';
import { messageIdOf } from '../../../core/features/subscriptions/rules/sent-periods.ts';
import { archiveOf } from '../../../core/platform/home/archive.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { PeriodMap } from '../../../core/platform/rules/archive/period-map.ts';
import type { SentRevision } from '../../../core/platform/rules/archive/sent-revision.ts';
import { range } from '../feeds/fleet-scene.ts';

export const YEAR_HOURS = 8760;
export const revisionOf = (period: number) => (period % 100 === 0 ? 1 : 0);
/** Returns the revised periods of the year before the period `end`. */
export const revisedBefore = (end: number) => range(end - YEAR_HOURS, end).filter((period) => revisionOf(period) > 0);

export type Copy = Awaited<ReturnType<typeof copyMachine>>[number];

/** The copies' subscriptions are stopped, because each would otherwise need a request, a listing and a key trade. */
export async function copyMachine({ records, documents }: OpenHome, count: number) {
  const [real] = await records(subscriptionDocument);
  const [fleet] = await records(fleetDocument);
  const machine = fleet?.machines[0];
  assert(real && fleet && machine);
  const copies = range(0, count).map((index) => {
    const name = `SN-${index}`;
    const listingId = toHex(randomBytes(32));
    return {
      machine: { ...machine, name, listingId },
      alarmScope: { ...fleet, machine: name },
      record: { ...real, subscriptionId: toHex(randomBytes(32)), listing: { ...real.listing, listingId }, isStopped: true },
      target: { ...fleetTable(fleet, name), listingId, path: fleet.into, bucket: null, compact: true },
    };
  });
  for (const { record } of copies) await documents.save(subscriptionDocument(record.subscriptionId), record);
  await documents.save(fleetDocument(fleet.tableId), { ...fleet, machines: [...fleet.machines, ...copies.map((copy) => copy.machine)] });
  return copies;
}

/** Records the year before the period `end` as received. Its last `keptHours` get a copy of a real message, which cannot be decrypted. */
export async function ageHome(openHome: OpenHome, copies: readonly Copy[], end: number, keptHours: number): Promise<void> {
  const archive = archiveOf(openHome.home);
  const first = end - YEAR_HOURS;
  const year: PeriodRun[] = [[first, YEAR_HOURS]];
  const revised = revisedBefore(end);
  const alarms = await openAlarmStore({ openHome, changed: () => undefined });
  for (const { record, alarmScope } of copies) {
    const { subscriptionId, listing, checks } = record;
    const value: SentRevision = { subscriptionId, version: listing.version, revision: 0, kind: 'rows' };
    const sent = new PeriodMap([{ first, count: YEAR_HOURS, value }]);
    for (const period of revised) sent.set({ first: period, count: 1, value: { ...value, revision: 1 } });
    archive.messages.addRuns(receivedFeedOf(openHome, record), sent.runs);
    await openHome.documents.save(subscriptionDocument(subscriptionId), {
      ...record,
      first,
      announced: year,
      checks: checks && { ...checks, met: year },
    });
    // A real maker has read each delivery for alarms on its arrival.
    alarms.update(alarmScope, (log) => ({ ...log, scanned: year }));
  }
  await alarms.flush();
  archive.close();

  const database = new DatabaseSync(archive.path);
  database.exec('PRAGMA cache_size = -200000; PRAGMA synchronous = OFF; BEGIN');
  const real = database.prepare('SELECT * FROM message').get() as Record<'offerId' | 'permission' | 'root' | 'arrivedMs' | 'bytes', string>;
  const files = database.prepare('SELECT * FROM file WHERE path GLOB ?').all(`received/${real.offerId}/*`) as Record<
    'path' | 'checksum' | 'bytes',
    string
  >[];
  const addFile = database.prepare('INSERT INTO file VALUES (?, ?, ?)');
  const addMessage = database.prepare('INSERT INTO message SELECT key, ?, ?, ?, ?, ?, ?, ?, ? FROM feed WHERE buyer = ? AND listingId = ?');
  const details = [real.permission, real.root, real.root, real.arrivedMs, real.bytes];
  const feeds = copies.map(({ record }) => receivedFeedOf(openHome, record));
  for (const period of range(end - keptHours, end))
    for (const feed of feeds) {
      const offerId = messageIdOf(feed, period, revisionOf(period));
      for (const { path, checksum, bytes } of files) addFile.run(path.replace(real.offerId, offerId), checksum, bytes);
      addMessage.run(period, revisionOf(period), offerId, ...details, feed.buyer, feed.listingId);
    }
  database.exec('COMMIT');
  database.close();
}
