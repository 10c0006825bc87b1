/**
 * Routes each call from the app's window to its handler, which runs in the main process or in a service process.
 * The request and the response are validated against ipc-contract.ts.
 * A window refers to a file by a token, which this module replaces with the file's path. Slow calls run as tasks that show their progress.
 * A user's profile can have two service processes, each with its own data folder, called its home. The vault holds the profile's keys.
 * The delegate collects, sells and buys machine readings in the background.
 */

import { AppError } from '../../../core/base/app-error.ts';
import { type Sentence, say } from '../../../core/base/sentence.ts';
import { plainFileName } from '../../../core/base/visible-text.ts';
import { isNamedAsData } from '../../../core/dataset/import/formats/file-names.ts';
import { invitationFileName } from '../../../core/features/fleets/rules/joining-file.ts';
import { receivedName } from '../../../core/features/listings/operations/listings.ts';
import { type CallContext, responseOf } from '../../../core/platform/hosting/link.ts';
import { RateLimiter } from '../../../core/platform/http/server/rate-limiter.ts';
import { type AboutView, type CallResponse, subjectLengthMax } from '../../../core/platform/operations/shapes.ts';
import { systemClock } from '../../../core/platform/system/system-clock.ts';
import { sideOfStep, type TradeStep } from '../../../core/trade/operations/offers.ts';
import { type ChannelName, contract, type RequestOf, type ResponseOf } from '../../ipc-contract.ts';
import type { FileView } from '../../views.ts';
import type { Tasks } from '../services/tasks.ts';
import { exportName } from './export-name.ts';

/** A handler whose response is empty returns nothing. */
type Returned<Response> = [Response] extends [Record<string, never>] ? Awaitable<void> : Awaitable<Response>;
type Awaitable<Value> = Value | Promise<Value>;

export type MainHandlers = Partial<{
  readonly [Name in ChannelName]: (request: RequestOf<Name>, context: CallContext) => Returned<ResponseOf<Name>>;
}>;

/** Returns the channels that the main process must handle but that have no handler in `handlers`. */
export function unhandled(handlers: MainHandlers): ChannelName[] {
  const names = Object.keys(contract) as ChannelName[];
  return names.filter((name) => contract[name].runsIn === 'main' && handlers[name] === undefined);
}

export interface RoutingPorts {
  ask(service: string, method: string, value: unknown, context: CallContext): Promise<unknown>;
  /** @throws AppError `LOCKED` */
  requireUnlocked(): void;
  /** Whether the installation has no key yet. */
  isFirstStart?(): boolean;
  /**
   * Returns the id of a service, and starts that service if needed.
   * `vault` is the process that holds the keys of the active profile. `data` is the data service that all profiles share.
   * @throws AppError `LOCKED`, `NO_PROFILE`
   */
  serviceFor(kind: 'vault' | 'data'): Promise<string>;
  /** Returns the id of a network's operator service, and starts that service if needed. @throws AppError `LOCKED`, `NETWORK_UNKNOWN` */
  operatorOf(networkId: string): Promise<string>;
  /** Passes a call to the active profile's delegate (delegate-calls.ts). @throws AppError `NO_PROFILE` */
  askDelegate(name: ChannelName, request: Record<string, unknown>, context: CallContext): Promise<unknown>;
  /**
   * Handles a call that involves both the vault and the delegate of the active profile (sale-calls.ts).
   * Returns undefined for any other call.
   */
  askBothHomes?(name: ChannelName, request: Record<string, unknown>, context: CallContext): Promise<unknown> | undefined;
  /** Lets the delegate suspend its listings of the readings that a new version of a dataset has corrected. */
  afterNewVersion?(): Promise<void>;
  /** @throws AppError `FILE_TOKEN_UNKNOWN` */
  fileOf(token: string): FileView;
  /** Returns the chosen path, or null if the user cancels. */
  askWhereToSave(suggestion: string): Promise<string | null>;
  /** Returns the chosen path, or null if the user cancels. */
  askForFolder(): Promise<string | null>;
  /** Asks for a webhook's URL in the secret window. Returns null if the user cancels. */
  askWebhookUrl?(): Promise<string | null>;
  log(line: string): void;
}

/** Size limit of a call as JSON. The largest call is an import with a thousand columns. */
const callBytesMax = 1 << 20;
/** A picture of several charts on a high-resolution screen is larger. */
const pictureBytesMax = 50 << 20;
/** Limit of concurrent calls from one window. */
const openCallsMax = 200;
const rate = { burst: 600, perSecond: 200 } as const;

/**
 * A table for finding the item that a task works on.
 * Each row has a channel prefix, the request field that holds the item's id, the kind of item, and the user's role.
 */
