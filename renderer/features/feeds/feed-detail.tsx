/**
 * The owner's detail pane for a feed, which sells a source's readings period by period, for example hourly. The pane shows the newest
 * readings, the periods, the subscribers and the earnings, and has the actions that change, pause or end the feed.
 */

import { Play } from 'lucide-react';
import { useState } from 'react';
import { Link } from 'wouter';
import type { FeedView } from '../../../core/features/feeds/operations/feeds.ts';
import { call, useCall } from '../../api/client.ts';
import { sourceRoute } from '../../app/item-routes.ts';
import { useLanguage, useLocalizedText, useTexts, useUsesCoins } from '../../app/texts.ts';
import { columnName } from '../../model/column-name.ts';
import { localDuration } from '../../model/figures.ts';
import {
  Button,
  Checkbox,
  ConfirmDialog,
  Count,
  DetailPane,
  Figures,
  formatCount,
  KeyValueList,
  LinesNotice,
  Menu,
  Notice,
  Query,
  Stack,
  Tabs,
  Text,
  Total,
  toastError,
  usePage,
} from '../../ui/index.ts';
import { TermsName } from '../catalogue/terms-of-use.tsx';
import { AskingBuyers, Buyers } from '../listings/buyers.tsx';
import { CoverageTable, percentText } from '../listings/coverage.tsx';
import { ListingLink } from '../listings/dataset-price.tsx';
import { useFacts, usePriceText } from '../listings/facts.tsx';
import { HealthBadge, HealthNotice } from '../listings/health.tsx';
import { KeepRunning } from '../listings/keep-running.tsx';
import { PeriodList } from '../listings/period-strip.tsx';
import { QueueCard } from '../queue/queue-list.tsx';
import { ShareButton, ShareFeed, ShareSource } from '../shares/share-dialog.tsx';
import { Partners } from '../shares/share-links.tsx';
import { Viewer, type ViewForSale } from '../viewer/viewer.tsx';
import { ChangeConditions } from './change-conditions.tsx';
import { AddSeries, ChangeFeed, SupplyColumns } from './change-feed.tsx';
import { useSettingFacts } from './feed-settings.tsx';
import { MakeDataset } from './make-dataset.tsx';
import { shownPeriod } from './periods.ts';
import { SuggestedRanges } from './suggested-ranges.tsx';
import { ChangeHours } from './working-hours.tsx';

interface Shown {
  readonly feed: FeedView;
}

export function activeSubscribers({ subscribers }: FeedView): number {
  return subscribers.filter(({ state, isActive }) => state === 'admitted' && isActive).length;
}

export function FeedDetail({ feed, onClose }: Shown & { readonly onClose: () => void }) {
  const t = useTexts('feeds');
  const ofListings = useTexts('listings');
  const [tab, setTab] = useState('overview');
  const { name, state, subscribers } = feed;
  const buyers =
    subscribers.length === 0 ? (
      <Text tone="quiet">{t('subscribers.none')}</Text>
    ) : (
      <Buyers
        admits={feed.admits}
        buyers={subscribers}
        newest={feed.version}
        onDecide={(decision) => call('feed.approve', { name: feed.listingId, ...decision })}
      />
    );
  return (
    <DetailPane
      wide
      title={name}
      badge={<HealthBadge health={feed.health} />}
      onClose={onClose}
      actions={state !== 'ended' && <Actions feed={feed} />}
      gap={4}
    >
      <HealthNotice health={feed.health} error={feed.obstacle} />
      <LinesNotice kind="warning" lines={feed.warnings} />
      {feed.template !== null && state !== 'ended' && !feed.partnersOnly && subscribers.length === 0 && (
        <Notice action={<ListingLink link={feed.link} />}>{t('template.send')}</Notice>
      )}
      <SuggestedRanges feed={feed} />
      <QueueCard of={({ subject }) => subject === feed.name} />
      <Partners of={(share) => share.listingId === feed.listingId} />
      {!feed.partnersOnly && tab !== 'subscribers' && <AskingBuyers buyers={subscribers} onShow={() => setTab('subscribers')} />}
      <Tabs
        label={t('feed')}
        selected={tab}
        onSelect={setTab}
        tabs={[
          { id: 'overview', label: ofListings('overview'), content: <Overview feed={feed} /> },
          ...(feed.partnersOnly ? [] : [{ id: 'subscribers', label: t('subscribers'), content: buyers }]),
          { id: 'periods', label: ofListings('periods'), content: <Periods feed={feed} /> },
        ]}
      />
    </DetailPane>
  );
}

