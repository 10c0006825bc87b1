/** Asks both homes of a profile whether its screens show coins (docs/spec/shares.md#a-member-without-prices). */
import { type ProfileView, sampleNetworkName } from '../../electron/views.ts';
import { useCall } from '../api/client.ts';

/** The operator and the sample always see coins. So does a profile whose vault fails to answer, because it may have money at stake. */
export function useUsesCoinsOf(trader: ProfileView | null): boolean {
  const isAsked = trader !== null && trader.networkName !== sampleNetworkName;
  const own = useCall('person.usesCoins', {}, { enabled: isAsked });
  const hasDelegate = isAsked && trader.delegate !== null;
  const delegated = useCall('person.usesCoins', { inDelegate: true }, { enabled: hasDelegate });
  return !isAsked || (own.data?.usesCoins ?? own.isError) || (hasDelegate && delegated.data?.usesCoins === true);
}
