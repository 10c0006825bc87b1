/** The detail pane of a subscription: its deliveries, its cost and its folder. */

import { FolderDown, FolderOpen } from 'lucide-react';
import { useState } from 'react';
import type { DeliveryView, SubscriptionView } from '../../../core/operations/subscriptions.ts';
import { localeOf } from '../../../electron/language.ts';
import { call, useTask } from '../../api/client.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { localDuration } from '../../model/figures.ts';
import {
  Amount,
  Button,
  ConfirmDialog,
  Count,
  DetailPane,
  Figures,
  formatCount,
  KeyValueList,
  Menu,
  Notice,
  PersonName,
  Query,
  Section,
  Stack,
  Tabs,
  TaskProgress,
  Time,
  toastError,
  usePage,
} from '../../ui/index.ts';
import { TermsName } from '../catalogue/terms-of-use.tsx';
import { useFacts, usePriceText } from '../listings/facts.tsx';
import { HealthBadge, HealthNotice } from '../listings/health.tsx';
import { KeepRunning } from '../listings/keep-running.tsx';
import { PeriodList, PeriodStrip, type ShownPeriod } from '../listings/period-strip.tsx';
import { ChangeDialog } from './subscribe-dialog.tsx';

interface Shown {
  readonly subscription: SubscriptionView;
}

const isOver = ({ state }: SubscriptionView) => state === 'stopped' || state === 'ended';

/** A paid period without a reason is about to be written, so it gets no warning. */
function shownPeriod(period: DeliveryView): Omit<DeliveryView, 'state'> & ShownPeriod {
  return period.inTable === false && period.reason !== null ? { ...period, state: 'not-in-table' } : period;
}

export function SubscriptionDetail({ subscription, onClose }: Shown & { readonly onClose: () => void }) {
  const t = useTexts('subscriptions');
  const ofListings = useTexts('listings');
  const inWords = useLocalizedText();
  const [tab, setTab] = useState('overview');
  const saving = useTask('subscription.into');
  const { title, health, obstacle } = subscription;
  const warnings = subscription.warnings.filter(
    (warning) => health.state === 'working' || !inWords(warning).startsWith(inWords(health.why)),
  );
  return (
    <DetailPane
      title={title}
      badge={<HealthBadge health={health} />}
      onClose={onClose}
      actions={<Actions subscription={subscription} saving={saving} />}
    >
      <Stack gap={4}>
        <HealthNotice health={health} error={obstacle} />
        <TaskProgress task={saving} />
        {warnings.length > 0 && <Notice kind="warning">{warnings.map(inWords).join(' ')}</Notice>}
        <Tabs
          label={t('detail')}
          selected={tab}
          onSelect={setTab}
          tabs={[
            { id: 'overview', label: ofListings('overview'), content: <Overview subscription={subscription} /> },
            { id: 'periods', label: ofListings('periods'), content: <Periods subscription={subscription} /> },
          ]}
        />
      </Stack>
    </DetailPane>
  );
}

function Actions({ subscription, saving }: Shown & { readonly saving: ReturnType<typeof useTask<'subscription.into'>> }) {
  const t = useTexts('subscriptions');
  const [open, setOpen] = useState<'change' | 'resume' | 'stop' | null>(null);
  const { subscriptionId, state, into } = subscription;
  const close = () => setOpen(null);
  const save = (kind: 'table' | 'csv') => saving.start({ subscriptionId, into: kind });
  const urgent = state === 'paused' ? 'resume' : state === 'used-up' ? 'change' : null;
  const running = [
    { id: 'change', label: t('change'), onAction: () => setOpen('change') },
    { id: 'stop', label: t('stop'), danger: true, onAction: () => setOpen('stop') },
  ];
  return (
    <>
      {urgent !== null && (
        <Button kind="primary" onPress={() => setOpen(urgent)}>
          {t(urgent === 'resume' ? 'resume' : 'budget.raise')}
        </Button>
      )}
      {into === null ? (
        <Button kind={urgent === null ? 'primary' : 'secondary'} icon={<FolderDown />} busy={saving.running} onPress={() => save('table')}>
          {t('into.table')}
        </Button>
      ) : (
        <Button icon={<FolderOpen />} onPress={() => void call('file.show', { path: into }).catch(toastError)}>
          {t('into.show')}
        </Button>
      )}
      <Menu
        label={t('more')}
        items={[
          ...(into === null ? [] : [{ id: 'table', label: t('into.other'), detail: t('into.table.help'), onAction: () => save('table') }]),
          { id: 'csv', label: t('into.csv'), detail: t('into.csv.help'), onAction: () => save('csv') },
          ...(isOver(subscription) ? [] : running),
        ]}
      />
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

function Overview({ subscription }: Shown) {
  const t = useTexts('subscriptions');
  const ofListings = useTexts('listings');
  const ofCatalogue = useTexts('catalogue');
  const priceOf = usePriceText();
  const facts = useFacts();
  const monthName = new Intl.DateTimeFormat(localeOf[useLanguage()], { month: 'long', year: 'numeric', timeZone: 'UTC' });
  const { price, cadence, paid, spent, budget, months, into } = subscription;
  const money = [
    { label: t('spent'), value: <Amount wei={spent} /> },
    { label: t('budget'), value: <Amount wei={budget} at="now" /> },
  ];
  return (
    <Stack gap={5}>
      <Figures
        small
        label={ofListings('overview')}
        items={[{ label: t('deliveries'), value: <Count value={paid} /> }, ...(price === '0' ? [] : money)]}
      />
      <PeriodStrip periods={subscription.recent.map(shownPeriod)} />
      <KeyValueList
        items={[
          { label: ofListings('price'), value: priceOf(price, cadence) },
          { label: t('from'), value: <Time ms={subscription.fromMs} /> },
          { label: t('until'), value: <Time ms={subscription.untilMs - 1} /> },
          { label: t('into'), value: into ?? t('into.none'), ...(into === null && { help: t('into.none.help') }) },
          { label: ofCatalogue('owner'), value: <PersonName address={subscription.owner} side="owner" /> },
          facts.promises(subscription.conditions),
          { label: ofCatalogue('terms.title'), value: <TermsName terms={subscription.terms} /> },
        ]}
      />
      {!isOver(subscription) && <KeepRunning />}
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

function Periods({ subscription: { subscriptionId } }: Shown) {
  const t = useTexts('subscriptions');
  const ofListings = useTexts('listings');
  const language = useLanguage();
  const { result, pager } = usePage('subscription.periods', { subscriptionId }, { limit: 24 });
  return (
    <Query result={result}>
      {({ items }) => (
        <PeriodList
          pager={pager}
          periods={items.map(shownPeriod).map(({ rows, recordedAfterSeconds: after, ...period }) => ({
            ...period,
            facts: [
              rows !== null && ofListings('rows.count', { count: rows, rows: formatCount(rows, language) }),
              after !== null && after >= 0 && t('recordedAfter', { time: localDuration(Math.max(1, after) * 1000, language, 1) }),
            ],
          }))}
        />
      )}
    </Query>
  );
}
