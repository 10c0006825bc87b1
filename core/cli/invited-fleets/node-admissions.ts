/** Lets a maker who runs the network admit its customers in advance, and withdraw those admissions. */
import type { AdmissionOrder } from '../../operations/admissions.ts';
import type { Admission } from '../../sharing/admission.ts';
import { type ExtrasOptions, networkLock } from '../shares/invitation-extras.ts';

export interface NodeAdmissions {
  admit(order: AdmissionOrder): Promise<Admission>;
  /** Whether this admission is open or used. */
  isGood(admissionId: string): boolean;
  withdrawIfOpen(admissionId: string | null): Promise<void>;
}

/** `work` gets null without `--network-home`. */
export async function withNodeAdmissions<Result>(options: ExtrasOptions, work: (node: NodeAdmissions | null) => Promise<Result>) {
  const { networkHome } = options;
  if (networkHome === undefined) return work(null);
  const { withOperator } = await import('../network/with-operator.ts');
  return withOperator({ home: networkHome, lock: await networkLock(options, networkHome) }, async (operate) => {
    const states = new Map((await operate('ownNetwork.admissions', {})).map(({ admissionId, state }) => [admissionId, state]));
    return work({
      admit: async (order) => (await operate('ownNetwork.admit', order)).admission,
      isGood: (admissionId) => ['open', 'used'].includes(states.get(admissionId) ?? ''),
      async withdrawIfOpen(admissionId) {
        if (admissionId !== null && states.get(admissionId) === 'open') await operate('ownNetwork.withdrawAdmission', { admissionId });
      },
    });
  });
}
