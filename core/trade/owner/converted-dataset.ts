/** Version 2 is the current dataset format. A dataset in the older version 1 is converted when its owner first uses it. */

import type { Hex } from '../../base/bytes.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import type { Watch } from '../../platform/rules/workflows/watch.ts';
import { requireDataset } from '../datasets/datasets.ts';
import type { DatasetWork } from '../rules/datasets/dataset-record.ts';

/** What the trade needs for an owner's datasets of version 1. core/program passes it in with the `World`. */
export interface Version1Datasets {
  /** Returns the dataset's copy in version 2, which the first call makes. Returns the dataset itself if its files are missing. */
  convert(openHome: OpenHome, work: DatasetWork, watch: Watch): Promise<DatasetWork>;
  /** @throws AppError `DATASET_IN_TRADE` if a trade of version 1 still needs the dataset. */
  requireNoTrade(openHome: OpenHome, work: DatasetWork): Promise<void>;
}

declare module '../../platform/member/home/world.ts' {
  interface World {
    readonly version1Datasets: Version1Datasets;
  }
}

/** Returns a dataset in version 2 format. Earlier trades keep using the version 1 dataset. */
export async function tableOfDataset(openHome: OpenHome, datasetId: Hex, watch: Watch = {}): Promise<DatasetWork> {
  const work = await requireDataset(openHome, datasetId);
  return work.version === 2 ? work : openHome.world.version1Datasets.convert(openHome, work, watch);
}
