/**
 * The last steps when companies found a network together.
 * The proposing company has every founder sign the first network file, which lists the network's services and contracts, and records its
 * hash on the chain. It can then wait until each founder's authority service has joined the network.
 */
import { Wallet } from 'ethers';
import { ignoreAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import type { RequestKey } from '../../crypto/request-key.ts';
import { nameEffect } from '../../platform/chain/contracts/call-effects.ts';
import { encodeCall } from '../../platform/chain/contracts/contract-calls.ts';
import { createAuthoritiesReader } from '../../platform/chain/readers/ethers-authorities.ts';
import { sendAndWait } from '../../platform/chain/transactions/ethers-transaction-sender.ts';
import { authorityConnection } from '../../platform/clients/authority.ts';
import { keySigner } from '../../platform/http/request-signature.ts';
import { type AuthoritiesCall, callDigest, orderedSignatures, signerOf } from '../../platform/rules/authorities/calls.ts';
import { type AuthorityCard, networkFileHash } from '../../platform/rules/network/network-file.ts';
import { poll } from '../../platform/system/polling.ts';
import { systemClock } from '../../platform/system/system-clock.ts';
import { infoAt } from '../company/authority-cards.ts';
import { type FoundingProposal, foundingResponseSchema } from '../rules/founding-file.ts';
import type { DeploymentSite } from './deployment.ts';

const JOIN_POLL_MS = 200;
const JOIN_MS = 30_000;
/** The founders' signatures of the first network file are valid for this long. */
const SIGNATURE_SECONDS = 3600;

export function stateOf({ provider }: DeploymentSite, { contract, network }: FoundingProposal) {
  return createAuthoritiesReader(provider, contract, network.chain.confirmations).state();
}

/** Asks every founder to check and sign the network file, then records the file's hash on the chain. */
export async function recordFile(
  site: DeploymentSite,
  proposal: FoundingProposal,
  file: string,
  requestKey: RequestKey,
  signal: AbortSignal | undefined,
): Promise<void> {
  const { provider, keys } = site;
  const { contract, next, network } = proposal;
  const { accounts, blockSeconds } = await stateOf(site, proposal);
  const until = Math.max(blockSeconds, Math.floor(systemClock.nowMs() / 1000)) + SIGNATURE_SECONDS;
  const call = firstFileCall(contract, file, until);
  const digest = callDigest({ chainId: BigInt(network.chain.chainId), contract }, call);
  const signer = keySigner(requestKey);
  const signatures: Hex[] = [];
  for (const card of next) {
    const connection = authorityConnection(card);
    const request = { method: 'POST', path: '/v3/founding', value: { version: 3, file, until }, signer, signal, isSlow: true };
    const { signature } = await connection.requestJson(request, foundingResponseSchema);
    if (signerOf(digest, signature) !== card.account) throw connection.malformed(say`its signature is invalid`);
    signatures.push(signature);
  }
  const data = encodeCall('authorities', 'make', [call, orderedSignatures(digest, signatures, accounts)]);
  await sendAndWait(provider, new Wallet(keys.treasuryKey, provider), { to: contract, data }, network.chain.confirmations);
}

/**
 * Waits up to `JOIN_MS` until a founder's authority has read the chain and joined the network.
 * The validators stop when the founding ends. If an authority has not joined by then, it joins when the network is started again.
 */
export async function waitUntilJoined(card: AuthorityCard, signal: AbortSignal | undefined): Promise<void> {
  const readNetwork = async () => (await infoAt(card, signal)).network ?? undefined;
  // An authority is briefly unreachable while it joins.
  const joined = () => readNetwork().catch(ignoreAppError);
  await poll(joined, { everyMs: JOIN_POLL_MS, forMs: JOIN_MS, awaited: `the authority of ${card.name} to join the network` });
}

export function firstFileCall(contract: Hex, file: string, until: number): AuthoritiesCall {
  return { ...nameEffect(contract, null, networkFileHash(file)), until };
}
