/** Decrypts, checks and copies the version 1 datasets that are stored in a home folder. */
import { createReadStream, existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { copyToNewFile } from '../adapters/datasets/copy-to-new-file.ts';
import { datasetPaths } from '../adapters/datasets/home-folders.ts';
import { sha256OfFile } from '../adapters/proving/artifact-store.ts';
import { decryptToFile, fileSource } from '../adapters/system/encrypted-file.ts';
import { AppError } from '../base/app-error.ts';
import { assert } from '../base/assert.ts';
import { fromHex, type Hex } from '../base/bytes.ts';
import { say } from '../base/sentence.ts';
import type { FileLabel } from '../crypto/file-stream.ts';
import type { FieldHash } from '../dataset/field.ts';
import type { TransferOptions } from '../sharing/service-ports.ts';
import { commitDataset } from './commitment.ts';
import { type DatasetDocument, DatasetFolder } from './dataset-folder.ts';
import { receivePayload } from './dataset-payload.ts';
import type { DatasetPlace, FirstWorkshop, Recomputed } from './dataset-work.ts';

export class FirstDatasets implements FirstWorkshop {
  readonly #home: string;
  readonly #hash: FieldHash;

  constructor(home: string, hash: FieldHash) {
    this.#home = home;
    this.#hash = hash;
  }

  async description(place: DatasetPlace): Promise<DatasetDocument | undefined> {
    const path = place.kind === 'own' ? datasetPaths.own(this.#home, place.datasetId) : datasetPaths.received(this.#home, place.offerId);
    if (!existsSync(path)) return undefined;
    const folder = await DatasetFolder.open(path);
    await folder.close();
    return folder.document;
  }

  async unpack(
    work: { readonly offerId: string; readonly datasetId: Hex },
    key: Uint8Array,
    label: FileLabel,
    expected: { datasetRoot: bigint; owner: Hex; datasetId: Hex },
    options: TransferOptions,
  ): Promise<void> {
    const folder = datasetPaths.received(this.#home, work.offerId);
    // If the folder exists, the payload is already unpacked. The folder gets its final name only after all checks have passed.
    if (existsSync(folder)) return;
    const payloadPath = `${folder}.payload`;
    const { onProgress, signal } = options;
    try {
      await rm(payloadPath, { force: true });
      await decryptToFile({
        inputPath: datasetPaths.ciphertext(this.#home, work.datasetId),
        outputPath: payloadPath,
        encapsulatedKey: key,
        label,
        ...(signal ? { signal } : {}),
        onProgress: (done) => onProgress?.(done, label.plaintextBytes),
      });
      const verdict = await receivePayload(fileSource(payloadPath), { length: label.plaintextBytes, ...expected }, folder, this.#hash, {
        signal,
      });
      if (!verdict.ok)
        throw new AppError(
          'RECEIVED_DATA_REFUSED',
          {
            what: verdict.detail,
            consequence: 'Nothing was kept and nothing was confirmed: the price stays locked.',
            remedy: "The owner is at fault. Do not confirm the purchase, and tell the network's operator.",
          },
          { data: { problem: verdict.problem } },
        );
    } finally {
      await rm(payloadPath, { force: true });
    }
  }

  async saveReceived(offerId: string, path: string, options: TransferOptions): Promise<{ sha256: Hex; bytes: number; name: string }> {
    const folder = await this.#received(offerId);
    try {
      const { sha256, size, name } = folder.document.file;
      const { sha256: copied } = await copyToNewFile(createReadStream(folder.sourcePath), path, size, options);
      if (copied !== sha256) {
        await rm(path, { force: true });
        throw new AppError('RECEIVED_DATA_DAMAGED', {
          what: say`The received file in ${folder.path} has changed since it was checked: its SHA-256 differs.`,
          consequence: 'The copy was thrown away.',
          remedy: 'Restore the home from a backup, or check the disk.',
        });
      }
      return { sha256, bytes: size, name };
    } finally {
      await folder.close();
    }
  }

  async recompute(work: { offerId: string; datasetId: Hex; owner: Hex }, options: TransferOptions): Promise<Recomputed> {
    const folder = await this.#received(work.offerId);
    try {
      const { document } = folder;
      assert(document.received !== null, 'a received folder must hold the seed and keywords of its manifest');
      const { datasetId, owner } = work;
      const { schema, rows, file, received } = document;
      const facts = { schema, totalRows: rows, keywords: received.keywords, fileHash: file.sha256, owner, datasetId };
      const commitment = await commitDataset(facts, fromHex(received.seed), folder, this.#hash, {
        signal: options.signal,
        onProgress: ({ segmentsDone, segmentCount }) => options.onProgress?.(segmentsDone, segmentCount),
      });
      const ciphertext = datasetPaths.ciphertext(this.#home, datasetId);
      return {
        fileSha256: await sha256OfFile(folder.sourcePath),
        datasetRoot: commitment.datasetRoot,
        ciphertextSha256: existsSync(ciphertext) ? await sha256OfFile(ciphertext) : null,
        document,
      };
    } finally {
      await folder.close();
    }
  }

  async #received(offerId: string): Promise<DatasetFolder> {
    const place = datasetPaths.received(this.#home, offerId);
    if (existsSync(place)) return DatasetFolder.open(place);
    throw new AppError('PURCHASE_NOT_RECEIVED', {
      what: say`The data of offer ${offerId} has not been received here.`,
      consequence: 'Nothing was copied or changed.',
      remedy: 'Receive the data first. You can then copy it as often as you like.',
    });
  }
}
