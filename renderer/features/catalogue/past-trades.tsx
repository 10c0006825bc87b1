/** Shows the outcomes of the earlier sales that an owner made under one pseudonym. */
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Text } from '../../ui/index.ts';

export function PastTrades({ owner }: { readonly owner: string }) {
  const t = useTexts('catalogue');
  const { data, isError } = useCall('market.pastTrades', { owner });
  if (data === undefined) return isError ? t('unknown') : '…';
  const { paid, buyers, atFault } = data;
  return (
    <>
      <Text>{paid === 0 ? t('past.none') : t('past.paid', { paid, count: buyers })}</Text>
      {atFault > 0 && <Text tone="danger">{t('past.atFault', { count: atFault })}</Text>}
    </>
  );
}
