/**
 * Finds the work that a member must not abandon: trades in which money is locked, and unfinished deletions of datasets.
 * The agenda, the member's queue of background jobs, uses this list to finish that work even if no job is stored for it.
 */

import type { OpenHome } from '../../platform/member/home/open-home.ts';
import type { LocalHome, ReadingHome } from '../../platform/member/home/ports.ts';
import type { JobName } from '../../platform/member/work/agenda/stored-jobs.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import { whileOnline } from '../../platform/rules/chain/while-online.ts';
import { hasDocument } from '../../platform/rules/documents/documents.ts';
import { unfinishedDeletions } from '../../trade/datasets/deletion-records.ts';
import { type BoughtWork, boughtDocument, needsProgram } from '../../trade/rules/purchase-workflow.ts';
import { saleDocument } from '../../trade/rules/sale-record.ts';

interface TradeKind {
  readonly kind: JobName['kind'];
  readonly family: typeof saleDocument | typeof boughtDocument;
  /** The states of a record in which money is locked. */
  readonly locked: readonly string[];
  /**
   * The states and outcomes of a record in which only the chain knows whether money is locked, for example after a crash.
   * It is locked if the offer is in one of the listed states.
   */
  readonly unsure: Readonly<Record<string, readonly string[]>>;
}

interface StoredTrade {
  readonly offerId: string;
  readonly state: string;
  readonly outcome?: string;
}

const ends = ['paid', 'at-fault', 'no-verdict'];
const tradeKinds: readonly TradeKind[] = [
  { kind: 'offer', family: saleDocument, locked: ['offered'], unsure: { granted: ['open', 'sold', ...ends] } },
  {
    kind: 'purchase',
    family: boughtDocument,
    locked: ['bought', 'opened', 'received', 'refused'],
    // A delayed payment can still buy an offer that its owner has taken back and made again.
    unsure: { found: ['sold'], fetched: ['sold', ...ends], unsold: ['sold'] },
  },
];

/** Returns the jobs that must still be finished. If `only` is given, checks just that job. */
export async function unfinishedJobs(openHome: OpenHome, only?: JobName): Promise<JobName[]> {
  const hasKind = ({ kind }: Pick<JobName, 'kind'>) => only === undefined || only.kind === kind;
  const found: JobName[] = [];
  for (const { kind, family, locked, unsure } of tradeKinds.filter(hasKind))
    for (const { offerId, state, outcome = state } of await tradesIn(openHome, family, only)) {
      if (locked.includes(state) || unsure[outcome]?.includes(await stateOnChain(openHome, offerId))) found.push({ kind, id: offerId });
    }
  if (hasKind({ kind: 'deletion' })) for (const id of await unfinishedDeletions(openHome.documents)) found.push({ kind: 'deletion', id });
  return found.filter((job) => hasKind(job) && job.id === (only?.id ?? job.id));
}

/** Counts the purchases whose check has not passed, and whose complaint the judges have not stored. It works offline. */
export async function countUnsafePurchases({ openHome, agenda }: MemberContext): Promise<number> {
  // Without a job, no payment is on its way for a purchase that is only fetched.
  const isRunning = ({ state, offerId }: BoughtWork) => state !== 'fetched' || agenda.view({ kind: 'purchase', id: offerId }) !== undefined;
  return (await openHome.records(boughtDocument)).filter((work) => needsProgram(work) && isRunning(work)).length;
}

/** Loads the stored sales or purchases. Archived trades are skipped, because they have all ended. */
async function tradesIn(home: LocalHome, family: TradeKind['family'], only?: JobName): Promise<StoredTrade[]> {
  if (only === undefined) return home.records<typeof family.schema>(family);
  return (await hasDocument(home.documents, family(only.id))) ? home.records<typeof family.schema>(family, [family(only.id).name]) : [];
}

async function stateOnChain({ trade }: ReadingHome, offerId: string): Promise<string> {
  // While offline, the state is unknown. The program repeats this search when the chain answers again.
  return whileOnline(async () => (await trade.offer(BigInt(offerId)))?.state ?? 'none', 'unknown');
}
