/** One member's computer: a home, the program that `vouchsafe run` keeps going on it, a clock, and a connection to the chain. */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { createPhrase, type PseudonymKeys } from '../../../core/crypto/key-derivation.ts';
import { createDelegateHome, type DelegateGrant } from '../../../core/features/delegates/grant.ts';
import { providerOf } from '../../../core/platform/chain/connection/connect.ts';
import { commandOptions } from '../../../core/platform/hosting/link.ts';
import type { OpenHomeConfig } from '../../../core/platform/member/home/open-home.ts';
import type { Call, MemberContext, MemberEvents, MemberHost } from '../../../core/platform/member/work/member-context.ts';
import { proxyClients } from '../../../core/platform/network-file/proxy-clients.ts';
import type { HealthView } from '../../../core/platform/operations/health.ts';
import { createProver } from '../../../core/platform/proving/prover.ts';
import { openForBackup, restoreBackup, saveBackup } from '../../../core/program/backup/backup.ts';
import { createMemberHome } from '../../../core/program/home/home-opening.ts';
import { ReopeningProgram, restoreAndClose } from '../../../core/program/member/reopening-program.ts';
import { runEnded } from '../../../core/program/member/run/messages.ts';
import { proveByTrapdoor } from '../../bench/trapdoor.ts';
import { seededRandom } from '../../kit/runner/seeded-random.ts';
import { lock } from './company.ts';
import { ChainLink } from './link.ts';
import { COIN, type SimulatedNetwork } from './network.ts';
import { SlotLink } from './slot-link.ts';
import { linksByClock } from './stand-ins/service-connection.ts';
import type { Story } from './story.ts';
import type { VirtualTime } from './time.ts';

export const STARTING_WEI = 1000n * COIN;

export interface Environment {
  readonly seed: number;
  readonly folder: string;
  readonly time: VirtualTime;
  readonly story: Story;
  readonly network: SimulatedNetwork;
}

export class Computer {
  readonly name: string;
  readonly home: string;
  readonly link = new ChainLink();
  readonly slots = new SlotLink();
  address: Hex = '0x';
  keys!: PseudonymKeys;
  clockErrorMs = 0;
  /** The member's delegate, with the balance that the member has asked for. */
  delegate: { readonly number: number; readonly address: Hex; wei: bigint } | undefined;
  /** Whether the home has lost purchases that may have left the storage nodes since. */
  hasLostData = false;
  isFromBackup = false;
  confirmedName: string | undefined;
  /** The health that this home has last announced, by kind and id. */
  readonly announced = new Map<string, HealthView>();
  readonly #environment: Environment;
  readonly #config: OpenHomeConfig;
  readonly #phrase: string;
  #program: ReopeningProgram | undefined;

  constructor(name: string, environment: Environment) {
    const random = seededRandom(`${environment.seed} ${name}`);
    this.name = name;
    this.home = join(environment.folder, name);
    this.#environment = environment;
    this.#phrase = createPhrase(random);
    const clock = environment.time.clockOf(this);
    linksByClock.set(clock, this.link);
    this.#config = {
      home: this.home,
      lock,
      artifactFolder: join(environment.folder, 'artifacts'),
      onUnreadable: (error) => environment.story.addFault(`${name} cannot read a record: ${error.message}`),
      world: {
        clock,
        timers: environment.time.members,
        random,
        chain: (network, options) =>
          providerOf({ ...network, chain: { ...network.chain, rpcUrls: network.chain.rpcUrls.map(this.link.urlOf) } }, options),
        storageNodes: (network, listed, keys) => proxyClients(network, listed, keys, clock).map((client) => this.slots.attach(client)),
        prover: (filesOf) => Object.assign(createProver(filesOf), { prove: proveByTrapdoor }),
      },
    };
  }

  get isRunning(): boolean {
    return this.#program !== undefined;
  }

  readonly call: Call = (name, request) => this.#running().use(({ call }) => call(name, request, commandOptions));

  member(): Promise<MemberContext> {
    return this.#running().use(async ({ member }) => member);
  }

  /** Creates the home, has the operators admit the member, and starts the program. The coins arrive later. */
  async join(roles: number): Promise<void> {
    const { network, story } = this.#environment;
    const openHome = await this.#createHome();
    this.keys = openHome.keysOf(0);
    this.address = this.keys.account.address;
    const { applicationId } = await openHome.membership.apply({ name: this.name, contact: this.name, roles });
    await network.admit(applicationId, STARTING_WEI);
    await openHome.membership.enrol(1);
    await openHome.close();
    story.add(`${this.name} has joined`);
    await this.start();
  }

  /** Creates the home of a member's delegate, and starts its program. */
  async becomeDelegate(grant: DelegateGrant): Promise<void> {
    await createDelegateHome(this.#config, grant);
    await this.start();
    this.keys = (await this.member()).openHome.keysOf(0);
    this.address = grant.address;
  }

  async start(): Promise<void> {
    const { story } = this.#environment;
    const host: MemberHost = {
      translate: (text) => english(text),
      log: (line) => (line.includes('fault: ') ? story.addFault(`${this.name} logs ${line}`) : story.add(`${this.name} logs ${line}`)),
      logHealth: ({ about, health }) => {
        this.announced.set(`${about.kind} ${about.id}`, health);
        story.add(`${this.name} hears that its ${about.kind} is ${health.state}: ${english(health.why)}`);
      },
      notify: (event, value) => {
        if (event !== 'notice') return;
        const { title, body } = value as MemberEvents['notice'];
        story.add(`${this.name} is notified: ${english(title)}. ${english(body)}`);
      },
    };
    this.#program = new ReopeningProgram(this.#config, host, new Map(), (error) => story.addFault(`${this.name} cannot start: ${error}`));
    await this.#program.open();
  }

  async stop(): Promise<void> {
    await this.#program?.stop(async () => undefined);
    this.#program = undefined;
  }

  async saveBackup(): Promise<void> {
    await saveBackup(await openForBackup(this.home, lock), `${this.home}.backup`, lock.passphrase, { cost: lock.cost, replaces: true });
  }

  async restoreBackup(): Promise<void> {
    await this.#loseHome();
    await restoreBackup(`${this.home}.backup`, lock.passphrase, this.home, lock);
    this.isFromBackup = true;
    await this.start();
  }

  async restoreFromPhrase(): Promise<void> {
    await this.#loseHome();
    await (await this.#createHome()).close();
    this.hasLostData = true;
    await restoreAndClose(this.#config);
    await this.start();
  }

  async #loseHome(): Promise<void> {
    await this.stop();
    await rm(this.home, { recursive: true });
    this.announced.clear();
  }

  async #createHome() {
    const networkFile = this.#environment.network.held.text;
    return (await createMemberHome({ ...this.#config, networkFile, phrase: this.#phrase })).openHome;
  }

  #running(): ReopeningProgram {
    if (this.#program === undefined) throw runEnded();
    return this.#program;
  }
}
