/** Stands in for a screen that needs a network, if the profile has none. */
import { Network } from 'lucide-react';
import { joinRoute } from '../../app/item-routes.ts';
import { useTexts } from '../../app/texts.ts';
import { EmptyState, LinkButton } from '../../ui/index.ts';

export function NeedsNetwork() {
  const t = useTexts('standalone');
  const action = (
    <LinkButton to={joinRoute} kind="primary">
      {t('join')}
    </LinkButton>
  );
  return <EmptyState icon={<Network />} title={t('needed')} text={t('needed.text')} action={action} />;
}
