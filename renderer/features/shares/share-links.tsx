/** Small components with which other screens link to shares. A share is data that an owner gives to one invited partner. */
import { Link } from 'wouter';
import type { ShareView } from '../../../core/features/shares/operations/shares.ts';
import { useTexts } from '../../app/texts.ts';
import { LinkButton, Notice, Row, Text } from '../../ui/index.ts';
import { routeOfShare, ShareBadge, useShareFormat } from './facts.tsx';
import { useShares, useSharesDue } from './use-shares.ts';

/** Lists the partners of a dataset or feed, without those whose share has ended. */
export function Partners({ of }: { readonly of: (share: ShareView) => boolean }) {
  const t = useTexts('shares');
  const format = useShareFormat();
  const shares = useShares().all.filter((share) => share.state !== 'ended' && of(share));
  if (shares.length === 0) return null;
  return (
    <Row wrap gap={4}>
      <Text tone="quiet">{t('partners')}</Text>
      {shares.map((share) => (
        <Row key={share.shareId} wrap>
          <Link to={routeOfShare(share)}>{format.party(share)}</Link>
          <ShareBadge share={share} />
        </Row>
      ))}
    </Row>
  );
}

/** The notice on the Home screen about shares that need an action from the user. */
export function ShareNotices() {
  const t = useTexts('shares');
  const due = useSharesDue();
  const [first] = due;
  if (first === undefined) return null;
  const action = <LinkButton to={due.length === 1 ? first.route : '/shares'}>{t('show')}</LinkButton>;
  return (
    <Notice kind="warning" action={action}>
      {t('due', { count: due.length, title: first.title })}
    </Notice>
  );
}
