/** The context menus of text fields and of selected text. The page draws the menus of table rows itself. */
import { type BrowserWindow, type ContextMenuParams, Menu, type MenuItemConstructorOptions } from 'electron';
import { type LocalizedText, say } from '../../../core/base/sentence.ts';

type Target = Pick<ContextMenuParams, 'isEditable' | 'editFlags' | 'selectionText'>;
type Entry = { readonly role: NonNullable<MenuItemConstructorOptions['role']>; readonly label: LocalizedText; readonly enabled: boolean };
/** Returns the groups of entries for the element under the pointer. Without a group, no menu opens. */
type Entries = (target: Target) => readonly (readonly Entry[])[];

export const textEntries: Entries = ({ isEditable, editFlags, selectionText }) => {
  const copy: Entry = { role: 'copy', label: say`Copy`, enabled: editFlags.canCopy };
  if (!isEditable) return selectionText === '' ? [] : [[copy]];
  return [
    [
      { role: 'undo', label: say`Undo`, enabled: editFlags.canUndo },
      { role: 'redo', label: say`Redo`, enabled: editFlags.canRedo },
    ],
    [{ role: 'cut', label: say`Cut`, enabled: editFlags.canCut }, copy, { role: 'paste', label: say`Paste`, enabled: editFlags.canPaste }],
    [{ role: 'selectAll', label: say`Select all`, enabled: editFlags.canSelectAll }],
  ];
};

/** The secret window offers only Paste, for password managers. Every program can read the clipboard, so no entry puts a secret there. */
export const secretEntries: Entries = ({ isEditable, editFlags }) =>
  isEditable ? [[{ role: 'paste', label: say`Paste`, enabled: editFlags.canPaste }]] : [];

export function addContextMenu(window: BrowserWindow, entries: Entries, translate: (message: LocalizedText) => string): void {
  window.webContents.on('context-menu', (_, target) => {
    const template = entries(target).flatMap((group): MenuItemConstructorOptions[] => [
      { type: 'separator' },
      ...group.map((entry) => ({ ...entry, label: translate(entry.label) })),
    ]);
    if (template.length === 0) return;
    // The position is in the window's own pixels. It also places a menu that the keyboard has opened.
    Menu.buildFromTemplate(template.slice(1)).popup({ window, x: target.x, y: target.y });
  });
}
