/**
 * Locates the artifacts: the prebuilt contracts, circuits and keys. In a source checkout they are in build/.
 * In a packaged app they are next to the archive app.asar. That archive contains a manifest, which lists each artifact's SHA-256 hash.
 * Invariant: a packaged file is used only if its hash equals the hash in the manifest.
 */

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { type ArtifactFile, sha256OfFile } from './artifact-files.ts';

/** Name of the archive that holds a packaged app's code. */
const archiveName = 'app.asar';
/** Folder of a packaged app's artifacts, beside the archive. */
export const packagedFolderName = 'artifacts';
/** The manifest, inside the archive. */
export const manifestName = join('build', 'artifacts.json');

const manifestSchema = z.strictObject({
  version: z.literal(1),
  /** The hash and size of each artifact, keyed by the artifact's relative path. Paths use forward slashes. */
  files: z.record(
    z.string().regex(/^[\w-]+(?:[/.][\w-]+)*$/),
    z.strictObject({ sha256: z.string().regex(/^0x[0-9a-f]{64}$/), bytes: z.int() }),
  ),
});
export type ArtifactManifest = z.infer<typeof manifestSchema>;

/** A folder of artifacts with an optional manifest. */
class BuiltArtifacts {
  readonly #folder: string;
  readonly #manifest: ArtifactManifest | null;

  /** Without a manifest, the files are not verified. */
  constructor(folder: string, manifest: ArtifactManifest | null) {
    this.#folder = folder;
    this.#manifest = manifest === null ? null : manifestSchema.parse(manifest);
  }

  /** Whether the artifacts came with a packaged app. A packaged app cannot build missing artifacts. */
  get packaged(): boolean {
    return this.#manifest !== null;
  }

  lists(name: string): boolean {
    return this.#manifest !== null && Object.hasOwn(this.#manifest.files, name);
  }

  /** Reads and verifies a small artifact. @throws AppError `RESOURCES_MISSING`, `RESOURCES_CHANGED` */
  read(name: string): Uint8Array {
    const bytes = this.#present(name, () => readFileSync(join(this.#folder, name)));
    this.#check(name, `0x${createHash('sha256').update(bytes).digest('hex')}`);
    return bytes;
  }

  /** Verifies a large artifact on disk, and returns its path, hash and size. @throws AppError `RESOURCES_MISSING`, `RESOURCES_CHANGED` */
  async file(name: string): Promise<ArtifactFile> {
    const path = join(this.#folder, name);
    const [sha256, { size }] = await Promise.all([sha256OfFile(path), stat(path)]).catch((cause: unknown) => {
      throw missing(name, cause);
    });
    this.#check(name, sha256);
    return { path, sha256, bytes: size };
  }

  #present<Value>(name: string, read: () => Value): Value {
    try {
      return read();
    } catch (cause) {
      throw missing(name, cause);
    }
  }

  #check(name: string, sha256: Hex): void {
    if (this.#manifest === null || this.#manifest.files[name]?.sha256 === sha256) return;
    throw new AppError(
      'RESOURCES_CHANGED',
      {
        what: say`The file ${name} that came with Vouchsafe was changed after it was published, or is damaged.`,
        consequence: 'The file was not used, and the action was not completed.',
        remedy: 'Install Vouchsafe again from a source that you trust.',
      },
      { data: { name } },
    );
  }
}

function missing(name: string, cause: unknown): AppError {
  return new AppError(
    'RESOURCES_MISSING',
    {
      what: say`The file ${name}, which belongs to Vouchsafe, is missing.`,
      consequence: 'The action was not completed. Nothing was changed.',
      remedy: 'Run the set-up again (npm start) or reinstall Vouchsafe.',
    },
    { data: { name }, cause },
  );
}

/** Returns the artifacts of a program. `root` is the path of a source checkout, or of a packaged app's archive. */
export function artifactsOf(root: string): BuiltArtifacts {
  if (basename(root) !== archiveName) return new BuiltArtifacts(join(root, 'build'), null);
  const manifest = JSON.parse(readFileSync(join(root, manifestName), 'utf8')) as ArtifactManifest;
  return new BuiltArtifacts(join(dirname(root), packagedFolderName), manifest);
}

/** The artifacts of the running program. */
export const builtArtifacts = artifactsOf(fileURLToPath(new URL('../../..', import.meta.url)));
