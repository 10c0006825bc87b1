/** Handles quitting, and the question before locking. If the user only closes the window, the services keep running. If the user quits, the app stops the services first. */
import { setTimeout as delay } from 'node:timers/promises';
import { app, dialog } from 'electron';
import { type LocalizedText, type Sentence, say } from '../../../core/base/sentence.ts';
import type { Services } from '../services/supervisor.ts';
import { aboutUnsafePurchases } from './quit-consequences.ts';

/** The app exits after this time even if a service has not stopped. */
const quitMsMax = 15_000;
const countMsMax = 2000;

type Translate = (message: LocalizedText) => string;

/**
 * Quits at the user's request. If there are `consequences`, shows them and asks for confirmation first.
 * On a signal or a system shutdown, the app quits without this question.
 */
export async function quitIfConfirmed(consequences: readonly LocalizedText[], translate: Translate): Promise<void> {
  if (consequences.length === 0 || (await isConfirmed(say`Quit Vouchsafe?`, say`Quit`, consequences, translate))) app.quit();
}

/** Whether to lock at the user's request. Asks first if that would stop a purchase's check or complaint. An automatic lock does not ask. */
export async function mayLock(services: Services, keepsDelegates: boolean, translate: Translate): Promise<boolean> {
  const count = await countUnsafePurchases(services, keepsDelegates ? ['vault'] : ['vault', 'delegate']);
  return count === 0 || isConfirmed(say`Lock Vouchsafe?`, say`Lock now`, [aboutUnsafePurchases(count)], translate);
}

/** Asks the running processes of these kinds. One that fails or hangs counts as none, because it must not prevent locking or quitting. */
export async function countUnsafePurchases(services: Services, kinds: readonly string[]): Promise<number> {
  const running = services.views().filter(({ kind, state }) => kinds.includes(kind) && state === 'running');
  const ask = (id: string) => Promise.race([services.call<number>(id, 'unsafePurchases', {}), delay(countMsMax, 0, { ref: false })]);
  const answers = await Promise.allSettled(running.map(({ id }) => ask(id)));
  return answers.reduce((sum, answer) => sum + (answer.status === 'fulfilled' ? answer.value : 0), 0);
}

async function isConfirmed(message: Sentence, action: Sentence, consequences: readonly LocalizedText[], translate: Translate) {
  const question = {
    type: 'question' as const,
    title: 'Vouchsafe',
    message: translate(message),
    detail: consequences.map(translate).join('\n'),
    buttons: [translate(action), translate(say`Keep running`)],
    defaultId: 1,
    cancelId: 1,
  };
  return (await dialog.showMessageBox(question)).response === 0;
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
