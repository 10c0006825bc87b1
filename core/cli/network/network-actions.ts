/**
 * Implements `vouchsafe network create|start|upgrade|fund|misbehaviour|show`, with which an operator sets up and runs a network.
 * A network's folder holds the homes of its services: the validators of its blockchain, its storage nodes (*proxies*), and its key service
 * (*PKG*, or *authority*). Members find these services through the signed *network file*.
 */

import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isAppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import { addressOf, hasJoined } from '../../network/authority/home.ts';
import { isNode } from '../../network/company/node-folder.ts';
import { providerOf } from '../../platform/chain/connection/connect.ts';
import { recordedMisbehaviour } from '../../platform/chain/validators/misbehaviour-client.ts';
import { networkFolders } from '../../platform/network-file/folders.ts';
import { companyNetwork } from '../../platform/network-file/renewal.ts';
import type { ProgressView } from '../../platform/operations/shapes.ts';
import { readNetworkFile } from '../../platform/rules/network/network-file.ts';
import { retiredProxies } from '../../platform/rules/network/network-proxies.ts';
import { qualityKeyState } from '../../platform/rules/network/quality-keys.ts';
import { signerCode } from '../../platform/rules/network/signer-code.ts';
import { textFile } from '../../platform/system/text-file.ts';
import { isUpgraded } from '../../program/operator/changes/upgrade.ts';
import { networkShape } from '../../program/operator/founding/creation.ts';
import { type HomeOptions, newLockOf } from '../homes/unlock.ts';
import type { MetricsOptions } from '../hosting/metrics-option.ts';
import { type ChangeOptions, change } from '../hosting/proxy-actions.ts';
import { parseReach, type ReachOptions } from '../hosting/reach-options.ts';
import { serveUntilStopped } from '../hosting/service-actions.ts';
import { addressArgument, argumentInvalid, formatCoins, parseCoins, reasonArgument, wholeNumber } from '../input/arguments.ts';
import { command } from '../output/command-hints.ts';
import { addEntries, addResult, formatSeconds, print, printError, printFields, printMessage } from '../output/output.ts';
import { auditorAccess } from './auditor-access.ts';
import { fetchChainId } from './external-chain-id.ts';
import { parseConfirmations, qualityKeyTexts } from './network-file-actions.ts';
import { withOperator } from './with-operator.ts';

interface CreateOptions extends HomeOptions, ReachOptions {
  readonly name: string;
  readonly chain?: string;
  readonly chainId: string;
  readonly confirmations?: string;
  readonly open?: boolean;
  readonly groups: string;
  readonly groupSize: string;
  readonly storageNodes: string;
  readonly threshold: string;
  readonly firstPort: string;
  readonly founders?: string;
  readonly company?: string;
}

export async function create(options: CreateOptions): Promise<void> {
  const reach = parseReach(options);
  const { founders, company } = options;
  if (founders === undefined && company !== undefined) throw argumentInvalid('--company needs --founders');
  const founding = founders === undefined ? undefined : { company, founders: founders.split(',').map((address) => address.trim()) };
  const confirmations = parseConfirmations(options.confirmations);
  await newLockOf(options, 'New passphrase for the homes of the network: ');

  const plan = {
    name: options.name,
    chainId: options.chain === undefined ? wholeNumber(options.chainId, '--chain-id') : await fetchChainId(options.chain),
    groups: new Array<number>(wholeNumber(options.groups, '--groups')).fill(wholeNumber(options.groupSize, '--group-size')),
    proxies: wholeNumber(options.storageNodes, '--storage-nodes'),
    threshold: wholeNumber(options.threshold, '--threshold'),
    firstPort: wholeNumber(options.firstPort, '--first-port'),
    ...reach,
    founding,
    open: options.open,
    ...(options.chain ? { externalChain: { rpcUrl: options.chain, confirmations } } : {}),
  };

  const hint = 'They approve with `vouchsafe authorities approve`. You can interrupt this command and repeat it later.';
  const onProgress = ({ step }: ProgressView) => step === 'network-founders' && printMessage(hint);
  const created = await withOperator(options, (call) => call('ownNetwork.init', plan, { onProgress }));
  addResult('network create', { name: created.name, home: options.home, file: join(options.home, 'network.json') });
  print('', `The network "${created.name}" is ready. Give this file to everyone who joins: ${join(options.home, 'network.json')}`);
  print(`Run its services with: ${command('network start', options.home)}`);
}

/** Runs the services in a network's folder. A version 1 network is upgraded to version 2 as soon as its chain is running. */
export async function start(options: HomeOptions & MetricsOptions): Promise<void> {
  const { home } = options;
  if (isNode(home)) return (await import('../node/up-action.ts')).up(options);
  const address = await addressOf(home);
  if (address !== null && !hasJoined(home)) {
    printMessage(`This authority has not joined a network yet. Its address: ${address}`);
    return serveUntilStopped([join(home, 'pkg')], options);
  }

  const folders = networkFolders(home, await networkShape(home));
  const { chain, checkpoint } = (await companyNetwork(home)).network;
  if (chain.genesisHash !== null && checkpoint === undefined)
    printMessage(
      `This network has no checkpoint yet, so former validators could deceive new members. To see how to publish one, run: ${command('network checkpoint', home)}`,
    );

  const validators = folders.validators.flat();
  const all = [...validators, folders.pkg, ...folders.proxies];
  const absent = all.filter((folder) => !existsSync(folder));
  if (absent.length === all.length) return serveUntilStopped(all, options);
  // If a company joined the network by invitation, its folder contains only one service: the company's authority.
  if (address !== null && absent.length === all.length - 1) return serveUntilStopped([folders.pkg], options);
  // Homes can be missing after a validator was replaced, or after a partial restore.
  if (absent.length > 0) printMessage(`Not in this folder, and not started: ${absent.map((folder) => basename(folder)).join(', ')}`);

  await serveUntilStopped(validators.filter(existsSync), options, async () => {
    if (absent.length === 0 && validators.length > 0 && !(await isUpgraded(home))) await upgradeWhileStarting(options);
    const { pkg, proxies } = networkFolders(home, await networkShape(home));
    return [pkg, ...proxies].filter(existsSync);
  });
}

