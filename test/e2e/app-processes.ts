/** Finds and kills the app's processes. */

import type { ElectronApplication } from '@playwright/test';
import type { ServiceKind, ServiceView } from '../../electron/views.ts';
import type { RunningApp } from './app.ts';
import { ask, until } from './bridge.ts';
import { inMain } from './in-main.ts';

/** Returns the ids of a service's processes. `service` is either a kind of service or the id of one service. */
export async function pidsOf(app: ElectronApplication, service: ServiceKind | string): Promise<number[]> {
  // The app's supervisor starts each service as a named utility process, and Electron reports that name.
  return (await processes(app)).filter(({ name }) => name.startsWith(`vouchsafe-${service}`)).map(({ pid }) => pid);
}

/** Lists the app's processes. */
async function processes(app: ElectronApplication): Promise<{ readonly pid: number; readonly name: string }[]> {
  return inMain(() => app.evaluate(({ app: electronApp }) => electronApp.getAppMetrics().map(({ pid, name = '' }) => ({ pid, name }))));
}

/** Kills every process of a service, as the system does when memory runs out. */
export async function killService(app: ElectronApplication, service: ServiceKind | string): Promise<void> {
  const pids = await pidsOf(app, service);
  if (pids.length === 0) throw new Error(`no process of ${service} runs`);
  for (const pid of pids) process.kill(pid, 'SIGKILL');
}

/** Kills a service after each restart, until the app's supervisor stops restarting it. Returns the number of kills. */
export async function killAtEachStart({ app, window }: RunningApp, id: string): Promise<number> {
  const killed = new Set<number>();
  await until(
    `the supervisor to stop restarting ${id}`,
    async () => {
      for (const pid of await pidsOf(app, id)) {
        if (killed.has(pid)) continue;
        killed.add(pid);
        try {
          process.kill(pid, 'SIGKILL');
        } catch {
          killed.delete(pid); // the process has already exited
        }
      }
      return (await ask(window, 'app.services', {})).find((service) => service.id === id)?.state;
    },
    (state) => state === 'failing',
  );
  return killed.size;
}

/**
 * Kills the main window's renderer and waits for the reload.
 * Playwright cannot drive the page afterwards, so a test must inspect the page through the main process.
 */
export async function killPage(app: ElectronApplication): Promise<void> {
  const pid = await app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.webContents.getOSProcessId() ?? 0);
  const back = app.evaluate(
    ({ BrowserWindow }) =>
      new Promise<void>((resolve) => BrowserWindow.getAllWindows()[0]?.webContents.once('did-finish-load', () => resolve())),
  );
  process.kill(pid, 'SIGKILL');
  await back;
}

/** Kills all of the app's processes. */
export async function killApp({ app }: RunningApp): Promise<void> {
  const pids = (await processes(app)).map(({ pid }) => pid);
  const gone = new Promise((resolve) => app.process().once('exit', resolve));
  for (const pid of new Set([app.process().pid as number, ...pids])) {
    try {
      process.kill(pid, 'SIGKILL');
    } catch (error) {
      // The process may have exited since it was listed.
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
  }
  await gone;
}

/** Waits until all services of this kind are running, and one of them has restarted at least `restarts` times. */
export async function restarted({ window }: RunningApp, kind: ServiceKind, restarts = 1): Promise<ServiceView[]> {
  return until(
    `the restart of ${kind}`,
    () => ask(window, 'app.services', {}),
    (services) => {
      const some = services.filter((service) => service.kind === kind);
      return some.some((service) => service.restarts >= restarts) && some.every(({ state }) => state === 'running');
    },
  );
}
