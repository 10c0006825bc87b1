/**
 * Checks the first network file, the signed list of services and contracts, when several companies found a network together
 * (docs/spec/authorities.md). Each company's key service, its authority, receives the file through `POST /v3/founding`.
 * It signs only if the file describes the new network that its operator has approved.
 */

import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import type { Sentence } from '../../base/sentence.ts';
import type { PairingEngine } from '../../crypto/pairing-engine.ts';
import { decodePublicParameters } from '../../crypto/scheme-encodings.ts';
import { publicParametersHash } from '../../crypto/scheme-hashes.ts';
import { noContract } from '../../platform/rules/chain/chain.ts';
import type { Network } from '../../platform/rules/network/network-file.ts';
import { marketIdOf, type Proposal, termsId, termsOf } from './changes/document.ts';

export type FoundingProposal = Extract<Proposal, { kind: 'founding' }>;

/**
 * The size limit for the request body, which contains the first network file.
 * That file has only one market, so this limit is much lower than the limit for other network files.
 */
export const FOUNDING_BODY_BYTES_MAX = 256 * 1024;
export const foundingRequestSchema = z.strictObject({ version: z.literal(3), file: z.string(), until: z.int().positive() });
export const foundingResponseSchema = z.object({ version: z.literal(3), signature: hexOfLength(65) });

export type FoundedParameters = Pick<Network['pkg'], 'parameters' | 'parametersHash'>;

export function withHash(engine: PairingEngine, parameters: Hex): FoundedParameters {
  return { parameters, parametersHash: toHex(publicParametersHash(engine, decodePublicParameters(engine, fromHex(parameters)))) };
}

/** Whether `network` is the new network that the operators approved, and has the public parameters that the founders generated. */
export function matchesFounding(network: Network, proposal: Proposal, founded: FoundedParameters): boolean {
  const { authorities, pkg, contracts, markets } = network;
  // Refuse settings that the founders have not approved: exchange rates, keys for quality tests, a number of chain nodes that must agree,
  // or a checkpoint after the genesis block.
  if (authorities === undefined || network.rates !== undefined || network.quality !== undefined) return false;
  if (network.agreement !== undefined || (network.checkpoint?.height ?? 0) > 0) return false;
  const { name, chain, authority, firstBlock, nodes, checkpoint } = network;
  // A network of nodes is closed to strangers from its first file, and no other network can be.
  if ((network.closed === true) !== (nodes !== undefined)) return false;
  const approved = termsOf(proposal);
  const stated = {
    ...approved,
    network: { name, chain, authority, firstBlock, ...(nodes && { nodes: [...nodes], checkpoint, marketId: markets.map(marketIdOf)[0] }) },
    contract: authorities.contract,
    next: authorities.members,
  };
  const hasFoundedKeys = pkg.parameters === founded.parameters && pkg.parametersHash === founded.parametersHash;
  const hasFoundersAsPkg = pkg.enrolmentAddress === approved.contract && pkg.url === approved.next[0]?.url;
  const isNew = network.serial === 1 && markets.length === 1 && network.earlier === undefined && contracts.sharingMarket === noContract;
  // Require development proving keys, because no ceremony can have run yet.
  const hasDevelopmentKeys = network.development && markets[0]?.ceremony === undefined;
  return termsId(stated) === termsId(approved) && hasFoundedKeys && hasFoundersAsPkg && isNew && hasDevelopmentKeys;
}

export function planInvalid(what: Sentence): AppError {
  return new AppError('NETWORK_PLAN_INVALID', { what, consequence: 'Nothing was created.', remedy: 'Correct the settings and try again.' });
}
