/**
 * Finds the variables of an OPC UA server by their browse paths, the names that lead to them from the folder `Objects`.
 * A node's id alone is not reliable, because a server may give it to another variable (docs/spec/sources.md#opc-ua).
 */

import { type ClientSession, coerceNodeId, NodeId } from 'node-opcua-client';
import type { Pin } from '../pins.ts';
import { CHILDREN_MAX, childrenOf } from './tree.ts';
import { namespacesOf, type Variable } from './variables.ts';

const NODES_MAX = 100_000;
const NODES_AT_ONCE = 25;
const DEPTH_MAX = 32;

export type Path = readonly string[];

export interface NodeLocation {
  readonly id: string;
  readonly path: Path;
}

export const keyOf = (path: Path) => JSON.stringify(path);
export const isNumbered = ({ node }: Variable) => node.identifierType === NodeId.NodeIdType.NUMERIC;

/** Walks down from `Objects` through the nodes that `isWanted`, and returns the variables among them. */
async function walk(session: ClientSession, isWanted: (location: NodeLocation) => boolean, isDone = () => false): Promise<NodeLocation[]> {
  const tree = { session, namespaces: await namespacesOf(session) };
  const waiting = [{ node: coerceNodeId('i=85'), path: [] as Path }];
  const variables: NodeLocation[] = [];
  for (let count = 0; waiting.length > 0 && count < NODES_MAX && !isDone();) {
    const parents = waiting.splice(0, NODES_AT_ONCE);
    const nodes = parents.map(({ node }) => node);
    const lists = await childrenOf(tree, nodes, CHILDREN_MAX);
    for (const [index, parent] of parents.entries())
      for (const { id, node, browseName, isVariable } of lists[index]?.nodes ?? []) {
        const path = [...parent.path, browseName];
        if (!isWanted({ id, path })) continue;
        count++;
        if (isVariable) variables.push({ id, path });
        if (path.length < DEPTH_MAX) waiting.push({ node, path });
      }
  }
  return variables;
}

/**
 * Searches the server for the given paths, and returns a function that gives the variables at one of them.
 * The paths are written with dots, like the names of series.
 */
export async function findPaths(session: ClientSession, dotted: readonly string[]): Promise<(dotted: string) => NodeLocation[]> {
  const prefixes = new Set(dotted.flatMap((each) => each.split('.').map((_, index, names) => names.slice(0, index + 1).join('.'))));
  const locations = dotted.length === 0 ? [] : await walk(session, ({ path }) => prefixes.has(path.join('.')));
  const groups = Map.groupBy(locations, ({ path }) => path.join('.'));
  return (each) => groups.get(each) ?? [];
}

export function locationsAt(locations: readonly NodeLocation[], path: Path): NodeLocation[] {
  return locations.filter((location) => keyOf(location.path) === keyOf(path));
}

/** Returns a pin for each variable: its current id and path, and whether that path leads to this variable alone. */
export async function pinsOf(session: ClientSession, variables: readonly Variable[]): Promise<Pin[]> {
  const unrooted = variables.filter((variable) => !variable.isRooted && isNumbered(variable));
  const searched = await searchPaths(session, new Set(unrooted.map(({ id }) => id)));
  const locations = variables.map(({ id, path }) => ({ id, path: searched.get(id) ?? path }));
  const dotted = locations.map(({ path }) => path.join('.'));
  const found = await findPaths(session, dotted);
  return locations.map(({ id, path }) => {
    const [first, second] = locationsAt(found(path.join('.')), path);
    return { id, path: [...path], isUnique: first?.id === id && second === undefined };
  });
}

/** Finds the paths of nodes by searching from the top. This is necessary if a server does not report a node's parents. */
async function searchPaths(session: ClientSession, ids: ReadonlySet<string>): Promise<Map<string, Path>> {
  const paths = new Map<string, Path>();
  const seen = new Set(['i=2253']);
  const isNew = ({ id, path }: NodeLocation) => {
    if (seen.has(id)) return false;
    seen.add(id);
    if (ids.has(id)) paths.set(id, path);
    return true;
  };
  if (ids.size > 0) await walk(session, isNew, () => paths.size === ids.size);
  return paths;
}
