/**
 * The detail pane of a buyer's subscription, which buys a feed of machine readings period by period. Each bought period is a delivery.
 * The pane shows the readings, the state of each period, the cost, and the table to which the readings are written.
 * The page of a fleet's machine reuses its parts.
 */

import { useQueryClient } from '@tanstack/react-query';
import { FolderDown } from 'lucide-react';
import { useEffect, useState } from 'react';
import type { DeliveryView, SubscriptionView } from '../../../core/features/subscriptions/operations/subscriptions.ts';
import { localeOf } from '../../../electron/language.ts';
import { call, useCall } from '../../api/client.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { localDuration } from '../../model/figures.ts';
import {
  Amount,
  Button,
  ButtonRow,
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
  Section,
  Stack,
  Tabs,
  Time,
  Total,
  toastError,
  usePage,
} from '../../ui/index.ts';
import { TermsName } from '../catalogue/terms-of-use.tsx';
import { CoverageTable } from '../listings/coverage.tsx';
import { useFacts, usePriceText } from '../listings/facts.tsx';
import { HealthBadge, HealthNotice } from '../listings/health.tsx';
import { KeepRunning } from '../listings/keep-running.tsx';
import { findingStates, PeriodList, type ShownPeriod } from '../listings/period-strip.tsx';
import { Party } from '../names/party.tsx';
import { useSealFacts } from '../shares/readers.tsx';
import { Viewer } from '../viewer/viewer.tsx';
import { AcceptDialog } from './accept-dialog.tsx';
import { Destination, DestinationDialog, SavingStatus, ShowFolder } from './destination.tsx';
import { ExportDialog, ExportStatus } from './export-dialog.tsx';
import { ChangeDialog } from './subscribe-dialog.tsx';
import { type Exporting, type Saving, useExporting, useSaving } from './table-holder.ts';

interface SubscriptionProps {
  readonly subscription: SubscriptionView;
}

interface WithSaving extends SubscriptionProps {
  readonly saving: Saving;
}

interface WithTasks extends WithSaving {
  readonly exporting: Exporting;
}

const isOver = ({ state }: SubscriptionView) => state === 'stopped' || state === 'ended';

/**
 * Chooses the state to display for a period. A period that is missing from the table gets a warning only if there is a reason for that.
 * Without one, it is simply about to be written.
 */
function shownPeriod(period: DeliveryView): Omit<DeliveryView, 'state'> & ShownPeriod {
  const { inTable, reason, finding } = period;
  if (inTable === false && reason !== null) return { ...period, state: 'not-in-table' };
  return finding === null ? period : { ...period, state: findingStates[finding.kind], reason: finding.why };
}

export function SubscriptionDetail({ subscription, onClose }: SubscriptionProps & { readonly onClose: () => void }) {
  const t = useTexts('subscriptions');
  const ofListings = useTexts('listings');
  const [tab, setTab] = useState('overview');
  const saving = useSaving(subscription);
  const exporting = useExporting(subscription);
  const { subscriptionId, title, health, obstacle, recent } = subscription;
  const overview = (
    <Stack gap={5}>
      <Viewer subject={{ kind: 'subscription', id: subscriptionId }} name={title} recent={recent.map(shownPeriod)} />
      <SubscriptionFacts subscription={subscription} saving={saving} />
    </Stack>
  );
  return (
    <DetailPane
      wide
      title={title}
      badge={<HealthBadge health={health} />}
      onClose={onClose}
      actions={<SubscriptionActions subscription={subscription} saving={saving} exporting={exporting} />}
      gap={4}
    >
      <HealthNotice health={health} error={obstacle} />
      <SubscriptionNotices subscription={subscription} saving={saving} exporting={exporting} />
      <Tabs
        label={t('detail')}
        selected={tab}
        onSelect={setTab}
        tabs={[
          { id: 'overview', label: ofListings('overview'), content: overview },
          { id: 'periods', label: ofListings('periods'), content: <SubscriptionPeriods subscription={subscription} /> },
        ]}
      />
    </DetailPane>
  );
}

