/**
 * The part of `npm run dev` that runs inside the app. Electron loads this file through the option `--require`.
 * A packaged app ignores that option and does not contain this file.
 */
import inspector from 'node:inspector';
import path from 'node:path';
import { app, BrowserWindow, utilityProcess } from 'electron';

/**
 * The debugger port for each kind of service. The first service of a kind gets this port.
 * Each further service of that kind picks a free port and logs the port's number. The main process uses port 9229.
 */
const debuggerPorts = { vault: 9230, data: 9231, prover: 9232, operator: 9233, pkg: 9234, proxy: 9235, validator: 9236 };

const { fork } = utilityProcess;
const taken = new Set();
// Services run from source, so a restart applies an edit without a build.
utilityProcess.fork = (bundle, args, options) => {
  const kind = path.basename(bundle, '.js');
  const program = path.join(import.meta.dirname, '../../electron/processes', `${kind}.ts`);
  if (inspector.url() === undefined) return fork(program, args, options);
  const port = debuggerPorts[kind];
  const own = port === undefined || taken.has(port) ? 0 : port;
  const service = fork(program, args, { ...options, execArgv: [`--inspect=127.0.0.1:${own}`] });
  taken.add(own);
  service.once('exit', () => taken.delete(own));
  return service;
};

process.on('message', async ({ main, pages, services }) => {
  if (main) return app.quit();
  if (pages) for (const window of BrowserWindow.getAllWindows()) window.webContents.reload();
  if (services.length === 0) return;
  const { running } = await import('../../build/main/main.js');
  const { calls } = await running;
  const { value } = await calls.perform('app.services', {}, 'dev');
  for (const { id, kind } of value) if (services.includes(kind)) await calls.perform('app.restartService', { id }, 'dev');
});
