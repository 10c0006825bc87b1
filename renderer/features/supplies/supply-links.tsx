/**
 * Notices for the page of a source, which is a connection to a machine.
 * Each notice links to a maker's fleet that has invited this customer to send readings, but has no machine from this source yet.
 */
import { supplyRoute } from '../../app/item-routes.ts';
import { useTexts } from '../../app/texts.ts';
import { LinkButton, Notice } from '../../ui/index.ts';
import { takesMachines, useSupplies } from '../shares/use-shares.ts';

export function SupplyLinks({ source }: { readonly source: string }) {
  const t = useTexts('supplies');
  const open = useSupplies().all.filter((supply) => takesMachines(supply) && !supply.machines.some((each) => each.source === source));
  return open.map(({ supplyId, fleet }) => (
    <Notice key={supplyId} action={<LinkButton to={supplyRoute(supplyId)}>{t('link')}</LinkButton>}>
      {t('link.text', { name: fleet })}
    </Notice>
  ));
}
