/**
 * Lets the PKG decrypt a dataset's header for the buyer if too few proxies deliver (docs/trade.md).
 * Invariant: the PKG decrypts only the header that the final chain records for the sold dataset, and only for the buyer.
 */
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { bodyBytes, readJsonBody, type ServiceLog } from '../adapters/http/http-service.ts';
import { AppError } from '../base/app-error.ts';
import { fromHex, type Hex, toHex } from '../base/bytes.ts';
import type { Random } from '../base/ports.ts';
import { say } from '../base/sentence.ts';
import { encodeSourceContext } from '../crypto/context.ts';
import { decapsulateElement, generateIdentityKey } from '../crypto/identity-encryption.ts';
import { sealBox } from '../crypto/message-box.ts';
import type { PairingEngine } from '../crypto/pairing-engine.ts';
import type { ChainReader } from '../sharing/chain-reader.ts';
import { readHeader } from '../sharing/trade/header-check.ts';
import { isServed, type TradeReader } from '../sharing/trade/market.ts';
import { openingLabel, openingRequestSchema, tradeMessagesVersion } from '../sharing/trade/messages.ts';
import type { PkgAuthority } from './pkg-state.ts';
import type { RequestAuthentication } from './request-authentication.ts';

interface OpeningsOptions {
  readonly engine: PairingEngine;
  readonly authority: PkgAuthority;
  readonly authentication: RequestAuthentication;
  readonly chain: ChainReader;
  readonly trade: TradeReader;
  readonly network: { readonly chainId: bigint; readonly dataRecords: Hex };
  readonly random: Random;
  readonly log: ServiceLog;
}

export function addOpenings(app: FastifyInstance, options: OpeningsOptions): void {
  app.post('/v2/openings', async (request) => ({ version: tradeMessagesVersion, box: await open(request, options) }));
}

async function open(request: FastifyRequest, options: OpeningsOptions): Promise<Hex> {
  const { engine, authority, authentication, chain, trade, network, random, log } = options;
  const buyer = await authentication.entity(request, chain, { roles: 0, expiredAllowed: true, revokedAllowed: true });
  const body = readJsonBody(bodyBytes(request), openingRequestSchema);
  const offer = await trade.offer(BigInt(body.offerId));
  if (offer?.buyer !== buyer.pseudonym || !isServed(offer, await trade.blockSeconds()))
    throw new AppError('PKG_OFFER_NOT_YOURS', {
      what: 'On the final chain this offer is not sold to the pseudonym that signed.',
      consequence: 'Nothing was opened.',
      remedy: 'Buy the offer first, wait until that is final, and sign with the pseudonym that bought it.',
    });
  const record = await chain.dataRecord(offer.datasetId);
  if (record === null) throw new TypeError('an offered dataset must be recorded');
  const reading = readHeader(engine, network, record, body);
  if (reading.kind !== 'recorded') throw notOpened(say`it is not the header of this dataset: ${reading.reason}`);
  const { header, context } = reading;
  const key = generateIdentityKey(engine, authority.masterSecret, context.ownerIdentity, random);
  const element = decapsulateElement(engine, authority.publicParameters, context.ownerIdentity, key, header, encodeSourceContext(context));
  if (element === null) throw notOpened(say`the owner recorded a header that no key can decrypt`);
  log({ event: 'header-opened', data: { offerId: body.offerId } });
  return toHex(await sealBox(random, fromHex(buyer.messageKey), openingLabel(offer.offerId), engine.encodeGt(element)));
}

function notOpened(reason: ReturnType<typeof say>): AppError {
  return new AppError('PKG_HEADER_NOT_OPENED', {
    what: say`The header does not open: ${reason}.`,
    consequence: 'You have paid nothing yet. The price is still locked.',
    remedy: 'Do not confirm. The operator of the network checks the data, and you get your price back if the owner is at fault.',
  });
}
