/**
 * The secret window is the only window that shows or asks for recovery phrases and passphrases (docs/spec/app.md).
 * Each prompt gets its own renderer process and uses an in-memory session.
 * The window is hidden from screenshots and screen recordings if the operating system supports that.
 */
import { app, BrowserWindow, session } from 'electron';
import { AppError } from '../../../core/base/app-error.ts';
import type { LocalizedText } from '../../../core/base/sentence.ts';
import { responseOf } from '../../../core/platform/hosting/link.ts';
import type { CallResponse, Language } from '../../../core/platform/operations/shapes.ts';
import { type SecretPurpose, secretContract, secretPurpose } from '../../ipc-contract.ts';
import { inLanguage } from '../../language.ts';
import { handleWindowCalls, type WindowCalls } from '../calls/router.ts';
import { preloadScript, rendererFolder } from '../folders.ts';
import { pageUrl, serveApp } from './app-protocol.ts';
import { applySessionRules } from './content-rules.ts';
import { addContextMenu, secretEntries } from './context-menu.ts';
import { backgroundColor, webPreferences, windowIcon } from './window-frame.ts';
import { smallestWindow } from './window-state-file.ts';

/** Checks the text that the user typed. Returns an error message, or null if the text is acceptable. */
export type Acceptance = (text: string, sessionToken?: string) => Promise<LocalizedText | null> | LocalizedText | null;

interface Question {
  readonly purpose: SecretPurpose;
  readonly accept: Acceptance;
  readonly window: BrowserWindow;
  readonly settle: (accepted: boolean) => void;
}

/** Shows prompts in the secret window, one prompt at a time. */
export class SecretWindow {
  readonly #parent: () => BrowserWindow | undefined;
  readonly #language: () => Language;
  #question: Question | undefined;
  #isQuitting = false;

  constructor(parent: () => BrowserWindow | undefined, language: () => Language) {
    this.#parent = parent;
    this.#language = language;
    const calls: WindowCalls = {
      page: 'secret',
      window: () => this.#question?.window,
      perform: (channel, value) => this.#perform(channel, value),
    };
    handleWindowCalls('secret', () => calls);
    app.once('before-quit', () => {
      this.#isQuitting = true;
    });
  }

  /**
   * Opens the window. Resolves to true once the input passes `accept`, or to false if the window closes first.
   * @throws AppError `SECRET_WINDOW_BUSY`
   */
  ask(purpose: SecretPurpose, accept: Acceptance): Promise<boolean> {
    // Open no prompt while the app is quitting.
    // Quitting closes the current prompt, and a queued one would then open and keep the app alive.
    if (this.#isQuitting) return Promise.resolve(false);
    if (this.#question !== undefined) {
      this.#question.window.focus();
      return Promise.reject(
        new AppError('SECRET_WINDOW_BUSY', {
          what: 'Another window is already asking for a recovery phrase or passphrase.',
          consequence: 'This step did not start.',
          remedy: 'Answer or close the open window, then try again.',
        }),
      );
    }
    return new Promise((resolve) => {
      const parent = this.#parent();
      const window = new BrowserWindow({
        width: 560,
        height: heightFor(purpose.kind),
        minWidth: 480,
        minHeight: 360,
        show: false,
        title: 'Vouchsafe',
        ...windowIcon,
        ...(parent === undefined ? {} : { parent, modal: true }),
        minimizable: false,
        maximizable: false,
        fullscreenable: false,
        autoHideMenuBar: true,
        backgroundColor: backgroundColor(),
        webPreferences: { ...webPreferences, devTools: false, session: secretSession(), preload: preloadScript('secret') },
      });
      window.setMenu(null);
      addContextMenu(window, secretEntries, (message) => inLanguage(message, this.#language()));
      window.setContentProtection(true);
      window.once('ready-to-show', () => window.show());
      let accepted = false;
      const settle = (outcome: boolean) => {
        accepted = outcome;
        window.destroy();
      };
      // Cancel the prompt if the renderer process dies, because the user can then type nothing.
      window.webContents.on('render-process-gone', () => settle(false));
      window.on('closed', () => {
        this.#question = undefined;
        resolve(accepted);
      });
      this.#question = { purpose: secretPurpose.parse(purpose), accept, window, settle };
      void window.loadURL(pageUrl('secret'));
    });
  }

  /** Cancels the current prompt, if there is one. */
  dismiss(): void {
    this.#question?.settle(false);
  }

  #perform(channel: unknown, value: unknown): Promise<CallResponse<unknown>> {
    return responseOf(async () => {
      const question = this.#question;
      if (question === undefined) throw new TypeError('no question is open');
      if (channel === 'secret.purpose') return { purpose: question.purpose, language: this.#language() };
      if (channel !== 'secret.give') throw new TypeError('no such channel');
      const { text, sessionToken } = secretContract['secret.give'].request.parse(value);
      const problem = text === null ? null : await question.accept(text, sessionToken);
      // Close the window after a short delay, so the page still receives this response. If something else closes the window during the
      // delay, the prompt is treated as cancelled.
      if (problem === null) setTimeout(() => this.#question === question && question.settle(text !== null), 50);
      return { problem };
    });
  }
}

function heightFor(kind: SecretPurpose['kind']): number {
  if (kind === 'unlock') return 420;
  return kind.endsWith('phrase') && !kind.endsWith('passphrase') ? smallestWindow.height : 500;
}

let cachedSession: Electron.Session | undefined;
function secretSession(): Electron.Session {
  if (cachedSession === undefined) {
    cachedSession = session.fromPartition('secret');
    applySessionRules(cachedSession);
    serveApp(cachedSession, rendererFolder);
  }
  return cachedSession;
}
