/**
 * Caches the files that zero-knowledge proofs need: compiled circuits and proving keys, each named by its SHA-256.
 * All profiles of one user share the same cache folder.
 * The store downloads a missing file from the network's services, and keeps the file only if it has the expected hash.
 */

import { createHash } from 'node:crypto';
import { createReadStream, existsSync } from 'node:fs';
import { mkdir, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { AppError } from '../../base/app-error.ts';
import { type Hex, toHex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import type { ProofOptions } from '../../proofs/proof.ts';
import { resultsOf, type TransferOptions } from '../rules/messages/service-ports.ts';
import type { Network } from '../rules/network/network-file.ts';
import { QUALITY_CIRCUIT } from '../rules/network/quality-keys.ts';
import { writing } from '../system/atomic-file.ts';
import type { ArtifactFile, ProvingFiles } from './artifact-files.ts';

/** Returns `vouchsafe/artifacts` under `$XDG_CACHE_HOME` or `~/.cache`. */
export function defaultArtifactFolder(): string {
  return join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'vouchsafe', 'artifacts');
}

/** Computes the SHA-256 of a file without loading the whole file into memory. */
export async function sha256OfFile(path: string, signal?: AbortSignal): Promise<Hex> {
  const hash = createHash('sha256');
  await pipeline(createReadStream(path, { highWaterMark: 1 << 20 }), hash, { signal });
  return toHex(hash.digest());
}

export interface ArtifactOptions extends TransferOptions, Pick<ProofOptions, 'key'> {
  /** If set, the hashes of cached files are checked, and damaged files are downloaded again. */
  readonly compare?: boolean;
}

/** A service from which files can be downloaded: a storage server ("proxy") or a key service ("authority"). */
export interface ArtifactSource {
  downloadArtifact(file: TransferOptions & { readonly sha256: Hex; readonly bytes: number; readonly destination: string }): Promise<void>;
  info(signal?: AbortSignal): Promise<unknown>;
}

/** Finds the files of a network's circuits. Downloads a missing file from the first source that has it. */
export class ArtifactStore {
  readonly #folder: string;
  readonly #network: Network;
  readonly #sources: readonly ArtifactSource[];

  constructor(folder: string, network: Network, sources: readonly ArtifactSource[]) {
    this.#folder = folder;
    this.#network = network;
    this.#sources = sources;
  }

  /**
   * Returns a circuit's files.
   * @throws AppError `NETWORK_CIRCUIT_UNKNOWN`, `DISK_FULL`, `DISK_NOT_WRITABLE`, and download errors
   */
  async filesOf(circuit: string, options: ArtifactOptions): Promise<ProvingFiles> {
    const { circuits, markets, quality = [] } = this.#network;
    const entries =
      circuit === QUALITY_CIRCUIT
        ? quality.map((keys) => keys.circuit)
        : [...markets, { circuits }].map((market) => market.circuits[circuit]);
    const entry = entries.find((listed) => listed?.provingKey.sha256 === options.key) ?? entries.at(-1);
    if (entry === undefined)
      throw new AppError(
        'NETWORK_CIRCUIT_UNKNOWN',
        {
          what: say`The network "${this.#network.name}" has no keys for the circuit ${circuit}.`,
          consequence: 'Proofs of this kind cannot be made in that network.',
          remedy: 'Ask the operator for the current network file.',
        },
        { data: { circuit } },
      );
    const total = entry.witnessCalculator.bytes + entry.provingKey.bytes;
    const after = (earlierBytes: number) => ({
      ...options,
      onProgress: (done: number) => options.onProgress?.(earlierBytes + done, total),
    });
    const witnessCalculator = await this.file(entry.witnessCalculator, after(0));
    return { witnessCalculator, provingKey: await this.file(entry.provingKey, after(witnessCalculator.bytes)) };
  }

  /** Returns a file from the cache, and downloads the file if it is missing. */
  async file(
    { sha256, bytes }: { readonly sha256: Hex; readonly bytes: number },
    { compare = false, ...transfer }: ArtifactOptions,
  ): Promise<ArtifactFile> {
    const path = join(this.#folder, sha256.slice(2));
    const file = { path, sha256, bytes };
    // We checked the cached file's hash after its download. Here we check only its size, to detect whether it was truncated since then.
    if (!compare && existsSync(path) && (await stat(path)).size === bytes) return file;
    await writing(this.#folder, () => mkdir(this.#folder, { recursive: true }));
    let failure: unknown;
    for await (const response of resultsOf(this.#sources, (source, _, signal) => source.info(signal))) {
      try {
        if ('failure' in response) throw response.failure;
        // `downloadArtifact` skips the download if the cached file has the expected hash.
        await this.#sources[response.position]?.downloadArtifact({ ...transfer, sha256, bytes, destination: path });
        return file;
      } catch (error) {
        if (!(error instanceof AppError)) throw error;
        // It is normal for a source to lack the file, so report NOT_FOUND only if no source gave another error.
        if (failure === undefined || error.code !== 'NOT_FOUND') failure = error;
      }
    }
    throw failure;
  }
}
