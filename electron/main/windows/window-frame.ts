/**
 * Defines the options for all windows, and opens the main window.
 * The main window opens before the rest of the app's code loads, so this file must import as little as possible.
 */
import { BrowserWindow, nativeTheme, screen } from 'electron';
import { iconFile, preloadScript } from '../folders.ts';
import { pageUrl } from './app-protocol.ts';
import { chosenTheme, readSavedBounds, readSavedScreen, smallestWindow, type WindowBounds } from './window-state-file.ts';

/**
 * These colours must match `--canvas` in renderer/app/tokens.css. They are repeated here because a window needs its background colour
 * before its styles load.
 */
const backgrounds = { light: '#f9fafb', dark: '#111618' } as const;

/** The security settings of every window. */
export const webPreferences = {
  contextIsolation: true,
  sandbox: true,
  nodeIntegration: false,
  nodeIntegrationInWorker: false,
  nodeIntegrationInSubFrames: false,
  webSecurity: true,
  allowRunningInsecureContent: false,
  experimentalFeatures: false,
  webviewTag: false,
  navigateOnDragDrop: false,
  safeDialogs: true,
  spellcheck: false,
} as const;

/** Returns the colour that a window shows before its first paint. */
export function backgroundColor(): string {
  return nativeTheme.shouldUseDarkColors ? backgrounds.dark : backgrounds.light;
}

/** Only Linux needs an icon for the window. Other systems use the icon of the executable. */
export const windowIcon = process.platform === 'linux' ? { icon: iconFile('window') } : {};

/** The main window while its page loads. */
export interface WindowFrame {
  readonly window: BrowserWindow;
  /** Resolves at the page's first paint. */
  readonly painted: Promise<void>;
}

/**
 * Opens the main window at its last position, on the app screen that it last showed.
 * The window is shown at once, because Chromium delays painting in a hidden window.
 */
export function openFrame(userData: string): WindowFrame {
  nativeTheme.themeSource = chosenTheme(userData);
  const bounds = readSavedBounds(userData);
  const { workAreaSize } = screen.getPrimaryDisplay();
  const window = new BrowserWindow({
    width: Math.min(1280, workAreaSize.width),
    height: Math.min(820, workAreaSize.height),
    ...(bounds !== undefined && isOnScreen(bounds) ? { x: bounds.x, y: bounds.y, width: bounds.width, height: bounds.height } : {}),
    minWidth: smallestWindow.width,
    minHeight: smallestWindow.height,
    title: 'Vouchsafe',
    ...windowIcon,
    backgroundColor: backgroundColor(),
    autoHideMenuBar: process.platform !== 'darwin',
    webPreferences: { ...webPreferences, preload: preloadScript('main') },
  });
  if (bounds?.maximized) window.maximize();
  const painted = new Promise<void>((resolve) => window.once('ready-to-show', () => resolve()));
  void window.loadURL(pageUrl('index') + readSavedScreen(userData));
  return { window, painted };
}

/** Whether the middle of the window's title bar is on a screen. */
function isOnScreen({ x, y, width }: WindowBounds): boolean {
  const middle = x + width / 2;
  return screen
    .getAllDisplays()
    .some(
      ({ workArea }) =>
        middle >= workArea.x && middle < workArea.x + workArea.width && y >= workArea.y - 1 && y < workArea.y + workArea.height,
    );
}
