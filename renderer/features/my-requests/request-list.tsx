/** Lists the buyer's requests with their state, number of offers, price and deadline. */
import { FileSearch, Plus } from 'lucide-react';
import { useState } from 'react';
import { useLocation } from 'wouter';
import type { RequirementView } from '../../../core/trade/operations/requests.ts';
import { useTexts } from '../../app/texts.ts';
import {
  Count,
  DataTable,
  Due,
  EmptyState,
  LinkButton,
  ListHeader,
  ListPane,
  Price,
  Query,
  StateBadge,
  Time,
  TitleCell,
  usePage,
} from '../../ui/index.ts';
import { useRequestText } from '../open-requests/request-text.tsx';
import { useRequestTitle } from './request-text.ts';

export function RequestList({ selected }: { readonly selected: string | null }) {
  const t = useTexts('my-requests');
  const [, navigate] = useLocation();
  const [query, setQuery] = useState('');
  const describeRequest = useRequestText();
  const { result, pager } = usePage('requirement.mine', { search: query });
  const titleOf = useRequestTitle();
  const renderSubtitle = ({ words: asked, state, marketClosed, terms }: RequirementView) => {
    if (marketClosed && state !== 'closed') return t('marketClosed');
    // While a request is selected, the detail pane shows its conditions, and the list is too narrow for the price column.
    // So the subtitle shows the price instead.
    return selected === null ? describeRequest(asked) : <Price wei={terms.price} at="now" />;
  };
  const create = (
    <LinkButton to="/requirements/new" kind={selected === null ? 'primary' : 'secondary'} icon={<Plus />}>
      {t('new')}
    </LinkButton>
  );
  return (
    <ListPane
      header={
        <ListHeader
          title={t('title')}
          action={result.data?.all === 0 ? null : create}
          search={{ label: t('search'), value: query, onChange: setQuery }}
        />
      }
    >
      <Query result={result}>
        {({ items, all }) =>
          all === 0 ? (
            <EmptyState icon={<FileSearch />} title={t('emptyTitle')} text={t('emptyText')} action={create} />
          ) : (
            <DataTable
              label={t('title')}
              rows={items}
              pager={pager}
              rowKey={({ requestId }) => requestId}
              selected={selected}
              onOpen={({ requestId }) => navigate(`/requirements/${requestId}`)}
              empty={<EmptyState icon={<FileSearch />} title={t('noMatchTitle')} text={t('noMatchText')} />}
              columns={[
                {
                  header: t('request'),
                  width: '3fr',
                  cell: (request) => <TitleCell title={titleOf(request.words)}>{renderSubtitle(request)}</TitleCell>,
                },
                {
                  header: t('columnState'),
                  width: '7rem',
                  cell: ({ state, isQueued }) => <StateBadge state={isQueued ? 'queued' : state} />,
                },
                {
                  header: t('columnOffers'),
                  width: '5rem',
                  align: 'end',
                  secondary: true,
                  cell: ({ offers }: RequirementView) => <Count value={offers} />,
                },
                {
                  header: t('price'),
                  width: '6rem',
                  align: 'end',
                  secondary: true,
                  cell: ({ terms }: RequirementView) => <Price wei={terms.price} at="now" stacked />,
                },
                {
                  header: t('columnDeadline'),
                  width: '9rem',
                  secondary: true,
                  cell: ({ state, terms }: RequirementView) =>
                    state === 'closed' ? <Time seconds={terms.deadline} /> : <Due seconds={terms.deadline} />,
                },
              ]}
            />
          )
        }
      </Query>
    </ListPane>
  );
}
