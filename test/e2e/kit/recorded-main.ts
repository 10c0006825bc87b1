/**
 * The main process for recorded screens. It opens the app's real windows, with their preload scripts and content security policy,
 * but has no services and no keys. It forwards the main window's calls to the test (recorded.ts), as lines of JSON on a local port.
 */
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { app, ipcMain, session } from 'electron';
import type { SecretPurpose } from '../../../electron/ipc-contract.ts';
import { rendererFolder } from '../../../electron/main/folders.ts';
import { declareAppScheme, serveApp } from '../../../electron/main/windows/app-protocol.ts';
import { applyContentRules, applySessionRules } from '../../../electron/main/windows/content-rules.ts';
import type { SecretWindow } from '../../../electron/main/windows/secret-window.ts';
import { openFrame } from '../../../electron/main/windows/window-frame.ts';

/** `page` is the query of the caller's address, which differs for each load of the page. */
export interface ForwardedCall {
  readonly id: number;
  readonly page: string;
  readonly channel: string;
  readonly request: unknown;
}

/** Opens the secret window, which refuses every input with `problem`. */
export type OpenSecret = (purpose: SecretPurpose, language: 'en' | 'de', problem: string | null) => Promise<void>;

const test = connect(Number(process.env.VOUCHSAFE_E2E_RESPONDER), '127.0.0.1').setNoDelay();
// Several test files share this process, so it ends with the process that runs them.
test.on('close', () => app.exit());

const waiting = new Map<number, (response: unknown) => void>();
let callCount = 0;
createInterface(test)
  .on('error', () => app.exit())
  .on('line', (line) => {
    const { id, response } = JSON.parse(line);
    waiting.get(id)?.(response);
    waiting.delete(id);
  });
ipcMain.handle('call', ({ senderFrame }, channel: string, request: unknown) => {
  const call: ForwardedCall = { id: callCount++, page: URL.parse(senderFrame?.url ?? '')?.search ?? '', channel, request };
  test.write(`${JSON.stringify(call)}\n`);
  return new Promise((resolve) => waiting.set(call.id, resolve));
});

if (!app.commandLine.hasSwitch('no-sandbox')) app.enableSandbox();
declareAppScheme();
applyContentRules();
void app.whenReady().then(() => {
  applySessionRules(session.defaultSession);
  serveApp(session.defaultSession, rendererFolder);
  const { window } = openFrame(app.getPath('userData'));
  let secret: SecretWindow | undefined;
  let lastQuestion: Promise<boolean> | undefined;
  let secretLanguage: 'en' | 'de' = 'en';
  const openSecret: OpenSecret = async (purpose, language, problem) => {
    const { SecretWindow } = await import('../../../electron/main/windows/secret-window.ts');
    secretLanguage = language;
    secret ??= new SecretWindow(
      () => window,
      () => secretLanguage,
    );
    // The last window may still be closing, and only one question can be open.
    secret.dismiss();
    await lastQuestion;
    lastQuestion = secret.ask(purpose, () => problem);
  };
  Object.assign(globalThis, { openSecret });
});
