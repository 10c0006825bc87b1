/** Lists the pseudonyms known to this profile, and lets the user give them names. The names stay on this computer. */
import { Pencil, Users } from 'lucide-react';
import { useState } from 'react';
import { useRoute } from 'wouter';
import type { PersonView } from '../../../core/program/operations/history.ts';
import { useCall } from '../../api/client.ts';
import { hasText, useTexts, useUsesCoins } from '../../app/texts.ts';
import {
  Badge,
  ConfirmedName,
  Copyable,
  EmptyState,
  IconButton,
  Identicon,
  Page,
  PageHeader,
  Pager,
  Query,
  SearchField,
  Stack,
  Text,
  usePage,
  usePerson,
} from '../../ui/index.ts';
import { Naming } from './naming.tsx';
import { onlyRole } from './only-role.ts';
import styles from './people.module.css';

/** Routes: `/people` and `/people/:address`. The second route puts the person with that address at the top of the list. */
export default function People() {
  const t = useTexts('people');
  const [, chosen] = useRoute('/people/:address');
  const [query, setQuery] = useState('');
  const labels = { owner: t('role.owner'), consumer: t('role.consumer') };
  const { result, pager } = usePage('person.list', { search: query.trim(), first: chosen?.address, labels });
  const usesCoins = useUsesCoins();
  const isEmpty = query === '' && result.data?.total === 0 && !result.isPlaceholderData;
  return (
    <Page>
      <PageHeader title={t('title')} lead={t('lead')} />
      {isEmpty ? (
        <EmptyState icon={<Users />} title={t('emptyTitle')} text={t('emptyText')} />
      ) : (
        <Stack gap={4}>
          <SearchField label={t('search')} value={query} onChange={setQuery} />
          <Query result={result}>
            {({ items }) =>
              items.length === 0 ? (
                <EmptyState icon={<Users />} title={t('noMatchTitle')} text={t('noMatchText')} />
              ) : (
                <ul className={styles.people} aria-label={t('title')}>
                  {items
                    .filter(({ mine }) => usesCoins || !mine)
                    .map((person) => (
                      <Person key={person.address} person={person} />
                    ))}
                </ul>
              )
            }
          </Query>
          <Pager {...pager} />
        </Stack>
      )}
    </Page>
  );
}

function Person({ person }: { readonly person: PersonView }) {
  const t = useTexts('people');
  const who = usePerson()(person.address, onlyRole(person)).label;
  const ofSettings = useTexts('settings');
  const own = useCall('identity.get', {}, { enabled: person.mine }).data?.pseudonyms.find(({ address }) => address === person.address);
  const me = own === undefined ? t('me') : ofSettings('pseudonym', { number: own.index + 1 });
  const [isNaming, setNaming] = useState(false);
  const action = person.name === null ? 'giveName' : 'changeName';
  return (
    <li className={styles.person}>
      <Identicon value={person.address} size={32} />
      <div className={styles.who}>
        {person.confirmedName !== null && <ConfirmedName name={person.confirmedName} />}
        {isNaming ? (
          <Naming address={person.address} side={onlyRole(person)} onDone={() => setNaming(false)} />
        ) : (
          <div className={styles.name}>
            <span className={person.name === null ? styles.unnamed : styles.named}>{person.mine ? (person.name ?? me) : who}</span>
            <IconButton label={t(person.mine ? `own.${action}` : action, { who })} icon={<Pencil />} onPress={() => setNaming(true)} />
          </div>
        )}
        <Copyable text={person.address} label={t('address')} showsIcon>
          <span aria-hidden="true">{t('copyAddress')}</span>
        </Copyable>
      </div>
      <div className={styles.roles}>
        {person.mine && <Badge>{t('mine')}</Badge>}
        {person.roles.map((role) => (
          <Badge key={role}>{hasText('people', `role.${role}`) ? t(`role.${role}`) : role}</Badge>
        ))}
      </div>
      <Text as="span" size="small" tone="quiet">
        {t('trades', { count: person.trades })}
      </Text>
    </li>
  );
}
