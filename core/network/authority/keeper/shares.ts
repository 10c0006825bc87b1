/**
 * The network's master secret is split into shares, one for each authority (a company's key service), and every change of the authorities
 * creates new shares. This module stores one authority's current share, and its shares from changes that are not final yet.
 * Only share-keeper.ts uses it.
 * Invariant: a share is deleted only after a final block shows that the share can never be used again.
 */
import { z } from 'zod';
import { fromHex, type Hex, toHex } from '../../../base/bytes.ts';
import { hexOfLength, hexUpTo } from '../../../base/hex-shapes.ts';
import { createQueue } from '../../../base/task-queue.ts';
import { decodeTwins } from '../../../crypto/authority-encodings.ts';
import { type KeyShare, wholeShareOf } from '../../../crypto/key-parts.ts';
import { type G2Element, g2Bytes, type PairingEngine } from '../../../crypto/pairing-engine.ts';
import { decodeMasterSecret } from '../../../crypto/scheme-encodings.ts';
import type { AuthoritiesState } from '../../../platform/rules/authorities/reader.ts';
import { type Documents, singleDocument } from '../../../platform/rules/documents/documents.ts';
import { accountDocument } from '../account.ts';

/**
 * The maximum number of pending shares.
 * The limit applies to each proposer separately, so one authority cannot block the changes that other authorities propose.
 */
export const PENDING_SHARES_MAX = 16;

/**
 * The keeper stores `invitation` without checking it, and changes/seats.ts validates it later.
 * The keeper's process therefore need not load the modules for that check.
 */
const pendingSchema = z.strictObject({ proposer: hexOfLength(20), until: z.int(), invitation: z.unknown().optional() });
/**
 * Describes the attempt that created a share. An attempt is one pass through the five rounds that change the list of authorities.
 * This description is stored with the share until the change is final.
 */
export type Pending = z.infer<typeof pendingSchema>;
const storedShareSchema = z.strictObject({
  number: z.int().positive(),
  published: hexUpTo(4096),
  share: hexOfLength(g2Bytes),
  pending: pendingSchema.optional(),
});
type StoredShare = z.infer<typeof storedShareSchema>;

const sharesSchema = z.strictObject({ version: z.literal(1), shares: z.array(storedShareSchema) });
export const sharesDocument = singleDocument('authority-shares', sharesSchema);

export class Shares {
  readonly #documents: Documents;
  readonly #engine: PairingEngine;
  readonly #onDropped: (isFinal: boolean) => void;
  readonly #mutex = createQueue();

  /**
   * @param onDropped Called whenever a secret may have been deleted.
   * `isFinal` is true if the cause is a final change of the authorities, which has replaced the current share.
   */
  constructor(documents: Documents, engine: PairingEngine, onDropped: (isFinal: boolean) => void = () => undefined) {
    this.#documents = documents;
    this.#engine = engine;
    this.#onDropped = onDropped;
  }

  /**
   * Stores the share of change `number`.
   * `published` is the public data of all new shares. The share becomes current once that data is stored in the contract `Authorities`.
   * Returns false and stores nothing if too many shares from the same proposer's attempts are already pending.
   */
  add(number: number, published: Hex, share: G2Element, pending?: Pending): Promise<boolean> {
    return this.#mutex(async () => {
      const others = (await this.#load()).filter((held) => held.published !== published);
      if (pending && others.filter((held) => held.pending?.proposer === pending.proposer).length >= PENDING_SHARES_MAX) return false;
      await this.#save([...others, { number, published, share: toHex(this.#engine.encodeG2(share)), ...(pending && { pending }) }]);
      return true;
    });
  }

  /**
   * Deletes the replaced and expired secrets. Returns the current share, or null if this authority has none.
   * @param state Null if the network has no contract `Authorities`.
   * Its single key service then still stores the whole master secret, from which the share is derived.
   */
  current(state: AuthoritiesState | null): Promise<KeyShare | null> {
    const engine = this.#engine;
    return this.#mutex(async () => {
      const held = state === null ? undefined : await this.#prune(state);
      const account = await this.#documents.load(accountDocument);
      if (account?.masterSecret !== undefined) {
        const { masterSecret, ...kept } = account;
        if (state === null || state.changes === 0) return wholeShareOf(engine, decodeMasterSecret(fromHex(masterSecret)));
        await this.#drop(this.#documents.save(accountDocument, kept), true);
      }
      if (held === undefined) return null;
      return { twins: decodeTwins(engine, fromHex(held.published).subarray(0, 2 * g2Bytes)), share: engine.decodeG2(fromHex(held.share)) };
    });
  }

  /** Lists the shares whose change is not final yet. The result contains no secrets. */
  async pending(): Promise<{ published: Hex; invitation: unknown }[]> {
    return (await this.#load()).flatMap(({ published, pending }) => (pending ? { published, invitation: pending.invitation } : []));
  }

  /**
   * Deletes the share identified by `published` if `state` shows that this share can never be used.
   * Keeps all other shares. They may come from invitations to other networks, about which `state` says nothing.
   */
  discardIfUnusable(published: Hex, state: AuthoritiesState): Promise<void> {
    return this.#mutex(async () => {
      const all = await this.#load();
      const kept = all.filter((held) => held.published !== published || isUsable(held, state));
      if (kept.length < all.length) await this.#drop(this.#save(kept), false);
    });
  }

  async #prune(state: AuthoritiesState): Promise<StoredShare | undefined> {
    const all = await this.#load();
    const kept = all.filter((held) => isUsable(held, state));
    const current = kept.find(({ published }) => published === state.shares);
    if (kept.length < all.length || current?.pending) {
      const isFinal = all.some((held) => (held === current ? held.pending !== undefined : held.number <= state.changes));
      delete current?.pending;
      await this.#drop(this.#save(kept), isFinal);
    }
    return current;
  }

  async #drop(saving: Promise<void>, isFinal: boolean): Promise<void> {
    // Report the deletion before awaiting `saving`. Even a write that fails may already have replaced the file that held the secret.
    this.#onDropped(false);
    await saving;
    this.#onDropped(isFinal);
  }

  async #load(): Promise<StoredShare[]> {
    return (await this.#documents.load(sharesDocument))?.shares ?? [];
  }

  #save(shares: StoredShare[]): Promise<void> {
    return this.#documents.save(sharesDocument, { version: 1, shares });
  }
}

/**
 * Returns whether a share is current or may still become current. The share's expiry is compared with the block's time.
 * If the local clock were used instead, a share could be deleted just before its change becomes final.
 */
function isUsable({ number, published, pending }: StoredShare, state: AuthoritiesState): boolean {
  return published === state.shares || (number > state.changes && state.blockSeconds <= (pending?.until ?? Number.POSITIVE_INFINITY));
}
