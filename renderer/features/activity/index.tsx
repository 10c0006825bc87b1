/** The Activity screen: a profile's balance and the chain events of its trades. The user can search the events and save them to a file. */

import { Banknote, Database, FileDown, FileSearch, Handshake, History, IdCard, ListChecks } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import type { RoleName } from '../../../core/platform/operations/shapes.ts';
import { type ActivityKind, type ActivityView, activityKind } from '../../../core/program/operations/history.ts';
import { useCall, useTask } from '../../api/client.ts';
import { hasText, useTexts, useUsesCoins } from '../../app/texts.ts';
import {
  Amount,
  Button,
  Card,
  Copyable,
  Count,
  EmptyState,
  Hint,
  KeyValueList,
  Page,
  PageHeader,
  Pager,
  PersonName,
  Query,
  SearchField,
  Select,
  Stack,
  TaskProgress,
  Text,
  Time,
  Timeline,
  toast,
  usePage,
} from '../../ui/index.ts';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { ProtectionButton } from '../protection/protection-button.tsx';
import { OwnStatementButton } from '../settlement/own-statement.tsx';
import { useSupplies } from '../shares/use-shares.ts';
import { SentPeriods } from '../supplies/sent-dialog.tsx';
import styles from './activity.module.css';
import { accountIn, activityEntries, timeFields, weiFields } from './activity-entries.ts';
import { Coins, useEventDescription } from './coins.tsx';
import { useEventTitle, useLabels } from './event-title.ts';

const icons: Record<ActivityKind, ReactNode> = {
  requirement: <FileSearch />,
  offer: <ListChecks />,
  trade: <Handshake />,
  data: <Database />,
  money: <Banknote />,
  identity: <IdCard />,
};

export default function Activity() {
  const t = useTexts('activity');
  const usesCoins = useUsesCoins();
  const activity = useCall('activity.list', { limit: 0 });
  const exporting = useTask('activity.export');
  const save = () =>
    exporting.start({}, ({ path }) => {
      if (path !== null) toast({ kind: 'success', text: t('exported', { path }) });
    });
  return (
    <Page>
      <PageHeader
        title={t('title')}
        lead={t('lead')}
        actions={
          <>
            {usesCoins && <OwnStatementButton />}
            <Button icon={<FileDown />} busy={exporting.running} isDisabled={(activity.data?.total ?? 0) === 0} onPress={save}>
              {t('export')}
            </Button>
          </>
        }
      />
      <Stack gap={5}>
        {usesCoins && <Coins />}
        <TaskProgress task={exporting} />
        <MachineDeliveries />
        <Query result={activity}>
          {({ total }) => (total === 0 ? <EmptyState icon={<History />} title={t('emptyTitle')} text={t('emptyText')} /> : <Entries />)}
        </Query>
      </Stack>
    </Page>
  );
}

/** A customer's machines send most periods without a trade, so the chain's events do not show them. */
function MachineDeliveries() {
  const t = useTexts('activity');
  const supplies = useSupplies().all.filter(({ machines }) => machines.length > 0);
  // One list covers all invitations to the same fleet.
  const fleets = new Map(supplies.map((supply) => [`${supply.maker} ${supply.fleet}`, supply]));
  return [...fleets.values()].map(({ supplyId, fleet }) => (
    <Card key={supplyId} title={t('sentTo', { fleet })}>
      <SentPeriods selection={{ supply: supplyId, machines: undefined }} />
    </Card>
  ));
}

function Entries() {
  const t = useTexts('activity');
  const title = useEventTitle();
  const describeEvent = useEventDescription();
  const [query, setQuery] = useState('');
  const [kind, setKind] = useState<ActivityKind | 'all'>('all');
  const labels = useLabels();
  const kinds = useUsesCoins() ? activityKind.options : activityKind.exclude(['money', 'identity']).options;
  const search = query.trim();
  const { result, pager } = usePage('activity.list', { ...(kind !== 'all' && { kind }), ...(search !== '' && { search, labels }) });
  return (
    <>
      <div className={styles.filters}>
        <SearchField label={t('search')} value={query} onChange={setQuery} />
        <Select
          label={t('filter')}
          hideLabel
          value={kind}
          onChange={(chosen) => setKind(chosen as ActivityKind | 'all')}
          options={(['all', ...kinds] as const).map((id) => ({ id, label: t(`kind.${id}`) }))}
        />
      </div>
      <Query result={result}>
        {({ items, total }) => (
          <>
            <div role="status">
              <Hint>{t('found', { count: total })}</Hint>
            </div>
            {total === 0 ? (
              <EmptyState icon={<FileSearch />} title={t('noMatchTitle')} text={t('noMatchText')} />
            ) : (
              <Timeline
                label={t('title')}
                items={activityEntries(items).map((entry) => ({
                  id: entry.key,
                  title: title(entry),
                  at: entry.newest.atSeconds,
                  icon: icons[entry.newest.kind],
                  detail: <Receipts events={entry.events} words={describeEvent(entry.newest)} />,
                }))}
              />
            )}
            <Pager {...pager} />
          </>
        )}
      </Query>
    </>
  );
}

function Receipts({
  events,
  words: [subject, effect],
}: {
  readonly events: readonly ActivityView[];
  readonly words: readonly [string, string];
}) {
  const t = useTexts('activity');
  const offerId = events.find((event) => event.offerId !== null)?.offerId;
  return (
    <Stack gap={0}>
      {subject !== '' && <Text tone="quiet">{subject}</Text>}
      {effect !== '' && <Text strong>{effect}</Text>}
      <Disclosure title={t('details')} gap={4}>
        {offerId && (
          <div>
            <ProtectionButton trade={{ offerId }} size="small" />
          </div>
        )}
        {events.map((event) => (
          <Receipt key={`${event.transactionHash}-${JSON.stringify(event.fields)}`} event={event} />
        ))}
      </Disclosure>
    </Stack>
  );
}

function Receipt({ event }: { readonly event: ActivityView }) {
  const t = useTexts('activity');
  const title = useEventTitle()({ newest: event, events: [event] });
  const [, effect] = useEventDescription()(event);
  const usesCoins = useUsesCoins();
  const fields = Object.entries(event.fields).filter(([name]) => usesCoins || !weiFields.has(name));
  const label = (name: string) => (hasText('activity', `field.${name}`) ? t(`field.${name}`) : name);
  return (
    <KeyValueList
      items={[
        { label: t('step'), value: <Text strong>{title}</Text>, help: effect },
        { label: t('transaction'), value: <Copyable text={event.transactionHash} label={t('transaction')} /> },
        { label: t('block'), value: <Count value={event.blockNumber} /> },
        { label: t('time'), value: <Time seconds={event.atSeconds} /> },
        { label: t('contract'), value: event.contract },
        ...fields.map(([name, value]) => ({ label: label(name), value: <FieldValue name={name} value={value} /> })),
      ]}
    />
  );
}

const sides: Readonly<Record<string, RoleName>> = { owner: 'owner', buyer: 'consumer', consumer: 'consumer', publisher: 'consumer' };

function FieldValue({ name, value }: { readonly name: string; readonly value: string }) {
  const isInteger = /^\d+$/.test(value);
  if (weiFields.has(name) && isInteger) return <Amount wei={value} />;
  const account = accountIn(name, value);
  if (account !== null) return <PersonName address={account} {...(name in sides && { side: sides[name] as RoleName })} />;
  if (timeFields.has(name) && isInteger && value.length < 12) return <Time seconds={Number(value)} />;
  return value.length > 24 ? <Copyable text={value} label={name} /> : value;
}
