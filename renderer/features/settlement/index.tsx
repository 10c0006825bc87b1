/**
 * The operator's Settlement screen. For each month, it shows how much each member has bought and sold, and the amount to pay or receive.
 * Members pay these amounts outside the network. The screen also shows which amounts the operator has marked as paid.
 */

import { Scale } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import { useLocation, useRoute } from 'wouter';
import type { SettlementLineView } from '../../../core/network/operations/statements.ts';
import { settlementSheet, totalsSheet } from '../../../core/program/operations/statement-sheets.ts';
import { type OwnNetworkView, sampleNetworkName } from '../../../electron/views.ts';
import { call, useCall } from '../../api/client.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import {
  type DataColumn,
  DataTable,
  EmptyState,
  LinkButton,
  ListHeader,
  ListPane,
  matches,
  Page,
  PageHeader,
  Query,
  Row,
  SaveStatement,
  SplitView,
  TitleCell,
} from '../../ui/index.ts';
import { useOwnNetwork, WhileRunning } from '../network/network-choice.tsx';
import { LetterheadButton } from './letterhead.tsx';
import { LineDetail, LineState, Result } from './line-detail.tsx';
import { RatesButton } from './rates.tsx';
import { type Month, monthName } from './statement.ts';
import { Sum } from './sums.tsx';

interface NetworkProps {
  readonly network: OwnNetworkView;
  readonly choice: ReactNode;
}

export default function Settlement() {
  const { network, choice } = useOwnNetwork();
  return <WhileRunning network={network}>{(running) => <Months key={running.id} network={running} choice={choice} />}</WhileRunning>;
}

const leadKey = ({ name }: NetworkProps['network']) => (name === sampleNetworkName ? 'lead.sample' : 'lead');

function Months({ network, choice }: NetworkProps) {
  const t = useTexts('settlement');
  const months = useCall('ownNetwork.settlement', { networkId: network.id }, { everyMs: 15_000 });
  const [, params] = useRoute('/settlement/:month');
  const all = months.data ?? [];
  const shown = all.find(({ month }) => month === params?.month) ?? all[0];
  if (shown !== undefined && months.error === null) return <Statement network={network} choice={choice} all={all} shown={shown} />;
  return (
    <Page>
      <PageHeader
        title={t('title')}
        lead={t(leadKey(network))}
        actions={
          <Row wrap>
            {choice}
            {months.isSuccess && <RatesButton networkId={network.id} />}
          </Row>
        }
      />
      <Query result={months}>
        {() => (
          <EmptyState
            icon={<Scale />}
            title={t('emptyTitle')}
            text={t('emptyText')}
            action={
              <LinkButton to="/members" kind="primary">
                {t('toMembers')}
              </LinkButton>
            }
          />
        )}
      </Query>
    </Page>
  );
}

function Statement({ network, choice, all, shown }: NetworkProps & { readonly all: readonly Month[]; readonly shown: Month }) {
  const t = useTexts('settlement');
  const language = useLanguage();
  const translate = useLocalizedText();
  const [, navigate] = useLocation();
  const [query, setQuery] = useState('');
  const [selected, setSelected] = useState<string | null>(null);
  const open = shown.lines.find(({ applicationId }) => applicationId === selected);
  const columns = useColumns(shown);
  const close = () => setSelected(null);
  const options = all.map(({ month }) => ({ id: month, label: monthName(month, language) }));
  const load = () => call('ownNetwork.statement', { networkId: network.id, month: shown.month });
  const sheet = async () => settlementSheet(await load(), false, translate, Date.now());
  const totals = { label: t('totalsCsv'), statement: async () => totalsSheet(await load(), translate) };
  const header = (
    <ListHeader
      title={t('title')}
      lead={shown.isOver ? t(leadKey(network)) : `${t(leadKey(network))} ${t('running')}`}
      action={
        open === undefined && (
          <Row wrap>
            {choice}
            <RatesButton networkId={network.id} />
            <LetterheadButton networkId={network.id} />
            <SaveStatement statement={sheet} totals={totals} kind="primary" />
          </Row>
        )
      }
      search={{ label: t('search'), value: query, onChange: setQuery }}
      filter={{ label: t('month'), value: shown.month, onChange: (month) => navigate(`/settlement/${month}`), options }}
    />
  );
  return (
    <SplitView
      detailLabel={open?.name ?? t('member')}
      onClose={close}
      detail={open && <LineDetail key={`${shown.month} ${selected}`} networkId={network.id} month={shown} line={open} onClose={close} />}
      list={
        <ListPane header={header}>
          <DataTable
            label={t('title')}
            rows={shown.lines.filter(({ name, contact, note }) => matches(query, name, contact, note))}
            rowKey={({ applicationId }) => applicationId}
            selected={selected}
            onOpen={({ applicationId }) => setSelected(applicationId)}
            empty={<EmptyState icon={<Scale />} title={t('noMatchTitle')} text={t('noMatchText')} />}
            columns={columns}
          />
        </ListPane>
      }
    />
  );
}

function useColumns({ currency, isOver }: Month): DataColumn<SettlementLineView>[] {
  const t = useTexts('settlement');
  const figure = (id: 'bought' | 'sold'): DataColumn<SettlementLineView> => ({
    id,
    header: t(id),
    width: '1fr',
    align: 'end',
    secondary: true,
    cell: (line) => <Sum wei={line[id]} money={line.money[id]} currency={currency} stacked />,
  });
  return [
    {
      header: t('member'),
      width: '2fr',
      cell: (line) => (
        <TitleCell title={line.name}>
          <Result line={line} currency={currency} />
        </TitleCell>
      ),
    },
    figure('bought'),
    figure('sold'),
    { header: t('state'), width: '8rem', cell: (line) => <LineState line={line} isDue={isOver} /> },
  ];
}
