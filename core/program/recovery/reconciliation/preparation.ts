/**
 * The first step after the network was restored from a backup and the chain has lost its newest blocks (docs/spec/recovery.md). The
 * member uses up every nonce that it has signed, so nobody can replay a lost transaction (rule L4). It then fetches the restored network's
 * file, the signed list of its services and contracts. Going back to an older file needs the user's consent (rule L9). A home is the folder
 * with a member's keys and data. `provider.follower` is the client that reads and verifies the chain's blocks.
 */

import { AppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import type { Hex } from '../../../base/bytes.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { type ConnectOptions, providerOf } from '../../../platform/chain/connection/connect.ts';
import type { ChainProvider } from '../../../platform/chain/connection/ethers-provider.ts';
import { withChainErrors } from '../../../platform/chain/contracts/contract-events.ts';
import { ChainIndex } from '../../../platform/chain/index/chain-index.ts';
import { createAuthoritiesReader } from '../../../platform/chain/readers/ethers-authorities.ts';
import { fillNonces } from '../../../platform/chain/transactions/nonce-filling.ts';
import type { Follower } from '../../../platform/chain/verified/follower.ts';
import type { OpenHome } from '../../../platform/member/home/open-home.ts';
import { delegatesIn } from '../../../platform/member/membership/delegate-records.ts';
import { trustIn } from '../../../platform/network-file/home-trust.ts';
import { fileInForce, type HeldNetwork, networkIn, requireKnownContracts } from '../../../platform/network-file/renewal.ts';
import { type Network, networkFileHash } from '../../../platform/rules/network/network-file.ts';
import { keepsContracts } from '../../../platform/rules/network/network-succession.ts';

/**
 * Uses up the nonces and checks the network file. If the restored network's file needs the user's consent, returns that file.
 * Otherwise returns undefined, and the caller must reopen the program.
 * @throws AppError `CHAIN_*`, `NETWORK_*`
 */
export async function prepare(openHome: OpenHome, signal: AbortSignal): Promise<HeldNetwork | undefined> {
  const { index, memory, outbox, network, home, access } = openHome;
  const { provider } = index;
  await fillAllNonces(openHome, provider, signal);
  await index.tablesDespiteLoss();
  const { loss } = memory;
  // Repeat this, because reading the chain above may have revealed a second loss of blocks.
  await fillAllNonces(openHome, provider, signal);

  const held = await networkIn(home);
  const trust = trustIn(home);
  const signer = openHome.membership.identity.networkSigner;
  assert(signer !== null, 'only a home with a network is reconciled');
  const current = await fileInForce({ ...held, signer }, { trust, access, signal });
  if (networkFileHash(current.text) !== networkFileHash(held.text) && !(await dropsPurchases(openHome, provider, current.network))) {
    requireSameNetwork(held, current);
    await openHome.addresses.admit(current.network);
    await requireOnChain(current.network, { trust, access });
    if (current.network.serial <= network.serial || !keepsContracts(held, current.network)) return current;
    await openHome.replaceNetworkFile(current.text);
    return undefined;
  }

  await requireOnChain(held.network, { trust, access });
  await outbox.keepFinished(async ({ hash }) => (await (provider.follower as Follower).locate(hash)) !== null);
  if (loss !== null) await memory.notePrepared(loss);
  return undefined;
}

/**
 * Verifies an older network file that the user has chosen, and switches to it. The program must be reopened afterwards.
 * @throws AppError `CHAIN_*`, `NETWORK_*`
 */
export async function revertToFile(openHome: OpenHome, file: HeldNetwork, signal: AbortSignal): Promise<void> {
  const { index, memory, membership, clock, access } = openHome;
  const held = await networkIn(openHome.home);
  requireSameNetwork(held, file);
  await openHome.addresses.admit(file.network);
  // A network file names a checkpoint, a block from which programs verify the chain.
  // This file is not trusted yet, so we verify from the genesis block instead.
  const network = { ...file.network, checkpoint: { height: 0, hash: held.network.chain.genesisHash as Hex } };
  using provider = providerOf(network, { clock, access });
  const follower = provider.follower as Follower;
  const isOnChain = async (block: Network['checkpoint']) => block === undefined || (await follower.hashAt(block.height)) === block.hash;
  await follower.freshFromNow();
  const approvedFileHash =
    network.authorities && (await createAuthoritiesReader(provider, network.authorities.contract, 0).state()).networkFile;
  const isInForce = approvedFileHash ? approvedFileHash === networkFileHash(file.text) : file.signer === membership.identity.networkSigner;
  if (!isInForce || !(await isOnChain(file.network.checkpoint))) throw olderFileRefused(say`The network does not use this file.`);
  await requireOnChain(network, { access });

  await fillAllNonces(openHome, provider, signal);
  if (await dropsPurchases(openHome, provider, network))
    throw olderFileRefused(say`The file lacks a market on which you have bought data.`);

  const homeFollower = index.provider.follower as Follower;
  await homeFollower.status();
  const dropCheckpoint = !(await isOnChain(held.network.checkpoint));
  const hasLostAnchor = dropCheckpoint || !(await isOnChain(homeFollower.anchor));
  await memory.noteLoss(index.status().blockSeconds ?? 0);
  if (hasLostAnchor) await homeFollower.reset({ dropCheckpoint });
  await openHome.replaceNetworkFile(file.text);
}

/**
 * Uses up every nonce that the home has signed.
 * Pending transactions then count as replaced, so the workflows that sent them decide again what to do.
 */
async function fillAllNonces(openHome: OpenHome, provider: ChainProvider, signal: AbortSignal): Promise<void> {
  const { memory, outbox, pseudonyms, documents, keysOf, delegateKeys } = openHome;
  const pending = await outbox.pendingTransactions();
  // A delegate is an unattended installation that acts for the member.
  // Its account is included, because the member signs with the delegate's key when it ends that delegate.
  const delegates = (await delegatesIn(documents)).map(({ number }) => delegateKeys(number));
  for (const { account } of [...pseudonyms.map(({ index }) => keysOf(index)), ...delegates]) {
    const own = pending.filter(({ from }) => from === account.address);
    const until = Math.max(memory.nonces[account.address] ?? 0, ...own.map(({ nonce }) => nonce + 1));
    if (until > 0) await fillNonces(provider, account, until, signal);
  }
}

/** Checks the code of every market and record of quality tests again, because a lost contract's address can hold other code now (rule L5). */
function requireOnChain(network: Network, options: ConnectOptions): Promise<void> {
  return requireKnownContracts(network, { ...network, markets: [], quality: [] }, options);
}

function requireSameNetwork(held: HeldNetwork, { network }: HeldNetwork): void {
  if (!keepsContracts({ ...held, network: { ...held.network, markets: held.network.markets.slice(0, 1) } }, network))
    throw olderFileRefused(say`The file belongs to another network.`);
}

export function lostMarkets(held: Network, older: Network): Hex[] {
  return held.markets.map(({ address }) => address).filter((address) => !older.markets.some((market) => market.address === address));
}

/** Whether the older file lacks a market on which the member has bought. The home would miss that purchase, and pay again. */
const dropsPurchases = withChainErrors(
  async ({ network, pseudonyms }: OpenHome, provider: ChainProvider, older: Network): Promise<boolean> => {
    const markets = lostMarkets(network, older);
    const codes = await Promise.all(markets.map((address) => provider.getCode(address)));
    if (codes.every((code) => code === '0x')) return false;
    const index = new ChainIndex(provider, { network }, null);
    const bought = index.offers({ markets, buyers: pseudonyms.map(({ address }) => address), states: ['sold', 'paid'] }, { limit: 0 });
    return (await bought.finally(() => index.close())).total > 0;
  },
);

export function olderFileRefused(what: Sentence): AppError {
  return new AppError('NETWORK_FILE_NOT_APPROVED', {
    what,
    consequence: 'Your network file was kept.',
    remedy: 'Ask the operator for the file of the restored network, through a channel that you trust.',
  });
}
