/**
 * Stores the admissions that an operator has issued, one encrypted document for each (docs/spec/membership.md). An admission is an approval
 * in advance: it travels in an invitation, and lets one applicant become a member without waiting for the operator.
 * Invariant: a record holds only the admission's public key, so nobody can join with what is stored here.
 */
import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { type Documents, documentFamily, loadAll } from '../../../platform/rules/documents/documents.ts';
import { type IssuedAdmission, issuedAdmissionSchema } from '../../../platform/rules/membership/admission-messages.ts';

const recordSchema = z.strictObject({
  ...issuedAdmissionSchema.shape,
  version: z.literal(1),
  key: hexOfLength(32),
  /** The state `expired` is never stored, because it is derived from the current time. */
  state: issuedAdmissionSchema.shape.state.exclude(['expired']),
});
const admissionDocument = documentFamily('pkg-admission-', recordSchema);
export type AdmissionRecord = z.infer<typeof recordSchema>;

/** Returns the admission as the operator sees it at the time `nowMs`. An open admission past its deadline appears as expired. */
export function admissionAsOf({ version: _, key: __, ...record }: AdmissionRecord, nowMs: number): IssuedAdmission {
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

/**
 * Cancels the open admissions after a home was restored from a backup, because each may have been used or withdrawn since then.
 * Returns how many were cancelled.
 */
export async function cancelOpenAdmissions(documents: Documents, savedAtMs: number): Promise<number> {
  const store = await AdmissionStore.open(documents);
  const open = store.all().filter((record) => admissionAsOf(record, savedAtMs).state === 'open');
  for (const record of open) await store.save({ ...record, state: 'cancelled' });
  return open.length;
}
