/**
 * Lets a member's home on a node's own server reach that node at its local port (docs/spec/nodes.md#a-member-on-the-nodes-server).
 * The home stores the port instead of the node's folder, because a confined service cannot see that folder.
 * Invariant: only the node's own addresses are redirected, whichever program answers at the port.
 */
import { join, resolve } from 'node:path';
import { z } from 'zod';
import { fallBackTo, isAppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import { addLocalRoute } from '../../platform/http/connection/local-routes.ts';
import { ServiceConnection } from '../../platform/http/connection/service-connection.ts';
import { networkFileName } from '../../platform/network-file/folders.ts';
import { authorityCard, readNetworkFile } from '../../platform/rules/network/network-file.ts';
import { nodePaths } from '../../platform/rules/nodes/urls.ts';
import { responseTimeout } from '../../platform/system/timeout.ts';
import { type NodeCard, nodeCardSchema } from '../rules/nodes/card.ts';
import { intactJsonIn, putJson, textIn } from './files.ts';
import { LOOPBACK, nodeEndpointSchema, settingsInvalid } from './node-endpoint.ts';
import { readNode } from './node-folder.ts';

const linkFile = 'own-node.json';
const CARD_TIMEOUT_MS = 3000;

const linkSchema = z.object({
  localPort: nodeEndpointSchema.shape.port,
  /** The key that signs the node's card. */
  requestKey: authorityCard.shape.requestKey,
});
type NodeLink = z.infer<typeof linkSchema>;

/** Returns the link to the node in `nodeHome` for a member with this network file. @throws AppError `NODE_MISSING`, `NODE_SETTINGS_INVALID` */
export async function createNodeLink(nodeHome: string, networkFile: string): Promise<NodeLink> {
  const { card, founded } = await readNode(nodeHome);
  if (listedUrl(networkFile, card) === undefined)
    throw settingsInvalid(
      say`The network file does not list the node in ${nodeHome}.`,
      say`Name the folder of this network's node, or leave out --network-home.`,
    );
  if (founded === undefined)
    throw settingsInvalid(
      say`The node in ${nodeHome} answers only at its public name, because it was created without --found.`,
      say`Leave out --network-home. If this computer cannot reach that name, add the name to its hosts file.`,
    );
  return { localPort: founded.localPort, requestKey: card.authority.requestKey };
}

export function saveNodeLink(home: string, link: NodeLink): Promise<void> {
  return putJson(join(home, linkFile), link);
}

/**
 * Redirects this process's connections to the node that `home` is linked to, while that node runs on this computer.
 * The link is read for each connection, because a command can save it while `vouchsafe run` is running.
 */
export function routeToLinkedNode(home: string): void {
  const folder = resolve(home);
  addLocalRoute(folder, (origin) => linkedPortIn(folder, origin));
}

/** Returns the local port of the home's node if `origin` is an address of that node, and the node answers at the port. */
export async function linkedPortIn(home: string, origin: string): Promise<number | undefined> {
  const link = await intactJsonIn(join(home, linkFile), linkSchema);
  if (link === undefined) return undefined;
  const card = await fetchCard(link.localPort);
  if (card?.authority.requestKey !== link.requestKey) return undefined;
  if (origin === card.url) return link.localPort;
  // After a move, the home's network file still has a former address, at which the member learns the new one.
  const file = await textIn(join(home, networkFileName));
  return file !== undefined && origin === listedUrl(file, card) ? link.localPort : undefined;
}

function listedUrl(networkFile: string, card: NodeCard): string | undefined {
  return readNetworkFile(networkFile).network.nodes?.find(({ account }) => account === card.authority.account)?.url;
}

/** Returns undefined if no node answers. The node may have moved to another computer, so the caller then dials its public name. */
async function fetchCard(port: number): Promise<NodeCard | undefined> {
  const signal = responseTimeout(CARD_TIMEOUT_MS);
  const connection = new ServiceConnection({ url: `http://${LOOPBACK}:${port}`, serviceName: say`node` });
  const card = connection.requestJson({ method: 'GET', path: nodePaths.card, signal }, nodeCardSchema);
  return card.catch(fallBackTo(undefined, (error) => isAppError(error) || signal.aborted));
}