export function SubscriptionNotices({ subscription, saving, exporting }: WithTasks) {
  const localize = useLocalizedText();
  const { health } = subscription;
  const warnings = subscription.warnings.filter(
    (warning) => health.state === 'working' || !localize(warning).startsWith(localize(health.why)),
  );
  return (
    <>
      {!isOver(subscription) && <NewVersion subscription={subscription} />}
      <SavingStatus saving={saving} />
      <ExportStatus exporting={exporting} />
      <LinesNotice kind="warning" lines={warnings} />
    </>
  );
}

function NewVersion({ subscription }: SubscriptionProps) {
  const t = useTexts('subscriptions');
  const queries = useQueryClient();
  const { subscriptionId } = subscription;
  // Check for a new version of the feed when the pane opens, because the subscription itself checks only every few minutes.
  useEffect(() => {
    const reload = () =>
      Promise.all(['subscription.list', 'subscription.get'].map((channel) => queries.invalidateQueries({ queryKey: [channel] })));
    call('subscription.get', { subscriptionId, refresh: true }).then(reload, toastError);
  }, [subscriptionId, queries]);
  // The dialog keeps the version that it opened with. If the owner changes the feed again, accepting fails.
  const [offered, setOffered] = useState<SubscriptionView['newVersion']>(null);
  return (
    <>
      {subscription.newVersion !== null && (
        <Notice title={t('accept.notice')} gap={2}>
          <p>{t('accept.notice.text')}</p>
          <ButtonRow size="small" onPress={() => setOffered(subscription.newVersion)}>
            {t('accept.review')}
          </ButtonRow>
        </Notice>
      )}
      {offered !== null && <AcceptDialog subscription={subscription} offered={offered} onClose={() => setOffered(null)} />}
    </>
  );
}

export function SubscriptionActions({ subscription, saving, exporting }: WithTasks) {
  const t = useTexts('subscriptions');
  const [open, setOpen] = useState<'change' | 'resume' | 'stop' | 'export' | 'into' | null>(null);
  const { subscriptionId, state, into, fleet } = subscription;
  const close = () => setOpen(null);
  const save = () => saving.start({ subscriptionId, into: 'table' });
  const urgent = state === 'paused' ? 'resume' : state === 'used-up' ? 'change' : null;
  const running = [
    { label: t('change'), onAction: () => setOpen('change') },
    { label: t('stop'), danger: true, onAction: () => setOpen('stop') },
  ];
  return (
    <>
      {urgent !== null && (
        <Button kind="primary" onPress={() => setOpen(urgent)}>
          {t(urgent === 'resume' ? 'resume' : 'budget.raise')}
        </Button>
      )}
      {into === null && (
        <Button kind={urgent === null ? 'primary' : 'secondary'} icon={<FolderDown />} busy={saving.running} onPress={save}>
          {t('into.table')}
        </Button>
      )}
      {fleet === null && <ShowFolder holder={subscription} />}
      <Menu
        label={t('more')}
        items={[
          { label: t('export'), detail: t('export.help'), isDisabled: exporting.running, onAction: () => setOpen('export') },
          fleet === null && { label: t('into.other'), detail: t('into.other.help'), onAction: () => setOpen('into') },
          ...(isOver(subscription) ? [] : running),
        ]}
      />
      {open === 'export' && <ExportDialog holder={subscription} exporting={exporting} onClose={close} />}
      {open === 'into' && <DestinationDialog holder={subscription} onClose={close} />}
      {open === 'change' && <ChangeDialog subscription={subscription} onClose={close} />}
      {(['resume', 'stop'] as const).map((step) => (
        <ConfirmDialog
          key={step}
          isOpen={open === step}
          onClose={close}
          title={t(`${step}.title`)}
          confirmLabel={t(step)}
          danger={step === 'stop'}
          onConfirm={() => call(`subscription.${step}`, { subscriptionId })}
        >
          {t(`${step}.text`)}
        </ConfirmDialog>
      ))}
    </>
  );
}

