/** The detail pane of a dataset: its status, the next action and the tabs. */

import { Pause, Play } from 'lucide-react';
import { useState } from 'react';
import { useLocation, useRoute } from 'wouter';
import type { HolderView } from '../../../core/program/operations/holders.ts';
import { type DatasetView, resumesAutomatically } from '../../../core/trade/operations/datasets.ts';
import { errorViewOf, useAction, useCall, useIsStandalone, useTask } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import {
  Badge,
  Button,
  DetailPane,
  ErrorPanel,
  LinesNotice,
  LoadingPane,
  Notice,
  ProgressList,
  Query,
  Row,
  Section,
  Stack,
  StateBadge,
  Tabs,
  TaskProgress,
} from '../../ui/index.ts';
import { DatasetListing } from '../catalogue/dataset-listing.tsx';
import { DatasetTerms } from '../catalogue/dataset-terms.tsx';
import { AskingBuyers } from '../listings/buyers.tsx';
import { DatasetPrice, useOwnListing } from '../listings/dataset-price.tsx';
import { useConnectionState } from '../network/use-connection-state.ts';
import { SourceLink } from '../parts/part-names.tsx';
import { QualityTab } from '../quality/quality-tab.tsx';
import { Obstacle, QueuedNotice } from '../queue/notices.tsx';
import { QueueCard } from '../queue/queue-list.tsx';
import { isSale, useIsOffline, useQueue } from '../queue/use-queue.ts';
import { Partners } from '../shares/share-links.tsx';
import { NeedsNetwork } from '../standalone/needs-network.tsx';
import type { PartialView } from '../viewer/viewer.tsx';
import { DatasetFacts } from './dataset-facts.tsx';
import { DatasetHolders } from './dataset-holders.tsx';
import { DatasetMenu, isTable } from './dataset-menu.tsx';
import { datasetSteps, nextAction } from './dataset-progress.ts';
import { DatasetReadings } from './dataset-readings.tsx';
import { DatasetTags } from './dataset-tags.tsx';
import { DatasetVersions, EarlierVersionNotice, newestIdOf, versionNumberOf } from './dataset-versions.tsx';
import { DeletionDetail } from './deletions.tsx';
import { OldImport } from './old-import.tsx';
import { SellAndShare } from './sell-and-share.tsx';
import { UnknownZone } from './unknown-zone.tsx';

export function DatasetDetail({ datasetId }: { readonly datasetId: string }) {
  const t = useTexts('datasets');
  const [, navigate] = useLocation();
  const dataset = useCall('dataset.get', { datasetId });
  const close = () => navigate('/datasets');
  if (dataset.error && errorViewOf(dataset.error).code === 'DATASET_DELETED')
    return <DeletionDetail datasetId={datasetId} onClose={close} />;
  if (dataset.data === undefined) {
    return <LoadingPane wide title={t('detail')} onClose={close} result={dataset} />;
  }
  return <Dataset dataset={dataset.data} onClose={close} />;
}

