/** Polls the chain for a member's program, and starts the work that a new block or a returning network makes due. */
import { isAppError } from '../../base/app-error.ts';
import { takeTurns } from '../../base/in-turn.ts';
import { underWay } from './agenda/under-way.ts';
import type { Participant } from './home/participant.ts';
import { isRenewed } from './home/participant-home.ts';
import type { Member, MemberHost } from './member.ts';
import { Notices } from './notices.ts';
import { withRepeats } from './repeats.ts';

/** The pause between two polls: `busy` while the agenda has work, and `quiet` otherwise. */
const POLL_MS = { busy: 2000, quiet: 10_000 };

export class ChainWatch {
  readonly #member: Member;
  readonly #onFault: (error: unknown) => void;
  readonly #notices: Notices;
  readonly #follow: () => void;
  readonly #looking = takeTurns();
  readonly #resuming = takeTurns();
  #timer: NodeJS.Timeout | undefined;
  #block: { readonly number: number; readonly seconds: number } | undefined;
  #isOnline: boolean | undefined;

  constructor(member: Member, onFault: (error: unknown) => void) {
    const { participant, host, closing } = member;
    this.#member = member;
    this.#onFault = onFault;
    this.#notices = new Notices((notice) => host.tell('notice', notice));
    this.#follow = withRepeats(() => void followNetwork(participant, host).catch(onFault), closing);
  }

  begin(): void {
    this.#lookIn(0);
  }

  /** Polls at once, if polling has begun. */
  lookNow(): void {
    if (this.#timer !== undefined) this.#lookIn(0);
  }

  /** Resolves when all work has ended. Call it after the member's signal `closing` has aborted. */
  async ended(): Promise<void> {
    clearTimeout(this.#timer);
    await this.#looking.idle();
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

  async #look(): Promise<void> {
    const { participant, agenda, changed, closing } = this.#member;
    const [before, wasOnline] = [this.#block, this.#isOnline];
    try {
      this.#block = await participant.blockClock.newest();
      this.#isOnline = true;
    } catch (error) {
      if (!isAppError(error)) throw error;
      this.#isOnline = false;
    }
    if (closing.aborted) return;
    const isNew = this.#block?.number !== before?.number;
    const isBackOnline = this.#isOnline && !wasOnline;
    if (isBackOnline) this.#resuming(() => this.#resume()).catch(this.#onFault);
    if (isNew || this.#isOnline !== wasOnline) {
      changed('network', 'outbox', ...(isNew ? (['offers', 'requirements', 'activity', 'identity'] as const) : []));
      this.#follow();
    }
    if (isNew) {
      this.#notices.look(this.#member).catch(this.#onFault);
      for (const { entry } of agenda.views()) if (entry.kind === 'offer' || entry.kind === 'purchase') agenda.wake(entry);
    }
    agenda.tick({ seconds: Math.max(this.#block?.seconds ?? 0, Math.floor(participant.clock.nowMs() / 1000)), isBackOnline });
  }

  /** Finishes the transactions that no job resumes, such as payments. Then takes up the trades that have no job. */
  async #resume(): Promise<void> {
    const { participant, agenda, changed, closing } = this.#member;
    try {
      await participant.outbox.finish(closing);
    } catch (error) {
      // The pending transactions are retried when the chain is reachable again, or at the next start.
      if (!closing.aborted && !isAppError(error, 'CHAIN_UNREACHABLE')) this.#onFault(error);
    }
    if (closing.aborted) return;
    agenda.takeUp(await underWay(participant));
    changed('offers', 'requirements', 'identity', 'activity', 'outbox');
  }
}

/**
 * Looks for a newer network file. After a new block, call this function repeatedly.
 * One call is not enough, because the authorities may need some seconds before they serve a newly approved file.
 */
async function followNetwork(participant: Participant, host: MemberHost): Promise<void> {
  if (await isRenewed(participant, ({ code, text }) => host.log(`the new file of the network is not used: ${code} ${text.what}`)))
    host.tell('renewed', {});
  else await participant.membership.reportPseudonyms();
}
