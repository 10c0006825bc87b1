/** Shows one sentence that summarizes what buyers have paid for similar requests. */

import type { RequirementWordsView } from '../../../core/operations/requests.ts';
import { similarPrices } from '../../../core/sharing/trade/similar-prices.ts';
import { useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { formatCoins, Text } from '../../ui/index.ts';

export function SimilarPrices({ words }: { readonly words: RequirementWordsView }) {
  const t = useTexts('requirements');
  const language = useLanguage();
  const { data, isError } = useCall('market.requests', {});
  if (data === undefined) return <Text tone="quiet">{t(isError ? 'similar.unknown' : 'similar.loading')}</Text>;
  const prices = similarPrices(words, data).map((price) => formatCoins(String(price), language));
  const count = prices.length;
  const [low, median, high] = [prices[0], prices[Math.floor((count - 1) / 2)], prices.at(-1)];
  if (count === 0) return <Text tone="quiet">{t('similar.none')}</Text>;
  return <Text>{low === high ? t('similar.same', { count, price: low }) : t('similar.range', { count, low, median, high })}</Text>;
}
