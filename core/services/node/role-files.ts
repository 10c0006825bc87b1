/** Derives the settings in each role's home from `node.json`, which a confined role cannot see. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { nodeCardSchema } from '../../sharing/nodes/card.ts';
import { nodeUrls } from '../../sharing/nodes/urls.ts';
import { readChainState } from '../company/duties.ts';
import { putJson } from '../company/files.ts';
import { endpointHome, type NodeSettings, validatorHomes } from '../company/node-folder.ts';
import { LOOPBACK, listenHostOf, nodePlaceSchema, originOf } from '../company/node-place.ts';
import { readServiceDescription, type ServiceDescription } from '../hosting/service-description.ts';

export const frontFile = 'front/front.json';
export const frontSchema = z.strictObject({
  /** The current place comes first. */
  places: z.array(nodePlaceSchema).min(1),
  routes: z.strictObject({ authority: z.string(), storage: z.array(z.string()), chain: z.string() }),
  card: nodeCardSchema,
});

/** Writes only the files that differ. */
export async function writeRoleFiles(home: string, { place, formerPlaces, storage, card }: NodeSettings): Promise<void> {
  const places = [place, ...formerPlaces];
  const update = async (name: string, urlOf: (urls: ReturnType<typeof nodeUrls>) => string, changes: Partial<ServiceDescription> = {}) => {
    const known = await readServiceDescription(join(home, name));
    const front = { urls: places.map((each) => urlOf(nodeUrls(originOf(each)))) };
    await putJson(join(home, name, 'service.json'), { ...known, ...changes, listen: { ...known.listen, front } });
  };
  const localUrl = async (name: string) => {
    const { tls, port } = (await readServiceDescription(join(home, name))).listen;
    return `${tls === undefined ? 'http' : 'https'}://${LOOPBACK}:${port}`;
  };

  const listenForPeers = { host: listenHostOf(place), port: place.validatorPort };
  for (const [position, name] of validatorHomes.entries()) {
    await update(name, (urls) => urls.chain, { listenForPeers });
    await putJson(join(home, name, 'validator.json'), card.validators[position]);
  }
  for (const [position, name] of storage.entries()) await update(name, (urls) => urls.storage(position));

  const chain = await localUrl(endpointHome);
  await update('pkg', (urls) => urls.authority, { card: card.authority, ...((await mayUseOwnValidator(home)) && { rpcUrl: chain }) });
  await putJson(join(home, 'pkg', 'node-card.json'), card);
  const routes = { authority: await localUrl('pkg'), storage: await Promise.all(storage.map(localUrl)), chain };
  await putJson(join(home, frontFile), { places, routes, card });
}

/** An authority that served before its folder became a node keeps its chain nodes until the new validator has caught up. */
async function mayUseOwnValidator(home: string): Promise<boolean> {
  return !existsSync(join(home, 'pkg', 'network.json')) || (await readChainState(home)) !== undefined;
}
