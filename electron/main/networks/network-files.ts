/**
 * Reads network files and validator files, and summarises them for the app's window. A network file is the signed JSON list of a network's
 * services and contracts. A validator file holds the public keys and address of a validator that wants to join. A network file's signature
 * is verified before its content is used. The module that verifies signatures is loaded on first use.
 */

import { AppError } from '../../../core/base/app-error.ts';
import { tryParseJson } from '../../../core/base/json.ts';
import { say } from '../../../core/base/sentence.ts';
import { readJoiningFile } from '../../../core/features/fleets/rules/joining-file.ts';
import { type ListedValidatorView, listedValidatorView } from '../../../core/network/operations/operator-views.ts';
import type { Network } from '../../../core/platform/rules/network/network-file.ts';
import { textFile } from '../../../core/platform/system/text-file.ts';
import type { ResponseOf } from '../../ipc-contract.ts';

/** Verifies a network file and returns the network and its signer. @throws AppError `NETWORK_FILE_*` */
export async function networkOf(text: string) {
  return (await import('../../../core/platform/rules/network/network-file.ts')).readNetworkFile(text);
}

/**
 * Returns a string that identifies a network. It combines the chain id, the genesis hash, and the hash of the public parameters of the
 * network's key service (PKG). These values are the same in every version of the network file. @throws AppError `NETWORK_FILE_*`
 */
export async function networkIdentity(text: string): Promise<string> {
  const { network } = await networkOf(text);
  return JSON.stringify([network.pkg.parametersHash, network.chain.chainId, network.chain.genesisHash]);
}

/** @throws AppError `FILE_NOT_READABLE`, `FILE_TOO_LARGE` */
export function readNetworkText(path: string): Promise<string> {
  return textFile(path, say`the network file or invitation`);
}

/** Reads a network file or validator file that the user chose. If the file is an invitation, returns the network file embedded in it. */
export async function readChosenText(path: string): Promise<string> {
  return readJoiningFile(await readNetworkText(path)).network;
}

/**
 * Verifies a network file, and returns the summary that the window shows.
 * @throws AppError `NETWORK_FILE_*`
 */
export async function viewOfNetworkFile(text: string): Promise<ResponseOf<'file.readNetwork'>> {
  const { network, signer } = await networkOf(text);
  return {
    name: network.name,
    development: network.development,
    signer,
    chainId: network.chain.chainId,
    ownChain: network.chain.genesisHash !== null,
    isClosed: network.closed === true,
    rpcUrls: network.chain.rpcUrls,
    pkgUrl: network.pkg.url,
    proxies: network.proxies.length,
    threshold: network.threshold,
    templates: network.templates,
    trust: (await import('../../../core/platform/network-file/trust-view.ts')).trustOf(network),
    hasNodes: network.nodes !== undefined,
    reach: reachOf(network),
  };
}

/**
 * Returns the host and port range at which other computers reach the network's services.
 * Returns null if the services listen only on the loopback interface.
 */
function reachOf({ pkg, proxies, chain }: Network): ResponseOf<'file.readNetwork'>['reach'] {
  const { protocol, hostname } = new URL(pkg.url);
  if (protocol !== 'https:') return null;
  const urls = [pkg.url, ...proxies.map(({ url }) => url), ...chain.rpcUrls].map((url) => new URL(url));
  const ports = urls.filter((url) => url.hostname === hostname).map(({ port }) => Number(port || 443));
  return { host: hostname, firstPort: Math.min(...ports), lastPort: Math.max(...ports) };
}

/** Parses the file of a validator that wants to join. @throws AppError `VALIDATOR_FILE_INVALID` */
export function viewOfValidatorFile(text: string): ListedValidatorView {
  const listed = listedValidatorView.safeParse(tryParseJson(text));
  if (listed.success) return listed.data;
  throw new AppError('VALIDATOR_FILE_INVALID', {
    what: 'This is not a validator file. The keys or the address of the validator are missing.',
    consequence: 'Nothing was changed.',
    remedy:
      'Ask the person who runs the validator for its validator.json. That person can save the file in Vouchsafe, under Validators > Run a validator.',
  });
}
