/** Finds and kills the app's processes. */

import type { ElectronApplication } from '@playwright/test';
import type { ServiceKind, ServiceView } from '../../../electron/views.ts';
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

/** Kills a service now and at each start, and waits until it counts as failing. Returns a function that ends the killing. */
export async function killAtEachStart({ app, window }: RunningApp, id: string): Promise<() => Promise<void>> {
  const killing = await app.evaluateHandle(({ utilityProcess }, name) => {
    const { fork } = utilityProcess;
    const state = { isOn: true };
    utilityProcess.fork = (program, args, options) => {
      const child = fork.call(utilityProcess, program, args, options);
      if (state.isOn && options?.serviceName === name) child.once('spawn', () => process.kill(child.pid as number, 'SIGKILL'));
      return child;
    };
    return state;
  }, `vouchsafe-${id}`);
  await killService(app, id);
  await until(
    `${id} to count as failing`,
    () => ask(window, 'app.services', {}),
    (services) => services.some((service) => service.id === id && service.state === 'failing'),
  );
  return () =>
    killing.evaluate((state) => {
      state.isOn = false;
    });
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