export function SubscriptionFacts({ subscription, saving }: WithSaving) {
  const t = useTexts('subscriptions');
  const ofListings = useTexts('listings');
  const ofCatalogue = useTexts('catalogue');
  const priceOf = usePriceText();
  const facts = useFacts();
  const monthName = new Intl.DateTimeFormat(localeOf[useLanguage()], { month: 'long', year: 'numeric', timeZone: 'UTC' });
  const seal = useSealFacts();
  const { price, cadence, paid, spent, budget, months, readers } = subscription;
  const money = [
    { label: t('spent'), value: <Total wei={spent} side="consumer" of={subscription.subscriptionId} /> },
    { label: t('budget'), value: <Amount wei={budget} at="now" /> },
  ];
  return (
    <Stack gap={5}>
      <Figures
        small
        label={ofListings('overview')}
        items={[{ label: t('deliveries'), value: <Count value={paid} /> }, ...(price === '0' ? [] : money)]}
      />
      <KeyValueList
        items={[
          { label: ofListings('price'), value: priceOf(price, cadence) },
          { label: t('from'), value: <Time ms={subscription.fromMs} /> },
          { label: t('until'), value: <Time ms={subscription.untilMs - 1} /> },
          { label: ofCatalogue('recordedBy'), value: <Party address={subscription.owner} side="owner" /> },
          readers !== null && seal.folded({ readers }),
          ...facts.cadence(cadence),
          facts.promises(subscription.conditions, subscription),
          facts.check(subscription),
          ...facts.deadline(subscription),
          { label: ofCatalogue('terms.title'), value: <TermsName terms={subscription.terms} /> },
        ]}
      />
      {!isOver(subscription) && <KeepRunning />}
      {subscription.fleet === null && <Destination holder={subscription} saving={saving} />}
      {price !== '0' && months.length > 0 && (
        <Section title={t('months')}>
          <KeyValueList
            items={months.map(({ month, paid: count, cost }) => ({
              label: monthName.format(new Date(month)),
              value: <Amount wei={cost} />,
              help: t('deliveries.count', { count }),
            }))}
          />
        </Section>
      )}
    </Stack>
  );
}

export function SubscriptionPeriods({ subscription: { subscriptionId } }: SubscriptionProps) {
  const t = useTexts('subscriptions');
  const ofListings = useTexts('listings');
  const language = useLanguage();
  const { result, pager } = usePage('subscription.periods', { subscriptionId }, { limit: 24 });
  return (
    <Query result={result}>
      {({ items }) => (
        <PeriodList
          pager={pager}
          coverageAt={(atMs) => <Coverage subscriptionId={subscriptionId} atMs={atMs} />}
          periods={items.map(shownPeriod).map(({ rows, recordedAfterSeconds: after, ...period }) => ({
            ...period,
            hasData: period.longestGapMs !== null,
            facts: [
              rows !== null && ofListings('rows.count', { count: rows, rows: formatCount(rows, language) }),
              period.rounding.length > 0 && t('rounded'),
              after !== null && after >= 0 && t('recordedAfter', { time: localDuration(Math.max(1, after) * 1000, language, 1) }),
            ],
          }))}
        />
      )}
    </Query>
  );
}

function Coverage(period: { readonly subscriptionId: string; readonly atMs: number }) {
  return (
    <Query result={useCall('subscription.periods', { ...period, withColumns: true })}>
      {({ items: [delivery] }) => (
        <Stack gap={3}>
          <CoverageTable columns={delivery?.columns} />
          {delivery !== undefined && <LinesNotice kind="warning" lines={delivery.rounding} />}
        </Stack>
      )}
    </Query>
  );
}
