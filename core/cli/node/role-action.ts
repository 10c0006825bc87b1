/**
 * Implements the internal command `vouchsafe node role`. A node, which is a company's server, runs each of its parts (*roles*), such as the
 * validators or the storage, in a separate process with this command. The role gets its keys over IPC from the *manager*, the parent
 * process `vouchsafe node up`, or from systemd on standard input.
 */
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { tryParseJson } from '../../base/json.ts';
import { Link } from '../../platform/hosting/link.ts';
import type { Stoppable } from '../../platform/scheduler/supervised-service.ts';
import { keepHeapSmall } from '../../platform/system/small-heap.ts';
import { launchSchema, type RoleLaunch } from '../../program/node-runtime/roles/context.ts';
import { startRole } from '../../program/node-runtime/roles/role.ts';
import { argumentInvalid } from '../input/arguments.ts';
import { printEvent, printLog, warn } from '../output/output.ts';
import { exitIfStartLingers, runUntilStopped, stopSignals } from '../stop-signals.ts';

export async function runRole(role: string): Promise<void> {
  printLog();
  // A small heap saves about 40 MB in the roles that mostly wait.
  // Validators are exempt, because executing blocks would take up to a third longer.
  if (role !== 'validators') keepHeapSmall();
  if (process.send !== undefined) return runForManager(role);
  const launch = parseLaunch(role, process.stdin.isTTY ? undefined : tryParseJson(await text(process.stdin)));
  await runUntilStopped(() => startRole(launch, ({ event, data }) => printEvent(event, data ?? {})));
}

async function runForManager(role: string): Promise<void> {
  let starting: Promise<Stoppable> | undefined;
  const start = async (value: unknown) => {
    starting ??= startRole(parseLaunch(role, value), (event) => link.notify('log', event));
    await starting;
    return null;
  };
  // A send fails only if the manager is gone, and the role then stops.
  const postMessage = (message: unknown) => process.send?.(message, () => undefined);
  const link: Link = new Link({ postMessage, on: (event, listener) => process.on(event, listener) }, { start }, warn);
  link.notify('listening', null);
  // Ignore stop signals. Ctrl-C reaches the manager too, which stops the roles in order by closing their IPC channels.
  for (const signal of stopSignals) process.on(signal, () => undefined);
  if (process.connected) await once(process, 'disconnect');
  // Ignore a failed start here, because the manager has already received its error.
  const [outcome] = await exitIfStartLingers(Promise.allSettled([starting]), Promise.resolve());
  if (outcome.status === 'fulfilled') await outcome.value?.stop();
}

function parseLaunch(role: string, value: unknown): RoleLaunch {
  const launch = launchSchema.safeParse(value).data;
  if (launch?.role !== role) throw argumentInvalid('this command lacks the keys of its role; start a node with `vouchsafe node up`');
  return launch;
}
