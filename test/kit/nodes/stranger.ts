/** Somebody who reaches a test's node, and is no member. */
import { generateKeyPairSync } from 'node:crypto';
import { subscribe } from 'node:diagnostics_channel';
import type { FastifyInstance } from 'fastify';
import { type Hex, utf8 } from '../../../core/base/bytes.ts';
import { say } from '../../../core/base/sentence.ts';
import type { Message } from '../../../core/consensus/rbft/message.ts';
import type { NodeCard } from '../../../core/network/rules/nodes/card.ts';
import { heightShownBy, pollFor } from '../../../core/network/validator/ports/peer-progress.ts';
import { PeerTransport } from '../../../core/network/validator/ports/peer-transport.ts';
import { publicKeyName } from '../../../core/network/validator/ports/transport-certificate.ts';
import { ServiceConnection } from '../../../core/platform/http/connection/service-connection.ts';
import type { RequestSigner } from '../../../core/platform/http/request-signature.ts';
import { poll } from '../../../core/platform/system/polling.ts';
import { systemClock } from '../../../core/platform/system/system-clock.ts';
import { systemRandom } from '../../../core/platform/system/system-random.ts';

/** Collects the routes of all servers that this process starts from now on, such as `GET /v1/info`. */
export function watchRoutes(): ReadonlySet<string> {
  const routes = new Set<string>();
  subscribe('fastify.initialization', (message) => {
    (message as { fastify: FastifyInstance }).fastify.addHook('onRoute', ({ method, url }) => void routes.add(`${method} ${url}`));
  });
  return routes;
}

interface Sent {
  readonly value?: unknown;
  readonly signer?: RequestSigner | undefined;
  readonly headers?: Readonly<Record<string, string>>;
}

/** Sends one request to the members' port. `code` is that of a refusal. */
export async function askNode({ url, authority }: NodeCard, method: string, path: string, { value, signer, headers }: Sent = {}) {
  const ports = { clock: systemClock, random: systemRandom };
  const isJsonRpc = path.startsWith('/chain');
  const connection = new ServiceConnection({ url, authority: authority.authority, serviceName: say`node`, isJsonRpc, ...ports });
  const json =
    value === undefined ? {} : { body: utf8(JSON.stringify(value)), headers: { ...headers, 'content-type': 'application/json' } };
  const response = await connection.exchange({ method, path, signer, ...json });
  const text = new TextDecoder().decode(response.body);
  return { status: response.status, code: /"code":"(\w+)"/.exec(text)?.[1], text };
}

export function callChain(card: NodeCard, method: string, params: unknown[] = [], token?: string) {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  return askNode(card, 'POST', '/chain', { value: { jsonrpc: '2.0', id: 1, method, params }, headers });
}

/** Asks a node's first validator for all blocks, as an observer that shows `shownCard`. Returns the kinds of its messages. */
export async function observe(card: NodeCard, genesisHash: Hex, shownCard?: NodeCard): Promise<Message['kind'][]> {
  const { privateKey } = generateKeyPairSync('ed25519');
  const received: Message[] = [];
  const transport = await PeerTransport.start({
    name: publicKeyName(privateKey),
    privateKey,
    genesisHash,
    host: '127.0.0.1',
    port: 0,
    random: () => 1,
    gate: { card: shownCard && JSON.stringify(shownCard), mayRead: () => false },
    onEnvelope: (_, { messages }) => received.push(...messages),
  });
  const { key, transportKey, port } = card.validators[0] as NodeCard['validators'][number];
  transport.setPeers([{ name: key as Hex, transportKey: transportKey as Hex, host: '127.0.0.1', port }], false);
  const ask = async () => {
    transport.send(key as Hex, pollFor(1, 0));
    // The validator sends one probe by itself, so three messages include an answer.
    return received.filter((message) => heightShownBy(message) !== undefined).length >= 3 || undefined;
  };
  await poll(ask, { everyMs: 300, forMs: 60_000 }).finally(() => transport.close());
  return [...new Set(received.map(({ kind }) => kind))];
}
