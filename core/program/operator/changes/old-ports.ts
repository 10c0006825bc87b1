/**
 * A network made with `network create` has a separate port for each service.
 * Once its operator has turned it into a node, which serves members on a single port, this module closes the old ports.
 */

import { join } from 'node:path';
import { say } from '../../../base/sentence.ts';
import type { DocumentLock } from '../../../crypto/sealed-document.ts';
import { settingsInvalid } from '../../../network/company/node-endpoint.ts';
import { foundersValidators, readNode } from '../../../network/company/node-folder.ts';
import { saveNode } from '../../../network/node/creation.ts';
import { membershipOf } from '../../../network/node/membership.ts';
import { readServiceDescription } from '../../../platform/hosting/service-description.ts';
import { renewedNetwork } from '../../../platform/network-file/renewal.ts';
import { nodeUrls } from '../../../platform/rules/nodes/urls.ts';
import { changeNodes } from './chain-node-change.ts';

/**
 * Removes the old chain addresses from the network file, and then binds the services' own ports to loopback. Safe to repeat.
 * @throws AppError `NODE_SETTINGS_INVALID`, `AUTHORITIES_WAITING`, `CHAIN_*`
 */
export async function closeOldPorts(home: string, lock: DocumentLock): Promise<void> {
  const settings = await readNode(home);
  const { card, founded } = settings;
  const { network } = await renewedNetwork(home);
  if (founded === undefined || membershipOf(card, network) !== 'listed')
    throw settingsInvalid(
      say`This step is only for a network whose services have moved from separate ports to one shared port. The network in ${home} has not moved to one port.`,
      say`Stop it, start it with \`vouchsafe node up --found\`, and follow the step that this command prints.`,
    );

  const descriptions = await Promise.all(foundersValidators(home).map((name) => readServiceDescription(join(home, name))));
  const oldPorts = descriptions.map(({ listen }) => String(listen.port));
  const endpoints = network.nodes?.map(({ url }) => nodeUrls(url).chain);
  const remove = network.chain.rpcUrls.filter((url) => !endpoints?.includes(url) && oldPorts.includes(new URL(url).port));

  await changeNodes(home, lock, { add: [], remove });
  await saveNode(home, { ...settings, founded: { ...founded, closesOldPorts: true } });
}
