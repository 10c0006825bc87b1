/**
 * In a ceremony, each company's node adds a random secret to the network's new proving keys. This class makes this node's contribution when
 * the ceremony's host invites it. A contribution cannot weaken the keys, so it needs no approval from the operator. A "plan" is the id of
 * the proposal under which the ceremony runs, or null if there is none.
 * Invariant: the contribution's code, a short hash by which this node later recognises it, is on disk before the host gets the
 * contribution.
 */
import { join } from 'node:path';
import { z } from 'zod';
import { isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import type { Sentence } from '../../../base/sentence.ts';
import { addContribution } from '../../../platform/ceremony/contribution.ts';
import { foreignPowers } from '../../../platform/ceremony/errors.ts';
import { Workspace } from '../../../platform/ceremony/workspace.ts';
import { authorityConnection } from '../../../platform/clients/authority.ts';
import { CeremonyClient } from '../../../platform/clients/ceremony.ts';
import { keySigner } from '../../../platform/http/request-signature.ts';
import { singleDocument } from '../../../platform/rules/documents/documents.ts';
import { isCurrent, type Progress, TURN_MS, TURN_MS_MAX } from '../../../platform/rules/network/ceremony.ts';
import type { AuthorityCard } from '../../../platform/rules/network/network-file.ts';
import type { Task } from '../../../platform/scheduler/task.ts';
import { contributorNameOf, listsCode, OWN_CODES_MAX, type OwnCode, ownCodeSchema, trustsPhase1 } from '../../rules/nodes/ceremony.ts';
import { withAccount } from '../../rules/nodes/plan-effects.ts';
import type { AuthorityContext } from '../context.ts';

/**
 * How many contributions we keep for each host and phase.
 * With a separate limit for each host, one host cannot evict the codes of another's ceremony.
 */
const CODES_EACH = 4;
/** The timeout for one contribution, so that a host that never completes a request cannot block this node forever. */
const ATTEMPT_MS = TURN_MS_MAX + 3 * TURN_MS;
/** The working files stay this long after an attempt or a start, because no invitation arrives while the connection is down. */
const KEEP_FILES_MS = 24 * 3600_000;
const RETRY_MS_MAX = 60_000;

const recordSchema = ownCodeSchema.extend({ host: hexOfLength(20), plan: hexOfLength(32).nullable() });
const document = singleDocument('ceremony-contributions', z.object({ version: z.literal(1), contributions: z.array(recordSchema) }));
type Contribution = z.infer<typeof recordSchema>;

export class NodeContributor {
  readonly task: Task;
  /** Null unless this node is contributing. */
  progress: Progress = null;
  readonly #context: AuthorityContext;
  readonly #space: Workspace;
  /** The inviting hosts, oldest first. A host repeats its invitation until it has the contribution. */
  readonly #invitations = new Map<Hex, AuthorityCard>();
  #contributions: Contribution[] = [];
  #plan: Hex | null = null;
  #planChanged = new AbortController();
  #lastAttemptMs = performance.now();

  constructor(context: AuthorityContext) {
    this.#context = context;
    this.#space = new Workspace(join(context.home, 'contribution'), context.documents, context.followed);
    this.task = context.scheduler.repeat('ceremony-contribution-failed', RETRY_MS_MAX, (signal) => this.#run(signal));
  }

  async load(): Promise<void> {
    this.#contributions = (await this.#context.documents.load(document))?.contributions ?? [];
  }

  /** Returns the codes that this node made for a plan. For null, returns all its codes. */
  codesFor(plan: Hex | null): OwnCode[] {
    return this.#contributions.filter((own) => plan === null || own.plan === plan).map(({ phase, code }) => ({ phase, code }));
  }

  /** Sets the running plan. If that changes, the work for the earlier ceremony ends. */
  follow(plan: Hex | null): void {
    if (plan === this.#plan) return;
    this.#plan = plan;
    this.#invitations.clear();
    this.#planChanged.abort();
    this.#planChanged = new AbortController();
    this.task.wake();
  }

  invite(host: AuthorityCard, plan: Hex | null): void {
    if (plan !== this.#plan) return;
    this.#invitations.set(host.account, host);
    if (this.task.blockingError === null) this.task.wake();
  }

  async #run(stopped: AbortSignal): Promise<number | null> {
    const [host] = this.#invitations.values();
    if (host === undefined) {
      const keepMs = this.#lastAttemptMs + KEEP_FILES_MS - performance.now();
      if (keepMs > 0) return Math.ceil(keepMs);
      await this.#space.clear();
      return null;
    }
    this.#invitations.delete(host.account);
    const { signal: planChanged } = this.#planChanged;
    try {
      await this.#contribute(host, this.#plan, AbortSignal.any([stopped, planChanged, AbortSignal.timeout(ATTEMPT_MS)]));
    } catch (error) {
      // A busy host is not an error, because it invites this node again after the other contributor's turn.
      if (!planChanged.aborted && !isAppError(error, 'CEREMONY_BUSY')) throw error;
    } finally {
      this.progress = null;
      this.#lastAttemptMs = performance.now();
    }
    // Run once more later. If no new invitation has arrived by then, that run schedules the deletion of the working files.
    return RETRY_MS_MAX;
  }

  async #contribute(host: AuthorityCard, plan: Hex | null, signal: AbortSignal): Promise<void> {
    const { followed, keys, log } = this.#context;
    const { network } = followed;
    const client = new CeremonyClient(authorityConnection(host, network), keySigner(keys.requestKey), 'node/');
    const { ceremony: open, isWorking } = await client.info(signal);
    if (isWorking || !isCurrent(open, network) || open.isClosed || open.isRehearsal) return;
    const codes = this.codesFor(plan);
    if (listsCode(open, open.phase, codes)) return;
    if (open.phase === 2 && !trustsPhase1(open, codes)) throw foreignPowers();
    const name = contributorNameOf(withAccount(network.authorities?.members, keys.account.address)?.name ?? '');
    const store = (own: readonly OwnCode[]) => this.#store(own.map(({ phase, code }) => ({ phase, code, host: host.account, plan })));
    const onProgress = (step: Sentence, fraction: number) => {
      this.progress = { step, fraction: Math.min(fraction, 1) };
    };
    const own = await addContribution({ open, client, space: this.#space, name, store }, { signal, onProgress });
    for (const { phase, code } of own) log({ event: 'ceremony-contributed', data: { phase, code } });
  }

  /** Stores the codes of one contribution, which has a code for each part of the ceremony. */
  async #store(added: readonly Contribution[]): Promise<void> {
    const all = [...this.#contributions, ...added];
    const similar = all.filter(({ host, phase }) => host === added[0]?.host && phase === added[0].phase);
    const outdated = similar.slice(0, -CODES_EACH * added.length);
    const contributions = all.filter((own) => !outdated.includes(own)).slice(-OWN_CODES_MAX);
    await this.#context.documents.save(document, { version: 1, contributions });
    this.#contributions = contributions;
  }
}
