/** Drops files on the window as a file manager does. Chromium gets the files' paths, and the page receives `File` objects. */
import type { Page } from '@playwright/test';

/** Drops the files at `paths` on the drop zone that shows the text `zone`. */
export async function drop(window: Page, zone: string, ...paths: string[]): Promise<void> {
  // Aim at the zone's visible text. Another element has the zone's accessible label, but that element is too small to hit. It exists only
  // for keyboard users.
  const target = window.locator('p').filter({ hasText: zone }).first();
  await target.scrollIntoViewIfNeeded();
  const box = await target.boundingBox();
  if (box === null) throw new Error(`${zone} is not on the screen`);
  const session = await window.context().newCDPSession(window);
  try {
    for (const type of ['dragEnter', 'dragOver', 'drop'] as const)
      await session.send('Input.dispatchDragEvent', {
        type,
        x: box.x + box.width / 2,
        y: box.y + box.height / 2,
        data: { items: [], files: paths, dragOperationsMask: 1 },
      });
  } finally {
    await session.detach();
  }
}
