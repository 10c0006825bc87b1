/**
 * Shows one block of a network that this computer hosts: header, transactions and finality certificate.
 * The finality certificate consists of the validators' signatures that make the block final.
 * The app verifies the certificate itself, starting from the chain's genesis document.
 * So the app does not have to trust the validator that sends the certificate.
 */
import { ChevronLeft, ChevronRight, ShieldCheck } from 'lucide-react';
import type { BlockDetailView } from '../../../core/network/operations/operator-views.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import {
  Amount,
  Badge,
  Button,
  Copyable,
  Count,
  KeyValueList,
  LinkButton,
  Notice,
  Query,
  Row,
  Section,
  Stack,
  Text,
  Time,
} from '../../ui/index.ts';
import { Finality } from '../network/finality.tsx';
import styles from '../network/network.module.css';
import { useMemberName } from '../validators/member-name.ts';
import { useCallDescription } from './call-description.ts';

type Transaction = BlockDetailView['transactions'][number];

export function BlockPage({ networkId, number }: { readonly networkId: string; readonly number: number }) {
  const t = useTexts('network');
  const block = useCall('ownNetwork.block', { networkId, number });
  const newest = useCall('ownNetwork.blocks', { networkId, before: null }, { everyMs: 3_000 }).data?.[0]?.number ?? 0;
  const pathOf = (other: number) => `/advanced/blocks/${other}`;
  return (
    <Stack gap={6}>
      <Row wrap>
        <LinkButton to={`/advanced/blocks`} size="small">
          {t('toBlocks')}
        </LinkButton>
        {number > 0 && (
          <LinkButton to={pathOf(number - 1)} size="small" icon={<ChevronLeft />}>
            {t('blockBefore', { number: number - 1 })}
          </LinkButton>
        )}
        {number < newest && (
          <LinkButton to={pathOf(number + 1)} size="small" iconAfter={<ChevronRight />}>
            {t('blockAfter', { number: number + 1 })}
          </LinkButton>
        )}
      </Row>
      <Query result={block}>
        {(found) => (
          <Stack gap={8}>
            <Header block={found} />
            <Transactions transactions={found.transactions} />
            {number === 0 ? <Notice>{t('genesisBlock')}</Notice> : <Proof networkId={networkId} number={number} />}
          </Stack>
        )}
      </Query>
    </Stack>
  );
}

function Header({ block }: { readonly block: BlockDetailView }) {
  const t = useTexts('network');
  const hash = (label: string, text: string) => ({ label, value: <Copyable text={text} label={label} /> });
  return (
    <Section title={t('blockTitle', { number: block.number })}>
      <KeyValueList
        columns={2}
        items={[
          { label: t('blockTime'), value: <Time seconds={block.atSeconds} /> },
          hash(t('hash'), block.hash),
          hash(t('parent'), block.parentHash),
          { label: t('epochAndView'), value: `${block.epoch}, ${block.view}` },
          { label: t('gas'), value: <Count value={block.gasUsed} /> },
          hash(t('transactionsRoot'), block.transactionsRoot),
          hash(t('stateRoot'), block.stateRoot),
          hash(t('receiptsRoot'), block.receiptsRoot),
        ]}
      />
    </Section>
  );
}

function Transactions({ transactions }: { readonly transactions: readonly Transaction[] }) {
  const t = useTexts('network');
  return (
    <Section title={t('transactions')}>
      {transactions.length === 0 ? (
        <Text tone="quiet">{t('noTransactions')}</Text>
      ) : (
        <ul className={styles.services} aria-label={t('transactions')}>
          {transactions.map((transaction) => (
            <TransactionEntry key={transaction.hash} transaction={transaction} />
          ))}
        </ul>
      )}
    </Section>
  );
}

function TransactionEntry({
  transaction: { hash, from, to, value, succeeded, gasUsed, logs, ...call },
}: {
  readonly transaction: Transaction;
}) {
  const t = useTexts('network');
  const describeCall = useCallDescription();
  return (
    <li className={styles.service}>
      <div className={styles.serviceLine}>
        <span className={styles.serviceName}>{describeCall(call)}</span>
        {value !== '0' && <Amount wei={value} />}
        <Badge tone={succeeded ? 'success' : 'danger'}>{t(succeeded ? 'succeeded' : 'reverted')}</Badge>
      </div>
      <div className={styles.facts}>
        <Copyable text={hash} label={t('hash')} />
        <span>
          {t('from')} <Copyable label={t('address')} text={from} />
        </span>
        {to !== null && (
          <span>
            {t('to')}{' '}
            <Copyable text={to} label={t('address')}>
              {call.contract === null ? null : t(`contract.${call.contract}`)}
            </Copyable>
          </span>
        )}
        <span>
          {t('gas')} <Count value={gasUsed} />
        </span>
        <span>{t('logsOfTransaction', { count: logs })}</span>
      </div>
    </li>
  );
}

function Proof({ networkId, number }: { readonly networkId: string; readonly number: number }) {
  const t = useTexts('network');
  const proof = useCall('ownNetwork.checkBlock', { networkId, number });
  const nameOf = useMemberName(useCall('ownNetwork.validators', { networkId }).data?.groups ?? []);
  return (
    <Section
      title={t('certificate')}
      lead={t('certificateLead')}
      actions={
        <Button icon={<ShieldCheck />} busy={proof.isFetching} onPress={() => void proof.refetch()}>
          {t('checkIt')}
        </Button>
      }
    >
      <Query result={proof}>{(held) => <Finality proof={held} checkedAtMs={proof.dataUpdatedAt} nameOf={nameOf} />}</Query>
    </Section>
  );
}
