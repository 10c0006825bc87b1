/**
 * Serves the files that proofs need, and the compact forms of the proving keys (docs/spec/proving.md, "Compact keys").
 * The routes are public, because a new member has no pseudonym yet. The client checks the hash of each file that it downloads.
 * Invariant: a running node converts each of its files at most once, and one at a time, however often strangers ask.
 */
import { hash } from 'node:crypto';
import { join } from 'node:path';
import type { FastifyInstance } from 'fastify';
import type { Hex } from '../../base/bytes.ts';
import { createQueue } from '../../base/task-queue.ts';
import { blobMissing, blobNameOf, sendBlob } from '../../platform/blobs/blob-response.ts';
import { DiskBlobStore } from '../../platform/blobs/blob-store.ts';
import type { ServiceLog } from '../../platform/http/server/http-service.ts';
import { type FileFacts, readSections } from '../../platform/proving/ceremony/section-file.ts';
import { compactKey } from '../../platform/proving/compact/format.ts';
import { failureLog } from '../../platform/scheduler/service-scheduler.ts';
import { clearPartialFiles, writeFileAtomically } from '../../platform/system/atomic-file.ts';

export function addArtifactRoutes(app: FastifyInstance, artifactsFolder: string, home: string, log: ServiceLog): void {
  const artifacts = new DiskBlobStore(artifactsFolder);
  // The compact forms have their own folder, because backups and other storage nodes read the folder of the artifacts.
  const compactFolder = join(home, 'compact-keys');
  const compactForms = new DiskBlobStore(compactFolder);
  const conversions = new Map<Hex, Promise<FileFacts | null>>();
  const queue = createQueue();

  /** Returns null if the file is no proving key, or if the conversion fails. Members then download the whole file. */
  async function convert(key: Hex): Promise<FileFacts | null> {
    try {
      const sections = await readSections(join(artifactsFolder, key.slice(2)), 'zkey');
      const compact = sections && compactKey(sections);
      if (compact === null) return null;
      const name = hash('sha256', compact);
      await compactForms.prepare();
      await clearPartialFiles(compactFolder);
      await writeFileAtomically(join(compactFolder, name), compact);
      return { sha256: `0x${name}`, bytes: compact.length };
    } catch (error) {
      failureLog(log, 'request-failed', { service: 'proxy' })(error);
      return null;
    }
  }

  for (const method of ['GET', 'HEAD'] as const)
    app.route<{ Params: { sha256: string } }>({
      method,
      url: '/v1/keys/:sha256',
      handler: async (request, reply) => {
        const name = blobNameOf(request.params.sha256);
        return sendBlob(request, reply, (await compactForms.size(name)) === null ? artifacts : compactForms, name);
      },
    });

  app.get<{ Params: { sha256: string } }>('/v2/compact-keys/:sha256', async (request) => {
    const key = blobNameOf(request.params.sha256);
    if ((await artifacts.size(key)) === null) throw blobMissing();
    const conversion = conversions.getOrInsertComputed(key, () => queue(() => convert(key)));
    const compact = await conversion;
    if (compact === null) throw blobMissing();
    return compact;
  });
}
