/** Walks an OPC UA server's address space. That is a graph with cycles, and it may have no end, so every walk is bounded. */

import {
  BrowseDirection,
  BrowseNextRequest,
  BrowseRequest,
  type BrowseResponse,
  type BrowseResult,
  type ClientSession,
  NodeClass,
  type NodeId,
  type ReferenceDescription,
  StatusCodes,
} from 'node-opcua-client';
import { visibleLine } from '../../../../base/visible-text.ts';
import { inPortions, sendRequest } from './requests.ts';
import { idOf, isGood, stepOf } from './variables.ts';

export const CHILDREN_MAX = 20_000;
const ID_LENGTH_MAX = 4200;
const NAME_LENGTH_MAX = 300;
const REFERENCES_AT_ONCE = 1000;
const NODES_AT_ONCE = 25;
const HIERARCHICAL = 'i=33';
const HAS_PROPERTY = 46;
const SERVER = 'i=2253';

export interface TreeNode {
  readonly id: string;
  readonly node: NodeId;
  readonly name: string;
  readonly browseName: string;
  readonly isVariable: boolean;
}

export interface Children {
  readonly nodes: TreeNode[];
  readonly isComplete: boolean;
  /** The name of the status code, if the server has refused the list. */
  readonly refusal: string | null;
}

export interface Tree {
  readonly session: ClientSession;
  readonly namespaces: readonly string[];
}

/** Returns the objects and variables below each parent. It stops following a list at `max` entries. Calls must run one at a time. */
export async function childrenOf(tree: Tree, parents: readonly NodeId[], max: number): Promise<Children[]> {
  const downwards = {
    referenceTypeId: HIERARCHICAL,
    browseDirection: BrowseDirection.Forward,
    includeSubtypes: true,
    nodeClassMask: NodeClass.Object | NodeClass.Variable,
    resultMask: 63,
  };
  const firstPages = await inPortions(parents, (portion) => {
    const nodesToBrowse = portion.map((nodeId) => ({ nodeId, ...downwards }));
    const requestedMaxReferencesPerNode = Math.min(max, REFERENCES_AT_ONCE);
    return sendRequest<BrowseResponse>(tree.session, new BrowseRequest({ nodesToBrowse, requestedMaxReferencesPerNode }));
  });
  const all = await Array.fromAsync(firstPages, (page) => collectPages(tree, page, max));
  // A small server can page through only a few lists at a time, so repeat the refused lists one by one.
  for (const [index, { refusal }] of all.entries())
    if (refusal === StatusCodes.BadNoContinuationPoints.name && parents.length > 1)
      all.splice(index, 1, ...(await childrenOf(tree, parents.slice(index, index + 1), max)));
  return all;
}

async function collectPages({ session, namespaces }: Tree, first: BrowseResult, max: number): Promise<Children> {
  const next = async ({ continuationPoint }: BrowseResult, releaseContinuationPoints: boolean) => {
    const request = new BrowseNextRequest({ continuationPoints: [continuationPoint], releaseContinuationPoints });
    return (await sendRequest<BrowseResponse>(session, request)).results?.[0];
  };
  const nodes = new Map<string, TreeNode>();
  for (let page = first as BrowseResult | undefined, count = 0; ; page = await next(page, false)) {
    if (page === undefined || !isGood(page.statusCode))
      return { nodes: [...nodes.values()], isComplete: false, refusal: (page?.statusCode ?? StatusCodes.BadUnknownResponse).name };
    const references = page.references ?? [];
    for (const found of references.slice(0, max - count).flatMap((each) => nodeIn(each, namespaces) ?? [])) nodes.set(found.id, found);
    // An empty page counts as a hundred entries, so a server cannot send them for ever.
    count += references.length || 100;
    const hasMore = page.continuationPoint?.length > 0;
    if (hasMore && count < max) continue;
    if (hasMore) await next(page, true);
    return { nodes: [...nodes.values()], isComplete: !hasMore && references.length <= max, refusal: null };
  }
}

/**
 * Converts a browse result to a tree node.
 * Returns null for a node of another server, and for a standard property such as a variable's range.
 */
function nodeIn(reference: ReferenceDescription, namespaces: readonly string[]): TreeNode | null {
  const { nodeId, referenceTypeId, browseName, displayName, nodeClass } = reference;
  const isStandardProperty = referenceTypeId.namespace === 0 && referenceTypeId.value === HAS_PROPERTY && browseName.namespaceIndex === 0;
  const id = nodeId.serverIndex || nodeId.namespaceUri ? null : idOf(nodeId, namespaces);
  if (id === null || id.length > ID_LENGTH_MAX || isStandardProperty) return null;
  const name = visibleLine((displayName.text || browseName.name || id).slice(0, NAME_LENGTH_MAX));
  return { id, node: nodeId, name, browseName: stepOf(browseName.name), isVariable: nodeClass === NodeClass.Variable };
}

/** Collects the variables below a node, nearest first, and names each by its path. It leaves out the server's own diagnostics. */
export class Crawl {
  readonly variables: TreeNode[] = [];
  /** Whether part of the tree was skipped, because of a limit or because the server refused to list it. */
  hasSkipped = false;
  readonly #tree: Tree;
  readonly #max: number;
  readonly #seen = new Set([SERVER]);
  readonly #waiting: Pick<TreeNode, 'node' | 'name'>[];

  constructor(tree: Tree, top: NodeId, max: number) {
    this.#tree = tree;
    this.#max = max;
    this.#waiting = [{ node: top, name: '' }];
  }

  get hasEnded(): boolean {
    return this.#waiting.length === 0;
  }

  /** Continues the crawl for about `ms` milliseconds. */
  async advance(ms: number): Promise<void> {
    for (const endMs = performance.now() + ms; !this.hasEnded && performance.now() < endMs;) {
      const parents = this.#waiting.slice(0, NODES_AT_ONCE);
      const nodes = parents.map(({ node }) => node);
      const lists = await childrenOf(this.#tree, nodes, CHILDREN_MAX);
      this.#waiting.splice(0, parents.length);
      for (const [index, list] of lists.entries()) this.#take(parents[index]?.name ?? '', list);
      if (this.#seen.size <= this.#max) continue;
      this.hasSkipped = true;
      this.#waiting.length = 0;
    }
  }

  #take(path: string, { nodes, isComplete }: Children): void {
    this.hasSkipped ||= !isComplete;
    for (const child of nodes) {
      if (this.#seen.has(child.id) || this.#seen.size > this.#max) continue;
      this.#seen.add(child.id);
      const named = { ...child, name: (path === '' ? child.name : `${path} / ${child.name}`).slice(-NAME_LENGTH_MAX) };
      this.#waiting.push(named);
      if (child.isVariable) this.variables.push(named);
    }
  }
}
