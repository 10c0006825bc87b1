/**
 * The entry point of the child process for one source, which is a connection to a machine or folder. source-child.ts starts it.
 * The process parses what a machine sends, and writes the readings to the source's journal, an encrypted store on disk.
 * If explorer-child.ts starts it, the process has no journal, and only browses a machine's values.
 * Invariant: the process gets no secrets except this journal's key and the login for this machine. It exits when its parent exits.
 */

import { mkdir } from 'node:fs/promises';
import { flushCompileCache } from 'node:module';
import { dirname } from 'node:path';
import { isAppError } from '../../../base/app-error.ts';
import { type LocalizedText, say } from '../../../base/sentence.ts';
import { lockHome } from '../../../platform/home/home-lock.ts';
import { writing } from '../../../platform/system/atomic-file.ts';
import { ClockWatch } from '../../../platform/system/clock-watch.ts';
import { retry } from '../../../platform/system/polling.ts';
import { releaseGarbage } from '../../../platform/system/small-heap.ts';
import { systemClock } from '../../../platform/system/system-clock.ts';
import { Journal } from '../journal/journal-reader.ts';
import { JournalWriter, type Retention } from '../journal/journal-writer.ts';
import type { JournalLocation } from '../journal/segment.ts';
import type { SeriesSettings } from '../journal/series-register.ts';
import { DateWait } from './date-wait.ts';
import { type ExploringRequest, type Reply, replyTo } from './exploring.ts';
import { loadKind, type SourceKindName } from './kinds.ts';
import type { PinnedChoice } from './pins.ts';
import { faultOf, type SourceFault } from './source-fault.ts';
import type { SourceSettings } from './source-kind.ts';

/** The configuration that the parent sends. The first order starts the source, and later ones change its retention and settings. */
export interface SourceOrder {
  readonly kind: SourceKindName;
  readonly location: JournalLocation;
  readonly retention: Retention;
  readonly series?: SeriesSettings;
  readonly settings: SourceSettings;
}

/**
 * A message to the parent. `obeyed` acknowledges the oldest unacknowledged {@link SourceOrder}, and `arrived` reports new readings.
 * `pinned` has settings to save, `facts` has notes for the user, and `obstacle` is the error that currently blocks readings.
 */
export type SourceMessage =
  | 'ready'
  | 'obeyed'
  | 'arrived'
  | 'problem'
  | { readonly pinned: PinnedChoice }
  | { readonly facts: readonly LocalizedText[] }
  | { readonly obstacle: SourceFault | null };

const NOTIFY_INTERVAL_MS = 1000;
const FACTS_MAX = 20;
const DATE_POLL_MS = 1000;
const TIDY_MS = 60_000;
/**
 * We force a garbage collection after this time, when the source has connected.
 * A quiet source would otherwise keep its start-up garbage for long.
 */
const SETTLED_MS = 10_000;

let order: SourceOrder;
let started: Promise<JournalWriter> | undefined;
/** Holds the journal's lock, which the garbage collector would otherwise release. */
const heldLocks: unknown[] = [];
const blockingErrors: Record<'journal' | 'source', unknown> = { journal: null, source: null };
const notes: Record<'date' | 'source', readonly LocalizedText[]> = { date: [], source: [] };
let lastReportedErrorJson = 'null';

function send(message: SourceMessage | Reply, then: () => void = () => undefined): void {
  // We ignore a failure to send. It means that the parent has exited, and the `disconnect` handler then ends this process.
  process.send?.(message, undefined, {}, then);
}

function report(from: keyof typeof blockingErrors, error: unknown): void {
  blockingErrors[from] = error;
  const first = blockingErrors.journal ?? blockingErrors.source;
  const obstacle = first === null ? null : faultOf(first, order.settings.machine?.password);
  if (JSON.stringify(obstacle) !== lastReportedErrorJson) send({ obstacle });
  lastReportedErrorJson = JSON.stringify(obstacle);
}

function inform(from: keyof typeof notes, texts: readonly LocalizedText[]): void {
  notes[from] = texts;
  send({ facts: [...notes.date, ...notes.source].slice(0, FACTS_MAX) });
}