function Dataset({ dataset, onClose }: { readonly dataset: DatasetView; readonly onClose: () => void }) {
  const t = useTexts('datasets');
  const ofHolders = useTexts('holders');
  const { datasetId, name, state, sealed, versions } = dataset;
  const publish = useTask('dataset.publish');
  const [showsSale] = useRoute('/datasets/:datasetId/sale');
  const [showsQuality] = useRoute('/datasets/:datasetId/quality');
  const [tab, setTab] = useState(showsSale ? 'holders' : showsQuality ? 'quality' : 'overview');
  const [view, setView] = useState<PartialView | null>(null);
  const { listed } = useOwnListing(datasetId);
  const isStandalone = useIsStandalone();
  const holders = useCall('dataset.holders', { datasetId });
  const { recipients = [], onOffer = [] } = holders.data ?? {};
  const number = versionNumberOf(dataset);
  const isNewest = newestIdOf(dataset) === datasetId;
  const showHolders = () => setTab('holders');
  const qualityTab = <QualityTab subject={{ kind: 'dataset', id: datasetId }} name={name} dataset={dataset} />;
  const holdersTab = (
    <Stack gap={6}>
      <Query result={holders}>{(found) => <DatasetHolders dataset={dataset} holders={found} />}</Query>
      {/* A sealed dataset exists only for its share, and cannot be offered to anybody else. */}
      {!sealed && (isStandalone ? <NeedsNetwork /> : <Sale dataset={dataset} />)}
    </Stack>
  );
  const versionsTab = { id: 'versions', label: t('tab.versions'), count: versions.length, content: <DatasetVersions dataset={dataset} /> };
  const isSellNext = isNewest && !dataset.isZoneUnknown && listed === null && nextAction(dataset) !== 'continue';
  return (
    <DetailPane
      wide
      title={name}
      badge={
        <>
          {(number > 1 || !isNewest) && <Badge>{ofHolders('versions.number', { number })}</Badge>}
          <DatasetState dataset={dataset} trades={[...recipients, ...onOffer].filter((trade) => trade.datasetId === datasetId)} />
          {listed?.obstacle === null && <ListedBadge />}
          <DatasetTags dataset={dataset} />
        </>
      }
      lead={dataset.part === null ? undefined : <SourceLink part={dataset.part} />}
      onClose={onClose}
      actions={
        <>
          {isTable(dataset) && !isStandalone && (
            <SellAndShare dataset={dataset} view={dataset.isZoneUnknown ? null : view} sellKind={isSellNext ? 'primary' : 'secondary'} />
          )}
          <DatasetMenu dataset={dataset} onUpload={() => publish.start({ datasetId })} />
        </>
      }
      gap={5}
    >
      <EarlierVersionNotice dataset={dataset} />
      {dataset.isZoneUnknown && <UnknownZone dataset={dataset} />}
      {state === 'ready' ? <ErrorPanel error={dataset.obstacle} compact /> : <Progress dataset={dataset} publish={publish} />}
      {sealed && <Notice>{t('sealed')}</Notice>}
      {dataset.readableByOperator && (
        <Notice kind="warning" title={t('readable')}>
          {t('readable.text')}
        </Notice>
      )}
      <LinesNotice kind="warning" title={t('original.uploaded')} lines={dataset.uploadedBeyond ?? []} />
      <OldImport dataset={dataset} />
      {tab !== 'holders' && <AskingBuyers buyers={listed?.buyers ?? []} onShow={showHolders} />}
      {tab !== 'holders' && isNewest && onOffer.some(({ version }) => version < number) && (
        <Notice
          title={ofHolders('versions.on-offer')}
          action={
            <Button size="small" onPress={showHolders}>
              {ofHolders('show')}
            </Button>
          }
        >
          {ofHolders('versions.stay')}
        </Notice>
      )}
      <QueueCard of={(entry) => isSale(entry) && entry.subject === datasetId} />
      <Partners of={(share) => share.datasetId === datasetId} />
      <Tabs
        label={t('detail')}
        selected={tab}
        onSelect={setTab}
        tabs={[
          { id: 'overview', label: t('tab.overview'), content: <DatasetReadings dataset={dataset} onPartialView={setView} /> },
          { id: 'quality', label: t('tab.quality'), content: qualityTab },
          { id: 'holders', label: t('tab.holders'), content: holdersTab },
          ...(versions.length > 1 ? [versionsTab] : []),
          { id: 'details', label: t('tab.details'), content: <DatasetFacts dataset={dataset} /> },
        ]}
      />
    </DetailPane>
  );
}

/**
 * Shows a dataset's state as a badge. The state stays `imported` if only a delegate's copy is offered.
 * The badge is then hidden, because it would wrongly suggest that no data has been sent.
 */
