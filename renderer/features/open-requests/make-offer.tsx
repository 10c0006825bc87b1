/** The card before an offer: what the buyer gets, what the owner gets, and who else could read the data. */

import { ShieldCheck } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import { useLocation } from 'wouter';
import type { CutChoice } from '../../../core/dataset/table/cut-choice.ts';
import type { PreviewLevel } from '../../../core/dataset/table/preview-shape.ts';
import type { DatasetView } from '../../../core/operations/datasets.ts';
import type { OfferContentsView } from '../../../core/operations/parts.ts';
import type { RequirementView } from '../../../core/operations/requests.ts';
import { useCall, useTask } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { roughDuration } from '../../model/rough-duration.ts';
import {
  Amount,
  Button,
  Card,
  Checkbox,
  formatBytes,
  formatCoins,
  type KeyValue,
  KeyValueList,
  Notice,
  Query,
  Row,
  TaskProgress,
  Text,
  Time,
  toast,
} from '../../ui/index.ts';
import { BeforeTrade } from '../authorities/trust.tsx';
import { useTermsName } from '../catalogue/terms-of-use.tsx';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { SaidLines } from '../my-requests/offer-notes.tsx';
import { Contents } from '../parts/contents.tsx';
import { PreviewChoice } from '../previews/preview-choice.tsx';
import styles from './make-offer.module.css';

interface OfferProps {
  readonly requirement: RequirementView;
  readonly dataset: DatasetView;
  /** The position of the dataset's column for each column that the request asks for. */
  readonly columns: number[];
  /** How the offered part differs from what was asked. */
  readonly cut: CutChoice;
  readonly acceptUnits: boolean;
  /** The button that changes the part. */
  readonly change: ReactNode;
}

/** The card appears once the part has passed the dry run, which checks the request's conditions on this computer. */
export function MakeOffer({ requirement: { requestId, terms }, dataset, columns, cut, acceptUnits, change }: OfferProps) {
  const t = useTexts('open-requests');
  const ofParts = useTexts('parts');
  const ofPreviews = useTexts('previews');
  const language = useLanguage();
  const [path, navigate] = useLocation();
  const make = useTask('offer.make');
  const [original, setOriginal] = useState(false);
  const [acceptOverlap, setAcceptOverlap] = useState(false);
  const [preview, setPreview] = useState<PreviewLevel | null>(null);
  const offered = { requestId, datasetId: dataset.datasetId, columns, part: { ...cut, original } };
  const result = useCall('offer.contents', offered, { keepPrevious: true });
  const isOffline = useCall('network.status', {}).data?.online === false;
  const start = () =>
    make.run({ ...offered, acceptUnits, acceptOverlap, ...(preview && { preview }) }).then(
      (offer) => {
        // Proving takes a while. If the user has left this screen in the meantime, do not navigate to the offer.
        if (location.hash !== `#${path}`) return;
        toast({ kind: 'success', text: t(offer.chainState === 'open' ? 'make.done' : 'make.begun') });
        navigate(`/grants/${offer.offerId}`);
      },
      () => undefined, // TaskProgress shows the error
    );
  const isBlocked = ({ conflict }: OfferContentsView) =>
    result.isPlaceholderData || (conflict === 'unknown' ? !acceptOverlap : conflict !== null);
  const workAhead = ({ isRecorded, provingSeconds }: OfferContentsView) =>
    provingSeconds > 0 ? t('make.proving', { time: roughDuration(provingSeconds, language) }) : !isRecorded && t('make.records');
  return (
    <Card title={ofParts('gets')} actions={!make.running && change}>
      <Query result={result}>
        {(contents) => (
          <div className={styles.offer}>
            <Contents contents={contents} source={dataset} />
            <Original file={contents.original} isTicked={original} onTick={make.running ? null : setOriginal} />
            <Deal terms={terms} datasetId={contents.offeredId ?? dataset.datasetId} />
            <Disclosure title={t('make.preview', { level: ofPreviews(`level.${preview ?? 'none'}`) })}>
              <PreviewChoice datasetId={dataset.datasetId} cut={contents.cut} level={preview} onChange={setPreview} />
            </Disclosure>
            <Disclosure title={t('make.public')}>
              <SaidLines lines={contents.becomesPublic} />
            </Disclosure>
            <BeforeTrade />
            <div className={styles.decision}>
              {contents.conflict === 'unknown' ? (
                <Checkbox isSelected={acceptOverlap} onChange={setAcceptOverlap} help={t('make.overlap-help')}>
                  {t('make.overlap')}
                </Checkbox>
              ) : (
                contents.conflict !== null && <Notice kind="warning">{t(`conflict.${contents.conflict}`)}</Notice>
              )}
              {isOffline && <Notice kind="info">{t('make.offline')}</Notice>}
              <TaskProgress task={make} title={t('make.running')} />
              <Row align="center" gap={4}>
                <Button
                  kind="primary"
                  icon={<ShieldCheck />}
                  busy={make.running}
                  isDisabled={!make.running && isBlocked(contents)}
                  onPress={start}
                >
                  {t('make.start')}
                </Button>
                <Text tone="quiet" size="small">
                  {make.running ? t('make.cancel-note') : workAhead(contents)}
                </Text>
              </Row>
            </div>
          </div>
        )}
      </Query>
    </Card>
  );
}

/** `onTick` is null while the choice cannot change. */
function Original({
  file,
  isTicked,
  onTick,
}: {
  readonly file: OfferContentsView['original'];
  readonly isTicked: boolean;
  readonly onTick: ((isTicked: boolean) => void) | null;
}) {
  const t = useTexts('open-requests');
  const language = useLanguage();
  if (file === null) return null;
  return (
    <>
      <Checkbox isSelected={isTicked} isDisabled={onTick === null} onChange={(next) => onTick?.(next)}>
        {t('make.original', { name: file.name, size: formatBytes(file.bytes, language) })}
      </Checkbox>
      {isTicked && file.beyond.length > 0 && (
        <Notice kind="warning" title={t('make.beyond')}>
          <SaidLines lines={file.beyond} />
        </Notice>
      )}
    </>
  );
}

function Deal({ terms: { price, deposit, exclusiveUntil }, datasetId }: Pick<RequirementView, 'terms'> & { readonly datasetId: string }) {
  const t = useTexts('open-requests');
  const language = useLanguage();
  const termsName = useTermsName();
  const termsOfUse = useCall('terms.attached', { datasetId }).data;
  const trust = useCall('network.status', {}).data?.trust;
  const facts: (KeyValue | false)[] = [
    { label: t('make.price'), value: <Amount wei={price} />, help: t('make.deposit', { deposit: formatCoins(deposit, language) }) },
    trust !== undefined && {
      label: t('make.readers'),
      value: t('make.readers-are', { needed: trust.needed, names: trust.authorities.join(', ') }),
    },
    termsOfUse !== undefined && { label: t('make.terms'), value: termsOfUse === null ? t('make.no-terms') : termsName(termsOfUse) },
    exclusiveUntil > 0 && { label: t('exclusive'), value: <Time seconds={exclusiveUntil} />, help: t('exclusive-help') },
  ];
  return <KeyValueList items={facts.filter((fact) => fact !== false)} />;
}
