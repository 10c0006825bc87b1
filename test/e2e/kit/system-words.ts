/** Captures the texts of the menu, the tray and the notifications, which a test cannot read from the screen. */
import type { ElectronApplication } from '@playwright/test';

/** Starts capturing the texts. Also makes each window report that it lacks focus, because a focused app shows no notifications. */
export async function hearShell(app: ElectronApplication): Promise<{
  /** Returns the titles of the application menu. */
  menu(): Promise<string[]>;
  /** Returns the current labels of the tray menu. */
  tray(): Promise<string[]>;
  /** Returns the titles and texts of the notifications so far. */
  notices(): Promise<string[]>;
  /** Clicks the latest notification. */
  followNotice(): Promise<void>;
}> {
  await app.evaluate(({ BrowserWindow, Notification, Tray }) => {
    const heard: { tray: string[]; notices: string[]; follow: () => void } = { tray: [], notices: [], follow: () => undefined };
    Reflect.set(globalThis, 'heardShell', heard);
    const { setContextMenu } = Tray.prototype;
    Tray.prototype.setContextMenu = function (menu) {
      heard.tray = menu?.items.filter(({ visible, label }) => visible && label !== '').map(({ label }) => label) ?? [];
      setContextMenu.call(this, menu);
    };
    Reflect.set(Notification, 'isSupported', () => true);
    Notification.prototype.show = function () {
      heard.notices.push(`${this.title}: ${this.body}`);
      heard.follow = () => this.emit('click');
    };
    Reflect.set(BrowserWindow.prototype, 'isFocused', () => false);
  });
  return {
    menu: () => app.evaluate(({ Menu }) => Menu.getApplicationMenu()?.items.map(({ label }) => label) ?? []),
    tray: () => app.evaluate(() => (Reflect.get(globalThis, 'heardShell') as { tray: string[] }).tray),
    notices: () => app.evaluate(() => (Reflect.get(globalThis, 'heardShell') as { notices: string[] }).notices),
    followNotice: () => app.evaluate(() => (Reflect.get(globalThis, 'heardShell') as { follow: () => void }).follow()),
  };
}
