/**
 * Issues decryption keys to members. Data is encrypted for an identity, a text that serves
 * as a public key. Each authority (one company's key service) holds a share of the network's master secret, from which it makes a part of
 * that identity's private key. The requester combines the parts. If the network has only one authority, its part is the whole key.
 * Invariant: the authority encrypts each part for the requester. Before it sends a part, it records on disk that the part was issued.
 */
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { AppError, isAppError } from '../../base/app-error.ts';
import { fromHex, toHex } from '../../base/bytes.ts';
import { decodeTwins } from '../../crypto/authority-encodings.ts';
import { sealBox } from '../../crypto/message-box.ts';
import type { PublicParameters } from '../../crypto/scheme-algebra.ts';
import { decodePublicParameters } from '../../crypto/scheme-encodings.ts';
import { checkTwins } from '../../crypto/sealed-shares.ts';
import type { EntityTerms } from '../../platform/hosting/request-authentication.ts';
import { bodyBytes, readJsonBody } from '../../platform/http/server/http-service.ts';
import {
  type KeyPartResponse,
  keyPartLabel,
  keyPartRequestSchema,
  shareMissing,
} from '../../platform/rules/authorities/key-part-messages.ts';
import type { AuthoritiesState } from '../../platform/rules/authorities/reader.ts';
import { type PkgInfo, pkgMessagesVersion } from '../../platform/rules/messages/pkg-messages.ts';
import type { AuthorityContext } from './context.ts';
import { requireKeyRight } from './key-rights.ts';
import { recordIssuance } from './pkg/state.ts';

const anyPseudonym: EntityTerms = { roles: 0, expiredAllowed: true, revokedAllowed: true };

export class KeyIssuer {
  readonly parameters: PublicParameters;
  readonly #context: AuthorityContext;
  #isConfirmed = false;

  private constructor(context: AuthorityContext) {
    this.#context = context;
    this.parameters = decodePublicParameters(context.engine, fromHex(context.followed.network.pkg.parameters));
  }

  /** Creates the issuer, deletes outdated shares and checks the current share. @throws AppError `PKG_PARAMETERS_MISMATCH` */
  static async open(context: AuthorityContext): Promise<KeyIssuer> {
    const issuer = new KeyIssuer(context);
    try {
      if (!(await issuer.#confirm(await issuer.state()))) context.log({ event: 'share-missing', data: { service: 'PKG' } });
    } catch (error) {
      // The service starts even if the chain is offline. The service then accepts applications, but issues no keys until the chain answers.
      if (!isAppError(error, 'CHAIN_UNREACHABLE') && !isAppError(error, 'CHAIN_FORKED')) throw error;
      context.log({ event: 'chain-unreachable', data: { service: 'PKG' } });
    }
    return issuer;
  }

  addRoutes(app: FastifyInstance): void {
    app.get('/v1/info', async () => this.#info());
    app.post('/v3/key-parts', async (request) => this.#issuePart(request));
  }

  /** Reads the state of the contract `Authorities`. Returns null if the network has no such contract. */
  async state(): Promise<AuthoritiesState | null> {
    return (await this.#context.authorities?.state()) ?? null;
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

  async #issuePart(request: FastifyRequest): Promise<KeyPartResponse> {
    const { authentication, chain, freshness, keeper, database, clock, log, random } = this.#context;
    // The requester's right must be checked in a recent block.
    const entity = await authentication.entity(request, chain, { ...anyPseudonym, freshness });
    const { identity, offerId } = readJsonBody(bodyBytes(request), keyPartRequestSchema);
    const state = await this.state();
    await requireKeyRight(this.#context, entity, identity, offerId);
    if (!this.#isConfirmed) await this.#confirm(state);
    const part = await keeper.keyPart(state, identity);
    if (part === null) throw shareMissing();
    recordIssuance(database, identity, clock.nowMs());
    log({ event: 'identity-key-issued', data: { identity } });
    const box = toHex(await sealBox(random, fromHex(entity.messageKey), keyPartLabel(identity), part));
    if (offerId !== null) log({ event: 'sold-key-issued', data: { offerId, to: entity.pseudonym } });
    return { version: 3, changes: state?.changes ?? 0, box };
  }

  /**
   * Checks that the chain stores the hash of the network file's public parameters, and that this authority's share belongs to them.
   * `twins` are two public points that are stored with the share. Returns false if this authority has no share.
   */
  async #confirm(state: AuthoritiesState | null): Promise<boolean> {
    const { chain, engine, followed, keeper } = this.#context;
    const twins = await keeper.currentTwins(state);
    const onChain = await chain.parametersHash();
    const own = followed.network.pkg.parametersHash;
    // An authority without a share still runs, because the next change of the authorities can give it a share.
    const fits = twins === null ? state !== null : checkTwins(engine, this.parameters, decodeTwins(engine, twins));
    if (onChain !== own || !fits)
      throw new AppError(
        'PKG_PARAMETERS_MISMATCH',
        {
          what: 'The public parameters on the chain do not match the secret or the network file of this authority.',
          consequence: 'No key is issued, because the key could not decrypt any data. The secret of this authority service is unchanged.',
          remedy:
            'Check that the folder (home) of the authority service and the network file belong to the same network. Then start the authority service again.',
        },
        { data: { onChain, own } },
      );
    this.#isConfirmed = true;
    return twins !== null;
  }
}
