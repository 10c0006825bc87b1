/**
 * Translates OPC UA data into Vouchsafe's terms (docs/spec/sources.md#opc-ua).
 * A variable becomes a series, with a name from its browse path, a unit, and a kind (number or text).
 * Each of its values becomes a reading with a timestamp. The file also converts between OPC UA node ids and the ids that we store.
 */

import { isDeepStrictEqual } from 'node:util';
import {
  AttributeIds,
  BrowseDirection,
  BrowseRequest,
  type BrowseResponse,
  type ClientSession,
  coerceNodeId,
  DataType,
  type DataValue,
  makeBrowsePath,
  NodeId,
  type ReferenceDescription,
  type StatusCode,
  TranslateBrowsePathsToNodeIdsRequest,
  type TranslateBrowsePathsToNodeIdsResponse,
  type Variant,
  VariantArrayType,
} from 'node-opcua-client';
import { visibleLine } from '../../../../base/visible-text.ts';
import { shortestFloat32 } from '../../../../dataset/readings/float32.ts';
import type { ReadingValue, SeriesKind, SeriesName, SetAside } from '../../../../dataset/readings/readings.ts';
import { inPortions, readAll, readValues, sendRequest } from './requests.ts';

export interface Variable {
  readonly id: string;
  /** The library's id of the node, which is valid only in this session. */
  readonly node: NodeId;
  /** The browse names down to the variable. They begin at `Objects` if it `isRooted`. */
  readonly path: readonly string[];
  readonly isRooted: boolean;
  readonly series: SeriesName;
  readonly kind: SeriesKind;
  readonly hasHistory: boolean;
}

export interface Moment {
  readonly ms: number;
  readonly ns: number;
}

export interface Reading extends Moment {
  readonly value: ReadingValue;
}

const DEPTH_MAX = 12;
/** Leaves room for a suffix that tells equal names apart. */
const NAME_LENGTH_MAX = 280;
const NAMESPACES = 'i=2255';
const CURRENT_TIME = 'i=2258';
const HIERARCHICAL = 'i=33';
const HAS_SUBTYPE = 'i=45';
const ROOT = 84;
const OBJECTS = 85;
const ANY_TYPE = 24;
const MAY_READ = 1;
const MAY_READ_HISTORY = 4;
/** The ids of the OPC UA data types that we store as numbers: Boolean to Double, and Number, Integer, UInteger and Enumeration. */
const numberTypes = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 26, 27, 28, 29];
const textTypes = [DataType.String, DataType.LocalizedText];

export const isGood = (status: StatusCode) => status.value >>> 30 === 0;

export async function namespacesOf(session: ClientSession): Promise<string[]> {
  const [found] = await readValues(session, [NAMESPACES]);
  if (!Array.isArray(found?.value.value)) throw new Error('BadUnknownResponse');
  return found.value.value.map(String);
}

/** Returns the server's current time in Unix milliseconds, or 0 if the server does not report it. */
export async function serverTimeOf(session: ClientSession): Promise<number> {
  const [found] = await readValues(session, [CURRENT_TIME]);
  return found?.value.value instanceof Date ? found.value.value.getTime() : 0;
}

/** Converts a browse name to one step of a path. OPC UA limits browse names to 512 characters. */
export const stepOf = (browseName: unknown) => String(browseName ?? '').slice(-512);

const escaped = (uri: string) => uri.replaceAll('%', '%25').replaceAll(';', '%3B');

/**
 * Returns the id under which we store a node.
 * It names the namespace by its URI, because a server may number its namespaces differently after a restart.
 */
export function idOf(node: NodeId, namespaces: readonly string[]): string | null {
  const inNamespace = new NodeId(node.identifierType, node.value, 1).toString().slice('ns=1;'.length);
  const uri = namespaces[node.namespace];
  if (node.namespace === 0) return inNamespace;
  return uri === undefined ? null : `nsu=${escaped(uri)};${inNamespace}`;
}

/** Parses a stored id. Returns null if the text is not an id, or if the server lacks its namespace. */
export function nodeOf(id: string, namespaces: readonly string[]): NodeId | null {
  const [, uri, number = 0, rest] = /^(?:nsu=([^;]*);|ns=(\d{1,5});)?(i=\d{1,10}|s=.+|g=[\dA-Fa-f-]{36}|b=.+)$/s.exec(id) ?? [];
  const index = uri === undefined ? Number(number) : namespaces.findIndex((each) => escaped(each) === uri);
  if (rest === undefined || namespaces[index] === undefined) return null;
  if (rest.startsWith('s=')) return new NodeId(NodeId.NodeIdType.STRING, rest.slice(2), index);
  try {
    return coerceNodeId(`ns=${index};${rest}`);
  } catch {
    return null; // the number or GUID is malformed
  }
}

/**
 * Looks up each id on the server, and returns its variable.
 * An entry is null unless the id names a readable variable with a single number or text.
 */
