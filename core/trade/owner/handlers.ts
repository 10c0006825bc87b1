/**
 * Handles the operations with which an owner finds buyers' requests that its data meets, and makes offers for them.
 * Each offer runs as a job of the agenda, the stored queue of background work, so it continues after a restart.
 * In the code, a request is also called a requirement, and `words` holds its published description.
 */

import type { Hex } from '../../base/bytes.ts';
import { viewOfError } from '../../platform/hosting/link.ts';
import type { Handlers, MemberContext } from '../../platform/member/work/member-context.ts';
import { type Caller, watchFor } from '../../platform/member/work/progress.ts';
import { requireUpgraded, tradesByVersion2 } from '../../platform/network-file/upgraded.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import { depositOf } from '../../platform/rules/market/market.ts';
import { unlessAborted } from '../../platform/system/polling.ts';
import { tradeOfferId } from '../../proofs/conditions/identifiers.ts';
import { requireDataset, requireKnownZone } from '../datasets/datasets.ts';
import { otherPreviewError } from '../market/previews/previews.ts';
import { requirePublishedRequest } from '../market/requests/published-requests.ts';
import type { OfferView } from '../operations/offers.ts';
import { requirePlainDataset } from '../rules/datasets/dataset-record.ts';
import { requestHashOf } from '../rules/seals/recipient.ts';
import { blockingErrors, offerContents } from './contents.ts';
import { tableOfDataset } from './converted-dataset.ts';
import { partForOffer } from './offered-data.ts';
import { draftSale, loadActiveSale, passingPart, requireDraftPossible, requireSale, tryRequest } from './offers.ts';
import { openRequests, requestMatches, wantedCounts } from './open-requests.ts';
import { trialView } from './trial-view.ts';

/** The view of an offer also shows what the features know about it. */
type ViewOf = (member: MemberContext, offerId: string, lookup: { side: 'owner' }, caller: Caller) => Promise<OfferView>;

export function offerHandlers(member: MemberContext, viewOf: ViewOf) {
  const { openHome } = member;

  async function continueOffer(offerId: string, caller: Caller): Promise<OfferView> {
    const attending = member.agenda.attend({ kind: 'offer', id: offerId }, caller);
    // Show the offer in the app now, because its first proof can take a long time.
    member.changed('offers');
    await attending;
    // The job has just read the chain.
    return openHome.index.reading(() => viewOf(member, offerId, { side: 'owner' }, caller), { freshMs: Infinity });
  }

  return {
    'requirement.open': async (query, { checksStrictly, matchesAllVersions, signal }) => {
      if (checksStrictly) {
        requireUpgraded(openHome);
        // Read the chain first, so a command fails while offline instead of showing outdated requests.
        await openHome.trade.timeSeconds();
      }
      return tradesByVersion2(openHome)
        ? unlessAborted(openRequests(member, query, matchesAllVersions), signal)
        : { items: [], total: 0, open: 0 };
    },
    'requirement.matches': (query, { matchesAllVersions, signal }) =>
      unlessAborted(requestMatches(member, query, matchesAllVersions), signal),
    'requirement.wanted': async ({ datasetIds }, { checksStrictly, signal }) => {
      if (checksStrictly) {
        for (const datasetId of datasetIds) await requireDataset(openHome, datasetId as Hex);
        await openHome.trade.timeSeconds();
      }
      return unlessAborted(wantedCounts(member, datasetIds), signal);
    },
    'offer.dryRun': async ({ requestId, datasetId, columns, part }, caller) => {
      requireUpgraded(openHome);
      const published = await requirePublishedRequest(openHome, requestId as Hex);
      const table = await tableOfDataset(openHome, datasetId as Hex, watchFor(caller, 'check'));
      const options = { signal: caller.signal };
      const trial = await tryRequest(openHome, published, table.datasetId, columns ?? undefined, part, options);
      return {
        ...trialView(trial.slots, trial.columns),
        words: published.requirement,
        requestHash: requestHashOf(published.request),
        passingPart: await passingPart(openHome, published, table.datasetId, trial, part, options),
      };
    },
    'offer.contents': (query, { signal }) => {
      requireUpgraded(openHome);
      return offerContents(openHome, query, { signal });
    },
    'offer.blockingErrors': async (query, { signal }) => {
      requireUpgraded(openHome);
      return (await blockingErrors(openHome, query, { signal })).map(viewOfError);
    },
    'offer.make': async (query, caller) => continueOffer(await draftOffer(member, query, caller), caller),
    'offer.continue': async ({ offerId }, caller) => {
      await requireSale(openHome, offerId);
      return continueOffer(offerId, caller);
    },
  } satisfies Partial<Handlers>;
}

/** Drafts an offer of a dataset, or of a part of it, and returns its id. */
async function draftOffer(member: MemberContext, query: RequestOf<'offer.make'>, caller: Caller): Promise<string> {
  const { openHome } = member;
  const { requestId, datasetId, columns, part, ...accepted } = query;
  requireUpgraded(openHome);
  // Start the prover's process now, so it loads on another core while the offer is checked.
  if (caller.skipsBackgroundWork) openHome.prover.engine().catch(() => undefined); // the proof reports a prover that does not start
  openHome.prepareToSign();
  const source = await tableOfDataset(openHome, datasetId as Hex, { signal: caller.signal });
  requirePlainDataset(source);
  await requireKnownZone(openHome, source.datasetId);
  const choices = { ...accepted, columns: columns ?? undefined, part };
  const { work, positions } = await partForOffer(openHome, requestId as Hex, source, choices, watchFor(caller, 'cut'));
  if (work !== source) member.changed('datasets');

  // Refuse to change the preview while the offer's job is running.
  // The job would overwrite the new draft, and send the preview that the owner no longer wants.
  const existingOffer = await loadActiveSale(openHome, tradeOfferId(requestId as Hex, work.datasetId).toString());
  if (
    existingOffer &&
    existingOffer.preview !== query.preview &&
    member.agenda.view({ kind: 'offer', id: existingOffer.offerId })?.state === 'running'
  )
    throw otherPreviewError(existingOffer);

  // These checks share one read of the chain. The offer's job repeats them.
  const { offerId, deposit } = await openHome.index.reading(async () => {
    const drafting = { ...accepted, columns: positions };
    const sale = await draftSale(openHome, member.ownerPolicy, requestId as Hex, work.datasetId, drafting, { signal: caller.signal });
    // An earlier draft was reused without checks. Refuse it before the caller announces its proofs.
    if (existingOffer) await requireDraftPossible(openHome, member.ownerPolicy, sale);
    member.changed('offers', 'datasets');
    const { request } = await requirePublishedRequest(openHome, requestId as Hex);
    return { offerId: sale.offerId, deposit: String(depositOf(request)) };
  });
  caller.onProgress({ step: 'drafted', fraction: null, note: { drafted: { offerId, deposit } } });
  return offerId;
}
