/** Files of networks, for whoever decides whether to join, and of validators that are to join one. A signature is checked first, by code that is loaded when there is a file to read. */
import { open } from 'node:fs/promises';
import { basename } from 'node:path';
import { AppError } from '../../core/base/app-error.ts';
import { decodeText } from '../../core/base/typed-text.ts';
import type { Network } from '../../core/sharing/network-file.ts';
import type { ResponseOf } from '../ipc-contract.ts';
import { type ListedValidatorView, listedValidatorView } from '../views.ts';
import { unreadable } from './files.ts';

const reader = () => import('../../core/sharing/network-file.ts');

/** The network and its signer by a file's text. @throws AppError `NETWORK_FILE_*` */
export async function networkOf(text: string) {
  return (await reader()).readNetworkFile(text);
}

/** What stays the same in every file of a network: who signs it, and its chain. @throws AppError `NETWORK_FILE_*` */
export async function networkIdentity(text: string): Promise<string> {
  const { network, signer } = await networkOf(text);
  return JSON.stringify([signer, network.chain.chainId, network.chain.genesisHash]);
}

/**
 * The text of a file that ought to be a network file. Of a larger one only so much is read that it is refused.
 * @throws AppError `FILE_UNREADABLE`
 */
export async function readNetworkText(path: string): Promise<string> {
  const { NETWORK_FILE_BYTES_MAX } = await reader();
  const file = await open(path, 'r').catch((error: NodeJS.ErrnoException) => {
    throw unreadable(basename(path), error);
  });
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(NETWORK_FILE_BYTES_MAX + 1), 0, NETWORK_FILE_BYTES_MAX + 1, 0);
    return decodeText(buffer.subarray(0, bytesRead));
  } finally {
    await file.close();
  }
}

/** What windows see of a file's text. @throws AppError `NETWORK_FILE_*` */
export async function viewOfNetworkFile(text: string): Promise<ResponseOf<'file.readNetwork'>> {
  const { network, signer } = await networkOf(text);
  return {
    name: network.name,
    development: network.development,
    signer,
    chainId: network.chain.chainId,
    ownChain: network.chain.genesisHash !== null,
    rpcUrls: network.chain.rpcUrls,
    pkgUrl: network.pkg.url,
    proxies: network.proxies.length,
    threshold: network.threshold,
    templates: network.templates,
    reach: reachOf(network),
  };
}

/** Where other computers reach the services; null where they serve their own computer only. */
function reachOf({ pkg, proxies, chain }: Network): ResponseOf<'file.readNetwork'>['reach'] {
  const { protocol, hostname } = new URL(pkg.url);
  if (protocol !== 'https:') return null;
  const ports = [pkg.url, ...proxies.map(({ url }) => url), ...chain.rpcUrls].map((url) => Number(new URL(url).port || 443));
  return { host: hostname, firstPort: Math.min(...ports), lastPort: Math.max(...ports) };
}

/** What a validator that is to join says of itself in its file's text. @throws AppError `VALIDATOR_FILE_INVALID` */
export function viewOfValidatorFile(text: string): ListedValidatorView {
  const listed = listedValidatorView.safeParse(jsonOf(text));
  if (listed.success) return listed.data;
  throw new AppError('VALIDATOR_FILE_INVALID', {
    what: 'This is not the file of a validator: it does not say its keys and where it listens.',
    consequence: 'Nothing was changed.',
    remedy: 'Ask whoever runs the validator for its validator.json. Vouchsafe saves it under Advanced, Run a validator.',
  });
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined; // refused as no file of a validator
  }
}
