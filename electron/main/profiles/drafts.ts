/**
 * Stores the entries of unfinished forms, so that they survive the lock and a restart (renderer/app/drafts.tsx).
 * Each entry is one encrypted file in its profile's folder. Backups leave these files out.
 */
import { createHmac, hkdfSync } from 'node:crypto';
import { mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { isAppError } from '../../../core/base/app-error.ts';
import { DAY_MS } from '../../../core/base/durations.ts';
import { createQueue } from '../../../core/base/task-queue.ts';
import { openDocument, sealDocument } from '../../../core/crypto/sealed-document.ts';
import { systemSealing } from '../../../core/platform/home/argon2id.ts';
import { unlessMissing, writeFileAtomically, writing } from '../../../core/platform/system/atomic-file.ts';
import { fileView } from '../../views.ts';
import type { ChosenFiles } from '../calls/file-tokens.ts';

const keptMs = 30 * DAY_MS;

/** The lock forgets all chosen files, so a draft stores those whose tokens it contains. */
const draftSchema = z.object({ name: z.string(), text: z.string(), version: z.string(), savedAtMs: z.int(), files: z.array(fileView) });

/** Removes the options and answers from the import form, because another version has other ones. The form then asks again. */
function withoutReading(text: string): string {
  return JSON.stringify(JSON.parse(text), (key, value) => (key === 'reading' ? undefined : key === 'answered' ? [] : value));
}

interface DraftPorts {
  /** Returns the folder for a profile's drafts, or undefined if the profile does not exist. Null stands for an operator without a profile. */
  folderOf(profileId: string | null): string | undefined;
  /** Returns a copy of the sealing key. @throws AppError `LOCKED` */
  key(): Uint8Array;
  readonly files: ChosenFiles;
  /** The app's version, which each draft records. */
  readonly version: string;
  log(line: string): void;
}

export class Drafts {
  readonly #ports: DraftPorts;
  readonly #queue = createQueue();
  /** The newest waiting change of each file. A slow disk skips the earlier ones. */
  readonly #newest = new Map<string, object>();

  constructor(ports: DraftPorts) {
    this.#ports = ports;
  }

  /** Returns a profile's drafts by their names, and deletes those that are too old or unreadable. */
  list(profileId: string | null): Promise<Record<string, string>> {
    const { folderOf, files, log, version } = this.#ports;
    const key = this.#key();
    return this.#queue(async () => {
      const folder = folderOf(profileId);
      const texts: Record<string, string> = {};
      if (folder === undefined) return texts;
      for (const file of (await readdir(folder).catch(unlessMissing)) ?? []) {
        const path = join(folder, file);
        const opened = await openDocument(systemSealing, 'draft', { key }, await readFile(path)).catch((error: unknown) => {
          if (!isAppError(error)) throw error;
          log(`an unreadable draft is deleted: ${error.code}`);
        });
        const draft = draftSchema.safeParse(opened).data;
        if (draft === undefined || draft.savedAtMs < Date.now() - keptMs) {
          await rm(path, { force: true });
          continue;
        }
        files.restore(draft.files);
        texts[draft.name] = draft.name === 'import' && draft.version !== version ? withoutReading(draft.text) : draft.text;
      }
      return texts;
    });
  }

  /** Stores a draft, or deletes it if `text` is null. The change is completed even if the app locks meanwhile. */
  save(profileId: string | null, name: string, text: string | null): Promise<void> {
    const { folderOf, files, version } = this.#ports;
    const key = this.#key();
    const file = createHmac('sha256', key).update(`${profileId} ${name}`).digest('hex');
    const draft = { name, text, version, savedAtMs: Date.now(), files: files.namedIn(text ?? '') };
    this.#newest.set(file, draft);
    return this.#queue(async () => {
      if (this.#newest.get(file) !== draft) return;
      this.#newest.delete(file);
      const folder = folderOf(profileId);
      if (folder === undefined) return;
      const path = join(folder, file);
      if (text === null) return writing(path, () => rm(path, { force: true }));
      await writing(folder, () => mkdir(folder, { recursive: true, mode: 0o700 }));
      await writeFileAtomically(path, await sealDocument(systemSealing, 'draft', { key }, draft));
    });
  }

  /** Derives a key that opens only drafts. */
  #key(): Uint8Array {
    const sealingKey = this.#ports.key();
    const key = new Uint8Array(hkdfSync('sha256', sealingKey, '', 'vouchsafe:1:app:drafts', 32));
    sealingKey.fill(0);
    return key;
  }
}
