/**
 * Lists the methods of `FirstDatasets` (version 1) that a vault calls in the data process, and the schemas of their arguments.
 * Invariant: both processes parse the arguments. In the vault, parsing strips extra fields, such as secret keys.
 * In the data process, parsing rejects malformed paths and ids before any file is touched.
 */
import { z } from 'zod';
import { offerIdText, path } from '../../operations/shapes.ts';
import { hexOfLength } from '../../sharing/enrolment.ts';
import type { TransferOptions } from '../../sharing/service-ports.ts';
import type { FirstWorkshop } from '../../version-1/door.ts';
import { bytes, label } from './work-shapes.ts';

const id = hexOfLength(32);
const address = hexOfLength(20);
const place = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('own'), datasetId: id }),
  z.strictObject({ kind: z.literal('received'), offerId: offerIdText }),
]);

export type FileWorkName = keyof FirstWorkshop;
type GivenTo<Name extends FileWorkName> =
  Parameters<FirstWorkshop[Name]> extends [...infer Given, TransferOptions] ? Given : Parameters<FirstWorkshop[Name]>;

interface FileWork<Given extends readonly unknown[]> {
  readonly takes: { readonly [Place in keyof Given]: z.ZodType<Given[Place]> };
  /**
   * Returns the offer id of the received data that the method writes to.
   * If several calls write to the same data, they run one at a time, in order.
   */
  readonly writes?: (...given: Given) => string;
}

export const fileWork: { readonly [Name in FileWorkName]: FileWork<GivenTo<Name>> } = {
  description: { takes: [place] },
  unpack: {
    takes: [
      z.object({ offerId: offerIdText, datasetId: id }),
      bytes(32, 32),
      label,
      z.object({ datasetRoot: z.bigint(), owner: address, datasetId: id }),
    ],
    writes: ({ offerId }) => offerId,
  },
  saveReceived: { takes: [offerIdText, path] },
  recompute: { takes: [z.object({ offerId: offerIdText, datasetId: id, owner: address })] },
};

export const artifact = z.strictObject({ path, sha256: id, bytes: z.int().min(0) });

/** The schema of a vault's first request. The request asks the data process to clean up the files that a crash left in the vault's home. */
export const settleShape = z.strictObject({ home: path, datasetIds: z.array(id).max(100_000) });
/** The schema of a vault's call to one method in `fileWork`. {@link givenTo} validates the method's arguments. */
export const workShape = z.strictObject({
  home: path,
  name: z.enum(Object.keys(fileWork) as [FileWorkName, ...FileWorkName[]]),
  given: z.array(z.unknown()),
});

/** Validates a method's arguments. */
export function givenTo(name: FileWorkName, given: readonly unknown[]): unknown[] {
  return z.tuple(fileWork[name].takes as unknown as [z.ZodType]).parse(given);
}
