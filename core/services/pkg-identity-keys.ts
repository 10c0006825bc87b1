/**
 * Issues identity keys at the PKG (paper section 6.2). An identity contains a pseudonym and the id of a dataset or offer.
 * Invariant: a key is sent only if the final chain shows that this pseudonym is the dataset's owner or the offer's buyer. The key is
 * encrypted for that pseudonym, and the issuance is saved to disk first.
 */
import type { DatabaseSync } from 'node:sqlite';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { bodyBytes, readJsonBody, type ServiceLog } from '../adapters/http/http-service.ts';
import { AppError } from '../base/app-error.ts';
import { fromHex, type Hex, toHex } from '../base/bytes.ts';
import { DecodeError } from '../base/codec.ts';
import type { Clock, Random } from '../base/ports.ts';
import { type Identity, parseIdentity } from '../crypto/identity.ts';
import { generateIdentityKey } from '../crypto/identity-encryption.ts';
import { sealBox } from '../crypto/message-box.ts';
import type { PairingEngine } from '../crypto/pairing-engine.ts';
import { encodeIdentityKey } from '../crypto/scheme-encodings.ts';
import type { ChainReader } from '../sharing/chain-reader.ts';
import { identityKeyLabel, identityKeyRequestSchema, pkgMessagesVersion } from '../sharing/pkg-messages.ts';
import type { Markets } from '../sharing/trade/markets.ts';
import { type Applications, type PkgAuthority, recordIssuance } from './pkg-state.ts';
import { enrolmentRevoked, type RequestAuthentication } from './request-authentication.ts';

interface IdentityKeysOptions {
  readonly engine: PairingEngine;
  readonly authority: PkgAuthority;
  readonly applications: Applications;
  readonly authentication: RequestAuthentication;
  readonly chain: ChainReader;
  readonly network: { readonly chainId: bigint; readonly dataRecords: Hex; readonly sharingMarket: Hex };
  readonly trade: Markets | undefined;
  readonly database: DatabaseSync;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: ServiceLog;
}

export class PkgIdentityKeys {
  readonly #options: IdentityKeysOptions;
  #parametersConfirmed = false;

  constructor(options: IdentityKeysOptions) {
    this.#options = options;
  }

  addRoutes(app: FastifyInstance): void {
    app.post('/v1/identity-keys', async (request) => this.#issue(request));
  }

  /** Checks that the chain records the hash of our public parameters. Otherwise our keys would be useless. A successful check is cached. */
  async confirmParameters(): Promise<void> {
    if (this.#parametersConfirmed) return;
    const { chain, authority } = this.#options;
    const onChain = await chain.parametersHash();
    if (onChain !== authority.parametersHash)
      throw new AppError(
        'PKG_PARAMETERS_MISMATCH',
        {
          what: 'The public parameters on the chain do not match the master secret of this PKG.',
          consequence: 'No key is issued: it would open nothing. The master secret was not touched.',
          remedy: 'Start the PKG with the home and the network file that belong together.',
        },
        { data: { onChain, own: authority.parametersHash } },
      );
    this.#parametersConfirmed = true;
  }

  async #issue(request: FastifyRequest): Promise<{ version: 1; identity: string; box: Hex }> {
    const { applications, authentication, clock, random, log, engine, authority, chain, database } = this.#options;
    const entity = await authentication.entity(request, chain, { roles: 0, expiredAllowed: true, revokedAllowed: true });
    const { identity: text } = readJsonBody(bodyBytes(request), identityKeyRequestSchema);
    const identity = this.#identityOfNetwork(text);
    if (identity.pseudonym !== entity.pseudonym)
      throw new AppError('PKG_IDENTITY_NOT_YOURS', {
        what: 'The pseudonym in the identity is not the one that signed.',
        consequence: 'No key was issued.',
        remedy: 'Sign with the pseudonym in the identity.',
      });
    // A buyer keeps the right to bought data, even after a revocation.
    const isSale = identity.kind === 'receive' && this.#markets().includes(identity.contract);
    if (!isSale && entity.revoked) throw enrolmentRevoked();
    if (!isSale && applications.byPseudonym(entity.pseudonym)?.state === 'revoked')
      throw new AppError('PKG_PSEUDONYM_REVOKED', {
        what: 'The person behind this pseudonym was revoked.',
        consequence: 'No key was issued.',
        remedy: "Ask the PKG's operator for the reason.",
      });
    await this.confirmParameters();
    if ((await this.#ownerOnChain(identity)) !== entity.pseudonym)
      throw new AppError('PKG_IDENTITY_NOT_OWNED', {
        what: 'On the final chain the id in the identity does not belong to this pseudonym.',
        consequence: 'No key was issued.',
        remedy: 'Record the dataset, or wait until the offer is on chain and final, then ask again.',
      });
    const key = encodeIdentityKey(engine, generateIdentityKey(engine, authority.masterSecret, text, random));
    const box = await sealBox(random, fromHex(entity.messageKey), identityKeyLabel(text), key);
    recordIssuance(database, text, clock.nowMs());
    log({ event: 'identity-key-issued', data: { identity: text } });
    return { version: pkgMessagesVersion, identity: text, box: toHex(box) };
  }

  #markets(): Hex[] {
    return this.#options.trade?.markets().map(({ address }) => address) ?? [];
  }

  #identityOfNetwork(text: string): Identity {
    const { network } = this.#options;
    let identity: Identity;
    try {
      identity = parseIdentity(text);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      throw new AppError('PKG_IDENTITY_MALFORMED', {
        what: 'The text is not an identity of a dataset or an offer.',
        consequence: 'No key was issued.',
        remedy: 'Ask with an identity as docs/formats.md defines it.',
      });
    }
    const contracts = identity.kind === 'dataset' ? [network.dataRecords] : [network.sharingMarket, ...this.#markets()];
    if (identity.chainId !== network.chainId || !contracts.includes(identity.contract))
      throw new AppError('PKG_IDENTITY_OTHER_NETWORK', {
        what: 'The chain or contract in the identity does not belong to this network.',
        consequence: 'No key was issued.',
        remedy: 'Use the PKG of the network that the identity names.',
      });
    return identity;
  }

  async #ownerOnChain(identity: Identity): Promise<Hex | undefined> {
    const { chain, trade } = this.#options;
    if (identity.kind === 'dataset') return (await chain.dataRecord(identity.datasetId))?.owner;
    if (!this.#markets().includes(identity.contract)) return (await chain.offer(identity.offerId))?.consumer;
    const offer = await trade?.at(identity.contract).offer(identity.offerId);
    return offer?.state === 'sold' || offer?.state === 'paid' ? offer.buyer : undefined;
  }
}
