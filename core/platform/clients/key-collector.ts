/**
 * Fetches the private key of an identity (a name for which data is encrypted).
 * Each company that runs the network has an authority, a service that can compute one part of that key.
 * The list of all authorities is the "panel". This file collects the parts from a majority, and combines them (docs/spec/authorities.md).
 * Invariant: every returned key is valid under the public parameters. If the combined key is invalid, the collector finds the false parts
 * by checking each part against the public commitment of the authority that sent it.
 */
import { fromHex, type Hex } from '../../base/bytes.ts';
import { DecodeError } from '../../base/codec.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { decodePublishedShares } from '../../crypto/authority-encodings.ts';
import { checkIdentityKey } from '../../crypto/identity-encryption.ts';
import type { PseudonymKeys } from '../../crypto/key-derivation.ts';
import { checkKeyPart, combineKeyParts } from '../../crypto/key-parts.ts';
import { openBox } from '../../crypto/message-box.ts';
import type { GtElement, PairingEngine } from '../../crypto/pairing-engine.ts';
import type { IdentityKey, PublicParameters } from '../../crypto/scheme-algebra.ts';
import { checkDeal } from '../../crypto/sealed-shares.ts';
import { pseudonymSigner } from '../http/request-signature.ts';
import { type KeyPartRequest, keyPartLabel, shareMissing } from '../rules/authorities/key-part-messages.ts';
import { noMajority, type Panel, type PanelMember, type PanelResponses } from '../rules/authorities/panel.ts';
import type { PanelClient } from './panel.ts';
import { decodedKey, keyInvalid, type PkgClient } from './pkg.ts';

/** Called when a company's key part was false or missing. The arguments are the company's name and a warning for the user. */
export type OnFaultyAuthority = (name: string, warning: Sentence) => void;

interface WantedKey extends Omit<KeyPartRequest, 'version'> {
  readonly keys: Pick<PseudonymKeys, 'account' | 'requestKey' | 'messageKey'>;
}

type PartCheck = (member: PanelMember, part: IdentityKey) => boolean;

export class KeyCollector {
  readonly #engine: PairingEngine;
  readonly #parameters: PublicParameters;
  readonly #onFaulty: OnFaultyAuthority;
  /** The last warning about each authority. We store it so that a lasting fault is reported only once. */
  readonly #warned = new Map<Hex, string | undefined>();

  constructor(engine: PairingEngine, parameters: PublicParameters, onFaulty: OnFaultyAuthority) {
    this.#engine = engine;
    this.#parameters = parameters;
    this.#onFaulty = onFaulty;
  }

  /** @throws AppError `SERVICE_UNREACHABLE` if too few authorities answer. If the authorities refuse the request, throws their error. */
  async collect(authorities: PanelClient, wanted: WantedKey): Promise<IdentityKey> {
    const { panel } = authorities;
    const { identity } = wanted;
    let responses = await this.#ask(authorities, wanted);
    // One check of the combined key is much cheaper than a check of each part.
    let key = this.#combine(panel, responses);
    if (key !== null && !checkIdentityKey(this.#engine, this.#parameters, identity, key)) {
      const commitments = this.#commitmentsOf(panel);
      const isGood: PartCheck = ({ index }, part) =>
        checkKeyPart(this.#engine, this.#parameters, commitments[index - 1] as GtElement, identity, part);
      const liars = [...responses.values].flatMap(([member, part]) => (isGood(member, part) ? [] : [member]));
      // The first round counted the false parts towards the majority, so it may not have waited for slow but honest authorities.
      // If too few good parts are left, ask all authorities again.
      if (responses.values.size - liars.length < panel.threshold)
        responses = await this.#ask(authorities, wanted, (member, part) => !liars.includes(member) && isGood(member, part));
      responses = {
        values: new Map([...responses.values].filter(([member]) => !liars.includes(member))),
        failures: new Map([...responses.failures, ...liars.map((member) => [member, keyInvalid()] as const)]),
      };
      key = this.#combine(panel, responses);
    }
    if (panel.size > 1) for (const member of panel.members) this.#report(member, warningAbout(member, panel, responses));
    if (key === null) throw noMajority(panel, responses);
    return key;
  }

  #ask(authorities: PanelClient, { keys, ...wanted }: WantedKey, isGood: PartCheck = () => true): Promise<PanelResponses<IdentityKey>> {
    const fetchPart = async (client: PkgClient, signal: AbortSignal) => {
      const { changes, box } = await client.keyPart(pseudonymSigner(keys), { version: 3, ...wanted }, signal);
      // `changes` is the number of times that the list of authorities has changed.
      // A number that differs from ours is no proof of a lie. The authority may have seen a change slightly earlier or later than we did.
      if (changes !== (authorities.panel.state?.changes ?? 0)) throw shareMissing();
      const plaintext = await openBox(keys.messageKey, keyPartLabel(wanted.identity), fromHex(box));
      return plaintext === null ? null : decodedKey(this.#engine, plaintext);
    };
    return authorities.ask(async (client, member, signal) => {
      const part = await fetchPart(client, signal);
      if (part === null || !isGood(member, part)) throw keyInvalid();
      return part;
    });
  }

  /**
   * Combines the parts into a key. Returns null if there are fewer than `threshold` parts.
   * We use all parts, even if a subset would be enough. Any false part then makes the key invalid, so we notice it.
   */
  #combine({ threshold }: Panel, { values }: PanelResponses<IdentityKey>): IdentityKey | null {
    const parts = [...values].map(([{ index }, part]) => ({ index, part }));
    return parts.length < threshold ? null : combineKeyParts(this.#engine, parts);
  }

  #report({ account, name }: PanelMember, warning: Sentence | undefined): void {
    if (warning !== undefined && this.#warned.get(account) !== warning.template) this.#onFaulty(name, warning);
    this.#warned.set(account, warning?.template);
  }

  /**
   * Returns the authorities' commitments Z_1..Z_n, after checking them against the public parameters.
   * After this check, any majority of parts gives a valid key, provided that each part matches its authority's commitment.
   */
  #commitmentsOf({ state, size }: Panel): readonly GtElement[] {
    const engine = this.#engine;
    const { zc } = this.#parameters;
    if (state === null || size === 1) return [zc];
    try {
      const commitments = checkDeal(engine, decodePublishedShares(engine, fromHex(state.shares), size).deal, zc);
      if (commitments === null) throw keyInvalid();
      return commitments;
    } catch (error) {
      throw error instanceof DecodeError ? keyInvalid() : error;
    }
  }
}

function warningAbout(member: PanelMember, { threshold }: Panel, { values, failures }: PanelResponses<unknown>): Sentence | undefined {
  const code = failures.get(member)?.code;
  if (code === 'PKG_KEY_INVALID') return say`${member.name} sent a false part of a key. The part was not used. Tell the other operators.`;
  if (values.has(member) || values.size < threshold) return undefined;
  return say`${member.name} did not send its part of a key in time. The operator's other companies supplied the key.`;
}
