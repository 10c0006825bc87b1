/**
 * Implements `vouchsafe network chain-nodes|certificates|checkpoint|quality-key|rate`, which show or change the signed *network file*.
 * Other commands that change that file also use `waitForServices`, which reports the services that lack the new version.
 */

import { english } from '../../base/sentence.ts';
import { readNumber } from '../../dataset/typed/numbers.ts';
import { networkIn } from '../../platform/network-file/renewal.ts';
import type { ProgressView } from '../../platform/operations/shapes.ts';
import { currencyCode, dayText, type RateChange, type Rates, rateFrom } from '../../platform/rules/accounting/rates.ts';
import { describeFinality } from '../../platform/rules/authorities/call-text.ts';
import { confirmationsSchema } from '../../platform/rules/network/confirmations.ts';
import type { Confirmations, Network } from '../../platform/rules/network/network-file.ts';
import type { QualityKeyState } from '../../platform/rules/network/quality-keys.ts';
import { changeNodes, currentNetwork } from '../../program/operator/changes/chain-node-change.ts';
import { waitForServiceUpdates } from '../../program/operator/changes/proxies.ts';
import { type HomeOptions, lockOf } from '../homes/unlock.ts';
import { argumentInvalid, wholeNumber } from '../input/arguments.ts';
import { command } from '../output/command-hints.ts';
import { addResult, print, printMessage } from '../output/output.ts';
import { withOperator } from './with-operator.ts';

interface NodeOptions extends HomeOptions {
  readonly add?: readonly string[];
  readonly remove?: readonly string[];
  readonly agreement?: string;
  readonly confirmations?: string;
}

export function parseConfirmations(text: string | undefined): Confirmations | undefined {
  if (text === undefined) return undefined;
  const { data } = confirmationsSchema.safeParse(/^\d+$/.test(text) ? Number(text) : text);
  if (data === undefined) throw argumentInvalid('--confirmations takes a whole number from 0 to 1000, or `finalized`');
  return data;
}

export async function nodes(options: NodeOptions): Promise<void> {
  const { home, add = [], remove = [] } = options;
  const agreement = options.agreement === undefined ? undefined : wholeNumber(options.agreement, '--agreement');
  const confirmations = parseConfirmations(options.confirmations);
  if (add.length + remove.length === 0 && (agreement ?? confirmations) === undefined) return printNodes(await currentNetwork(home));
  const { network, isNew } = await changeNodes(home, await lockOf(options), { add, remove, agreement, confirmations });
  addResult('network chain-nodes', { changed: isNew });
  print(isNew ? 'The network file now lists these chain nodes:' : 'Nothing was changed. The network file lists these chain nodes:');
  printNodes(network);
  await waitForServices(network);
}

function printNodes({ chain, agreement = 1 }: Network): void {
  addResult('network chain-nodes', { nodes: chain.rpcUrls });
  print(...chain.rpcUrls);
  if (chain.genesisHash !== null) return;
  addResult('network chain-nodes', { agreement, confirmations: chain.confirmations });
  printMessage(english(describeFinality(chain.confirmations)));
  if (agreement > 1) printMessage(`An answer counts if ${agreement} of these nodes give it.`);
  else printMessage('Programs trust any one of these nodes. List three nodes of different providers, and set --agreement 2.');
}

export async function waitForServices(network: Network): Promise<void> {
  printMessage('Waiting until the services have the new network file.');
  const behind = await waitForServiceUpdates(network);
  addResult('network chain-nodes', { behind });
  for (const url of behind)
    printMessage(`${url} has not confirmed the new file. It will fetch the file once it is running and can reach the other services.`);
  if (behind.length === 0) print('All services have the new file. Members receive it automatically.');
}

export async function renew(options: HomeOptions): Promise<void> {
  const onProgress = ({ detail }: ProgressView) => detail && printMessage(english(detail));
  const { code, isResumed, unswitched } = await withOperator(options, (call) => call('ownNetwork.renewCertificates', {}, { onProgress }));
  addResult('network certificates renew', { code, isResumed, unswitched });
  print('The certificates are replaced. Save a new backup now, because earlier backups hold only the old certificates.');
  if (isResumed) printMessage('This finished a renewal that began earlier. To replace the certificates once more, repeat the command.');
  for (const url of unswitched) printMessage(`${url} still presents its old certificate. Restart this service.`);
  await waitForServices((await networkIn(options.home)).network);
}

