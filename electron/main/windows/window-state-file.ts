/**
 * Saves the main window's position, and the app screen that it shows, for the next start. This is only a convenience, so read and write
 * errors are ignored. This file imports only Node's built-in modules, because it runs before the window opens and must load quickly.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** The window fits half of a Full HD screen, with its borders. */
export const smallestWindow = { width: 940, height: 560 } as const;

/** The window's outer position and size when it is not maximized, in device-independent pixels. */
export interface WindowBounds {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
  readonly maximized: boolean;
}

const fileIn = (userData: string): string => join(userData, 'window.json');

/** Returns the window's last saved position, or undefined if that position is missing or invalid. */
export function readSavedBounds(userData: string): WindowBounds | undefined {
  const saved = jsonIn<{ main?: Partial<WindowBounds> }>(fileIn(userData))?.main;
  const { x, y, width, height, maximized } = saved ?? {};
  if (![x, y, width, height].every(Number.isSafeInteger) || typeof maximized !== 'boolean') return undefined;
  const bounds = { x, y, width, height, maximized } as WindowBounds;
  return bounds.width >= smallestWindow.width && bounds.height >= smallestWindow.height ? bounds : undefined;
}

/** Returns the screen that the window last showed, as the fragment of its address. The text is empty for Home. */
export function readSavedScreen(userData: string): string {
  const screen = jsonIn<{ screen?: unknown }>(fileIn(userData))?.screen;
  return typeof screen === 'string' ? screenIn(screen) : '';
}

/**
 * Returns only the screen's name from a page address.
 * The rest of the address names the user's items, which do not belong in an unencrypted file.
 */
function screenIn(address: string): string {
  return /#\/[a-z-]{1,40}/.exec(address)?.[0] ?? '';
}

export function saveWindowState(userData: string, bounds: WindowBounds, address: string): void {
  try {
    writeFileSync(fileIn(userData), JSON.stringify({ main: bounds, screen: screenIn(address) }), { mode: 0o600 });
  } catch {
    // The window will open at the last position that was saved.
  }
}

/** Reads the theme directly from the installation file. The app validates that file later. */
export function chosenTheme(userData: string): 'light' | 'dark' | 'system' {
  const theme = jsonIn<{ state?: { settings?: { theme?: unknown } } }>(join(userData, 'installation.json'))?.state?.settings?.theme;
  return theme === 'light' || theme === 'dark' ? theme : 'system';
}

function jsonIn<Content>(path: string): Content | null | undefined {
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as Content;
  } catch {
    return undefined; // the defaults apply
  }
}
