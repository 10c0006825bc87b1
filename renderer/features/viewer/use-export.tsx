/** Saves what the viewer shows, as a table or as a picture. */
import { FileDown } from 'lucide-react';
import type { RefObject } from 'react';
import { exportFormats } from '../../../core/dataset/table/exported.ts';
import { call, useTask } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, Menu, type MenuEntry, toast, toastError } from '../../ui/index.ts';
import { ExportStatus } from '../subscriptions/export-dialog.tsx';
import { type Line, panelOf } from './lines.ts';
import { pictureOf } from './picture.ts';
import { tablesOf, type View } from './use-view.ts';
import { useWords } from './use-words.ts';

/** `viewer` is the element that holds the panels. */
export function useExport(view: View, viewer: RefObject<HTMLElement | null>, subtitle: string) {
  const t = useTexts('viewer');
  const ofReceived = useTexts('received');
  const words = useWords(view);
  const exporting = useTask('viewer.export');
  const legendOf = (line: Line) => {
    const figures = (['least', 'mean', 'greatest'] as const).map((name) => `${t(`statistics.${name}`)} ${words.statistics(line)[name]}`);
    return { ...line, label: [line.label, ...figures, words.band(line)].filter(Boolean).join('  ·  ') };
  };
  const savePicture = async () => {
    const legends = [...Map.groupBy(view.lines.map(legendOf), panelOf).values()];
    const panels = [...(viewer.current?.querySelectorAll('canvas') ?? [])].map((plot, place) => ({ plot, legend: legends[place] ?? [] }));
    const { name } = view.own;
    const { path } = await call('file.savePicture', { name: name.slice(0, 60), png: pictureOf(name, subtitle, panels) });
    if (path !== null) toast({ kind: 'success', text: ofReceived('saved', { name: path.split(/[/\\]/).at(-1) }) });
  };
  // Each subject has its own times and terms of use, so each gets its own file.
  const tables = tablesOf(view);
  const items: MenuEntry[] = tables.flatMap(({ key, name, request }) =>
    exportFormats.map((format) => ({
      id: `${key}${format}`,
      label: ofReceived(`format.${format}`),
      detail: tables.length > 1 ? name : ofReceived(`formatDetail.${format}`),
      onAction: () => exporting.start({ ...request, format }),
    })),
  );
  items.push({
    id: 'picture',
    label: t('export.picture'),
    detail: t('export.picture.detail'),
    isDisabled: view.lines.length === 0 || view.isLoading,
    onAction: () => void savePicture().catch(toastError),
  });
  const trigger = (
    <Button icon={<FileDown />} busy={exporting.running}>
      {t('export')}
    </Button>
  );
  return { menu: <Menu label={t('export')} items={items} trigger={trigger} />, status: <ExportStatus exporting={exporting} /> };
}
