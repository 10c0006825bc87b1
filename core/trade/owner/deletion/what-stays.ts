/** Finds the versions and the parts that stay when a dataset is deleted or discarded. Works offline. */

import type { Hex } from '../../../base/bytes.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { datasets } from '../../datasets/datasets.ts';
import { offerPartsOf, partsOf } from '../../datasets/lineage.ts';
import { histories } from '../../datasets/versions.ts';
import type { KeptView } from '../../operations/datasets.ts';

/** Lists the existing parts of some datasets, except those that the program has cut from an existing dataset. */
export async function listedParts(openHome: LocalHome, datasetIds: readonly Hex[]): Promise<NonNullable<KeptView['keptParts']>> {
  const works = await datasets(openHome);
  const partIds = new Set((await Promise.all(datasetIds.map((id) => partsOf(openHome, id)))).flat());
  for (const { datasetId } of works) for (const partId of await offerPartsOf(openHome, datasetId)) partIds.delete(partId);
  return works.filter(({ datasetId }) => partIds.has(datasetId)).map(({ datasetId, name }) => ({ datasetId, name }));
}

/** Names the versions and the parts that stay when `deletedIds` are gone. */
export async function keptWithout(openHome: LocalHome, deletedIds: readonly Hex[]): Promise<KeptView> {
  const isKept = ({ datasetId }: { readonly datasetId: string }) => !deletedIds.includes(datasetId as Hex);
  const { existing } = (await histories(openHome))(deletedIds[0] as Hex);
  const keptVersions = existing.filter(isKept).map(({ datasetId, number }) => ({ datasetId, number }));
  const keptParts = (await listedParts(openHome, deletedIds)).filter(isKept);
  return { ...(keptVersions.length > 0 && { keptVersions }), ...(keptParts.length > 0 && { keptParts }) };
}
