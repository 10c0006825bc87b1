/** Sends requests to an OPC UA server. A long list of items is split into portions that the server accepts. */

import {
  AttributeIds,
  type ClientSession,
  type DataValue,
  type NodeIdLike,
  ReadRequest,
  type ReadResponse,
  type ReadValueIdOptions,
  type Request,
  TimestampsToReturn,
} from 'node-opcua-client';

const PORTION = 500;
const tooLarge = /Bad(TooManyOperations|RequestTooLarge|ResponseTooLarge|EncodingLimitsExceeded)/;

interface Transacting {
  performMessageTransaction(request: Request, then: (error: Error | null, response: unknown) => void): void;
}

/**
 * Sends one request, and returns the response.
 * We bypass the session's own methods, because they load all of a server's type dictionaries when they meet a structured value.
 */
export function sendRequest<Response>(session: ClientSession, request: Request): Promise<Response> {
  return new Promise((resolve, reject) =>
    (session as unknown as Transacting).performMessageTransaction(request, (error, response) =>
      error ? reject(error) : resolve(response as Response),
    ),
  );
}

/** Returns one result for each item. Many servers state no limits or wrong ones, so a refused portion is halved. */
export async function inPortions<Item, Result>(
  items: readonly Item[],
  send: (portion: Item[]) => Promise<{ readonly results: Result[] | null }>,
): Promise<Result[]> {
  const all: Result[] = [];
  for (let size = PORTION; all.length < items.length;) {
    const portion = items.slice(all.length, all.length + size);
    try {
      const { results } = await send(portion);
      if (results?.length !== portion.length) throw new Error('BadUnknownResponse');
      all.push(...results);
    } catch (error) {
      if (portion.length === 1 || !tooLarge.test(String(error))) throw error;
      size = Math.ceil(portion.length / 2);
    }
  }
  return all;
}

export function readValues(session: ClientSession, nodes: readonly NodeIdLike[]): Promise<DataValue[]> {
  const wanted = nodes.map((nodeId) => ({ nodeId, attributeId: AttributeIds.Value }));
  return readAll(session, wanted);
}

export function readAll(session: ClientSession, wanted: readonly ReadValueIdOptions[]): Promise<DataValue[]> {
  return inPortions(wanted, (nodesToRead) =>
    sendRequest<ReadResponse>(session, new ReadRequest({ nodesToRead, timestampsToReturn: TimestampsToReturn.Both })),
  );
}
