/**
 * Serves Prometheus metrics for the services in this process (docs/operate/monitor.md).
 * Each service has its own data folder, its home, whose name labels its metrics. Metrics contain no names or ids of members.
 */

import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { lstat, readdir, realpath, statfs } from 'node:fs/promises';
import type { Server, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename, join, resolve } from 'node:path';
import { Counter, Registry } from '@prometheus-io/client';
import { resilienceOf } from '../../consensus/resilience.ts';
import { scheduleView } from '../../network/company/backup-schedule.ts';
import { diskForecastIn } from '../../network/health/disk-forecast.ts';
import type { OrderingStatus } from '../../network/validator/ports/rbft-ordering.ts';
import { viewOfError } from '../../platform/hosting/link.ts';
import { MetricsPage } from '../../platform/hosting/metrics-page.ts';
import { readServiceDescription } from '../../platform/hosting/service-description.ts';
import type { ServiceLog } from '../../platform/http/server/http-service.ts';
import { verificationGauges } from '../../platform/network-file/verification-view.ts';
import type { ScheduleView } from '../../platform/operations/unattended.ts';
import { systemClock } from '../../platform/system/system-clock.ts';
import { addFindingGauge, addGauge, healthGauges, Surveys, type ValidatorAbilities } from './health-metrics.ts';
import type { Running } from './service-home.ts';

const responsesChannel = 'http.server.response.finish';

/**
 * Each gauge has a name, a help text and a function that reads the value.
 * The function returns undefined if the gauge does not apply to the service.
 */
type ServiceGauge = [
  string,
  string,
  (service: Running, home: string, surveys: Surveys) => number | undefined | Promise<number | undefined>,
];

const gauges: readonly ServiceGauge[] = [
  ...verificationGauges.map(
    ([name, help, read]): ServiceGauge => [name, help, ({ verification }) => verification?.().then((view) => view && read(view))],
  ),
  ['height', 'Height of the last final block.', ({ status }) => status?.().height],
  ['lag_blocks', 'Number of blocks behind the highest height that a peer reports.', ({ status }) => status?.().lag],
  ['peers', 'Number of connected peer validators.', ({ status }) => status && connectedPeers(status()).length],
  [
    'spare_validators',
    'Number of further validator failures that the network tolerates, or -1 without a quorum.',
    async ({ status }, home, surveys) => status && countSpareValidators(status(), await surveys.validators(home)),
  ],
  [
    'can_vote',
    '1 if this validator has just written to its disk, and nothing keeps it from voting.',
    ({ status }) => status && Number(!status().cannotVote),
  ],
  [
    'transaction_wait_seconds',
    'How long the oldest transaction has waited for a block.',
    ({ status }) => status && status().waitingMs / 1000,
  ],
  ['blocked_tasks', 'Number of background tasks whose last run failed.', (service) => service.blockedTasks().length],
  ...healthGauges.map(
    ([name, help, read]): ServiceGauge => [
      name,
      help,
      (service, home, surveys) => surveys.health(home, service).then((seen) => seen && read(seen)),
    ],
  ),
  ['stored_bytes', 'Total size of the encrypted files on a storage node.', async ({ storage }) => (await storage?.())?.ciphertextBytes],
  ['quota_bytes', 'Quota of a storage node for all encrypted files.', async ({ storage }) => (await storage?.())?.totalBytesMax],
  ['pseudonym_quota_bytes', 'Quota of a storage node for each pseudonym.', async ({ storage }) => (await storage?.())?.ownerBytesMax],
  ['fair_share_bytes', 'Fair share of the pseudonym that stores the most.', async ({ storage }) => (await storage?.())?.fairShareBytes],
  [
    'largest_pseudonym_bytes',
    'The most that one pseudonym uses of its quota.',
    async ({ storage }) => (await storage?.())?.largestOwnerBytes,
  ],
  ['missing_copies', 'Number of items that a storage node has yet to copy.', async ({ copies }) => (await copies?.())?.missing],
  [
    'unread_storage_nodes',
    'Number of other storage nodes that a storage node has not compared its items with in the last minute.',
    async ({ copies }) => (await copies?.())?.unread.length,
  ],
  ['damaged_files', 'Number of files on a storage node that wait for repair.', async ({ copies }) => (await copies?.())?.damaged],
  ['home_bytes', 'Size of the home folder.', homeBytes],
  [
    'disk_free_bytes',
    'Free space on the disk that holds the home folder.',
    (_, home) => statfs(home).then(({ bavail, bsize }) => bavail * bsize),
  ],
];

/** These gauges exist for each folder that has a backup schedule. A damaged schedule counts as failed and overdue. */
const backupGauges: readonly [string, string, (schedule: Pick<ScheduleView, 'lastAtMs' | 'isOverdue' | 'failure'>) => number][] = [
  ['last_timestamp_seconds', 'When the last verified backup began, or 0.', ({ lastAtMs }) => (lastAtMs ?? 0) / 1000],
  ['overdue', '1 if a scheduled backup is more than an hour late.', ({ isOverdue }) => Number(isOverdue)],
  ['failed', '1 if the last scheduled backup failed.', ({ failure }) => Number(failure !== null)],
];