function DatasetState({ dataset, trades }: { readonly dataset: DatasetView; readonly trades: readonly HolderView[] }) {
  const { datasetId, overallState, isQueued } = dataset;
  const hasQueuedOffer = useIsOffline() && trades.some(({ state }) => state === 'none');
  const hasQueuedSale = useQueue().entries.some((entry) => entry.subject === datasetId && entry.state === 'queued');
  if (isQueued || hasQueuedSale || hasQueuedOffer) return <StateBadge state="queued" />;
  return trades.length > 0 && overallState === 'imported' ? null : <StateBadge state={overallState} />;
}

interface Recording {
  readonly dataset: DatasetView;
  readonly publish: ReturnType<typeof useTask<'dataset.publish'>>;
}

/** The settings for selling this version. */
function Sale({ dataset }: { readonly dataset: DatasetView }) {
  const t = useTexts('datasets');
  return (
    <Section title={t(dataset.versions.length > 1 ? 'sale.version' : 'sale')} gap={5}>
      <DatasetPrice dataset={dataset} />
      <DatasetTerms datasetId={dataset.datasetId} />
      <DatasetListing dataset={dataset} />
    </Section>
  );
}

/** Shows the progress of recording a dataset on the chain, with the buttons that continue and pause it. */
function Progress({ dataset, publish }: Recording) {
  const t = useTexts('datasets');
  const network = useCall('network.status', {});
  const pause = useAction('dataset.pause');
  const { datasetId, obstacle, publishing } = dataset;
  const offline = network.data?.connection.state === 'offline';
  const detail = (state: string, waitsFor: string): string | undefined => {
    if (state === 'waiting' && obstacle !== null && resumesAutomatically(dataset))
      return t('step.held', { waitsFor: t(`waits.${waitsFor}`) });
    return state === 'running' || state === 'failed' ? t(`waits.${waitsFor}`) : undefined;
  };
  const steps = datasetSteps(dataset);
  const current = steps.find(({ state }) => state !== 'done')?.id;
  if (dataset.isQueued) return <QueuedNotice subject={dataset.datasetId} error={obstacle} />;
  const isIdle = nextAction(dataset) === 'publish';
  if (isIdle && !publish.running && publish.error === null) return null;
  return (
    <Stack gap={3}>
      {!isIdle && (
        <ProgressList
          label={t('progress')}
          steps={steps.map(({ id, state, waitsFor }) => {
            // Only the current step shows what it is waiting for.
            const text = id === current ? detail(state, waitsFor) : undefined;
            return {
              id,
              state,
              label: t(state === 'done' ? `step.${id}` : `step.${id}.awaited`),
              ...(text === undefined ? {} : { detail: text }),
            };
          })}
        />
      )}
      {publish.running ? <TaskProgress task={publish} title={t('progress.running')} /> : null}
      {publish.running ? null : <Obstacle error={publish.error === null ? obstacle : errorViewOf(publish.error)} />}
      {offline ? <Notice>{t(publishing ? 'offline.publishing' : 'offline.idle')}</Notice> : null}
      <ErrorPanel error={pause.error} />
      <Row wrap>
        {nextAction(dataset) === 'continue' && !dataset.sealed && (
          <Button kind="primary" icon={<Play />} busy={publish.running} onPress={() => publish.start({ datasetId })}>
            {t('action.continue')}
          </Button>
        )}
        {publishing && (
          <Button icon={<Pause />} busy={pause.running} onPress={() => pause.start({ datasetId })}>
            {t('action.pause')}
          </Button>
        )}
      </Row>
    </Stack>
  );
}

/**
 * Shows whether a listed dataset can sell right now.
 * This computer must make an offer for each order, so it must be connected to the network.
 */
function ListedBadge() {
  const t = useTexts('listings');
  return useConnectionState().standing === 'online' ? (
    <Badge tone="success">{t('sell.running')}</Badge>
  ) : (
    <Badge>{t('sell.waiting')}</Badge>
  );
}
