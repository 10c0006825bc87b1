/** Encrypts the dataset folders of the two previews. */

import { otherDatasetIds } from '../../platform/member/home/period-names.ts';
import { sealFolders } from '../../platform/tables/folder-sealing.ts';
import type { MigrationContext } from './step.ts';

export async function migrate({ store, documents, onProgress, warn }: MigrationContext): Promise<void> {
  await sealFolders(store.folder, store.folderKey, { onSealing: onProgress, onNotSealed: warn }, await otherDatasetIds(documents));
}
