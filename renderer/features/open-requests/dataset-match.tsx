/**
 * Shows which of an owner's datasets meet a buyer's request. When the owner selects a dataset, a dry run checks the conditions on this
 * computer. It uses the part that would be offered, by default only the requested columns and time range. The owner then sees the next
 * step, such as confirming columns, adding units or making the offer.
 */

import { FileUp, Lock, Scissors } from 'lucide-react';
import { type ReactNode, useEffect, useState } from 'react';
import { Redirect } from 'wouter';
import type { CutChoice } from '../../../core/dataset/table/cut-choice.ts';
import { unitForPeople } from '../../../core/dataset/units/for-people.ts';
import { columnsAsked } from '../../../core/proofs/conditions/columns-asked.ts';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import type { PassingPartView } from '../../../core/trade/operations/parts.ts';
import type { DryRunView, MatchView, RequirementDescriptionView, RequirementView } from '../../../core/trade/operations/requests.ts';
import { errorViewOf, useCall, useTask } from '../../api/client.ts';
import { useDraft } from '../../app/drafts.tsx';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import {
  Button,
  EmptyState,
  ErrorPanel,
  formatCount,
  LinkButton,
  Notice,
  type NoticeProps,
  Pager,
  Query,
  RadioCards,
  Row,
  Section,
  TaskProgress,
  usePage,
} from '../../ui/index.ts';
import { EarlierVersionNotice } from '../datasets/dataset-versions.tsx';
import { OldImport } from '../datasets/old-import.tsx';
import { UnknownZone } from '../datasets/unknown-zone.tsx';
import { fixedColumns, PartDialog } from '../parts/part-dialog.tsx';
import { emptyPartDraft, readPart, typedTime, zoneOfDataset } from '../parts/part-draft.ts';
import { Obstacle, QueuedNotice } from '../queue/notices.tsx';
import { Conditions, UntriedConditions } from './dry-run.tsx';
import { FailedTests } from './failed-tests.tsx';
import { MakeOffer } from './make-offer.tsx';
import { lacksOnlyUnits } from './matching.ts';

interface RequestProps {
  readonly requirement: RequirementView;
  readonly words: RequirementDescriptionView;
}

/**
 * The result of the dry run for the columns or the part that the owner chose. It replaces the dataset's automatic verdict in the list.
 * Null keeps that verdict.
 */
type Confirmed = 'meets' | 'as-part' | 'lacks-unit' | null;

/** The number of datasets listed at first. The owner's next step appears below the list, and a longer list would push it off the screen. */
const SHOWN_AT_FIRST = 3;
const SHOWN_ON_A_PAGE = 20;

/** Lists the datasets, or only the dataset `datasetId`, and preselects the best match. */
export function DatasetMatch({ datasetId, ...asked }: RequestProps & { readonly datasetId: string | null }) {
  const t = useTexts('open-requests');
  const { requestId } = asked.requirement;
  const [showsAll, setShowsAll] = useState(false);
  const { result, pager } = usePage(
    'requirement.matches',
    { requestId, ...(datasetId && { datasetId }) },
    { limit: showsAll ? SHOWN_ON_A_PAGE : SHOWN_AT_FIRST },
  );
  const ranked = result.data?.items ?? [];
  const [picked, setPicked] = useState<string>();
  const [confirmed, setConfirmed] = useState<Confirmed>(null);
  if (picked === undefined && ranked[0] !== undefined) setPicked(ranked[0].datasetId);
  // Load the selected dataset separately, because it drops out of the current page when the user turns the page or the ranking changes.
  const single = useCall('requirement.matches', { requestId, datasetId: picked ?? '' }, { enabled: picked !== undefined });
  const match = ranked.find((each) => each.datasetId === picked) ?? single.data?.items[0] ?? ranked[0];
  if (match === undefined)
    return (
      <>
        <UntriedConditions words={asked.words} />
        <Query result={result}>
          {() => <EmptyState icon={<FileUp />} title={t('answer.none')} text={t('answer.none-text')} action={<ImportFor {...asked} />} />}
        </Query>
      </>
    );
  const shown = ranked.includes(match) ? ranked : [...ranked, match];
  return (
    <>
      <Section
        title={t('answer.title')}
        actions={
          !showsAll &&
          shown.length < pager.total && (
            <Button size="small" onPress={() => setShowsAll(true)}>
              {t('answer.all', { total: pager.total })}
            </Button>
          )
        }
      >
        <RadioCards
          label={t('answer.dataset')}
          hideLabel
          value={match.datasetId}
          onChange={setPicked}
          options={shown.map((each) => ({
            id: each.datasetId,
            title: each.datasetName,
            detail: t(verdictKey(each, each === match ? confirmed : null)),
          }))}
        />
        {showsAll && <Pager {...pager} />}
      </Section>
      {match.verdict === 'unchecked' || match.verdict === 'unknown-tests' ? (
        <>
          {match.verdict === 'unchecked' && <RecordFirst key={match.datasetId} match={match} />}
          <UntriedConditions words={asked.words} />
        </>
      ) : (
        <Trial key={match.datasetId} {...asked} match={match} onConfirmed={setConfirmed} />
      )}
    </>
  );
}