function Actions({ feed }: Shown) {
  const t = useTexts('feeds');
  const [open, setOpen] = useState<'change' | 'conditions' | 'hours' | 'extend' | 'supply' | 'resume' | 'end' | null>(null);
  const { name, state } = feed;
  const close = () => setOpen(null);
  const pause = {
    label: t('pause'),
    detail: t(feed.recordWithinSeconds === null ? 'pause.help' : 'pause.deadline'),
    onAction: () => void call('feed.pause', { name }).catch(toastError),
  };
  const conditions = { label: t('conditions'), detail: t('conditions.help'), onAction: () => setOpen('conditions') };
  const supply = { label: t('supply'), onAction: () => setOpen('supply') };
  return (
    <>
      {state === 'paused' && (
        <Button kind="primary" icon={<Play />} onPress={() => setOpen('resume')}>
          {t('resume')}
        </Button>
      )}
      <ShareButton dialog={(onClose) => <ShareFeed name={name} onClose={onClose} />} />
      <Menu
        label={t('more')}
        items={[
          { label: t('change'), detail: t('change.help'), onAction: () => setOpen('change') },
          feed.gapWaitSeconds === null && conditions,
          { label: t('hours.change'), onAction: () => setOpen('hours') },
          { label: t('extend'), onAction: () => setOpen('extend') },
          feed.columns.some(({ series }) => series === null) && supply,
          state === 'running' && pause,
          { label: t('end'), danger: true, onAction: () => setOpen('end') },
        ]}
      />
      {open === 'change' && <ChangeFeed feed={feed} onClose={close} />}
      {open === 'conditions' && <ChangeConditions feed={feed} onClose={close} />}
      {open === 'hours' && <ChangeHours feed={feed} onClose={close} />}
      {open === 'extend' && <AddSeries feed={feed} onClose={close} />}
      {open === 'supply' && <SupplyColumns feed={feed} onClose={close} />}
      {open === 'resume' && <Resume name={name} onClose={close} />}
      <ConfirmDialog
        isOpen={open === 'end'}
        onClose={close}
        title={t('end.title')}
        confirmLabel={t('end')}
        danger
        onConfirm={() => call('feed.end', { name })}
      >
        {t('end.text')}
      </ConfirmDialog>
    </>
  );
}

function Resume({ name, onClose }: { readonly name: string; readonly onClose: () => void }) {
  const t = useTexts('feeds');
  const [withPaused, setWithPaused] = useState(false);
  const resume = () => call('feed.resume', { name, skipsPaused: !withPaused });
  return (
    <ConfirmDialog isOpen onClose={onClose} title={t('resume.title')} confirmLabel={t('resume')} onConfirm={resume}>
      <Checkbox isSelected={withPaused} onChange={setWithPaused} help={t('resume.paused.help')}>
        {t('resume.paused')}
      </Checkbox>
    </ConfirmDialog>
  );
}

function Readings({ feed: { name, listingId, source, state, columns, cadence, recent } }: Shown) {
  // Use the machine's original units. Only a feed with a template converts units, so a share or dataset of selected series does not.
  const draftsOf = (shown: ViewForSale['series']) =>
    shown
      .flatMap(({ id }) => columns[Number(id) - 1] ?? [])
      .flatMap(({ series, converted, ...column }) =>
        series === null ? [] : { ...column, series, unit: converted?.from ?? column.unit, low: '', high: '' },
      );
  const share = ({ series, range }: ViewForSale, onClose: () => void) => {
    if (series.length === columns.length) return <ShareFeed name={name} range={range} onClose={onClose} />;
    const rhythm = { periodSeconds: cadence.periodSeconds, every: cadence.every ?? undefined };
    return <ShareSource name={source} columns={draftsOf(series)} rhythm={rhythm} range={range} onClose={onClose} />;
  };
  const sell = ({ series, range }: ViewForSale, onClose: () => void) => {
    // Round the range up to the start of a feed row.
    // A dataset counts its intervals from its own start, so they then line up with the feed's rows.
    const rowMs = cadence.every?.ms ?? 1;
    const nextRow = (ms: number) => cadence.firstMs + Math.ceil((ms - cadence.firstMs) / rowMs) * rowMs;
    const forSale = { columns: draftsOf(series), range: { from: nextRow(range.from), to: nextRow(range.to) }, every: cadence.every };
    return <MakeDataset source={{ name: source, firstMs: null, lastMs: null }} forSale={forSale} onClose={onClose} />;
  };
  return <Viewer subject={{ kind: 'feed', id: listingId }} name={name} recent={recent} {...(state !== 'ended' && { sell, share })} />;
}

