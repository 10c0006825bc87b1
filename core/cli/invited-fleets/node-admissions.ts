/** Lets a maker who runs the network admit its customers in advance, and withdraw those admissions. */
import { type NodeAdmissions, nodeAdmissions } from '../../services/member/program/customer-files.ts';
import { type ExtrasOptions, networkLock } from '../shares/invitation-extras.ts';

/** `work` gets null without `--network-home`. */
export async function withNodeAdmissions<Result>(options: ExtrasOptions, work: (node: NodeAdmissions | null) => Promise<Result>) {
  const { networkHome } = options;
  if (networkHome === undefined) return work(null);
  const { withOperator } = await import('../network/with-operator.ts');
  return withOperator({ home: networkHome, lock: await networkLock(options, networkHome) }, async (operate) =>
    work(await nodeAdmissions(operate)),
  );
}