function verdictKey({ verdict, onlyAsPart }: MatchView, confirmed: Confirmed): string {
  const isAboutColumns = ['meets', 'other-names', 'no-unit', 'doubt', 'fails', 'no-column'].includes(verdict);
  const shown = (isAboutColumns && confirmed) || verdict;
  return shown === 'meets' && onlyAsPart ? 'match.as-part' : `match.${shown}`;
}

function ImportFor({ requirement }: RequestProps) {
  const t = useTexts('open-requests');
  return (
    <LinkButton to={`/datasets/import/for/${requirement.requestId}`} kind="primary" icon={<FileUp />}>
      {t('answer.prepare')}
    </LinkButton>
  );
}

interface TrialProps extends RequestProps {
  readonly match: MatchView;
  readonly onConfirmed: (confirmed: Confirmed) => void;
}

function Trial({ match, onConfirmed, ...asked }: TrialProps) {
  const t = useTexts('open-requests');
  const { requestId } = asked.requirement;
  const { datasetId } = match;
  const dataset = useCall('dataset.get', { datasetId });
  const offer = useCall('offer.list', { requestId, datasetId }).data?.items.find((each) => !['none', 'unsold'].includes(each.chainState));
  if (dataset.data?.isZoneUnknown) return <UnknownZone dataset={dataset.data} />;
  if (offer === undefined)
    return <Query result={dataset}>{(loaded) => <PartTrial {...asked} match={match} onConfirmed={onConfirmed} dataset={loaded} />}</Query>;
  return (
    <>
      <Step kind="info" title={t('offered.title')} text={t(`my-offers:turn.${offer.chainState}`)}>
        <LinkButton to={`/grants/${offer.offerId}`} kind="primary">
          {t('offered.open')}
        </LinkButton>
      </Step>
      <UntriedConditions words={asked.words} />
    </>
  );
}

/**
 * Checks the request's conditions against the part of the dataset that would be offered, including the owner's changes to that part.
 * Shows the result and the next step.
 */
