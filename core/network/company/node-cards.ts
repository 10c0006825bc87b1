/**
 * A node card lists the URL and public keys of one company's node.
 * This module fetches another company's card from its address, and reads our own node's card from the home of its authority service.
 */
import { join } from 'node:path';
import { AppError } from '../../base/app-error.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { ServiceConnection } from '../../platform/http/connection/service-connection.ts';
import { isAllowedUrl } from '../../platform/rules/network/network-file.ts';
import { nodePaths } from '../../platform/rules/nodes/urls.ts';
import { type NodeCard, nodeAddress, nodeCardSchema } from '../rules/nodes/card.ts';
import { jsonIn } from './files.ts';

/**
 * Fetches the card of the node at `address`.
 * The fingerprint at the end of the address authenticates the card, so any TLS certificate is accepted.
 * @throws AppError `NODE_ADDRESS_INVALID`, `SERVICE_*`
 */
export async function nodeCardAt(address: string, signal?: AbortSignal): Promise<NodeCard> {
  const parsed = isAllowedUrl(address) ? new URL(address) : null;
  if (parsed === null || !/^\/#[0-9a-f]{32}$/.test(parsed.href.slice(parsed.origin.length)))
    throw addressInvalid(say`"${address}" is not the address of a node.`);
  const connection = new ServiceConnection({ url: parsed.origin, acceptsAnyCertificate: true, serviceName: say`node` });
  const card = await connection.requestJson({ method: 'GET', path: nodePaths.card, signal }, nodeCardSchema);
  if (nodeAddress(card) === `${parsed.origin}${parsed.hash}`) return card;
  throw addressInvalid(say`The node at ${parsed.origin} does not match the full node address that you entered.`);
}

/** Reads our own node's card. Returns undefined if the authority in `pkgHome` is not part of a node. */
export function authorityNodeCard(pkgHome: string): Promise<NodeCard | undefined> {
  return jsonIn(join(pkgHome, 'node-card.json'), nodeCardSchema);
}

function addressInvalid(what: Sentence): AppError {
  return new AppError('NODE_ADDRESS_INVALID', {
    what,
    consequence: 'Nothing was changed.',
    remedy: 'Ask the company for its address again, and copy the whole address.',
  });
}