/** Starts the wait for the date, and keeps the journal and the user informed until the date is set. */
function watchDate(watch: ClockWatch, journal: JournalWriter): DateWait {
  const wait = new DateWait(systemClock, watch.isDateUnset());
  const waiting = [say`The computer has just started without the date. New readings wait up to 5 minutes for it.`];
  const unset = [
    say`The computer has started without the date, so readings may get wrong times. Set the date. If it is right, run \`vouchsafe clock confirm\`.`,
  ];
  const poll = () => {
    journal.isDateUnset = watch.isDateUnset();
    if (!journal.isDateUnset) {
      wait.end();
      if (notes.date.length > 0) inform('date', []);
      noteWrongDate(wait, journal).catch((error: unknown) => report('journal', error));
      return;
    }
    const texts = wait.isWaiting() ? waiting : unset;
    if (texts !== notes.date) inform('date', texts);
    setTimeout(poll, DATE_POLL_MS);
  };
  // After a step, the held input must meet the usual check of future times.
  wait.onEnd(() => {
    journal.isDateUnset = watch.isDateUnset();
  });
  poll();
  return wait;
}

/** Marks the readings that a wrong clock has stamped, so that feeds and imports leave them out. A folder's files bring their own times. */
async function noteWrongDate(wait: DateWait, journal: JournalWriter): Promise<void> {
  const wrong = wait.wrongTimes();
  if (wrong === undefined || journal.series.isFolder) return;
  const { minutes } = await new Journal(order.location).arrivals([...journal.series.origins().keys()], 0, wrong.fromMs, wrong.toMs);
  const count = minutes.reduce((sum, minute) => sum + minute.count, 0);
  if (count === 0) return;
  const batch = journal.batch();
  batch.noteWrongDate(wrong.fromMs, wrong.toMs, count);
  await journal.store(batch);
}

/** Returns a function that sends the message at once, but not more often than every {@link NOTIFY_INTERVAL_MS}. */
function throttled(message: SourceMessage): () => void {
  let state: 'idle' | 'notified' | 'due' = 'idle';
  const notify = () => {
    if (state !== 'idle') {
      state = 'due';
      return;
    }
    state = 'notified';
    send(message);
    setTimeout(() => {
      const isDue = state === 'due';
      state = 'idle';
      if (isDue) notify();
    }, NOTIFY_INTERVAL_MS);
  };
  return notify;
}

async function start({ kind, location }: SourceOrder): Promise<JournalWriter> {
  await writing(location.folder, () => mkdir(location.folder, { recursive: true, mode: 0o700 }));
  // Wait for the lock, because the child of a killed parent may still be writing this journal.
  const isInUse = (error: unknown) => isAppError(error, 'HOME_IN_USE');
  heldLocks.push(await retry(async () => lockHome(location.folder, 'writer.lock'), isInUse, { everyMs: 50, forMs: 10_000 }));
  const journal = new JournalWriter(location, order.retention);
  journal.series.configure(order.series ?? {});
  const arrived = throttled('arrived');
  journal.onProblem = throttled('problem');
  journal.onRefused = (error) => report('journal', error);
  journal.onStored = () => {
    report('journal', null);
    arrived();
  };
  // Old readings are deleted by age, so we must ignore jumps of the clock.
  // The parent records the clock's state in the user's data folder, two levels above the journal.
  const watch = new ClockWatch(dirname(dirname(location.folder)), systemClock);
  const tidy = () => {
    try {
      journal.tidy(watch.trustedMs());
    } catch (error) {
      report('journal', error);
    }
  };
  tidy();
  setInterval(tidy, TIDY_MS);
  const source = await loadKind(kind);
  // Node saves its compile cache only at a normal exit, but the parent kills this process.
  flushCompileCache();
  await source.start({
    location,
    journal,
    dateWait: watchDate(watch, journal),
    settings: () => order.settings,
    report: (error) => report('source', error),
    remember: (pinned) => send({ pinned }),
    inform: (facts) => inform('source', facts),
  });
  setTimeout(releaseGarbage, SETTLED_MS);
  return journal;
}

process.on('message', async (next: SourceOrder | ExploringRequest) => {
  if ('step' in next) return send(await replyTo(next));
  order = next;
  try {
    started ??= start(next);
    const journal = await started;
    journal.retention = order.retention;
    journal.series.configure(order.series ?? {});
    send('obeyed');
  } catch (error) {
    send({ obstacle: faultOf(error, next.settings.machine?.password) }, () => process.exit(1));
  }
});
// Ignore these signals. Ctrl-C and systemd send them to the parent too, which then ends this process.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => undefined);
// Exit explicitly, because in the packaged app this is a main process of Electron, which would keep running after an uncaught error.
for (const event of ['uncaughtException', 'unhandledRejection']) process.on(event, () => process.exit(1));
process.on('disconnect', () => process.exit(0));
// The parent may have exited while this process loaded its modules.
if (!process.connected) process.exit(0);
send('ready');
