/** Handles quitting. If the user only closes the window, the services keep running. If the user quits, the app stops the services first. */
import { app, dialog } from 'electron';
import { type LocalizedText, say } from '../../../core/base/sentence.ts';
import type { Services } from '../services/supervisor.ts';

/** The app exits after this time even if a service has not stopped. */
const quitMsMax = 15_000;

type Translate = (message: LocalizedText) => string;

/**
 * Quits at the user's request. If there are `consequences`, shows them and asks for confirmation first.
 * On a signal or a system shutdown, the app quits without this question.
 */
export async function quitIfConfirmed(consequences: readonly LocalizedText[], translate: Translate): Promise<void> {
  if (consequences.length === 0) return app.quit();
  const { response } = await dialog.showMessageBox({
    type: 'question',
    title: 'Vouchsafe',
    message: translate(say`Quit Vouchsafe?`),
    detail: consequences.map(translate).join('\n'),
    buttons: [translate(say`Quit`), translate(say`Keep running`)],
    defaultId: 1,
    cancelId: 1,
  });
  if (response === 0) app.quit();
}

/** Stops the services before the app exits. */
export function endWithServices(services: Services): void {
  let isEnding = false;
  app.on('before-quit', (event) => {
    if (isEnding) return;
    isEnding = true;
    event.preventDefault();
    const force = setTimeout(() => app.exit(0), quitMsMax);
    void services
      .stopKinds(['vault', 'delegate', 'operator', 'data', 'prover', 'scheduler'])
      .then(() => services.stopKinds(['proxy', 'pkg']))
      .then(() => services.stopKinds(['validator', 'front', 'manager']))
      .finally(() => {
        clearTimeout(force);
        app.quit();
      });
  });
  // As long as a service is running, the app keeps running without a window. Networks and proofs can then continue. The user can reopen the
  // window from the tray icon or by launching the app again.
  app.on('window-all-closed', () => {
    if (process.platform !== 'darwin' && !services.views().some(({ state }) => state === 'running')) app.quit();
  });
}
