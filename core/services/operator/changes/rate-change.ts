import { isDeepStrictEqual } from 'node:util';
import type { DocumentLock } from '../../../crypto/sealed-document.ts';
import type { Network } from '../../../sharing/network-file.ts';
import { changedRates, type RateChange } from '../../../sharing/rates.ts';
import { inOperatorHome } from '../../company/operator-keys.ts';
import { renewedNetwork } from '../../network/renewal.ts';
import { requireUpgraded } from '../../network/upgraded.ts';
import { noSettlement } from '../settlement.ts';
import { distributeNetworkFile, publishNetworkFile } from './publishing.ts';

/**
 * Publishes a network file with the changed rates. Safe to repeat.
 * @throws AppError `RATE_REFUSED`, `SETTLEMENT_NOT_NEEDED`, `NETWORK_NOT_UPGRADED`, `AUTHORITIES_WAITING`
 */
export async function changeRate(home: string, lock: DocumentLock, change: RateChange): Promise<{ network: Network; isNew: boolean }> {
  return inOperatorHome(home, lock, async (operator) => {
    const known = await renewedNetwork(home);
    if (known.network.chain.genesisHash === null) throw noSettlement();
    requireUpgraded(known);
    const rates = changedRates(known.network.rates, change);
    if (isDeepStrictEqual(rates, known.network.rates)) return { network: await distributeNetworkFile(home, known.text), isNew: false };
    const network = await publishNetworkFile({
      home,
      operator,
      known,
      isFree: true,
      intent: JSON.stringify({ rates: rates ?? null }),
      build: async ({ rates: _, ...content }) => ({ ...content, ...(rates && { rates }) }),
    });
    return { network, isNew: true };
  });
}
