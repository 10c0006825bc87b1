/**
 * Declares an operation: a query, which only reads, or an action, which changes something.
 * Commands may call every operation. An entry's first word says whether windows may too, and which process of the app then runs it.
 */
import type { z } from 'zod';

type Schema = z.ZodType;
type AppProcess = 'main' | 'vault' | 'delegate' | 'data' | 'operator';

/** How the app treats a window's call. */
export interface WindowRules {
  /** Whether a window may call while the app is locked. Such a call must not involve the user's data. */
  readonly whileLocked?: boolean;
  /** Whether a window may call before the installation has its key. A locked app still refuses the call. */
  readonly atFirstStart?: boolean;
  /** Makes the call a task, which the app lists with its progress. The value says whether the user can cancel it. */
  readonly cancellable?: boolean;
  /** The app shows a save dialog that suggests this name, and adds the chosen `path` to the request. */
  readonly saveAs?: string;
  /** For the action `set`, the app asks for a webhook's URL in the secret window, and adds it to the request. */
  readonly asksWebhookUrl?: boolean;
  /** If the profile has no delegate, the call creates one or returns an empty list. By default it fails. */
  readonly withoutDelegate?: 'create' | 'empty';
  /** Whether this call of a vault's operation goes to the delegate instead. */
  readonly inDelegate?: (request: Record<string, unknown>) => boolean;
  /** The call changes how many coins the delegate needs for a feed or a subscription. */
  readonly funds?: 'feed' | 'subscription';
}

interface Options<Request, Response, WindowRequest, WindowResponse> extends WindowRules {
  /** Narrows what a window may send. A window never names a path or a password; the main process adds them. */
  windowRequest?(request: Request): WindowRequest;
  /** Changes what a window gets. A call with a dialog may return null, because the user can cancel. */
  windowResponse?(response: Response): WindowResponse;
}

export interface Operation<
  Request = Schema,
  Response = Schema,
  Process = AppProcess | null,
  WindowRequest = Request,
  WindowResponse = Response,
> extends Options<Request, Response, WindowRequest, WindowResponse> {
  readonly kind: 'query' | 'action';
  /** The process that runs a window's call. Null if no window may call. */
  readonly runsIn: Process;
  readonly request: Request;
  readonly response: Response;
}

/** Returns the functions that declare the operations of one process. A task is an action that takes long. */
export function operationsIn<Process extends AppProcess | null>(runsIn: Process, shared: WindowRules = {}) {
  const declare =
    (kind: Operation['kind'], rules: WindowRules = {}) =>
    <Request extends Schema, Response extends Schema, WindowRequest extends Schema = Request, WindowResponse extends Schema = Response>(
      request: Request,
      response: Response,
      options: Options<Request, Response, WindowRequest, WindowResponse> = {},
    ): Operation<Request, Response, Process, WindowRequest, WindowResponse> => {
      return { kind, runsIn, request, response, ...shared, ...rules, ...options };
    };
  return { query: declare('query'), action: declare('action'), task: declare('action', { cancellable: true }) };
}

/** Holds the keys of the active profile. */
export const vault = operationsIn('vault');
/** Runs that profile's sources, feeds and subscriptions. It has keys of its own and one pseudonym, so a window chooses none. */
export const delegate = operationsIn('delegate');
/** Manages a local network, which a window names with `networkId`. */
export const operator = operationsIn('operator');
/** Only commands and the app's main process may call these. */
export const noWindow = operationsIn(null);
