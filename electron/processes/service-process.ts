/**
 * Runs a service in a utility process. The process waits for the `start` call, then answers calls until the main process stops it.
 * The main process sends the configuration only once, with the `start` call. The configuration includes the service's keys.
 */

import { AppError } from '../../core/base/app-error.ts';
import { say } from '../../core/base/sentence.ts';
import { type Handlers, Link, type Port } from '../../core/platform/hosting/link.ts';
import { runProxyScriptsWith } from '../../core/platform/http/connection/web-proxy-settings.ts';
import { preventCoreFiles } from '../../core/platform/system/core-files.ts';
import { enableNativeCurves } from '../../core/platform/system/node-curves.ts';
import { serviceLabel } from '../service-text.ts';

/** A service's connections to the main process and to other services of the app. Those other services are called its peers. */
export interface Surroundings {
  readonly main: Link;
  /** Resolves to the current connection to a peer. If the peer is starting or restarting, the promise waits for it. */
  readonly peer: (kind: string) => Promise<Link>;
  /** Writes one line to this service's log. The line must not contain a secret. */
  readonly log: (line: string) => void;
}

export interface StartedService {
  /** Handlers for calls from the main process. */
  readonly handlers: Handlers;
  /**
   * Handlers for calls from peers. By default, a service accepts no calls from peers.
   * This is a precaution: a peer could be compromised if it parses untrusted files.
   */
  readonly peerHandlers?: Handlers;
  /** Stops all work and releases resources before the process exits. */
  stop(): Promise<void>;
}

interface ConnectedPort extends Port {
  start(): void;
  on(event: 'message', listener: (message: unknown) => void): unknown;
  on(event: 'close', listener: () => void): unknown;
}

interface ParentPort extends Port {
  on(event: 'message', listener: (event: { readonly data: unknown; readonly ports: readonly ConnectedPort[] }) => void): unknown;
}

/** Runs the service of this process. `start` receives the configuration from the main process and must validate that configuration. */
export function runService(start: (config: unknown, surroundings: Surroundings) => Promise<StartedService>): void {
  preventCoreFiles();
  enableNativeCurves();
  const parent = (process as unknown as { readonly parentPort: ParentPort }).parentPort;
  let service: StartedService | undefined;
  let starting: Promise<void> | undefined;
  const peers = new Map<string, PromiseWithResolvers<Link>>();
  const connectionTo = (kind: string) => peers.getOrInsertComputed(kind, () => Promise.withResolvers<Link>());
  const log = (line: string): void => main.notify('log', line.slice(0, 2000));
  parent.on('message', (event) => {
    const [port] = event.ports;
    const kind = (event.data as { readonly connect?: unknown } | null)?.connect;
    if (port === undefined || typeof kind !== 'string') return;
    const link = new Link(port, service?.peerHandlers ?? {}, log);
    // Callers that are already waiting get this connection. Also store the connection for later callers.
    // It replaces any older connection, which is dead if the peer has restarted.
    connectionTo(kind).resolve(link);
    const newest = Promise.withResolvers<Link>();
    newest.resolve(link);
    peers.set(kind, newest);
    port.on('close', () => {
      link.close(peerEnded(kind));
      // Later callers wait for the restarted peer.
      if (peers.get(kind) === newest) peers.delete(kind);
    });
    port.start();
  });
  const main: Link = new Link(
    parent as Port,
    {
      start: (config: unknown) => {
        starting = begin(config);
        return starting;
      },
      stop: () => stop(),
    },
    log,
  );
  runProxyScriptsWith((url) => main.call('resolveProxy', url));
  const begin = async (config: unknown) => {
    service = await start(config, { main, peer: (kind) => connectionTo(kind).promise, log });
    main.serve({ ...service.handlers, stop });
  };
  const stop = async () => {
    // If the service is still starting, wait until the start ends. Otherwise the service could not close what it has opened.
    await starting?.catch(() => undefined); // a failed start has already cleaned up and reported its error
    await service?.stop();
    setImmediate(() => process.exit(0));
  };
}

function peerEnded(kind: string): AppError {
  return new AppError(
    'SERVICE_ENDED',
    {
      what: say`A background service of Vouchsafe (${serviceLabel(kind)}) has ended.`,
      consequence: 'This step was not finished. Your saved data is safe.',
      remedy: 'The service restarts automatically. Repeat the step.',
    },
    { data: { service: kind } },
  );
}
