/**
 * Checks a window's accessibility and layout in a narrow window. The light and the dark theme must pass the accessibility
 * check of axe-core. No content may overflow in English or in German, at 100 % or 200 % zoom. German has the longer texts, so at 100 % it
 * also gets the window's smallest size. A variant with a problem is saved as a screenshot.
 */

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { ElectronApplication, Page } from '@playwright/test';
import type Axe from 'axe-core';
import { smallestWindow } from '../../../electron/main/windows/window-state-file.ts';
import { picture, type RunningApp, savePicture, wantsPictures } from './app.ts';
import { ask } from './bridge.ts';
import { inMain } from './in-main.ts';
import { settled } from './settled.ts';

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
type Seen = Pick<RunningApp, 'app' | 'window'>;
type Size = Readonly<Record<'width' | 'height', number>>;
const narrowWindow: Size = { width: 1024, height: 700 };
/** The default rules of axe whose results depend on the theme. */
const colourRules = ['color-contrast', 'link-in-text-block'];

/** Checks the main window's current content. Returns the problems, each labelled with `name`. */
export async function checkWindow({ app, window }: Seen, name: string): Promise<string[]> {
  const frame = await inMain(() => app.browserWindow(window));
  const resize = async (size: Size) => {
    await inMain(() => frame.evaluate((main, { width, height }) => main.setContentSize(width, height), size));
    // Chromium takes a pixel off a window that would fill a small screen exactly.
    await window.waitForFunction((width) => Math.abs(innerWidth - width) <= 1, size.width);
    await window.waitForFunction((height) => innerHeight <= height + 1, size.height);
    await settled(window);
  };
  const { width, height } = await inMain(() => frame.evaluate((main) => main.getContentBounds()));
  await resize(narrowWindow);
  const faults = await checkPage({ app, window }, name, window, () => resize(smallestWindow));
  // In the smallest window, an open item hides its list, which the test may use next.
  await resize({ width, height });
  return faults;
}

/** Checks the secret window (the separate window for passphrases and recovery phrases), without changing its size or language. */
export async function checkSecret({ app, window }: Seen, name: string, page: Page): Promise<string[]> {
  await settled(page);
  return checkPage({ app, window }, name, page);
}

/** With `--pictures`, saves the English main window in both languages. It checks nothing, so it costs other runs no time. */
export async function bilingualPicture({ app, window }: Seen, name: string): Promise<void> {
  if (!wantsPictures) return;
  for (const language of ['de', 'en'] as const) {
    await ask(window, 'app.settings', { language });
    await window.locator(`html[lang="${language}"]`).waitFor({ state: 'attached' });
    await settled(window);
    await savePicture(app, `${name}-${language}`);
  }
}

async function checkPage({ app, window }: Seen, name: string, page: Page, shorten?: () => Promise<void>): Promise<string[]> {
  const faults: string[] = [];
  const check = async (variant: string, checks: readonly ((page: Page) => Promise<string[]>)[]) => {
    const found = (await Promise.all(checks.map((each) => each(page)))).flat();
    faults.push(...found.map((fault) => `${name}, ${variant}: ${fault}`));
    await (found.length > 0 ? savePicture : picture)(app, `${name}-${variant}`, page);
  };
  const show = async (theme: string, language: string) => {
    const root = page.locator(page === window ? `html[data-theme="${theme}"][lang="${language}"]` : `html[data-theme="${theme}"]`);
    if ((await root.count()) === 1) return;
    // Styles and charts follow this attribute. The app's setting also reloads the system's theme, which costs several times as much.
    // app/desktop.steps.ts checks that the setting changes the attribute.
    await page.evaluate((value) => document.documentElement.setAttribute('data-theme', value), theme);
    if (page === window) await ask(window, 'app.settings', { language: language === 'de' ? 'de' : 'en' });
    await root.waitFor({ state: 'attached' });
    await settled(page);
  };
  const layout = [overflows, strays, cutNumbers, placeholders];
  const zoomedLayout = [overflows, cutNumbers];
  const { settings } = await ask(window, 'app.get', {});
  const before = await page
    .locator('html[data-theme]')
    .evaluate((html: HTMLElement) => ({ theme: String(html.dataset.theme), language: html.lang }));
  await page.mouse.move(0, 0);
  await show('light', 'en');
  await check('light', [primaryButtons, ...layout, accessibilityFaults]);
  await zoom(app, page, 2);
  await check('light-200', zoomedLayout);
  // A theme changes only colours, so the dark theme shares its variants with the second language.
  await show('dark', 'de');
  await check('dark-200', zoomedLayout);
  await zoom(app, page, 1);
  await shorten?.();
  await check('dark', [...layout, squeezedAreas, brokenWords, () => accessibilityFaults(page, colourRules)]);
  await show(before.theme, before.language);
  // The setting may be `system`, which the page does not show.
  if (page === window) await ask(window, 'app.settings', { language: settings.language });
  return faults;
}

