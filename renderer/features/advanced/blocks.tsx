/** Lists the blocks of a network that this computer hosts, newest first, and says what happened in each. */
import { Search } from 'lucide-react';
import { useState } from 'react';
import { useLocation } from 'wouter';
import { roundedCoins } from '../../../core/base/coins.ts';
import { BLOCK_SEARCH_LENGTH_MAX, BLOCKS_PER_PAGE, type BlockView } from '../../../core/network/operations/operator-views.ts';
import { useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import {
  Button,
  Count,
  DataTable,
  EmptyState,
  formatCoins,
  Query,
  Row,
  SearchField,
  Stack,
  Text,
  Time,
  useRemembered,
  useSettled,
} from '../../ui/index.ts';
import styles from '../network/network.module.css';
import { useCallDescription } from './call-description.ts';

export function Blocks({ networkId }: { readonly networkId: string }) {
  const t = useTexts('network');
  const [, navigate] = useLocation();
  const [kept, keep] = useRemembered(`search of blocks in ${networkId}`, '');
  // A remembered value arrives after the keystroke, which would move the caret, so the field has its own state.
  const [typed, setTyped] = useState(kept);
  const type = (text: string) => {
    setTyped(text);
    keep(text);
  };
  const search = useSettled(typed.trim().slice(0, BLOCK_SEARCH_LENGTH_MAX));
  // Each search begins at the newest block.
  const [paging, setPaging] = useRemembered<{ search: string; before: number } | null>(`page of blocks in ${networkId}`, null);
  const before = paging?.search === search ? paging.before : null;
  const isLive = before === null && search === '';
  const blocks = useCall('ownNetwork.blocks', { networkId, before, search }, { keepPrevious: true, ...(isLive && { everyMs: 3_000 }) });
  const oldest = blocks.data?.[BLOCKS_PER_PAGE - 1]?.number ?? 0;
  return (
    <Stack gap={3}>
      <Text tone="quiet">{t('blocksLead')}</Text>
      <SearchField label={t('blocksSearch')} value={typed} onChange={type} />
      <Query result={blocks}>
        {(page) => (
          <div className={styles.blocks}>
            <DataTable
              label={t('blocks')}
              density="compact"
              rows={page}
              rowKey={({ hash }) => hash}
              onOpen={({ number }) => navigate(`/advanced/blocks/${number}`)}
              empty={<EmptyState icon={<Search />} title={t('noBlocks')} text={t('noBlocksText')} />}
              columns={[
                { header: t('blockNumber'), width: '5rem', align: 'end', cell: ({ number }) => <Count value={number} /> },
                { header: t('happened'), width: '2fr', cell: (block) => <Activities block={block} /> },
                { header: t('blockTrades'), width: '3fr', cell: (block) => <Trades block={block} /> },
                { header: t('blockTime'), width: '1fr', secondary: true, cell: (block) => <Time seconds={block.atSeconds} /> },
              ]}
            />
          </div>
        )}
      </Query>
      <Row>
        <Button size="small" isDisabled={before === null} onPress={() => setPaging(null)}>
          {t('newest')}
        </Button>
        <Button
          size="small"
          isDisabled={oldest === 0}
          busy={blocks.isPlaceholderData}
          onPress={() => setPaging({ search, before: oldest })}
        >
          {t('older')}
        </Button>
      </Row>
    </Stack>
  );
}

function Trades({ block: { trades } }: { readonly block: BlockView }) {
  const ui = useTexts('ui');
  const nameOf = (side: 'owner' | 'consumer', address: string) => ui(`person.${side}`, { code: address.slice(2, 6).toUpperCase() });
  return trades
    .map(({ title, owner, buyer }) => [owner && nameOf('owner', owner), nameOf('consumer', buyer), title].filter(Boolean).join(', '))
    .join(' · ');
}

function Activities({ block: { number, transactions, activities } }: { readonly block: BlockView }) {
  const t = useTexts('network');
  const language = useLanguage();
  const describeCall = useCallDescription();
  if (activities.length === 0) return number === 0 ? t('founded') : t('transactionCount', { count: transactions });
  const sentences = activities.map((activity) => {
    const { count, wei, succeeded } = activity;
    const what = t('activity', { count, what: describeCall(activity) });
    if (!succeeded) return t('activityFailed', { what });
    // Free data costs a tiny amount, which would show as "0 coins".
    return wei === null || roundedCoins(wei) === '0' ? what : t('activityAmount', { what, amount: formatCoins(wei, language) });
  });
  return sentences.join(' · ');
}
