/** Performs user actions in the window: pressing buttons, opening screens, switching profiles and confirming dialogs. */
import type { Locator, Page } from '@playwright/test';

/** Returns the actions for `window`. */
export function handsAt(window: Page) {
  /** Finds a button, or a link that looks like a button. */
  const button = (name: string): Locator =>
    window.getByRole('button', { name, exact: true }).or(window.getByRole('link', { name, exact: true }));
  /** Finds the title bar's button, if this profile is active. A new profile becomes active by itself. */
  const profile = (name: string) => window.getByRole('button', { name: `Profile ${name}; switch`, exact: true });
  /** `list` tells several lists of one screen apart. */
  const row = (name: RegExp, list?: string) => (list ? window.getByRole('grid', { name: list }) : window).getByRole('row', { name });
  return {
    button,
    row,
    profile,
    press: (name: string) => button(name).first().click(),
    /** Opens a screen from the navigation rail. Feeds and Fleets are opened from the search while the rail does not list them. */
    async open(screen: string): Promise<void> {
      const link = window.getByRole('navigation').getByRole('link', { name: screen, exact: true });
      await window.getByRole('navigation').first().waitFor();
      if (!['Feeds', 'Fleets'].includes(screen) || (await link.isVisible())) return link.click();
      await window.keyboard.press('ControlOrMeta+k');
      await window.getByRole('dialog').locator('input').fill(screen);
      await window.getByRole('menuitem').getByText(screen, { exact: true }).first().click();
      await window.getByRole('dialog').waitFor({ state: 'detached' });
    },
    /** Chooses a way of the welcome screen that has no card. */
    async begin(way: string): Promise<void> {
      await button('Other ways to start').click();
      await window.getByRole('menuitem', { name: way }).click();
    },
    /** Opens the list row whose text matches. */
    choose: (entry: RegExp, list?: string) => row(entry, list).click(),
    /** Opens a menu and chooses one of its entries. */
    async pick(menu: string, entry: string): Promise<void> {
      await button(menu).first().click();
      await window.getByRole('menuitem', { name: new RegExp(`^${entry}`) }).click();
    },
    /** Chooses an option of the dropdown with this label. */
    async select(label: string, option: string): Promise<void> {
      await window.getByRole('button', { name: new RegExp(` ${label}$`) }).click();
      await window.getByRole('option', { name: option, exact: true }).click();
    },
    /** Presses a button in the open confirmation dialog. */
    agree: (name: string) =>
      window.getByRole('alertdialog').or(window.getByRole('dialog')).getByRole('button', { name, exact: true }).click(),
    /** Fills in fields with the keyboard. `fields` maps each field's label to the text to type. */
    async type(fields: Readonly<Record<string, string>>): Promise<void> {
      for (const [label, text] of Object.entries(fields)) {
        await window.getByRole('textbox', { name: label, exact: true }).focus();
        await window.keyboard.press('ControlOrMeta+a');
        await window.keyboard.type(text);
      }
    },
    /** Uses the title bar's menu to switch to a profile or to "Operator". Does nothing if that entry is already active. */
    async become(name: string): Promise<void> {
      if (await profile(name).isVisible()) return;
      await window.getByRole('button', { name: /^Profile .*; switch$/ }).click();
      await window.getByRole('menuitem', { name: new RegExp(`^${name}`) }).click();
      await profile(name).waitFor();
      if (name !== 'Operator') await window.getByRole('heading', { name: `Hello, ${name}` }).waitFor();
    },
  };
}
