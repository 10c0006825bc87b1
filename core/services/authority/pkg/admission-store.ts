/**
 * The admissions that the authority's operator has issued, one sealed document for each (docs/spec/admissions.md).
 * Invariant: a record holds only the public key, so nothing in it admits anybody.
 */
import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { type IssuedAdmission, issuedAdmissionSchema } from '../../../sharing/admission-messages.ts';
import { type Documents, documentFamily, loadAll } from '../../../sharing/documents.ts';
import { hexOfLength } from '../../../sharing/enrolment.ts';

const recordSchema = z.strictObject({
  ...issuedAdmissionSchema.shape,
  version: z.literal(1),
  key: hexOfLength(32),
  /** An open admission expires by the clock. */
  state: issuedAdmissionSchema.shape.state.exclude(['expired']),
});
const admissionDocument = documentFamily('pkg-admission-', recordSchema);
export type AdmissionRecord = z.infer<typeof recordSchema>;

export function issuedAt({ version: _, key: __, ...record }: AdmissionRecord, nowMs: number): IssuedAdmission {
  return record.state === 'open' && nowMs >= record.expiresAtMs ? { ...record, state: 'expired' } : record;
}

export class AdmissionStore {
  readonly #documents: Documents;
  readonly #byId = new Map<Hex, AdmissionRecord>();

  private constructor(documents: Documents) {
    this.#documents = documents;
  }

  static async open(documents: Documents): Promise<AdmissionStore> {
    const store = new AdmissionStore(documents);
    for (const record of await loadAll(documents, admissionDocument)) store.#byId.set(record.admissionId, record);
    return store;
  }

  /** Newest first. */
  all(): AdmissionRecord[] {
    return [...this.#byId.values()].sort((left, right) => right.createdAtMs - left.createdAtMs);
  }

  byId(admissionId: Hex): AdmissionRecord | undefined {
    return this.#byId.get(admissionId);
  }

  async save(record: AdmissionRecord): Promise<void> {
    await this.#documents.save(admissionDocument(record.admissionId), record);
    this.#byId.set(record.admissionId, record);
  }
}

/** Ends the open admissions of a restored home, because each may have been used or withdrawn after the backup. Returns their number. */
export async function cancelOpenAdmissions(documents: Documents, savedAtMs: number): Promise<number> {
  const store = await AdmissionStore.open(documents);
  const open = store.all().filter((record) => issuedAt(record, savedAtMs).state === 'open');
  for (const record of open) await store.save({ ...record, state: 'cancelled' });
  return open.length;
}
