/** The screen on which an owner sees the offers that it has made to buyers. The route says which offer is open in the detail pane. */
import { useRoute } from 'wouter';
import { OfferList } from './offer-list.tsx';

/** Routes: `/grants`, `/grants/:offerId`. */
export default function MyOffers() {
  const [, chosen] = useRoute('/grants/:offerId');
  return <OfferList selected={chosen?.offerId ?? null} />;
}
