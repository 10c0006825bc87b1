/**
 * Checks a window's accessibility and layout at the window's smallest size. The light and the dark theme must pass the accessibility check
 * of axe-core. No content may overflow in English or in German (whose texts are longer), at 100 % or 200 % zoom. The check also saves
 * screenshots of these variants.
 */

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { ElectronApplication, Page } from '@playwright/test';
import { picture, type RunningApp } from './app.ts';
import { ask } from './bridge.ts';
import { inMain } from './in-main.ts';

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
type Seen = Pick<RunningApp, 'app' | 'window'>;
const smallest = { width: 1024, height: 700 };

/** Checks the main window's current content. Returns the problems, each labelled with `name`. */
export async function lookAt({ app, window }: Seen, name: string): Promise<string[]> {
  const frame = await inMain(() => app.browserWindow(window));
  const resize = (size: typeof smallest) =>
    inMain(() => frame.evaluate((main, { width, height }) => main.setContentSize(width, height), size));
  const { width, height } = await inMain(() => frame.evaluate((main) => main.getContentBounds()));
  await resize(smallest);
  const faults = await look({ app, window }, name, window);
  // In the smallest window, an open item hides its list, which the test may use next.
  await resize({ width, height });
  await settled(window);
  return faults;
}

/** Checks the secret window (the separate window for passphrases and recovery phrases), without changing its size or language. */
export function lookAtSecret({ app, window }: Seen, name: string, page: Page): Promise<string[]> {
  return look({ app, window }, name, page);
}

async function look({ app, window }: Seen, name: string, page: Page): Promise<string[]> {
  const faults: string[] = [];
  const add = (how: string, found: readonly string[]) => faults.push(...found.map((fault) => `${name}, ${how}: ${fault}`));
  await page.mouse.move(0, 0);
  const primary = await page.locator('main :is(a, button)[class*="primary"]:visible').allInnerTexts();
  if (primary.length > 1) add('more than one primary button', primary);
  const { theme: ownTheme, language: ownLanguage } = (await ask(window, 'app.get', {})).settings;
  for (const theme of ['light', 'dark'] as const) {
    await ask(window, 'app.settings', { theme });
    await page.locator(`html[data-theme="${theme}"]`).waitFor({ state: 'attached' });
    await settled(page);
    await picture(app, `${name}-${theme}`, page);
    add(theme, await accessibilityFaults(page));
  }
  for (const language of page === window ? (['en', 'de'] as const) : [ownLanguage]) {
    await ask(window, 'app.settings', { language });
    if (page === window) await page.locator(`html[lang="${language}"]`).waitFor({ state: 'attached' });
    await settled(page);
    add(language, [...(await overflows(page)), ...(await strays(page)), ...(await cutNumbers(page)), ...(await placeholders(page))]);
    if (language === 'de') await picture(app, `${name}-de`, page);
    await zoom(app, page, 2);
    await settled(page);
    add(`${language} at 200 %`, [...(await overflows(page)), ...(await cutNumbers(page))]);
    await picture(app, language === 'de' ? `${name}-de-200` : `${name}-200`, page);
    await zoom(app, page, 1);
  }
  await ask(window, 'app.settings', { theme: ownTheme, language: ownLanguage });
  await settled(page);
  return faults;
}

async function zoom(app: ElectronApplication, page: Page, factor: number): Promise<void> {
  await inMain(async () => (await app.browserWindow(page)).evaluate(({ webContents }, value) => webContents.setZoomFactor(value), factor));
}

/** Waits until loading and drawing have finished. */
export async function settled(window: Page): Promise<void> {
  await window.waitForFunction(() => document.querySelector('[aria-busy="true"]') === null, undefined, { timeout: 120_000 });
  await window.waitForTimeout(250);
}

/** Returns the accessibility violations that axe finds. */
async function accessibilityFaults(window: Page): Promise<string[]> {
  await window.evaluate(axe);
  return window.evaluate(async () => {
    interface Result {
      readonly violations: readonly {
        readonly id: string;
        readonly nodes: readonly { readonly html: string; readonly failureSummary?: string }[];
      }[];
    }
    const runner = Reflect.get(window, 'axe') as { run(context: { readonly exclude: readonly string[] }): Promise<Result> };
    // Skip screen reader announcements. They stay in the page for several seconds, and may refer to an element that is already gone.
    const { violations } = await runner.run({ exclude: ['[data-live-announcer]'] });
    // axe requires a scrolling list to be focusable. Ignore that rule for a list that the user controls from the focused input field.
    const led = document.activeElement?.getAttribute('aria-controls') ?? null;
    const isLed = (id: string, html: string) => id === 'scrollable-region-focusable' && led !== null && html.includes(`id="${led}"`);
    return violations.flatMap(({ id, nodes }) =>
      nodes
        .filter(({ html }) => !isLed(id, html))
        .map(({ html, failureSummary = '' }) => `${id}: ${html.slice(0, 160)} ${failureSummary.replaceAll('\n', ' ').slice(0, 200)}`),
    );
  });
}

