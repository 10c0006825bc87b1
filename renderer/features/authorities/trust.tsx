/**
 * Tells a member which companies may check the data of a sale, and who made the proving keys.
 * Also warns about companies whose authorities have misbehaved.
 */

import type { TrustView } from '../../../core/platform/operations/network.ts';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { useAction, useCall } from '../../api/client.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { Button, formatTime, type KeyValue, Notice, Text, toastError } from '../../ui/index.ts';
import { CheckedKeys } from '../ceremony/contributors.tsx';
import { Disclosure } from '../my-requests/disclosure.tsx';

export function Judges({ trust: { authorities, needed, days } }: { readonly trust: TrustView }) {
  const t = useTexts('authorities');
  if (authorities.length === 1) return <Text>{t('judges.sole')}</Text>;
  return <Text>{t('judges', { days, needed, names: authorities.join(', ') })}</Text>;
}

/**
 * A collapsible section that tells the user whom they must trust. It appears above the buttons for offering and buying.
 * It starts collapsed if the user has already completed a trade.
 * It also starts collapsed if the network has only one authority and still uses development keys.
 */
export function BeforeTrade() {
  const t = useTexts('authorities');
  const trust = useCall('network.status', {}).data?.trust;
  const hasTraded = (useCall('offer.list', { state: 'paid', limit: 0 }).data?.total ?? 0) > 0;
  if (trust === undefined) return null;
  const isShared = trust.authorities.length > 1 || trust.contributors.length > 0;
  return (
    <Disclosure title={t('trust')} isOpen={isShared && !hasTraded} gap={2}>
      <Judges trust={trust} />
      <CheckedKeys {...trust} />
    </Disclosure>
  );
}

interface Sent {
  /** Whether every member who asks gets an offer. */
  readonly isPublic?: boolean;
  readonly dataset?: Pick<DatasetView, 'readableByOperator'>;
}

/** Returns the rows that an owner reads before offering data: who else could read it, and how to stop. */
export function useConsentFacts(howToStop: string, { isPublic = false, dataset }: Sent): KeyValue[] {
  const t = useTexts('open-requests');
  const ofShares = useTexts('shares');
  const ofDatasets = useTexts('datasets');
  const sealed = dataset?.readableByOperator ? ofDatasets('readable.text') : t('make.readers-are');
  return [
    { label: t('make.readers'), value: isPublic ? t('make.readers-all') : sealed },
    { label: ofShares('stop'), value: howToStop },
  ];
}

export function FaultyAuthorities() {
  const t = useTexts('authorities');
  const language = useLanguage();
  const localize = useLocalizedText();
  const dismissing = useAction('network.dismissWarning');
  return useCall('network.status', {}).data?.warnings.map(({ company, warning, atMs }) => (
    <Notice
      key={company}
      kind="warning"
      title={t('warning', { company, time: formatTime(atMs, language) })}
      action={<Button onPress={() => void dismissing.run({ company }).catch(toastError)}>{t('dismiss')}</Button>}
    >
      {localize(warning)}
    </Notice>
  ));
}