const taskItemRules = [
  ['offer.', 'offerId', 'offer', 'owner'],
  ['offer.', 'requestId', 'requirement', 'owner'],
  ['purchase.', 'offerId', 'offer', 'consumer'],
  ['received.', 'offerId', 'received', 'consumer'],
  ['requirement.', 'requestId', 'requirement', 'consumer'],
  ['dataset.', 'datasetId', 'dataset', 'owner'],
] as const;

/** Routes the calls of all windows except the secret window. */
export class CallRouting {
  readonly #handlers: MainHandlers;
  readonly #ports: RoutingPorts;
  readonly #tasks: Tasks;
  readonly #rate = new RateLimiter(rate, systemClock);
  readonly #open = new Map<string, number>();

  constructor(handlers: MainHandlers, ports: RoutingPorts, tasks: Tasks) {
    this.#handlers = handlers;
    this.#ports = ports;
    this.#tasks = tasks;
  }

  /** Handles one call of a window; never throws. */
  perform(window: string, channel: unknown, value: unknown): Promise<CallResponse<unknown>> {
    return responseOf(async () => {
      const name = parseChannelName(channel);
      const open = this.#open.get(window) ?? 0;
      if (open >= openCallsMax || this.#rate.take(window) > 0) throw tooMany();
      this.#open.set(window, open + 1);
      try {
        return await this.#route(name, parseRequest(name, value));
      } finally {
        const left = (this.#open.get(window) as number) - 1;
        if (left === 0) this.#open.delete(window);
        else this.#open.set(window, left);
      }
    }, this.#ports.log);
  }

  async #route(name: ChannelName, request: Record<string, unknown>): Promise<unknown> {
    const { whileLocked, atFirstStart, cancellable } = contract[name];
    if (!whileLocked && !(atFirstStart && this.#ports.isFirstStart?.())) this.#ports.requireUnlocked();
    const work = async (context: CallContext) => {
      const response = contract[name].response.safeParse(await this.#handle(name, request, context));
      if (name === 'dataset.import' && request.update !== undefined) await this.#ports.afterNewVersion?.();
      if (response.success) return response.data;
      this.#ports.log(`the answer to ${name} does not match the contract: ${response.error.issues.map(describeIssue).join('; ')}`);
      throw new TypeError(`the answer to ${name} is malformed`);
    };
    if (cancellable === undefined) return work({ signal: new AbortController().signal, onProgress: () => undefined });
    const about = findTaskItem(name, request);
    return this.#tasks.run({ kind: name, subject: this.#subjectOf(request) || (about?.id ?? ''), about, cancellable }, work);
  }

  async #handle(name: ChannelName, request: Record<string, unknown>, context: CallContext): Promise<unknown> {
    const { runsIn, saveAs, inDelegate, asksWebhookUrl } = contract[name];
    if (asksWebhookUrl && request.action === 'set' && request.url === undefined) {
      const url = await this.#ports.askWebhookUrl?.();
      return typeof url === 'string' ? this.#handle(name, { ...request, url }, context) : null;
    }
    if (runsIn === 'main') return this.#handleHere(name, request, context);
    const combinedResponse = this.#ports.askBothHomes?.(name, request, context);
    if (combinedResponse !== undefined) return combinedResponse;
    if (runsIn === 'delegate' || inDelegate?.(request)) return this.#ports.askDelegate(name, request, context);
    const isOperator = runsIn === 'operator';
    const service = await (isOperator ? this.#ports.operatorOf(request.networkId as string) : this.#ports.serviceFor(runsIn));
    if (saveAs !== undefined) {
      const path = await this.#ports.askWhereToSave(await this.#suggestionFor(name, saveAs, service, request, context));
      if (path === null) return isOperator || inDelegate !== undefined ? null : { path };
      return this.#ports.ask(service, name, { ...request, path }, context);
    }
    if (isOperator) {
      const chosen = typeof request.file === 'string' && { path: this.#ports.fileOf(request.file).path };
      return this.#ports.ask(service, name, { ...request, ...chosen }, context);
    }
    if (name === 'watch.begin') {
      const path = await this.#ports.askForFolder();
      return path === null ? this.#ports.ask(service, 'watch.get', {}, context) : this.#ports.ask(service, name, { path }, context);
    }
    const { file, more, ...rest } = request as { readonly file?: unknown; readonly more?: readonly string[] };
    const chosen = typeof file === 'string' ? this.#ports.fileOf(file) : undefined;
    const morePaths = more?.map((each) => this.#ports.fileOf(each).path);
    const paths = { ...(chosen && { path: chosen.path }), ...(morePaths && { morePaths }) };
    const response = await this.#ports.ask(service, name, { ...rest, ...paths }, context);
    // The data process knows only the path, so add the file's token for the window here.
    return name === 'file.inspect' && chosen !== undefined ? { ...(response as object), file: chosen } : response;
  }

  async #handleHere(name: ChannelName, request: Record<string, unknown>, context: CallContext): Promise<unknown> {
    const handler = this.#handlers[name] as ((request: unknown, context: CallContext) => unknown) | undefined;
    if (handler === undefined) throw new TypeError(`main does not answer ${name}`);
    const response = await handler(request, context);
    return response === undefined ? {} : response;
  }

  /**
   * Returns the file name that the save dialog suggests.
   * For an imported or purchased file, the suggestion is based on the name that the file originally had.
   */
  async #suggestionFor(
    name: ChannelName,
    fallback: string,
    service: string,
    request: Record<string, unknown>,
    context: CallContext,
  ): Promise<string> {
    const format = String(request.format);
    if (name === 'requirement.export') return exportName(request.name, fallback, format);
    // A dataset often has the name of its file, which a view must not replace.
    if (name === 'viewer.export') return exportName(request.name, fallback, format, '-view');
    if (name === 'ownNetwork.invite') return invitationFileName(String(request.invitee));
    if (name === 'dataset.save') {
      const dataset = contract['dataset.get'].response.safeParse(
        await this.#ports.ask(service, 'dataset.get', { datasetId: request.datasetId }, context),
      );
      return plainFileName(dataset.data?.fileName ?? '') || fallback;
    }
    if (!name.startsWith('received.')) return fallback;
    const list = contract['received.list'].response.safeParse(
      await this.#ports.ask(service, 'received.list', { offerId: request.offerId }, context),
    );
    const received = list.data?.items[0];
    if (name === 'received.save') return safeFileName(plainFileName(received?.fileName ?? '') || fallback);
    return exportName(received && receivedName(received), fallback, format);
  }

  /** Returns the task's label. The label is the `name` field of the call, the name of the call's file, or an empty string. */
  #subjectOf(request: Record<string, unknown>): string {
    if (typeof request.name === 'string') return request.name.slice(0, subjectLengthMax);
    return typeof request.file === 'string' ? this.#ports.fileOf(request.file).name : '';
  }
}

function findTaskItem(channel: ChannelName, request: Record<string, unknown>): AboutView | null {
  const found = taskItemRules.find(([prefix, field]) => channel.startsWith(prefix) && typeof request[field] === 'string');
  if (found === undefined) return null;
  const [, field, kind, side] = found;
  // Both owners and buyers call `offer.step`, so the user's role follows from the step.
  return { kind, id: request[field] as string, side: channel === 'offer.step' ? sideOfStep(request.step as TradeStep) : side };
}

/**
 * Suggests a safe name for a received file. The owner of the data chose the file's name and content, so the file could be a program.
 * The suggested name therefore has the extension of a data file.
 */
function safeFileName(name: string): string {
  return isNamedAsData(name) ? name : `${name}.csv`;
}

function parseChannelName(channel: unknown): ChannelName {
  if (typeof channel === 'string' && Object.hasOwn(contract, channel)) return channel as ChannelName;
  throw refused(say`A window asked for something that does not exist.`);
}

function parseRequest(name: ChannelName, value: unknown): Record<string, unknown> {
  if (jsonLength(value) > (name === 'file.savePicture' ? pictureBytesMax : callBytesMax))
    throw refused(say`The window sent too much data for ${name}.`);
  const request = contract[name].request.safeParse(value);
  if (request.success) return request.data as Record<string, unknown>;
  throw new AppError(
    'REQUEST_INVALID',
    {
      what: say`The input is not valid: ${request.error.issues.slice(0, 3).map(describeIssue).join('; ')}.`,
      consequence: 'Nothing was done and nothing was changed.',
      remedy: 'Correct it and try again.',
    },
    { data: { channel: name } },
  );
}

/**
 * Returns the length of `value` as JSON. IPC can also carry values that JSON cannot encode.
 * For such a value the result is infinity, so the request is refused as too large.
 */
function jsonLength(value: unknown): number {
  try {
    return (JSON.stringify(value) ?? '').length;
  } catch {
    return Number.POSITIVE_INFINITY; // circular, or a bigint
  }
}

function describeIssue({ path, message }: { readonly path: readonly PropertyKey[]; readonly message: string }): string {
  return `${path.map(String).join('.')}: ${message}`.slice(0, 300);
}

function refused(what: Sentence): AppError {
  return new AppError('REQUEST_REFUSED', { what, consequence: 'Nothing was done.', remedy: 'Close the window and open it again.' });
}

function tooMany(): AppError {
  return new AppError('REQUESTS_TOO_MANY', {
    what: 'The window sent too many calls at once.',
    consequence: 'This step was not done. Earlier steps continue.',
    remedy: 'Wait a moment and try again.',
  });
}
