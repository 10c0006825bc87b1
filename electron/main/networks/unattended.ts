/**
 * Monitors the networks that this app hosts, even while the app is locked.
 * It records which of their parts (validators, authority, storage nodes) were down during the last day.
 * It notifies the user of a failed part, a nearly used storage quota, and a backup that failed or is overdue.
 */

import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { utf8 } from '../../../core/base/bytes.ts';
import { DAY_MS } from '../../../core/base/durations.ts';
import { tryParseJson } from '../../../core/base/json.ts';
import { english, type Sentence, say } from '../../../core/base/sentence.ts';
import { scheduleView } from '../../../core/network/company/backup-schedule.ts';
import { viewOfError } from '../../../core/platform/hosting/link.ts';
import { type DaySpans, daySpans, type NetworkPart, nearlyUsedQuotas, withSample } from '../../../core/platform/operations/unattended.ts';
import { ServiceScheduler } from '../../../core/platform/scheduler/service-scheduler.ts';
import { writeFileAtomically } from '../../../core/platform/system/atomic-file.ts';
import type { ProxyStorage } from '../../../core/trade/storage-node/proxy.ts';
import type { NetworkRecord } from '../installation/installation.ts';
import type { MainPorts } from '../main-ports.ts';
import type { Services } from '../services/supervisor.ts';
import { holdsNode, storageNumbersIn } from './node-services.ts';

interface WatchPorts extends MainPorts {
  notify(notice: object): void;
}

const sampleMs = 30_000;
const timeoutMs = 5000;

const dayFile = (home: string) => join(home, 'last-day.json');

/** Reads the last day's downtime record from the network's folder `home`. Returns an empty list if the record is missing or invalid. */
export async function lastDayOf(home: string): Promise<DaySpans> {
  if (!existsSync(dayFile(home))) return [];
  const text = await readFile(dayFile(home), 'utf8');
  return daySpans.safeParse(tryParseJson(text)).data ?? []; // the chart shows lost time as not recorded
}

/** Runs until the app exits. */
export function watchNetworks(ports: WatchPorts): void {
  /** When each warning was last shown. A warning that still holds is repeated after a day. */
  const notifiedAtMs = new Map<string, number>();
  const onFailure = (error: unknown) => ports.log(`watching the networks failed: ${english(viewOfError(error).what)}`);
  const poll = async () => {
    const activeWarnings = new Set<string>();
    for (const network of ports.installation.state.networks.filter(({ wanted, stage }) => wanted && stage === 'ready')) {
      await recordDowntime(ports, network).catch(onFailure);
      for (const title of await warningsOf(ports, network)) {
        const key = `${network.id} ${english(title)}`;
        activeWarnings.add(key);
        if (Date.now() - (notifiedAtMs.get(key) ?? 0) < DAY_MS) continue;
        notifiedAtMs.set(key, Date.now());
        const body = say`The Overview of ${network.name} says what to do.`;
        ports.notify({ about: { kind: 'network', id: network.id, side: 'owner' }, title, body });
      }
    }
    for (const key of notifiedAtMs.keys()) if (!activeWarnings.has(key)) notifiedAtMs.delete(key);
  };
  new ServiceScheduler(({ event }) => ports.log(event)).start().repeat('networks-not-watched', sampleMs, poll, { onFailure });
}

/** Lists a network's parts, each with the id and the state of its service. */
function partsOf({ services, appFolders }: WatchPorts, { id, groups, proxies }: NetworkRecord) {
  const isNode = holdsNode(appFolders.network(id));
  // A hosted network can run as a node: a bundle of services behind one front process, which accepts their connections.
  // The authority (`pkg`) and the storage nodes (`proxy`) then count as down while the front is down.
  const front = isNode ? services.stateOf(`front-${id}`) : 'running';
  const numbered = (kind: NetworkPart['kind'], length: number) => Array.from({ length }, (_, index) => ({ kind, number: index + 1 }));
  return [...numbered('validator', isNode ? 1 : groups.length), ...numbered('pkg', 1), ...numbered('proxy', isNode ? 1 : proxies)].map(
    (part) => {
      const service = part.kind === 'pkg' ? `pkg-${id}` : `${part.kind}-${id}-${part.number}`;
      return { part, service, state: front === 'running' || part.kind === 'validator' ? services.stateOf(service) : front };
    },
  );
}

async function recordDowntime(ports: WatchPorts, network: NetworkRecord): Promise<void> {
  const parts = partsOf(ports, network);
  // A network that is starting, or waits for the first unlock, has no failure to record.
  if (parts.some(({ state }) => state === 'starting') || parts.every(({ state }) => state === 'stopped')) return;
  const home = ports.appFolders.network(network.id);
  const down = parts.filter(({ state }) => state !== 'running').map(({ part }) => part);
  const spans = withSample(await lastDayOf(home), down, Date.now(), 4 * sampleMs);
  await writeFileAtomically(dayFile(home), utf8(JSON.stringify(spans)));
}

async function warningsOf(ports: WatchPorts, network: NetworkRecord): Promise<Sentence[]> {
  const parts = partsOf(ports, network);
  const storageServices = parts.filter(({ part, state }) => part.kind === 'proxy' && state === 'running');
  const home = ports.appFolders.network(network.id);
  // If the services are bundled as a node, all storage nodes run in one process, so ask that process about each of them by index.
  const requests = holdsNode(home) ? storageNumbersIn(home).map((index) => ({ index })) : [{}];
  const full = await Promise.all(
    storageServices.flatMap(({ service }) => requests.map((request) => isNearlyFull(ports.services, service, request))),
  );
  const schedule = await scheduleView(home, Date.now()).catch((error: unknown) => ({ failure: error, isOverdue: false }));
  return [
    ...(parts.some(({ state, service }) => state === 'failing' || ports.services.isFailing(service))
      ? [say`A part of your network is down`]
      : []),
    ...(full.includes(true) ? [say`A storage node has used 80 % of a quota`] : []),
    ...(schedule?.failure ? [say`A scheduled backup failed`] : []),
    ...(schedule?.isOverdue && !schedule.failure ? [say`A backup is overdue`] : []),
  ];
}

async function isNearlyFull(services: Services, proxy: string, request: { index?: number }): Promise<boolean> {
  const statusCall = services.call<{ readonly storage: ProxyStorage | null }>(proxy, 'status', request).catch(() => null); // its state shows it
  const storage = (await Promise.race([statusCall, wait(timeoutMs, null)]))?.storage;
  return storage != null && nearlyUsedQuotas(storage).length > 0;
}
