/**
 * In a ceremony, several parties make new keys for the network's zero-knowledge proofs, so that none of them alone can forge proofs.
 * The ceremony has two phases, in which members and the companies' servers (nodes) take turns to contribute.
 * It is either led by an operator, or runs automatically under a plan, a proposal that all companies have approved.
 * This class runs in each company's key service (authority), and coordinates its three roles: hosting the ceremony, contributing to it, and
 * signing its result (docs/spec/proving.md, "A ceremony among nodes").
 * While a ceremony is planned or waits for the nodes, one task exchanges status reports with all nodes, and wakes the other tasks.
 */
import { AppError } from '../../../base/app-error.ts';
import { majorityOf } from '../../../base/quorums.ts';
import { listed, say } from '../../../base/sentence.ts';
import { createQueue } from '../../../base/task-queue.ts';
import { ceremonyPlanned, foreignPowers } from '../../../platform/ceremony/errors.ts';
import type { Beginning, Hosted, Progress } from '../../../platform/rules/network/ceremony.ts';
import type { AuthorityCard } from '../../../platform/rules/network/network-file.ts';
import type { Task } from '../../../platform/scheduler/task.ts';
import {
  awaitedNodes,
  type CeremonyRequest,
  type CeremonyResponse,
  ceremonyStep,
  listsNode,
  type NodeState,
  namesOf,
  type Report,
  type ReportRequest,
  trustsPhase1,
} from '../../rules/nodes/ceremony.ts';
import { withAccount } from '../../rules/nodes/plan-effects.ts';
import { proposerOf } from '../../rules/nodes/plan-text.ts';
import type { AuthorityContext } from '../context.ts';
import type { KeysCheck } from '../network-file-policy.ts';
import type { PlanStore, StoredPlan } from '../plans/store.ts';
import type { CallPolicy, Signatures } from '../signatures.ts';
import { NodeContributor } from './contributor.ts';
import { CeremonyDriver, type CeremonyParts } from './driver.ts';
import { CeremonyHost } from './host.ts';
import { openCeremonies, runningCeremony } from './plans.ts';
import { ceremonyPolicy } from './policy.ts';
import { proposedKeysCheck } from './proposed-keys.ts';
import { proposeCeremony } from './proposing.ts';
import { NodeReports } from './reports.ts';

const REPORT_MS = 2000;

export class Ceremonies {
  readonly host: CeremonyHost;
  readonly checkKeys: KeysCheck;
  readonly policy: CallPolicy;
  readonly #context: AuthorityContext;
  readonly #parts: CeremonyParts;
  readonly #contributor: NodeContributor;
  readonly #driver: CeremonyDriver;
  readonly #task: Task;
  readonly #proposing = createQueue();
  /** The phase that the operator wants to close, in a ceremony without a plan. */
  #finishingPhase: 1 | 2 | undefined;

