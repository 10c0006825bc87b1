/**
 * The badges, notices and texts that both sides of a share use. In a share, an owner gives data to one invited partner.
 * The owner sees it as a `ShareView`, which has the field `with`, and the partner sees it as an `InvitationView`.
 */

import { shownObstacle } from '../../../core/features/shares/operations/share-obstacle.ts';
import type { InvitationView, ShareView } from '../../../core/features/shares/operations/shares.ts';
import { shareRoute } from '../../app/item-routes.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { Badge, formatTime, Notice, type Tone, usePerson, usePersonName } from '../../ui/index.ts';
import { MachineBadge, MachineNotice } from '../fleets/machine-state.tsx';
import { usePriceText } from '../listings/facts.tsx';
import { Obstacle } from '../queue/notices.tsx';

export type AnyShare = ShareView | InvitationView;

export const routeOfShare = (share: AnyShare) => shareRoute(share.shareId, 'with' in share ? 'owner' : 'consumer');

/**
 * Returns the arguments that identify a share in a backend call: its id, and whether it is stored with the profile's delegate, which works
 * unattended.
 */
export const refOf = ({ shareId, inDelegate }: AnyShare) => ({ shareId, inDelegate });

const tones: Partial<Record<AnyShare['state'], Tone>> = {
  asking: 'warning',
  restored: 'warning',
  ending: 'warning',
  'needs-role': 'warning',
  'needs-consent': 'warning',
};

/** Shows the state of a share. The badge is green only once data has arrived, and not as soon as the partner is confirmed. */
export function ShareBadge({ share: { state, obstacle, delivery, machineState } }: { readonly share: AnyShare }) {
  const t = useTexts('shares');
  if (machineState !== null) return <MachineBadge state={machineState} />;
  if (delivery?.state === 'blocked') return <Badge tone="warning">{t('state.blocked')}</Badge>;
  const tone = delivery?.state === 'working' ? 'success' : (tones[state] ?? 'neutral');
  return <Badge tone={obstacle === null ? tone : 'warning'}>{t(`state.${delivery?.state === 'waiting' ? 'waiting' : state}`)}</Badge>;
}

/** Says why no data arrives, and what to do. */
export function DeliveryNotice({ share }: { readonly share: AnyShare }) {
  const localize = useLocalizedText();
  const { delivery } = share;
  const obstacle = shownObstacle(share);
  if (obstacle !== null) return <Obstacle error={obstacle} />;
  if (share.machineState !== null) return <MachineNotice state={share.machineState} />;
  if (delivery === null || delivery.state === 'working' || delivery.cause === 'confirmation') return null;
  return (
    <Notice kind={delivery.state === 'blocked' ? 'warning' : 'info'}>
      <p>{localize(delivery.why)}</p>
      {delivery.remedy !== null && <p>{localize(delivery.remedy)}</p>}
    </Notice>
  );
}

/** Returns functions that format a share's price, its time range and the name of the other party. */
export function useShareFormat() {
  const t = useTexts('shares');
  const language = useLanguage();
  const priceOf = usePriceText();
  const nameOf = usePersonName();
  const personOf = usePerson();
  const localize = useLocalizedText();
  return {
    price: ({ price, periodSeconds }: Pick<ShareView, 'price' | 'periodSeconds'>): string =>
      priceOf(price, periodSeconds === null ? null : { periodSeconds }),
    time: ({ fromMs, untilMs }: Pick<ShareView, 'fromMs' | 'untilMs'>): string => {
      const [from, until] = [fromMs, untilMs].map((ms) => (ms === null ? null : formatTime(ms, language)));
      if (from === null) return t(until === null ? 'time.all' : 'time.until', { until });
      return t(until === null ? 'time.from' : 'time.between', { from, until });
    },
    /**
     * Returns the name of the other party.
     * The name that the owner typed for its partner is lost in a restore from the recovery phrase, so there is a fallback.
     */
    party: (share: AnyShare): string => {
      if ('with' in share) return share.with || (share.partner === null ? t('partner') : nameOf(share.partner.address));
      const { owner, ownerLabel } = share;
      const isNamed = owner.name !== null || personOf(owner.address).hasPrivateName;
      return isNamed || ownerLabel === null ? nameOf(owner.address, 'owner') : localize(ownerLabel);
    },
  };
}
