/** Lets an operator's program reach a founded node without the node's public name (docs/spec/nodes.md). */
import { resolve } from 'node:path';
import { addLocalRoute } from '../../adapters/http/connection/local-routes.ts';
import { isNode, readNode } from './node-folder.ts';
import { originOf } from './node-place.ts';

/** The settings are read for each connection, because the folder can become a node or move while the program runs. */
export function routeToOwnNode(home: string): void {
  const folder = resolve(home);
  addLocalRoute(folder, async (origin) => {
    if (!isNode(folder)) return undefined;
    const { place, formerPlaces, founded } = await readNode(folder);
    return [place, ...formerPlaces].some((each) => originOf(each) === origin) ? founded?.localPort : undefined;
  });
}
