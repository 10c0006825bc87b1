/** Lists the steps that are not recorded yet. */

import { unlessMissing } from '../../../../adapters/system/atomic-file.ts';
import type { ResponseOf } from '../../../../operations/table.ts';
import { outboxDocument } from '../../../../sharing/outbox.ts';
import type { Member } from '../../work/member.ts';

/** Lists the sent transactions that are not final yet, and the steps whose transactions have not been sent yet. */
export async function outboxList({ participant, agenda }: Member): Promise<ResponseOf<'outbox.list'>> {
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
  const sent: ResponseOf<'outbox.list'> = [];
  for (const name of await participant.outbox.pending()) {
    const method = name.split('-')[0] ?? name;
    // The step may have ended since it was listed.
    const since = await participant.savedAtMs(outboxDocument(name)).catch(unlessMissing);
    if (typeof since === 'number') sent.push({ name, state: 'sent', method, kind: kindOf(method), since });
  }
  return [...sent, ...waiting];
}

function kindOf(step: string): ResponseOf<'outbox.list'>[number]['kind'] {
  if (step === 'record') return 'dataset';
  if (['publish', 'close', 'fund', 'reclaim'].includes(step)) return 'requirement';
  if (['enrol', 'withdraw'].includes(step)) return 'identity';
  if (['accept', 'confirm', 'acknowledge', 'notdelivered', 'refund'].includes(step)) return 'purchase';
  return ['offer', 'segment', 'aggregate', 'grant', 'post', 'claim', 'expire', 'revoke'].includes(step) ? 'offer' : 'other';
}
