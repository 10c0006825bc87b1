/**
 * The entry point to the support for version 1, the legacy data format and trade protocol (docs/spec/version-1.md). It lets old trades
 * finish, and keeps old data readable. Other folders may import only this module. Each function loads its code on the first call, so a
 * network that never had version 1 never loads that code. In names, `First` stands for version 1.
 */

import type { FieldHash } from '../../dataset/field.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import { noContract } from '../../platform/rules/chain/chain.ts';
import type { FolderKeys } from '../../platform/tables/home-folders.ts';
import type { KeyedFolder } from '../../platform/tables/keyed-folder.ts';
import type { TableBlocks } from '../../platform/tables/table-file.ts';
import type { Requirement } from '../../proofs/conditions/requirement.ts';
import type { Version1Datasets } from '../../trade/owner/converted-dataset.ts';
import type { FirstWorker } from './dataset-work.ts';
import type { Version1 } from './version-1.ts';

export type { FirstWorker, Version1 };

declare module '../../platform/member/home/world.ts' {
  interface Workers {
    /** Opens a home's version 1 datasets. Call `openTables` first. */
    openFirstFiles(home: string, keys: FolderKeys): Promise<FirstWorker>;
  }
}

const opened = new WeakMap<OpenHome, Promise<Version1>>();

/** Returns a home's trades and datasets of version 1, or undefined if the network never had that version. */
export async function version1Of(openHome: OpenHome): Promise<Version1 | undefined> {
  const { world, home, folders } = openHome;
  if (openHome.isStandalone || openHome.network.contracts.sharingMarket === noContract) return undefined;
  const openFiles = () => openHome.tables.then(() => world.openFirstFiles(home, folders.keyOf));
  const version1 = opened.get(openHome) ?? import('./version-1.ts').then(({ createVersion1 }) => createVersion1(openHome, openFiles));
  opened.set(openHome, version1);
  return version1;
}

const ownDatasets = () => import('./own-datasets.ts');

export const version1Datasets: Version1Datasets = {
  convert: async (openHome, work, watch) => (await ownDatasets()).convert(await version1Of(openHome), openHome, work, watch),
  requireNoTrade: async (openHome, work) => (await ownDatasets()).requireNoTrade(await version1Of(openHome), work),
};

/** Opens the datasets of version 1 in the home folder `home`. */
export async function openFirstFiles(home: string, hash: FieldHash, keys: FolderKeys): Promise<FirstWorker> {
  return new (await import('./dataset-files.ts')).FirstDatasets(home, hash, keys);
}

/** Opens the version 1 dataset in `folder` as a table. */
export async function openFirstBlocks(folder: KeyedFolder): Promise<TableBlocks> {
  return (await import('./blocks.ts')).openBlocks(folder);
}

/** Converts the content of a request file of version 1. Returns null if it asks for more columns than version 2 allows. */
export async function readFirstRequirement(content: unknown): Promise<Requirement | null> {
  const { parseRequirementDocument } = await import('./requirement-document.ts');
  return (await import('./requirement-words.ts')).requirementOfDocument(parseRequirementDocument(content));
}
