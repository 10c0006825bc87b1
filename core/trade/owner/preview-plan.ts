/**
 * Shows an owner the preview that buyers would see before paying, such as a chart or some rows.
 * Several previews of the same readings can reveal more than each one alone.
 * So this file also finds the earlier previews of those readings, and shows them combined with the new one.
 */

import type { Hex } from '../../base/bytes.ts';
import type { PreviewLevel } from '../../dataset/table/preview-shape.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import type { RequestOf, ResponseOf } from '../../platform/operations/table.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { datasetOverview } from '../datasets/datasets.ts';
import { datasetNameOf, lineages } from '../datasets/lineage.ts';
import { overlapFinder } from '../datasets/overlaps.ts';
import { planPart } from '../datasets/parts.ts';
import { hasBacklog } from '../datasets/restore-backlog.ts';
import {
  datasetsPreviewed,
  joinPreviews,
  levelsSent,
  ownPreview,
  ownPreviewView,
  type PreviewWithSources,
  plannedPreview,
} from '../market/previews/previews.ts';
import type { Footprint } from '../rules/overlap.ts';
import { tableOfDataset } from './converted-dataset.ts';

type Plan = ResponseOf<'offer.planPreview'>;

/** The most earlier previews that are combined, because each one needs a read of its table. */
const EARLIER_MAX = 10;

export async function planPreview(
  openHome: OpenHome,
  { datasetId, cut, level }: RequestOf<'offer.planPreview'>,
  options: Pick<TransferOptions, 'signal'> = {},
): Promise<Plan> {
  const source = await tableOfDataset(openHome, datasetId as Hex, options);
  const { footprint } = await planPart(openHome, source, cut, false, options);
  const preview = ownPreviewView(await plannedPreview(openHome, source.datasetId, cut, level, options.signal));

  const sent = await overlappingPreviews(openHome, footprint);
  const { newestFirst } = await datasetOverview(openHome);
  const existing = newestFirst.flatMap((work) => sent.filter((each) => each.datasetId === work.datasetId)).slice(0, EARLIER_MAX);
  const others: (PreviewWithSources & { readonly name: string })[] = [];
  for (const each of existing) {
    const other = ownPreviewView(await ownPreview(openHome, each.datasetId, each.level, options.signal));
    const name = (await datasetNameOf(openHome, each.datasetId)) ?? '';
    if (JSON.stringify(other) !== JSON.stringify(preview)) others.push({ preview: other, sources: each.sources, name });
  }

  const leftOut = sent.length - existing.length;
  if (others.length + leftOut === 0) return { preview, together: null };
  const earlier = others.map((other) => ({ name: other.name, level: other.preview.level }));
  return { preview, together: { earlier, leftOut, preview: joinPreviews({ preview, sources: footprint.columns }, others) } };
}

interface SentPreview extends Pick<PreviewWithSources, 'sources'> {
  readonly datasetId: Hex;
  readonly level: PreviewLevel;
}

/**
 * Lists the sent previews that have a column in common with these readings, and may overlap them in time.
 * Previews of deleted datasets count too.
 */
async function overlappingPreviews(openHome: LocalHome, footprint: Footprint): Promise<SentPreview[]> {
  const { yes, unknown } = (await overlapFinder(openHome, await datasetsPreviewed(openHome)))(footprint);
  const known = await lineages(openHome);
  const isRestoring = await hasBacklog(openHome.documents);
  const sent: SentPreview[] = [];
  for (const datasetId of [...yes, ...unknown]) {
    const sources = known.get(datasetId)?.columns ?? [];
    const isPending = isRestoring && !known.has(datasetId);
    if (isPending || sources.some((title) => title !== null && footprint.columns.includes(title)))
      for (const level of await levelsSent(openHome, datasetId)) sent.push({ datasetId, level, sources });
  }
  return sent;
}
