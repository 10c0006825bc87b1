/** One company's computer: a real node with all its roles in this process, a clock, a disk, and what its operator does. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { endpointHome, ownNodeCard, type RoleName, roleNames } from '../../../core/network/company/node-folder.ts';
import { createNode } from '../../../core/network/node/creation.ts';
import { nodeStatus } from '../../../core/network/node/status.ts';
import type { NodeStatusView } from '../../../core/network/operations/node-status.ts';
import { nodeAddress } from '../../../core/network/rules/nodes/card.ts';
import type { OrderingStatus } from '../../../core/network/validator/ports/rbft-ordering.ts';
import type { AuthorityOperatorClient } from '../../../core/platform/clients/authority.ts';
import type { ServiceLog } from '../../../core/platform/http/server/http-service.ts';
import { ServiceScheduler } from '../../../core/platform/scheduler/service-scheduler.ts';
import { openForBackup, restoreBackup, saveBackup } from '../../../core/program/backup/backup.ts';
import { type RunningNode, startNode } from '../../../core/program/node-runtime/manager.ts';
import type { RoleLaunch } from '../../../core/program/node-runtime/roles/context.ts';
import { startRole } from '../../../core/program/node-runtime/roles/role.ts';
import { openOwnAuthority } from '../../../core/program/operator/operator.ts';
import { type Ask, honest } from '../../kit/ledger/lying-node.ts';
import { cheapCost } from '../../kit/runner/cheap-passphrase.ts';
import { fullDisks, readOnlyDisks } from './disks.ts';
import { validatorAt } from './link.ts';
import type { Story } from './story.ts';
import type { VirtualTime } from './time.ts';

export const lock = { passphrase: 'a passphrase of the simulator', cost: cheapCost };

/** An honest node never logs these. */
const faultEvents = ['request-failed', 'misbehaviour', 'votes-lost', 'ledger-damaged', 'stop-failed'];
const notedEvents = /judge|verdict|plan-(delayed|ended)|failed|-not-(?!reached)/;

export class Company {
  readonly name: string;
  readonly home: string;
  /** The node's present and former origins. */
  readonly origins = new Set<string>();
  /** Covers the tasks of all roles. */
  readonly scheduler: ServiceScheduler;
  clockErrorMs = 0;
  /** What the chain endpoint does to its answers. */
  lie = honest;
  readonly #story: Story;
  readonly #launches = new Map<RoleName, RoleLaunch>();
  readonly #roles = new Map<RoleName, Awaited<ReturnType<typeof startRole>>>();
  #manager: RunningNode | undefined;

  constructor(name: string, folder: string, time: VirtualTime, story: Story) {
    this.name = name;
    this.home = join(folder, name);
    this.#story = story;
    this.scheduler = new ServiceScheduler(this.#log, { clock: time.clockOf(this), timers: time.servers });
  }

  get isRunning(): boolean {
    return this.#manager !== undefined;
  }

  /** What the simulator has done to this computer. */
  get faults(): string[] {
    if (!this.isRunning) return [`${this.name} is off`];
    const faults = roleNames.filter((role) => !this.#roles.has(role)).map((role) => `${this.name} has no ${role}`);
    if (this.clockErrorMs !== 0) faults.push(`${this.name} has a wrong clock`);
    if (fullDisks.has(this.home)) faults.push(`${this.name} has a full disk`);
    if (readOnlyDisks.has(this.home)) faults.push(`${this.name} has a read-only disk`);
    return faults;
  }

  /** Without its front, a node is as if behind a firewall: it dials out, but nobody can dial its port for members. */
  get isReachable(): boolean {
    return this.#roles.has('front');
  }

  get validators(): OrderingStatus[] {
    return [...(this.#roles.get('validators')?.services.values() ?? [])].flatMap(({ status }) => status?.() ?? []);
  }

  /** Asks the first validator, which does not lie. */
  readonly ask: Ask = (call) => validatorAt(this.#roles.get('validators')?.services.get(endpointHome)?.url)(call);

  async create(): Promise<void> {
    await createNode({ home: this.home, lock, name: this.name });
    await this.open();
  }

  /** Starts a node whose folder exists, for the first time in this run. */
  async open(): Promise<void> {
    this.origins.add((await ownNodeCard(this.home)).url);
    await this.start();
  }

  async start(): Promise<void> {
    const roles = (launch: RoleLaunch) => void this.#launches.set(launch.role, launch);
    this.#manager = await startNode({ home: this.home, lock, log: this.#log, roles, world: this.scheduler.world });
    for (const role of roleNames) await this.startRole(role);
  }

  async stop(): Promise<void> {
    for (const role of roleNames.toReversed()) await this.stopRole(role);
    await this.#manager?.stop();
    this.#manager = undefined;
  }

  async startRole(role: RoleName): Promise<void> {
    this.#roles.set(role, await startRole(this.#launches.get(role) as RoleLaunch, this.#log, this.scheduler.world));
  }

  async stopRole(role: RoleName): Promise<void> {
    await this.#roles.get(role)?.stop();
    this.#roles.delete(role);
  }

  async address(): Promise<string> {
    return nodeAddress(await ownNodeCard(this.home));
  }

  authority(): Promise<AuthorityOperatorClient> {
    return openOwnAuthority(this.home, lock);
  }

  status(): Promise<NodeStatusView> {
    // A company that has left does not wait for the earlier requests here, so the members must cope with its loss.
    const countRequests = async () => 0;
    return nodeStatus(this.home, () => this.authority(), countRequests, this.scheduler.world.clock);
  }

  async saveBackup(): Promise<void> {
    await saveBackup(await openForBackup(this.home, lock), `${this.home}.backup`, lock.passphrase, { cost: lock.cost, replaces: true });
  }

  async loseComputer(): Promise<void> {
    await this.stop();
    await rm(this.home, { recursive: true });
  }

  async restoreBackup(options: { readonly sameValidators: boolean }): Promise<void> {
    await restoreBackup(`${this.home}.backup`, lock.passphrase, this.home, lock, options);
    await this.start();
  }

  readonly #log: ServiceLog = ({ event, data }) => {
    const line = () => `${this.name} logs ${event} ${JSON.stringify(data)}`;
    const isExpected = event === 'request-failed' && readOnlyDisks.has(this.home) && line().includes('EROFS');
    if (faultEvents.includes(event) && !isExpected) this.#story.addFault(line());
    else if (notedEvents.test(event)) this.#story.add(line());
  };
}
