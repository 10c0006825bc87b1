/** The Activity screen: a profile's balance and the chain events of its trades. The user can search the events and save them to a file. */

import { Banknote, Database, FileDown, FileSearch, Handshake, History, IdCard, ListChecks } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import type { ActivityView } from '../../../core/operations/history.ts';
import { useCall, useTask } from '../../api/client.ts';
import { hasText, useTexts } from '../../app/texts.ts';
import {
  Amount,
  Button,
  Copyable,
  Count,
  EmptyState,
  KeyValueList,
  matches,
  Page,
  PageHeader,
  PersonName,
  Query,
  Row,
  SearchField,
  Select,
  Stack,
  TaskProgress,
  Text,
  Time,
  Timeline,
  toast,
} from '../../ui/index.ts';
import { Disclosure } from '../my-requests/disclosure.tsx';
import styles from './activity.module.css';
import {
  type ActivityEntry,
  type ActivityKind,
  accountIn,
  activityEntries,
  activityKinds,
  activityText,
  timeFields,
  weiFields,
} from './activity-entries.ts';
import { Coins, useEventWords } from './coins.tsx';
import { useEventTitle } from './event-title.ts';

const icons: Record<ActivityKind, ReactNode> = {
  requirement: <FileSearch />,
  offer: <ListChecks />,
  trade: <Handshake />,
  data: <Database />,
  money: <Banknote />,
  identity: <IdCard />,
};
/** The screen shows this many entries at first. It adds as many again each time the user asks for older entries. */
const PAGE = 100;

export default function Activity() {
  const t = useTexts('activity');
  const activity = useCall('activity.list', {});
  const exporting = useTask('activity.export');
  const save = async () => {
    const { path } = await exporting.run({});
    if (path !== null) toast({ kind: 'success', text: t('exported', { path }) });
  };
  return (
    <Page>
      <PageHeader
        title={t('title')}
        lead={t('lead')}
        actions={
          <Button
            kind="secondary"
            icon={<FileDown />}
            busy={exporting.running}
            isDisabled={(activity.data?.length ?? 0) === 0}
            onPress={() => {
              save().catch(() => undefined); // the task holds the error, and TaskProgress shows it
            }}
          >
            {t('export')}
          </Button>
        }
      />
      <Stack gap={5}>
        <Coins />
        <TaskProgress task={exporting} />
        <Query result={activity}>
          {(events) =>
            events.length === 0 ? (
              <EmptyState icon={<History />} title={t('emptyTitle')} text={t('emptyText')} />
            ) : (
              <Entries entries={activityEntries(events)} />
            )
          }
        </Query>
      </Stack>
    </Page>
  );
}

function Entries({ entries }: { readonly entries: readonly ActivityEntry[] }) {
  const t = useTexts('activity');
  const title = useEventTitle();
  const wordsOf = useEventWords();
  const [query, setQuery] = useState('');
  const [kind, setKind] = useState<ActivityKind | 'all'>('all');
  const [shown, setShown] = useState(PAGE);
  const found = entries.filter((entry) => {
    const [subject, effect] = wordsOf(entry.newest);
    const isOfKind = kind === 'all' || entry.kind === kind || (kind === 'money' && effect !== '');
    return isOfKind && matches(query, activityText(entry, [title(entry), subject, effect]));
  });
  return (
    <>
      <div className={styles.filters}>
        <SearchField label={t('search')} value={query} onChange={setQuery} placeholder={t('search')} />
        <Select
          label={t('filter')}
          hideLabel
          value={kind}
          onChange={(chosen) => setKind(chosen as ActivityKind | 'all')}
          options={(['all', ...activityKinds] as const).map((id) => ({ id, label: t(`kind.${id}`) }))}
        />
      </div>
      <div role="status">
        <Text size="small" tone="quiet">
          {t('found', { count: found.length })}
        </Text>
      </div>
      {found.length === 0 ? (
        <EmptyState icon={<FileSearch />} title={t('noMatchTitle')} text={t('noMatchText')} />
      ) : (
        <Timeline
          label={t('title')}
          items={found.slice(0, shown).map((entry) => ({
            id: entry.key,
            title: title(entry),
            at: entry.newest.atSeconds,
            icon: icons[entry.kind],
            detail: <Receipts events={entry.events} words={wordsOf(entry.newest)} />,
          }))}
        />
      )}
      {found.length > shown && (
        <Row>
          <Button kind="secondary" onPress={() => setShown(shown + PAGE)}>
            {t('older')}
          </Button>
        </Row>
      )}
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
  return (
    <Stack gap={0}>
      {subject !== '' && <Text tone="quiet">{subject}</Text>}
      {effect !== '' && <Text strong>{effect}</Text>}
      <Disclosure title={t('details')}>
        <Stack gap={4}>
          {events.map((event) => (
            <Receipt key={`${event.transactionHash}-${JSON.stringify(event.fields)}`} event={event} />
          ))}
        </Stack>
      </Disclosure>
    </Stack>
  );
}

function Receipt({ event }: { readonly event: ActivityView }) {
  const t = useTexts('activity');
  const label = (name: string) => (hasText('activity', `field.${name}`) ? t(`field.${name}`) : name);
  return (
    <KeyValueList
      items={[
        { label: t('transaction'), value: <Copyable text={event.transactionHash} label={t('transaction')} /> },
        { label: t('block'), value: <Count value={event.blockNumber} /> },
        { label: t('time'), value: <Time seconds={event.atSeconds} /> },
        { label: t('contract'), value: event.contract },
        ...Object.entries(event.fields).map(([name, value]) => ({ label: label(name), value: <FieldValue name={name} value={value} /> })),
      ]}
    />
  );
}

function FieldValue({ name, value }: { readonly name: string; readonly value: string }) {
  const isInteger = /^\d+$/.test(value);
  if (weiFields.has(name) && isInteger) return <Amount wei={value} />;
  const account = accountIn(name, value);
  if (account !== null) return <PersonName address={account} />;
  if (timeFields.has(name) && isInteger && value.length < 12) return <Time seconds={Number(value)} />;
  return value.length > 24 ? <Copyable text={value} label={name} /> : value;
}