function PartTrial({ match, dataset, onConfirmed, ...asked }: TrialProps & { readonly dataset: DatasetView }) {
  const t = useTexts('open-requests');
  const localize = useLocalizedText();
  const language = useLanguage();
  const { requestId } = asked.requirement;
  // The dataset columns to offer. Null until the owner has chosen columns or has confirmed the suggested columns.
  const [chosen, setChosen] = useState<MatchView['columns'] | null>(null);
  const [draft, setDraft] = useDraft(`part ${requestId} ${dataset.datasetId}`, emptyPartDraft);
  const [isChanging, setChanging] = useState(false);
  const tried = { requestId, datasetId: dataset.datasetId, columns: chosen ?? match.columns };
  const columns = tried.columns.filter((column) => column !== null);
  const cut = readPart(draft, zoneOfDataset(dataset), fixedColumns(dataset, columns)).cut ?? {};
  const trial = useCall('offer.dryRun', { ...tried, part: cut }, { keepPrevious: true });
  // If the part has no rows or values, the conditions are shown for the whole dataset, and the owner can still choose other columns.
  const refusal = trial.error && errorViewOf(trial.error);
  const noPart = refusal?.code.startsWith('PART_') ? refusal : null;
  const whole = useCall('offer.dryRun', { ...tried, part: { whole: true } }, { enabled: noPart !== null });
  const holds = trial.data?.holds === true && trial.data.slots.every(({ doubt }) => doubt === null);
  const fits = holds && chosen !== null;
  const fitsAsPart = holds && match.verdict === 'fails' && draft !== emptyPartDraft;
  const lacksUnit = chosen !== null && trial.data !== undefined && lacksOnlyUnits(asked.words, trial.data);
  useEffect(() => {
    if (fitsAsPart) onConfirmed('as-part');
    else onConfirmed(fits ? 'meets' : lacksUnit ? 'lacks-unit' : null);
    return () => onConfirmed(null);
  }, [fits, fitsAsPart, lacksUnit, onConfirmed]);
  const typed = (ms: number | undefined) => (ms === undefined ? '' : typedTime(ms, zoneOfDataset(dataset), language));
  const narrow = ({ fromMs, toMs }: CutChoice) => setDraft({ ...draft, from: typed(fromMs), before: typed(toMs) });
  const change = columns.length === asked.words.slots.length && (
    <Button icon={<Scissors />} onPress={() => setChanging(true)}>
      {t('part.change')}
    </Button>
  );
  return (
    <>
      <EarlierVersionNotice dataset={dataset} />
      <OldImport dataset={dataset} />
      {noPart !== null && <Fails {...asked} reason={localize(noPart.what)} change={change} />}
      {(noPart === null ? trial : whole).isError && <UntriedConditions words={asked.words} />}
      <Query result={noPart === null ? trial : whole}>
        {(result) => (
          <>
            {noPart === null && !trial.isPlaceholderData && (
              <NextStep
                {...asked}
                match={match}
                dataset={dataset}
                result={result}
                cut={cut}
                change={change}
                lacksUnit={lacksUnit}
                isChanged={draft !== emptyPartDraft}
                onNarrow={narrow}
                onConfirm={chosen === null ? () => setChosen(match.columns) : null}
              />
            )}
            <Conditions
              result={result}
              words={asked.words}
              isOpen={match.verdict !== 'meets' || chosen !== null || noPart !== null || !result.holds || asked.words.version > 2}
              onChoose={setChosen}
            />
          </>
        )}
      </Query>
      {isChanging && (
        <PartDialog
          title={t('part.title')}
          lead={t('part.lead')}
          dataset={dataset}
          first={draft}
          asked={{ requestId, columns }}
          confirmLabel={t('part.confirm')}
          onConfirm={(changed) => {
            setDraft(changed);
            setChanging(false);
          }}
          onClose={() => setChanging(false)}
        />
      )}
    </>
  );
}

function Fails({ reason, change, ...asked }: RequestProps & { readonly reason: string; readonly change: ReactNode }) {
  const t = useTexts('open-requests');
  return (
    <Step kind="info" title={t('dry-run.fails')} text={`${reason} ${t('dry-run.fails-text')}`.trim()}>
      <ImportFor {...asked} />
      {change}
    </Step>
  );
}

interface NextStepProps extends RequestProps {
  readonly match: MatchView;
  readonly dataset: DatasetView;
  readonly result: DryRunView & { readonly passingPart: PassingPartView | null };
  readonly cut: CutChoice;
  /** Whether the owner has changed the part. The verdict in `match` applies only to the unchanged part. */
  readonly isChanged: boolean;
  /** Whether the columns that the owner chose lack only their units. */
  readonly lacksUnit: boolean;
  /** The button that changes the part. */
  readonly change: ReactNode;
  readonly onConfirm: (() => void) | null;
  /** Shortens the part to the time range of `cut`. */
  readonly onNarrow: (cut: CutChoice) => void;
}

