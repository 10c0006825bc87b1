/** Records the system's context menus instead of opening them, because a test can neither read nor close such a menu. */
import type { ElectronApplication } from '@playwright/test';

/** Returns a function that lists the labels of each menu that has opened since this call. */
export async function watchMenus(app: ElectronApplication): Promise<() => Promise<string[][]>> {
  const opened = await app.evaluateHandle(({ Menu }) => {
    const menus: string[][] = [];
    Menu.prototype.popup = function () {
      menus.push(this.items.filter(({ type }) => type !== 'separator').map(({ label }) => label));
    };
    return menus;
  });
  return () => opened.jsonValue();
}