export async function describe(session: ClientSession, ids: readonly string[]): Promise<(Variable | null)[]> {
  const namespaces = await namespacesOf(session);
  const known = ids.flatMap((id) => {
    const node = nodeOf(id, namespaces);
    return node === null ? [] : [{ id, node }];
  });
  const attributes = [AttributeIds.BrowseName, AttributeIds.DataType, AttributeIds.ValueRank, AttributeIds.UserAccessLevel];
  const read = await readAll(
    session,
    known.flatMap(({ node }) => attributes.map((attributeId) => ({ nodeId: node, attributeId }))),
  );
  const scalars = known.flatMap((each, index) => {
    const [name, type, rank, access] = attributes.map((_, offset) => read[index * attributes.length + offset]?.value.value);
    if (!(type instanceof NodeId) || rank >= 0 || !(access & MAY_READ)) return [];
    return [{ ...each, name: String(name?.name ?? each.id), type, isScalar: rank === -1, hasHistory: (access & MAY_READ_HISTORY) !== 0 }];
  });
  const nodes = scalars.map(({ node }) => node);
  const kinds = await kindsOf(session, scalars);
  const units = await unitsOf(session, nodes);
  const folders = await foldersOf(session, nodes);
  const variables = new Map<string, Variable>();
  for (const [index, { id, node, name, hasHistory }] of scalars.entries()) {
    const kind = kinds[index];
    const unit = units[index];
    if (kind === undefined || unit === undefined) continue;
    const { names = [], isRooted = false } = folders[index] ?? {};
    const path = [...names, stepOf(name)];
    const lastingId = idOf(node, namespaces) ?? id;
    const series = { name: visibleLine(path.join('.').slice(-NAME_LENGTH_MAX)), unit, origin: lastingId };
    variables.set(id, { id: lastingId, node, path, isRooted, series, kind, hasHistory });
  }
  return ids.map((id) => variables.get(id) ?? null);
}

/** Whether one of the nodes has another path than when it was described. A deleted node does not count. */
export async function hasAnyMoved(session: ClientSession, variables: readonly Variable[]): Promise<boolean> {
  const nodes = variables.map(({ node }) => node);
  const folders = await foldersOf(session, nodes);
  const nodesToRead = nodes.map((nodeId) => ({ nodeId, attributeId: AttributeIds.BrowseName }));
  return (await readAll(session, nodesToRead)).some(({ statusCode, value }, index) => {
    const path = [...(folders[index]?.names ?? []), stepOf(value.value?.name)];
    return isGood(statusCode) && !isDeepStrictEqual(path, variables[index]?.path);
  });
}

async function foldersOf(session: ClientSession, nodes: readonly NodeId[]): Promise<{ names: string[]; isRooted: boolean }[]> {
  const found = await ancestorsOf(session, nodes, HIERARCHICAL, ({ nodeId }) => [ROOT, OBJECTS].includes(standardNumber(nodeId)));
  return found.map(({ chain, isRooted }) => ({ names: chain.map(({ browseName }) => stepOf(browseName.name)).reverse(), isRooted }));
}

const standardNumber = (node: NodeId) => (node.namespace === 0 && typeof node.value === 'number' ? node.value : -1);

/**
 * Returns each node's ancestors, nearest first. The list ends before the first ancestor for which `isTop` is true.
 * If a node has several parents, we follow the first by name.
 */
async function ancestorsOf(
  session: ClientSession,
  nodes: readonly NodeId[],
  referenceTypeId: string,
  isTop: (parent: ReferenceDescription) => boolean,
): Promise<{ chain: ReferenceDescription[]; isRooted: boolean }[]> {
  const belowTop = new Set<string>();
  const parents = new Map<string, ReferenceDescription | undefined>();
  const keyOf = (node: NodeId) => new NodeId(node.identifierType, node.value, node.namespace).toString();
  const upwards = { referenceTypeId, browseDirection: BrowseDirection.Inverse, includeSubtypes: true, resultMask: 63 };
  for (let level = nodes, depth = 0; level.length > 0 && depth < DEPTH_MAX; depth++) {
    const unvisited = [...new Map(level.map((node) => [keyOf(node), node]))].filter(([key]) => !parents.has(key));
    const results = await inPortions(unvisited, (portion) =>
      sendRequest<BrowseResponse>(session, new BrowseRequest({ nodesToBrowse: portion.map(([, nodeId]) => ({ nodeId, ...upwards })) })),
    );
    level = unvisited.flatMap(([key], index) => {
      const all = (results[index]?.references ?? []).toSorted((a, b) => (`${a.browseName.name}` < `${b.browseName.name}` ? -1 : 1));
      if (all.some(isTop)) belowTop.add(key);
      const parent = belowTop.has(key) ? undefined : all[0];
      parents.set(key, parent);
      return parent?.nodeId ?? [];
    });
  }
  return nodes.map((node) => {
    const chain: ReferenceDescription[] = [];
    for (let at = parents.get(keyOf(node)); at && !chain.includes(at) && chain.length < DEPTH_MAX; at = parents.get(keyOf(at.nodeId)))
      chain.push(at);
    return { chain, isRooted: belowTop.has(keyOf(chain.at(-1)?.nodeId ?? node)) };
  });
}

