/** An authority, a storage node and members that reach the chain through two nodes which can lie. It moves `Date` of its process. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { start as startValidator, type ValidatorConfig } from '../../../../core/network/validator/validator.ts';
import { forgetFailover } from '../../../../core/platform/chain/connection/failovers.ts';
import { HomeStore } from '../../../../core/platform/home/home-store.ts';
import type { OpenHome } from '../../../../core/platform/member/home/open-home.ts';
import type { Network } from '../../../../core/platform/rules/network/network-file.ts';
import { createMemberHome, unlockMemberHome } from '../../../../core/program/home/home-opening.ts';
import { startService } from '../../../../core/program/launch/service-home.ts';
import { type NetworkOperator, openNetworkOperator } from '../../../../core/program/operator/operator.ts';
import { cheapCost } from '../../runner/cheap-passphrase.ts';
import { shiftDate } from '../../runner/shifted-clock.ts';
import { createCertifiedNetwork } from '../certified-network.ts';
import { askerOf, honest, type Lie } from '../lying-node.ts';

const lock = { passphrase: 'a passphrase of a test', cost: cheapCost };
const STARTING_WEI = 100n * 10n ** 18n;

export type LyingNetwork = Awaited<ReturnType<typeof startLyingNetwork>>;

export async function startLyingNetwork({ withQualityKey = false } = {}) {
  let shiftMs = 0;
  shiftDate(() => shiftMs);
  const folder = mkdtempSync(join(tmpdir(), 'lying-'));
  const failures: unknown[] = [];
  const onFailure = (error: unknown) => void failures.push(error);
  const plan = { home: join(folder, 'network'), lock, name: 'Lying network', proxies: 1, threshold: 1, withQualityKey };
  const { network, folders, validator, config, nodes, treasury, fileWith } = await createCertifiedNetwork(plan, onFailure);
  const services = { authority: folders.pkg, storageNode: folders.proxies[0] as string };
  const homes = [...Object.values(services), join(folder, 'buyer')];
  const logs = { authority: [] as string[], storageNode: [] as string[] };
  const stops: (() => Promise<void>)[] = [];
  const configOf = (name: string) => ({ home: join(folder, name), lock, artifactFolder: folders.artifacts });
  const saved = (home: string) => join(folder, 'saved', basename(home));

  async function withOperator(work: (operator: NetworkOperator) => Promise<unknown>): Promise<void> {
    const operator = await openNetworkOperator(plan.home, network, lock);
    await work(operator).finally(() => operator.close());
  }

  function setLies(first: Lie, second = first): void {
    nodes[0].lie = first;
    nodes[1].lie = second;
  }

  /** Stops the services, members and branches. */
  async function stopPrograms(): Promise<void> {
    for (const stop of stops.splice(0).reverse()) await stop();
    setLies(honest);
    if (failures.length > 0) throw failures.splice(0)[0];
  }

  return {
    folder,
    network,
    genesis: config.genesis,
    validator,
    treasury,
    nodes,
    logs,
    /** Asks the true chain. */
    ask: askerOf(validator.rpcUrl),
    withOperator,
    setLies,
    stopPrograms,
    skip(ms: number): void {
      shiftMs += ms;
    },
    async startServices(): Promise<void> {
      for (const role of ['authority', 'storageNode'] as const) {
        logs[role] = [];
        const service = await startService(services[role], lock, (entry) => logs[role].push(JSON.stringify(entry)), onFailure);
        stops.push(() => service.stop());
      }
    },
    async join(name: string, roles: number): Promise<OpenHome> {
      const { openHome } = await createMemberHome({ ...configOf(name), networkFile: readFileSync(folders.networkFile, 'utf8') });
      stops.push(() => openHome.close());
      const { applicationId } = await openHome.membership.apply({ name, contact: name, roles });
      await withOperator(async (operator) => {
        await operator.decide(applicationId, 'approve', '');
        await operator.fund(openHome.keysOf(0).account.address, STARTING_WEI);
      });
      await openHome.membership.enrol(1);
      return openHome;
    },
    /** Opens the closed home of a member who has joined. The caller closes it. */
    open: (name: string) => unlockMemberHome(configOf(name)),
    async openBuyer(): Promise<OpenHome> {
      const openHome = await unlockMemberHome(configOf('buyer'));
      stops.push(() => openHome.close());
      return openHome;
    },
    /** Saves the ledger, and the stopped homes of the services and the buyer. */
    async save(): Promise<void> {
      for (const home of homes) cpSync(home, saved(home), { recursive: true });
      await validator.copyLedger(saved(config.folder));
    },
    restoreHomes(): void {
      forgetFailover(nodes[0].url);
      for (const home of homes) {
        rmSync(home, { recursive: true });
        cpSync(saved(home), home, { recursive: true });
      }
    },
    setCheckpoint(checkpoint: Network['checkpoint']): void {
      for (const home of homes) writeFileSync(join(home, 'network.json'), fileWith(checkpoint));
    },
    /** Leaves the stopped homes without an anchor. */
    async forgetAnchors(): Promise<void> {
      for (const home of homes) {
        const store = await HomeStore.open(home, lock);
        await store.remove('chain-trust').finally(() => store.close());
      }
    },
    /** Starts a second ledger from the saved one, or from the present one. */
    async startBranch(from: 'saved' | 'present', changes: Partial<ValidatorConfig> = {}) {
      const copy = join(mkdtempSync(join(folder, 'branch-')), 'ledger');
      if (from === 'saved') cpSync(saved(config.folder), copy, { recursive: true });
      else await validator.copyLedger(copy);
      const branch = await startValidator({ ...config, ...changes, folder: copy });
      stops.unshift(() => branch.stop());
      return { url: branch.rpcUrl, ask: askerOf(branch.rpcUrl) };
    },
    async end(): Promise<void> {
      await stopPrograms();
      await Promise.all([validator, ...nodes].map((node) => node.stop()));
      rmSync(folder, { recursive: true });
    },
  };
}
