/**
 * Decides who may get the private key of an identity, a text that serves as a public key (paper section 6.2; docs/spec/authorities.md).
 * The rules use only data from final blocks.
 * A buyer has a separate identity for each offer, and only that buyer gets its key.
 * Each dataset also has an identity, whose key goes to the dataset's owner and buyers.
 */

import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { DecodeError } from '../../base/codec.ts';
import { type Identity, parseIdentity } from '../../crypto/identity.ts';
import { enrolmentRevoked } from '../../platform/hosting/request-authentication.ts';
import type { ChainEntity } from '../../platform/rules/chain/chain-reader.ts';
import { isServed } from '../../platform/rules/market/market.ts';
import { identityOfDataset } from '../../trade/rules/header-check.ts';
import { requireStatedPrice } from '../../trade/rules/offer-description.ts';
import type { AuthorityContext } from './context.ts';

/** Checks that the requester, `entity`, is allowed to get the key of `identityText`. Throws otherwise. */
export async function requireKeyRight(
  context: AuthorityContext,
  entity: ChainEntity,
  identityText: string,
  offerId: string | null,
): Promise<void> {
  const identity = identityOfNetwork(context, identityText);
  if (identity.kind === 'dataset' && offerId !== null) return requireSale(context, entity.pseudonym, identityText, BigInt(offerId));
  return requireOwn(context, entity, identity, identityText);
}

async function requireOwn(context: AuthorityContext, entity: ChainEntity, identity: Identity, identityText: string): Promise<void> {
  if (identity.pseudonym !== entity.pseudonym)
    throw new AppError('PKG_IDENTITY_NOT_YOURS', {
      what: 'The request asks for the key of one account (pseudonym), but was signed by another account.',
      consequence: 'No key was issued.',
      remedy: 'Sign the request with the account whose key you ask for.',
    });
  // A revoked buyer still gets the keys for the data that it has bought.
  const isSale = identity.kind === 'receive' && marketsOf(context).includes(identity.contract);
  if (!isSale && entity.revoked) throw enrolmentRevoked();
  if (!isSale && context.applications.byPseudonym(entity.pseudonym)?.state === 'revoked')
    throw new AppError('PKG_PSEUDONYM_REVOKED', {
      what: 'This account (pseudonym) belongs to somebody whose membership was revoked.',
      consequence: 'No key was issued.',
      remedy: "Ask the network's operator for the reason.",
    });
  const isOwned =
    identity.kind === 'dataset'
      ? await isRecorded(context, identity.datasetId, identityText)
      : (await buyerOf(context, identity)) === entity.pseudonym;
  if (!isOwned)
    throw new AppError('PKG_IDENTITY_NOT_OWNED', {
      what: 'The network has not recorded this dataset or offer for the account (pseudonym) that asks for its key.',
      consequence: 'No key was issued.',
      remedy:
        'For a dataset, record it in the network first. For an offer, wait until the network has recorded it. Then ask for the key again.',
    });
}

async function requireSale(context: AuthorityContext, requester: Hex, identityText: string, offerId: bigint): Promise<void> {
  const { trade } = context;
  const offer = await trade.offer(offerId);
  if (offer !== null && (await isRecorded(context, offer.datasetId, identityText))) {
    await requireStatedPrice(trade, offer);
    if (offer.buyer === requester && isServed(offer, await trade.blockSeconds())) return;
  }
  throw new AppError('PKG_OFFER_NOT_YOURS', {
    what: 'This offer is not recorded as sold to the account (pseudonym) that asks for the key.',
    consequence: 'No key was issued.',
    remedy:
      'Buy the offer first, and wait until the sale is recorded. Then sign the request with the account (pseudonym) that bought the offer.',
  });
}

/**
 * Returns whether the dataset is recorded on the chain and `identityText` is the dataset's identity.
 * That text must therefore contain the dataset's recorded owner and the right contract address, not only the dataset's id.
 */
async function isRecorded(context: AuthorityContext, datasetId: Hex, identityText: string): Promise<boolean> {
  const { chain, contracts } = context.followed.network;
  const record = await context.chain.dataRecord(datasetId);
  return record !== null && identityOfDataset({ chainId: BigInt(chain.chainId), ...contracts }, record) === identityText;
}

function marketsOf(context: AuthorityContext): Hex[] {
  return context.trade.markets().map(({ address }) => address);
}

function identityOfNetwork(context: AuthorityContext, identityText: string): Identity {
  const { chain, contracts, earlier } = context.followed.network;
  let identity: Identity;
  try {
    identity = parseIdentity(identityText);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw new AppError('PKG_IDENTITY_MALFORMED', {
      what: 'The request for a key does not name a dataset or an offer in the required format.',
      consequence: 'No key was issued.',
      remedy: 'Name the dataset or offer in the identity format that docs/spec/formats.md defines, and ask again.',
    });
  }
  const known = identity.kind === 'dataset' ? [contracts.dataRecords, earlier?.dataRecords] : marketsOf(context);
  if (identity.chainId !== BigInt(chain.chainId) || !known.includes(identity.contract))
    throw new AppError('PKG_IDENTITY_OTHER_NETWORK', {
      what: 'The requested key is for a chain or contract of another network.',
      consequence: 'No key was issued.',
      remedy: 'Ask for the key in the network to which the data belongs.',
    });
  return identity;
}

async function buyerOf(
  { trade }: AuthorityContext,
  { contract, offerId }: Extract<Identity, { kind: 'receive' }>,
): Promise<Hex | undefined> {
  const offer = await trade.at(contract).offer(offerId);
  if (offer?.state !== 'sold' && offer?.state !== 'paid') return undefined;
  await requireStatedPrice(trade, offer);
  return offer.buyer;
}
