/** Opens the operator's home of a network for one piece of work. */
import type { DocumentLock } from '../../crypto/sealed-document.ts';
import { companyNetwork, renewedNetwork } from '../network/renewal.ts';
import { type NetworkOperator, openNetworkOperator } from './operator.ts';

/** Runs `work` as the network's operator. */
export async function asOperator<Result>(
  options: { readonly networkHome: string; readonly lock: DocumentLock },
  work: (operator: NetworkOperator) => Promise<Result>,
): Promise<Result> {
  let { network } = await companyNetwork(options.networkHome);
  // Look for a newer network file, because another company may have published one.
  if ((network.authorities?.members.length ?? 1) > 1) ({ network } = await renewedNetwork(options.networkHome));
  const operator = await openNetworkOperator(options.networkHome, network, options.lock);
  try {
    return await work(operator);
  } finally {
    await operator.close();
  }
}
