/**
 * A fallback for reads from the chain.
 * It lets the app and the commands show locally stored data, instead of an error, while the chain is unreachable.
 */
import { isAppError } from '../../../base/app-error.ts';

/** Returns the result of `ask`. If the chain is unreachable or has forked, or the home has no network, returns `otherwise` instead. */
export async function whileOnline<Result, Other>(ask: () => Promise<Result>, otherwise: Other): Promise<Result | Other> {
  try {
    return await ask();
  } catch (error) {
    if (!isAppError(error, 'CHAIN_UNREACHABLE') && !isAppError(error, 'CHAIN_FORKED') && !isAppError(error, 'NETWORK_NEEDED')) throw error;
    return otherwise;
  }
}
