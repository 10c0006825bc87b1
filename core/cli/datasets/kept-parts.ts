/** `dataset delete` and `dataset discard` keep a dataset's parts and other versions. This file reports them, and how the parts are sold. */

import type { Call } from '../../platform/member/work/member-context.ts';
import type { ResponseOf } from '../../platform/operations/table.ts';
import type { DatasetTrades } from '../../trade/operations/datasets.ts';

interface Kept {
  readonly keptParts: { readonly datasetId: string; readonly name: string; readonly sales: readonly string[] }[];
  readonly keptOffers: DatasetTrades['openOffers'];
}

export async function findKept(call: Call, datasetId: string): Promise<Kept> {
  const { items: parts } = await call('dataset.list', { partsOf: datasetId });
  const kept: Kept = { keptParts: [], keptOffers: [] };
  if (parts.length === 0) return kept;

  const trades = await call('dataset.trades', { datasetIds: parts.map((part) => part.datasetId) });
  const shares = (await call('share.list', {})).filter(({ state }) => state !== 'ending' && state !== 'ended');
  for (const [index, part] of parts.entries()) {
    const offers = trades[index]?.openOffers.filter((offer) => offer.datasetId === part.datasetId) ?? [];
    const listings = (await call('listing.mine', { datasetId: part.datasetId })).items;
    const sales = [
      ...offers.map(({ offerId, title }) => `open offer ${offerId}${title ? ` for "${title}"` : ''}`),
      ...listings.map(({ title }) => `listing "${title}"`),
      ...shares.filter((share) => (share.partId ?? share.datasetId) === part.datasetId).map((share) => `share ${share.shareId}`),
    ];
    kept.keptParts.push({ datasetId: part.datasetId, name: part.name, sales });
    kept.keptOffers.push(...offers);
  }
  return kept;
}

export function keptVersionLines({ keptVersions = [] }: ResponseOf<'dataset.remove'>): string[] {
  if (keptVersions.length === 0) return [];
  const lines = keptVersions.map(({ datasetId, number }) => `  ${datasetId}  version ${number}`);
  return ['These versions of it are kept, with their offers, listings and shares:', ...lines];
}

export function keptLines({ keptParts, keptOffers }: Kept): string[] {
  if (keptParts.length === 0) return [];
  return [
    'These parts of it are kept:',
    ...keptParts.flatMap(({ datasetId, name, sales }) => [`  ${datasetId}  ${name}`, ...sales.map((sale) => `    ${sale}`)]),
    ...(keptOffers.length > 0 ? ['Their open offers can still be bought, and the buyers then get the readings.'] : []),
  ];
}
