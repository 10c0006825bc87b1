/** Answers the operations on previews. */

import { AppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import type { Hex } from '../../../base/bytes.ts';
import { cellText } from '../../../dataset/table/csv.ts';
import { decimalText } from '../../../dataset/table/facts.ts';
import { type Preview, readPreview } from '../../../dataset/table/preview-shape.ts';
import type { Column } from '../../../dataset/table/table.ts';
import type { PreviewView, previewOperations } from '../../../operations/previews.ts';
import type { RequestOf, ResponseOf } from '../../../operations/table.ts';
import type { TradeOffer } from '../../../sharing/trade/market.ts';
import { describedHash } from '../../../sharing/trade/messages.ts';
import { claimIn, type PreviewClaim } from '../../../sharing/trade/preview-claim.ts';
import { offerChanged } from '../../../sharing/trade/purchase-workflow.ts';
import { judgeRules, nodeRules, PREVIEW_RULE } from '../../../sharing/trade/rules.ts';
import type { Participant } from '../home/participant.ts';
import { type Answers, isOwn, type Member } from '../member.ts';
import { requireOfferAsRead } from '../trade/offers-read.ts';
import { fetchPreview, ownPreview } from '../trade/previews.ts';
import { judgesKnowing, nodesKnowing } from '../trade/updates.ts';
import { unknownOffer } from './offer-views.ts';

export function previewAnswers(member: Member): Answers<keyof typeof previewOperations> {
  const { participant } = member;
  return {
    'offer.preview': (asked) => offerPreview(member, asked),
    'offer.updatesNeeded': async () => {
      const market = participant.network.contracts.tradeMarket;
      if (market === undefined) return { storageNodes: [], judges: [] };
      const [nodes, judges] = await Promise.all([
        nodesKnowing(participant, nodeRules.rules),
        judgesKnowing(participant.pkg.listed(), judgeRules.rules, market),
      ]);
      return { storageNodes: nodes.outdated, judges: judges.outdated };
    },
  };
}

async function offerPreview(member: Member, asked: RequestOf<'offer.preview'>): Promise<ResponseOf<'offer.preview'>> {
  const { participant } = member;
  const offer = await participant.trade.offer(BigInt(asked.offerId));
  if (offer === null) throw unknownOffer(asked.offerId);
  const { words, answer } = await participant.trade.offerWords(offer.offerId);
  const described = describedHash(answer, words);
  if (asked.described === undefined) await requireOfferAsRead(participant, asked.offerId, described);
  else if (asked.described !== described) throw offerChanged();
  const preview = await previewFor(participant, offer, requireClaim(words));
  const { isMajority, outdated, silent } = await judgesKnowing(await participant.pkg.current(), [PREVIEW_RULE], offer.market);
  return {
    preview: viewOf(preview),
    described: isOwn(member, offer.buyer) ? described : null,
    isChecked: isMajority,
    judges: { outdated, silent },
  };
}

/** @throws AppError `PREVIEW_NONE`, `PREVIEW_UNKNOWN` */
function requireClaim(words: string): PreviewClaim {
  const claim = claimIn(words);
  if (claim === null)
    throw new AppError('PREVIEW_NONE', {
      what: 'The owner gave this offer no preview.',
      consequence: 'The data cannot be seen before the purchase.',
      remedy: 'Decide by the proved conditions, or choose another offer.',
    });
  if (claim !== 'unknown') return claim;
  throw new AppError('PREVIEW_UNKNOWN', {
    what: 'This offer has a kind of preview that this version of Vouchsafe does not know.',
    consequence: 'It is not shown, and this program does not compare the delivered data with it.',
    remedy: 'Update Vouchsafe, or decide by the proved conditions.',
  });
}

/** The buyer fetches the preview, and the owner computes it. */
async function previewFor(participant: Participant, offer: TradeOffer, claim: PreviewClaim): Promise<Preview> {
  const own = (account: Hex) => participant.pseudonyms.find(({ address }) => address === account);
  const buyer = own(offer.buyer);
  if (buyer !== undefined) return fetchPreview(participant, offer, buyer.index, claim);
  if (own(offer.owner) !== undefined) return trusted(await ownPreview(participant, offer.datasetId, claim.level));
  throw new AppError('OFFER_NOT_YOURS', {
    what: "The offer was made for another buyer's request.",
    consequence: 'Only that buyer can see its preview.',
    remedy: 'Use the home that published the request.',
  });
}

function trusted(text: string): Preview {
  const preview = readPreview(text);
  assert(preview !== null, 'a preview that this program made must be readable');
  return preview;
}

/** Converts the stored integers of a preview to numbers and times. */
export function viewOf({ level, rows, width, time, columns, shown }: Preview): PreviewView {
  const textOf = (column: Pick<Column, 'kind' | 'decimals'>, cell: string | null = null) =>
    cell === null || column.kind === 'text' ? cell : cellText(column, BigInt(cell));
  const timeOf = (cell?: string | null) => time && textOf({ kind: 'time', decimals: time.decimals }, cell);
  return {
    ...{ level, rows, first: timeOf(time?.first), last: timeOf(time?.last), width, shown: shown.length },
    columns: columns.map((column, position) => {
      const { title, kind, unit, decimals } = column;
      const runs = (kind === 'number' ? shown[position] : undefined)?.runs.map(([count, least, mean, greatest], run) => ({
        ...{ time: timeOf(time?.starts[run]), count },
        ...{ least: textOf(column, least), mean: textOf(column, mean), greatest: textOf(column, greatest) },
      }));
      return { title, kind, unit, step: kind === 'text' ? null : decimalText(1n, decimals), runs: runs ?? null };
    }),
    sample: (shown[0]?.sample ?? []).map((_, row) =>
      columns.slice(0, shown.length).map((column, position) => textOf(column, shown[position]?.sample[row])),
    ),
  };
}
