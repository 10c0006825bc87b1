/**
 * The "Shares" screen. It lists shares, in which this profile gives data to one partner, and invitations, through which it receives data
 * from others. The share of a machine in a maker's fleet opens under Fleets.
 */
import { useMutation } from '@tanstack/react-query';
import { MailOpen, Share2 } from 'lucide-react';
import { useState } from 'react';
import { Redirect, useLocation, useRoute } from 'wouter';
import { supplyRoute } from '../../app/item-routes.ts';
import { useTexts } from '../../app/texts.ts';
import {
  Button,
  type DataColumn,
  DataTable,
  EmptyState,
  ErrorPanel,
  ListHeader,
  ListPane,
  matches,
  Skeleton,
  SplitView,
  TitleCell,
} from '../../ui/index.ts';
import styles from '../queue/queue.module.css';
import { QueueCard } from '../queue/queue-list.tsx';
import { useQueue } from '../queue/use-queue.ts';
import { type AnyShare, routeOfShare, ShareBadge, useShareFormat } from './facts.tsx';
import { InvitationDetail } from './invitation-detail.tsx';
import { Readers } from './readers.tsx';
import { ShareDetail } from './share-detail.tsx';
import {
  nameOfShare,
  openInvitation,
  REFRESH_MS,
  supplyOfShare,
  useInvitation,
  useInvitations,
  useShares,
  useSupplies,
} from './use-shares.ts';

/** Routes: `/shares/:shareId?` and `/shares/received/:shareId`. */
export default function Shares() {
  const t = useTexts('shares');
  const [path, navigate] = useLocation();
  const [search, setSearch] = useState('');
  const shares = useShares(REFRESH_MS);
  const invitations = useInvitations(REFRESH_MS);
  const supplies = useSupplies(REFRESH_MS);
  const queued = useQueue().entries.filter(
    ({ kind, state, title, partner }) => kind === 'share' && state !== 'sent' && matches(search, title, partner ?? ''),
  );
  const opening = useMutation({ mutationFn: openInvitation });
  const all = [...invitations.all, ...shares.all.filter((share) => !supplyOfShare(supplies.all, share))];
  // The list omits invitations for the machines of a fleet, but a notification can link to one.
  // So the invitation in the route is loaded separately.
  const sought = useInvitation(useRoute('/shares/received/:id')[1]?.id ?? '');
  const own = shares.all.find((share) => routeOfShare(share) === path);
  const supply = own && supplyOfShare(supplies.all, own);
  if (supply) return <Redirect to={supplyRoute(supply.supplyId)} replace />;
  const shown = all.find((entry) => routeOfShare(entry) === path) ?? sought;
  const close = () => navigate('/shares');
  const detail = (entry: AnyShare) => {
    if ('with' in entry) return <ShareDetail key={path} share={entry} onClose={close} />;
    return <InvitationDetail key={path} invitation={entry} onClose={close} />;
  };
  const action = (
    <Button kind={shown ? 'secondary' : 'primary'} icon={<MailOpen />} busy={opening.isPending} onPress={() => opening.mutate()}>
      {t('open')}
    </Button>
  );
  const list = (
    <ListPane
      header={<ListHeader title={t('title')} action={action} search={{ label: t('search'), value: search, onChange: setSearch }} />}
    >
      <ErrorPanel error={opening.error ?? shares.error ?? invitations.error ?? supplies.error} compact />
      {queued.length > 0 && (
        <div className={styles.aboveTable}>
          <QueueCard of={({ id }) => queued.some((entry) => entry.id === id)} />
        </div>
      )}
      {[shares, invitations, supplies].some(({ isLoading }) => isLoading) ? (
        <Skeleton lines={4} />
      ) : (
        (all.length > 0 || queued.length === 0) && <ShareTable shares={all} search={search} />
      )}
    </ListPane>
  );
  return <SplitView detailLabel={t('detail')} onClose={close} detail={shown && detail(shown)} list={list} />;
}

function ShareTable({ shares, search }: { readonly shares: readonly AnyShare[]; readonly search: string }) {
  const t = useTexts('shares');
  const [path, navigate] = useLocation();
  const format = useShareFormat();
  const rows = shares.map((share) => ({
    route: routeOfShare(share),
    title: nameOfShare(share),
    party: 'with' in share ? t('to', { name: format.party(share) }) : t('from', { name: format.party(share) }),
    level: share.readers.level,
    price: format.price(share),
    badge: <ShareBadge share={share} />,
  }));
  const columns: readonly DataColumn<(typeof rows)[number]>[] = [
    { header: t('data'), width: '2fr', cell: ({ title, party }) => <TitleCell title={title}>{party}</TitleCell> },
    { header: t('readers'), secondary: true, cell: ({ level }) => <Readers level={level} /> },
    { header: t('price'), secondary: true, cell: ({ price }) => price },
    { header: t('state'), width: '10rem', cell: ({ badge }) => badge },
  ];
  return (
    <DataTable
      label={t('title')}
      columns={columns}
      rows={rows.filter(({ title, party }) => matches(search, title, party))}
      rowKey={({ route }) => route}
      selected={path}
      onOpen={({ route }) => navigate(route)}
      empty={<EmptyState icon={<Share2 />} title={t(search === '' ? 'empty' : 'noMatch')} text={t('empty.text')} />}
    />
  );
}
