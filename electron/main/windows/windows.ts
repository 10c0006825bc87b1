/** Manages the single main window: saves its position and screen, sends events to its page, and reloads the page after a crash. */
import { type BrowserWindow, dialog, nativeTheme } from 'electron';
import { type LocalizedText, say } from '../../../core/base/sentence.ts';
import { type EventName, type EventOf, events } from '../../ipc-contract.ts';
import { addContextMenu, textEntries } from './context-menu.ts';
import { backgroundColor, openFrame, type WindowFrame } from './window-frame.ts';
import { saveWindowState, smallestWindow } from './window-state-file.ts';

/** After this many page crashes within {@link pageCrashWindowMs}, the app shows a warning before it reloads the page. */
const pageCrashesMax = 3;
const pageCrashWindowMs = 60_000;

export class MainWindow {
  readonly #userData: string;
  /** Translates into the user's language. */
  readonly #translate: (message: LocalizedText) => string;
  /** The window that main.ts opened at startup. The first call of `show` uses it instead of opening a new window. */
  #frame: WindowFrame | null;
  #window: BrowserWindow | undefined;
  /** Events that wait until the page has registered its listeners. One example is the event for a link that started the app. */
  #early: [EventName, unknown][] = [];
  #isPageThere = false;
  #pageEndsAtMs: number[] = [];

  constructor(frame: WindowFrame, userData: string, translate: (message: LocalizedText) => string) {
    this.#frame = frame;
    this.#userData = userData;
    this.#translate = translate;
  }

  /** Undefined while the window is closed. */
  get window(): BrowserWindow | undefined {
    return this.#window;
  }

  get isFocused(): boolean {
    return this.#window?.isFocused() ?? false;
  }

  /** Opens the window, or brings the open one to the front. */
  show(): void {
    if (this.#window !== undefined) {
      if (this.#window.isMinimized()) this.#window.restore();
      this.#window.show();
      this.#window.focus();
      return;
    }
    this.#window = this.#create();
  }

  /** Shows the window, and then sends an event to its page. */
  showWith<Name extends EventName>(name: Name, value: EventOf<Name>): void {
    this.show();
    this.notify(name, value);
  }

  notify<Name extends EventName>(name: Name, value: EventOf<Name>): void {
    const checked = events[name].parse(value);
    if (this.#isPageThere) this.#window?.webContents.send('event', name, checked);
    else if (['app.show', 'app.invited', 'app.help', 'app.verifyEvidence'].includes(name)) this.#early = [[name, checked]];
  }

  /** Sends the queued events. Call this method when the page makes its first IPC call, because the page is listening by then. */
  pageIsThere(): void {
    if (this.#isPageThere) return;
    this.#isPageThere = true;
    for (const [name, value] of this.#early) this.#window?.webContents.send('event', name, value);
    this.#early = [];
  }

  /** Reloads the current screen after the page's process has crashed. No saved data is lost, because the page itself stores no data. */
  async #loadAgain(window: BrowserWindow): Promise<void> {
    this.#isPageThere = false;
    const nowMs = Date.now();
    this.#pageEndsAtMs = [...this.#pageEndsAtMs.filter((atMs) => nowMs - atMs < pageCrashWindowMs), nowMs];
    if (this.#pageEndsAtMs.length >= pageCrashesMax) {
      await dialog.showMessageBox(window, {
        type: 'warning',
        title: 'Vouchsafe',
        message: this.#translate(say`The window crashed several times in a row.`),
        detail: this.#translate(
          say`Your saved data is unchanged, and running work continues. Load the window again. If it keeps failing, restart Vouchsafe and save the diagnostics in Settings.`,
        ),
        buttons: [this.#translate(say`Load again`)],
      });
    }
    // Electron crashes if a page is loaded inside the handler of `render-process-gone`.
    setImmediate(() => {
      if (!window.isDestroyed()) window.webContents.reload();
    });
  }

  #create(): BrowserWindow {
    const { window } = this.#frame ?? openFrame(this.#userData);
    this.#frame = null;
    addContextMenu(window, textEntries, this.#translate);
    window.on('close', () => {
      const { x, y, width, height } = window.getNormalBounds();
      const bounds = {
        x,
        y,
        width: Math.max(width, smallestWindow.width),
        height: Math.max(height, smallestWindow.height),
        maximized: window.isMaximized(),
      };
      saveWindowState(this.#userData, bounds, window.webContents.getURL());
    });
    window.on('closed', () => {
      this.#window = undefined;
      this.#isPageThere = false;
    });
    window.webContents.on('did-start-navigation', ({ isMainFrame, isSameDocument }) => {
      // Switching screens does not reload the page, so the page keeps its event listeners.
      if (isMainFrame && !isSameDocument) this.#isPageThere = false;
    });
    window.webContents.on('render-process-gone', () => void this.#loadAgain(window));
    nativeTheme.on('updated', recolour);
    window.on('closed', () => nativeTheme.off('updated', recolour));
    function recolour() {
      window.setBackgroundColor(backgroundColor());
    }
    return window;
  }
}
