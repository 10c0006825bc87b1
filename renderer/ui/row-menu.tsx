/** The context menu of a `DataTable`'s rows. It has Open and Copy, followed by the list's own actions. */
import { ArrowRight, Copy } from 'lucide-react';
import { type MouseEvent, useState } from 'react';
import { startsLikeFormula } from '../../core/dataset/table/csv.ts';
import { call } from '../api/client.ts';
import { useTexts } from '../app/texts.ts';
import { ContextMenu, type MenuAnchor, type MenuEntry, toastError } from './overlays.tsx';
import type { RowSelectionProps } from './row-selection.tsx';

export interface RowMenuProps<Row> extends RowSelectionProps<Row> {
  readonly onOpen?: (row: Row) => void;
  /** Returns the list's actions for a row, or for all selected rows if that row is one of them. */
  readonly actionsOf?: (rows: readonly Row[]) => readonly MenuEntry[];
}

export function useRowMenu<Row>({ rowKey, selection, onOpen, actionsOf }: RowMenuProps<Row>) {
  const t = useTexts('ui');
  const [menu, setMenu] = useState<{ readonly key: string; readonly anchor: MenuAnchor; readonly items: readonly MenuEntry[] } | null>(
    null,
  );
  const open = (event: MouseEvent<HTMLElement>, row: Row) => {
    const { currentTarget: element, clientX: x, clientY: y } = event;
    // A dialog that a cell has opened is outside the row in the DOM, but React still bubbles its events to the row.
    if (!element.contains(event.target as Node)) return;
    event.preventDefault();
    const rows = selection?.rows.some((each) => rowKey(each) === rowKey(row)) ? selection.rows : [row];
    const common = [
      ...(onOpen ? [{ id: 'open', label: t('row.open'), icon: <ArrowRight />, onAction: () => onOpen(row) }] : []),
      { id: 'copy', label: t('row.copy'), icon: <Copy />, onAction: () => copyRow(element) },
    ];
    setMenu({ key: rowKey(row), anchor: { element, x, y }, items: [...(rows.length === 1 ? common : []), ...(actionsOf?.(rows) ?? [])] });
  };
  const element = menu && <ContextMenu label={t('row.menu')} anchor={menu.anchor} items={menu.items} onClose={() => setMenu(null)} />;
  return { open, element, rowKey: menu?.key };
}

/** Copies what a row shows, with tabs between its cells. A leading space keeps a spreadsheet from evaluating or unquoting a text. */
export function copyRow(row: Element): void {
  const cells = [...row.querySelectorAll('[role="gridcell"]:not(:has([type="checkbox"]))')].map((cell) => {
    const text = shownText(cell)
      .replace(/[\u2068\u2069]/g, '')
      .replace(/\s+/g, ' ')
      .trim();
    return startsLikeFormula(text) || text.startsWith('"') ? ` ${text}` : text;
  });
  call('app.copy', { text: cells.join('\t') }).catch(toastError);
}

/** Leaves out the text that only screen readers get, which `VisuallyHidden` clips. */
function shownText(node: Node): string {
  if (!(node instanceof HTMLElement)) return node.textContent ?? '';
  return node.style.clipPath === '' ? ` ${[...node.childNodes].map(shownText).join('')} ` : '';
}