async function zoom(app: ElectronApplication, page: Page, factor: number): Promise<void> {
  const before = await page.evaluate(() => devicePixelRatio);
  await inMain(async () => (await app.browserWindow(page)).evaluate(({ webContents }, value) => webContents.setZoomFactor(value), factor));
  await page.waitForFunction((ratio) => devicePixelRatio !== ratio, before);
  await settled(page);
}

async function primaryButtons(page: Page): Promise<string[]> {
  const labels = await page.locator('main :is(a, button)[class*="primary"]:visible').allInnerTexts();
  return labels.length > 1 ? [`more than one primary button: ${labels.join(', ')}`] : [];
}

/** Returns the accessibility violations that axe finds, with all its default rules or only with `rules`. */
async function accessibilityFaults(window: Page, rules?: readonly string[]): Promise<string[]> {
  if (!(await window.evaluate(() => 'axe' in window))) await window.evaluate(axe);
  return window.evaluate(async (runOnly) => {
    const runner = Reflect.get(window, 'axe') as typeof Axe;
    const options: Axe.RunOptions = { resultTypes: ['violations'], selectors: false, ...(runOnly && { runOnly: [...runOnly] }) };
    // Skip screen reader announcements. They stay in the page for several seconds, and may refer to an element that is already gone.
    const { violations } = await runner.run({ exclude: ['[data-live-announcer]'] }, options);
    // axe requires a scrolling list to be focusable. Ignore that rule for a list that the user controls from the focused input field.
    const led = document.activeElement?.getAttribute('aria-controls') ?? null;
    const isLed = (id: string, html: string) => id === 'scrollable-region-focusable' && led !== null && html.includes(`id="${led}"`);
    return violations.flatMap(({ id, nodes }) =>
      nodes
        .filter(({ html }) => !isLed(id, html))
        .map(({ html, failureSummary = '' }) => `${id}: ${html.slice(0, 160)} ${failureSummary.replaceAll('\n', ' ').slice(0, 200)}`),
    );
  }, rules);
}

/**
 * Returns layout problems: elements outside the window, horizontal scrolling, clipped buttons or titles, and unreachable parts of
 * overlays such as dialogs.
 */
