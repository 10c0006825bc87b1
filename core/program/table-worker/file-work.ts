/**
 * In the desktop app, the vault (the process that holds a profile's keys) passes file work to a separate data process. This file lists the
 * methods that it may call for datasets in the older format, version 1 (`FirstDatasets`), with the schemas of their arguments.
 * Invariant: both processes parse the arguments. In the vault, parsing strips extra fields, such as secret keys.
 * In the data process, parsing rejects malformed paths and ids before any file is touched.
 */

import { z } from 'zod';
import type { FirstWorker } from '../../features/version-1/index.ts';
import { offerIdText, path } from '../../platform/operations/shapes.ts';
import { hexOfLength } from '../../platform/rules/membership/enrolment.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { folderName } from '../../platform/tables/home-folders.ts';
import { bytes, folderKeys, label } from './work-shapes.ts';

const id = hexOfLength(32);
const address = hexOfLength(20);
const dataLocation = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('own'), datasetId: id }),
  z.strictObject({ kind: z.literal('received'), offerId: offerIdText }),
]);

export type FileWorkName = keyof FirstWorker;
type ArgumentsOf<Name extends FileWorkName> =
  Parameters<FirstWorker[Name]> extends [...infer Given, TransferOptions] ? Given : Parameters<FirstWorker[Name]>;

interface FileWork<Given extends readonly unknown[]> {
  readonly takes: { readonly [Index in keyof Given]: z.ZodType<Given[Index]> };
  /** Returns the name of the folder whose key the method needs. */
  readonly opens: (...args: Given) => string;
  /**
   * Returns the id of the dataset or received data that the method writes to.
   * If several calls write to the same data, they run one at a time, in order.
   */
  readonly writes?: (...args: Given) => string;
}

export const fileWork: { readonly [Name in FileWorkName]: FileWork<ArgumentsOf<Name>> } = {
  description: { takes: [dataLocation], opens: folderName.at },
  unpack: {
    takes: [dataLocation, bytes(32, 32), label, z.object({ datasetRoot: z.bigint(), owner: address, datasetId: id })],
    opens: folderName.at,
    writes: (target) => (target.kind === 'own' ? target.datasetId : target.offerId),
  },
  saveReceived: { takes: [offerIdText, path], opens: folderName.received },
  recompute: {
    takes: [z.object({ offerId: offerIdText, datasetId: id, owner: address })],
    opens: ({ offerId }) => folderName.received(offerId),
  },
};

export const artifact = z.strictObject({ path, sha256: id, bytes: z.int().min(0) });

/** The schema of a vault's first request. The request asks the data process to clean up the files that a crash left in the vault's home. */
export const settleShape = z.strictObject({ home: path, datasetIds: z.array(id) });
/** The schema of a vault's call to one method in `fileWork`. {@link parseFileWorkArgs} validates the method's arguments. */
export const workShape = z.strictObject({
  home: path,
  name: z.enum(Object.keys(fileWork) as [FileWorkName, ...FileWorkName[]]),
  given: z.array(z.unknown()),
  keys: folderKeys,
});

/** Validates a method's arguments. */
export function parseFileWorkArgs(name: FileWorkName, args: readonly unknown[]): unknown[] {
  return z.tuple(fileWork[name].takes as unknown as [z.ZodType]).parse(args);
}

/** Returns the names of the folders that a call opens. The arguments must already be validated. */
export function foldersOf(name: FileWorkName, args: readonly unknown[]): string[] {
  return [Reflect.apply(fileWork[name].opens, undefined, args)];
}
