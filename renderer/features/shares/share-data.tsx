/**
 * The button on the Home screen with which an owner starts to share data with a partner. Its menu leads to a new file, an existing dataset,
 * or a feed of machine readings. An owner who has no data yet goes straight to the file import.
 */
import { Activity, Database, FileUp, Share2 } from 'lucide-react';
import { useLocation } from 'wouter';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { useTrader } from '../../app/trader.ts';
import { type ButtonKind, LinkButton, MenuButton } from '../../ui/index.ts';

const ways = [
  { id: 'file', to: '/datasets/import/share', icon: <FileUp /> },
  { id: 'dataset', to: '/datasets', icon: <Database /> },
  { id: 'feed', to: '/feeds', icon: <Activity /> },
] as const;

export function ShareData({ kind }: { readonly kind: ButtonKind }) {
  const t = useTexts('shares');
  const [, navigate] = useLocation();
  const trader = useTrader();
  const isOwner = trader?.roles.includes('owner') === true;
  const datasets = useCall('dataset.list', { limit: 0 }, { enabled: isOwner });
  if (!isOwner || datasets.isLoading) return null;
  if (datasets.data?.total === 0 && trader?.delegate === null)
    return (
      <LinkButton to={ways[0].to} kind={kind} icon={<Share2 />}>
        {t('offer')}
      </LinkButton>
    );
  const items = ways.map(({ id, to, icon }) => ({
    id,
    icon,
    label: t(`offer.${id}`),
    detail: t(`offer.${id}.text`),
    onAction: () => navigate(to),
  }));
  return <MenuButton label={t('offer')} kind={kind} icon={<Share2 />} items={items} />;
}
