/**
 * Makes one authority's pieces: its answers in the rounds of a change (docs/authorities.md, "Changing the list").
 * Invariants: the secret of a sealing key is never written to disk, and decrypts only one share.
 * A new share is on disk before the authority sends a key part made from that share.
 */
import { concatBytes, fromHex, type Hex, toHex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { encodeContribution, encodeDeal, encodeSealingKey, encodeTwins } from '../../crypto/authority-encodings.ts';
import { contribute } from '../../crypto/founding.ts';
import { makeKeyPart } from '../../crypto/key-parts.ts';
import { randomScalar, type Scalar } from '../../crypto/scalar.ts';
import { encodeIdentityKey, encodePublicParameters } from '../../crypto/scheme-encodings.ts';
import { isTwin, makeDeal, openShare, type SealedShare, sealingKeyOf } from '../../crypto/sealed-shares.ts';
import { signCall } from '../../sharing/authorities/calls.ts';
import { changeInvalid, documentId, type Piece, signPiece } from '../../sharing/authorities/change-document.ts';
import type { ChangeRounds } from '../../sharing/authorities/change-rounds.ts';
import type { AuthoritiesState } from '../../sharing/authorities/reader.ts';
import type { AuthorityBase } from './context.ts';

/** The lifetime of an attempt (one pass through all rounds). Authorities accept up to twice this time, because their clocks differ. */
export const ATTEMPT_SECONDS = 15 * 60;

type Tools = Pick<AuthorityBase, 'engine' | 'keys' | 'shares' | 'clock' | 'random'>;

export class ChangePieces {
  readonly #tools: Tools;
  /** The sealing secret of each proposer's latest attempt. */
  readonly #sealing = new Map<Hex, { secret: Scalar; number: number; until: number }>();

  constructor(tools: Tools) {
    this.#tools = tools;
  }

  /**
   * Returns this authority's piece for the current round. The caller must check the operator's approval first.
   * @param isInvited Set if this authority has no network yet.
   * @throws AppError `CHANGE_INVALID`
   */
  async make(change: ChangeRounds, isInvited: boolean): Promise<Piece> {
    const { keys, clock } = this.#tools;
    const secondsLeft = change.attempt.until - Math.max(clock.nowMs() / 1000, change.state.blockSeconds);
    if (secondsLeft < 0 || secondsLeft > 2 * ATTEMPT_SECONDS)
      throw changeInvalid(say`The attempt has expired, or the clock of an authority is wrong.`);
    if (!change.missing.includes(keys.account.address)) throw changeInvalid(say`The change does not involve this authority.`);
    return signPiece(keys.account, documentId(change.document), toHex(await this.#content(change, isInvited)));
  }

  /** Deletes an attempt's sealing secret if the attempt has expired, or if a change with the attempt's number is already final. */
  forget(state?: AuthoritiesState): void {
    for (const [proposer, { number, until }] of this.#sealing)
      if (until * 1000 < this.#tools.clock.nowMs() || number <= (state?.changes ?? 0)) this.#sealing.delete(proposer);
  }

  async #content(change: ChangeRounds, isInvited: boolean): Promise<Uint8Array> {
    const { engine, keys, random } = this.#tools;
    switch (change.round) {
      case 'consent':
        return new Uint8Array();
      case 'sealing-key': {
        const secret = randomScalar(random);
        this.#sealing.set(change.attempt.proposer.account, { secret, number: change.terms.number, until: change.attempt.until });
        return encodeSealingKey(engine, sealingKeyOf(engine, secret));
      }
      case 'deal':
        return this.#deal(change, isInvited);
      case 'part':
        return this.#part(change, isInvited);
      case 'signature':
        return fromHex(signCall(keys.account, change.domain, change.call));
    }
  }

  async #deal(change: ChangeRounds, isInvited: boolean): Promise<Uint8Array> {
    const { engine, keys, shares, random } = this.#tools;
    if (change.isFounding) {
      const { contribution, deal } = contribute(engine, change.sealingKeys, change.contextOf(keys.account.address), random);
      return concatBytes(encodeDeal(engine, deal), encodeContribution(engine, contribution));
    }
    // An invited authority must not use a stored share here.
    // The inviter chooses the chain, and could forge a state that selects the share from a different invitation.
    const held = isInvited ? null : await shares.current(change.state);
    if (held === null) throw changeInvalid(say`This authority has no current share.`);
    return concatBytes(encodeDeal(engine, makeDeal(engine, held.share, change.sealingKeys, random)), encodeTwins(engine, held.twins));
  }

  async #part({ attempt, sum, next, terms, identity }: ChangeRounds, isInvited: boolean): Promise<Uint8Array> {
    const { engine, keys, shares, random } = this.#tools;
    const proposer = attempt.proposer.account;
    const sealed = sum.deal[next.indexOf(keys.account.address)] as SealedShare;
    const secret = this.#sealing.get(proposer)?.secret;
    if (secret === undefined || !isTwin(engine, sealed.recipient, sealingKeyOf(engine, secret).twin))
      throw changeInvalid(say`This authority has already deleted its sealing key for the attempt.`);
    this.#sealing.delete(proposer);
    const share = openShare(engine, sealed, secret);
    const invitation = { proposal: attempt.proposal, parameters: toHex(encodePublicParameters(engine, sum.parameters)) };
    await shares.add(terms.number, sum.published, share, { proposer, until: attempt.until, ...(isInvited && { invitation }) });
    return encodeIdentityKey(engine, makeKeyPart(engine, { twins: sum.twins, share }, identity, random));
  }
}
