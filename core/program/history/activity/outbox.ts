/**
 * Lists a member's actions that the chain has not recorded yet. They come from two places: the *outbox*, which holds signed transactions
 * until they are final, and the *agenda*, the queue of background jobs that have yet to send theirs.
 */

import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import type { ResponseOf } from '../../../platform/operations/table.ts';
import { outboxDocument } from '../../../platform/rules/workflows/outbox.ts';
import { unlessMissing } from '../../../platform/system/atomic-file.ts';

type OutboxStep = ResponseOf<'outbox.list'>[number];

/** Maps the name of a transaction in the outbox to its subject. The first match wins. Some names occur only on the first market. */
const stepKinds: readonly (readonly [RegExp, OutboxStep['kind']])[] = [
  [/^record\b/, 'dataset'],
  [/^(publish|close|fund|reclaim)\b/, 'requirement'],
  [/^(enrol|withdraw|revoke-delegate)\b/, 'identity'],
  [/^(buy|accept|confirm|acknowledge|notdelivered|refund)\b/, 'purchase'],
  [/^(offer|readings|take-back|segment|aggregate|grant|post|claim|expire|revoke)\b/, 'offer'],
];

export async function outboxList({ openHome, agenda }: MemberContext): Promise<OutboxStep[]> {
  const waiting = agenda
    .views()
    .filter(({ state }) => state !== 'paused' && state !== 'waiting-for-other')
    .map(({ entry, state }) => ({
      name: `${entry.kind}-${entry.id}`,
      state: 'waiting' as const,
      method: state,
      kind: entry.kind === 'deletion' ? 'dataset' : entry.kind,
      since: entry.sinceMs,
    }));

  const sent: OutboxStep[] = [];
  for (const name of await openHome.outbox.pending()) {
    const method = name.split('-')[0] ?? name;
    // The step may have ended since it was listed.
    const since = await openHome.savedAtMs(outboxDocument(name)).catch(unlessMissing);
    if (typeof since === 'number') sent.push({ name, state: 'sent', method, kind: kindOf(name), since });
  }
  return [...sent, ...waiting];
}

function kindOf(step: string): OutboxStep['kind'] {
  return stepKinds.find(([pattern]) => pattern.test(step))?.[1] ?? 'other';
}
