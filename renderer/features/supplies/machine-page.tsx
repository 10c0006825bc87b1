/** The detail pane of one machine whose readings a customer sends to its maker: its state, its deliveries and its readings. */
import { useState } from 'react';
import { Link } from 'wouter';
import type { FeedView } from '../../../core/features/feeds/operations/feeds.ts';
import type { SuppliedMachineView } from '../../../core/features/fleets/operations/invited-fleets.ts';
import { useCall } from '../../api/client.ts';
import { sourceRoute } from '../../app/item-routes.ts';
import { UsesCoins, useLocalizedText, useTexts } from '../../app/texts.ts';
import { columnName } from '../../model/column-name.ts';
import { Count, DetailPane, Figures, KeyValueList, LinesNotice, LoadingPane, Menu, Stack, Tabs } from '../../ui/index.ts';
import { ChangeFeed } from '../feeds/change-feed.tsx';
import { Periods } from '../feeds/feed-detail.tsx';
import { useSettingFacts } from '../feeds/feed-settings.tsx';
import { ChangeHours } from '../feeds/working-hours.tsx';
import { MachineBadge, MachineNotice } from '../fleets/machine-state.tsx';
import { useFacts } from '../listings/facts.tsx';
import { ShareFeed } from '../shares/share-dialog.tsx';
import { Partners } from '../shares/share-links.tsx';
import { REFRESH_MS, takesMachines } from '../shares/use-shares.ts';
import { Viewer } from '../viewer/viewer.tsx';
import type { SuppliedMachineProps } from './correction-dialog.tsx';
import { RecordsQuestion } from './records-question.tsx';
import { SentPeriods } from './sent-dialog.tsx';
import { DeliveryTime, useMachineActions } from './supplied-machines.tsx';
import { Questions } from './supply-detail.tsx';

export function SuppliedMachinePage({ supply, machine, onClose }: SuppliedMachineProps) {
  const t = useTexts('supplies');
  const ofFleets = useTexts('fleets');
  const ofFeeds = useTexts('feeds');
  const ofListings = useTexts('listings');
  const [tab, setTab] = useState('overview');
  const [dialog, setDialog] = useState<'settings' | 'hours' | 'share' | null>(null);
  const steering = useMachineActions(supply);
  const { name, listingId, machineState } = machine;
  const result = useCall('feed.get', { name: listingId }, { everyMs: REFRESH_MS });
  const feed = result.data;
  if (feed === undefined) return <LoadingPane wide title={name} result={result} onClose={onClose} />;

  const closeDialog = () => setDialog(null);
  const feedEntries = [
    { label: ofFeeds('hours.change'), onAction: () => setDialog('hours') },
    { label: t('settings'), onAction: () => setDialog('settings') },
    { label: t('share'), onAction: () => setDialog('share') },
  ];
  const entries = [...(feed.state === 'ended' ? [] : feedEntries), ...steering.machineEntries(machine)];
  const warnings = [...machine.uncorrected, ...feed.warnings];
  return (
    <UsesCoins value={false}>
      <DetailPane
        wide
        title={name}
        badge={<MachineBadge state={machineState} />}
        lead={t('machine.of', { fleet: supply.fleet, name: supply.from ?? t('maker') })}
        actions={<Menu label={ofFleets('machine.more', { machine: name })} items={entries} />}
        onClose={onClose}
      >
        <Stack gap={4}>
          {/* The two questions explain a missing consent, and let the customer give it. */}
          {machineState.state !== 'needs-consent' && <MachineNotice state={machineState} />}
          {takesMachines(supply) && <Questions supply={supply} steering={steering} />}
          <RecordsQuestion supply={supply} />
          <LinesNotice kind="warning" lines={warnings} />
          <Partners of={(share) => share.listingId === listingId && share.machineState === null} />
          <Tabs
            label={ofFleets('machine')}
            selected={tab}
            onSelect={setTab}
            tabs={[
              { id: 'overview', label: ofListings('overview'), content: <Overview machine={machine} feed={feed} /> },
              { id: 'history', label: t('history'), content: <SentPeriods selection={{ supply: supply.supplyId, machines: [name] }} /> },
              { id: 'periods', label: ofListings('periods'), content: <Periods feed={feed} /> },
            ]}
          />
        </Stack>
        {steering.dialog}
        {dialog === 'settings' && <ChangeFeed feed={feed} onClose={closeDialog} />}
        {dialog === 'hours' && <ChangeHours feed={feed} onClose={closeDialog} />}
        {dialog === 'share' && <ShareFeed name={feed.name} onClose={closeDialog} />}
      </DetailPane>
    </UsesCoins>
  );
}

function Overview({ machine, feed }: { readonly machine: SuppliedMachineView; readonly feed: FeedView }) {
  const t = useTexts('supplies');
  const ofFeeds = useTexts('feeds');
  const localize = useLocalizedText();
  const facts = useFacts();
  const settings = useSettingFacts(feed);
  const { name, listingId, source } = machine;
  const sentColumns = feed.columns.filter(({ series }) => series !== null);
  const notes = feed.columnNotes.map(localize).join(' ');
  return (
    <Stack gap={5}>
      <Figures
        small
        label={t('delivered')}
        items={[
          { label: t('last'), value: <DeliveryTime ms={machine.lastDeliveryMs} /> },
          { label: t('next'), value: <DeliveryTime ms={machine.nextDeliveryMs} /> },
          { label: t('delivered'), value: <Count value={machine.delivered} /> },
        ]}
      />
      <Viewer subject={{ kind: 'feed', id: listingId }} name={name} recent={feed.recent} />
      <KeyValueList
        items={[
          // The source of an ended machine may have been removed.
          { label: ofFeeds('source'), value: feed.state === 'ended' ? source : <Link to={sourceRoute(source)}>{source}</Link> },
          { label: t('asks'), value: sentColumns.map(columnName).join(', '), ...(notes !== '' && { help: notes }) },
          ...facts.cadence(feed.cadence),
          ...settings,
        ]}
      />
    </Stack>
  );
}
