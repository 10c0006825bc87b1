/**
 * The owner's side of a trade in the legacy protocol (version 1). Once the buyer has accepted the offer, the owner makes a re-encryption
 * key. With it, the storage nodes (proxies) convert the dataset's encrypted key, the *header*, for the buyer. The public part of the
 * re-encryption key is the *grant*, and each proxy gets a *key share* of the secret part. If an offer has no proof, the workflow revokes
 * the offer, and the owner gets the deposit back.
 * Invariants: the grant is stored before its hash is sent to the chain, so a retry uses the same grant.
 * Proxies get their key shares only after the grant's hash is recorded in a final block.
 */

import { z } from 'zod';
import { type AppError, isAppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import type { Random } from '../../base/ports.ts';
import { decodeGrantContext, decodeSourceContext, encodeGrantContext, type GrantContext } from '../../crypto/context.ts';
import { formatIdentity } from '../../crypto/identity.ts';
import { sealBox } from '../../crypto/message-box.ts';
import type { PairingEngine } from '../../crypto/pairing-engine.ts';
import { createFragment, generateReEncryptionKey, shareReEncryptionKey } from '../../crypto/re-encryption.ts';
import type { PublicParameters } from '../../crypto/scheme-algebra.ts';
import {
  decodeGrant,
  decodeHeader,
  decodeProxyShare,
  encodeFragment,
  encodeGrant,
  encodeProxyShare,
} from '../../crypto/scheme-encodings.ts';
import { grantHash, grantPreimage, headerPreimage } from '../../crypto/scheme-hashes.ts';
import { firstRecords, type MethodCall } from '../../platform/rules/chain/chain.ts';
import { type OfferOutcome, offerOutcomes, outcomeOf } from '../../platform/rules/chain/chain-reader.ts';
import { grantTypes, signTypedData } from '../../platform/rules/chain/typed-data.ts';
import { documentFamily } from '../../platform/rules/documents/documents.ts';
import { hexOfLength, hexUpTo } from '../../platform/rules/membership/enrolment.ts';
import { proxyShareLabel } from '../../platform/rules/messages/proxy-messages.ts';
import { failureToReport, type ProxyPort, resultsOf } from '../../platform/rules/messages/service-ports.ts';
import type { Network } from '../../platform/rules/network/network-file.ts';
import { type Machine, submitOrAcceptDone } from '../../platform/rules/workflows/workflow.ts';
import type { ReadyDataset } from '../../trade/rules/datasets/dataset-record.ts';
import { datasetKeyOf, type WorkflowPorts } from '../../trade/rules/datasets/dataset-workflow.ts';
import type { MarketOffer, MarketReader, MarketTerms, PostedDelivery } from './market.ts';

const decimal = z.string().regex(/^(0|[1-9][0-9]{0,77})$/);

// This schema is not strict, because the first release stored extra fields for an offer's proofs.
const facts = z.object({
  version: z.literal(1),
  offerId: decimal,
  requestId: hexOfLength(32),
  datasetId: hexOfLength(32),
  pseudonymIndex: z.int().min(0),
  /** The owner's deposit, in wei. */
  bond: decimal,
});
const granted = facts.extend({
  context: hexUpTo(2048),
  grant: hexUpTo(64 * 1024),
  grantHash: hexOfLength(32),
  liveUntil: z.int().positive(),
  /** The key shares, each encrypted for its proxy, in the order of the proxies. */
  shareBoxes: z.array(hexUpTo(4096)).min(1).max(255),
  /**
   * The unencrypted key shares. The owner may have to post a *delivery* (the header, the grant and fragments) on the chain.
   * In that case, the owner makes the fragments from these key shares.
   */
  shares: z.array(hexUpTo(1024)).min(1).max(255),
});

/** An owner's offer in each state of its workflow. */
export const offerWorkSchema = z.discriminatedUnion('state', [
  facts.extend({ state: z.literal('drafted') }),
  facts.extend({ state: z.literal('made') }),
  facts.extend({ state: z.literal('proved') }),
  facts.extend({ state: z.literal('submitted') }),
  facts.extend({ state: z.literal('verified') }),
  facts.extend({ state: z.literal('accepted') }),
  granted.extend({ state: z.literal('grant-made') }),
  granted.extend({ state: z.literal('grant-recorded') }),
  granted.extend({ state: z.literal('granted') }),
  /**
   * The offer already had a grant when this home was restored from the chain.
   * Only the proxies have the key shares, so this home cannot post a delivery.
   */
  facts.extend({ state: z.literal('granted-without-shares') }),
  facts.extend({ state: z.literal('ended'), outcome: z.enum(offerOutcomes) }),
]);
export type OfferWork = z.infer<typeof offerWorkSchema>;
export type OfferWorkState = OfferWork['state'];

export interface OfferPorts extends WorkflowPorts {
  readonly market: MarketReader;
  readonly dataset: ReadyDataset;
  readonly random: Random;
  readonly signal?: AbortSignal;
}

/** How long the buyer can still fetch fragments after the last possible deadline for the delivery. */
const GRANT_LIFE_SECONDS = 30n * 24n * 3600n;

/** Returns the name under which an offer is stored. */
export const offerDocument = documentFamily('offer-', offerWorkSchema);

/** Returns the identity for which the proxies re-encrypt the header. The buyer has a separate identity for each offer. */
export function receivingIdentity(network: Network, consumer: Hex, offerId: bigint): string {
  return formatIdentity({
    kind: 'receive',
    chainId: BigInt(network.chain.chainId),
    contract: network.contracts.sharingMarket,
    pseudonym: consumer,
    offerId,
  });
}

type OfferIn<State extends OfferWorkState> = Extract<OfferWork, { state: State }>;

/** Creates the state machine for an owner's offer. */
export function offerMachine(ports: OfferPorts): Machine<OfferWorkState, OfferWork> {
  const { documents } = ports;
  const unproved = { waitsFor: 'me' as const, step: (work: OfferWork) => revokeUnproved(ports, work) };
  return {
    save: (work) => documents.save(offerDocument(work.offerId), work),
    stages: {
      drafted: unproved,
      made: unproved,
      proved: unproved,
      submitted: unproved,
      verified: {
        waitsFor: 'consumer',
        step: async (work) => {
          const { state } = await offerOnChain(ports, work);
          const outcome = outcomeOf(state);
          if (outcome) return ended(work, outcome);
          return state === 'verified' ? undefined : ({ ...work, state: 'accepted' } as OfferWork);
        },
      },
      accepted: { waitsFor: 'me', step: (work) => makeGrant(ports, work) },
      'grant-made': { waitsFor: 'me', step: async (work) => (work.state === 'grant-made' ? recordGrant(ports, work) : undefined) },
      'grant-recorded': {
        waitsFor: 'proxies',
        step: async (work) => (work.state === 'grant-recorded' ? sendShares(ports, work) : undefined),
      },
      granted: {
        waitsFor: 'consumer',
        step: async (work) => {
          if (work.state !== 'granted') return undefined;
          const offer = await offerOnChain(ports, work);
          const outcome = outcomeOf(offer.state);
          if (outcome) return ended(work, outcome);
          if (await mustPost(ports, work, offer)) await post(ports, work);
          return undefined;
        },
      },
      'granted-without-shares': { waitsFor: 'consumer', step: (work) => endOf(ports, work) },
      ended: { waitsFor: 'nobody' },
    },
  };
}

/**
 * Revokes an offer that has no proof, and so gets the owner's deposit back.
 * Such an offer cannot continue, because this program cannot make version 1 proofs.
 */
async function revokeUnproved(ports: OfferPorts, work: OfferWork): Promise<OfferWork> {
  const { market, outbox, signal } = ports;
  // The offer's transaction may still be pending.
  await outbox.finish(signal);
  const offer = await market.marketOffer(BigInt(work.offerId));
  if (offer === null) return ended(work, 'revoked');
  if (offer.state !== 'proving') {
    const outcome = outcomeOf(offer.state);
    return outcome === undefined ? ({ ...work, state: 'verified' } as OfferWork) : ended(work, outcome);
  }
  await send(ports, work, { method: 'revoke', arguments: [work.offerId] });
  return ended(work, 'revoked');
}

async function makeGrant(ports: OfferPorts, work: OfferWork): Promise<OfferWork> {
  const { network, engine, parameters, dataset, random } = ports;
  const { consumer, state, dueAt } = await offerOnChain(ports, work);
  const outcome = outcomeOf(state);
  if (outcome) return ended(work, outcome);
  const context = grantContextOf(ports, work, consumer);
  const { deliverWindow } = await termsOf(ports, work);
  const key = generateReEncryptionKey(engine, parameters, datasetKeyOf(engine, dataset), context, random);
  const signingKeys = network.proxies.map((proxy) => fromHex(proxy.signingKey));
  const { grant, shares } = shareReEncryptionKey(engine, key, network.threshold, signingKeys, random);
  const shareBoxes: Hex[] = [];
  for (const [position, proxy] of network.proxies.entries()) {
    const share = shares[position];
    assert(share !== undefined, 'every proxy must have a share');
    shareBoxes.push(toHex(await sealBox(random, fromHex(proxy.messageKey), proxyShareLabel(context), encodeProxyShare(engine, share))));
  }
  return {
    ...work,
    state: 'grant-made',
    context: toHex(encodeGrantContext(context)),
    grant: toHex(encodeGrant(engine, grant)),
    grantHash: toHex(grantHash(engine, context, grant)),
    // The grant must still be valid at the last possible deadline for the delivery.
    // The owner records the grant no later than `dueAt`, and then has `deliverWindow` seconds to deliver.
    // That period starts again if the buyer reports that nothing was delivered.
    liveUntil: Number(dueAt + 2n * deliverWindow + GRANT_LIFE_SECONDS),
    shareBoxes,
    shares: shares.map((share) => toHex(encodeProxyShare(engine, share))),
  } as OfferWork;
}

async function recordGrant(ports: OfferPorts, work: OfferIn<'grant-made'>): Promise<OfferWork> {
  const { network, keysOf } = ports;
  const domain = { chainId: network.chain.chainId, verifyingContract: network.contracts.sharingMarket };
  const { account } = keysOf(work.pseudonymIndex);
  const { offerId, liveUntil } = work;
  const grant = { offerId, grantHash: work.grantHash, threshold: network.threshold, proxies: network.proxies.length, liveUntil };
  const signature = signTypedData(account, domain, grantTypes, grant);
  await submitOrAcceptDone(
    async () => (await offerOnChain(ports, work)).state !== 'accepted',
    () =>
      send(ports, work, { method: 'grant', arguments: [offerId, grant.grantHash, grant.threshold, grant.proxies, liveUntil, signature] }),
  );
  return { ...work, state: 'grant-recorded' };
}

async function sendShares(ports: OfferPorts, work: OfferIn<'grant-recorded'>): Promise<OfferWork> {
  const { network, proxies, keysOf } = ports;
  const offer = await offerOnChain(ports, work);
  const outcome = outcomeOf(offer.state);
  if (outcome) return ended(work, outcome);
  const clients = proxies(keysOf(work.pseudonymIndex));
  const grant = fromHex(work.grant);
  const context = fromHex(work.context);
  const deliver = async (proxy: ProxyPort, position: number, stop: AbortSignal): Promise<void> => {
    const shareBox = work.shareBoxes[position];
    assert(shareBox !== undefined, 'every proxy must have an encrypted share');
    await ensureHeader(ports, proxy, stop);
    await proxy.putGrant(BigInt(work.offerId), grant, context, fromHex(shareBox), stop);
  };
  // Only `threshold` proxies need to succeed. One failing proxy must not stop delivery to the others.
  const failures: AppError[] = [];
  for await (const response of resultsOf(clients, deliver)) if ('failure' in response) failures.push(response.failure);
  const failure = failureToReport(failures);
  if (failure && clients.length - failures.length < network.threshold) {
    if (!(await mustPost(ports, work, offer))) throw failure;
    await post(ports, work);
  }
  return { ...work, state: 'granted' };
}

async function offerOnChain({ market }: OfferPorts, work: OfferWork) {
  const offer = await market.marketOffer(BigInt(work.offerId));
  assert(offer !== null, 'a submitted offer must exist on the chain');
  return offer;
}

function ended(work: OfferWork, outcome: OfferOutcome): OfferWork {
  const { version, offerId, requestId, datasetId, pseudonymIndex, bond } = work;
  return { version, offerId, requestId, datasetId, pseudonymIndex, bond, state: 'ended', outcome };
}

/** Returns `work` in the state `ended` if the offer has ended on the chain, regardless of the local state. */
async function endOf(ports: OfferPorts, work: OfferWork): Promise<OfferWork | undefined> {
  const outcome = outcomeOf((await offerOnChain(ports, work)).state);
  return outcome && ended(work, outcome);
}

function send({ outbox, keysOf, signal }: OfferPorts, work: OfferWork, call: MethodCall<'sharingMarket'>) {
  const { account } = keysOf(work.pseudonymIndex);
  return outbox.perform(`${call.method}-${work.offerId}`, account, { contract: 'sharingMarket', ...call }, signal);
}

async function termsOf({ market }: OfferPorts, work: OfferWork): Promise<MarketTerms> {
  const requirement = await market.requirement(work.requestId);
  assert(requirement !== null, "the offer's requirement must exist");
  return requirement.terms;
}

/**
 * Returns whether the owner must post the delivery on the chain.
 * That is the case if the buyer has reported that nothing was delivered, or if half of the time allowed for the delivery has passed.
 */
async function mustPost(ports: OfferPorts, work: OfferWork, offer: MarketOffer): Promise<boolean> {
  if (offer.state !== 'granted') return false;
  if (offer.consumerBond > 0n) return true;
  return (await ports.market.timeSeconds()) > offer.dueAt - (await termsOf(ports, work)).deliverWindow / 2n;
}

/**
 * Posts the delivery on the chain. This transaction starts the period in which the buyer must confirm.
 * Without this transaction, a buyer could take the data, never confirm, and get a refund.
 */
function post(ports: OfferPorts, work: OfferIn<'granted' | 'grant-recorded'>) {
  const { engine, parameters, dataset, random } = ports;
  return send(ports, work, { method: 'post', arguments: [work.offerId, deliveryToPost(engine, parameters, dataset, work, random)] });
}

/**
 * Uploads the header only if the proxy lacks it.
 * A proxy refuses uploads from an owner whose enrolment has expired, so an unnecessary upload could make the step fail.
 */
async function ensureHeader({ dataset }: OfferPorts, proxy: ProxyPort, stop: AbortSignal): Promise<void> {
  try {
    await proxy.getHeader(dataset.headerHash, stop);
  } catch (error) {
    if (!isAppError(error, 'PROXY_HEADER_UNKNOWN')) throw error;
    await proxy.putHeader(dataset.headerHash, fromHex(dataset.header), fromHex(dataset.context), stop);
  }
}

function grantContextOf({ network, dataset }: OfferPorts, work: OfferWork, consumer: Hex): GrantContext {
  return {
    chainId: BigInt(network.chain.chainId),
    contract: network.contracts.sharingMarket,
    offerId: BigInt(work.offerId),
    ownerIdentity: formatIdentity({
      kind: 'dataset',
      chainId: BigInt(network.chain.chainId),
      contract: firstRecords(network.contracts),
      pseudonym: dataset.owner,
      datasetId: dataset.datasetId,
    }),
    receiverIdentity: receivingIdentity(network, consumer, BigInt(work.offerId)),
    headerHash: dataset.headerHash,
  };
}

/**
 * Builds the delivery to post on the chain.
 * The delivery contains the encoded header and grant. The contract hashes these bytes, and compares the results with the recorded hashes.
 * The delivery also contains `threshold` fragments, which the owner makes from the stored key shares.
 */
export function deliveryToPost(
  engine: PairingEngine,
  parameters: PublicParameters,
  dataset: ReadyDataset,
  work: OfferIn<'granted' | 'grant-recorded'>,
  random: Random,
): PostedDelivery {
  const header = decodeHeader(engine, fromHex(dataset.header));
  const context = decodeGrantContext(fromHex(work.context));
  const grant = decodeGrant(engine, fromHex(work.grant));
  const fragments = work.shares
    .slice(0, grant.threshold)
    .map((share) => createFragment(engine, parameters, context, grant, decodeProxyShare(engine, fromHex(share)), header, random));
  return {
    header: toHex(headerPreimage(engine, decodeSourceContext(fromHex(dataset.context)), header)),
    grant: toHex(grantPreimage(engine, context, grant)),
    fragments: fragments.map((fragment) => toHex(encodeFragment(engine, fragment))),
  };
}
