/** The card for making an offer. It states the price, the deposit, the terms and which information becomes public. */

import { ShieldCheck } from 'lucide-react';
import { useLocation } from 'wouter';
import type { ColumnView } from '../../../core/operations/datasets.ts';
import type { RequirementView } from '../../../core/operations/requests.ts';
import { useCall, useTask } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { columnName } from '../../model/column-name.ts';
import { Button, Card, formatCoins, formatTime, Notice, Row, Stack, TaskProgress, Text, toast } from '../../ui/index.ts';
import { BeforeTrade } from '../authorities/trust.tsx';
import { useTermsName } from '../catalogue/terms-of-use.tsx';

/**
 * The card appears once the data has passed the dry run, which checks the request's conditions on this computer.
 * `answers` has one dataset column for each column that the request asks for.
 */
export function MakeOffer({
  requirement: { requestId, terms },
  datasetId,
  answers,
  acceptUnits,
}: {
  readonly requirement: RequirementView;
  readonly datasetId: string;
  readonly answers: readonly ColumnView[];
  readonly acceptUnits: boolean;
}) {
  const t = useTexts('open-requests');
  const language = useLanguage();
  const [path, navigate] = useLocation();
  const make = useTask('offer.make');
  const network = useCall('network.status', {});
  const termsOfUse = useCall('terms.attached', { datasetId }).data;
  const termsName = useTermsName();
  const start = () =>
    make.run({ requestId, datasetId, columns: answers.map(({ source }) => source), acceptUnits }).then(
      (offer) => {
        // Proving takes a while. If the user has left this screen in the meantime, do not navigate to the offer.
        if (location.hash !== `#${path}`) return;
        toast({ kind: 'success', text: t(offer.chainState === 'open' ? 'make.done' : 'make.begun') });
        navigate(`/grants/${offer.offerId}`);
      },
      () => undefined, // TaskProgress shows the error
    );
  const columns = new Intl.ListFormat(language, { type: 'conjunction' }).format(
    answers.map(({ name, unit }) => t('sentence.quoted', { text: columnName({ title: name, unit }) })),
  );
  return (
    <Card title={t('make.title')}>
      <Stack gap={2}>
        <Text>{t('make.price', { price: formatCoins(terms.price, language) })}</Text>
        <Text>{t('make.deposit', { deposit: formatCoins(terms.deposit, language) })}</Text>
        {terms.exclusiveUntil === 0 ? null : (
          <Notice kind="warning" title={t('make.exclusive')}>
            {t('make.exclusive-text', { time: formatTime(terms.exclusiveUntil * 1000, language) })}
          </Notice>
        )}
        {termsOfUse !== undefined && (
          <Text>{termsOfUse === null ? t('make.no-terms') : t('make.terms', { name: termsName(termsOfUse) })}</Text>
        )}
        <Text tone="quiet">{t('make.public', { columns })}</Text>
        <BeforeTrade />
        {network.data?.online === false ? <Notice kind="info">{t('make.offline')}</Notice> : null}
        {make.running || make.error !== null ? <TaskProgress task={make} title={t('make.running')} /> : null}
        <Row align="center" gap={4} wrap>
          <Button kind="primary" icon={<ShieldCheck />} busy={make.running} onPress={start}>
            {t('make.start')}
          </Button>
          {make.running && (
            <Text tone="quiet" size="small">
              {t('make.cancel-note')}
            </Text>
          )}
        </Row>
      </Stack>
    </Card>
  );
}