function overflows(window: Page): Promise<string[]> {
  return window.evaluate(() => {
    const { clientWidth: edge, clientHeight: floor, scrollWidth } = document.documentElement;
    const faults: string[] = [];
    const describe = (element: Element) => element.outerHTML.replaceAll(/ class="[^"]*"/g, '').slice(0, 140);
    if (scrollWidth > edge) faults.push(`the page is ${scrollWidth} wide in ${edge}`);
    for (const element of document.querySelectorAll('h1, h2, button, a, input, label, p')) {
      const { left, right, width } = element.getBoundingClientRect();
      // Elements may lie outside the window if they are in a scrolling table, or exist only for screen readers.
      const scrolls = element.closest('[data-scrolls], [role="grid"], [role="table"]') !== null;
      if (width <= 1 || scrolls) continue;
      if (right > edge + 1 || left < -1)
        faults.push(`${describe(element)} reaches from ${Math.round(left)} to ${Math.round(right)} of ${edge}`);
      const { overflowX, color } = getComputedStyle(element);
      // Ignore transparent text. When the navigation rail is narrow, it shows divider lines instead of its section titles. The titles stay
      // in the page as transparent text for screen readers.
      const cuts = ['hidden', 'clip'].includes(overflowX) && !color.endsWith(', 0)');
      if (cuts && element.matches('h1, h2, button, label') && element.scrollWidth > element.clientWidth + 1)
        faults.push(
          `${describe(element)} clips its text: the text is ${element.scrollWidth} px wide, the element ${element.clientWidth} px`,
        );
    }
    const words = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    for (let text = words.nextNode(); text !== null; text = words.nextNode()) {
      const holder = text.parentElement as HTMLElement;
      if (text.textContent?.trim() === '' || holder.clientWidth <= 1 || getComputedStyle(holder).overflowX !== 'visible') continue;
      const range = document.createRange();
      range.selectNodeContents(text);
      const end = range.getBoundingClientRect().right;
      const edgeOfHolder = holder.getBoundingClientRect().right;
      if (end > edgeOfHolder + 1)
        faults.push(
          `${describe(holder)}: the text ends at x = ${Math.round(end)}, but the element ends at x = ${Math.round(edgeOfHolder)}`,
        );
    }
    for (const over of document.querySelectorAll('[role="dialog"], [role="alertdialog"], aside:not(main *)')) {
      const { top, bottom } = over.getBoundingClientRect();
      if (top < -1 || bottom > floor + 1)
        faults.push(`${describe(over)} reaches from ${Math.round(top)} to ${Math.round(bottom)} of ${floor}`);
      const canScroll = (holder: Element) => ['auto', 'scroll'].includes(getComputedStyle(holder).overflowY);
      for (const element of over.querySelectorAll('button, footer')) {
        const rect = element.getBoundingClientRect();
        let holder = element.parentElement as Element;
        while (holder !== over && !canScroll(holder)) holder = holder.parentElement as Element;
        // A menu scrolls as a whole.
        if (!canScroll(holder) && (rect.bottom > floor + 1 || rect.top < -1)) faults.push(`${describe(element)} cannot be reached`);
      }
      // A scrolling area in an overlay must be tall enough to show some content.
      for (const holder of over.querySelectorAll('*'))
        if (canScroll(holder) && holder.scrollHeight > holder.clientHeight + 1 && holder.clientHeight < 64)
          faults.push(`${describe(holder)} shows only ${holder.clientHeight} px of its ${holder.scrollHeight} px of content`);
    }
    return faults;
  });
}

/** Returns what a short window leaves too little height for: the sidebar, and the screen's areas that scroll. */
function squeezedAreas(window: Page): Promise<string[]> {
  return window.evaluate(() =>
    [...document.querySelectorAll('nav:has(+ main), main *')].flatMap((area) => {
      const { clientHeight, scrollHeight } = area;
      if (scrollHeight <= clientHeight + 1 || !['auto', 'scroll'].includes(getComputedStyle(area).overflowY)) return [];
      if (area.matches('main *') && (clientHeight >= 64 || area.matches('textarea'))) return [];
      return [`${area.outerHTML.replaceAll(/ class="[^"]*"/g, '').slice(0, 140)} shows only ${clientHeight} px of its ${scrollHeight} px`];
    }),
  );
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

/** Returns the words that break across lines, although they are short enough to be given room. Electron cannot hyphenate on every system. */
function brokenWords(window: Page): Promise<string[]> {
  return window.evaluate(() => {
    const faults: string[] = [];
    const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    const range = document.createRange();
    for (let text = texts.nextNode(); text !== null; text = texts.nextNode())
      for (const { 0: word, index } of String(text.textContent).matchAll(/(?<!\S)\p{L}\p{Ll}{3,23}(?!\S)/gu)) {
        range.setStart(text, index);
        range.setEnd(text, index + word.length);
        const lines = new Set([...range.getClientRects()].map(({ top }) => top));
        if (lines.size > 1 && Number(text.parentElement?.offsetWidth) > 1) faults.push(`"${word}" breaks across lines`);
      }
    return faults;
  });
}

/** Returns the numbers that end in an ellipsis. */
function cutNumbers(window: Page): Promise<string[]> {
  return window.evaluate(() =>
    [...document.querySelectorAll<HTMLElement>('body *')]
      .filter((element) => getComputedStyle(element).textOverflow === 'ellipsis' && element.scrollWidth > element.clientWidth)
      .flatMap(({ textContent }) => (/^[+−-]?\d/.test(textContent) ? [`"${textContent}" is cut`] : [])),
  );
}
