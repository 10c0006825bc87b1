/** Finds the trades in which money is locked, and the unfinished deletions. The agenda brings them to their end, even if no job is stored for them. */

import { hasDocument } from '../../../sharing/documents.ts';
import { saleDocument } from '../../../sharing/trade/offer-workflow.ts';
import { boughtDocument } from '../../../sharing/trade/purchase-workflow.ts';
import { whileOnline } from '../../../sharing/while-online.ts';
import { unfinishedDeletions } from '../data/datasets/deletion-records.ts';
import type { Participant } from '../home/participant.ts';
import type { LocalHome, ReadingHome } from '../home/ports.ts';
import type { JobName } from '../work/agenda/stored-jobs.ts';

interface Records {
  readonly kind: JobName['kind'];
  readonly family: typeof saleDocument | typeof boughtDocument;
  readonly locked: readonly string[];
  /** The next step of this state locks the money. After a crash, only the chain knows whether it did. */
  readonly unsure?: { readonly state: string; readonly onChain: readonly string[] };
}

const ends = ['paid', 'at-fault', 'no-verdict'];
const records: readonly Records[] = [
  { kind: 'offer', family: saleDocument, locked: ['offered'], unsure: { state: 'granted', onChain: ['open', 'sold', ...ends] } },
  {
    kind: 'purchase',
    family: boughtDocument,
    locked: ['bought', 'opened', 'received', 'refused'],
    unsure: { state: 'fetched', onChain: ['sold', ...ends] },
  },
];

/** Lists the jobs that are under way. With `only`, looks at that job alone. */
export async function underWay(participant: Participant, only?: JobName): Promise<JobName[]> {
  const older = (await (await participant.version1)?.underWay()) ?? [];
  const found: JobName[] = older.filter(({ kind, id }) => only === undefined || (only.kind === kind && only.id === id));
  for (const { kind, family, locked, unsure } of records.filter(({ kind }) => only === undefined || only.kind === kind))
    for (const { offerId, state } of await tradesIn(participant, family, only)) {
      if (locked.includes(state) || (state === unsure?.state && unsure.onChain.includes(await stateOnChain(participant, offerId))))
        found.push({ kind, id: offerId });
    }
  for (const id of (only?.kind ?? 'deletion') === 'deletion' ? await unfinishedDeletions(participant.documents) : [])
    if (id === (only?.id ?? id)) found.push({ kind: 'deletion', id });
  return found;
}

/** Leaves out the archive, whose trades have all ended. */
async function tradesIn(home: LocalHome, family: Records['family'], only?: JobName): Promise<{ offerId: string; state: string }[]> {
  if (only === undefined) return home.records<typeof family.schema>(family);
  return (await hasDocument(home.documents, family(only.id))) ? home.records<typeof family.schema>(family, [family(only.id).name]) : [];
}

async function stateOnChain({ trade }: ReadingHome, offerId: string): Promise<string> {
  // The program asks again when the chain answers.
  return whileOnline(async () => (await trade.offer(BigInt(offerId)))?.state ?? 'none', 'unknown');
}
