/**
 * Caches circuits and proving keys by SHA-256, in one folder for all of a user's profiles. Missing files are downloaded from the
 * network's proxies and kept only if their hash matches.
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
import type { Network } from '../../sharing/network-file.ts';
import { answersOf, type TransferOptions } from '../../sharing/service-ports.ts';
import type { ProxyClient } from '../http/proxy-client.ts';
import { writing } from '../system/atomic-file.ts';
import type { ArtifactFile } from './built-artifacts.ts';
import type { ProvingFiles } from './prover.ts';

/** Returns `vouchsafe/artifacts` under `$XDG_CACHE_HOME` or `~/.cache`. */
export function defaultArtifactFolder(): string {
  return join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'vouchsafe', 'artifacts');
}

/** Computes the SHA-256 of a file in constant memory. */
export async function sha256OfFile(path: string): Promise<Hex> {
  const hash = createHash('sha256');
  await pipeline(createReadStream(path, { highWaterMark: 1 << 20 }), hash);
  return toHex(hash.digest());
}

/** Finds the files of a network's circuits. Downloads a missing file from the first proxy that has it. */
export class ArtifactStore {
  readonly #folder: string;
  readonly #network: Network;
  readonly #proxies: readonly ProxyClient[];

  constructor(folder: string, network: Network, proxies: readonly ProxyClient[]) {
    this.#folder = folder;
    this.#network = network;
    this.#proxies = proxies;
  }

  /**
   * Returns a circuit's files. If `compare` is set, checks the hashes of cached files and downloads damaged files again.
   * @throws AppError `NETWORK_CIRCUIT_UNKNOWN`, `DISK_FULL`, `DISK_NOT_WRITABLE`, and download errors
   */
  async filesOf(circuit: string, options: TransferOptions & { readonly compare?: boolean }): Promise<ProvingFiles> {
    const entry = this.#network.circuits[circuit];
    if (entry === undefined)
      throw new AppError(
        'NETWORK_CIRCUIT_UNKNOWN',
        {
          what: say`The network "${this.#network.name}" has no keys for the circuit ${circuit}.`,
          consequence: 'Statements of this kind cannot be proved there.',
          remedy: 'Ask the operator for the current network file.',
        },
        { data: { circuit } },
      );
    const witnessCalculator = await this.#file(entry.witnessCalculator, options);
    return { witnessCalculator, provingKey: await this.#file(entry.provingKey, options) };
  }

  async #file(
    { sha256, bytes }: { readonly sha256: Hex; readonly bytes: number },
    { compare = false, ...transfer }: TransferOptions & { readonly compare?: boolean },
  ): Promise<ArtifactFile> {
    const path = join(this.#folder, sha256.slice(2));
    const file = { path, sha256, bytes };
    // A cached file's hash was checked after the download. Check only its size here, to detect later truncation.
    if (!compare && existsSync(path) && (await stat(path)).size === bytes) return file;
    await writing(this.#folder, () => mkdir(this.#folder, { recursive: true }));
    let failure: unknown;
    for await (const answer of answersOf(this.#proxies, (proxy, _, signal) => proxy.info(signal))) {
      try {
        if ('failure' in answer) throw answer.failure;
        // The download is skipped if the cached file is intact.
        await this.#proxies[answer.position]?.downloadArtifact({ ...transfer, sha256, bytes, destination: path });
        return file;
      } catch (error) {
        if (!(error instanceof AppError)) throw error;
        failure = error;
      }
    }
    throw failure;
  }
}
