/** A badge that shows the state of an offer, such as queued, being proved or paid. The owner's and the buyer's screens both use it. */

import { isFree } from '../../../core/base/coins.ts';
import type { OfferView } from '../../../core/trade/operations/offers.ts';
import { UsesCoins, useTexts } from '../../app/texts.ts';
import { Badge, StateBadge } from '../../ui/index.ts';

export function OfferBadge({ offer: { chainState, sale, isInProgress, isQueued, price } }: { readonly offer: OfferView }) {
  const t = useTexts('my-offers');
  if (isQueued) return <StateBadge state="queued" />;
  if (isInProgress && chainState === 'none') return <StateBadge state="proving" />;
  if (chainState === 'paid' && isFree(price)) return <Badge tone="success">{t('delivered')}</Badge>;
  if (sale?.isTakenBack) return <Badge>{t('state.revoked')}</Badge>;
  return (
    <UsesCoins value={!isFree(price)}>
      <StateBadge state={chainState} />
    </UsesCoins>
  );
}
