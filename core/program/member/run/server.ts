/**
 * The server behind `vouchsafe run`, which keeps a member's program and its background work running.
 * The member's keys and data are in an encrypted folder, the home, which only one process can have open.
 * This server keeps the home open, so other commands send their calls to it over a local socket.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import type { Socket } from 'node:net';
import { isAppError, isCancelled } from '../../../base/app-error.ts';
import { english, type Sentence } from '../../../base/sentence.ts';
import type { DocumentLock } from '../../../crypto/sealed-document.ts';
import { listenInHome } from '../../../platform/home/home-socket.ts';
import { HomeStore } from '../../../platform/home/home-store.ts';
import { openChannel } from '../../../platform/home/sealed-channel.ts';
import { type CallContext, commandOptions, faultText } from '../../../platform/hosting/link.ts';
import { onSlowService } from '../../../platform/http/connection/slow-services.ts';
import { migrationTask } from '../../../platform/member/work/conversion-task.ts';
import type { Call, MemberContext } from '../../../platform/member/work/member-context.ts';
import type { OperationName } from '../../../platform/operations/table.ts';
import { watchWaits } from '../../../platform/system/waits.ts';
import { warnOfAuthority } from '../../handlers/network.ts';
import { ensureCurrentFormat } from '../../home/current-format.ts';
import { operations } from '../../operations/table.ts';
import { prepareForCommand } from '../program.ts';
import { ReopeningProgram } from '../reopening-program.ts';
import { type Log, loggingHost } from './log.ts';
import { linkOver, type Reply, sentError, type Warning } from './messages.ts';

type Warn = (warning: Warning) => void;

/** The command that has started the current work. */
interface Caller {
  /** Undefined once the call has ended. */
  notify: ((event: 'warning' | 'wait', warning: Warning) => void) | undefined;
}

/** A call without progress for this long may be queued behind background work. */
const QUEUED_AFTER_MS = 2000;

/**
 * Starts the program and its socket. `lock` says how to decrypt the home. `onFailure` is called if the program cannot continue.
 * The caller must then call `stop`.
 * @throws AppError `RUN_SOCKET_FAILED`, and the errors of {@link HomeStore.open}
 */
export async function runMember(
  { home, lock }: { readonly home: string; readonly lock: DocumentLock },
  log: Log,
  onFailure: (error: unknown) => void,
): Promise<{ readonly address: string; readonly call: Call; stop(): Promise<void> }> {
  /**
   * Tracks which command started the current work, so warnings reach that command.
   * If the work outlives the call, its warnings go to the log instead.
   */
  const callers = new AsyncLocalStorage<Caller>();
  const logWarning: Warn = (warning) =>
    log('warning', { text: typeof warning === 'string' ? warning : `${warning.code} ${warning.text.what}` });
  const notifyOrLog = (event: 'warning' | 'wait', warning: Warning) => {
    const notify = callers.getStore()?.notify;
    if (notify === undefined) logWarning(warning);
    else notify(event, warning);
  };
  const warn: Warn = (warning) => notifyOrLog('warning', warning);
  const host = loggingHost(log, warn);
  const warnings: MemberContext['warnings'] = new Map();
  const onFaultyAuthority = (company: string, warning: Sentence) => {
    warnOfAuthority(warnings, host)(company, warning);
    warn(english(warning));
  };
  onSlowService((notice) => notifyOrLog('wait', english(notice)));

  // The program is closed and reopened when the network's configuration changes.
  // The home's store stays open meanwhile, so no other process can take the home in between.
  const store = await HomeStore.open(home, lock);
  const config = { home, lock, store, onUnreadable: warn, onFaultyAuthority, ...migrationTask(home, host) };
  const holder = new ReopeningProgram(config, host, warnings, onFailure);
  const onFault = (error: unknown) => logWarning(faultText(error));

  const serve = async (socket: Socket) => {
    const channel = await openChannel(socket, 'server', store.accessForChild().key);
    if (channel === 'stranger' || channel === 'other-version') log('connection-refused', {});
    if (typeof channel === 'string') return;
    const replying = (method: Method) => async (value: never, context: CallContext) => {
      const caller: Caller = {
        notify: (event, warning) => link.notify(event, typeof warning === 'string' ? warning : sentError(warning)),
      };
      const onWait = (notice: string) => link.notify('wait', notice);
      const isOwnWork = () => callers.getStore() === caller;
      const reply = await callers.run(caller, () => replyOf(() => runWatched(method, value, context, onWait, isOwnWork), onFault));
      caller.notify = undefined;
      return reply;
    };
    const methods = Object.entries(socketMethods(holder, store, warn, log));
    const link = linkOver(channel, Object.fromEntries(methods.map(([name, method]) => [name, replying(method)])), logWarning);
  };

  const listen = async () => {
    // Commands read documents through the socket, so it opens only after the migration.
    await ensureCurrentFormat(store, config);
    return listenInHome(home, (connected) => void serve(connected).catch(onFault));
  };
  const socket = await listen().catch(async (error: unknown) => {
    await store.close();
    throw error;
  });
  await holder.open();
  const call: Call = (...values) => holder.use((program) => program.call(...values));
  return { address: socket.address, call, stop: () => holder.stop(socket.close).finally(() => store.close()) };
}

type Method = (value: never, context: CallContext) => Promise<unknown>;

/** Runs a command's call, and reports its long waits. While the call may be queued, the waits of other work count too. */
async function runWatched(
  method: Method,
  value: never,
  context: CallContext,
  onWait: (notice: string) => void,
  isOwnWork: () => boolean,
): Promise<unknown> {
  let progressAtMs = performance.now();
  const onProgress: CallContext['onProgress'] = (progress) => {
    progressAtMs = performance.now();
    context.onProgress(progress);
  };
  const mayBeQueued = () => performance.now() - progressAtMs > QUEUED_AFTER_MS;
  using _watcher = watchWaits(onWait, () => isOwnWork() || mayBeQueued());
  return await method(value, { ...context, onProgress });
}

/** Returns the methods that a command can call over the socket. */
function socketMethods(holder: ReopeningProgram, store: HomeStore, warn: Warn, log: Log): Record<string, Method> {
  return {
    async prepare() {
      await holder.renew(warn);
      await holder.use(({ member }) => prepareForCommand(member));
    },
    async call({ name, request }: { name: OperationName; request: never }, context) {
      if (operations[name].kind === 'action') log('command', { operation: name });
      return holder.use(({ call }) => call(name, request, { ...context, ...commandOptions }));
    },
    write: ({ name, value }: { name: string; value: unknown }) => store.write(name, value),
    remove: (name: string) => store.remove(name),
    restore: (inBackground: unknown, { signal, onProgress }) => holder.restore({ inBackground: inBackground === true, signal, onProgress }),
  };
}

async function replyOf(step: () => Promise<unknown>, onFault: (error: unknown) => void): Promise<Reply> {
  try {
    return { value: await step() };
  } catch (error) {
    if (!isAppError(error) && !isCancelled(error)) onFault(error);
    return { error: sentError(error) };
  }
}
