/**
 * The supervisor starts, configures and connects the utility processes (services), and restarts them after a crash.
 * Invariant: a call to an unavailable service fails with a clear error and never hangs.
 */

import { AppError, isAppError } from '../../../core/base/app-error.ts';
import type { ErrorCode } from '../../../core/base/error-codes/index.ts';
import { Restarter } from '../../../core/base/restarter.ts';
import { english, say, sentenceOf } from '../../../core/base/sentence.ts';
import { type Handlers, Link, type Port, viewOfError } from '../../../core/platform/hosting/link.ts';
import { type ErrorView, errorView } from '../../../core/platform/operations/shapes.ts';
import { systemTimers } from '../../../core/platform/system/system-clock.ts';
import { operatorEvents } from '../../operator-events.ts';
import { serviceLabel } from '../../service-text.ts';
import type { ServiceKind, ServiceView } from '../../views.ts';
import type { ServiceLogs } from './service-logs.ts';

export interface ServiceProcess extends Port {
  on(event: 'message', listener: (message: unknown) => void): unknown;
  on(event: 'exit', listener: (code: number) => void): unknown;
  kill(): boolean;
  readonly stdout: NodeJS.ReadableStream | null;
  readonly stderr: NodeJS.ReadableStream | null;
}

/** The Electron functions that the supervisor needs. */
export interface ServicePorts {
  /** Handlers for the calls that every service may make to the main process. */
  readonly handlers?: Handlers;
  fork(program: ServiceKind | 'node-role', id: string): ServiceProcess;
  /** Creates a message channel and returns its two ports. */
  channel(): readonly [unknown, unknown];
}

/** Describes how to run a service. */
export interface ServicePlan {
  readonly id: string;
  readonly kind: ServiceKind;
  /** The program to run. By default, it is the program named after `kind`. */
  readonly program?: 'node-role';
  /** The id of the profile or network that the service belongs to. */
  readonly belongsTo: string | null;
  /**
   * Returns the service's configuration.
   * The configuration may contain a key, so the supervisor does not store the configuration. It calls this function at each start instead.
   * @throws AppError if the service may not start now, for example while the app is locked
   */
  readonly configuration: () => unknown;
  /** The other services (peers) that this service calls directly. This service refers to each peer by `name`. */
  readonly peers: readonly { readonly id: string; readonly name: string }[];
  /** Handlers for the calls that only this service may make to the main process. */
  readonly handlers?: Handlers;
  /** Receives the service's events. The supervisor adds the event `ended` whenever the service's process exits. */
  readonly onEvent?: (event: string, value: unknown) => void;
}

/** After this many crashes in a row, calls fail at once instead of waiting for the next restart. */
const crashesMax = 4;
/** If a service has not stopped after this time, the supervisor kills it. */
const stopMsMax = 10_000;
/** How long `reopen` waits for open calls. The wait is limited, because a call may be waiting for a server that is gone. */
const finishMsMax = 30_000;
/** The events that services send, apart from log lines. */
const eventNames = [
  ...operatorEvents,
  'backup-saved',
  'changed',
  'data.changed',
  'work',
  'notice',
  'renewed',
  'watching',
  'roles',
  'sales-due',
  'collecting',
  'failed',
] as const;

type State = ServiceView['state'];

interface Service {
  readonly plan: ServicePlan;
  state: State;
  restarts: number;
  error: ErrorView | null;
  readonly restarter: Restarter;
  /** Whether the last start followed a crash. Only then is a failed start retried, because no user waits for its error. */
  isAutomatic: boolean;
  /** Whether `reopen` is ending the current process. */
  isReopening: boolean;
  readonly openCalls: Set<Promise<unknown>>;
  process?: ServiceProcess | undefined;
  link?: Link | undefined;
  /** Resolves when the service has started and accepts calls. */
  ready: PromiseWithResolvers<Link>;
  ended?: PromiseWithResolvers<void> | undefined;
}

export class Services {
  readonly #ports: ServicePorts;
  readonly #logs: ServiceLogs;
  readonly #changed: () => void;
  readonly #services = new Map<string, Service>();

  constructor(ports: ServicePorts, logs: ServiceLogs, changed: () => void) {
    this.#ports = ports;
    this.#logs = logs;
    this.#changed = changed;
  }

