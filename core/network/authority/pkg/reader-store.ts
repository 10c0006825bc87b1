/**
 * In a closed network, reading the chain needs an access token (chain-tokens.ts). This module stores the auditors, the outsiders
 * to whom the operator has given read access. Only an auditor's public key is stored.
 */
import { z } from 'zod';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { createQueue } from '../../../base/task-queue.ts';
import { auditorSchema } from '../../../platform/rules/chain/auditors.ts';
import { type Documents, singleDocument } from '../../../platform/rules/documents/documents.ts';

const readersSchema = z.strictObject({
  version: z.literal(1),
  /** Some stored documents have this list. It is ignored, and dropped by the next change. */
  applicationIds: z.array(hexOfLength(16)).optional(),
  auditors: z.array(auditorSchema.extend({ key: hexOfLength(32) })),
});
export type StoredAuditor = z.infer<typeof readersSchema>['auditors'][number];
const document = singleDocument('chain-readers', readersSchema);

export class ReaderStore {
  readonly #documents: Documents;
  readonly #saving = createQueue();
  #auditors: readonly StoredAuditor[];

  private constructor(documents: Documents, auditors: readonly StoredAuditor[]) {
    this.#documents = documents;
    this.#auditors = auditors;
  }

  static async open(documents: Documents): Promise<ReaderStore> {
    return new ReaderStore(documents, (await documents.load(document))?.auditors ?? []);
  }

  get auditors(): readonly StoredAuditor[] {
    return this.#auditors;
  }

  changeAuditors(change: (auditors: readonly StoredAuditor[]) => StoredAuditor[]): Promise<void> {
    return this.#saving(async () => {
      const auditors = change(this.#auditors);
      await this.#documents.save(document, { version: 1, auditors });
      this.#auditors = auditors;
    });
  }
}

/** Removes all auditors after a home was restored from a backup, because their access may have been withdrawn since then. */
export async function removeAuditors(documents: Documents): Promise<void> {
  const store = await ReaderStore.open(documents);
  if (store.auditors.length > 0) await store.changeAuditors(() => []);
}
