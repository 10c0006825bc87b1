/**
 * The card on which an owner reviews and submits an offer for a buyer's request.
 * It shows what the buyer gets, what the owner earns, and who else could read the data.
 * An offer contains a part of the dataset, which means chosen columns and a time range. The owner can add a preview and the original file.
 */

import { ShieldCheck } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import type { CutChoice } from '../../../core/dataset/table/cut-choice.ts';
import { provedTests } from '../../../core/proofs/conditions/requirement.ts';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import type { OfferContentsView } from '../../../core/trade/operations/parts.ts';
import type { RequirementView } from '../../../core/trade/operations/requests.ts';
import { useCall, useTask } from '../../api/client.ts';
import { useNextScreen } from '../../app/next-screen.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { roughDuration } from '../../model/rough-duration.ts';
import {
  Button,
  Card,
  Checkbox,
  formatBytes,
  Hint,
  LinkButton,
  Notice,
  Query,
  Row,
  Stack,
  TaskProgress,
  toast,
  usePerson,
} from '../../ui/index.ts';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { PreviewChoice } from '../previews/preview-choice.tsx';
import styles from './make-offer.module.css';
import { buildOfferRequest, emptyOfferDraft } from './offer-draft.ts';
import { OfferDetails, OfferSummary } from './offer-summary.tsx';

interface OfferProps {
  readonly requirement: RequirementView;
  readonly dataset: DatasetView;
  /** The position of the dataset's column for each column that the request asks for. */
  readonly columns: number[];
  /** The owner's changes to the offered part, compared with what the request asks for. */
  readonly cut: CutChoice;
  readonly acceptUnits: boolean;
  /** The button that changes the part. */
  readonly change: ReactNode;
}

/** The card appears once the part has passed the dry run, which checks the request's conditions on this computer. */
export function MakeOffer({
  requirement: { requestId, requestHash, terms, words },
  dataset,
  columns,
  cut,
  acceptUnits,
  change,
}: OfferProps) {
  const t = useTexts('open-requests');
  const language = useLanguage();
  const openNext = useNextScreen();
  const make = useTask('offer.make');
  const [original, setOriginal] = useState(emptyOfferDraft.original);
  const [acceptOverlap, setAcceptOverlap] = useState(emptyOfferDraft.acceptOverlap);
  const [preview, setPreview] = useState(emptyOfferDraft.preview);
  const matched = { requestId, datasetId: dataset.datasetId, columns };
  const request = buildOfferRequest({ ...matched, requestHash, cut, acceptUnits }, { original, acceptOverlap, preview });
  const result = useCall('offer.contents', { ...matched, part: request.part }, { keepPrevious: true });
  const isOffline = useCall('network.status', {}).data?.connection.state === 'offline';
  const owner = usePerson()(dataset.owner);
  const lacksName = words?.named === true && owner.confirmed === null;
  const provesTests = words !== null && provedTests(words).length > 0;
  const start = () =>
    make.start(request, (offer) => {
      if (!openNext(`/grants/${offer.offerId}`) || offer.isQueued) return;
      toast({ kind: 'success', text: t(offer.chainState === 'open' ? 'make.done' : 'make.begun') });
    });
  const isBlocked = ({ conflict }: OfferContentsView) =>
    lacksName || result.isPlaceholderData || (conflict === 'unknown' ? !acceptOverlap : conflict !== null);
  const workAhead = ({ isRecorded, provingSeconds }: OfferContentsView) =>
    provingSeconds > 0
      ? t(provesTests ? 'make.proving-tests' : 'make.proving', { time: roughDuration(provingSeconds, language) })
      : !isRecorded && t('make.records');
  return (
    <Card title={t('make.title')} actions={!make.running && change}>
      <Query result={result}>
        {(contents) => (
          <Stack gap={3}>
            <OfferSummary contents={contents} source={dataset} terms={terms} hasOriginal={original} preview={preview} />
            <Disclosure title={t(contents.original === null ? 'make.add' : 'make.add-file')} gap={4}>
              <OriginalFileCheckbox file={contents.original} isTicked={original} onTick={make.running ? null : setOriginal} />
              <PreviewChoice datasetId={dataset.datasetId} cut={contents.cut} level={preview} onChange={setPreview} />
            </Disclosure>
            <Disclosure title={t('make.details')}>
              <OfferDetails contents={contents} source={dataset} />
            </Disclosure>
            <div className={styles.decision}>
              {contents.conflict === 'unknown' ? (
                <Checkbox isSelected={acceptOverlap} onChange={setAcceptOverlap} help={t('make.overlap-help')}>
                  {t('make.overlap')}
                </Checkbox>
              ) : (
                contents.conflict !== null && <Notice kind="warning">{t(`conflict.${contents.conflict}`)}</Notice>
              )}
              {lacksName && (
                <Notice kind="warning" action={<LinkButton to="/settings/identity">{t('make.get-name')}</LinkButton>}>
                  {t('make.needs-name')}
                </Notice>
              )}
              {isOffline && <Notice kind="neutral">{t('make.offline')}</Notice>}
              <TaskProgress task={make} title={t('make.running')} />
              <Row gap={4}>
                <Button
                  kind="primary"
                  icon={<ShieldCheck />}
                  busy={make.running}
                  isDisabled={!make.running && isBlocked(contents)}
                  onPress={start}
                >
                  {t('make.start')}
                </Button>
                <Hint>{make.running ? t('make.cancel-note') : workAhead(contents)}</Hint>
              </Row>
            </div>
          </Stack>
        )}
      </Query>
    </Card>
  );
}

interface OriginalFileCheckboxProps {
  readonly file: OfferContentsView['original'];
  readonly isTicked: boolean;
  readonly onTick: ((isTicked: boolean) => void) | null;
}

/** The checkbox that adds the original imported file to the offer. It is disabled if `onTick` is null. */
function OriginalFileCheckbox({ file, isTicked, onTick }: OriginalFileCheckboxProps) {
  const t = useTexts('open-requests');
  const language = useLanguage();
  if (file === null) return null;
  return (
    <Checkbox isSelected={isTicked} isDisabled={onTick === null} onChange={(next) => onTick?.(next)}>
      {t('make.original', { name: file.name, size: formatBytes(file.bytes, language) })}
    </Checkbox>
  );
}
