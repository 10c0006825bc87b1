/**
 * Notices when a window's document scrolls. Only areas inside the page may scroll.
 * The document has no scrollbar, so if it scrolls, the app slides out of view and the user cannot bring it back.
 */
import type { ElectronApplication } from '@playwright/test';

const marker = 'the document scrolled';
const scrolls: string[] = [];

/** Watches the app's present and future windows. */
export async function watchDocuments(app: ElectronApplication): Promise<void> {
  const listen = `document.addEventListener('scroll', () => console.debug('${marker} to', scrollX, scrollY, 'at', location.href))`;
  app.context().on('console', (message) => {
    if (message.text().startsWith(marker)) scrolls.push(message.text());
  });
  await app.context().addInitScript(listen);
  for (const page of app.windows()) await page.evaluate(listen);
}

/** Returns what was noticed since the last call. */
export function takeDocumentScrolls(): string[] {
  return scrolls.splice(0);
}
