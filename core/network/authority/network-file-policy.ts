/**
 * The network file lists a network's services and contracts, and a majority of the companies' authorities must sign each change to it.
 * This policy checks a proposed file, and describes the change for the operator who is asked to approve it.
 * Invariant: an accepted file makes exactly one kind of change.
 * It adds one market or one key for quality tests, closes the chain to outsiders, or changes the chain nodes (with `confirmations`, and the `agreement`
 * setting), one exchange rate, the checkpoint or the root certificate. All other content is unchanged, except for the serial number and
 * the signer. A ceremony's market may come together with that ceremony's key for quality tests.
 */

import { isDeepStrictEqual } from 'node:util';
import { isAppError } from '../../base/app-error.ts';
import { listed, type Sentence, say } from '../../base/sentence.ts';
import { withQualityKeys } from '../../platform/ceremony/market.ts';
import { argumentsOf, isSameEffect, nameEffect } from '../../platform/chain/contracts/call-effects.ts';
import { isKnownCode } from '../../platform/chain/contracts/code-check.ts';
import { checkNetworkOnChain } from '../../platform/chain/contracts/network-check.ts';
import { nextNodes, requireFinality, requireServingNodes } from '../../platform/network-file/chain-nodes.ts';
import { storeNetworkFile } from '../../platform/network-file/stored-files.ts';
import { changedRates } from '../../platform/rules/accounting/rates.ts';
import { describeChainNodeChange, describeMarketChange, describeRateChange } from '../../platform/rules/authorities/call-text.ts';
import type { AuthoritiesCall } from '../../platform/rules/authorities/calls.ts';
import { closingChange, closingFault } from '../../platform/rules/chain/chain-access.ts';
import { type Network, networkFileHash, readNetworkFile, type TradeMarket } from '../../platform/rules/network/network-file.ts';
import { rawContent } from '../rules/changes/list.ts';
import { readStepSupport } from '../rules/nodes/plan.ts';
import { ruleOnCertificates } from './certificate-rule.ts';
import { ruleOnCheckpoint } from './checkpoint-rule.ts';
import type { AuthorityContext } from './context.ts';
import { changesOnly } from './file-change.ts';
import { addedCeremonyKey, hasGenuineQualityKeys, ruleOnQualityKey, unknownQualityCode } from './quality-key-rule.ts';
import type { CallPolicy, Ruling } from './signatures.ts';

/** Checks the proving keys that `next` adds, and describes them for the operator. */
export type KeysCheck = (known: Network, next: Network) => Promise<Ruling>;

const refuse = (reason: Sentence): Ruling => ({ kind: 'refuse', reason });

/**
 * Creates the policy for calls of the contract function `name`, which records the hash of a new network file.
 * A ruling of the kind `ask` shows its `words` to the operator for approval.
 */
export function networkFilePolicy(context: AuthorityContext, checkKeys: KeysCheck): CallPolicy {
  const { followed, home } = context;
  const recordsNetworkFile = (call: AuthoritiesCall) =>
    argumentsOf(call, 'authorities', followed.network.authorities?.contract, 'name') !== null;
  return {
    async rule(call, text, { networkFile }) {
      const [previous] = argumentsOf(call, 'authorities', followed.network.authorities?.contract, 'name') ?? [];
      if (previous === undefined) return null;
      if (networkFile !== null && previous !== networkFile)
        return refuse(say`another change took effect first, so the proposal is not based on the current network file`);
      if (text === undefined || !isSameEffect(call, nameEffect(call.target, networkFile, networkFileHash(text))))
        return refuse(say`the proposed network file is missing or is not based on the current network file`);
      const isCurrent = () => networkFileHash(followed.text) === (networkFile ?? networkFileHash(text));
      if (!isCurrent()) await followed.refresh();
      if (!isCurrent()) return refuse(say`the proposed network file is missing or is not based on the current network file`);
      if (networkFile === null) return { kind: 'ask', words: say`Require a majority of the authorities for changes to the network file.` };
      const proposed = readNetworkFile(text).network;
      if (addedCeremonyKey(followed.network, proposed) !== undefined) return ruleOnCeremonyKey(context, text, checkKeys);
      if (!isDeepStrictEqual(proposed.quality, followed.network.quality))
        return ruleOnQualityKey(followed, text, (next) => hasGenuineQualityKeys(context.provider, next));
      if (proposed.closed !== followed.network.closed) return ruleOnClosing(followed, text);
      if (!isDeepStrictEqual(proposed.checkpoint, followed.network.checkpoint)) return ruleOnCheckpoint(context, text);
      if (!isDeepStrictEqual(proposed.rates, followed.network.rates)) return ruleOnRates(followed, text);
      if (!isDeepStrictEqual(proposed.authority, followed.network.authority)) return ruleOnCertificates(followed, text);
      const keepsNodes = isDeepStrictEqual(proposed.chain, followed.network.chain);
      const keepsAgreement = proposed.agreement === followed.network.agreement;
      return keepsNodes && keepsAgreement ? ruleOnMarket(context, text, checkKeys) : ruleOnNodes(followed, text);
    },
    async beforeSigning(call, support) {
      if (recordsNetworkFile(call) && support !== undefined) await storeNetworkFile(home, readStepSupport(support)?.file ?? support);
    },
    async afterMade(call) {
      if (recordsNetworkFile(call)) await followed.refresh();
    },
  };
}