/** A *checkpoint* is a block from which members verify the chain, which protects them from servers that give false answers. */
export async function checkpoint(options: HomeOptions & { readonly publish?: boolean }): Promise<void> {
  const { state, checkpoint, summary, steps, mayPublish } = await withOperator(options, async (call) => {
    if (options.publish) addResult('network checkpoint', { changed: (await call('ownNetwork.publishCheckpoint', {})).isNew });
    return call('ownNetwork.checkpoint', {});
  });
  addResult('network checkpoint', { state, checkpoint, mayPublish, steps });
  print(english(summary));
  for (const [position, { text, isDone }] of steps.entries()) print(`${position + 1}. ${isDone ? 'Done: ' : ''}${english(text)}`);
  if (mayPublish) print(`Publish it with: ${command('network checkpoint --publish', options.home)}`);
  if (options.publish) await waitForServices((await networkIn(options.home)).network);
}

export const qualityKeyTexts: Readonly<Record<QualityKeyState, string>> = {
  missing: 'checked on delivery, because the network has no key for their proofs',
  'needs-ceremony': 'checked on delivery, because the key for their proofs has had no ceremony',
  development: 'proved before payment, with a DEVELOPMENT key that one party made',
  ceremony: 'proved before payment, with a key from a ceremony',
};

export async function qualityKey(options: HomeOptions & { readonly add?: boolean }): Promise<void> {
  const { home } = options;
  const { state } = await withOperator(options, async (call) => {
    if (options.add) addResult('network quality-key', { changed: (await call('ownNetwork.addQualityKey', {})).isNew });
    return call('ownNetwork.qualityKey', {});
  });
  addResult('network quality-key', { state });
  print(`Quality tests are ${qualityKeyTexts[state]}.`);
  if (state === 'missing') print(`Add the key with: ${command('network quality-key --add', home)}`);
  if (state === 'needs-ceremony') print(`Begin its ceremony with: ${command('ceremony begin --quality', home)}`);
  if (options.add) await waitForServices((await networkIn(home)).network);
}

interface RateOptions extends HomeOptions {
  readonly set?: string;
  readonly currency?: string;
  readonly from?: string;
  readonly remove?: string;
}

/** A rate says what a coin is worth in a real currency, from a given day on. Monthly statements use it. */
export async function rate(options: RateOptions): Promise<void> {
  const { home } = options;
  const change = parseRateChange(options);
  if (change === null) return printRates((await currentNetwork(home)).rates);
  const { isNew } = await withOperator(options, (call) => call('ownNetwork.changeRate', { change }));
  const { network } = await networkIn(home);
  addResult('network rate', { changed: isNew });
  if (!isNew) print('Nothing was changed.');
  printRates(network.rates);
  await waitForServices(network);
}

function parseRateChange({ set, currency, from, remove }: RateOptions): RateChange | null {
  const isSetting = (set ?? currency ?? from) !== undefined;
  if (remove !== undefined && isSetting) throw argumentInvalid('--remove excludes --set, --currency and --from');
  if (remove !== undefined) return { from: dayArgument(remove, '--remove'), to: null };
  if (!isSetting) return null;
  if (set === undefined || currency === undefined || from === undefined) throw argumentInvalid('a rate needs --set, --currency and --from');
  const number = readNumber(set);
  const value = number.ok ? rateFrom(number.value) : null;
  if (value === null) throw argumentInvalid('--set takes one clear number above 0 with at most 9 decimal places, such as 2.50');
  if (!currencyCode.safeParse(currency.toUpperCase()).success) throw argumentInvalid('--currency takes a code such as EUR');
  return { from: dayArgument(from, '--from'), to: { value, currency: currency.toUpperCase() } };
}

function dayArgument(text: string, flag: string): string {
  if (dayText.safeParse(text).success) return text;
  throw argumentInvalid(`${flag} takes a day such as 2026-03-01`);
}

function printRates(rates: Rates | undefined): void {
  addResult('network rate', { currency: rates?.currency ?? null, rates: rates?.history ?? [] });
  if (rates === undefined) print('This network has no rate.');
  for (const { from, value } of rates?.history ?? []) print(`from ${from} (UTC)  1 coin = ${value} ${rates?.currency}`);
}