/** Upgrades the network. If the upgrade fails, this function prints the error, and the network keeps running unchanged. */
async function upgradeWhileStarting(options: HomeOptions): Promise<void> {
  try {
    await upgradeHere(options);
  } catch (error) {
    if (!isAppError(error)) throw error;
    printError(error);
  }
}

/**
 * With `--storage-node`, `--retire` or `--threshold`, changes the proxies or the threshold.
 * Without these options, upgrades a running network to version 2.
 */
export async function upgrade(options: ChangeOptions): Promise<void> {
  addResult('network upgrade', { upgraded: false });
  if ((options.storageNode ?? options.retire ?? options.threshold) !== undefined) return change(options);
  if (await isUpgraded(options.home)) return print('The network is already at version 2.');
  await upgradeHere(options);
  addResult('network upgrade', { upgraded: true });
  printMessage('Restart its PKG and its storage nodes, so that they read the new network file.');
}

async function upgradeHere(options: HomeOptions): Promise<void> {
  printMessage("Upgrading the network to version 2. Each member's program ends its open trades, and collects its coins.");
  await withOperator(options, (call) => call('ownNetwork.upgrade', {}));
}

/** Sends coins from the treasury, the network's own account, to an address. */
export async function fund(account: string, coins: string, options: HomeOptions & { readonly reason?: string }): Promise<void> {
  const address = addressArgument(account);
  const wei = parseCoins(coins);
  const reason = reasonArgument(options.reason ?? '');
  printMessage(`Sending ${formatCoins(wei)} coins to ${address}.`);
  const { isResumed } = await withOperator(options, (call) => call('ownNetwork.fund', { address, amount: String(wei), reason }));
  if (isResumed) printMessage('The same payment was interrupted earlier, and is finished now. To pay a second time, repeat the command.');
  addResult('network fund', { to: address, coins: formatCoins(wei) });
  print(`sent ${formatCoins(wei)} coins to ${address}`);
}

export async function showMisbehaviour(options: Readonly<Partial<Record<'home' | 'network' | 'access', string>>>): Promise<void> {
  if ((options.home === undefined) === (options.network === undefined))
    throw argumentInvalid('specify the network with either --home or --network');
  const { network } =
    options.network === undefined
      ? await companyNetwork(options.home as string)
      : readNetworkFile(await textFile(options.network, say`the network file`));
  const { access } = await auditorAccess(options.access);
  using provider = providerOf(network, { access });
  const records = await recordedMisbehaviour(provider);
  const entries = records.map((record) => {
    const { epoch, height, view, recordedAt } = record;
    return { ...record, epoch: Number(epoch), height: Number(height), view: Number(view), recordedAt: Number(recordedAt) };
  });
  addEntries('network misbehaviour', entries);
  if (records.length === 0) print('Nothing was recorded.');
  for (const { accused, kind, epoch, height, view, recordedAt, blockNumber } of records)
    print(
      `${accused}  ${kind.padEnd(13)}  epoch ${epoch}, height ${height}, view ${view}  recorded in block ${blockNumber}, ${formatSeconds(recordedAt)}`,
    );
}

export async function show(file: string): Promise<void> {
  const { network: content, signer } = readNetworkFile(await textFile(file, say`the network file`));
  addResult('network show', { ...content, signer, signerCode: signerCode(signer) });
  const earlier = content.markets.slice(0, -1).map(({ address }) => address);
  const retired = retiredProxies(content).map(({ url }) => url);
  printFields({
    name: content.name,
    kind: content.markets.at(-1)?.ceremony
      ? 'proving keys made in a ceremony (not checked; see `ceremony check`)'
      : 'DEVELOPMENT: one party made the proving keys',
    'quality tests': qualityKeyTexts[qualityKeyState(content)],
    signer,
    code: signerCode(signer),
    chain: `${content.chain.chainId} at ${content.chain.rpcUrls.join(', ')}`,
    genesis: content.chain.genesisHash ?? 'an existing chain',
    ...(content.checkpoint && { checkpoint: `block ${content.checkpoint.height}, ${content.checkpoint.hash}` }),
    ...(content.chain.genesisHash === null && { confirmations: String(content.chain.confirmations) }),
    ...(content.agreement && { agreement: `${content.agreement} of ${content.chain.rpcUrls.length} chain nodes` }),
    market: content.contracts.tradeMarket ?? content.contracts.sharingMarket,
    PKG: content.pkg.url,
    proxies: `${content.threshold} of ${content.proxies.length}: ${content.proxies.map(({ url }) => url).join(', ')}`,
    ...(earlier.length > 0 && { 'earlier markets': earlier.join(', ') }),
    ...(retired.length > 0 && { 'retired proxies': retired.join(', ') }),
    ...(content.templates.length > 0 ? { templates: content.templates.join(', ') } : { trade: 'version 2' }),
  });
}
