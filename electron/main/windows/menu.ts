/** The application menu. Each of its commands is also available in the window. */
import { app, Menu, type MenuItemConstructorOptions } from 'electron';
import { type LocalizedText, say } from '../../../core/base/sentence.ts';
import type { EventOf } from '../../ipc-contract.ts';

export interface MenuPorts {
  /** Translates into the user's language. */
  words(message: LocalizedText): string;
  command(command: EventOf<'app.command'>['command']): void;
  /** Opens a page of the documentation in the window. The default is the page for the current screen. */
  help(page?: string): void;
  verifyEvidence(): void;
  lock(): void;
  quit(): void;
}

/** Sets the menu. Returns a function that rebuilds it in the current language. */
export function setMenu({ words, command, help, verifyEvidence, lock, quit: onQuit }: MenuPorts): () => void {
  const isMac = process.platform === 'darwin';
  // Returns a built-in item with a translated label. Electron's default labels are English.
  const own = (role: NonNullable<MenuItemConstructorOptions['role']>, label: LocalizedText): MenuItemConstructorOptions => ({
    role,
    label: words(label),
  });
  const separator: MenuItemConstructorOptions = { type: 'separator' };
  const update = () => {
    const settings: MenuItemConstructorOptions = {
      label: words(say`Settings`),
      accelerator: 'CmdOrCtrl+,',
      click: () => command('settings'),
    };
    const lockNow: MenuItemConstructorOptions = { label: words(say`Lock now`), accelerator: 'CmdOrCtrl+Shift+L', click: lock };
    const about = own('about', say`About Vouchsafe`);
    const quit = { label: words(say`Quit`), accelerator: 'CmdOrCtrl+Q', click: onQuit };
    const template: MenuItemConstructorOptions[] = [
      ...(isMac
        ? [{ label: app.name, submenu: [about, separator, settings, lockNow, separator, own('hide', say`Hide Vouchsafe`), quit] }]
        : []),
      {
        label: words(say`File`),
        submenu: [
          { label: words(say`Import data`), accelerator: 'CmdOrCtrl+O', click: () => command('import') },
          { label: words(say`Verify evidence`), click: verifyEvidence },
          separator,
          ...(isMac ? [own('close', say`Close window`)] : [settings, lockNow, separator, quit]),
        ],
      },
      {
        label: words(say`Edit`),
        submenu: [
          own('undo', say`Undo`),
          own('redo', say`Redo`),
          separator,
          own('cut', say`Cut`),
          own('copy', say`Copy`),
          own('paste', say`Paste`),
          own('delete', say`Delete`),
          separator,
          own('selectAll', say`Select all`),
        ],
      },
      {
        label: words(say`View`),
        submenu: [
          { label: words(say`Find a command`), accelerator: 'CmdOrCtrl+K', click: () => command('palette') },
          { label: words(say`Tasks`), accelerator: 'CmdOrCtrl+J', click: () => command('tasks') },
          separator,
          own('resetZoom', say`Actual size`),
          own('zoomIn', say`Zoom in`),
          own('zoomOut', say`Zoom out`),
          own('togglefullscreen', say`Full screen`),
          ...(app.isPackaged ? [] : ([separator, { role: 'reload' }, { role: 'toggleDevTools' }] satisfies MenuItemConstructorOptions[])),
        ],
      },
      {
        // These items show no shortcuts. The window uses Ctrl+1 through Ctrl+9 for its navigation rail, which differs for each role.
        label: words(say`Go`),
        submenu: [
          { label: words(say`Home`), click: () => command('home') },
          { label: words(say`My data`), click: () => command('datasets') },
          { label: words(say`Requests`), click: () => command('open-requirements') },
          { label: words(say`My requests`), click: () => command('requirements') },
          { label: words(say`Purchases`), click: () => command('received') },
          { label: words(say`Coins and history`), click: () => command('activity') },
        ],
      },
      {
        label: words(say`Window`),
        role: 'window',
        submenu: [
          own('minimize', say`Minimize`),
          own('zoom', say`Zoom`),
          ...(isMac ? [separator, own('front', say`Bring all to front`)] : [own('close', say`Close window`)]),
        ],
      },
      {
        label: words(say`Help`),
        role: 'help',
        submenu: [
          { label: words(say`Manual`), accelerator: 'F1', click: () => help() },
          separator,
          { label: words(say`Import data`), click: () => help('docs/manual/import.md') },
          { label: words(say`Sell data`), click: () => help('docs/manual/sell.md') },
          { label: words(say`Buy data`), click: () => help('docs/manual/buy.md') },
          { label: words(say`Back up and restore`), click: () => help('docs/manual/back-up.md') },
          { label: words(say`Run a network`), click: () => help('docs/operate/run.md') },
          { label: words(say`Glossary`), click: () => help('docs/manual/glossary.md') },
        ],
      },
    ];
    Menu.setApplicationMenu(Menu.buildFromTemplate(template));
  };
  update();
  return update;
}
