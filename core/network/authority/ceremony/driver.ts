/**
 * In a ceremony, the companies' nodes together make new proving keys, once all companies have approved a proposal (a plan). This class runs
 * the ceremony at the company that proposed it. It begins the ceremony, closes each phase when all nodes have contributed, and publishes a
 * market contract with the new keys. Each run derives the next step from the stored state, so a restart loses only the running computation.
 */

import { deployKeys, deployQualityOutcome, marketWithKeys, withQualityKeys } from '../../../platform/ceremony/market.ts';
import { nameEffect } from '../../../platform/chain/contracts/call-effects.ts';
import type { Hosted, Progress } from '../../../platform/rules/network/ceremony.ts';
import { networkFileHash, signNetworkFile, type TradeMarket } from '../../../platform/rules/network/network-file.ts';
import type { Task } from '../../../platform/scheduler/task.ts';
import { sleep, unlessAborted } from '../../../platform/system/polling.ts';
import { awaitedNodes } from '../../rules/nodes/ceremony.ts';
import { stepSupport } from '../../rules/nodes/plan.ts';
import { sharedContentOf } from '../../rules/nodes/plan-effects.ts';
import { proposerOf } from '../../rules/nodes/plan-text.ts';
import type { AuthorityContext } from '../context.ts';
import { callWithShortDeadline } from '../plans/state.ts';
import type { PlanStore, StoredPlan } from '../plans/store.ts';
import type { Signatures } from '../signatures.ts';
import type { CeremonyHost } from './host.ts';
import { runningCeremony } from './plans.ts';
import type { NodeReports } from './reports.ts';

const POLL_MS = 500;
const RETRY_MS_MAX = 60_000;

export interface CeremonyParts {
  readonly store: PlanStore;
  readonly signatures: Signatures;
  readonly host: CeremonyHost;
  readonly reports: NodeReports;
}

export class CeremonyDriver {
  readonly task: Task;
  /** The companies that did not sign at the last attempt. */
  unsigned: string[] = [];
  readonly #context: AuthorityContext;
  readonly #parts: CeremonyParts;

  constructor(context: AuthorityContext, parts: CeremonyParts) {
    this.#context = context;
    this.#parts = parts;
    this.task = context.scheduler.repeat('ceremony-not-hosted', RETRY_MS_MAX, async (signal) => {
      await this.#advance(signal);
      return null;
    });
  }

  get #ownPlan(): StoredPlan | undefined {
    const stored = runningCeremony(this.#context, this.#parts.store);
    return stored?.effects.plan.proposer === this.#context.keys.account.address ? stored : undefined;
  }

  async #advance(signal: AbortSignal): Promise<void> {
    const { host, reports } = this.#parts;
    const stored = this.#ownPlan;
    if (host.plan !== null && host.plan !== stored?.id) await host.cancel();
    if (stored === undefined) return;
    const { ceremony: hosted, busyUntilMs, isWorking } = host.info();
    if (isWorking) return;
    if (hosted === null || host.plan !== stored.id) {
      this.unsigned = [];
      const beginning = { powers: stored.effects.plan.ceremony?.powers ?? null, isRehearsal: false, plan: stored.id };
      return this.#complete(stored, () => host.begin(beginning), signal);
    }
    if (hosted.isClosed) return this.#publish(stored, hosted, signal);
    // Members may contribute too, one at a time. So besides waiting for all nodes, wait until the current contributor has finished.
    if (busyUntilMs !== null || awaitedNodes(hosted, reports.nodes(stored.id)).length > 0) return;
    await this.#complete(stored, () => host.close(hosted.phase), signal);
  }

  /** Waits for a step of the host, or cancels it if the plan ends first. */
  async #complete(stored: StoredPlan, step: () => Progress, signal: AbortSignal): Promise<void> {
    while (step() !== null) {
      await sleep(POLL_MS, { signal });
      signal.throwIfAborted();
      if (this.#ownPlan !== stored) return this.#parts.host.cancel();
    }
  }

  /** Deploys the contracts for the new keys, and collects the companies' signatures for a network file that lists them. */
  async #publish(stored: StoredPlan, hosted: Hosted, signal: AbortSignal): Promise<void> {
    const { followed, keys } = this.#context;
    const { host, signatures } = this.#parts;
    const market = marketWithKeys(followed.network, hosted, host.outcome());
    const { quality, ...addresses } = host.deployed ?? (await this.#deploy(market, signal));
    const present = sharedContentOf(followed.text);
    const contracts = { ...present.contracts, markets: [...present.contracts.markets, { ...market, ...addresses }] };
    const text = signNetworkFile(
      withQualityKeys({ ...present, serial: present.serial + 1, contracts }, quality),
      keys.requestKey.privateKey,
    );
    const effect = nameEffect(present.authorities.contract, networkFileHash(followed.text), networkFileHash(text));
    const call = await callWithShortDeadline(this.#context, effect);
    const support = stepSupport(stored.id, text);
    const own = { name: proposerOf(stored.effects), account: keys.account.address };
    if ((await signatures.consider(call, support, own, [])) !== 'approved') return;
    const { isMade, missing } = await signatures.collect(call, support);
    this.unsigned = missing;
    if (isMade) await unlessAborted(signatures.complete(call), signal);
  }

  async #deploy(market: TradeMarket, signal: AbortSignal) {
    const { followed, provider, keys } = this.#context;
    const { host } = this.#parts;
    const deployerKey = keys.account.privateKey;
    const addresses = await unlessAborted(deployKeys(provider, deployerKey, followed.network, market), signal);
    const quality = await unlessAborted(deployQualityOutcome(provider, deployerKey, followed.network, host.qualityOutcome()), signal);
    const deployed = { ...addresses, quality };
    await host.keepDeployed(deployed);
    return deployed;
  }
}
