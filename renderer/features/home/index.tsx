/** The Home screen: key figures, the monthly trend, items waiting for the user or for others, running tasks and recent activity. */

import {
  Archive,
  CircleCheck,
  Database,
  FileSearch,
  Fingerprint,
  FolderSync,
  KeyRound,
  ListChecks,
  type LucideIcon,
  PackageOpen,
  Send,
} from 'lucide-react';
import { useState } from 'react';
import { Link } from 'wouter';
import { ALARMS_LISTED_MAX } from '../../../core/features/alarms/operations/alarms.ts';
import { isEntryTroubled } from '../../../core/platform/operations/health.ts';
import { useCall, useIsStandalone } from '../../api/client.ts';
import { joinRoute } from '../../app/item-routes.ts';
import { useUnusedScreens } from '../../app/rail.tsx';
import { useApp, useProfile } from '../../app/state.tsx';
import { useTexts, useUsesCoins } from '../../app/texts.ts';
import {
  Button,
  Card,
  classNames,
  Due,
  ErrorPanel,
  LinkButton,
  Notice,
  Page,
  PageHeader,
  Row,
  Skeleton,
  Text,
  Timeline,
  usePriceText,
} from '../../ui/index.ts';
import { activityEntries } from '../activity/activity-entries.ts';
import { useEventDescription } from '../activity/coins.tsx';
import { useEventTitle } from '../activity/event-title.ts';
import { FaultyAuthorities } from '../authorities/trust.tsx';
import { CeremonyCall } from '../ceremony/contribute.tsx';
import { TrendCard } from '../earnings/monthly-trend.tsx';
import { useHealth } from '../listings/attention.ts';
import { QueueCard } from '../queue/queue-list.tsx';
import { useQueue } from '../queue/use-queue.ts';
import { ShareData } from '../shares/share-data.tsx';
import { ShareNotices } from '../shares/share-links.tsx';
import { TaskRow } from '../tasks/index.tsx';
import { AlarmCard } from './alarm-card.tsx';
import { Checklist, useFirstTrade, useIsGuided } from './checklist.tsx';
import { DataFlow } from './data-flow.tsx';
import { FirstFleet } from './first-fleet.tsx';
import styles from './home.module.css';
import { KeyFigures } from './key-figures.tsx';
import { RecentDatasets } from './recent-datasets.tsx';
import { useUnderWay } from './under-way.ts';
import { type WaitingItem, waitingItems } from './waiting.ts';

const icons: Record<WaitingItem['kind'], LucideIcon> = {
  offer: KeyRound,
  purchase: PackageOpen,
  dataset: Database,
  folder: FolderSync,
  match: ListChecks,
  requirement: FileSearch,
  identity: Fingerprint,
  backup: Archive,
  outbox: Send,
};

export default function Home() {
  return useIsStandalone() ? <StandaloneHome /> : <MemberHome />;
}

function StandaloneHome() {
  const t = useTexts('home');
  const ofStandalone = useTexts('standalone');
  const profile = useProfile();
  const { world, error } = useUnderWay();
  const { forMe } = waitingItems(world);
  const importButton = (
    <LinkButton to="/datasets/import" kind={forMe.length === 0 ? 'primary' : 'secondary'}>
      {t('first.import.go')}
    </LinkButton>
  );
  return (
    <Page>
      {/* Without a network, a profile is named after its files, not after a person. */}
      <PageHeader title={profile?.name ?? ''} actions={importButton} />
      <ErrorPanel error={error} compact />
      {forMe.length > 0 && (
        <Card title={t('for-me')} padded={false}>
          <Waiting items={forMe} isMine leads />
        </Card>
      )}
      <Running />
      <RecentDatasets />
      <Notice title={ofStandalone('backup')}>{ofStandalone('backup.text')}</Notice>
      <Card title={ofStandalone('network')} actions={<LinkButton to={joinRoute}>{ofStandalone('join')}</LinkButton>}>
        <Text>{ofStandalone('needed.text')}</Text>
      </Card>
    </Page>
  );
}