  private constructor(context: AuthorityContext, store: PlanStore, signatures: Signatures) {
    const plannedFiles = () => openCeremonies(store).flatMap(({ effects }) => effects.plan.ceremony?.powers ?? []);
    const reports = new NodeReports(context, (sender, request) => this.report(sender, request));
    this.host = new CeremonyHost(context, plannedFiles);
    this.#context = context;
    this.#parts = { store, signatures, host: this.host, reports };
    this.#contributor = new NodeContributor(context);
    this.#driver = new CeremonyDriver(context, this.#parts);
    this.#task = context.scheduler.repeat('ceremony-not-followed', REPORT_MS, () => this.#follow());
    store.onAdded.push(() => this.#task.wake(REPORT_MS));
    this.checkKeys = proposedKeysCheck(this.host, () => this.#contributor.codesFor(null));
    this.policy = ceremonyPolicy(context, this.#parts, this.checkKeys);
  }

  static async open(context: AuthorityContext, store: PlanStore, signatures: Signatures): Promise<Ceremonies> {
    const ceremonies = new Ceremonies(context, store, signatures);
    await ceremonies.host.load();
    await ceremonies.#contributor.load();
    return ceremonies;
  }

  stop(): Promise<void> {
    return this.host.stop();
  }

  /** Whether the network's keys come from this plan's ceremony. */
  hasMadeKeys({ id }: StoredPlan): boolean {
    const ceremony = this.#context.followed.network.markets.at(-1)?.ceremony;
    return ceremony !== undefined && listsNode(ceremony, this.#contributor.codesFor(id));
  }

  propose(request: CeremonyRequest): Promise<CeremonyResponse> {
    return this.#proposing(() => proposeCeremony(this.#context, this.#parts, request));
  }

  /** Ends all planned ceremonies. The other nodes learn of it from this node's report. */
  async giveUp(): Promise<{ wasOpen: boolean }> {
    const { store } = this.#parts;
    const open = openCeremonies(store);
    for (const stored of open) await store.end(stored, 'cancelled');
    this.#task.wake();
    return { wasOpen: open.length > 0 };
  }

  /**
   * Answers another node's request for this node's status.
   * If the ceremony's host sends an invitation with the request, this node also starts to contribute.
   */
  report(sender: AuthorityCard, { plan, isInvited }: ReportRequest): Report {
    const { store } = this.#parts;
    const host = runningCeremony(this.#context, store)?.effects.plan.proposer ?? sender.account;
    if (isInvited && this.#hasNodes && sender.account === host) this.#contributor.invite(sender, plan);
    return {
      codes: this.#contributor.codesFor(plan),
      givenUp: store.all().flatMap(({ id, record }) => (record.ending === 'cancelled' ? id : [])),
      hosted: plan === null || plan === this.host.plan ? this.host.info().ceremony : null,
      unsigned: this.#driver.unsigned,
      progress: this.host.step.progress ?? this.#contributor.progress,
      error: (this.#driver.task.blockingError ?? this.#contributor.task.blockingError)?.what ?? null,
    };
  }

  /** Begins a ceremony that the operator leads. */
  begin(beginning: Beginning): Progress {
    this.#requireNoPlan();
    if (this.host.info().ceremony === null) this.#finishingPhase = undefined;
    return this.host.begin(beginning, (powers) => {
      if (this.#hasNodes && !beginning.isRehearsal && !trustsPhase1(powers, this.#contributor.codesFor(null))) throw foreignPowers();
    });
  }

  /**
   * Closes a phase at the operator's request, once every node has contributed. The nodes are invited only now, so that they do not block
   * the members' turns.
   */
  close(phase: 1 | 2): Progress {
    this.#requireNoPlan();
    const open = this.#openToNodes;
    if (open?.phase !== phase || open.contributors.at(-1)?.phase !== phase || this.host.isClosing) return this.host.close(phase);
    if (this.#finishingPhase !== phase) this.#inviteNodes(phase);
    const nodes = this.#parts.reports.nodes(null);
    const awaited = awaitedNodes(open, nodes);
    const working = awaited.find(({ failure }) => failure === undefined);
    if (working !== undefined)
      return { step: say`Waiting for the node of ${working.name}`, fraction: working.report?.progress?.fraction ?? 0 };
    if (this.host.step.isRunning) return { step: say`Waiting for the host`, fraction: 0 };
    const lacksOwn = withAccount(awaited, this.#context.keys.account.address) !== undefined;
    if (lacksOwn || nodes.length - awaited.length < majorityOf(nodes.length)) throw nodesMissing(awaited);
    return this.host.close(phase);
  }

  #inviteNodes(phase: 1 | 2): void {
    this.#finishingPhase = phase;
    this.host.turn.end();
    this.#parts.reports.forget();
    this.#task.wake();
  }

  /** Discards the hosted ceremony. Its plan is ended too, because the plan would otherwise start the ceremony again. */
  async cancel(): Promise<void> {
    const { store } = this.#parts;
    const running = runningCeremony(this.#context, store);
    const isLedByOperator = this.host.info().ceremony !== null && this.host.plan === null;
    if (!isLedByOperator && running?.effects.plan.proposer === this.#context.keys.account.address) await store.end(running, 'cancelled');
    await this.host.cancel();
  }

  get #hasNodes(): boolean {
    return this.#context.followed.network.nodes !== undefined;
  }

  get #openToNodes(): Hosted | undefined {
    const { ceremony } = this.host.info();
    return this.#hasNodes && ceremony !== null && !ceremony.isClosed && !ceremony.isRehearsal ? ceremony : undefined;
  }

  #requireNoPlan(): void {
    const running = runningCeremony(this.#context, this.#parts.store);
    if (running !== undefined) throw ceremonyPlanned(proposerOf(running.effects));
  }

  async #follow(): Promise<number | null> {
    const { store, reports } = this.#parts;
    const running = runningCeremony(this.#context, store);
    const plan = running?.id ?? null;
    this.#contributor.follow(plan);
    if (running === undefined || this.#driver.task.blockingError === null) this.#driver.task.wake();
    const invites = this.host.plan === plan && (plan !== null || this.#openToNodes?.phase === this.#finishingPhase);
    const open = invites ? this.#openToNodes : undefined;
    if (open === undefined && openCeremonies(store).length === 0) return this.#proposing(() => this.#rest());
    const nodes = await reports.refresh(plan, open === undefined ? [] : awaitedNodes(open, reports.nodes(plan)));
    for (const stored of openCeremonies(store))
      if (nodes.some(({ report }) => report?.givenUp.includes(stored.id))) await store.end(stored, 'cancelled');
    if (running !== undefined) showProgress(running, nodes);
    return REPORT_MS;
  }

  /**
   * Deletes unused files once no ceremony is planned.
   * While a step or a turn is still running, it returns a delay for a retry instead, because that work may still begin a ceremony.
   */
  async #rest(): Promise<number | null> {
    const { isWorking, busyUntilMs } = this.host.info();
    if (isWorking || busyUntilMs !== null) return REPORT_MS;
    await this.host.clear();
    return null;
  }
}

function nodesMissing(awaited: readonly NodeState[]): AppError {
  const failures = awaited.flatMap(({ failure }) => failure ?? []);
  return new AppError('CEREMONY_NODES_MISSING', {
    what: listed(
      [
        say`The nodes of these companies have not contributed to the ceremony, so they would refuse to sign its proving keys: ${namesOf(awaited)}.`,
        ...failures,
      ],
      ' ',
    ),
    consequence: 'The phase stays open.',
    remedy: 'Finish the phase when these nodes work again. If a node has missed phase 1, discard the ceremony and begin again.',
  });
}

function showProgress(stored: StoredPlan, nodes: readonly NodeState[]): void {
  const host = withAccount(nodes, stored.effects.plan.proposer);
  const failures = nodes.flatMap(({ failure }) => failure ?? []);
  stored.step = host && ceremonyStep(host, nodes);
  stored.nodeFailures = failures.length === 0 ? undefined : listed(failures, ' ');
}