export class Metrics {
  readonly #registry = new Registry();
  /** Keyed by home folder. */
  readonly #services = new Map<string, Running & { readonly port: number }>();
  readonly #requests = this.#counter('requests', 'Answered HTTP requests.', 'status');
  readonly #events = this.#counter('log_events', 'Number of log lines.', 'event');
  readonly #surveys = new Surveys();
  readonly #page = new MetricsPage(() => this.#registry.metrics().finally(() => this.#surveys.forget()));

  /** `folder` is the folder that the command was given, which may hold a whole network. */
  constructor(folder?: string) {
    const services = this.#services;
    const surveys = this.#surveys;
    addFindingGauge(this.#registry, services, surveys);
    if (folder !== undefined) addDiskForecast(this.#registry, folder);
    const damaged = (error: unknown) => ({ lastAtMs: null, isOverdue: true, failure: viewOfError(error) });
    for (const [name, help, read] of backupGauges)
      addGauge(this.#registry, `vouchsafe_backup_${name}`, help, ['home'], async (gauge) => {
        gauge.reset();
        for (const home of [...(folder === undefined ? [] : [folder]), ...services.keys()]) {
          const schedule = await scheduleView(home, systemClock.nowMs()).catch(damaged);
          if (schedule !== null) gauge.set(labelOf(home), read(schedule));
        }
      });
    for (const [name, help, read] of gauges)
      addGauge(this.#registry, `vouchsafe_${name}`, help, ['home'], async (gauge) => {
        gauge.reset();
        for (const [home, service] of services) {
          const value = await read(service, home, surveys);
          if (value !== undefined) gauge.set(labelOf(home), value);
        }
      });
  }

  /** Returns the URL of the metrics page. @throws AppError `METRICS_NOT_SERVED` */
  async listen(host: string, port: number): Promise<string> {
    const url = await this.#page.listen(host, port);
    subscribe(responsesChannel, this.#countResponse);
    return url;
  }

  async add(home: string, service: Running): Promise<void> {
    const { listen } = await readServiceDescription(home);
    this.#services.set(home, { ...service, port: listen.port || Number(new URL(service.url).port) });
    // Create the counter for status 500 with the value zero. Otherwise Prometheus would not see the first error as an increase.
    this.#requests.inc({ ...labelOf(home), status: 500 }, 0);
  }

  remove(home: string): void {
    this.#services.delete(home);
  }

  counting(home: string, log: ServiceLog): ServiceLog {
    return (line) => {
      this.#events.inc({ ...labelOf(home), event: line.event });
      log(line);
    };
  }

  close(): void {
    unsubscribe(responsesChannel, this.#countResponse);
    this.#page.close();
  }

  readonly #countResponse = (message: unknown): void => {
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

function connectedPeers({ peers, groups }: OrderingStatus) {
  return groups.flat().filter((member) => peers.some(({ name, state }) => name === member && state === 'connected'));
}

/**
 * Returns how many more validators can fail, or -1 without a quorum.
 * A validator in an unknown state does not count as spare, but does not count as failed either.
 */
function countSpareValidators(status: OrderingStatus, surveyed: ValidatorAbilities): number {
  const following = [status.key, ...status.peers.filter(({ isCaughtUp }) => isCaughtUp).map(({ name }) => name)];
  const blocked = [status, ...status.colocated].filter(({ cannotVote }) => cannotVote !== null).map(({ key }) => key);
  const possible = following.filter((key) => !blocked.includes(key) && surveyed.get(key) !== 'unable');
  const certain = possible.filter((key) => surveyed.get(key) !== 'unknown');
  const resilienceWith = (able: readonly string[]) =>
    resilienceOf(status.groups.map((group) => ({ members: group.length, able: group.filter((key) => able.includes(key)).length })));
  return resilienceWith(possible).makesBlocks ? resilienceWith(certain).membersToSpare : -1;
}

function addDiskForecast(registry: Registry, folder: string): void {
  const help = "Estimated time until a node's disk is full. It is absent while that is unknown.";
  addGauge(registry, 'vouchsafe_disk_full_in_seconds', help, ['home'], async (gauge) => {
    const { growthBytesPerDay, daysUntilFull } = await diskForecastIn(folder, systemClock.nowMs());
    gauge.reset();
    if (growthBytesPerDay !== null) gauge.set(labelOf(folder), (daysUntilFull ?? Number.POSITIVE_INFINITY) * 86_400);
  });
}

/**
 * Returns the size of a home. A storage node has too many encrypted files to scan for each request, so their size comes from its database.
 */
async function homeBytes({ localFileBytes }: Running, home: string): Promise<number> {
  return (await bytesIn(await realpath(home), 'ciphertexts')) + ((await localFileBytes?.()) ?? 0);
}

async function bytesIn(path: string, except?: string): Promise<number> {
  try {
    const found = await lstat(path);
    // Versions of a dataset share files through hard links.
    if (!found.isDirectory()) return Math.ceil(found.size / Math.max(1, found.nlink));
    let bytes = 0;
    for (const name of await readdir(path)) if (name !== except) bytes += await bytesIn(join(path, name));
    return bytes;
  } catch (error) {
    // `ENOENT` and `EACCES` are normal. A service may delete a file during the scan, and the folder `lost+found` is not readable.
    if (['ENOENT', 'EACCES'].includes((error as NodeJS.ErrnoException).code ?? '')) return 0;
    throw error;
  }
}
