/**
 * The port for heavy file work and for parsing untrusted datasets of version 1. dataset-files.ts implements it.
 * The command line does this work in its main process. The app uses a separate process that does not hold the user's private keys.
 */
import type { Hex } from '../base/bytes.ts';
import type { FileLabel } from '../crypto/file-stream.ts';
import type { TransferOptions } from '../sharing/service-ports.ts';
import type { DatasetDocument } from './dataset-folder.ts';

/** Identifies a dataset that the user owns or has received. */
export type DatasetPlace = { readonly kind: 'own'; readonly datasetId: Hex } | { readonly kind: 'received'; readonly offerId: string };

/** Hashes recomputed from the received data on disk. */
export interface Recomputed {
  readonly fileSha256: Hex;
  readonly datasetRoot: bigint;
  /** Null when the ciphertext is no longer there. */
  readonly ciphertextSha256: Hex | null;
  readonly document: DatasetDocument;
}

export interface FirstWorkshop {
  /** Reads a dataset's `dataset.json`. Returns undefined if the dataset is not in this home. */
  description(place: DatasetPlace): Promise<DatasetDocument | undefined>;
  /** Decrypts an offer's payload, checks it against the chain and writes it to its own folder. Idempotent. */
  unpack(
    work: { readonly offerId: string; readonly datasetId: Hex },
    key: Uint8Array,
    label: FileLabel,
    expected: { datasetRoot: bigint; owner: Hex; datasetId: Hex },
    options: TransferOptions,
  ): Promise<void>;
  /** Copies a received original file to a new file. Fails if the original has changed since it was received and checked. */
  saveReceived(offerId: string, path: string, options: TransferOptions): Promise<{ sha256: Hex; bytes: number; name: string }>;
  /** Recomputes the hashes and the root of a received dataset. @throws AppError `PURCHASE_NOT_RECEIVED` */
  recompute(work: { offerId: string; datasetId: Hex; owner: Hex }, options: TransferOptions): Promise<Recomputed>;
}
