/**
 * Stores an authority's shares of the network's secret: the current share, and the shares of changes that are not final yet.
 * Invariant: a share is deleted only after a final change has replaced it.
 */
import { z } from 'zod';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import { takeTurns } from '../../base/in-turn.ts';
import { decodeTwins } from '../../crypto/authority-encodings.ts';
import { type KeyShare, wholeShareOf } from '../../crypto/key-parts.ts';
import { type G2Element, g2Bytes, type PairingEngine } from '../../crypto/pairing-engine.ts';
import { decodeMasterSecret } from '../../crypto/scheme-encodings.ts';
import type { AuthoritiesState } from '../../sharing/authorities/reader.ts';
import type { Documents } from '../../sharing/documents.ts';
import { hexOfLength, hexUpTo } from '../../sharing/enrolment.ts';
import { accountDocument, accountSchema } from './keys.ts';

const sharesDocument = 'authority-shares';
const sharesSchema = z.strictObject({
  version: z.literal(1),
  shares: z.array(z.strictObject({ number: z.int().positive(), published: hexUpTo(4096), share: hexOfLength(g2Bytes) })),
});

export class Shares {
  readonly #documents: Documents;
  readonly #engine: PairingEngine;
  readonly #inTurn = takeTurns();

  constructor(documents: Documents, engine: PairingEngine) {
    this.#documents = documents;
    this.#engine = engine;
  }

  /** Stores the share of change `number`. The share becomes current once the contract holds `published`. */
  add(number: number, published: Hex, share: G2Element): Promise<void> {
    return this.#inTurn(async () => {
      const others = (await this.#load()).filter((held) => held.published !== published);
      const shares = [...others, { number, published, share: toHex(this.#engine.encodeG2(share)) }];
      await this.#documents.save(sharesDocument, sharesSchema, { version: 1, shares });
    });
  }

  /**
   * Deletes the replaced shares and returns the current share, or null if this authority has none.
   * @param state Null if the network has no contract `Authorities`. The share is then derived from the master secret.
   */
  current(state: AuthoritiesState | null): Promise<KeyShare | null> {
    const engine = this.#engine;
    return this.#inTurn(async () => {
      if (state === null || state.changes === 0) {
        const secret = (await this.#documents.load(accountDocument, accountSchema))?.masterSecret;
        return secret === undefined ? null : wholeShareOf(engine, decodeMasterSecret(fromHex(secret)));
      }
      const all = await this.#load();
      const shares = all.filter(({ number, published }) => number > state.changes || published === state.shares);
      if (shares.length < all.length) await this.#documents.save(sharesDocument, sharesSchema, { version: 1, shares });
      const held = shares.find(({ published }) => published === state.shares);
      if (held === undefined) return null;
      return { twins: decodeTwins(engine, fromHex(state.shares).subarray(0, 2 * g2Bytes)), share: engine.decodeG2(fromHex(held.share)) };
    });
  }

  async #load(): Promise<z.infer<typeof sharesSchema>['shares']> {
    return (await this.#documents.load(sharesDocument, sharesSchema))?.shares ?? [];
  }
}
