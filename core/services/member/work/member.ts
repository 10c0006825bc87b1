/** The state that all features of a member's program share, and the types of the functions that handle its operations. */

import type { KeptSources } from '../../../adapters/sources/kept-sources.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { LocalizedText } from '../../../base/sentence.ts';
import type { HealthEntryView } from '../../../operations/health.ts';
import type { NetworkStatusView } from '../../../operations/network.ts';
import type { ErrorView, Language, RoleName, TaskView, Topic } from '../../../operations/shapes.ts';
import type { OperationName, RequestOf, ResponseOf } from '../../../operations/table.ts';
import { type CallContext, viewOfError } from '../../hosting/link.ts';
import { isTransient } from '../../scheduler/retry-policy.ts';
import type { Scheduler } from '../../scheduler/scheduler.ts';
import type { Notice } from '../../scheduler/task.ts';
import type { Participant } from '../home/participant.ts';
import type { Agenda } from './agenda/agenda.ts';
import type { JobName } from './agenda/stored-jobs.ts';
import type { HealthMonitor } from './health/monitor.ts';
import type { Caller, Progress } from './progress.ts';
import type { Throttle } from './throttle.ts';

export { secondsView } from '../../../operations/shapes.ts';
export { whileOnline } from '../../../sharing/while-online.ts';
export type { Notice };

/** The topics that an event of the member's own pseudonyms can change. */
export const ownTopics: readonly Topic[] = ['offers', 'requirements', 'datasets', 'activity', 'people', 'identity', 'outbox'];

/** What a notice about the member itself refers to. */
export const aboutMembership = { kind: 'membership', id: '', side: 'owner' } as const;

/** The events of a member's program. */
export interface MemberEvents {
  readonly changed: { readonly topics: readonly Topic[] };
  readonly notice: Notice;
  readonly work: Omit<TaskView, 'startedAtMs' | 'endedAtMs'>;
  /** A paid period has reached a subscription's table, or its home if it has no table. Times are in ISO 8601. */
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
  };
  /** The roles that the member has on the chain. */
  readonly roles: readonly RoleName[];
  /** Whether the member watches a folder. */
  readonly watching: boolean;
  /** The ids of the queued shares and listings that the host can send now, oldest first. */
  readonly 'sales-due': readonly string[];
  /** The network has a newer file. The host must close the program and open it again. */
  readonly renewed: Record<string, never>;
}

/** The process in which a member's program runs: the app's vault, a command, or `vouchsafe run`. */
export interface MemberHost {
  notify<Name extends keyof MemberEvents>(event: Name, value: MemberEvents[Name]): void;
  /** Writes one line to the log. The line must not contain a secret. */
  log(line: string): void;
  /** A host whose notifications go to its log gets each changed health here, instead of as a line and a notification. */
  logHealth?(entry: HealthEntryView): void;
  translate(message: LocalizedText, language: Language): string;
  /** Set if the sources' processes outlive the program. */
  readonly keptSources?: KeptSources;
}

/** Calls one operation of a member's program. */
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
export interface Member {
  readonly host: MemberHost;
  readonly participant: Participant;
  readonly agenda: Agenda;
  readonly scheduler: Scheduler;
  /** Limit the purchases and the readings of listings that the background work does at a time. */
  readonly throttles: Readonly<Record<'purchases' | 'listings', Throttle>>;
  readonly health: HealthMonitor;
  /** The latest warning about each company's authority. */
  readonly warnings: Map<string, NetworkStatusView['warnings'][number]>;
  /** Aborts when the program stops. */
  readonly closing: AbortSignal;
  /** Notifies the windows that these kinds of data (topics) have changed, so they reload them. */
  readonly changed: (...topics: Topic[]) => void;
}

/** Whether an address is one of this profile's pseudonyms. */
export function isOwn({ participant }: Member, address: Hex): boolean {
  return participant.pseudonyms.some((pseudonym) => pseudonym.address === address);
}

/** Returns the error that blocks a job of the agenda, or null. */
export function blockingErrorOf({ agenda }: Member, name: JobName): ErrorView | null {
  const error = agenda.view(name)?.error ?? null;
  return error === null ? null : viewOfError(error);
}

/** Whether a job waits for the network. It stays queued during its retries, until the network works again. */
export function isQueued({ agenda, participant }: Member, name: JobName): boolean {
  const job = agenda.view(name);
  if (job?.state === 'running') return isTransient(job.error) && participant.connection.view().state !== 'working';
  return job?.state === 'waiting-for-network';
}

/** Returns a callback that reports `done / total` as the progress of `step`. */
export function progressOf(step: string, onProgress: (progress: Progress) => void): (done: number, total: number) => void {
  return (done, total) => onProgress({ step, fraction: total === 0 ? null : Math.min(1, done / total) });
}
