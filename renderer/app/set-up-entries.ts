/** The actions that the palette lists only if the user searches for them. Most have the label of their button. */
import { Activity, Archive, Cable, Factory, FolderOpen, MailOpen, Network, Share2, UserPlus } from 'lucide-react';
import { isStandalone } from '../../electron/views.ts';
import { openInvitation } from '../features/shares/use-shares.ts';
import { toastError } from '../ui/index.ts';
import { joinRoute, machineRoute, newFleetRoute } from './item-routes.ts';
import { useTexts } from './texts.ts';
import { useOperated, useTrader } from './trader.ts';

export function useSetUpEntries() {
  const t = useTexts('app');
  const trader = useTrader();
  const isOperator = useOperated().length > 0 && trader === null;
  const watch = { label: t('watched-folder:title'), icon: FolderOpen, to: '/datasets/watched' };
  const backUp = { label: t('settings:backup.save'), icon: Archive, to: '/settings/backup' };
  if (isStandalone(trader)) return [watch, backUp, { label: t('standalone:join'), icon: Network, to: joinRoute }];
  const forOwner = [
    { label: t('machines:title'), icon: Cable, to: machineRoute() },
    { label: t('feeds:source.add'), icon: Cable, to: '/feeds/new-source' },
    { label: t('feeds:new'), icon: Activity, to: '/feeds/new' },
    { label: t('action.shareFile'), icon: Share2, to: '/datasets/import/share' },
    watch,
  ];
  const forMember = [
    { label: t('fleets:new'), icon: Factory, to: newFleetRoute },
    { label: t('shares:open'), icon: MailOpen, to: () => void openInvitation().catch(toastError) },
    backUp,
  ];
  const forOperator = [
    { label: t('members:invite.title'), icon: UserPlus, to: '/members/invite' },
    { label: t('network:backup'), icon: Archive, to: '/overview' },
  ];
  return [...(trader?.roles.includes('owner') ? forOwner : []), ...(trader === null ? [] : forMember), ...(isOperator ? forOperator : [])];
}
