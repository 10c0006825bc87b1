/**
 * Checks the bytecode of the contracts that belong to a key for quality tests, before a member relies on them.
 * Accepting a new network file includes this check, but a home may hold a file that it accepted without the check.
 */
import { AppError } from '../../base/app-error.ts';
import type { ChainProvider } from '../chain/connection/ethers-provider.ts';
import { hasKnownQualityCode } from '../chain/contracts/code-check.ts';
import { withChainErrors } from '../chain/contracts/contract-events.ts';
import type { Documents } from '../rules/documents/documents.ts';
import { digestOf } from '../rules/network/ceremony.ts';
import type { QualityKeys } from '../rules/network/network-file.ts';
import { checkedDocument } from './checks.ts';

/**
 * A successful check is stored, because it searches the chain's history, and because the app shows checked keys offline too.
 * @param checkNetwork compares the contracts' settings with the network file
 * @throws AppError `NETWORK_*`, `CHAIN_*`
 */
export async function requireKnownQualityCode(
  provider: ChainProvider,
  documents: Documents,
  keys: QualityKeys,
  checkNetwork: () => Promise<void>,
): Promise<void> {
  const checked = checkedDocument(digestOf([keys.address, keys.verifier, keys.circuit]));
  if ((await documents.load(checked)) !== undefined) return;
  await checkNetwork();
  if (!(await withChainErrors(hasKnownQualityCode)(provider, keys)))
    throw new AppError('NETWORK_CODE_UNKNOWN', {
      what: 'The network records quality tests in a smart contract that this version of Vouchsafe does not know.',
      consequence: 'This step was not done, because that contract could report a test as proved without a proof.',
      remedy: 'Update Vouchsafe. If you have the newest version, ask the operator through a channel that you trust.',
    });
  await documents.save(checked, { version: 1 });
}