export function ruleOnRates({ network, text: presentText }: Pick<AuthorityContext['followed'], 'network' | 'text'>, text: string): Ruling {
  const known = network.rates;
  const proposed = readNetworkFile(text).network.rates;
  const refusal = refuse(say`the proposed network file may only set or remove one rate`);
  // The operator is shown only one changed rate. So build the expected file from that one change, and refuse any other file.
  const isOtherCurrency = known?.currency !== proposed?.currency;
  const added = proposed?.history.find((rate) => isOtherCurrency || !known?.history.some((old) => isDeepStrictEqual(old, rate)));
  const changed = added ?? known?.history.find(({ from }) => !proposed?.history.some((rate) => rate.from === from));
  if (changed === undefined || network.chain.genesisHash === null) return refusal;
  const to = added && proposed ? { value: added.value, currency: proposed.currency } : null;
  let rates: Network['rates'];
  try {
    rates = changedRates(known, { from: changed.from, to });
  } catch (error) {
    if (isAppError(error, 'RATE_REFUSED')) return refusal;
    throw error;
  }
  return changesOnly(presentText, text, { rates }) ? { kind: 'ask', words: describeRateChange(known, rates) } : refusal;
}

function ruleOnClosing({ network, text: presentText }: AuthorityContext['followed'], text: string): Ruling {
  const fault = closingFault(network);
  if (fault !== null) return refuse(fault);
  if (!changesOnly(presentText, text, closingChange(network))) return refuse(say`the proposed network file may only close the chain`);
  return { kind: 'ask', words: say`Close the chain for good, so that only members, services and auditors can read it.` };
}

async function ruleOnNodes({ network, text: presentText }: AuthorityContext['followed'], text: string): Promise<Ruling> {
  const known = network.chain.rpcUrls;
  const { chain, agreement } = readNetworkFile(text).network;
  const proposed = chain.rpcUrls;
  // The operator sees only which nodes are added and removed, and would not notice a new order of the nodes.
  // So build the expected list from those additions and removals, and refuse any other list.
  const rpcUrls = nextNodes(network, {
    add: proposed.filter((url) => !known.includes(url)),
    remove: known.filter((url) => !proposed.includes(url)),
  });
  const { confirmations } = network.chain.genesisHash === null ? chain : network.chain;
  if (!changesOnly(presentText, text, { agreement, chain: { ...network.chain, rpcUrls, confirmations } }))
    return refuse(say`the proposed network file may only add or remove chain nodes`);
  await requireServingNodes(network, rpcUrls, agreement);
  await requireFinality(network, chain);
  return { kind: 'ask', words: describeChainNodeChange(known, { ...network, chain, agreement }) };
}

/** Rules on a file that adds a ceremony's key for quality tests, alone or with a market. */
async function ruleOnCeremonyKey(context: AuthorityContext, text: string, checkKeys: KeysCheck): Promise<Ruling> {
  const { network: known, text: presentText } = context.followed;
  const { network: next } = readNetworkFile(text);
  const addsMarket = next.markets.length > known.markets.length;
  if (!addsOnly(presentText, text, addsMarket)) return refuse(say`the proposed network file may only add one key for quality tests`);
  if (!(await hasGenuineQualityKeys(context.provider, next))) return unknownQualityCode;
  return addsMarket ? ruleOnMarket(context, text, checkKeys) : checkKeys(known, next);
}

async function ruleOnMarket({ followed, provider }: AuthorityContext, text: string, checkKeys: KeysCheck): Promise<Ruling> {
  const known = followed.network;
  const { network: next } = readNetworkFile(text);
  if (!addsOnly(followed.text, text, true)) return refuse(say`the proposed network file may only add one market to the current file`);
  const [present, market] = next.markets.slice(-2) as [TradeMarket, TradeMarket];
  if (!(await hasGenuineMarket(provider, next))) return refuse(say`the proposed market was not deployed from code that this program knows`);
  const words = describeMarketChange(present, market);
  const keepsKeys = isDeepStrictEqual(provingKeysOf(present), provingKeysOf(market)) && addedCeremonyKey(known, next) === undefined;
  if (keepsKeys) return { kind: 'ask', words };
  const keys = await checkKeys(known, next);
  if (keys.kind === 'refuse' || keys.kind === 'wait') return keys;
  return { kind: 'ask', words: keys.kind === 'ask' ? listed([keys.words, words], ' ') : words };
}

/**
 * Returns whether the last market in `next` is new and has bytecode that this program knows.
 * @throws AppError `NETWORK_CHAIN_MISMATCH` if the market's settings on the chain differ from the file's
 */
export async function hasGenuineMarket(provider: AuthorityContext['provider'], next: Network): Promise<boolean> {
  const [present, { address, verifier }] = next.markets.slice(-2) as [TradeMarket, TradeMarket];
  const isGenuine =
    next.markets.slice(0, -1).every((other) => other.address !== address) &&
    (await isKnownCode(provider, 'tradeMarket', address)) &&
    (verifier === present.verifier || (await isKnownCode(provider, 'groth16Verifier', verifier)));
  if (isGenuine) await checkNetworkOnChain(provider, next);
  return isGenuine;
}

/** Whether the next file only appends a ceremony's key for quality tests, if it has one, and with `addsMarket` its last market. */
function addsOnly(presentText: string, nextText: string, addsMarket: boolean): boolean {
  const present = rawContent(presentText);
  if (present.version !== 2) return false;
  const next = readNetworkFile(nextText).network;
  const markets = [...present.contracts.markets, ...(addsMarket ? next.markets.slice(-1) : [])];
  const { quality } = withQualityKeys(present, addedCeremonyKey(present, next));
  return changesOnly(presentText, nextText, { contracts: { ...present.contracts, markets }, quality });
}

/**
 * Returns the market without its address, storage nodes and threshold, which are described to the operator separately.
 * The remaining fields count as the market's proving keys.
 */
export function provingKeysOf(market: TradeMarket) {
  return { ...market, address: null, proxies: null, threshold: null };
}
