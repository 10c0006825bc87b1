/** The tray icon, from which the user can reopen the window or lock the app. */
import { Menu, Tray } from 'electron';
import { type LocalizedText, say } from '../../core/base/sentence.ts';
import type { AppView } from '../views.ts';
import { iconFile } from './places.ts';

export interface TrayPorts {
  /** Translates into the user's language. */
  words(message: LocalizedText): string;
  isUnlocked(): boolean;
  collecting(): AppView['collecting'];
  open(): void;
  lock(): void;
  quit(): void;
}

/** Shows the tray icon if the desktop supports tray icons. Returns a function that updates the icon's menu. */
export function showTray(ports: TrayPorts): () => void {
  const tray = new Tray(iconFile('tray'));
  tray.setToolTip('Vouchsafe');
  const update = () =>
    tray.setContextMenu(
      Menu.buildFromTemplate([
        { label: ports.words(say`Open Vouchsafe`), click: ports.open },
        { label: ports.words(say`Lock now`), enabled: ports.isUnlocked(), click: ports.lock },
        { type: 'separator' },
        ...statusOf(ports.collecting()).map((line) => ({ label: ports.words(line), enabled: false })),
        { label: ports.words(say`Quit`), click: ports.quit },
      ]),
    );
  tray.on('click', ports.open);
  update();
  return update;
}

function statusOf({ running, stopped }: AppView['collecting']): LocalizedText[] {
  if (stopped !== null) return [say`Sources, feeds or subscriptions have stopped`];
  if (running === null) return [];
  return [running.troubled > 0 ? say`A source, feed or subscription needs you` : say`Feeds and subscriptions are running`];
}
