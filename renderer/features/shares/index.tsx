/** The screen "Shares": what the profile shares with partners, and what others share with it. */
import { useMutation } from '@tanstack/react-query';
import { MailOpen, Share2 } from 'lucide-react';
import { useState } from 'react';
import { useLocation, useRoute } from 'wouter';
import { call } from '../../api/client.ts';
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
import { type AnyShare, routeOfShare, ShareBadge, useShareWords } from './facts.tsx';
import { InvitationDetail } from './invitation-detail.tsx';
import { Readers } from './readers.tsx';
import { ShareDetail } from './share-detail.tsx';
import { REFRESH_MS, useInvitation, useInvitations, useShares } from './use-shares.ts';

async function openInvitation(): Promise<void> {
  const [file] = await call('file.choose', { kind: 'invitation' });
  if (file !== undefined) await call('link.openFile', { file: file.token });
}

/** Routes: `/shares/:shareId?` and `/shares/received/:shareId`. */
export default function Shares() {
  const t = useTexts('shares');
  const [path, navigate] = useLocation();
  const [search, setSearch] = useState('');
  const shares = useShares(REFRESH_MS);
  const invitations = useInvitations(REFRESH_MS);
  const opening = useMutation({ mutationFn: openInvitation });
  const all = [...invitations.all, ...shares.all];
  // A notification can lead to the invitation of a fleet's machine, which has no row.
  const sought = useInvitation(useRoute('/shares/received/:id')[1]?.id ?? '');
  const shown = all.find((share) => routeOfShare(share) === path) ?? sought;
  const close = () => navigate('/shares');
  const detail = (share: AnyShare) =>
    'with' in share ? (
      <ShareDetail key={path} share={share} onClose={close} />
    ) : (
      <InvitationDetail key={path} invitation={share} onClose={close} />
    );
  const action = (
    <Button kind={shown ? 'secondary' : 'primary'} icon={<MailOpen />} busy={opening.isPending} onPress={() => opening.mutate()}>
      {t('open')}
    </Button>
  );
  const list = (
    <ListPane
      header={<ListHeader title={t('title')} action={action} search={{ label: t('search'), value: search, onChange: setSearch }} />}
    >
      <ErrorPanel error={opening.error ?? shares.error ?? invitations.error} compact />
      {shares.isLoading || invitations.isLoading ? <Skeleton lines={4} /> : <ShareTable shares={all} search={search} />}
    </ListPane>
  );
  return <SplitView detailLabel={t('detail')} onClose={close} detail={shown && detail(shown)} list={list} />;
}

function ShareTable({ shares, search }: { readonly shares: readonly AnyShare[]; readonly search: string }) {
  const t = useTexts('shares');
  const [path, navigate] = useLocation();
  const words = useShareWords();
  const columns: readonly DataColumn<AnyShare>[] = [
    {
      id: 'data',
      header: t('data'),
      width: '2fr',
      cell: (share) => {
        const isOwn = 'with' in share;
        return <TitleCell title={share.title}>{t(isOwn ? 'to' : 'from', { name: words.party(share) })}</TitleCell>;
      },
    },
    { id: 'readers', header: t('readers'), secondary: true, cell: ({ readers }) => <Readers level={readers.level} /> },
    { id: 'price', header: t('price'), secondary: true, cell: words.price },
    { id: 'state', header: t('state'), width: '10rem', cell: (share) => <ShareBadge share={share} /> },
  ];
  return (
    <DataTable
      label={t('title')}
      columns={columns}
      rows={shares.filter((share) => matches(search, share.title, words.party(share)))}
      rowKey={routeOfShare}
      selected={path}
      onOpen={(share) => navigate(routeOfShare(share))}
      empty={<EmptyState icon={<Share2 />} title={t(search === '' ? 'empty' : 'noMatch')} text={t('empty.text')} />}
    />
  );
}
