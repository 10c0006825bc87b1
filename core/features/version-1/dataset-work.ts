/**
 * The interface (port) for slow file operations on datasets of the legacy format (version 1), including the parsing of untrusted data.
 * dataset-files.ts implements it. The command line does this work in its main process.
 * The app uses a separate process that does not hold the user's private keys. In names, `First` stands for version 1.
 */
import type { Hex } from '../../base/bytes.ts';
import type { FileLabel } from '../../crypto/file-stream.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import type { DatasetDocument } from './dataset-folder.ts';

/** Identifies a dataset that the user owns or has received. */
export type DatasetRef = { readonly kind: 'own'; readonly datasetId: Hex } | { readonly kind: 'received'; readonly offerId: string };

/** Hashes recomputed from the received data on disk. */
export interface Recomputed {
  readonly fileSha256: Hex;
  readonly datasetRoot: bigint;
  /** Null if the encrypted file is not on disk. */
  readonly ciphertextSha256: Hex | null;
  readonly document: DatasetDocument;
}

export interface FirstWorker {
  /** Reads a dataset's `dataset.json`. Returns undefined if the dataset is not in this home. */
  description(dataset: DatasetRef): Promise<DatasetDocument | undefined>;
  /** Decrypts a payload, checks it against the record on the chain, and writes it to a new folder. Idempotent. */
  unpack(
    dataset: DatasetRef,
    key: Uint8Array,
    label: FileLabel,
    expected: { datasetRoot: bigint; owner: Hex; datasetId: Hex },
    options: TransferOptions,
  ): Promise<void>;
  /** Copies the owner's original file from the received dataset to `path`. Fails if that file has changed since it was checked. */
  saveReceived(offerId: string, path: string, options: TransferOptions): Promise<{ sha256: Hex; bytes: number; name: string }>;
  /** Recomputes the hashes and the root of a received dataset. @throws AppError `PURCHASE_NOT_RECEIVED` */
  recompute(work: { offerId: string; datasetId: Hex; owner: Hex }, options: TransferOptions): Promise<Recomputed>;
}
