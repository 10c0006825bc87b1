/** Shows the type of a cell or column as an icon and a word. Colour alone is not enough, because some users cannot tell colours apart. */
import { CalendarClock, CircleSlash, Hash, TriangleAlert, Type } from 'lucide-react';
import type { InspectionView } from '../../../electron/views.ts';
import { useTexts } from '../../app/texts.ts';
import styles from './cell-kinds.module.css';

export type CellKind = InspectionView['preview']['first'][number]['cells'][number]['kind'];

export const kindIcons = { time: <CalendarClock />, number: <Hash />, text: <Type />, missing: <CircleSlash />, odd: <TriangleAlert /> };

export function KindLabel({ kind }: { readonly kind: CellKind }) {
  const t = useTexts('datasets');
  return (
    <span className={styles.kind} data-kind={kind}>
      {kindIcons[kind]}
      {t(`type.${kind}`)}
    </span>
  );
}
