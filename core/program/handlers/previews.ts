/**
 * Handles the operations on previews. A preview is a chart, and perhaps some rows, that an owner lets a buyer see before paying.
 * The offer holds its hash (the *claim*), so the delivered data can be compared with it.
 * These handlers show or plan a preview, and report whether the judges, who decide disputed sales, can make that comparison.
 */

import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { memoizedByKey } from '../../platform/member/home/memo.ts';
import type { TradingHome } from '../../platform/member/home/ports.ts';
import { type Handlers, isOwn, type MemberContext } from '../../platform/member/work/member-context.ts';
import type { RequestOf, ResponseOf } from '../../platform/operations/table.ts';
import type { TradeOffer } from '../../platform/rules/market/market.ts';
import { describedHash } from '../../platform/rules/market/messages.ts';
import { claimIn, type PreviewClaim } from '../../platform/rules/market/preview-claim.ts';
import { requireOfferAsRead } from '../../trade/buyer/purchases.ts';
import { checkJudges, type JudgeCheck } from '../../trade/market/judge-check.ts';
import { describePreview, fetchPreview, ownPreview, ownPreviewView } from '../../trade/market/previews/previews.ts';
import type { PreviewView, previewOperations } from '../../trade/operations/previews.ts';
import { planPreview } from '../../trade/owner/preview-plan.ts';
import { offerChanged } from '../../trade/rules/purchase-workflow.ts';
import { unknownOffer } from '../history/trades/offer-views.ts';

/** How long to cache which judges answer, because the app shows many offers at once. */
const JUDGES_CACHE_MS = 10_000;
const judgesCache = memoizedByKey<JudgeCheck>(1);

export function previewHandlers(member: MemberContext): Handlers<keyof typeof previewOperations> {
  const { openHome } = member;
  return {
    'offer.preview': (query, { signal }) => offerPreview(member, query, signal),
    'offer.planPreview': (query, { signal }) => planPreview(openHome, query, { signal }),
  };
}

/**
 * Returns an offer's preview, and whether a majority of the judges can check it. `described` is a hash of the offer's JSON description
 * (`words`) and of its columns' hash (`answer`). It shows whether the owner has changed the offer since the user read it.
 */
async function offerPreview(
  member: MemberContext,
  query: RequestOf<'offer.preview'>,
  signal: AbortSignal,
): Promise<ResponseOf<'offer.preview'>> {
  const { openHome } = member;
  const offer = await openHome.trade.offer(BigInt(query.offerId));
  if (offer === null) throw unknownOffer(query.offerId);
  const { words, answer } = await openHome.trade.publishedOffer(offer.offerId);
  const described = describedHash(answer, words);
  if (query.described === undefined) await requireOfferAsRead(openHome, query.offerId, described);
  else if (query.described !== described) throw offerChanged();
  const preview = await previewFor(openHome, offer, requireClaim(words), signal);

  const key = `${offer.market} ${Math.floor(openHome.clock.nowMs() / JUDGES_CACHE_MS)}`;
  const askJudges = async () => checkJudges(await openHome.pkg.current(), offer.market);
  const { isMajority, silent } = await judgesCache(openHome, key, askJudges);
  return { preview, described: isOwn(member, offer.buyer) ? described : null, isChecked: isMajority, judges: { silent } };
}

/** Returns the preview's level and hash from an offer's description. @throws AppError `PREVIEW_NONE`, `PREVIEW_UNKNOWN` */
function requireClaim(description: string): PreviewClaim {
  const claim = claimIn(description);
  if (claim === null)
    throw new AppError('PREVIEW_NONE', {
      what: 'The owner gave this offer no preview.',
      consequence: 'The data cannot be seen before the purchase.',
      remedy: 'Judge the offer by the conditions that its data is proved to meet, or choose another offer.',
    });
  if (claim !== 'unknown') return claim;
  throw new AppError('PREVIEW_UNKNOWN', {
    what: 'This offer has a kind of preview that this version of Vouchsafe does not know.',
    consequence: 'It is not shown, and this program does not compare the delivered data with it.',
    remedy: 'Update Vouchsafe to see the preview, or judge the offer by the conditions that its data is proved to meet.',
  });
}

/** Returns an offer's preview. The buyer fetches it from the storage nodes, and the owner computes it from the dataset. */
async function previewFor(openHome: TradingHome, offer: TradeOffer, claim: PreviewClaim, signal: AbortSignal): Promise<PreviewView> {
  const own = (account: Hex) => openHome.pseudonyms.find(({ address }) => address === account);
  const buyer = own(offer.buyer);
  if (buyer !== undefined) return describePreview(await fetchPreview(openHome, offer, buyer.index, claim));
  if (own(offer.owner) !== undefined) return ownPreviewView(await ownPreview(openHome, offer.datasetId, claim.level, signal));
  throw new AppError('OFFER_NOT_YOURS', {
    what: "The offer was made for another buyer's request.",
    consequence: 'Only that buyer can see its preview.',
    remedy: 'Use the home that published the request.',
  });
}
