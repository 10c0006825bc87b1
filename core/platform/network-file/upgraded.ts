/**
 * Checks whether a network has been upgraded to version 2 of the market, the smart contract that holds requests and offers.
 * New trades need that version.
 */
import { AppError } from '../../base/app-error.ts';
import type { Network } from '../rules/network/network-file.ts';

/** Whether the network has a market of version 2. */
export function tradesByVersion2({ network }: { readonly network: Network }): boolean {
  return network.markets.length > 0;
}

/** Checks that the network has a version 2 market, which new trades need. @throws AppError `NETWORK_NOT_UPGRADED` */
export function requireUpgraded(openHome: { readonly network: Network }): void {
  if (tradesByVersion2(openHome)) return;
  throw new AppError('NETWORK_NOT_UPGRADED', {
    what: 'This network must be upgraded first. Until then, it has no market for new requests and offers.',
    consequence: 'Nothing was sent.',
    remedy: 'Ask its operator to upgrade the network. Vouchsafe detects the upgrade automatically.',
  });
}
