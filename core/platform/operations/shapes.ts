/**
 * The basic schemas from which the other files in this folder build their requests and responses: ids, amounts, texts, errors and progress.
 * Those files declare operations, the calls that the app's windows and the command line can make (see table.ts).
 */

import { z } from 'zod';
import { errorCodeShape } from '../../base/error-code-shape.ts';
import { localizedTextShape } from '../../base/localized-text-shape.ts';
import { visibleText } from '../../base/visible-text.ts';

const hex = (byteLength: number) => z.string().regex(new RegExp(`^0x[0-9a-f]{${2 * byteLength}}$`));
export const id32 = hex(32);
export const address = hex(20);
export const applicationIdText = hex(16);
export const offerIdText = z.string().regex(/^(0|[1-9][0-9]{0,77})$/);
export const wei = z.string().regex(/^(0|[1-9][0-9]{0,77})$/);
/** A month such as `2026-03` or a year, in this machine's time zone. */
export const periodText = z.string().regex(/^\d{4}(-(0[1-9]|1[0-2]))?$/);
/** The latest time that a JavaScript `Date` can hold. */
export const secondsMax = 8_640_000_000_000;
export const seconds = z.int().min(0).max(secondsMax);
/** Limits a time from the chain to the range that a `Date` can hold. Other members can publish any number as a time. */
export function secondsView(seconds: bigint): number {
  return Number(seconds < secondsMax ? seconds : secondsMax);
}
export const localId = z.string().regex(/^[a-z0-9]{8,32}$/);
/** Returns a schema for displayed text. The text may be untrusted, so `visibleText` sanitises it. */
export const line = (lengthMax: number) => z.string().max(lengthMax).overwrite(visibleText);
/** The maximum length of a sentence in an error. The limit also applies to each value that is inserted into the sentence. */
export const sentenceLengthMax = 4000;
/** The maximum length of a task's label. */
export const subjectLengthMax = 300;
/** The maximum depth to which sentences can be nested. For example, an error can quote a service's error, which quotes a third error. */
export const sentenceDepth = 8;
/** A sentence that the window translates into the user's language. */
export const localizedText = localizedTextShape(line(sentenceLengthMax), sentenceDepth);
/** An `AppError` as it is sent to a window. */
export const errorView = z.strictObject({
  code: errorCodeShape(line(100)),
  what: localizedText,
  consequence: localizedText,
  remedy: localizedText,
  data: z.record(z.string(), z.union([z.string(), z.number(), z.boolean(), z.null()])),
});
export type ErrorView = z.infer<typeof errorView>;

export const seriesName = z.string().min(1).max(300);
export const languageName = z.enum(['en', 'de']);
export type Language = z.infer<typeof languageName>;
export const roleName = z.enum(['owner', 'consumer']);
export type RoleName = z.infer<typeof roleName>;
/**
 * The item that a task, notification or link refers to. `side` is the user's role in the trade.
 * The window uses these fields to choose the screen that shows the item.
 */
export const aboutView = z.strictObject({
  kind: z.enum([
    'dataset',
    'requirement',
    'offer',
    'received',
    'application',
    'membership',
    'proposal',
    'network',
    'listing',
    'source',
    'feed',
    'subscription',
    'share',
    'fleet',
  ]),
  /**
   * The item's id, or the name of a source, feed or fleet. For received data, this is the offer's id.
   * For an application, a proposal or a network, it is the network's id.
   */
  id: line(80),
  side: roleName,
});
export type AboutView = z.infer<typeof aboutView>;

/** `webassembly` is the fast prover, and `snarkjs` is the fallback. */
export const proofEngine = z.enum(['webassembly', 'snarkjs']);

export const progressView = z.strictObject({
  /** The translation key of the current step. */
  step: line(80),
  /** Null if the progress is unknown. */
  fraction: z.number().min(0).max(1).nullable(),
  detail: localizedText.optional(),
});
export type ProgressView = z.infer<typeof progressView>;
/** An entry in the window's list of tasks: work that is running, is waiting or has recently finished. */
export const taskView = z.strictObject({
  id: localId,
  /** The name of the IPC channel whose call started the task. For background work, this is the kind of that work. */
  kind: line(80),
  /** The name or id of the item that the task works on. */
  subject: line(subjectLengthMax),
  about: aboutView.nullable(),
  state: z.enum(['running', 'waiting-for-network', 'done', 'proposed', 'failed', 'cancelled']),
  progress: progressView.nullable(),
  error: errorView.nullable(),
  cancellable: z.boolean(),
  startedAtMs: z.int(),
  endedAtMs: z.int().nullable(),
});
export type TaskView = z.infer<typeof taskView>;

/** The request of a call without arguments. */
export const nothing = z.strictObject({});
/** The response of a call without a result. */
export const done = z.strictObject({});
export const shortName = line(80).trim().min(1);
/** The response of a call that sends a transaction: the block in which that transaction became final. */
export const final = z.strictObject({ blockNumber: z.int() });
export const datasetRef = z.strictObject({ datasetId: id32 });
export const requirementRef = z.strictObject({ requestId: id32 });
/** The file beside an export that describes its columns, or null if none was written. */
export const descriptionPath = z.string().nullable().exactOptional();
export const offerRef = z.strictObject({ offerId: offerIdText });
/** The path of a file on this machine. A window never names a path: Electron's main process adds it to the window's call. */
export const path = z.string().min(1).max(4096);
/** The additional files of an import. They are joined with the first file into one table. */
export const morePaths = z.array(path).max(499).exactOptional();
/** A random id by which a window names a file that the user chose (electron/main/calls/file-tokens.ts). */
export const fileToken = localId;
export const moreFiles = z.array(fileToken).max(499).exactOptional();
/** The response of a call that saves a file. The path is null if the user cancels the save dialog. */
export const savedFile = z.strictObject({ path: z.string().max(4096).nullable() });

/** The kinds of data that can change. A window reloads its queries about a kind that has changed. */
export const topicName = z.enum([
  'datasets',
  'requirements',
  'offers',
  'received',
  'catalogue',
  'listings',
  'orders',
  'sources',
  'feeds',
  'subscriptions',
  'shares',
  'delegates',
  'health',
  'activity',
  'people',
  'identity',
  'network',
  'outbox',
  'operator',
  'ceremony',
]);
export type Topic = z.infer<typeof topicName>;

export type DeepReadonly<Value> = { readonly [Key in keyof Value]: DeepReadonly<Value[Key]> };

export type CallResponse<Value> = { readonly ok: true; readonly value: Value } | { readonly ok: false; readonly error: ErrorView };
