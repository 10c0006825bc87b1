/**
 * Reports which background tasks of a company's node are blocked by an error. A node runs one manager process, and one process for each
 * role, such as validators or storage. Each process serves its list on a local socket, because a status file would remain after a crash,
 * and could not be written on a full disk.
 */
import { join } from 'node:path';
import { fallBackTo } from '../../base/app-error.ts';
import { tryParseJson } from '../../base/json.ts';
import { connectToHome, listenInHome } from '../../platform/home/home-socket.ts';
import type { ServiceLog } from '../../platform/http/server/http-service.ts';
import { type BlockedTask, blockedTask } from '../../platform/operations/blocked-task.ts';
import type { ServiceScheduler } from '../../platform/scheduler/service-scheduler.ts';
import { type Stoppable, superviseService } from '../../platform/scheduler/supervised-service.ts';
import { setResponseTimeout } from '../../platform/system/timeout.ts';
import { homesOf, type RoleName, readNode, roleNames } from './node-folder.ts';

const RESPONSE_MS = 5000;
const RESPONSE_LENGTH_MAX = 1 << 20;

/**
 * Serves this process's blocked tasks on a socket in `folder`.
 * The manager uses the node's folder, and every other process uses the first of its homes.
 */
export function serveBlockedTasks(folder: string, scheduler: ServiceScheduler, log: ServiceLog): Promise<Stoppable> {
  const start = async () => {
    const { close } = await listenInHome(folder, (socket) => socket.resume().end(JSON.stringify(scheduler.blockedTasks())));
    return { stop: close };
  };
  return superviseService({ name: 'status', log, world: scheduler.world, start });
}

/**
 * Asks each process of the node for its blocked tasks. `tasks` is null if a process does not respond.
 * Needs no passphrase and takes no lock.
 * @throws AppError `NODE_*`
 */
export async function blockedTasksOf(home: string): Promise<{ process: 'manager' | RoleName; tasks: BlockedTask[] | null }[]> {
  const settings = await readNode(home);
  return Promise.all(
    (['manager', ...roleNames] as const).map(async (process) => {
      const name = process === 'manager' ? '' : (homesOf(process, home, settings)[0] as string);
      return { process, tasks: await blockedTasksAt(join(home, name)) };
    }),
  );
}

async function blockedTasksAt(folder: string): Promise<BlockedTask[] | null> {
  const socket = await connectToHome(folder).catch(fallBackTo(null, 'RUN_SOCKET_FAILED'));
  if (socket === null || socket.destroyed) return null;
  const timer = setResponseTimeout(() => socket.destroy(), RESPONSE_MS);
  let text = '';
  socket.setEncoding('utf8').on('data', (piece) => {
    text += piece;
    if (text.length > RESPONSE_LENGTH_MAX) socket.destroy();
  });
  await new Promise((resolve) => socket.once('close', resolve));
  clearTimeout(timer);
  return blockedTask.array().safeParse(tryParseJson(text)).data ?? null;
}
