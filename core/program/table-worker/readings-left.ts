/**
 * Keeps computing the zero-knowledge proofs of datasets' readings while the desktop app is locked (docs/spec/app.md).
 * Locking stops the vault, the process that holds a profile's keys, so the vault first passes its unfinished proofs to this module in the
 * data process. A proof needs only the dataset's seed and the key of its folder, not the profile's keys.
 */

import { z } from 'zod';
import { hexOfLength } from '../../base/hex-shapes.ts';
import type { FieldHash } from '../../dataset/field.ts';
import type { Handlers, Link } from '../../platform/hosting/link.ts';
import { path } from '../../platform/operations/shapes.ts';
import { createProver } from '../../platform/proving/prover.ts';
import { folderName } from '../../platform/tables/home-folders.ts';
import { HomeTables } from '../../platform/tables/home-tables.ts';
import { proveAhead } from '../../platform/tables/readings-ahead.ts';
import { linkRunner } from './files.ts';
import { artifact, givenKeys } from './work-shapes.ts';

const requestShape = z.strictObject({
  home: path,
  datasets: z
    .array(
      z.strictObject({
        datasetId: hexOfLength(32),
        seed: hexOfLength(32),
        key: hexOfLength(32),
        positions: z.array(z.int().min(0)).exactOptional(),
      }),
    )
    .max(100_000),
  files: z.strictObject({ witnessCalculator: artifact, provingKey: artifact }),
});

export class PendingReadingProofs {
  readonly #hash: FieldHash;
  readonly #prover: () => Promise<Link>;
  readonly #log: (line: string) => void;
  #stopping = new AbortController();
  #work: Promise<void> = Promise.resolve();

  constructor(hash: FieldHash, prover: () => Promise<Link>, log: (line: string) => void) {
    this.#hash = hash;
    this.#prover = prover;
    this.#log = log;
  }

  /** Handlers for calls from a vault that is about to stop. */
  readonly peerHandlers = {
    'readings.prove': (value: unknown) => {
      const { home, datasets, files } = requestShape.parse(value);
      const keys = givenKeys(Object.fromEntries(datasets.map(({ datasetId, key }) => [folderName.own(datasetId), key])));
      const tools = {
        tables: new HomeTables(home, async () => this.#hash, keys),
        prover: createProver(async () => files, linkRunner(this.#prover)),
        key: files.provingKey.sha256,
      };
      const { signal } = this.#stopping;
      this.#work = this.#work.then(async () => {
        for (const facts of datasets)
          await proveAhead(tools, facts, this.#hash, signal, facts.positions).catch((error: unknown) => {
            // After the user unlocks the app, the vault makes the missing proofs.
            if (!signal.aborted) this.#log(`could not prove the readings, will retry after unlocking: ${String(error)}`);
          });
      });
      return {};
    },
  } satisfies Handlers;

  /** Handlers for calls from the main process. */
  readonly handlers = {
    'readings.ended': async () => {
      await this.#work;
      return {};
    },
    'readings.stop': async () => {
      await this.stop();
      return {};
    },
  } satisfies Handlers;

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#work;
    this.#stopping = new AbortController();
  }
}
