/**
 * An invitation can contain an *admission*: the network operator's advance approval of the invitee as a member.
 * If a machine maker also operates the network, this module opens its node's folder, so that `fleet invite` and `fleet withdraw` can issue
 * and withdraw admissions for its customers.
 */
import { type NodeAdmissions, nodeAdmissions } from '../../services/member/program/customer-files.ts';
import { type ExtrasOptions, networkLock } from '../shares/invitation-extras.ts';

/** Runs `work` with access to the admissions of the node in `--network-home`. Without that option, `work` gets null. */
export async function withNodeAdmissions<Result>(options: ExtrasOptions, work: (node: NodeAdmissions | null) => Promise<Result>) {
  const { networkHome } = options;
  if (networkHome === undefined) return work(null);
  const { withOperator } = await import('../network/with-operator.ts');
  return withOperator({ home: networkHome, lock: await networkLock(options, networkHome) }, async (operate) =>
    work(await nodeAdmissions(operate)),
  );
}