/**
 * Determines whether each variable holds numbers or text. The declared type decides.
 * The current value is consulted only if the declaration allows any type, or arrays.
 */
async function kindsOf(
  session: ClientSession,
  variables: readonly { readonly node: NodeId; readonly type: NodeId; readonly isScalar: boolean }[],
): Promise<(SeriesKind | undefined)[]> {
  const types = variables.map(({ type }) => type);
  const supertypes = await ancestorsOf(session, types, HAS_SUBTYPE, ({ nodeId }) => standardNumber(nodeId) === ANY_TYPE);
  const looselyTyped = variables.filter(({ type, isScalar }) => !isScalar || [0, ANY_TYPE].includes(standardNumber(type)));
  const nodes = looselyTyped.map(({ node }) => node);
  const values = await readValues(session, nodes);
  const present = new Map(looselyTyped.map((variable, index) => [variable, values[index]?.value]));
  return variables.map((variable, index) => {
    const variant = present.get(variable);
    if (variant !== undefined && variant.arrayType !== VariantArrayType.Scalar) return undefined;
    const declared = [variable.type, ...(supertypes[index]?.chain ?? []).map(({ nodeId }) => nodeId)].map(standardNumber);
    const numbers = [...declared, variant?.dataType ?? 0];
    if (numbers.some((number) => numberTypes.includes(number))) return 'number';
    return numbers.some((number) => textTypes.includes(number)) ? 'text' : undefined;
  });
}

/** Reads each variable's engineering unit. Null means that it has none, and undefined that the unit cannot be read now. */
async function unitsOf(session: ClientSession, nodes: readonly NodeId[]): Promise<(string | null | undefined)[]> {
  const paths = await inPortions(nodes, (portion) => {
    const browsePaths = portion.map((node) => makeBrowsePath(node, '.EngineeringUnits'));
    return sendRequest<TranslateBrowsePathsToNodeIdsResponse>(session, new TranslateBrowsePathsToNodeIdsRequest({ browsePaths }));
  });
  const properties = paths.map(({ targets }) => targets?.[0]?.targetId);
  const present = properties.flatMap((nodeId) => nodeId ?? []);
  const values = (await readValues(session, present)).values();
  return properties.map((property) => {
    if (property === undefined) return null;
    const { statusCode, value } = values.next().value as DataValue;
    if (!isGood(statusCode)) return /Communication|Timeout|NotConnected|OutOfService/.test(statusCode.name) ? undefined : null;
    const text = typeof value.value === 'string' ? value.value : value.value?.displayName?.text || value.value?.description?.text;
    const unit = visibleLine(String(text ?? '')).trim();
    return unit.length > 100 ? undefined : unit || null;
  });
}

/** Converts an OPC UA timestamp. Returns null for a missing time, which OPC UA also writes as the year 1601. */
function givenMoment(time: Date | null, picoseconds: number): Moment | null {
  return time && time.getUTCFullYear() > 1601 ? { ms: time.getTime(), ns: Math.min(Math.floor(picoseconds / 1000), 999_999) } : null;
}

export const serverMomentOf = ({ serverTimestamp, serverPicoseconds }: DataValue) => givenMoment(serverTimestamp, serverPicoseconds);

/** Returns a value's source timestamp, or its server timestamp if it has none. */
export function momentOf(dataValue: DataValue): Moment | null {
  return givenMoment(dataValue.sourceTimestamp, dataValue.sourcePicoseconds) ?? serverMomentOf(dataValue);
}

/** Returns the reading, or the reason why there is none. */
export function readingOf(dataValue: DataValue, moment = momentOf(dataValue)): Reading | SetAside {
  if (!isGood(dataValue.statusCode)) return 'bad-quality';
  const value = valueIn(dataValue.value);
  if (value === null) return 'no-value';
  return moment === null ? 'no-time' : { ms: moment.ms, ns: moment.ns, value };
}

export function valueIn({ arrayType, dataType, value }: Variant): ReadingValue | null {
  if (arrayType !== VariantArrayType.Scalar || value === null) return null;
  if (dataType === DataType.Boolean) return value ? 1 : 0;
  if (dataType === DataType.String) return value;
  if (dataType === DataType.LocalizedText) return value.text ?? null;
  if (dataType === DataType.Int64 || dataType === DataType.UInt64) {
    const bits = (BigInt(value[0] >>> 0) << 32n) | BigInt(value[1] >>> 0);
    const digits = dataType === DataType.Int64 ? BigInt.asIntN(64, bits) : bits;
    return Number.isSafeInteger(Number(digits)) ? Number(digits) : { digits, exponent: 0 };
  }
  if (dataType > DataType.Double || !Number.isFinite(value)) return null;
  return dataType === DataType.Float ? shortestFloat32(value) : value;
}
