/**
 * Implements the hand-over, in which the network's creator (the first operator) gives up sole control of the validators, the treasury of
 * coins and the network file.
 * Control passes to the contract `Authorities`, which acts only with the signatures of a majority of the companies that run the network.
 */

import { getCreateAddress, Wallet } from 'ethers';
import { assert } from '../../base/assert.ts';
import type { Hex } from '../../base/bytes.ts';
import { encodeMembershipOrder } from '../../ledger/system-transactions.ts';
import type { ConnectedNetwork } from '../../platform/chain/connection/connect.ts';
import type { ChainProvider } from '../../platform/chain/connection/ethers-provider.ts';
import { nameEffect } from '../../platform/chain/contracts/call-effects.ts';
import { creationOf } from '../../platform/chain/contracts/code-check.ts';
import { withChainErrors } from '../../platform/chain/contracts/contract-events.ts';
import { createAuthoritiesReader } from '../../platform/chain/readers/ethers-authorities.ts';
import { sendAndWait } from '../../platform/chain/transactions/ethers-transaction-sender.ts';
import { askValidators } from '../../platform/chain/validators/epoch-reader.ts';
import { sendOrder } from '../../platform/chain/validators/membership-orders.ts';
import { withProvider } from '../../platform/network-file/home-provider.ts';
import { renewedNetwork } from '../../platform/network-file/renewal.ts';
import { type Network, networkFileHash } from '../../platform/rules/network/network-file.ts';
import { Majority } from '../company/majority.ts';
import { ownAuthority } from '../company/own-authority.ts';

/** The operator keeps one coin, to pay for the deployment of later markets. */
const KEPT_WEI = 10n ** 18n;

/**
 * Completes the hand-over.
 * The authorities first record the network file's hash on the chain, and then get control of the validators and the treasury.
 * `home` is the network's folder. Any operator may repeat the call.
 * @throws AppError `AUTHORITIES_WAITING`, `CHAIN_*`
 */
export async function handOver(home: string, keys: { decisionKey: Hex; treasuryKey: Hex }, signal?: AbortSignal): Promise<void> {
  const { network, text } = await renewedNetwork(home);
  await withProvider(home, network, async (provider) => {
    const majority = new Majority(provider, network, await ownAuthority(home, keys.decisionKey));
    if ((await majority.reader.state()).networkFile === null)
      await majority.make(nameEffect(majority.contract, null, networkFileHash(text)), text, signal);
    await transferControlToAuthorities(provider, keys.treasuryKey, network);
  });
}

/**
 * Passes control of the validators and the treasury to the contract `Authorities`. Safe to repeat.
 * Only the first operator, whose `treasuryKey` deployed that contract, has this control. For other operators the function does nothing.
 */
export const transferControlToAuthorities = withChainErrors(
  async (provider: ChainProvider, treasuryKey: Hex, network: Network): Promise<void> => {
    const contract = network.authorities?.contract;
    assert(contract !== undefined, 'a hand-over needs authorities');
    const wallet = new Wallet(treasuryKey, provider);
    if (!(await hasDeployed(wallet, contract))) return;
    await transferValidatorControl(provider, treasuryKey, network, contract);
    const value = (await provider.getBalance(wallet.address)) - KEPT_WEI;
    if (value > KEPT_WEI) await sendAndWait(provider, wallet, { to: contract, value }, network.chain.confirmations);
  },
);

/** Passes control of the validators from the genesis document's operator to `contract`. Safe to repeat. */
export async function transferValidatorControl(
  provider: ChainProvider,
  operatorKey: Hex,
  network: ConnectedNetwork,
  contract: Hex,
): Promise<void> {
  const { genesisHash } = network.chain;
  if (genesisHash === null) return;
  const { number: epoch, validators, authorities } = await askValidators(provider, network);
  if (authorities !== undefined) return;
  await sendOrder(provider, operatorKey, encodeMembershipOrder({ genesisHash, epoch, validators, authorities: contract }));
}

/** Whether the list of authorities has changed, but the first operator still controls the validators or the treasury. */
export const isHandOverPending = withChainErrors(async (provider: ChainProvider, network: Network): Promise<boolean> => {
  const { authorities, chain } = network;
  if (authorities === undefined) return false;
  if ((await createAuthoritiesReader(provider, authorities.contract, chain.confirmations).state()).networkFile === null) return false;
  if (chain.genesisHash !== null && (await askValidators(provider, network)).authorities !== authorities.contract) return true;
  const creation = await creationOf(provider, 'authorities', authorities.contract);
  const operatorBalance = creation === null ? 0n : await provider.getBalance(creation.from);
  // After the hand-over, the authorities may send the operator coins for fees. Such coins must not be mistaken for the treasury.
  // So the operator's balance counts as the treasury only if it exceeds the contract's balance.
  return operatorBalance > 2n * KEPT_WEI && operatorBalance > (await provider.getBalance(authorities.contract));
});

export async function hasDeployed(wallet: Wallet, contract: Hex): Promise<boolean> {
  const nonces = Array.from({ length: await wallet.getNonce('latest') }, (_, nonce) => nonce);
  return nonces.some((nonce) => getCreateAddress({ from: wallet.address, nonce }).toLowerCase() === contract);
}