  views(): ServiceView[] {
    return [...this.#services.values()].map(({ plan, state, restarts, error }) => ({
      id: plan.id,
      kind: plan.kind,
      state,
      belongsTo: plan.belongsTo,
      restarts,
      error,
    }));
  }

  /** Returns `stopped` for an unknown service. */
  stateOf(id: string): State {
    return this.#services.get(id)?.state ?? 'stopped';
  }

  /** Returns whether a service cannot start or keeps crashing. This stays true during the short runs between repeated crashes. */
  isFailing(id: string): boolean {
    return this.stateOf(id) === 'failing' || (this.#services.get(id)?.restarter.failures ?? 0) >= crashesMax;
  }

  /**
   * Starts a service if it is not running, and resolves when the service accepts calls.
   * If the service's last start failed, this method tries again. Only {@link restart} shortens the pause after a crash.
   * @throws the AppError that prevents the service from running
   */
  async start(plan: ServicePlan): Promise<void> {
    const known = this.#services.get(plan.id);
    if (known?.state === 'stopped') {
      // The old process is stopping. It must exit before a new one starts.
      await known.ended?.promise;
      return this.start(plan);
    }
    if (known !== undefined && (known.state !== 'failing' || known.isAutomatic)) {
      await known.ready.promise;
      return;
    }
    const service: Service = {
      plan,
      state: 'starting',
      restarts: 0,
      error: null,
      restarter: new Restarter(systemTimers, () => this.#launch(service, true)),
      isAutomatic: false,
      isReopening: false,
      openCalls: new Set(),
      ready: newReady(),
    };
    this.#services.set(plan.id, service);
    this.#launch(service);
    await service.ready.promise;
  }

  /**
   * Calls a service. If the service is still starting, the call waits.
   * @throws AppError `SERVICE_STOPPED`, `SERVICE_FAILING`, `SERVICE_ENDED`, or the service's error
   */
  async call<Result>(id: string, method: string, value: unknown, options: Parameters<Link['call']>[2] = {}): Promise<Result> {
    const service = this.#services.get(id);
    if (service === undefined || service.state === 'stopped') throw notRunning(id);
    const result = service.ready.promise.then((link) => link.call<Result>(method, value, options));
    service.openCalls.add(result);
    return result.finally(() => service.openCalls.delete(result));
  }

  /**
   * Gives a service a new process, for example for a new network file. Open calls may finish first, and new ones wait for that process.
   * Does nothing if the service is unknown or is reopening already.
   * @throws the AppError that prevents the service from running
   */
  async reopen(id: string): Promise<void> {
    const service = this.#services.get(id);
    if (service === undefined || service.isReopening) return;
    await service.ready.promise;
    if (service.state !== 'running') return;
    const child = service.process;
    const ready = newReady();
    service.ready = ready;
    service.state = 'starting';
    service.isReopening = true;
    this.#changed();

    const timeout = Promise.withResolvers<void>();
    const timer = setTimeout(timeout.resolve, finishMsMax);
    await Promise.race([Promise.allSettled(service.openCalls), timeout.promise]);
    clearTimeout(timer);
    // When the process exits, `#ended` starts the new one. If the process has crashed during the wait, that has already happened.
    if (service.process === child) await this.#endProcess(service);
    await ready.promise;
  }

  /** Starts a service at the user's request, even if it crashed too often. */
  async startAnew(plan: ServicePlan): Promise<void> {
    if (this.stateOf(plan.id) === 'failing') await this.restart(plan.id);
    else await this.start(plan);
  }

  /** Restarts a service, even if it crashed too often. */
  async restart(id: string): Promise<void> {
    const service = this.#services.get(id);
    if (service === undefined) throw notRunning(id);
    if (service.state === 'stopped') return;
    service.restarter.reset();
    // `#ended` starts the service again when the process exits.
    if (service.state === 'running') return void service.process?.kill();
    if (service.state === 'failing') service.ready = newReady();
    service.state = service.restarts > 0 ? 'restarting' : 'starting';
    service.error = null;
    if (service.process === undefined) this.#launch(service);
    else service.process.kill();
    await service.ready.promise;
  }

  /** Retries every service whose start failed with the error code `code`. */
  resume(code: ErrorCode): void {
    for (const service of this.#services.values())
      if (service.state === 'failing' && service.error?.code === code) {
        this.restart(service.plan.id).catch(() => undefined); // the service's state shows the error
      }
  }

  /** Stops and unregisters a service. Does nothing if the service is unknown. */
  async stop(id: string): Promise<void> {
    const service = this.#services.get(id);
    if (service === undefined) return;
    service.restarter.reset();
    service.state = 'stopped';
    service.ready.reject(notRunning(id));
    this.#changed();
    await this.#endProcess(service);
    if (this.#services.get(id) === service) this.#services.delete(id);
    this.#changed();
  }

  async stopKinds(kinds: readonly ServiceKind[]): Promise<void> {
    const ids = [...this.#services.values()].filter(({ plan }) => kinds.includes(plan.kind)).map(({ plan }) => plan.id);
    await Promise.all(ids.map((id) => this.stop(id)));
  }

  /** Asks the service's process to stop, and resolves when it has exited. */
  async #endProcess(service: Service): Promise<void> {
    const child = service.process;
    if (child === undefined) return;
    if (service.ended !== undefined) return service.ended.promise;
    service.ended = Promise.withResolvers<void>();
    const killTimer = setTimeout(() => child.kill(), stopMsMax);
    service.link?.call('stop', {}).catch(() => undefined); // the process may exit or be killed before it answers
    await service.ended.promise;
    clearTimeout(killTimer);
  }

  #launch(service: Service, isAutomatic = false): void {
    const { plan } = service;
    service.isAutomatic = false;
    let configuration: unknown;
    try {
      configuration = plan.configuration();
    } catch (error) {
      this.#showFailure(service, error);
      return;
    }
    service.isAutomatic = isAutomatic;
    const child = this.#ports.fork(plan.program ?? plan.kind, plan.id);
    const link = new Link(child, { ...this.#ports.handlers, ...plan.handlers });
    service.process = child;
    service.link = link;
    link.listen('log', (line) => this.#logs.add(plan.id, line));
    for (const event of eventNames)
      link.listen(event, (value) => {
        if (event === 'failed') this.#hearFailure(service, value);
        plan.onEvent?.(event, value);
      });
    this.#logs.follow(plan.id, child.stdout);
    this.#logs.follow(plan.id, child.stderr);
    child.on('exit', (code) => this.#ended(service, child, code));
    for (const { id, name } of plan.peers) this.#connect(service, id, name);
    this.#changed();
    link.call('start', configuration).then(
      () => {
        if (service.process !== child || service.state === 'stopped') return;
        if (service.state === 'failing') service.ready = newReady();
        service.state = 'running';
        service.error = null;
        this.#logs.add(plan.id, 'started');
        service.ready.resolve(link);
        this.#connectDependents(service);
        this.#changed();
      },
      (error: unknown) => {
        if (service.process !== child || service.state === 'stopped' || isAppError(error, 'SERVICE_ENDED')) return;
        this.#showFailure(service, error);
        child.kill();
      },
    );
  }

  #hearFailure(service: Service, value: unknown): void {
    const error = errorView.safeParse(value).data;
    service.error = error ?? null;
    this.#logs.add(service.plan.id, `fatal error: ${error === undefined ? 'no reason given' : `${error.code}: ${english(error.what)}`}`);
  }

  #showFailure(service: Service, error: unknown): void {
    const view = viewOfError(error);
    service.state = 'failing';
    service.error = view;
    this.#logs.add(service.plan.id, `cannot start: ${view.code}: ${english(view.what)}`);
    service.ready.reject(error);
    this.#changed();
  }

  #ended(service: Service, child: ServiceProcess, code: number): void {
    if (service.process !== child) return;
    service.process = undefined;
    service.link?.close(serviceEndedError(service.plan.kind));
    service.link = undefined;
    service.plan.onEvent?.('ended', null);
    service.ended?.resolve();
    if (service.state === 'stopped' || (service.state === 'failing' && !service.isAutomatic)) return;
    if (service.isReopening) {
      service.isReopening = false;
      service.ended = undefined;
      this.#launch(service);
      return;
    }
    this.#logs.add(service.plan.id, `ended unexpectedly with code ${code}`);
    service.restarts++;
    service.restarter.failed();
    if (service.state === 'failing') return;
    // If the service was running, `ready` is already resolved. Replace it, so that new calls wait for the restart.
    // If the service was still starting, keep `ready`, because callers are already waiting on it.
    if (service.state === 'running') service.ready = newReady();
    service.state = 'restarting';
    const { failures } = service.restarter;
    if (failures >= crashesMax) this.#showFailure(service, serviceFailingError(service.plan.kind, failures, service.error));
    else this.#changed();
  }

  #connect(service: Service, peerId: string, name: string): void {
    const peer = this.#services.get(peerId);
    if (peer?.state !== 'running' || peer.process === undefined || service.process === undefined) return;
    const [one, other] = this.#ports.channel();
    service.process.postMessage({ connect: name }, [one]);
    peer.process.postMessage({ connect: service.plan.kind }, [other]);
  }

  /** Connects a newly started service to all services that list it as a peer. */
  #connectDependents({ plan }: Service): void {
    for (const other of this.#services.values())
      for (const { id, name } of other.plan.peers) if (id === plan.id) this.#connect(other, id, name);
  }
}

function newReady(): PromiseWithResolvers<Link> {
  const ready = Promise.withResolvers<Link>();
  ready.promise.catch(() => undefined); // avoids an unhandled rejection when no call is waiting
  return ready;
}

function serviceEndedError(kind: ServiceKind): AppError {
  return new AppError('SERVICE_ENDED', {
    what: say`A background service of Vouchsafe (${serviceLabel(kind)}) ended unexpectedly and is being started again.`,
    consequence: 'This step was interrupted. Your saved data is safe.',
    remedy: 'Try again in a moment. The step continues where it stopped.',
  });
}

function serviceFailingError(kind: ServiceKind, crashes: number, reason: ErrorView | null): AppError {
  return new AppError(
    'SERVICE_FAILING',
    {
      what: say`A background service of Vouchsafe (${serviceLabel(kind)}) ended ${crashes} times in a row. Vouchsafe keeps trying to start it.${reason === null ? '' : say` ${sentenceOf(reason.what)}`}`,
      consequence: 'Only the features that need this service are unavailable. Your saved data is safe.',
      remedy:
        'Open "Services and logs" in Settings and start this service again. If it still fails, save the diagnostics under "About" and report the fault.',
    },
    { data: { service: kind } },
  );
}

function notRunning(id: string): AppError {
  return new AppError(
    'SERVICE_STOPPED',
    {
      what: 'The part of Vouchsafe that performs this step is not running.',
      consequence: 'Nothing was done and nothing was changed.',
      remedy: 'Unlock Vouchsafe, or start the network, and try again.',
    },
    { data: { service: id } },
  );
}
