/** Serves Prometheus metrics for the services in this process (docs/operate/monitor.md). Metrics contain no names or ids of members. */

import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { lstat, readdir, realpath, statfs } from 'node:fs/promises';
import type { Server, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename, join, resolve } from 'node:path';
import { Counter, Gauge, Registry } from '@prometheus-io/client';
import type { ServiceLog } from '../../adapters/http/server/http-service.ts';
import type { OrderingStatus } from '../../adapters/validator/rbft-ordering.ts';
import { resilienceOf } from '../../consensus/resilience.ts';
import { MetricsPage } from './metrics-page.ts';
import { type Running, readServiceDescription } from './service-home.ts';

const answersChannel = 'http.server.response.finish';

/**
 * Each gauge has a name, a help text and a function that reads the value.
 * The function returns undefined if the gauge does not apply to the service.
 */
const gauges: readonly [string, string, (service: Running, home: string) => number | undefined | Promise<number | undefined>][] = [
  ['height', 'Height of the last final block.', ({ status }) => status?.().height],
  ['lag_blocks', 'Number of blocks behind the highest height that a peer reports.', ({ status }) => status?.().lag],
  ['peers', 'Number of connected peer validators.', ({ status }) => status && connectedIn(status()).length],
  [
    'spare_validators',
    'Number of further validator failures that the network tolerates, or -1 without a quorum.',
    ({ status }) => status && spareIn(status()),
  ],
  ['stored_bytes', 'Total size of the encrypted files on a storage node.', async ({ storage }) => (await storage?.())?.ciphertextBytes],
  ['home_bytes', 'Size of the home folder.', (_, home) => realpath(home).then(bytesIn)],
  [
    'disk_free_bytes',
    'Free space on the disk that holds the home folder.',
    (_, home) => statfs(home).then(({ bavail, bsize }) => bavail * bsize),
  ],
];

export class Metrics {
  readonly #registry = new Registry();
  /** Keyed by home folder. */
  readonly #services = new Map<string, Running & { readonly port: number }>();
  readonly #requests = this.#counter('requests', 'Answered HTTP requests.', 'status');
  readonly #events = this.#counter('log_events', 'Number of log lines.', 'event');
  readonly #page = new MetricsPage(() => this.#registry.metrics());

  constructor() {
    const services = this.#services;
    for (const [name, help, read] of gauges)
      new Gauge({
        name: `vouchsafe_${name}`,
        help,
        labelNames: ['home'],
        registers: [this.#registry],
        async collect() {
          for (const [home, service] of services) {
            const value = await read(service, home);
            if (value !== undefined) this.set(labelOf(home), value);
          }
        },
      });
  }

  /** Returns the URL of the metrics page. @throws AppError `METRICS_NOT_SERVED` */
  async listen(host: string, port: number): Promise<string> {
    const url = await this.#page.listen(host, port);
    subscribe(answersChannel, this.#countAnswer);
    return url;
  }

  async add(home: string, service: Running): Promise<void> {
    const { listen } = await readServiceDescription(home);
    this.#services.set(home, { ...service, port: listen.port || Number(new URL(service.url).port) });
    // Create the counter for status 500 with the value zero. Otherwise Prometheus would not see the first error as an increase.
    this.#requests.inc({ ...labelOf(home), status: 500 }, 0);
  }

  /** Wraps a log and counts its lines. */
  counting(home: string, log: ServiceLog): ServiceLog {
    return (line) => {
      this.#events.inc({ ...labelOf(home), event: line.event });
      log(line);
    };
  }

  close(): void {
    unsubscribe(answersChannel, this.#countAnswer);
    this.#page.close();
  }

  readonly #countAnswer = (message: unknown): void => {
    const { server, response } = message as { server: Server; response: ServerResponse };
    const port = portOf(server);
    for (const [home, service] of this.#services)
      if (service.port === port) this.#requests.inc({ ...labelOf(home), status: response.statusCode });
  };

  #counter(name: string, help: string, label: string): Counter<string> {
    return new Counter({ name: `vouchsafe_${name}_total`, help, labelNames: ['home', label], registers: [this.#registry] });
  }
}

const labelOf = (home: string) => ({ home: basename(resolve(home)) });
const portOf = (server: Server) => (server.address() as AddressInfo | null)?.port;

function connectedIn({ peers, groups }: OrderingStatus) {
  return groups.flat().filter((member) => peers.some(({ name, state }) => name === member && state === 'connected'));
}

function spareIn(status: OrderingStatus): number {
  const able = [...connectedIn(status), ...(status.isMute ? [] : [status.key])];
  const strengths = status.groups.map((group) => ({ members: group.length, able: group.filter((key) => able.includes(key)).length }));
  const { makesBlocks, membersToSpare } = resilienceOf(strengths);
  return makesBlocks ? membersToSpare : -1;
}

async function bytesIn(path: string): Promise<number> {
  try {
    const found = await lstat(path);
    if (!found.isDirectory()) return found.size;
    let bytes = 0;
    for (const name of await readdir(path)) bytes += await bytesIn(join(path, name));
    return bytes;
  } catch (error) {
    // `ENOENT` and `EACCES` are normal. A service may delete a file during the scan, and the folder `lost+found` is not readable.
    if (['ENOENT', 'EACCES'].includes((error as NodeJS.ErrnoException).code ?? '')) return 0;
    throw error;
  }
}