function MemberHome() {
  const t = useTexts('home');
  const profile = useProfile();
  const { world, isLoading, error } = useUnderWay();
  const { forMe, forOthers } = waitingItems(world);
  const health = useHealth(profile);
  const isTroubled = health.entries.some(isEntryTroubled) || health.fleets.some(({ stateCounts }) => stateCounts.troubled > 0);
  const alarms = useCall('alarm.list', { onlyCurrent: true, count: ALARMS_LISTED_MAX }, { enabled: Boolean(profile?.delegate) });
  const isCalm = error === null && health.error === null && !isTroubled && !alarms.data?.length;
  const trade = useFirstTrade();
  const usesCoins = useUsesCoins();
  const [wantsToTrade, setWantsToTrade] = useState(false);
  const { firstFleetProfile } = useApp().settings;
  const startsFleet = profile !== null && firstFleetProfile === profile.id;
  const startsTrade = !startsFleet && trade?.next !== undefined && (usesCoins || wantsToTrade);
  const isNew = startsFleet || startsTrade;
  const isGuided = useIsGuided();
  const roles = profile?.roles ?? [];
  const sells = roles.includes('owner');
  const sharesFirst = sells && !usesCoins && !isNew;
  const nextKind = forMe.length === 0 ? 'primary' : 'secondary';
  return (
    <Page width="wide">
      <PageHeader
        title={t('title', { name: profile?.name ?? '' })}
        actions={
          <>
            <ShareData kind={sharesFirst ? nextKind : 'secondary'} />
            {trade !== null && !isNew && (
              <LinkButton to={sells ? '/datasets/import' : '/requirements/new'} kind={sharesFirst ? 'secondary' : nextKind}>
                {t(sells ? 'first.import.go' : 'first.ask.go')}
              </LinkButton>
            )}
          </>
        }
      />
      {usesCoins && <KeyFigures roles={roles} />}
      <ErrorPanel error={error ?? health.error ?? alarms.error} compact />
      <AlarmCard alarms={alarms.data ?? []} />
      <FaultyAuthorities />
      <CeremonyCall />
      <ShareNotices />
      {/* An old answer must not show green while the delegate is down. */}
      {health.error === null && <DataFlow entries={health.entries} fleets={health.fleets} />}
      {startsFleet && <FirstFleet />}
      {startsTrade && <Checklist trade={trade} />}
      <div className={styles.columns}>
        <div className={styles.side}>
          {(forMe.length > 0 || (!isNew && isCalm)) && (
            <Card title={t('for-me')} padded={false}>
              {isLoading ? <Skeleton lines={3} /> : <Waiting items={forMe} isMine leads={!isNew} />}
            </Card>
          )}
          {forOthers.length > 0 && (
            <Card title={t('for-others')} padded={false}>
              <Waiting items={forOthers} isMine={false} leads={false} />
            </Card>
          )}
          {sells && !isNew && !isGuided && <RecentDatasets />}
          {roles.map((side) => (
            <TrendCard key={side} side={side} />
          ))}
        </div>
        <div className={styles.side}>
          <QueueCard />
          <Running />
          <RecentActivity />
          {!(trade?.isSample && trade.next) && <LiveReadings isOwner={sells} />}
          {trade?.next !== undefined && !isNew && (
            <Card title={t('market')} actions={<Button onPress={() => setWantsToTrade(true)}>{t('market.go')}</Button>}>
              <Text tone="quiet">{t('market.text')}</Text>
            </Card>
          )}
        </div>
      </div>
    </Page>
  );
}

/** Leads to Feeds and Fleets while the sidebar does not list them. */
function LiveReadings({ isOwner }: { readonly isOwner: boolean }) {
  const t = useTexts('home');
  const names = useUnusedScreens().filter((name) => name === 'fleets' || (name === 'feeds' && isOwner));
  const links = names.map((name) => (
    <LinkButton key={name} to={`/${name}`}>
      {t(`app:screen.${name}`)}
    </LinkButton>
  ));
  if (links.length === 0) return null;
  return (
    <Card title={t('live')}>
      <Row>{links}</Row>
    </Card>
  );
}

/** If `leads` is true, the first item gets the screen's primary button. */
function Waiting({ items, isMine, leads }: { readonly items: readonly WaitingItem[]; readonly isMine: boolean; readonly leads: boolean }) {
  const t = useTexts('home');
  const priceText = usePriceText();
  if (items.length === 0) {
    return (
      <div className={styles.none}>
        <CircleCheck />
        {t('for-me.none')}
      </div>
    );
  }
  return (
    <ul className={styles.list}>
      {items.map(({ id, kind, subject, text, price, dueAt, to }, index) => {
        const Icon = icons[kind];
        return (
          <li key={id} className={styles.item}>
            <span className={classNames(styles.icon, isMine && styles.mine)}>
              <Icon />
            </span>
            <span className={styles.words}>
              <span className={styles.what}>{subject || t(`kind.${kind}`)}</span>
              <span className={styles.sentence}>{t(text.key, { price: price && priceText(price), ...text.values, ns: text.area })}</span>
            </span>
            {dueAt !== null && (
              <span className={styles.due}>
                {t('due')} <Due seconds={dueAt} />
              </span>
            )}
            <LinkButton to={to} kind={leads && index === 0 ? 'primary' : 'secondary'}>
              {t(isMine ? `go.${kind}` : 'go.show')}
            </LinkButton>
          </li>
        );
      })}
    </ul>
  );
}

function Running() {
  const t = useTexts('home');
  const tasks = useCall('app.tasks', {});
  const { entries } = useQueue();
  const running = (tasks.data ?? []).filter(({ id, state }) => state === 'running' && !entries.some((entry) => entry.id === id));
  if (running.length === 0) return null;
  return (
    <Card title={t('running')} padded={false}>
      <ul>
        {running.map((task) => (
          <TaskRow key={task.id} task={task} />
        ))}
      </ul>
    </Card>
  );
}

function RecentActivity() {
  const t = useTexts('home');
  const titleOf = useEventTitle();
  const describeEvent = useEventDescription();
  const activity = useCall('activity.list', { limit: 30 });
  const entries = activityEntries(activity.data?.items ?? []).slice(0, 5);
  if (activity.data?.total === 0) return null;
  return (
    <Card title={t('happened')} actions={entries.length > 0 && <Link to="/activity">{t('happened.all')}</Link>}>
      {activity.isPending ? (
        <Skeleton lines={4} />
      ) : entries.length === 0 ? (
        <Text tone="quiet">{t('happened.unknown')}</Text>
      ) : (
        <Timeline
          label={t('happened')}
          items={entries.map((entry) => ({
            id: entry.key,
            title: titleOf(entry),
            at: entry.newest.atSeconds,
            detail: describeEvent(entry.newest)
              .filter((part) => part !== '')
              .join(' · '),
          }))}
        />
      )}
    </Card>
  );
}
