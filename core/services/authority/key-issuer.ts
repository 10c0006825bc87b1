/**
 * Issues this authority's parts of identity keys. With one authority, a part is the whole key.
 * Invariant: a part is encrypted for its requester, and the issuance is saved to disk before the part is sent.
 */
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { bodyBytes, readJsonBody } from '../../adapters/http/http-service.ts';
import { AppError, isAppError } from '../../base/app-error.ts';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import { type KeyShare, makeKeyPart } from '../../crypto/key-parts.ts';
import { type BoxLabel, sealBox } from '../../crypto/message-box.ts';
import type { IdentityKey, PublicParameters } from '../../crypto/scheme-algebra.ts';
import { decodePublicParameters, encodeIdentityKey } from '../../crypto/scheme-encodings.ts';
import { checkTwins } from '../../crypto/sealed-shares.ts';
import { withJudges } from '../../sharing/authorities/judges.ts';
import { type KeyPartAnswer, keyPartLabel, keyPartRequestSchema, shareMissing } from '../../sharing/authorities/key-part-messages.ts';
import type { AuthoritiesState } from '../../sharing/authorities/reader.ts';
import type { ChainEntity } from '../../sharing/chain-reader.ts';
import { identityKeyLabel, identityKeyRequestSchema, type PkgInfo, pkgMessagesVersion, updateNeeded } from '../../sharing/pkg-messages.ts';
import { recordIssuance } from '../pkg-state.ts';
import type { EntityTerms } from '../request-authentication.ts';
import type { Approvals } from './approvals.ts';
import type { AuthorityContext } from './context.ts';
import { KeyRights } from './key-rights.ts';

const anyPseudonym: EntityTerms = { roles: 0, expiredAllowed: true, revokedAllowed: true };

export class KeyIssuer {
  readonly parameters: PublicParameters;
  readonly #context: AuthorityContext;
  readonly #rights: KeyRights;
  #isConfirmed = false;

  private constructor(context: AuthorityContext, approvals: Approvals) {
    this.#context = context;
    this.#rights = new KeyRights(context, approvals);
    this.parameters = decodePublicParameters(context.engine, fromHex(context.followed.network.pkg.parameters));
  }

  /** Deletes replaced shares and checks the current one. @throws AppError `PKG_PARAMETERS_MISMATCH` */
  static async open(context: AuthorityContext, approvals: Approvals): Promise<KeyIssuer> {
    const issuer = new KeyIssuer(context, approvals);
    try {
      if ((await issuer.#share(await issuer.state())) === null) context.log({ event: 'share-missing', data: { service: 'PKG' } });
    } catch (error) {
      // The service starts even if the chain is offline. It accepts applications, but issues no keys until the chain answers.
      if (!isAppError(error, 'CHAIN_UNREACHABLE')) throw error;
      context.log({ event: 'chain-unreachable', data: { service: 'PKG' } });
    }
    return issuer;
  }

  addRoutes(app: FastifyInstance): void {
    app.get('/v1/info', async () => this.#info());
    app.post('/v1/identity-keys', async (request) => this.#issueKey(request));
    app.post('/v3/key-parts', async (request) => this.#issuePart(request));
  }

  /** Reads the contract `Authorities`. Returns null if the network has none. */
  async state(): Promise<AuthoritiesState | null> {
    return (await this.#context.authorities?.state()) ?? null;
  }

  /** Makes a key part and logs its issuance. The caller must have checked that the requester may have the key. */
  async part(identity: string, state: AuthoritiesState | null): Promise<IdentityKey> {
    const { engine, random, database, clock, log } = this.#context;
    const share = await this.#share(state);
    if (share === null) throw shareMissing();
    recordIssuance(database, identity, clock.nowMs());
    log({ event: 'identity-key-issued', data: { identity } });
    return makeKeyPart(engine, share, identity, random);
  }

  #info(): PkgInfo {
    const { chain, contracts, pkg } = this.#context.followed.network;
    const { entityRegistry, dataRecords, sharingMarket } = contracts;
    return {
      version: pkgMessagesVersion,
      chainId: chain.chainId.toString(),
      contracts: { entityRegistry, dataRecords, sharingMarket },
      publicParameters: pkg.parameters,
      parametersHash: pkg.parametersHash,
      enrolmentAddress: this.#context.keys.account.address,
    };
  }

  async #issueKey(request: FastifyRequest): Promise<{ version: 1; identity: string; box: Hex }> {
    const { authentication, chain, keys } = this.#context;
    const entity = await authentication.entity(request, chain, anyPseudonym);
    const { identity } = readJsonBody(bodyBytes(request), identityKeyRequestSchema);
    const state = await this.state();
    if (state?.accounts.some((account) => account !== keys.account.address)) throw updateNeeded();
    await this.#rights.require(entity, identity, { offerId: null }, state);
    const box = await this.#seal(entity, identityKeyLabel(identity), await this.part(identity, state));
    return { version: pkgMessagesVersion, identity, box };
  }

  async #issuePart(request: FastifyRequest): Promise<KeyPartAnswer> {
    const { authentication, chain, followed, log } = this.#context;
    const entity = await authentication.entity(request, withJudges(chain, followed), anyPseudonym);
    const { identity, ...purpose } = readJsonBody(bodyBytes(request), keyPartRequestSchema);
    const state = await this.state();
    await this.#rights.require(entity, identity, purpose, state);
    const box = await this.#seal(entity, keyPartLabel(identity), await this.part(identity, state));
    if (purpose.offerId !== null) log({ event: 'sold-key-issued', data: { offerId: purpose.offerId, to: entity.pseudonym } });
    return { version: 3, changes: state?.changes ?? 0, box };
  }

  async #seal({ messageKey }: ChainEntity, label: BoxLabel, part: IdentityKey): Promise<Hex> {
    const { engine, random } = this.#context;
    return toHex(await sealBox(random, fromHex(messageKey), label, encodeIdentityKey(engine, part)));
  }

  /** Loads the current share. The first call checks that share, network file and chain have the same public parameters. */
  async #share(state: AuthoritiesState | null): Promise<KeyShare | null> {
    const { chain, engine, followed, shares } = this.#context;
    const share = await shares.current(state);
    if (this.#isConfirmed) return share;
    const [onChain, own] = [await chain.parametersHash(), followed.network.pkg.parametersHash];
    // An authority without a share still runs, because the next change of the authorities can give it a share.
    const fits = share === null ? state !== null : checkTwins(engine, this.parameters, share.twins);
    if (onChain !== own || !fits)
      throw new AppError(
        'PKG_PARAMETERS_MISMATCH',
        {
          what: 'The public parameters on the chain do not match the master secret of this PKG.',
          consequence: 'No key is issued: it would open nothing. The master secret was not touched.',
          remedy: 'Start the PKG with the home and the network file that belong together.',
        },
        { data: { onChain, own } },
      );
    this.#isConfirmed = true;
    return share;
  }
}
