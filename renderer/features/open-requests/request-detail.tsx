/** The detail pane of a buyer's request as an owner sees it: conditions, price, deadline and the steps to make an offer. */
import { useState } from 'react';
import type { RequirementView } from '../../../core/trade/operations/requests.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Amount, DetailPane, Due, KeyValueList, Notice, Price, Query, Time, usePersonName, usePriceText } from '../../ui/index.ts';
import { checkName } from '../my-requests/check-choice.tsx';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { useRequestTitle } from '../my-requests/request-text.ts';
import { Party } from '../names/party.tsx';
import { DatasetMatch } from './dataset-match.tsx';
import { UntriedConditions } from './dry-run.tsx';
import { closedBecause } from './matching.ts';
import { MisreadRequest } from './request-text.tsx';

interface RequestDetailProps {
  readonly requestId: string;
  readonly datasetId: string | null;
  readonly onClose: () => void;
}

/** If `datasetId` is set, only that dataset is matched. */
export function RequestDetail({ requestId, datasetId, onClose }: RequestDetailProps) {
  const t = useTexts('open-requests');
  const priceText = usePriceText();
  const titleOf = useRequestTitle();
  const nameOf = usePersonName();
  const requirement = useCall('requirement.get', { requestId });
  const { data } = requirement;
  const lead =
    data?.mine === false ? t('pays', { buyer: nameOf(data.publisher, 'consumer'), price: priceText(data.terms.price) }) : undefined;
  return (
    <DetailPane title={titleOf(data?.words ?? null)} lead={lead} onClose={onClose}>
      <Query result={requirement}>{(loaded) => <OpenRequest key={loaded.requestId} requirement={loaded} datasetId={datasetId} />}</Query>
    </DetailPane>
  );
}

function OpenRequest({ requirement, datasetId }: { readonly requirement: RequirementView; readonly datasetId: string | null }) {
  const t = useTexts('open-requests');
  const { words, requestHash } = requirement;
  // The pane reloads by itself, and the owner would hardly notice another buyer.
  const [firstHash] = useState(requestHash);
  if (requestHash !== firstHash) return <Notice kind="warning">{t('changed')}</Notice>;
  const closed = closedBecause(requirement, Math.floor(Date.now() / 1000));
  return (
    <>
      {words === null && <Notice kind="warning">{t('no-words-long')}</Notice>}
      {closed === null && <MisreadRequest words={words} />}
      {closed !== null && <Notice>{t(`closed.${closed}`)}</Notice>}
      {closed !== null && words !== null && <UntriedConditions words={words} />}
      {closed === null && words !== null && <DatasetMatch key={datasetId} requirement={requirement} words={words} datasetId={datasetId} />}
      <Terms requirement={requirement} />
    </>
  );
}

function Terms({ requirement: { terms, publisher, words } }: { readonly requirement: RequirementView }) {
  const t = useTexts('open-requests');
  const ofBuyer = useTexts('my-requests');
  return (
    <Disclosure title={t('terms')} isOpen={terms.exclusiveUntil > 0}>
      <KeyValueList
        items={[
          { label: t('price'), value: <Price wei={terms.price} at="now" />, help: t('price-help') },
          { label: t('deposit'), value: <Amount wei={terms.deposit} at="now" />, help: t('deposit-help') },
          { label: t('deadline'), value: <Due seconds={terms.deadline} />, help: t('deadline-help') },
          terms.exclusiveUntil !== 0 && {
            label: t('exclusive'),
            value: <Time seconds={terms.exclusiveUntil} />,
            help: t('exclusive-help'),
          },
          terms.checkOnDelivery !== undefined && {
            label: ofBuyer('check'),
            value: ofBuyer(`check.${checkName(terms, words)}`),
            help: t(`check-help.${checkName(terms, words)}`),
          },
          { label: t('publisher'), value: <Party address={publisher} side="consumer" /> },
        ]}
      />
    </Disclosure>
  );
}
