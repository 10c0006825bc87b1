/** The state of an offer, for its owner and its buyer. */
import type { OfferView } from '../../../core/operations/offers.ts';
import { useTexts } from '../../app/texts.ts';
import { Badge, StateBadge } from '../../ui/index.ts';

export function OfferBadge({ offer: { chainState, sale } }: { readonly offer: OfferView }) {
  const t = useTexts('my-offers');
  return sale?.isTakenBack ? <Badge tone="neutral">{t('state.revoked')}</Badge> : <StateBadge state={chainState} />;
}
