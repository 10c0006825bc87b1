/**
 * Checks the rounds of one attempt to found a network or change its authorities (docs/spec/authorities.md, "Changing the list").
 * Authorities are the companies' services that each hold a share of the network's master secret. In five rounds, they consent, publish
 * encryption keys, deal new shares, prove that they have them, and sign the change. An authority's signed message in a round is called a
 * piece. The proposer and every other authority use these same checks, so nobody has to trust the proposer.
 */
import { Interface } from 'ethers/abi';
import { assert } from '../../../base/assert.ts';
import { concatBytes, fromHex, type Hex, toHex } from '../../../base/bytes.ts';
import { decodedOrNothing } from '../../../base/codec.ts';
import { say } from '../../../base/sentence.ts';
import {
  decodeContribution,
  decodeDeal,
  decodePublishedShares,
  decodeSealingKey,
  decodeTwins,
  encodePublishedShares,
} from '../../../crypto/authority-encodings.ts';
import { addContributions, type Contribution, checkContribution } from '../../../crypto/founding.ts';
import { checkKeyPart, type Twins } from '../../../crypto/key-parts.ts';
import { type GtElement, g2Bytes, type PairingEngine } from '../../../crypto/pairing-engine.ts';
import type { PublicParameters } from '../../../crypto/scheme-algebra.ts';
import { decodeIdentityKey, decodePublicParameters } from '../../../crypto/scheme-encodings.ts';
import {
  addDeals,
  checkDeal,
  checkPublishedShares,
  checkTwins,
  combineDeals,
  type Deal,
  type PublishedShares,
  type SealedShare,
  type SealingKey,
  sealedCommitment,
} from '../../../crypto/sealed-shares.ts';
import { type AuthoritiesCall, type CallDomain, callDigest, signerOf } from '../../../platform/rules/authorities/calls.ts';
import type { AuthoritiesState } from '../../../platform/rules/authorities/reader.ts';
import { networkFileHash } from '../../../platform/rules/network/network-file.ts';
import {
  type Attempt,
  type ChangeDocument,
  type ChangeTerms,
  changeInvalid,
  documentId,
  isSignedPiece,
  type Piece,
  type Round,
  rounds,
  termsOf,
} from './document.ts';
import { hasCard, requireDistinct } from './list.ts';

const changeInterface = new Interface(['function change(uint64 number, address[] next, bytes shares, bytes32 previousFile, bytes32 file)']);
const noFile = toHex(new Uint8Array(32));

/**
 * The checked result of combining all deals.
 * A deal is the set of encrypted shares that one authority makes, with one share for each authority in the new list.
 */
interface Sum extends PublishedShares {
  readonly parameters: PublicParameters;
  readonly commitments: readonly GtElement[];
  /** The encoding that the contract stores. */
  readonly published: Hex;
}

export class ChangeRounds {
  readonly attempt: Attempt;
  readonly terms: ChangeTerms;
  readonly state: AuthoritiesState;
  /** The accounts of the authorities after the change. */
  readonly next: readonly Hex[];
  readonly domain: CallDomain;
  /**
   * A test identity under which no data is encrypted.
   * Each authority issues a key part for this identity, to prove that the authority has its new share.
   */
  readonly identity: string;
  readonly sealingKeys: SealingKey[] = [];
  readonly #engine: PairingEngine;
  readonly #parameters: PublicParameters | null;
  readonly #completed: Piece[][] = [];
  readonly #deals: { index: number; deal: Deal }[] = [];
  readonly #contributions: Contribution[] = [];
  #open: Piece[] = [];
  #id: Hex;
  #twins: Twins | undefined;
  #sum: Sum | undefined;

  /** Checks all completed rounds of a document. @throws AppError `CHANGE_INVALID` */
  constructor(engine: PairingEngine, state: AuthoritiesState, { attempt, pieces }: Omit<ChangeDocument, 'version'>) {
    this.#engine = engine;
    this.state = state;
    this.attempt = attempt;
    this.terms = termsOf(attempt.proposal);
    const { next, number, network, contract, parameters } = this.terms;
    this.next = next.map(({ account }) => account);
    this.domain = { chainId: BigInt(network.chain.chainId), contract };
    this.identity = `vouchsafe:1:change:${number}`;
    this.#parameters = parameters === null ? null : (decodedOrNothing(() => decodePublicParameters(engine, fromHex(parameters))) ?? null);
    this.#id = documentId({ attempt, pieces: [] });
    requireDistinct(next);
    if (number !== state.changes + 1)
      throw changeInvalid(
        say`Changes to the list of authority services are numbered in order. This change has the number ${number}, but the chain expects ${state.changes + 1}.`,
      );
    const fits = this.isFounding
      ? this.next.join() === state.accounts.join() && hasCard(next, attempt.proposer)
      : this.#parameters !== null;
    if (!fits || !state.accounts.includes(attempt.proposer.account))
      throw changeInvalid(say`The change does not match the authorities on the chain.`);
    for (const round of pieces) {
      if (!round.every((piece) => this.add(piece)) || this.missing.length > 0)
        throw changeInvalid(say`An authority's answer in the round "${this.round}" is missing or invalid.`);
      this.completeRound();
    }
  }

  get isFounding(): boolean {
    return this.attempt.proposal.kind === 'founding';
  }

