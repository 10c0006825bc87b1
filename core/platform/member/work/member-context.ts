/**
 * The core types of a member's program, the software that an owner or buyer runs.
 * `MemberContext` is the shared state that every feature receives: the open home (the unlocked folder with the member's keys and data), the
 * job queue (the agenda) and the scheduler. `MemberHost` is the app or command in which the program runs, and which receives its events.
 * `Handlers` are the functions that implement its operations. Higher layers add their own fields by declaration merging.
 */

import type { Hex } from '../../../base/bytes.ts';
import type { LocalizedText } from '../../../base/sentence.ts';
import { type CallContext, viewOfError } from '../../hosting/link.ts';
import type { HealthEntryView } from '../../operations/health.ts';
import type { NetworkStatusView } from '../../operations/network.ts';
import type { ErrorView, Language, RoleName, TaskView, Topic } from '../../operations/shapes.ts';
import type { OperationName, RequestOf, ResponseOf } from '../../operations/table.ts';
import { whileOnline } from '../../rules/chain/while-online.ts';
import { isTransient } from '../../scheduler/retry-policy.ts';
import type { Scheduler } from '../../scheduler/scheduler.ts';
import type { Notice } from '../../scheduler/task.ts';
import type { OpenHome } from '../home/open-home.ts';
import type { Download } from '../home/proving-files.ts';
import type { Agenda } from './agenda/agenda.ts';
import type { JobName } from './agenda/stored-jobs.ts';
import type { HealthMonitor } from './health/monitor.ts';
import type { Caller, Progress } from './progress.ts';
import type { Throttle } from './throttle.ts';

export { secondsView } from '../../operations/shapes.ts';
export { whileOnline } from '../../rules/chain/while-online.ts';
export type { Notice };

/**
 * The kinds of data that the app's windows must reload after a chain event that concerns the member's own pseudonyms, its accounts on the
 * chain.
 */
export const ownTopics: readonly Topic[] = ['offers', 'requirements', 'datasets', 'activity', 'people', 'identity', 'outbox'];

/** The subject of notifications that concern the membership itself. */
export const aboutMembership = { kind: 'membership', id: '', side: 'owner' } as const;

export interface MemberEvents {
  readonly changed: { readonly topics: readonly Topic[] };
  readonly notice: Notice;
  readonly work: Omit<TaskView, 'startedAtMs' | 'endedAtMs'>;
  /**
   * A subscription has received a paid period (one time slice) of a feed, and written it to its table if it has one. Times are in ISO 8601.
   */
  readonly delivery: {
    readonly subscriptionId: Hex;
    readonly listingId: Hex;
    readonly title: string;
    readonly offerId: string;
    readonly period: number;
    readonly start: string;
    readonly end: string;
    readonly rows: number;
    readonly rounding: readonly string[];
    readonly into: string | null;
    readonly files: readonly string[];
    readonly fleet?: string;
    readonly machine?: string;
    /** Set for a period that came through a channel. Its first version has the number 0. */
    readonly revision?: number;
  };
  /** A newer version has replaced all rows of a period that had a `delivery` event. */
  readonly revision: MemberEvents['delivery'];
  /** The roles that the member has on the chain. */
  readonly roles: readonly RoleName[];
  /** Whether the member watches a folder for new files to import. */
  readonly watching: boolean;
  /** The ids of the queued shares and listings that the host can send now, oldest first. */
  readonly 'sales-due': readonly string[];
  /** A newer network file, the signed list of services and contracts, is in force. The host must close the program and open it again. */
  readonly renewed: Record<string, never>;
}

/** The process in which a member's program runs: the app's process for one profile, a single command, or `vouchsafe run`. */
export interface MemberHost {
  notify<Name extends keyof MemberEvents>(event: Name, value: MemberEvents[Name]): void;
  /** Writes one line to the log. The line must not contain a secret. */
  log(line: string): void;
  /**
   * Receives each change of health as structured data, instead of a plain log line.
   * Hosts that write their notifications to a log implement this.
   */
  logHealth?(entry: HealthEntryView): void;
  /** Receives the progress of a proving key's download. Hosts without a window implement this. */
  logDownload?(progress: Download): void;
  translate(message: LocalizedText, language: Language): string;
}

export type Call = <Name extends OperationName>(
  name: Name,
  request: RequestOf<Name>,
  caller?: Partial<Caller>,
) => Promise<ResponseOf<Name>>;

/** The functions that handle the operations whose names begin with `Subject`. */
export type Handlers<Subject extends string = string> = {
  readonly [Name in Extract<OperationName, `${Subject}${string}`>]: (
    request: RequestOf<Name>,
    context: CallContext,
  ) => Promise<ResponseOf<Name>> | ResponseOf<Name>;
};

/** An open home, with its agenda and its caches. */
export interface MemberContext {
  readonly host: MemberHost;
  readonly openHome: OpenHome;
  readonly agenda: Agenda;
  readonly scheduler: Scheduler;
  /** Limit how many purchases, and how many downloads of listings, the background work runs at a time. */
  readonly throttles: Readonly<Record<'purchases' | 'listings', Throttle>>;
  readonly health: HealthMonitor;
  /** The latest warning about each company's authority, the service that admits members and issues their keys. */
  readonly warnings: Map<string, NetworkStatusView['warnings'][number]>;
  /** Aborts when the program stops. */
  readonly closing: AbortSignal;
  /** Notifies the windows that these kinds of data (topics) have changed, so they reload them. */
  readonly changed: (...topics: Topic[]) => void;
}

export function isOwn({ openHome }: MemberContext, address: Hex): boolean {
  return openHome.pseudonyms.some((pseudonym) => pseudonym.address === address);
}

export function blockingErrorOf({ agenda }: MemberContext, name: JobName): ErrorView | null {
  const error = agenda.view(name)?.error ?? null;
  return error === null ? null : viewOfError(error);
}

/** Whether a job waits for the network. It stays queued during its retries, until the network works again. */
export function isQueued({ agenda, openHome }: MemberContext, name: JobName): boolean {
  const job = agenda.view(name);
  if (job?.state === 'running') return isTransient(job.error) && openHome.connection.view().state !== 'working';
  return job?.state === 'waiting-for-network';
}

/** Returns a callback that reports `done / total` as the progress of `step`. */
export function progressOf(step: string, onProgress: (progress: Progress) => void): (done: number, total: number) => void {
  return (done, total) => onProgress({ step, fraction: total === 0 ? null : Math.min(1, done / total) });
}

/** Returns the chain's time or the local time, whichever is later. */
export async function timeNow({ openHome }: MemberContext): Promise<bigint> {
  const chainTime = await whileOnline(() => openHome.trade.timeSeconds(), 0n);
  return BigInt(Math.max(Number(chainTime), Math.floor(openHome.clock.nowMs() / 1000)));
}