function NextStep({ match, dataset, result, cut, isChanged, lacksUnit, change, onConfirm, onNarrow, ...asked }: NextStepProps) {
  const t = useTexts('open-requests');
  const language = useLanguage();
  const localize = useLocalizedText();
  const { verdict } = match;
  const doubts = result.slots.flatMap(({ doubt }) => (doubt === null ? [] : localize(doubt))).join(' ');
  // Store the text of the warnings that the owner accepted. If other columns lead to other warnings, the owner must accept those too.
  const [accepted, setAccepted] = useState('');
  if (verdict === 'answered' || (!isChanged && (verdict === 'reserved' || verdict === 'sold' || verdict === 'offered'))) {
    return (
      <Step kind="info" title={t('conflict.title')} text={t(`conflict.${verdict}`)}>
        {verdict === 'sold' ? (
          <ImportFor {...asked} />
        ) : (
          <LinkButton to="/grants" kind="primary">
            {t('conflict.open')}
          </LinkButton>
        )}
        {verdict !== 'answered' && change}
      </Step>
    );
  }
  if (lacksUnit || (verdict === 'no-unit' && result.slots.every(({ column }, slot) => column === match.columns[slot])))
    return <AddUnits {...asked} datasetId={match.datasetId} result={result} />;
  if (!result.holds) {
    const { passingPart } = result;
    return (
      <>
        {passingPart === null ? (
          <Fails {...asked} reason={doubts} change={change} />
        ) : (
          <Step
            kind="info"
            title={t('tests.fails')}
            text={t('tests.part', { count: passingPart.rows, rows: formatCount(passingPart.rows, language) })}
          >
            <Button kind="primary" onPress={() => onNarrow(passingPart.cut)}>
              {t('tests.use-part')}
            </Button>
            {change}
          </Step>
        )}
        <FailedTests words={asked.words} dataset={dataset} cut={cut} result={result} />
      </>
    );
  }
  if (doubts !== '' && doubts !== accepted) {
    return (
      <Step kind="warning" title={t('doubt.title')} text={`${doubts} ${t('doubt.text')}`}>
        <Button onPress={() => setAccepted(doubts)}>{t('doubt.accept')}</Button>
      </Step>
    );
  }
  const mappings = result.slots.flatMap(({ column }) => result.columns.filter(({ source }) => source === column));
  const named = columnsAsked(
    asked.words,
    result.columns.map(({ name, type, unit }) => ({ title: name, kind: type, unit })),
  );
  const questions = asked.words.slots.flatMap(({ asks }, slot) =>
    mappings[slot]?.source === named[slot] ? [] : [t('confirm.question', { own: mappings[slot]?.name, asks })],
  );
  if (questions.length > 0 && onConfirm !== null) {
    return (
      <Step kind="warning" title={questions.join(' ')} text={t('confirm.text')}>
        <Button kind="primary" onPress={onConfirm}>
          {t('confirm.yes', { count: questions.length })}
        </Button>
      </Step>
    );
  }
  const columns = mappings.map(({ source }) => source);
  return (
    <MakeOffer requirement={asked.requirement} dataset={dataset} columns={columns} cut={cut} change={change} acceptUnits={doubts !== ''} />
  );
}

/**
 * Asks whether columns without a unit are in the requested units.
 * If the owner agrees, makes a copy of the dataset with those units, and continues with the copy.
 */
function AddUnits({
  requirement: { requestId },
  words,
  datasetId,
  result,
}: RequestProps & { readonly datasetId: string; readonly result: DryRunView }) {
  const t = useTexts('open-requests');
  const copying = useTask('dataset.copyWithUnits');
  const copyId = copying.value?.datasetId;
  if (copyId !== undefined) return <Redirect to={`/open-requirements/for/${copyId}/${requestId}`} replace />;
  const columns = result.slots.flatMap(({ column }) => column ?? []);
  const questions = words.slots.flatMap((slot, index) => {
    const own = result.columns.find(({ source }) => source === columns[index]);
    return slot.kind === 'number' && slot.unit !== '' && own?.unit === ''
      ? [t('unit.question', { own: own.name, unit: unitForPeople(slot.unit) })]
      : [];
  });
  return (
    <>
      <Step kind="warning" title={questions.join(' ')} text={t('unit.text')}>
        <Button kind="primary" busy={copying.running} onPress={() => copying.start({ datasetId, requestId, columns })}>
          {t('unit.yes')}
        </Button>
      </Step>
      <ErrorPanel error={copying.error} compact />
    </>
  );
}

/** Asks the owner to publish a dataset again. A dataset that is offered as a copy can be checked against a request only after that. */
function RecordFirst({ match: { datasetId } }: { readonly match: MatchView }) {
  const t = useTexts('open-requests');
  const d = useTexts('datasets');
  const publish = useTask('dataset.publish');
  return (
    <>
      <Step kind="warning" title={t('answer.not-ready')} text={d('action.publish-help')}>
        <Button kind="primary" icon={<Lock />} busy={publish.running} onPress={() => publish.start({ datasetId })}>
          {d('action.publish')}
        </Button>
      </Step>
      <TaskProgress task={publish} />
      {publish.value?.isQueued ? (
        <QueuedNotice subject={publish.value.datasetId} error={publish.value.obstacle} onCancelled={publish.reset} />
      ) : (
        <Obstacle error={publish.value?.obstacle} />
      )}
    </>
  );
}

function Step({
  text,
  children,
  ...notice
}: Pick<NoticeProps, 'kind' | 'title'> & { readonly text: string; readonly children: ReactNode }) {
  return (
    <Notice {...notice} gap={3}>
      <p>{text}</p>
      <Row wrap>{children}</Row>
    </Notice>
  );
}
