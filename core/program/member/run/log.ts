/**
 * Writes the log of `vouchsafe run`, the long-running process that trades for a member on a server (docs/manual/command-line.md).
 * Notifications, deliveries, the steps of jobs and changes of health each become a log entry.
 */
import { english } from '../../../base/sentence.ts';
import type { MemberEvents, MemberHost } from '../../../platform/member/work/member-context.ts';

export type Log = (event: string, data: object) => void;

export function loggingHost(log: Log, warn: (line: string) => void): MemberHost {
  /** The last entry of each unfinished task. Progress within a step and repeated failures are not logged. */
  const logged = new Map<string, string>();
  const listeners: { readonly [Name in keyof MemberEvents]?: (value: MemberEvents[Name]) => void } = {
    notice: ({ about, title, body }) => log('notice', { kind: about.kind, id: about.id, text: english(title), body: english(body) }),
    delivery: (delivery) => log('delivery', delivery),
    revision: (revision) => log('revision', revision),
    renewed: () => log('network-renewed', {}),
    work: ({ id, kind, subject, state, progress, error }) => {
      const failure = error && { error: error.code, text: english(error.what), remedy: english(error.remedy) };
      const data = { kind, subject, state, step: progress?.step, ...failure };
      const text = JSON.stringify(data);
      if (logged.get(id) !== text) log('job', data);
      if (state === 'running' || state === 'waiting-for-network') logged.set(id, text);
      else logged.delete(id);
    },
  };
  return {
    notify: (event, value) => listeners[event]?.(value),
    log: warn,
    logDownload: ({ doneBytes, bytes }) => {
      const text = `Downloading the keys for proofs: ${Math.ceil(doneBytes / 1e6)} of ${Math.ceil(bytes / 1e6)} MB`;
      log('download', { text, doneBytes, bytes });
    },
    logHealth: ({ about: { kind, id }, name, health: { state, sinceMs, cause, why, remedy, needsAttention } }) => {
      const since = sinceMs === null ? null : new Date(sinceMs).toISOString();
      log('health', { kind, id, name, state, since, cause, why: english(why), remedy: remedy && english(remedy), needsAttention });
    },
    translate: english,
  };
}
