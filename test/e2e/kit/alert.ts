/** Reads the window's error panel. */
import type { Page } from '@playwright/test';
import { expect } from 'vitest';

/**
 * Waits for the error panel with this error code, and returns its text. Asserts that the panel shows a cause, a consequence and a
 * remedy. The panel must not show debugging output.
 */
export async function alertOf(window: Page, code: string, msMax = 60_000): Promise<string> {
  const panel = window.getByRole('alert').filter({ hasText: code }).first();
  await panel.waitFor({ timeout: msMax });
  const sentences = await panel.locator('p').allTextContents();
  expect(sentences, `the panel for ${code} must show three sentences and the error code`).toHaveLength(4);
  for (const sentence of sentences) expect(sentence.trim().length, sentence).toBeGreaterThan(3);
  const text = sentences.slice(0, 3).join(' ');
  expect(text).not.toMatch(/\bundefined\b|\bnull\b|\[object|Error:|\bat .*:\d+:\d+|ZodError|stack/);
  return text;
}