/**
 * Returns layout problems: elements outside the window, horizontal scrolling, clipped buttons or titles, and unreachable parts of
 * overlays such as dialogs.
 */
function overflows(window: Page): Promise<string[]> {
  return window.evaluate(() => {
    const { clientWidth: edge, clientHeight: floor, scrollWidth } = document.documentElement;
    const faults: string[] = [];
    const told = (element: Element) => element.outerHTML.replaceAll(/ class="[^"]*"/g, '').slice(0, 140);
    if (scrollWidth > edge) faults.push(`the page is ${scrollWidth} wide in ${edge}`);
    for (const element of document.querySelectorAll('h1, h2, button, a, input, label, p')) {
      const { left, right, width } = element.getBoundingClientRect();
      // Elements may lie outside the window if they are in a scrolling table, or exist only for screen readers.
      const scrolls = element.closest('[data-scrolls], [role="grid"], [role="table"]') !== null;
      if (width <= 1 || scrolls) continue;
      if (right > edge + 1 || left < -1)
        faults.push(`${told(element)} reaches from ${Math.round(left)} to ${Math.round(right)} of ${edge}`);
      const { overflowX, color } = getComputedStyle(element);
      // Ignore transparent text. When the navigation rail is narrow, it shows divider lines instead of its section titles. The titles stay
      // in the page as transparent text for screen readers.
      const cuts = ['hidden', 'clip'].includes(overflowX) && !color.endsWith(', 0)');
      if (cuts && element.matches('h1, h2, button, label') && element.scrollWidth > element.clientWidth + 1)
        faults.push(`${told(element)} clips its text: the text is ${element.scrollWidth} px wide, the element ${element.clientWidth} px`);
    }
    const words = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    for (let text = words.nextNode(); text !== null; text = words.nextNode()) {
      const holder = text.parentElement as HTMLElement;
      if (text.textContent?.trim() === '' || holder.clientWidth <= 1 || getComputedStyle(holder).overflowX !== 'visible') continue;
      const range = document.createRange();
      range.selectNodeContents(text);
      const [end, edgeOfHolder] = [range.getBoundingClientRect().right, holder.getBoundingClientRect().right];
      if (end > edgeOfHolder + 1)
        faults.push(`${told(holder)}: the text ends at x = ${Math.round(end)}, but the element ends at x = ${Math.round(edgeOfHolder)}`);
    }
    for (const over of document.querySelectorAll('[role="dialog"], [role="alertdialog"], aside:not(main *)')) {
      const { top, bottom } = over.getBoundingClientRect();
      if (top < -1 || bottom > floor + 1) faults.push(`${told(over)} reaches from ${Math.round(top)} to ${Math.round(bottom)} of ${floor}`);
      const canScroll = (holder: Element) => ['auto', 'scroll'].includes(getComputedStyle(holder).overflowY);
      for (const element of over.querySelectorAll('button, footer')) {
        const rect = element.getBoundingClientRect();
        let holder = element.parentElement as Element;
        while (holder !== over && !canScroll(holder)) holder = holder.parentElement as Element;
        // A menu scrolls as a whole.
        if (!canScroll(holder) && (rect.bottom > floor + 1 || rect.top < -1)) faults.push(`${told(element)} cannot be reached`);
      }
      // A scrolling area in an overlay must be tall enough to show some content.
      for (const holder of over.querySelectorAll('*'))
        if (canScroll(holder) && holder.scrollHeight > holder.clientHeight + 1 && holder.clientHeight < 64)
          faults.push(`${told(holder)} shows only ${holder.clientHeight} px of its ${holder.scrollHeight} px of content`);
    }
    return faults;
  });
}

/** Returns the elements that stay behind when their area scrolls. If such an element gets the focus, the browser scrolls the wrong area. */
function strays(window: Page): Promise<string[]> {
  return window.evaluate(() =>
    [...document.querySelectorAll<HTMLElement>('body *')].flatMap((element) => {
      if (getComputedStyle(element).position !== 'absolute' || !element.offsetParent) return [];
      for (let area = element.parentElement; area !== null && area !== element.offsetParent; area = area.parentElement)
        if (['auto', 'scroll'].includes(getComputedStyle(area).overflowY))
          return [`${element.outerHTML.replaceAll(/ (class|style)="[^"]*"/g, '').slice(0, 140)} does not scroll with its area`];
      return [];
    }),
  );
}

/** Returns the lines on the screen that show a placeholder instead of its value. */
async function placeholders(window: Page): Promise<string[]> {
  const lines = (await window.locator('body').innerText()).split('\n');
  return lines.filter((line) => /\{\{\w/.test(line)).map((line) => `"${line}" lacks a value`);
}

/** Returns the numbers that end in an ellipsis. */
function cutNumbers(window: Page): Promise<string[]> {
  return window.evaluate(() =>
    [...document.querySelectorAll<HTMLElement>('body *')]
      .filter((element) => getComputedStyle(element).textOverflow === 'ellipsis' && element.scrollWidth > element.clientWidth)
      .flatMap(({ textContent }) => (/^[+−-]?\d/.test(textContent) ? [`"${textContent}" is cut`] : [])),
  );
}
