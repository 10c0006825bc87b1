/** The figures of a network. Each leads to its screen. */

import { Link } from 'wouter';
import type { ApplicationView } from '../../../electron/views.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Amount } from '../../ui/index.ts';
import { type Month, totalOf } from '../settlement/statement.ts';
import styles from './overview.module.css';

interface FiguresProps {
  readonly networkId: string;
  readonly members: readonly ApplicationView[] | undefined;
  readonly months: readonly Month[] | undefined;
}

/** The row of figures. A dash stands for one that is not known. */
export function Figures({ networkId, members, months }: FiguresProps) {
  const t = useTexts('overview');
  const validators = useCall('ownNetwork.validators', { networkId }).data?.groups.flat();
  const storage = useCall('ownNetwork.proxies', { networkId }).data;
  const figures = {
    members: members?.filter(({ state }) => state === 'approved').length,
    validators: validators && t('of', { some: validators.filter(({ state }) => state === 'running').length, all: validators.length }),
    storage: storage && t('of', { some: storage.filter(({ reachable }) => reachable).length, all: storage.length }),
    settlement: months && <Amount wei={totalOf(months.find(({ isOver }) => !isOver)?.lines ?? [], 'sold')} />,
  };
  return (
    <div className={styles.figures}>
      {Object.entries(figures).map(([screen, value]) => (
        <Link key={screen} to={`/${screen}`} className={styles.figure}>
          <span>{t(`figure.${screen}`)}</span> <strong>{value ?? '–'}</strong>
        </Link>
      ))}
    </div>
  );
}
