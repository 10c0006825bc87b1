/** Polls the chain for a member's program, and starts the work that a new block or a returning network makes due. */
import { isAppError } from '../../base/app-error.ts';
import { takeTurns } from '../../base/in-turn.ts';
import type { Topic } from '../../operations/shapes.ts';
import type { ChainChanges } from '../../sharing/chain-index.ts';
import { underWay } from './agenda/under-way.ts';
import type { Participant } from './home/participant.ts';
import { isRenewed } from './home/participant-home.ts';
import { type Member, type MemberHost, ownTopics } from './member.ts';
import { Notices } from './notices.ts';
import { type Repeats, withRepeats } from './repeats.ts';

/** The pause between two polls: `busy` while the agenda has work, and `quiet` otherwise. */
export const POLL_MS = { busy: 2000, quiet: 10_000 };

/** A transaction that is pending for this long may belong to a step that was cancelled or has failed. */
const RESEND_MS = 60_000;

export class ChainWatch {
  readonly #member: Member;
  readonly #onFault: (error: unknown) => void;
  readonly #notices: Notices;
  readonly #follow: Repeats;
  readonly #looking = takeTurns();
  readonly #resuming = takeTurns();
  #timer: NodeJS.Timeout | undefined;
  #isOnline: boolean | undefined;
  /** When the outbox was last empty or was last resumed. It is infinite while the outbox is being resumed. */
  #outboxTendedMs = 0;

  constructor(member: Member, onFault: (error: unknown) => void) {
    const { participant, host, closing } = member;
    this.#member = member;
    // Closing the home ends the reads that are under way with an error.
    this.#onFault = (error) => (closing.aborted ? undefined : onFault(error));
    this.#notices = new Notices((notice) => host.tell('notice', notice));
    this.#follow = withRepeats(() => void followNetwork(participant, host).catch(this.#onFault), closing);
  }

  begin(): void {
    this.#member.participant.index.onChange((changes) => this.#hear(changes));
    this.#lookIn(0);
  }

  /** Polls at once, if polling has begun. */
  lookNow(): void {
    if (this.#timer !== undefined) this.#lookIn(0);
  }

  /** Resolves when no transaction is being sent. Call it after the member's signal `closing` has aborted. */
  async ended(): Promise<void> {
    clearTimeout(this.#timer);
    await this.#resuming.idle();
  }

  #lookIn(ms: number): void {
    const { agenda, closing } = this.#member;
    clearTimeout(this.#timer);
    if (closing.aborted) return;
    this.#timer = setTimeout(async () => {
      await this.#looking(() => this.#look()).catch(this.#onFault);
      this.#lookIn(agenda.hasWork ? POLL_MS.busy : POLL_MS.quiet);
    }, ms);
  }

  /** This is the only call to the chain for a block that does not concern the member. */
  async #look(): Promise<void> {
    const { participant, agenda, changed, closing } = this.#member;
    const wasOnline = this.#isOnline;
    let seconds = 0;
    try {
      ({ seconds } = await participant.index.catchUp());
      this.#isOnline = true;
    } catch (error) {
      if (!isAppError(error)) throw error;
      this.#isOnline = false;
    }
    if (closing.aborted) return;
    const isBackOnline = this.#isOnline && !wasOnline;
    if (this.#isOnline !== wasOnline) {
      changed(...(isBackOnline ? ownTopics : []), 'network');
      // A newer network file may list chain nodes that answer.
      this.#follow.now();
    }
    if (isBackOnline) this.#notify();
    agenda.tick({ seconds: Math.max(seconds, Math.floor(participant.clock.nowMs() / 1000)), isBackOnline });
    if (isBackOnline || (this.#isOnline && (await this.#isOutboxOverdue()))) {
      this.#outboxTendedMs = Number.POSITIVE_INFINITY;
      const tended = () => {
        this.#outboxTendedMs = performance.now();
      };
      this.#resuming(() => this.#resume().finally(tended)).catch(this.#onFault);
    }
  }

  async #isOutboxOverdue(): Promise<boolean> {
    const isEmpty = (await this.#member.participant.outbox.pending()).length === 0;
    if (isEmpty) this.#outboxTendedMs = Math.max(this.#outboxTendedMs, performance.now());
    return !this.#member.closing.aborted && performance.now() >= this.#outboxTendedMs + RESEND_MS;
  }

  #hear(changes: ChainChanges): void {
    const { participant, agenda, changed, closing } = this.#member;
    if (closing.aborted) return;
    const trades = changes.everything ? agenda.views().map(({ entry }) => entry.id) : [...changes.offers].map(String);
    for (const id of trades) for (const kind of ['offer', 'purchase'] as const) agenda.wake({ kind, id });
    const topics = topicsOfChanges(changes, participant.pseudonyms);
    if (topics.length > 0) changed(...topics);
    if (topics === ownTopics) this.#takeUp(changes.offers).catch(this.#onFault);
    if (this.#isOnline && changes.events.length > 0) this.#notify();
    // Several authorities approve a network file on the chain. A single one can just sign it, and asking that one needs no chain call.
    if (changes.authorities) this.#follow.now();
    else if ((participant.network.authorities?.members.length ?? 1) === 1) this.#follow.soon();
  }

  /** A payment can reach the chain after its command has ended. Its trade has no job then. */
  async #takeUp(offers: ChainChanges['offers']): Promise<void> {
    const { participant, agenda } = this.#member;
    for (const id of [...offers].map(String))
      for (const kind of ['offer', 'purchase'] as const)
        if (agenda.view({ kind, id }) === undefined) agenda.takeUp(await underWay(participant, { kind, id }));
  }

  #notify(): void {
    // The notices listen to the index too, so they look after all listeners have been called.
    queueMicrotask(() => this.#notices.look(this.#member).catch(this.#onFault));
  }

  /** Finishes the transactions that no job resumes, such as payments. Then takes up the trades that have no job. */
  async #resume(): Promise<void> {
    const { participant, agenda, changed, closing } = this.#member;
    try {
      await participant.outbox.finish(closing);
    } catch (error) {
      // The pending transactions are retried when the chain is reachable again.
      if (!isAppError(error, 'CHAIN_UNREACHABLE')) this.#onFault(error);
    }
    if (closing.aborted) return;
    agenda.takeUp(await underWay(participant));
    changed('outbox');
  }
}

function topicsOfChanges({ everything, accounts, events }: ChainChanges, pseudonyms: Participant['pseudonyms']): readonly Topic[] {
  const has = (...names: string[]) => events.some(({ event }) => names.includes(event));
  if (everything || has('Revoked') || pseudonyms.some(({ address }) => accounts.has(address))) return ownTopics;
  return has('Published', 'Closed') ? ['requirements'] : [];
}

/** Looks for a newer network file. One look is not enough, because the authorities may need some seconds before they serve the file. */
async function followNetwork(participant: Participant, host: MemberHost): Promise<void> {
  if (await isRenewed(participant, ({ code, text }) => host.log(`the new file of the network is not used: ${code} ${text.what}`)))
    host.tell('renewed', {});
  else await participant.membership.reportPseudonyms();
}
