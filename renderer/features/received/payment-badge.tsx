/** Shows the payment status of received data. */
import { useTexts } from '../../app/texts.ts';
import { StateBadge } from '../../ui/index.ts';

/** In the state `received`, the data has arrived, but the buyer has not yet released the payment. */
export function PaymentBadge({ state }: { readonly state: string }) {
  const t = useTexts('received');
  return state === 'received' ? (
    <StateBadge state={t('toConfirm')} tone="warning" />
  ) : (
    <StateBadge state={state === 'ended' ? t('over') : state} tone={state === 'ended' ? 'success' : 'neutral'} />
  );
}
