/** The export menu of the chart viewer. It saves the visible readings as a data file, or the charts as a PNG image. */
import { FileDown } from 'lucide-react';
import type { RefObject } from 'react';
import { type ExportFormat, exportFormats } from '../../../core/dataset/table/exported.ts';
import { call, useTask } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { MenuButton, type MenuEntry, toast, toastError } from '../../ui/index.ts';
import { ExportStatus } from '../subscriptions/export-dialog.tsx';
import { type Line, machinesOf, panelOf } from './lines.ts';
import { pictureOf } from './picture.ts';
import type { FilteredRows } from './rows.tsx';
import { useViewFormat } from './use-text.ts';
import { tablesOf, type View } from './use-view.ts';

/**
 * Returns the menu, and an element that shows the export's progress or result. `viewer` is the element that contains the charts' canvases.
 */
export function useExport(view: View, viewer: RefObject<HTMLElement | null>, subtitle: string, filtered: FilteredRows | null) {
  const t = useTexts('viewer');
  const ofReceived = useTexts('received');
  const words = useViewFormat(view);
  const ofSubject = useTask('viewer.export');
  const ofFleet = useTask('fleet.export');
  const exporting = view.isFleet && !filtered ? ofFleet : ofSubject;
  const legendOf = (line: Line) => {
    const figures = (['least', 'mean', 'greatest'] as const).map((name) => `${t(`statistics.${name}`)} ${words.statistics(line)[name]}`);
    return { ...line, label: [line.label, ...figures, words.band(line)].filter(Boolean).join('  ·  ') };
  };
  const savePicture = async () => {
    const legends = [...Map.groupBy(view.lines.map(legendOf), panelOf).values()];
    const panels = [...(viewer.current?.querySelectorAll('canvas') ?? [])].map((plot, index) => ({ plot, legend: legends[index] ?? [] }));
    const { name } = view.own;
    const { path } = await call('file.savePicture', { name: name.slice(0, 60), png: pictureOf(name, subtitle, panels) });
    if (path !== null) toast({ kind: 'success', text: ofReceived('saved', { name: path.split(/[/\\]/).at(-1) }) });
  };
  const entriesOf = (key: string, detail: string | null, start: (format: ExportFormat) => void): MenuEntry[] =>
    exportFormats.map((format) => ({
      id: `${key}${format}`,
      label: ofReceived(`format.${format}`),
      detail: detail ?? ofReceived(`formatDetail.${format}`),
      isDisabled: filtered?.totalRows === 0,
      onAction: () => start(format),
    }));
  const exportMachines = (format: ExportFormat) => {
    const machines = machinesOf(view.selections);
    ofFleet.start({ name: view.own.name, machines, fromMs: Math.ceil(view.range.from), untilMs: Math.ceil(view.range.to), format });
  };
  // Data that is being compared has its own times and terms of use, so it is exported to its own file.
  // A fleet's machines share one file, with a column that names the machine.
  const tables = filtered ? [filtered] : tablesOf(view);
  const detailOf = (name: string) => (filtered ? t('export.filtered', { count: filtered.totalRows }) : tables.length > 1 ? name : null);
  const items =
    exporting === ofFleet
      ? entriesOf('fleet', null, exportMachines)
      : tables.flatMap(({ key, name, request }) =>
          entriesOf(key, detailOf(name), (format) => ofSubject.start({ ...request, format, name })),
        );
  items.push({
    label: t('export.picture'),
    detail: t('export.picture.detail'),
    isDisabled: view.lines.length === 0 || view.isLoading,
    onAction: () => void savePicture().catch(toastError),
  });
  const menu = <MenuButton label={t('export')} icon={<FileDown />} busy={exporting.running} items={items} />;
  return { menu, status: <ExportStatus exporting={exporting} /> };
}
