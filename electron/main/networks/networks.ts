/**
 * Creates, starts and stops the networks that this app hosts. Each part of a network runs in its own process: each group of validators, the
 * authority that admits members (PKG), each storage node (proxy), and the operator's service. A network's folder holds either these single
 * services, or a node, which bundles one company's services (node-services.ts). A network starts when the app is unlocked, and runs until
 * the user stops it or the app quits. A network or group that the user has stopped stays stopped until the user starts it.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { AppError, isAppError } from '../../../core/base/app-error.ts';
import { loopbackHosts } from '../../../core/base/hosts.ts';
import { english, say } from '../../../core/base/sentence.ts';
import { hasSchedule } from '../../../core/network/company/backup-schedule.ts';
import type { OperatorRequest } from '../../../core/network/operations/operator.ts';
import { type CallContext, viewOfError } from '../../../core/platform/hosting/link.ts';
import { networkFolders } from '../../../core/platform/network-file/folders.ts';
import { progressView } from '../../../core/platform/operations/shapes.ts';
import { firstProxies } from '../../../core/platform/rules/network/network-proxies.ts';
import { textFile } from '../../../core/platform/system/text-file.ts';
import type { RequestOf } from '../../ipc-contract.ts';
import { type OwnNetworkView, ownNetworkView } from '../../views.ts';
import type { NetworkRecord } from '../installation/installation.ts';
import { whileForgetting, whileMaking } from '../installation/unfinished-folders.ts';
import type { MainPorts } from '../main-ports.ts';
import type { ServicePlan } from '../services/supervisor.ts';
import { newLocalId } from '../services/tasks.ts';
import { networkIdentity, networkOf, readNetworkText } from './network-files.ts';
import { holdsLoneNode, holdsNode, networkService, nodeServices } from './node-services.ts';

export interface NetworkPorts extends MainPorts {
  key(): Uint8Array;
  /** Like `key`, returns the key that encrypts the app's secrets. Use it for services that may run while the app is locked. */
  serviceKey(): Uint8Array;
  onEvent(service: string, event: string, value: unknown): void;
  /**
   * Called after a network of protocol version 1 has been upgraded to version 2, and its services have started with the new network file.
   */
  onUpgraded(id: string): void;
  /**
   * Reports a change in the result of {@link Networks.views}.
   * This callback is needed only if neither the installation nor the supervisor reports the change.
   */
  changed(): void;
}

/** A step that calls the operator's service, whose id it receives. */
type OperatorStep = (operator: string) => Promise<unknown>;

const savedBackup = z.object({ savedAtMs: z.int() });
const upgradeResponse = ownNetworkView.pick({ proxies: true });
const creationResponse = ownNetworkView.pick({ name: true, development: true, groups: true, proxies: true, threshold: true });

export class Networks {
  readonly #ports: NetworkPorts;
  /** One promise for each network that is being created, by network id. */
  readonly #builds = new Map<string, Promise<void>>();
  /** One promise for each network whose folder is becoming a node. */
  readonly #conversions = new Map<string, Promise<void>>();

  constructor(ports: NetworkPorts) {
    this.#ports = ports;
  }