  /** The round that is open for pieces. */
  get round(): Round {
    return rounds[this.#completed.length] as Round;
  }

  /** The document to send to the authorities. They answer with their pieces for the open round. */
  get document(): ChangeDocument {
    return { version: 3, attempt: this.attempt, pieces: [...this.#completed] };
  }

  /** The valid pieces of the open round. */
  get pieces(): readonly Piece[] {
    return this.#open;
  }

  /** The accounts that can still send a piece that the open round needs. Empty if the round has enough pieces. */
  get missing(): Hex[] {
    return this.missingAfter([]);
  }

  get consentsNeeded(): number {
    const { accounts, threshold } = this.state;
    return this.isFounding ? this.next.length : threshold + this.next.filter((account) => !accounts.includes(account)).length;
  }

  /** Returns the accounts that would still be in {@link missing} after the accounts in `expected` have sent their pieces. */
  missingAfter(expected: readonly Hex[]): Hex[] {
    const { accounts, threshold } = this.state;
    const lacks = (account: Hex) => !expected.includes(account) && !this.#open.some(({ author }) => author === account);
    if (this.isFounding || this.round === 'sealing-key' || this.round === 'part') return this.next.filter(lacks);
    const present = accounts.filter(lacks);
    const joining = this.round === 'consent' ? this.next.filter((account) => !accounts.includes(account)) : [];
    return [...(accounts.length - present.length >= threshold ? [] : present), ...joining.filter(lacks)];
  }

  get sum(): Sum {
    assert(this.#sum !== undefined, 'the round of deals must be complete');
    return this.#sum;
  }

  get call(): AuthoritiesCall {
    const { proposal, until } = this.attempt;
    const files = proposal.kind === 'founding' ? [noFile, noFile] : [this.state.networkFile ?? noFile, networkFileHash(proposal.file)];
    const data = changeInterface.encodeFunctionData('change', [this.terms.number, this.next, this.sum.published, ...files]) as Hex;
    return { target: this.terms.contract, value: '0', data, until };
  }

  /**
   * Returns the context bytes for the proof in a founder's deal. The proof is valid only with this context.
   * The context consists of the document's id and the founder's account.
   * That id is a hash whose input includes the chain, the contract, and the keys that encrypt the shares (the sealing keys).
   */
  contextOf(founder: Hex): Uint8Array {
    return concatBytes(fromHex(this.#id), fromHex(founder));
  }

  /** Adds a piece to the open round. Returns false if the piece is invalid or its author is not in {@link missing}. */
  add(piece: Piece): boolean {
    if (!this.missing.includes(piece.author) || !isSignedPiece(piece, this.#id) || !decodedOrNothing(() => this.#accept(piece)))
      return false;
    this.#open.push(piece);
    return true;
  }

  /** Opens the next round. @throws AppError `CHANGE_INVALID` */
  completeRound(): void {
    assert(this.missing.length === 0 && this.round !== 'signature', 'the round must be complete and have a successor');
    if (this.round === 'deal') this.#sum = this.#addUp();
    this.#completed.push(this.#open);
    this.#open = [];
    this.#id = documentId(this.document);
  }

  #accept({ author, content }: Piece): boolean {
    const engine = this.#engine;
    const bytes = fromHex(content);
    const position = this.next.indexOf(author);
    switch (this.round) {
      case 'consent':
        return bytes.length === 0;
      case 'sealing-key':
        this.sealingKeys[position] = decodeSealingKey(engine, bytes);
        return true;
      case 'deal':
        return this.#acceptDeal(author, bytes);
      case 'part':
        return checkKeyPart(
          engine,
          this.sum.parameters,
          this.sum.commitments[position] as GtElement,
          this.identity,
          decodeIdentityKey(engine, bytes),
        );
      case 'signature':
        return signerOf(callDigest(this.domain, this.call), content) === author;
    }
  }

  #acceptDeal(author: Hex, bytes: Uint8Array): boolean {
    const engine = this.#engine;
    const parameters = this.#parameters;
    const dealBytes = 2 * g2Bytes * this.next.length;
    const deal = decodeDeal(engine, bytes.subarray(0, dealBytes), this.sealingKeys);
    const position = this.state.accounts.indexOf(author);
    if (parameters === null) {
      const contribution = decodeContribution(engine, bytes.subarray(dealBytes));
      if (!checkContribution(engine, contribution, this.contextOf(author)) || !checkDeal(engine, deal, contribution.parameters.zc))
        return false;
      this.#contributions.push(contribution);
    } else {
      const twins = decodeTwins(engine, bytes.subarray(dealBytes));
      if (!checkTwins(engine, parameters, twins) || !checkDeal(engine, deal, this.#presentCommitment(position, parameters))) return false;
      this.#twins = twins;
    }
    this.#deals.push({ index: position + 1, deal });
    return true;
  }

  #presentCommitment(position: number, parameters: PublicParameters): GtElement {
    const { changes, shares, accounts } = this.state;
    // A network can begin with a single key service (the PKG) that holds the whole secret.
    // Before its first change there are no shares, so the deal is checked against the public parameters.
    if (changes === 0) return parameters.zc;
    const { deal } = decodePublishedShares(this.#engine, fromHex(shares), accounts.length);
    return sealedCommitment(this.#engine, deal[position] as SealedShare);
  }

  #addUp(): Sum {
    const engine = this.#engine;
    const sum =
      this.#parameters === null
        ? {
            ...addContributions(engine, this.#contributions),
            deal: addDeals(
              engine,
              this.#deals.map(({ deal }) => deal),
            ),
          }
        : { parameters: this.#parameters, twins: this.#twins as Twins, deal: combineDeals(engine, this.#deals) };
    const bytes = encodePublishedShares(engine, sum);
    // Even if each deal is valid, the sum of the deals can contain the point at infinity, which clients refuse.
    // To detect this case, decode the sum in the same way as a client does.
    const commitments =
      decodedOrNothing(() => checkPublishedShares(engine, sum.parameters, decodePublishedShares(engine, bytes, this.next.length))) ?? null;
    if (commitments === null) throw changeInvalid(say`The new key shares do not match the network's public parameters.`);
    return { ...sum, commitments, published: toHex(bytes) };
  }
}
