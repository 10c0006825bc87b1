/**
 * Uploads the data messages of one machine, and remembers why uploads have failed (docs/spec/channels.md#sending-through-a-channel).
 * Invariant: each upload follows its own check of the customer's consent, and is recorded before it begins.
 */
import { isDeepStrictEqual } from 'node:util';
import { type AppError, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { SLOW_RETRY_MS } from '../../../platform/scheduler/retry-policy.ts';
import type { Feed } from '../../feeds/selling/feed.ts';
import type { SentRevision } from '../../feeds/selling/records.ts';
import type { Selling } from '../../listings/selling/listings.ts';
import type { ShareRef } from '../../listings/selling/ports.ts';
import { dataSlotName } from '../rules/channel.ts';
import { COMPARE_MS, type Upload } from '../rules/sender-rules.ts';
import { withUpload } from '../rules/sender-state.ts';
import { listSlots, putSlot } from '../slots.ts';
import { loadSenderState, logSent, saveSenderState } from './acknowledged.ts';
import { type BuiltMessage, buildMessage } from './build-message.ts';
import { type SendingChannel, sendingChannel } from './keys.ts';

export interface SenderContext {
  readonly member: MemberContext;
  readonly selling: Selling;
  readonly feed: Feed;
  readonly share: ShareRef;
  /** The secret from which the names of the share's slots derive. */
  readonly shareKey: Hex;
}

interface Failure {
  readonly error: AppError;
  readonly atMs: number;
  readonly pauseMs: number;
}

/** The checks before an upload use the chain as it was at most this long ago. */
const CHAIN_AGE_MS = 2000;

export class Uploader {
  readonly #context: SenderContext;
  /** The periods whose message could not be built. They hold up no other period. */
  readonly #unbuilt = new Map<number, Failure>();
  /** Set if no storage node has taken the last upload. */
  #rejected: Failure | undefined;

  constructor(context: SenderContext) {
    this.#context = context;
  }

  get error(): AppError | undefined {
    return (this.#rejected ?? this.#unbuilt.values().next().value)?.error;
  }

  /** The time until a failed upload may be tried again, or infinity if none waits for that. */
  get pauseMs(): number {
    const waits = [this.#rejected, ...this.#unbuilt.values()].map((failure) => this.#waitMs(failure));
    return Math.min(...waits.filter((ms) => ms > 0));
  }

  /** Forgets the storage nodes' failure. Call this when messages have arrived, because the nodes then work and have room. */
  resume(): void {
    this.#rejected = undefined;
  }

  /** Forgets the failures of periods that are not due. */
  retain(due: readonly Upload[]): void {
    for (const period of this.#unbuilt.keys()) if (!due.some((upload) => upload.period === period)) this.#unbuilt.delete(period);
  }

  /** Returns whether an upload was attempted. @throws AppError `CHAIN_*`, `SERVICE_*`, `DISK_*` */
  async send(upload: Upload, isNew: boolean): Promise<boolean> {
    const { member, feed, share } = this.#context;
    const { openHome } = member;
    const { period, revision } = upload;
    if (this.#waitMs(this.#rejected) > 0 || this.#waitMs(this.#unbuilt.get(period)) > 0) return false;
    // This throws while no node answers, so an outage neither marks periods as sent nor uses up the repeats.
    if (this.#rejected !== undefined) await listSlots(openHome, feed.stored.pseudonymIndex);

    const sending = await this.#allowedChannel(upload);
    const taken = sending && (await feed.takeForSending(period));
    if (sending === null || taken?.revision !== revision) return false;
    const message = await this.#build(sending, taken);
    // Building takes time, in which the customer can pause, correct or end the machine.
    if (message === null || !isDeepStrictEqual(await feed.takeForSending(period), taken)) return false;
    if (!isDeepStrictEqual((await this.#allowedChannel(upload))?.channel, sending.channel) || feed.stored.state !== 'running') return false;

    const sentAtMs = Math.floor(openHome.clock.nowMs());
    if (isNew) await logSent(openHome, share, { period, revision, datasetId: taken.datasetId, rows: message.rows, sentAtMs });
    await saveSenderState(openHome, share, withUpload(await loadSenderState(openHome, share), upload, isNew, sentAtMs));
    await this.#put(sending, upload, message);
    return true;
  }

  async #allowedChannel({ period }: Upload): Promise<SendingChannel | null> {
    const { member, selling, share } = this.#context;
    const read = () => sendingChannel(member, selling, share.listingId, share.shareId);
    const sending = await member.openHome.index.reading(read, { freshMs: CHAIN_AGE_MS });
    return sending !== null && period >= sending.first && period <= sending.last ? sending : null;
  }

  async #build(sending: SendingChannel, taken: SentRevision): Promise<BuiltMessage | null> {
    const { member, feed } = this.#context;
    try {
      const message = await buildMessage(member, feed, sending, taken);
      this.#unbuilt.delete(taken.period);
      return message;
    } catch (error) {
      this.#unbuilt.set(taken.period, this.#nextFailure(error, this.#unbuilt.get(taken.period), COMPARE_MS));
      return null;
    }
  }

  async #put({ channel }: SendingChannel, { period, revision, spread }: Upload, { bytes }: BuiltMessage): Promise<void> {
    const { member, feed, shareKey } = this.#context;
    const name = dataSlotName(shareKey, period, revision);
    const address = { kind: 'data', name, recipient: channel.buyer, offerId: channel.offerId } as const;
    try {
      await putSlot(member.openHome, feed.stored.pseudonymIndex, address, bytes, spread);
      this.#rejected = undefined;
    } catch (error) {
      this.#rejected = this.#nextFailure(error, this.#rejected, SLOW_RETRY_MS);
    }
  }

  #nextFailure(error: unknown, earlier: Failure | undefined, pauseMaxMs: number): Failure {
    const { openHome, closing } = this.#context.member;
    if (!isAppError(error) || closing.aborted) throw error;
    return { error, atMs: openHome.clock.nowMs(), pauseMs: Math.min(4 * (earlier?.pauseMs ?? 1000), pauseMaxMs) };
  }

  #waitMs(failure: Failure | undefined): number {
    return failure === undefined ? 0 : failure.pauseMs - Math.abs(this.#context.member.openHome.clock.nowMs() - failure.atMs);
  }
}
