/** Tells the main process how many sources, feeds and subscriptions run. The report has no names, because the lock screen shows it. */
import type { HealthEntryView } from '../../../core/operations/health.ts';
import { viewOfError } from '../../../core/services/hosting/link.ts';
import type { Call } from '../../../core/services/member/member.ts';
import type { CollectingReport } from '../../views.ts';
import type { Surroundings } from '../service-process.ts';
import { name as sampleName } from './sample-machine.ts';

/** Changes within this time share one report. */
const GATHER_MS = 200;
const RETRY_MS = 10_000;

/** Returns the function to call after each change of a health. */
export function collectingReporter(call: Call, { main, log }: Surroundings, stopping: AbortSignal): () => void {
  let isDue = false;
  const sendAfter = (ms: number) => {
    if (!isDue) setTimeout(send, ms);
    isDue = true;
  };
  const send = async () => {
    isDue = false;
    try {
      main.notify('collecting', reportOf(await call('health.list', {})));
    } catch (error) {
      if (stopping.aborted) return;
      log(`the health was not read: ${viewOfError(error).code}`);
      sendAfter(RETRY_MS);
    }
  };
  return () => sendAfter(GATHER_MS);
}

export function reportOf(entries: readonly HealthEntryView[]): CollectingReport {
  // What the user has paused does not count.
  const wanted = entries.filter(({ health }) => health.state !== 'stopped' || health.needsAttention);
  const ofKind = (kind: string) => wanted.filter(({ about }) => about.kind === kind);
  return {
    sources: ofKind('source').length,
    feeds: ofKind('feed').length,
    subscriptions: ofKind('subscription').length,
    // A feed that only follows its source is no second problem.
    troubled: wanted.filter(({ health }) => health.needsAttention && health.cause !== 'source').length,
    keepsAwake: ofKind('source').some(({ name }) => name !== sampleName),
  };
}
