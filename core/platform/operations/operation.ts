/**
 * The helpers that declare operations. An operation is a call that the app or the command line can make, with a schema for its request and
 * one for its response. It is a query, which only reads, or an action, which changes something.
 * A declaration looks like `vault.query(request, response, topics)`. The command line may call every operation. The prefix (such as
 * `vault`, `operator` or `noWindow`) says whether the app's windows may call it too, and which of the app's processes then runs it.
 */
import type { z } from 'zod';
import type { Topic } from './shapes.ts';

type Schema = z.ZodType;
type AppProcess = 'main' | 'vault' | 'delegate' | 'data' | 'operator';

/** How the app treats a window's call. */
export interface WindowRules {
  /** Whether a window may call while the app is locked. Such a call must not involve the user's data. */
  readonly whileLocked?: boolean;
  /** Whether a window may call before the installation has its key. A locked app still refuses the call. */
  readonly atFirstStart?: boolean;
  /** Makes the call a task, which the app lists with its progress. The value says whether the user can cancel the task. */
  readonly cancellable?: boolean;
  /** The app shows a save dialog that suggests this name, and adds the chosen `path` to the request. */
  readonly saveAs?: string;
  /** For the action `set`, the app asks for the webhook's URL in its separate window for secrets, and adds it to the request. */
  readonly asksWebhookUrl?: boolean;
  /** What happens if the profile has no {@link delegate} yet: the call creates one, or returns an empty list. By default it fails. */
  readonly withoutDelegate?: 'create' | 'empty';
  /** For an operation of the {@link vault}: returns whether this particular request goes to the delegate instead. */
  readonly inDelegate?: (request: Record<string, unknown>) => boolean;
  /** The call changes how many coins the delegate needs for a feed or a subscription. */
  readonly funds?: 'feed' | 'subscription';
}

/** How a member's program treats a call. Every trait is off by default. */
interface Traits extends WindowRules {
  /**
   * The operation may need a valid account on the chain (a pseudonym).
   * Such accounts expire, so the program first renews the membership if that is due.
   */
  readonly renewsMembership?: boolean;
  /** The operation sends a transaction. The windows reload their data afterwards, even after a failure. */
  readonly sendsTransaction?: boolean;
  /** The request names a dataset only as a filter, so the dataset need not be downloaded. */
  readonly filtersByDataset?: boolean;
  /** The operation works in a home that has not joined a network (docs/spec/app.md#a-home-without-a-network). */
  readonly worksStandalone?: boolean;
}

interface Options<Request, Response, WindowRequest, WindowResponse> extends Traits {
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
  /** A window repeats a query whenever the data of one of these topics has changed. */
  readonly reloadsOn: readonly Topic[];
}

/** Returns the functions that declare the operations of one process. A task is an action that takes long. */
export function operationsIn<Process extends AppProcess | null>(runsIn: Process, shared: Traits = {}) {
  const action =
    (rules: WindowRules) =>
    <Request extends Schema, Response extends Schema, WindowRequest extends Schema = Request, WindowResponse extends Schema = Response>(
      request: Request,
      response: Response,
      options: Options<Request, Response, WindowRequest, WindowResponse> = {},
    ): Operation<Request, Response, Process, WindowRequest, WindowResponse> => {
      return { kind: 'action', runsIn, request, response, reloadsOn: [], ...shared, ...rules, ...options };
    };
  const query = <
    Request extends Schema,
    Response extends Schema,
    WindowRequest extends Schema = Request,
    WindowResponse extends Schema = Response,
  >(
    request: Request,
    response: Response,
    reloadsOn: readonly Topic[],
    options: Options<Request, Response, WindowRequest, WindowResponse> = {},
  ): Operation<Request, Response, Process, WindowRequest, WindowResponse> => {
    return { kind: 'query', runsIn, request, response, reloadsOn, ...shared, ...options };
  };
  return { query, action: action({}), task: action({ cancellable: true }) };
}

/** Declares operations for the vault, the app's process that holds the keys of the active profile. */
export const vault = operationsIn('vault');
/** Declares operations for the vault that also work without a network. */
export const standalone = operationsIn('vault', { worksStandalone: true });
/**
 * Declares operations for the delegate, the background process that collects, sells and buys machine readings for the profile.
 * It has its own keys and only one pseudonym, so a window never chooses a pseudonym.
 */
export const delegate = operationsIn('delegate');
/** Declares operations for the process that manages a network on this computer. A window names the network with `networkId`. */
export const operator = operationsIn('operator');
/** Declares operations that only the command line and the app's main process may call. */
export const noWindow = operationsIn(null);
