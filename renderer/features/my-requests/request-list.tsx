/** Lists the buyer's requests with their state, number of offers, price and deadline. */
import { FileSearch, Plus } from 'lucide-react';
import { useState } from 'react';
import { useLocation } from 'wouter';
import type { RequirementView } from '../../../core/operations/requests.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import {
  Amount,
  Count,
  DataTable,
  Due,
  EmptyState,
  LinkButton,
  ListHeader,
  ListPane,
  matches,
  Query,
  StateBadge,
  Time,
  TitleCell,
} from '../../ui/index.ts';
import { useRequirementText } from '../open-requests/request-words.tsx';
import { useRequestTitle } from './request-words.ts';

const order: Record<RequirementView['state'], number> = { drafted: 0, proved: 0, open: 1, closed: 2 };

export function RequirementList({ selected }: { readonly selected: string | null }) {
  const t = useTexts('requirements');
  const [, navigate] = useLocation();
  const [query, setQuery] = useState('');
  const words = useRequirementText();
  const requirements = useCall('requirement.mine', {});
  const titleOf = useRequestTitle();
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
          action={requirements.data?.length === 0 ? null : create}
          search={{ label: t('search'), value: query, onChange: setQuery }}
        />
      }
    >
      <Query result={requirements}>
        {(all) =>
          all.length === 0 ? (
            <EmptyState icon={<FileSearch />} title={t('emptyTitle')} text={t('emptyText')} action={create} />
          ) : (
            <DataTable
              label={t('title')}
              rows={all
                .filter(({ words: asked, requestId }) => matches(query, asked?.title, words(asked), requestId))
                .toSorted((left, right) => order[left.state] - order[right.state] || right.terms.deadline - left.terms.deadline)}
              rowKey={({ requestId }) => requestId}
              selected={selected}
              onOpen={({ requestId }) => navigate(`/requirements/${requestId}`)}
              empty={<EmptyState icon={<FileSearch />} title={t('noMatchTitle')} text={t('noMatchText')} />}
              columns={[
                {
                  id: 'words',
                  header: t('requirement'),
                  width: '3fr',
                  cell: ({ words: asked, state, marketClosed }) => (
                    <TitleCell title={titleOf(asked)}>{marketClosed && state !== 'closed' ? t('marketClosed') : words(asked)}</TitleCell>
                  ),
                },
                {
                  id: 'state',
                  header: t('columnState'),
                  width: '7rem',
                  secondary: true,
                  cell: ({ state }) => <StateBadge state={state} />,
                },
                {
                  id: 'offers',
                  header: t('columnOffers'),
                  width: '5rem',
                  align: 'end',
                  secondary: true,
                  cell: ({ offers }: RequirementView) => <Count value={offers} />,
                },
                {
                  id: 'price',
                  header: t('price'),
                  width: '6rem',
                  align: 'end',
                  secondary: true,
                  cell: ({ terms }: RequirementView) => <Amount wei={terms.price} />,
                },
                {
                  id: 'deadline',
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
