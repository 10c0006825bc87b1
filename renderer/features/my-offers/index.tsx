/** The screen of the owner's offers. */
import { useRoute } from 'wouter';
import { OfferList } from './offer-list.tsx';

/** Routes: `/grants`, `/grants/:offerId`. */
export default function MyOffers() {
  const [, chosen] = useRoute('/grants/:offerId');
  return <OfferList selected={chosen?.offerId ?? null} />;
}
