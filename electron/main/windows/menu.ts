/** The application menu. Each of its commands is also available in the window. */
import { app, Menu, type MenuItemConstructorOptions } from 'electron';
import { type LocalizedText, say } from '../../../core/base/sentence.ts';
import type { EventOf } from '../../ipc-contract.ts';

export interface MenuPorts {
  /** Translates into the user's language. */
  translate(message: LocalizedText): string;
  command(command: EventOf<'app.command'>['command']): void;
  /** Opens a page of the documentation in the window. The default is the page for the current screen. */
  help(page?: string): void;
  verifyEvidence(): void;
  lock(): void;
  quit(): void;
}

/** Sets the menu. Returns a function that rebuilds it in the current language. */
export function setMenu({ translate, command, help, verifyEvidence, lock, quit: onQuit }: MenuPorts): () => void {
  const isMac = process.platform === 'darwin';
  // Returns a built-in item with a translated label. Electron's default labels are English.
  const builtInItem = (role: NonNullable<MenuItemConstructorOptions['role']>, label: LocalizedText): MenuItemConstructorOptions => ({
    role,
    label: translate(label),
  });
  const separator: MenuItemConstructorOptions = { type: 'separator' };
  const update = () => {
    const settings: MenuItemConstructorOptions = {
      label: translate(say`Settings`),
      accelerator: 'CmdOrCtrl+,',
      click: () => command('settings'),
    };
    const lockNow: MenuItemConstructorOptions = { label: translate(say`Lock now`), accelerator: 'CmdOrCtrl+Shift+L', click: lock };
    const about = builtInItem('about', say`About Vouchsafe`);
    const quit = { label: translate(say`Quit`), accelerator: 'CmdOrCtrl+Q', click: onQuit };
    const template: MenuItemConstructorOptions[] = [
      ...(isMac
        ? [{ label: app.name, submenu: [about, separator, settings, lockNow, separator, builtInItem('hide', say`Hide Vouchsafe`), quit] }]
        : []),
      {
        label: translate(say`File`),
        submenu: [
          { label: translate(say`Import data`), accelerator: 'CmdOrCtrl+O', click: () => command('import') },
          { label: translate(say`Verify evidence`), click: verifyEvidence },
          separator,
          ...(isMac ? [builtInItem('close', say`Close window`)] : [settings, lockNow, separator, quit]),
        ],
      },
      {
        label: translate(say`Edit`),
        submenu: [
          builtInItem('undo', say`Undo`),
          builtInItem('redo', say`Redo`),
          separator,
          builtInItem('cut', say`Cut`),
          builtInItem('copy', say`Copy`),
          builtInItem('paste', say`Paste`),
          builtInItem('delete', say`Delete`),
          separator,
          builtInItem('selectAll', say`Select all`),
        ],
      },
      {
        label: translate(say`View`),
        submenu: [
          { label: translate(say`Find a command`), accelerator: 'CmdOrCtrl+K', click: () => command('palette') },
          { label: translate(say`Tasks`), accelerator: 'CmdOrCtrl+J', click: () => command('tasks') },
          separator,
          builtInItem('resetZoom', say`Actual size`),
          builtInItem('zoomIn', say`Zoom in`),
          builtInItem('zoomOut', say`Zoom out`),
          builtInItem('togglefullscreen', say`Full screen`),
          ...(app.isPackaged ? [] : ([separator, { role: 'reload' }, { role: 'toggleDevTools' }] satisfies MenuItemConstructorOptions[])),
        ],
      },
      {
        // The screens show no shortcuts. The window uses Ctrl+1 through Ctrl+9 for its navigation rail, which differs for each role.
        label: translate(say`Go`),
        submenu: [
          { label: translate(say`Back`), accelerator: isMac ? 'Cmd+[' : 'Alt+Left', click: () => command('back') },
          { label: translate(say`Forward`), accelerator: isMac ? 'Cmd+]' : 'Alt+Right', click: () => command('forward') },
          separator,
          { label: translate(say`Home`), click: () => command('home') },
          { label: translate(say`My data`), click: () => command('datasets') },
          { label: translate(say`Requests`), click: () => command('open-requirements') },
          { label: translate(say`My requests`), click: () => command('requirements') },
          { label: translate(say`Purchases`), click: () => command('received') },
          { label: translate(say`Coins and history`), click: () => command('activity') },
        ],
      },
      {
        label: translate(say`Window`),
        role: 'window',
        submenu: [
          builtInItem('minimize', say`Minimize`),
          builtInItem('zoom', say`Zoom`),
          ...(isMac ? [separator, builtInItem('front', say`Bring all to front`)] : [builtInItem('close', say`Close window`)]),
        ],
      },
      {
        label: translate(say`Help`),
        role: 'help',
        submenu: [
          { label: translate(say`Manual`), accelerator: 'F1', click: () => help() },
          separator,
          { label: translate(say`Import data`), click: () => help('docs/manual/import.md') },
          { label: translate(say`Sell data`), click: () => help('docs/manual/sell.md') },
          { label: translate(say`Buy data`), click: () => help('docs/manual/buy.md') },
          { label: translate(say`Back up and restore`), click: () => help('docs/manual/back-up.md') },
          { label: translate(say`Run a network`), click: () => help('docs/operate/run.md') },
          { label: translate(say`Glossary`), click: () => help('docs/manual/glossary.md') },
        ],
      },
    ];
    Menu.setApplicationMenu(Menu.buildFromTemplate(template));
  };
  update();
  return update;
}
