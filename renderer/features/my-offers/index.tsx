/** The screen of the owner's offers. */
import { useRoute } from 'wouter';
import { GrantList } from './offer-list.tsx';

/** Routes: `/grants`, `/grants/:offerId`. */
export default function Grants() {
  const [, chosen] = useRoute('/grants/:offerId');
  return <GrantList selected={chosen?.offerId ?? null} />;
}
