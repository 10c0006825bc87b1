/**
 * Code shared by a profile's two processes: the vault, which holds the profile's keys, and the delegate, which runs its feeds and
 * subscriptions. Each of them opens a home, runs the member's program on it, and handles that program's operations for the main process.
 */

import { z } from 'zod';
import type { AppError } from '../../core/base/app-error.ts';
import { english } from '../../core/base/sentence.ts';
import { localPortIn } from '../../core/network/company/own-port.ts';
import type { CallContext, Handlers } from '../../core/platform/hosting/link.ts';
import { addLocalRoute } from '../../core/platform/http/connection/local-routes.ts';
import { onSlowService } from '../../core/platform/http/connection/slow-services.ts';
import type { Workers } from '../../core/platform/member/home/world.ts';
import { migrationTask } from '../../core/platform/member/work/conversion-task.ts';
import type { MemberContext, MemberHost } from '../../core/platform/member/work/member-context.ts';
import { describeProgress } from '../../core/platform/member/work/progress.ts';
import { path } from '../../core/platform/operations/shapes.ts';
import type { OperationName } from '../../core/platform/operations/table.ts';
import { warnOfAuthority } from '../../core/program/handlers/network.ts';
import type { MemberProgram } from '../../core/program/member/program.ts';
import { inLanguage } from '../language.ts';
import type { Surroundings } from './service-process.ts';

export const homeConfig = z.strictObject({
  home: path,
  key: z.custom<Uint8Array>((key) => key instanceof Uint8Array && key.length === 32, 'must be 32 bytes'),
  artifactFolder: path,
});

/** Returns the options and callbacks that are needed to open a home and its program. */
export function prepareHosting({ home, key, artifactFolder }: z.infer<typeof homeConfig>, { main, log }: Surroundings, workers?: Workers) {
  const host: MemberHost = { notify: (event, value) => main.notify(event, value), log, translate: inLanguage };
  onSlowService((notice) => log(english(notice)));
  routeToRunningNodes(main);
  const warnings: MemberContext['warnings'] = new Map();
  const logError = ({ code, text }: AppError) => log(`${code} ${text.what}`);
  const homeConfig = {
    home,
    lock: { key },
    artifactFolder,
    world: workers,
    onFaultyAuthority: warnOfAuthority(warnings, host),
    onUnreadable: logError,
    ...migrationTask(home, host),
  };
  return { host, warnings, homeConfig, logError };
}

/**
 * Connects to the nodes that run on this computer through their local ports, because a computer often cannot reach its own public name.
 * A stopped node gets no such route, because it may have moved to another computer.
 */
function routeToRunningNodes(main: Surroundings['main']): void {
  addLocalRoute('running nodes', async (origin) => {
    const homes = await main.call<string[]>('runningNodes', {});
    const ports = await Promise.all(homes.map((home) => localPortIn(home, origin)));
    return ports.find((port) => port !== undefined);
  });
}

/** Returns the handlers of the operations `names`, and of `cancelWork`. `complete` may add fields to a request. */
export function operationHandlers(
  program: Pick<MemberProgram, 'call' | 'cancelTask'>,
  names: readonly OperationName[],
  complete: (name: OperationName, request: object) => object = (_, request) => request,
): Handlers {
  const handlerOf =
    (name: OperationName) =>
    (request: object, { signal, onProgress }: CallContext) =>
      program.call(name, complete(name, request) as never, { signal, onProgress: (progress) => onProgress(describeProgress(progress)) });
  return {
    ...Object.fromEntries(names.map((name) => [name, handlerOf(name)])),
    cancelWork: (value: unknown) => program.cancelTask(z.strictObject({ id: z.string().max(40) }).parse(value).id),
  };
}
