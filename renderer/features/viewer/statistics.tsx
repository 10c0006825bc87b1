/**
 * The table of statistics below the viewer's charts.
 * For each drawn series, it shows the minimum, mean, maximum, number of readings and coverage within the visible range.
 */

import { X } from 'lucide-react';
import { useTexts } from '../../app/texts.ts';
import { IconButton, Text } from '../../ui/index.ts';
import { WideTable } from '../datasets/wide-table.tsx';
import type { Line } from './lines.ts';
import { LineName } from './panel.tsx';
import { partWithData, shifted } from './ranges.ts';
import { statisticNames, useViewFormat } from './use-text.ts';
import type { View } from './use-view.ts';
import styles from './viewer.module.css';

export function Statistics({ view }: { readonly view: View }) {
  const t = useTexts('viewer');
  const format = useViewFormat(view);
  const hide = (line: Line) => {
    const { subject, name, ids } = view.selections.find((each) => each.subject === line.subject) ?? view.own;
    view.select({ subject, name, ids: ids.filter((id) => id !== line.id) });
  };
  return (
    <>
      <PartialData view={view} />
      <WideTable label={t('statistics')}>
        <table aria-label={t('statistics')} className={styles.statistics}>
          <thead>
            <tr>
              <th scope="col">{t(view.isFleet ? 'statistics.machine' : 'statistics.series')}</th>
              {statisticNames.map((name) => (
                <th key={name} scope="col">
                  {t(`statistics.${name}`)}
                </th>
              ))}
              <td />
            </tr>
          </thead>
          <tbody>
            {view.lines.map((line) => (
              <tr key={line.key}>
                <th scope="row">
                  <LineName line={line} />
                </th>
                {Object.entries(format.statistics(line)).map(([name, text]) => (
                  <td key={name}>{text}</td>
                ))}
                <td>
                  {view.lines.length > 1 && (
                    <IconButton size="small" label={t('series.hide', { name: line.label })} icon={<X />} onPress={() => hide(line)} />
                  )}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </WideTable>
    </>
  );
}

/** Adds a note if the data begins or ends within the visible range, because the coverage can still be 100% in that case. */
function PartialData({ view }: { readonly view: View }) {
  const t = useTexts('viewer');
  const format = useViewFormat(view);
  return view.selections.map(({ subject, name, extent, shift }) => {
    const range = shifted(view.range, -shift);
    const part = extent && partWithData(range, extent, view.nowMs);
    if (!part) return null;
    return (
      <Text key={name} tone="quiet">
        {t('statistics.partial', { name, range: format.range(part) })}{' '}
        {subject.kind === 'feed' && range.from < part.from && t('statistics.older')}
      </Text>
    );
  });
}