function Overview({ feed }: Shown) {
  const t = useTexts('feeds');
  const ofListings = useTexts('listings');
  const ofCatalogue = useTexts('catalogue');
  const settings = useSettingFacts(feed);
  const priceOf = usePriceText();
  const facts = useFacts();
  const localize = useLocalizedText();
  const { source, cadence, columns, late, state } = feed;
  const language = useLanguage();
  const { coverage } = feed.promise;
  const notes = feed.columnNotes.map(localize).join(' ');
  const admits = feed.admits === 'link' && feed.needsApproval ? 'linkApproved' : feed.admits;
  const usesCoins = useUsesCoins();
  const earned = { label: ofListings('earned'), value: <Total wei={feed.earned} side="owner" of={feed.listingId} /> };
  const sold = feed.subscribers.reduce((sum, { paid }) => sum + paid, 0);
  return (
    <Stack gap={5}>
      <Readings feed={feed} />
      <Figures
        small
        label={ofListings('overview')}
        items={[
          { label: t('subscribers'), value: <Count value={activeSubscribers(feed)} /> },
          { label: t('deliveries'), value: <Count value={sold} /> },
          ...(usesCoins ? [earned] : []),
        ]}
      />
      {state !== 'ended' && <KeepRunning />}
      <KeyValueList
        items={[
          { label: ofListings('price'), value: priceOf(feed.price, cadence) },
          {
            label: usesCoins ? ofListings('admits') : t('recipients'),
            value: feed.partnersOnly ? t('partnersOnly') : ofListings(`admits.${admits}`),
          },
          (feed.partnersOnly || feed.readableByOperator) && { label: t('sealed'), value: t(feed.sealed ? 'sealed.yes' : 'sealed.no') },
          state !== 'ended' && !feed.partnersOnly && { label: ofListings('link'), value: <ListingLink link={feed.link} /> },
          // The source of an ended feed may have been removed.
          { label: t('source'), value: state === 'ended' ? source : <Link to={sourceRoute(source)}>{source}</Link> },
          feed.template !== null && { label: t('template'), value: feed.template },
          { label: ofCatalogue('columns'), value: columns.map(columnName).join(', '), ...(notes !== '' && { help: notes }) },
          ...facts.cadence(cadence),
          ...facts.deadline(feed),
          { label: t('coverage'), value: coverage === null ? t('completeness.none') : percentText(coverage, language) },
          facts.promises(feed.conditions, feed),
          facts.check(feed),
          { label: ofCatalogue('terms.title'), value: <TermsName terms={feed.terms} /> },
          ...settings,
          feed.gapWaitSeconds !== null && { label: t('gapWait'), value: localDuration(1000 * feed.gapWaitSeconds, language) },
          late !== 0 && { label: t('late'), value: <Count value={late} />, help: t('late.help') },
        ]}
      />
    </Stack>
  );
}

export function Periods({ feed: { listingId } }: Shown) {
  const t = useTexts('feeds');
  const ofListings = useTexts('listings');
  const language = useLanguage();
  const { result, pager } = usePage('feed.periods', { name: listingId }, { limit: 24 });
  return (
    <Query result={result}>
      {({ items }) => (
        <PeriodList
          pager={pager}
          coverageAt={(atMs) => <Coverage name={listingId} atMs={atMs} />}
          periods={items.map((period) => ({
            ...period,
            ...shownPeriod(period),
            hasData: period.rows > 0,
            facts: [
              period.rows > 0 && ofListings('rows.count', { count: period.rows, rows: formatCount(period.rows, language) }),
              period.sales > 0 && t('sales', { count: period.sales }),
              period.late > 0 && t('late.count', { count: period.late, readings: formatCount(period.late, language) }),
            ],
          }))}
        />
      )}
    </Query>
  );
}

function Coverage(period: { readonly name: string; readonly atMs: number }) {
  const result = useCall('feed.periods', { ...period, withColumns: true });
  return <Query result={result}>{({ items }) => <CoverageTable columns={items[0]?.columns} />}</Query>;
}
