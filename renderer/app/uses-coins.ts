/**
 * Decides whether the screens show coins.
 * They are hidden from a member who has only shared or received data for free (docs/spec/shares.md#a-member-without-prices).
 * The hook asks both the process with the profile's keys (its vault) and the background process for its feeds (its delegate).
 */
import { type ProfileView, sampleNetworkName } from '../../electron/views.ts';
import { useCall } from '../api/client.ts';

/**
 * Returns whether to show coins. The operator and the sample's profiles always see them.
 * So does a profile whose vault fails to answer, because that profile may have money at stake.
 */
export function useUsesCoinsOf(trader: ProfileView | null): boolean {
  const isAsked = trader !== null && trader.networkName !== sampleNetworkName;
  const own = useCall('person.usesCoins', {}, { enabled: isAsked });
  const hasDelegate = isAsked && trader.delegate !== null;
  const delegated = useCall('person.usesCoins', { inDelegate: true }, { enabled: hasDelegate });
  return !isAsked || (own.data?.usesCoins ?? own.isError) || (hasDelegate && delegated.data?.usesCoins === true);
}
