/** What owner and partner both read about a share. */
import type { InvitationView, ShareView } from '../../../core/operations/shares.ts';
import { shareRoute } from '../../app/places.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Badge, formatTime, type Tone, usePersonName } from '../../ui/index.ts';
import { usePriceText } from '../listings/facts.tsx';

export type AnyShare = ShareView | InvitationView;

export const routeOfShare = (share: AnyShare) => shareRoute(share.shareId, 'with' in share ? 'owner' : 'consumer');

/** Names a share, and the home that has it, in a call. */
export const refOf = ({ shareId, inDelegate }: AnyShare) => ({ shareId, inDelegate });

const tones: Partial<Record<AnyShare['state'], Tone>> = {
  active: 'success',
  receiving: 'success',
  delivered: 'success',
  asking: 'warning',
  restored: 'warning',
  ending: 'warning',
  'needs-role': 'warning',
  'needs-consent': 'warning',
};

export function ShareBadge({ share: { state, obstacle } }: { readonly share: AnyShare }) {
  const t = useTexts('shares');
  return <Badge tone={obstacle === null ? (tones[state] ?? 'neutral') : 'warning'}>{t(`state.${state}`)}</Badge>;
}

export function useShareWords() {
  const t = useTexts('shares');
  const language = useLanguage();
  const priceOf = usePriceText();
  const nameOf = usePersonName();
  return {
    price: ({ price, periodSeconds }: Pick<ShareView, 'price' | 'periodSeconds'>): string =>
      priceOf(price, periodSeconds === null ? null : { periodSeconds }),
    time: ({ fromMs, untilMs }: Pick<ShareView, 'fromMs' | 'untilMs'>): string => {
      const [from, until] = [fromMs, untilMs].map((ms) => (ms === null ? null : formatTime(ms, language)));
      if (from === null) return t(until === null ? 'time.all' : 'time.until', { until });
      return t(until === null ? 'time.from' : 'time.between', { from, until });
    },
    /** Names the other side. A restore from the recovery phrase loses the owner's name for the partner. */
    party: (share: AnyShare): string => {
      if (!('with' in share)) return nameOf(share.owner.address, 'owner');
      return share.with || (share.partner === null ? t('partner') : nameOf(share.partner.address));
    },
  };
}