  views(): OwnNetworkView[] {
    const { installation, services } = this.#ports;
    return installation.state.networks.map(({ wanted: _, stoppedGroups: _stopped, plan, ...record }) => {
      const network = this.#isNode(record.id) ? { ...record, isNode: true, groups: [], proxies: 0 } : { ...record, isNode: false };
      if (this.#conversions.has(network.id)) return { ...network, state: 'starting' };
      if (plan !== undefined) return { ...network, state: this.#builds.has(network.id) ? 'starting' : 'stopped' };
      const states = this.#servers(network).map(({ id }) => services.stateOf(id));
      const running = states.filter((state) => state === 'running').length;
      const isStarting = states.some((state) => state === 'starting' || state === 'restarting');
      const partly = isStarting ? 'starting' : 'partly-running';
      const state = running === states.length ? 'running' : states.every((each) => each === 'stopped') ? 'stopped' : partly;
      return { ...network, state };
    });
  }

  /**
   * Creates and starts a network that this company runs alone, as one node. Returns the network's id. A failed creation leaves no files.
   */
  async host(node: OperatorRequest<'ownNetwork.foundNode'>, context: CallContext): Promise<string> {
    const { services, appFolders } = this.#ports;
    const id = newLocalId();
    const home = appFolders.network(id);
    const make = async () => {
      await this.#inNewOperator(id, (operator) => services.call(operator, 'ownNetwork.foundNode', node, scaled(context, 0, 0.85)));
      const { name, development } = (await networkOf(await readNetworkText(networkFileIn(home)))).network;
      this.#register({ id, name, development, groups: [], proxies: 0, threshold: 0, stage: 'ready' });
    };
    await whileMaking(home, make, () => services.stop(operatorId(id))).catch(withPortAdvice);
    await this.start(id, scaled(context, 0.85, 1));
    return id;
  }

  /**
   * Creates and starts a network of separate services without a node, such as the sample network.
   * If `plan.founding` names other companies, creates this company's node instead, and proposes to found the network together.
   * `plan.tls` holds file paths, not the window's file tokens. A failure leaves no files.
   */
  async create(plan: RequestOf<'ownNetwork.create'> & { readonly withQualityKey?: boolean }, context: CallContext): Promise<string> {
    const { services, appFolders } = this.#ports;
    const { name, host, tls, founding } = plan;
    if (founding !== undefined) {
      const invite = (operator: string) => services.call(operator, 'ownNetwork.found', { name, addresses: founding.founders }, context);
      return this.createNode({ name: founding.company, host, tls, port: 0, validatorPort: 0 }, invite);
    }
    const id = newLocalId();
    const make = () => this.#build(id, plan, scaled(context, 0, 0.85));
    await whileMaking(appFolders.network(id), make, () => services.stop(operatorId(id)));
    await this.start(id, scaled(context, 0.85, 1));
    return id;
  }

  /** Creates a network's folder, or finishes an interrupted founding. Then adds the network to the installation file. */
  #build(id: string, plan: RequestOf<'ownNetwork.create'>, context: CallContext): Promise<void> {
    const { services } = this.#ports;
    const build = async () => {
      const init: OperatorStep = (operator) => services.call(operator, 'ownNetwork.init', plan, context);
      const network = await this.#inNewOperator(id, init, plan.proxies).finally(() => {
        this.#builds.delete(id);
        this.#ports.changed();
      });
      this.#register({ id, ...creationResponse.parse(network), stage: 'ready' });
    };
    return this.#builds.getOrInsertComputed(id, build);
  }

  #register(network: Omit<NetworkRecord, 'wanted' | 'stoppedGroups' | 'lastBackupAtMs'>): void {
    const { installation } = this.#ports;
    const others = installation.state.networks.filter(({ id }) => id !== network.id);
    installation.update({ networks: [...others, { ...network, wanted: true, stoppedGroups: [], lastBackupAtMs: null }] });
  }

  /** Creates and starts a company's node. `finish` is the last step of the creation. */
  createNode(node: OperatorRequest<'ownNetwork.initNode'> & { readonly name: string }, finish?: OperatorStep): Promise<string> {
    return this.#createCompany('ownNetwork.initNode', node, finish);
  }

  createAuthority(plan: RequestOf<'ownNetwork.createAuthority'>): Promise<string> {
    return this.#createCompany('ownNetwork.initAuthority', plan);
  }

  /** Creates and starts a node or an authority that has not joined a network yet. A failure leaves no files. */
  async #createCompany(
    method: string,
    typed: { readonly name: string; readonly host?: string | undefined },
    finish?: OperatorStep,
  ): Promise<string> {
    const { services, appFolders } = this.#ports;
    // The form always asks for a host, and a loopback host means that the company serves only this computer.
    const plan = loopbackHosts.includes(typed.host ?? '') ? { ...typed, host: undefined } : typed;
    const id = newLocalId();
    const shape = { id, groups: [], proxies: 0 };
    const make = async () => {
      await this.#inNewOperator(id, (operator) => services.call(operator, method, plan));
      await Promise.all(this.#servers(shape).map((server) => services.start(server)));
      if (finish !== undefined) await this.#inNewOperator(id, finish);
      this.#register({ ...shape, name: plan.name, stage: 'unjoined', development: false, threshold: 0 });
    };
    await whileMaking(appFolders.network(id), make, () => Promise.all(this.#servers(shape).map((server) => services.stop(server.id))));
    return id;
  }

  /** Converts a network's folder into a node, and starts the node. If the conversion fails, the services that were running start again. */
  async becomeNode(id: string, { staysAlone, ...node }: Omit<RequestOf<'ownNetwork.becomeNode'>, 'networkId'>): Promise<void> {
    const { services, installation } = this.#ports;
    const conversion = staysAlone ? 'ownNetwork.foundNode' : 'ownNetwork.initNode';
    const ended = Promise.withResolvers<void>();
    this.#conversions.set(id, ended.promise);
    try {
      await this.#stopServices(id);
      await this.#inNewOperator(id, (operator) => services.call(operator, conversion, node)).catch(withPortAdvice);
      // Earlier backups lack the node's keys, so the app must ask for a new backup.
      // A node runs all its validators in one process, so it has no stopped groups.
      installation.updateNetwork(id, { lastBackupAtMs: null, wanted: true, stoppedGroups: [] });
    } finally {
      await this.#resume(id).finally(() => {
        this.#conversions.delete(id);
        ended.resolve();
        this.#ports.changed();
      });
    }
  }

  /** Runs `step` in the operator's process. Stops that process afterwards, because `step` may leave the keys of services in its memory. */
  async #inNewOperator(id: string, step: OperatorStep, proxies = 0): Promise<unknown> {
    const { services } = this.#ports;
    try {
      await services.start(this.#operator(id, proxies));
      return await step(operatorId(id));
    } finally {
      await services.stop(operatorId(id));
    }
  }

  /** Sets the blockchain node from which the authority reads the chain, and restarts the authority if it is running. */
  async setNode(id: string, url: string | null): Promise<void> {
    const { services } = this.#ports;
    await services.call(await this.operatorOf(id), 'setNode', { url });
    if (services.stateOf(`pkg-${id}`) === 'stopped') return;
    await services.stop(`pkg-${id}`);
    await services.start(this.#servers({ id, groups: [], proxies: 0 }).find(({ kind }) => kind === 'pkg') as ServicePlan);
  }

  #isNode(id: string): boolean {
    return holdsNode(this.#ports.appFolders.network(id));
  }

  /** Starts the whole network, including its stopped groups. @throws the AppError of the first service that failed */
  async start(id: string, context?: CallContext): Promise<void> {
    this.#ports.installation.updateNetwork(id, { wanted: true, stoppedGroups: [] });
    await this.#resume(id, context);
  }

  /**
   * Starts the services that the user has not stopped: first the validators, then the PKG and the proxies.
   * If one service fails, the others still start. @throws the AppError of the first service that failed
   */
  async #resume(id: string, { signal, onProgress }: CallContext = silent): Promise<void> {
    const { services } = this.#ports;
    const { plan } = this.#record(id);
    // An older release began this network, when it needed no consent to be open.
    if (plan !== undefined) await this.#build(id, { ...plan, open: true }, { signal, onProgress });
    const failures: unknown[] = [];
    const noteFailure = (error: unknown) => void failures.push(error);
    const startAll = (plans: readonly ServicePlan[], onStarted: () => void) =>
      Promise.all(plans.map((plan) => services.startAnew(plan).then(onStarted, noteFailure)));
    onProgress({ step: 'start-validator', fraction: 0 });
    await startAll(this.#wantedServers(id).filter(startsFirst), () => undefined);
    // Upgrade the network before the PKG and the proxies start, because they read the network file at startup.
    const wasUpgraded = await this.#upgrade(id).catch(noteFailure);
    // The user may have stopped the network meanwhile, so read the record again.
    const others = this.#wantedServers(id).filter((server) => !startsFirst(server));
    let started = 0;
    const reportProgress = (kind: string) => onProgress({ step: `start-${kind}`, fraction: (1 + started) / (1 + others.length) });
    reportProgress('pkg');
    await startAll(others, () => {
      started++;
      reportProgress('proxy');
    });
    if (wasUpgraded) this.#ports.onUpgraded(id);
    this.#catchUp(id);
    void this.followSchedule(id).catch(() => undefined); // the service's state shows the error
    if (failures.length > 0) throw failures[0];
  }

  #wantedServers(id: string): ServicePlan[] {
    const record = this.#record(id);
    const stopped = record.stoppedGroups.map((group) => groupId(id, group));
    return record.wanted ? this.#servers(record).filter((server) => !stopped.includes(server.id)) : [];
  }

  /** Runs the process for scheduled backups if the network runs and has a schedule, and stops it otherwise. */
  async followSchedule(id: string): Promise<void> {
    const { services, installation, appFolders } = this.#ports;
    const home = appFolders.network(id);
    if (!hasSchedule(home) || services.stateOf(`pkg-${id}`) === 'stopped' || !this.#record(id).wanted)
      return services.stop(schedulerId(id));
    await services.startAnew({
      id: schedulerId(id),
      kind: 'scheduler',
      belongsTo: id,
      configuration: () => ({ home, key: this.#ports.serviceKey() }),
      peers: [],
      handlers: {
        // The backup needs a copy of the blockchain's database (the ledger), and may get it only from a running validator.
        // If the backup opened a stopped validator's ledger, that validator could not restart.
        copyLedger: async ({ folder }: { readonly folder: string }) => {
          if (await this.copyLedger(id, folder)) return true;
          throw noValidatorRuns();
        },
      },
      onEvent: (event, value) => {
        const saved = event === 'backup-saved' ? savedBackup.safeParse(value).data : undefined;
        if (saved !== undefined) installation.updateNetwork(id, { lastBackupAtMs: saved.savedAtMs });
        this.#ports.onEvent(schedulerId(id), event, value);
      },
    });
  }

  /**
   * Marks the network as ready if this company's authority has just joined the network.
   * Then asks the operator process to apply any changes in the network file. That process also sends new members their starting coins.
   */
  #catchUp(id: string): void {
    const { services, installation, appFolders, log } = this.#ports;
    if (services.stateOf(`pkg-${id}`) === 'stopped' || !existsSync(networkFileIn(appFolders.network(id)))) return;
    const work = async () => {
      if (this.#record(id).stage === 'unjoined') {
        const { name, development } = (await networkOf(await this.networkFile(id))).network;
        installation.updateNetwork(id, { name, development, stage: 'ready' });
      }
      const operator = await this.operatorOf(id);
      for (const method of ['followNetwork', 'sendStartingCoins']) await services.call(operator, method, {});
    };
    work().catch((error: unknown) =>
      log(`the operator's background work failed, retrying at the next unlock: ${english(viewOfError(error).what)}`),
    );
  }

  /**
   * Upgrades a network that was created with protocol version 1, by adding the market contract of version 2. The chain must be running.
   * Returns false if no upgrade was needed.
   */
  async #upgrade(id: string): Promise<boolean> {
    const { stage, wanted } = this.#record(id);
    if (stage === 'unjoined' || !wanted || this.#conversions.has(id)) return false;
    if ((await networkOf(await this.networkFile(id))).network.markets.length > 0) return false;
    const { services, installation } = this.#ports;
    const operator = await this.operatorOf(id);
    const { proxies } = upgradeResponse.parse(await services.call(operator, 'ownNetwork.upgrade', {}));
    // The operator process must restart to see the new network file and the new number of proxies.
    await services.stop(operator);
    installation.updateNetwork(id, { proxies });
    return true;
  }

  /** Stops a network's services. The validators stop last. */
  async stop(id: string): Promise<void> {
    this.#ports.installation.updateNetwork(id, { wanted: false });
    await this.#stopServices(id);
  }

  async #stopServices(id: string): Promise<void> {
    const { services } = this.#ports;
    const servers = this.#servers(this.#record(id));
    await services.stop(schedulerId(id));
    await services.stop(operatorId(id));
    for (const { id: server } of servers.reverse()) await services.stop(server);
  }

  /** Stops a network and deletes its folder, including its chain and keys. @throws AppError `NETWORK_UNKNOWN` */
  async remove(id: string): Promise<void> {
    await this.stop(id);
    const { installation, appFolders } = this.#ports;
    await whileForgetting(appFolders.network(id), () =>
      installation.update({ networks: installation.state.networks.filter((known) => known.id !== id) }),
    );
  }

  /** Starts one group of validators. @throws AppError `NETWORK_UNKNOWN`, `GROUP_UNKNOWN`, or the service's startup error */
  async startGroup(id: string, group: number): Promise<void> {
    const plan = this.#group(id, group);
    this.#setGroupStopped(id, group, false);
    await this.#ports.services.startAnew(plan);
  }

  /**
   * Stops one group of validators. The group stays stopped until the user starts the group or the whole network.
   * @throws AppError `NETWORK_UNKNOWN`, `GROUP_UNKNOWN`
   */
  async stopGroup(id: string, group: number): Promise<void> {
    const plan = this.#group(id, group);
    this.#setGroupStopped(id, group, true);
    await this.#ports.services.stop(plan.id);
  }

  #setGroupStopped(id: string, group: number, isStopped: boolean): void {
    const others = this.#record(id).stoppedGroups.filter((stopped) => stopped !== group);
    this.#ports.installation.updateNetwork(id, { stoppedGroups: isStopped ? [...others, group] : others });
  }

  #group(id: string, group: number): ServicePlan {
    const plan = this.#servers(this.#record(id)).filter(({ kind }) => kind === 'validator')[group];
    if (plan !== undefined) return plan;
    throw new AppError('GROUP_UNKNOWN', {
      what: say`This network has no group ${group + 1}.`,
      consequence: 'Nothing was started or stopped.',
      remedy: 'Choose one of the groups that are listed.',
    });
  }

  servicesOf(id: string): string[] {
    return [operatorId(id), schedulerId(id), ...this.#servers(this.#record(id)).map((plan) => plan.id)];
  }

  /**
   * Starts the networks and groups that the user has not stopped, if the setting `startNetworks` is on. Call it after the app is unlocked.
   */
  async startWanted(): Promise<void> {
    const { installation } = this.#ports;
    if (!installation.state.settings.startNetworks) {
      for (const { id } of installation.state.networks) this.#catchUp(id);
      return;
    }
    // Failures are not reported here, because each service's state shows its error.
    await Promise.allSettled(installation.state.networks.filter(({ wanted }) => wanted).map(({ id }) => this.#resume(id)));
  }

  /** Returns the id of a network's operator service, and starts that service if needed. */
  async operatorOf(id: string): Promise<string> {
    await this.#conversions.get(id);
    await this.#ports.services.start(this.#operator(id, this.#record(id).proxies));
    return operatorId(id);
  }

  /**
   * Finds the running group of validators with the most blocks, and copies its ledger to `folder`. Returns false if no group is running.
   */
  async copyLedger(id: string, folder: string): Promise<boolean> {
    const { services } = this.#ports;
    // A node needs no copy from here, because its backup gets the ledger directly from the node's validators.
    if (this.#isNode(id)) return false;
    const running = this.#servers(this.#record(id)).filter((plan) => plan.kind === 'validator' && services.stateOf(plan.id) === 'running');
    const { authority } = (await networkOf(await this.networkFile(id))).network;
    const groupHeights = await Promise.all(
      running.map(async (plan) => ({ plan, ...(await services.call<{ readonly height: number }>(plan.id, 'standing', { authority })) })),
    );
    const [highest] = groupHeights.sort((one, other) => other.height - one.height);
    if (highest === undefined) return false;
    await services.call(highest.plan.id, 'copyLedger', { folder });
    return true;
  }

  /** Registers a network after a backup has been restored into the network's folder. @throws AppError `NETWORK_HERE_ALREADY` */
  async takeIn(id: string, groups: readonly number[], lastBackupAtMs: number): Promise<void> {
    const { installation, appFolders } = this.#ports;
    const text = await readNetworkText(networkFileIn(appFolders.network(id)));
    const { network } = await networkOf(text);
    const known = await this.idOfFile(text);
    if (known !== null) throw hereAlready(this.nameOf(known));
    const { name, development } = network;
    const { proxies, threshold } = firstProxies(network);
    const record: NetworkRecord = {
      id,
      name,
      development,
      threshold,
      proxies: existsSync(join(appFolders.network(id), 'proxy-1')) ? proxies.length : 0,
      groups: [...groups],
      stage: 'ready',
      wanted: true,
      stoppedGroups: [],
      lastBackupAtMs,
    };
    // Some profiles of this network may have been restored before the network. Link those profiles to the network by setting `networkId`.
    const identity = await networkIdentity(text);
    const profilesInNetwork = new Set<string>();
    for (const profile of installation.state.profiles) {
      const own = await readNetworkText(join(appFolders.profile(profile.id), 'network.json')).then(networkIdentity, () => null); // a damaged profile must not block the restore
      if (own === identity) profilesInNetwork.add(profile.id);
    }
    installation.update({
      networks: [...installation.state.networks, record],
      profiles: installation.state.profiles.map((profile) => (profilesInNetwork.has(profile.id) ? { ...profile, networkId: id } : profile)),
    });
  }

  networkFile(id: string): Promise<string> {
    this.#record(id);
    return textFile(networkFileIn(this.#ports.appFolders.network(id)), say`the file of this network`);
  }

  /** Returns the id of the network that the given network file describes. Returns null if this installation does not run that network. */
  async idOfFile(text: string): Promise<string | null> {
    const identity = await networkIdentity(text);
    for (const { id } of this.#ports.installation.state.networks) {
      const own = await this.networkFile(id).then(networkIdentity, () => null); // an unreadable network must not block joining another
      if (own === identity) return id;
    }
    return null;
  }

  /** @throws AppError `NETWORK_UNKNOWN` */
  homeOf(id: string): string {
    return this.#ports.appFolders.network(this.#record(id).id);
  }

  nameOf(id: string): string {
    return this.#record(id).name;
  }

  #record(id: string): NetworkRecord {
    const network = this.#ports.installation.state.networks.find((known) => known.id === id);
    if (network !== undefined) return network;
    throw new AppError('NETWORK_UNKNOWN', {
      what: 'This network is not among the networks that were created on this computer.',
      consequence: 'Nothing was changed.',
      remedy: 'Choose one of the networks that are listed.',
    });
  }

  #operator(id: string, proxies: number): ServicePlan {
    const home = this.#ports.appFolders.network(id);
    const peers = Array.from({ length: this.#isNode(id) ? 1 : proxies }, (_, position) => ({
      id: `proxy-${id}-${position + 1}`,
      name: `proxy-${position + 1}`,
    }));
    return { ...networkService(id, this.#ports.onEvent, 'operator', operatorId(id), () => ({ home, key: this.#ports.key() })), peers };
  }

  #servers({ id, groups, proxies }: Pick<NetworkRecord, 'id' | 'groups' | 'proxies'>): ServicePlan[] {
    const { services, installation, appFolders } = this.#ports;
    const onEvent = (service: string, event: string, value: unknown) => {
      if (['pseudonyms-enrolled', 'network-joined', 'network-file-renewed'].includes(event)) this.#catchUp(id);
      // The authority has received a new key share, its piece of the network's secret.
      // Earlier backups lack that piece, so the app asks for a new backup.
      if (event === 'share-received') installation.updateNetwork(id, { lastBackupAtMs: null });
      // A company that runs the network alone makes and approves every proposal itself, so it needs no notification.
      if (event === 'approval-needed' && holdsLoneNode(appFolders.network(id))) return;
      this.#ports.onEvent(service, event, value);
    };
    if (this.#isNode(id)) return nodeServices(id, appFolders.network(id), { services, key: () => this.#ports.serviceKey(), onEvent });
    const folders = networkFolders(appFolders.network(id), { groups, proxies });
    const server = (kind: ServicePlan['kind'], name: string, homes: readonly string[]) =>
      networkService(id, onEvent, kind, name, () => ({ homes, key: this.#ports.serviceKey() }));
    return [
      // The validators of a group run in one process, so each validator can reuse the verification results of the others.
      ...folders.validators.map((homes, group) => server('validator', groupId(id, group), homes)),
      server('pkg', `pkg-${id}`, [folders.pkg]),
      ...folders.proxies.map((home, position) => server('proxy', `proxy-${id}-${position + 1}`, [home])),
    ];
  }
}

const silent: CallContext = { signal: new AbortController().signal, onProgress: () => undefined };

/** Returns a context that maps progress from the range 0 to 1 onto the range `from` to `to`. The mapped progress never goes back. */
export function scaled({ signal, onProgress }: CallContext, from: number, to: number): CallContext {
  let fraction = from;
  return {
    signal,
    onProgress: (value) => {
      const progress = progressView.safeParse(value).data;
      if (progress === undefined) return;
      fraction = Math.max(fraction, from + (progress.fraction ?? 0) * (to - from));
      onProgress({ ...progress, fraction });
    },
  };
}

function startsFirst({ kind }: ServicePlan): boolean {
  return kind !== 'pkg' && kind !== 'proxy';
}

function networkFileIn(home: string): string {
  return networkFolders(home, { proxies: 0, groups: [] }).networkFile;
}

/**
 * Rethrows an error.
 * For an error about a port, replaces the advice, because the original names command-line flags that the app does not have.
 */
function withPortAdvice(error: unknown): never {
  if (!isAppError(error) || (error.code !== 'SERVICE_PORT_TAKEN' && error.code !== 'SERVICE_NOT_LISTENING')) throw error;
  const remedy =
    error.code === 'SERVICE_PORT_TAKEN'
      ? say`Enter another port, or stop that program.`
      : say`Enter a port above 1023. To use port 443 on Linux, host the network with the command line.`;
  throw new AppError(error.code, { ...error.sentences, remedy }, { data: error.data, cause: error });
}

function hereAlready(name: string): AppError {
  return new AppError('NETWORK_HERE_ALREADY', {
    what: say`This network is already on this computer as ${name}. A network must never run twice.`,
    consequence: 'Nothing was restored, and the backup was not changed.',
    remedy:
      'Keep using the existing network. If that network is broken, stop it, and remove it together with its profiles. Then restore the backup.',
  });
}

function noValidatorRuns(): AppError {
  return new AppError('BACKUP_WITHOUT_VALIDATOR', {
    what: 'No validator is running, so the chain cannot be saved.',
    consequence: 'No backup was made, and none was removed.',
    remedy: 'Start the validators. The backup is tried again within 15 minutes.',
  });
}

function groupId(network: string, group: number): string {
  return `validator-${network}-${group + 1}`;
}

function schedulerId(network: string): string {
  return `scheduler-${network}`;
}

function operatorId(network: string): string {
  return `operator-${network}`;
}
