/** Tests connections between validators over loopback sockets: authentication, bans, and limits for slow or hostile peers. */

import { generateKeyPairSync, type KeyObject, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect as connectPlain, createServer, type Socket } from 'node:net';
import { type ConnectionOptions, connect, createServer as createSecureServer, type TLSSocket } from 'node:tls';
import * as fc from 'fast-check';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { isAppError } from '../../../../../../core/base/app-error.ts';
import { concatBytes, type Hex } from '../../../../../../core/base/bytes.ts';
import { DecodeError } from '../../../../../../core/base/codec.ts';
import { protocol } from '../../../../../../core/base/release.ts';
import { decodeEnvelope, encodeEnvelope, envelopeBytesMax } from '../../../../../../core/consensus/envelope-encoding.ts';
import { knownVotesMax, pastBlocksMax } from '../../../../../../core/consensus/limits.ts';
import type { Message } from '../../../../../../core/consensus/rbft/message.ts';
import type { Envelope } from '../../../../../../core/consensus/runtime.ts';
import { FrameQueue, FrameReader, frameOf } from '../../../../../../core/network/validator/ports/frames.ts';
import {
  decodeGreeting,
  encodeGreeting,
  inboundRate,
  observerRate,
  partCostBytes,
} from '../../../../../../core/network/validator/ports/peer-connection.ts';
import { serverNameOf } from '../../../../../../core/network/validator/ports/peer-listener.ts';
import { type PeerStatus, PeerTransport, type TransportLimits } from '../../../../../../core/network/validator/ports/peer-transport.ts';
import { certifiedKey, publicKeyName, transportIdentity } from '../../../../../../core/network/validator/ports/transport-certificate.ts';
import { fuzz } from '../../../../../kit/runner/mutation.ts';
import { Seeded } from '../../../../../simulator/seeded.ts';

const genesisHash: Hex = `0x${'11'.repeat(32)}`;
const host = '127.0.0.1';
const ping = frameOf(new Uint8Array(0));
/** Short timeouts keep the tests fast. Each test overrides the limits that it checks. */
const quick: Partial<TransportLimits> = {
  tickMs: 200,
  silentTicksMax: 1_000,
  retryMs: 5,
  retryMaxMs: 20,
  cutOffMs: 600_000,
  observersMax: 0,
};

const transports: PeerTransport[] = [];
const sockets: Socket[] = [];
afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy();
  await Promise.all(transports.splice(0).map((transport) => transport.close()));
});

interface Node {
  readonly key: KeyObject;
  readonly name: Hex;
  transport: PeerTransport;
  readonly received: { readonly from: Hex; readonly envelope: Envelope }[];
}

/** Returns private keys, sorted by public key. Of two nodes, the one with the lower public key dials the other. */
function keys(count: number): KeyObject[] {
  const pairs = Array.from({ length: count }, () => generateKeyPairSync('ed25519').privateKey);
  return pairs.sort((left, right) => (publicKeyName(left) < publicKeyName(right) ? -1 : 1));
}

async function start(key: KeyObject, options: { limits?: Partial<TransportLimits>; genesis?: Hex; port?: number } = {}): Promise<Node> {
  const name = publicKeyName(key);
  const received: Node['received'] = [];
  const random = new Seeded(1);
  const transport = await PeerTransport.start({
    name,
    privateKey: key,
    genesisHash: options.genesis ?? genesisHash,
    host,
    port: options.port ?? 0,
    onEnvelope: (from, envelope) => received.push({ from, envelope }),
    random: () => random.below(1_000) / 1_000,
    limits: { ...quick, ...options.limits },
  });
  transports.push(transport);
  return { key, name, transport, received };
}

const addressOf = (node: Node) => ({ name: node.name, transportKey: node.name, host, port: node.transport.port });

/** Returns the address of a peer that only dials out. Nothing listens on the port in that address. */
const callerOf = (key: KeyObject) => ({ name: publicKeyName(key), transportKey: publicKeyName(key), host, port: 9 });

function introduce(...nodes: readonly Node[]): void {
  for (const node of nodes) node.transport.setPeers(nodes.map(addressOf));
}

function statusOf(node: Node, of: Hex): PeerStatus {
  const status = node.transport.peers.find(({ name }) => name === of);
  if (status === undefined) throw new Error('no such peer');
  return status;
}

const until = (condition: () => void) => vi.waitFor(condition, { timeout: 30_000, interval: 5 });

async function connected(...nodes: readonly Node[]): Promise<void> {
  await until(() => {
    for (const node of nodes) expect(node.transport.peers.map(({ state }) => state)).toEqual(nodes.slice(1).map(() => 'connected'));
  });
}

const poll = (finalHeight: number): Envelope => ({ epoch: 0, messages: [{ kind: 'poll', finalHeight, view: 0, isEntered: true }] });

/** Connects a raw TLS client to the node. The client presents a certificate for `key`, or no certificate if `key` is null. */
function call(node: Node, key: KeyObject | null, options: ConnectionOptions = {}): TLSSocket {
  const identity = key === null ? {} : transportIdentity(key);
  const target = { host, port: node.transport.port, servername: serverNameOf(node.name) };
  const socket = connect({ ...target, ...identity, sigalgs: 'ed25519', rejectUnauthorized: false, ...options });
  socket.on('error', () => socket.destroy());
  sockets.push(socket);
  return socket;
}

/** Resolves when the socket closes, with or without an error. */
async function closed(socket: Socket): Promise<void> {
  if (!socket.closed) await new Promise((resolve) => socket.once('close', resolve));
}

/** Connects as a member, sends a valid greeting and returns the socket. */
async function connectAsMember(node: Node, key: KeyObject): Promise<TLSSocket> {
  const socket = call(node, key);
  await once(socket, 'secureConnect');
  socket.write(frameOf(encodeGreeting(genesisHash)));
  await until(() => expect(statusOf(node, publicKeyName(key)).state).toBe('connected'));
  return socket;
}

/** Starts a node that expects one member to dial it. Returns the node, and the key and name of that member. */
async function nodeWithCaller(limits: Partial<TransportLimits> = {}): Promise<{ node: Node; caller: KeyObject; name: Hex }> {
  const [caller, own] = keys(2) as [KeyObject, KeyObject];
  const node = await start(own, { limits });
  node.transport.setPeers([callerOf(caller)]);
  return { node, caller, name: publicKeyName(caller) };
}

describe('the certificate', () => {
  it('is valid X.509 and self-signed', () => {
    const [key] = keys(1) as [KeyObject];
    const certificate = new X509Certificate(transportIdentity(key).cert);
    expect(certificate.verify(certificate.publicKey)).toBe(true);
    expect(certificate.checkIssued(certificate)).toBe(true);
    expect(certificate.checkPrivateKey(key)).toBe(true);
    expect(certifiedKey(certificate)).toBe(publicKeyName(key));
    expect(certifiedKey(undefined)).toBeNull();
    expect(() => transportIdentity(generateKeyPairSync('x25519').privateKey)).toThrow('Ed25519');
  });
});

describe('peers', () => {
  it('send both ways over one connection and count the traffic', async () => {
    const [first, second] = (await Promise.all(keys(2).map((key) => start(key)))) as [Node, Node];
    introduce(first, second);
    await connected(first, second);
    for (let height = 0; height < 100; height++) {
      first.transport.send(second.name, poll(height));
      second.transport.send(first.name, poll(1_000 + height));
    }
    await until(() => expect([first.received.length, second.received.length]).toEqual([100, 100]));
    expect(second.received).toEqual(Array.from({ length: 100 }, (_, height) => ({ from: first.name, envelope: poll(height) })));
    for (const [node, other] of [[first, second] as const, [second, first] as const]) {
      expect(statusOf(node, other.name)).toMatchObject({ sent: 100, received: 100, dropped: 0, refused: 0, connections: 1, fault: null });
      await until(() => expect(statusOf(node, other.name).queuedBytes).toBe(0));
    }
    first.transport.send(`0x${'99'.repeat(32)}`, poll(1)); // an unknown peer
  });

  it('can exchange the largest envelopes, which are split into frames', async () => {
    const [first, second] = (await Promise.all(keys(2).map((key) => start(key)))) as [Node, Node];
    introduce(first, second);
    await connected(first, second);
    const messages: Message[] = [{ kind: 'transactions', transactions: Array.from({ length: 60 }, () => new Uint8Array(131_072).fill(7)) }];
    first.transport.send(second.name, { epoch: 5, messages });
    const transactions = () =>
      second.received.flatMap(({ envelope }) =>
        envelope.messages.flatMap((message) => (message.kind === 'transactions' ? message.transactions : [])),
      );
    await until(() => expect(transactions()).toHaveLength(60));
    expect(second.received.length).toBeGreaterThan(1);
    expect(transactions().every((bytes) => bytes.length === 131_072 && bytes.every((byte) => byte === 7))).toBe(true);
  });

  it('form a full mesh of twelve, with one connection per pair', async () => {
    const nodes = await Promise.all(keys(12).map((key) => start(key)));
    introduce(...nodes);
    await connected(...nodes);
    for (const [index, node] of nodes.entries())
      for (const other of nodes) if (other !== node) node.transport.send(other.name, poll(index));
    await until(() => expect(nodes.map(({ received }) => received.length)).toEqual(nodes.map(() => 11)));
    for (const node of nodes) {
      expect(new Set(node.received.map(({ from }) => from)).size).toBe(11);
      for (const { from, envelope } of node.received) expect(envelope).toEqual(poll(nodes.findIndex(({ name }) => name === from)));
      expect(node.transport.peers.map(({ connections }) => connections)).toEqual(Array.from({ length: 11 }, () => 1));
      expect(node.transport.strangers.refused).toBe(0);
    }
  });

  it('reconnect after either side restarts', async () => {
    const pair = keys(2) as [KeyObject, KeyObject];
    for (const restarted of [0, 1] as const) {
      const nodes = (await Promise.all(pair.map((key) => start(key)))) as [Node, Node];
      const [first, second] = nodes;
      introduce(first, second);
      await connected(first, second);
      const gone = nodes[restarted];
      const left = nodes[1 - restarted] as Node;
      const { port } = gone.transport;
      await gone.transport.close();
      await until(() => expect(statusOf(left, gone.name).state).not.toBe('connected'));
      left.transport.send(gone.name, poll(1));
      expect(statusOf(left, gone.name).dropped).toBe(1);
      expect(statusOf(left, gone.name).fault?.text.consequence).toMatch('keeps working with the other validators');
      const back = await start(gone.key, { port });
      back.transport.setPeers([addressOf(left), addressOf(back)]);
      await connected(left, back);
      left.transport.send(back.name, poll(2));
      await until(() => expect(back.received).toEqual([{ from: left.name, envelope: poll(2) }]));
      expect(statusOf(left, gone.name)).toMatchObject({ connections: 2, fault: null });
    }
  });

  it('connect and disconnect as the membership changes', async () => {
    const [first, second, third] = (await Promise.all(keys(3).map((key) => start(key)))) as [Node, Node, Node];
    introduce(first, second);
    await connected(first, second);
    for (const node of [first, third]) node.transport.setPeers([first, third].map(addressOf));
    await connected(first, third);
    await until(() => expect(second.transport.peers.map(({ state }) => state)).not.toEqual(['connected']));
    second.transport.send(first.name, poll(1));
    expect(first.received).toEqual([]);
    // The node `third` now expects a new key from the node `first`, so it refuses the old key.
    const [other] = keys(1) as [KeyObject];
    third.transport.setPeers([{ ...addressOf(first), transportKey: publicKeyName(other) }]);
    await until(() => expect(third.transport.strangers.fault?.code).toBe('PEER_WRONG_KEY'));
    expect(third.transport.peers.map(({ state }) => state)).toEqual(['waiting']);
  });

  it('report a port that is already in use', async () => {
    const [key] = keys(1) as [KeyObject];
    const { transport } = await start(key);
    const taken = start(key, { port: transport.port });
    await expect(taken).rejects.toMatchObject({ code: 'TRANSPORT_PORT_TAKEN' });
    await expect(taken).rejects.toSatisfy((error) => isAppError(error));
  });

  it('connect to a peer that has moved, before its address changes', async () => {
    const [first, second] = keys(2) as [KeyObject, KeyObject];
    const dialler = await start(first);
    const moved = await start(second, { limits: { orphanMs: 0, tickMs: 20 } });
    dialler.transport.setPeers([callerOf(second)]);
    moved.transport.setPeers([addressOf(dialler)]);
    await connected(dialler, moved);
  });
});

describe('validators on one port', () => {
  async function company() {
    const [outside, own, ...others] = keys(4) as [KeyObject, KeyObject, ...KeyObject[]];
    const first = await start(own);
    const [second, third] = (await Promise.all(others.map((key) => start(key, { port: first.transport.port })))) as [Node, Node];
    return { peer: await start(outside), first, second, third };
  }

  it('each get their own messages', async () => {
    const { peer, first, second, third } = await company();
    const nodes = [first, second, third];
    introduce(peer, ...nodes);
    await connected(peer, ...nodes);
    for (const [height, { name }] of nodes.entries()) peer.transport.send(name, poll(height));
    for (const [height, { received }] of nodes.entries())
      await until(() => expect(received).toEqual([{ from: peer.name, envelope: poll(height) }]));
  });

  it('stay connected while one of them restarts', async () => {
    const { peer, first, second, third } = await company();
    introduce(peer, first, second, third);
    await connected(peer, first, second, third);
    await first.transport.close();
    await until(() => expect(statusOf(peer, first.name).fault?.code).toBe('PEER_WRONG_KEY'));
    const restarted = await start(first.key, { port: second.transport.port });
    introduce(peer, restarted, second, third);
    await connected(peer, restarted, second, third);
    expect(statusOf(peer, second.name).connections).toBe(1);
  });

  it('reach each other without their public address', async () => {
    const { first, second } = await company();
    for (const { transport } of [first, second]) transport.setPeers([callerOf(first.key), callerOf(second.key)]);
    await connected(first, second);
  });

  it('refuse a caller that names none of them, and never show it the key of a stopped one', async () => {
    const { peer, first, second } = await company();
    await first.transport.close();
    second.transport.setPeers([callerOf(peer.key)]);
    const socket = call(second, peer.key, { servername: '' });
    await once(socket, 'secureConnect');
    expect(certifiedKey(socket.getPeerX509Certificate())).toBe(second.name);
    await closed(socket.resume());
    expect(second.transport.strangers.fault?.code).toBe('PEER_WRONG_KEY');
  });
});

describe('unauthenticated clients', () => {
  it('are refused if they have an unexpected key, whether they dial or are dialled', async () => {
    const [first, second, impostor] = keys(3) as [KeyObject, KeyObject, KeyObject];
    const caller = await start(first);
    const wrong = await start(impostor);
    caller.transport.setPeers([{ ...addressOf(wrong), name: publicKeyName(second), transportKey: publicKeyName(second) }]);
    wrong.transport.setPeers([callerOf(second)]);
    await until(() => expect(statusOf(caller, publicKeyName(second)).fault?.code).toBe('PEER_WRONG_KEY'));
    await until(() => expect(wrong.transport.strangers.refused).toBeGreaterThan(0));
    caller.transport.send(publicKeyName(second), poll(1));
    expect(wrong.received).toEqual([]);
    expect(statusOf(caller, publicKeyName(second))).toMatchObject({ sent: 0, connections: 0 });
  });

  it('must use TLS 1.3 and present a certificate for a known Ed25519 key', async () => {
    const { node, caller } = await nodeWithCaller();
    const attempts: [() => Socket, string][] = [
      [() => call(node, null), 'PEER_NO_CERTIFICATE'],
      [() => call(node, keys(1)[0]!), 'PEER_WRONG_KEY'],
      [() => call(node, caller, { minVersion: 'TLSv1.2', maxVersion: 'TLSv1.2' }), 'PEER_HANDSHAKE_FAILED'],
      [() => call(node, caller, { sigalgs: 'ecdsa_secp256r1_sha256' }), 'PEER_HANDSHAKE_FAILED'],
      [() => plain(node, 'GET / HTTP/1.1\r\n\r\n'), 'PEER_HANDSHAKE_FAILED'],
    ];
    for (const [index, [attempt, code]] of attempts.entries()) {
      const socket = attempt();
      socket.on('secureConnect', () =>
        socket.write(concatBytes(frameOf(encodeGreeting(genesisHash)), frameOf(encodeEnvelope(poll(1))[0]!))),
      );
      socket.resume();
      await closed(socket);
      await until(() => expect(node.transport.strangers).toMatchObject({ refused: index + 1, fault: { code } }));
    }
    expect(node.received).toEqual([]);
    expect(node.transport.peers.map(({ state, connections }) => [state, connections])).toEqual([['waiting', 0]]);
    await connectAsMember(node, caller);
  });

  it('are dropped oldest first if too many are idle, and do not stop a member from connecting', async () => {
    const { node, caller } = await nodeWithCaller({ strangersMax: 3 });
    const idle: Socket[] = [];
    for (let index = 0; index < 10; index++) {
      const socket = plain(node, '');
      idle.push(socket);
      await once(socket, 'connect');
    }
    await until(() => expect(idle.map(({ destroyed }) => destroyed)).toEqual(idle.map((_, index) => index < 7)));
    await until(() => expect(node.transport.strangers.refused).toBe(7));
    await connectAsMember(node, caller);
  });

  it('if the peer with the higher key dials, the node closes that connection and dials back', async () => {
    const [own, other] = keys(2) as [KeyObject, KeyObject];
    // The node dials once and then waits an hour.
    const node = await start(own, { limits: { retryMs: 3_600_000, retryMaxMs: 3_600_000 } });
    const { port } = await start(other).then(async ({ transport }) => {
      const { port: free } = transport;
      await transport.close();
      return { port: free };
    });
    node.transport.setPeers([{ ...callerOf(other), port }]);
    await until(() => expect(statusOf(node, publicKeyName(other)).state).toBe('waiting'));
    const socket = call(node, other);
    socket.resume();
    await closed(socket);
    expect(statusOf(node, publicKeyName(other)).connections).toBe(0);
    const back = await start(other, { port });
    back.transport.setPeers([addressOf(node)]);
    back.transport.announce();
    await connected(node, back);
    expect(node.transport.strangers.refused).toBe(0);
  });

  it('a banned peer cannot reconnect by finishing a handshake that began before the ban', async () => {
    const { node, caller, name } = await nodeWithCaller({ handshakeMs: 60_000 });
    // The peer accepts the node's connection but delays the handshake.
    const asked: Socket[] = [];
    const plainServer = createServer((kept) => asked.push(kept.on('error', () => kept.destroy())));
    plainServer.listen(0, host);
    await once(plainServer, 'listening');
    const { port } = plainServer.address() as AddressInfo;
    node.transport.setPeers([{ ...callerOf(caller), port }]);
    node.transport.announce();
    await until(() => expect(asked).toHaveLength(1));
    const socket = await connectAsMember(node, caller);
    socket.resume();
    socket.write(frameOf(new Uint8Array([255])));
    await closed(socket);
    expect(statusOf(node, name).state).toBe('cut-off');
    // Now the peer completes the handshake.
    const responding = createSecureServer({
      ...transportIdentity(caller),
      sigalgs: 'ed25519',
      requestCert: true,
      rejectUnauthorized: false,
    });
    const isAnswered = once(responding, 'secureConnection');
    for (const kept of asked) responding.emit('connection', kept);
    await Promise.race([isAnswered, ...asked.map(closed)]);
    plainServer.close();
    expect(statusOf(node, name)).toMatchObject({ state: 'cut-off', connections: 1 });
  });
});

describe('observers', () => {
  const observe = (node: Node, ...members: readonly Node[]) => node.transport.setPeers(members.map(addressOf), false);
  const states = (node: Node) => node.transport.observers.map(({ state }) => state);

  it('dial every member regardless of key order, and are identified by their key', async () => {
    const pairs = keys(3);
    for (const which of [0, 1, 2]) {
      const nodes = await Promise.all(pairs.map((key) => start(key, { limits: { observersMax: 2 } })));
      const observer = nodes[which] as Node;
      const members = nodes.filter((node) => node !== observer) as [Node, Node];
      introduce(...members);
      observe(observer, ...members);
      await connected(...members);
      await until(() => expect(members.map(states)).toEqual([['connected'], ['connected']]));
      expect(members.map(({ transport }) => transport.peers.length)).toEqual([1, 1]);
      observer.transport.send(members[0].name, poll(4));
      await until(() => expect(members[0].received).toEqual([{ from: observer.name, envelope: poll(4) }]));
      members[0].transport.send(observer.name, poll(5));
      await until(() => expect(observer.received).toEqual([{ from: members[0].name, envelope: poll(5) }]));
    }
  });

  it('connect as normal peers once they become members, and become observers again when they are removed', async () => {
    const pairs = keys(3);
    for (const which of [0, 1, 2]) {
      const nodes = await Promise.all(pairs.map((key) => start(key, { limits: { observersMax: 2, orphanMs: 100 } })));
      const joining = nodes[which] as Node;
      const members = nodes.filter((node) => node !== joining) as [Node, Node];
      introduce(...members);
      observe(joining, ...members);
      await until(() => expect(members.map(states)).toEqual([['connected'], ['connected']]));
      // The observer becomes a member, but does not know this yet. Messages from the other members must still reach it.
      for (const node of members) node.transport.setPeers(nodes.map(addressOf));
      for (const node of members) {
        await until(() => {
          node.transport.send(joining.name, poll(1));
          expect(joining.received.some(({ from }) => from === node.name)).toBe(true);
        });
        expect(node.transport.observers).toEqual([]);
      }
      joining.transport.setPeers(nodes.map(addressOf));
      for (const node of nodes)
        await until(() => expect(node.transport.peers.map(({ state }) => state)).toEqual(['connected', 'connected']));
      // The new member is removed again, but does not know about the removal yet.
      introduce(...members);
      await until(() => expect(members.map(states)).toEqual([['connected'], ['connected']]));
    }
  });

  it('are dropped oldest first when there are too many, and do not stop a member from connecting', async () => {
    const [caller, own] = keys(2) as [KeyObject, KeyObject];
    const node = await start(own, { limits: { observersMax: 2 } });
    node.transport.setPeers([callerOf(caller)]);
    const others = keys(5).filter((key) => publicKeyName(key) !== publicKeyName(own));
    const observerSockets: TLSSocket[] = [];
    for (const key of others) {
      const socket = call(node, key);
      observerSockets.push(socket);
      await once(socket, 'secureConnect');
      socket.write(frameOf(encodeGreeting(genesisHash)));
      socket.resume();
      await until(() => expect(node.transport.observers.at(-1)).toMatchObject({ name: publicKeyName(key), state: 'connected' }));
    }
    expect(node.transport.observers.map(({ name }) => name)).toEqual(others.slice(-2).map(publicKeyName));
    await Promise.all(observerSockets.slice(0, -2).map(closed));
    await connectAsMember(node, caller);
    expect(states(node)).toEqual(['connected', 'connected']);
  });

  it('have a lower traffic limit than members, and are banned if they exceed that limit', async () => {
    const [own, other] = keys(2) as [KeyObject, KeyObject];
    const node = await start(own, { limits: { observersMax: 2 } });
    const socket = call(node, other);
    await once(socket, 'secureConnect');
    const bytes = frameOf(encodeEnvelope({ epoch: 0, messages: [{ kind: 'transactions', transactions: [new Uint8Array(131_072)] }] })[0]!);
    socket.write(frameOf(encodeGreeting(genesisHash)));
    socket.resume();
    for (let sent = 0; sent <= 2 * observerRate.burst; sent += bytes.length) socket.write(bytes);
    await closed(socket);
    await until(() => expect(node.transport.observers).toMatchObject([{ state: 'cut-off', fault: { code: 'PEER_FLOOD' } }]));
    expect(node.received.length * bytes.length).toBeLessThan(2 * observerRate.burst);
    const again = call(node, other);
    again.resume();
    await closed(again);
    expect(states(node)).toEqual(['cut-off']);
  });

  it('are refused if they use the identity of the node or of a member', async () => {
    const [own, first, second] = keys(3) as [KeyObject, KeyObject, KeyObject];
    const node = await start(own, { limits: { observersMax: 2 } });
    node.transport.setPeers([{ ...callerOf(first), transportKey: publicKeyName(second) }]);
    for (const key of [own, first]) {
      const socket = call(node, key);
      socket.resume();
      await closed(socket);
    }
    await until(() => expect(node.transport.strangers.refused).toBe(2));
    expect(node.transport.observers).toEqual([]);
  });
});

function plain(node: Node, text: string): Socket {
  const socket = connectPlain(node.transport.port, host);
  socket.on('error', () => socket.destroy());
  socket.on('close', () => socket.destroy());
  socket.resume();
  if (text !== '') socket.write(text);
  sockets.push(socket);
  return socket;
}

describe('the greeting', () => {
  it.each([
    ['of another network', frameOf(encodeGreeting(`0x${'22'.repeat(32)}`)), 'PEER_OTHER_NETWORK'],
    ['of another version', frameOf(encodeGreeting(genesisHash, protocol + 1)), 'PEER_OTHER_VERSION'],
    ['that is an envelope', frameOf(encodeEnvelope(poll(1))[0]!), 'PEER_GARBAGE'],
    ['that is too long', frameOf(new Uint8Array(100)), 'PEER_GARBAGE'],
    ['that is empty', ping, 'PEER_GARBAGE'],
  ])('a greeting %s closes the connection', async (_name, greeting, code) => {
    const { node, caller, name } = await nodeWithCaller();
    const socket = call(node, caller);
    socket.on('secureConnect', () => socket.write(concatBytes(greeting, frameOf(encodeEnvelope(poll(2))[0]!))));
    socket.resume();
    await closed(socket);
    await until(() => expect(statusOf(node, name).fault?.code).toBe(code));
    expect(statusOf(node, name)).toMatchObject({ received: 0, sent: 0, connections: 0 });
    expect(node.received).toEqual([]);
  });

  it('tells both sides if they belong to different networks, and no message is delivered', async () => {
    const [first, second] = keys(2) as [KeyObject, KeyObject];
    const nodes = [await start(first), await start(second, { genesis: `0x${'22'.repeat(32)}` })] as const;
    introduce(...nodes);
    await until(() => {
      expect(statusOf(nodes[0], nodes[1].name).fault?.code).toBe('PEER_OTHER_NETWORK');
      expect(statusOf(nodes[1], nodes[0].name).fault?.code).toBe('PEER_OTHER_NETWORK');
    });
    nodes[0].transport.send(nodes[1].name, poll(1));
    expect(nodes.map(({ received }) => received)).toEqual([[], []]);
  });

  it('is either decoded or refused with a DecodeError, for any input', () => {
    const { taken, refused } = fuzz({
      seed: 3,
      count: 100_000,
      samples: [encodeGreeting(genesisHash), encodeGreeting(`0x${'ff'.repeat(32)}`, 7)],
      decode: decodeGreeting,
      encode: (greeting) => encodeGreeting(greeting.genesisHash, greeting.version),
    });
    expect(taken + refused).toBe(100_000);
    expect(Math.min(taken, refused)).toBeGreaterThan(1_000);
  });
});

describe('a peer', () => {
  it.each([
    ['a frame that is too long', Uint8Array.of(...lengthOf(envelopeBytesMax + 1))],
    ['the largest possible length prefix', Uint8Array.of(0xff, 0xff, 0xff, 0xff)],
    ['a frame that is not an envelope', frameOf(Uint8Array.of(1, 2, 3))],
    ['an envelope without messages', frameOf(new Uint8Array(10))],
  ])('is banned temporarily if it sends %s', async (_name, garbage) => {
    const { node, caller, name } = await nodeWithCaller({ cutOffMs: 300 });
    const socket = await connectAsMember(node, caller);
    socket.write(concatBytes(frameOf(encodeEnvelope(poll(1))[0]!), garbage, frameOf(encodeEnvelope(poll(2))[0]!)));
    socket.resume();
    await closed(socket);
    expect(statusOf(node, name)).toMatchObject({ received: 1, refused: 1, fault: { code: 'PEER_GARBAGE' } });
    expect(node.received).toEqual([{ from: name, envelope: poll(1) }]);
    await until(() => expect(statusOf(node, name).state).toBe('waiting'));
    await connectAsMember(node, caller);
  });

  it('is refused while it is banned', async () => {
    const { node, caller, name } = await nodeWithCaller();
    const socket = await connectAsMember(node, caller);
    socket.resume().write(frameOf(Uint8Array.of(1)));
    await closed(socket);
    const again = call(node, caller).resume();
    await closed(again);
    expect(statusOf(node, name)).toMatchObject({ state: 'cut-off', connections: 1 });
  });

  it('may reconnect after stopping in the middle of a frame, and the partial frame is dropped', async () => {
    const { node, caller, name } = await nodeWithCaller();
    for (const kept of [1, 4, 5, 20]) {
      const socket = await connectAsMember(node, caller);
      socket.end(frameOf(encodeEnvelope(poll(1))[0]!).subarray(0, kept));
      socket.resume();
      await closed(socket);
      await until(() => expect(statusOf(node, name)).toMatchObject({ state: 'waiting', fault: { code: 'PEER_LOST' } }));
    }
    expect(node.received).toEqual([]);
    expect(statusOf(node, name)).toMatchObject({ received: 0, connections: 4 });
  });

  it('is banned if it exceeds the rate limit', async () => {
    const { node, caller, name } = await nodeWithCaller();
    const socket = await connectAsMember(node, caller);
    const pings = concatBytes(...Array.from({ length: 1_000 }, () => ping));
    const enough = 4 * (inboundRate.burst / partCostBytes / 1_000);
    socket.resume();
    const closing = closed(socket);
    for (let burst = 0; burst < enough && !socket.destroyed; burst++)
      if (!socket.write(pings)) await Promise.race([new Promise((resolve) => socket.once('drain', resolve)), closing]);
    await closing;
    expect(statusOf(node, name)).toMatchObject({ state: 'cut-off', fault: { code: 'PEER_FLOOD' } });
  });

  it('is banned if its messages carry too many signatures in total, even if the messages are few', async () => {
    const { node, caller, name } = await nodeWithCaller();
    const socket = await connectAsMember(node, caller);
    const place = { phase: 'commit', height: 1, view: 0, blockHash: `0x${'11'.repeat(32)}` } as const;
    const votes = Array.from({ length: knownVotesMax }, () => ({ ...place, member: 0, signature: new Uint8Array(64) }));
    const proofs = { finalCertificate: null, lockCertificate: null, viewChange: null, proposals: [] };
    const frame = frameOf(encodeEnvelope({ epoch: 0, messages: [{ kind: 'votes-known', nonce: 0, view: 0, votes, ...proofs }] })[0]!);
    const enough = Math.ceil(inboundRate.burst / partCostBytes / knownVotesMax);
    // Send far more than the limit, because the token bucket refills while the messages arrive, especially on a slow machine.
    socket.resume().write(concatBytes(...Array.from({ length: 4 * enough }, () => frame)));
    await closed(socket);
    expect(statusOf(node, name)).toMatchObject({ state: 'cut-off', fault: { code: 'PEER_FLOOD' } });
    expect(node.received.length).toBeLessThan(4 * enough);
  });

  it('is not banned for sending a copy of its ledger at full speed', async () => {
    const { node, caller, name } = await nodeWithCaller();
    const socket = await connectAsMember(node, caller);
    const past = { block: new Uint8Array(600), certificate: new Uint8Array(500), receipts: new Uint8Array(50) };
    const blocks = Array.from({ length: pastBlocksMax }, () => past);
    const frame = frameOf(encodeEnvelope({ epoch: 0, messages: [{ kind: 'past', fromHeight: 1, blocks }] })[0]!);
    const responses = 2 * Math.ceil(inboundRate.burst / partCostBytes / pastBlocksMax);
    socket.resume().write(concatBytes(...Array.from({ length: responses }, () => frame)));
    await until(() => expect(node.received).toHaveLength(responses));
    expect(statusOf(node, name)).toMatchObject({ state: 'connected', refused: 0 });
  });

  it('is banned if it keeps sending forged messages', async () => {
    const { node, caller, name } = await nodeWithCaller({ lies: { burst: 5, perSecond: 0.000_1 } });
    const socket = await connectAsMember(node, caller);
    socket.resume();
    for (let lie = 0; lie < 5; lie++) node.transport.refuse(name);
    expect(statusOf(node, name)).toMatchObject({ state: 'connected', refused: 5 });
    node.transport.refuse(name);
    node.transport.refuse(`0x${'99'.repeat(32)}`); // an unknown peer
    await closed(socket);
    expect(statusOf(node, name)).toMatchObject({ state: 'cut-off', refused: 6, fault: { code: 'PEER_LIES' } });
  });

  it('is disconnected if it falls silent', async () => {
    const { node, caller, name } = await nodeWithCaller({ tickMs: 10, silentTicksMax: 3 });
    const socket = await connectAsMember(node, caller);
    socket.resume();
    await closed(socket);
    expect(statusOf(node, name).fault?.code).toBe('PEER_SILENT');
  });

  it('stays connected while it sends heartbeats, and receives heartbeats too', async () => {
    const [first, second] = keys(2) as [KeyObject, KeyObject];
    const limits = { tickMs: 20, silentTicksMax: 50 };
    const nodes = [await start(first, { limits }), await start(second, { limits })] as const;
    introduce(...nodes);
    await connected(...nodes);
    await until(() => expect(statusOf(nodes[1], nodes[0].name).receivedBytes).toBeGreaterThan(200));
    expect(statusOf(nodes[1], nodes[0].name)).toMatchObject({ connections: 1, received: 0, state: 'connected' });
  });
});

function lengthOf(length: number): number[] {
  return [length >>> 24, (length >>> 16) & 0xff, (length >>> 8) & 0xff, length & 0xff];
}

describe('a slow peer', () => {
  it('has a bounded queue that drops the oldest messages and delivers the rest in order', async () => {
    const queueMax = 8_388_608;
    const { node, caller, name } = await nodeWithCaller({ queueBytesMax: queueMax });
    const socket = await connectAsMember(node, caller);
    socket.pause();
    const big = (height: number): Envelope => ({
      epoch: height,
      messages: [{ kind: 'transactions', transactions: Array.from({ length: 8 }, () => new Uint8Array(131_072)) }],
    });
    const count = 100;
    let highest = 0;
    for (let height = 1; height <= count; height++) {
      node.transport.send(name, big(height));
      await new Promise(setImmediate);
      highest = Math.max(highest, statusOf(node, name).queuedBytes);
    }
    const { dropped, sent, queuedBytes } = statusOf(node, name);
    expect(highest).toBeLessThanOrEqual(queueMax + 2 * envelopeBytesMax);
    expect(dropped).toBeGreaterThan(count / 2);
    expect(queuedBytes).toBeGreaterThan(queueMax / 2);
    expect(sent + dropped).toBeLessThan(count);
    const epochs: number[] = [];
    const reader = new FrameReader();
    let isGreeted = false;
    socket.on('data', (chunk: Buffer) => {
      reader.push(
        chunk,
        () => envelopeBytesMax,
        (frame) => {
          if (isGreeted && frame.length > 0) epochs.push(decodeEnvelope(frame).epoch);
          isGreeted = true;
          return true;
        },
      );
    });
    socket.resume();
    await until(() => expect(epochs.at(-1)).toBe(count));
    expect(epochs).toHaveLength(count - statusOf(node, name).dropped);
    expect([...epochs].sort((left, right) => left - right)).toEqual(epochs);
    await until(() => expect(statusOf(node, name).queuedBytes).toBe(0));
  });
});

describe('frames', () => {
  it('are read back unchanged, however the stream is split into chunks', async () => {
    await fc.assert(
      fc.property(fc.array(fc.uint8Array({ maxLength: 300 }), { maxLength: 20 }), fc.nat(), (payloads, seed) => {
        const random = new Seeded(seed);
        const stream = concatBytes(...payloads.map(frameOf));
        const reader = new FrameReader();
        const frames: Uint8Array[] = [];
        for (let offset = 0; offset < stream.length;) {
          const length = 1 + random.below(40);
          reader.push(
            stream.slice(offset, offset + length),
            () => 300,
            (frame) => frames.push(frame) > 0,
          );
          offset += length;
        }
        expect(frames).toEqual(payloads);
      }),
    );
  });

  it('are refused as soon as their length prefix exceeds the limit', () => {
    const reader = new FrameReader();
    const frames: Uint8Array[] = [];
    const push = () =>
      reader.push(
        concatBytes(frameOf(new Uint8Array(5)), frameOf(new Uint8Array(6))),
        () => 5,
        (frame) => frames.push(frame) > 0,
      );
    expect(push).toThrow(DecodeError);
    expect(frames).toEqual([new Uint8Array(5)]);
  });

  it('are either read whole or refused with a DecodeError, for any input', () => {
    const random = new Seeded(5);
    let frames = 0;
    let refused = 0;
    for (let input = 0; input < 100_000; input++) {
      const reader = new FrameReader();
      const stream = Uint8Array.from({ length: 1 + random.below(40) }, () => (random.chance(0.8) ? 0 : random.below(12)));
      const whole: Uint8Array[] = [];
      try {
        reader.push(
          stream,
          () => 10,
          (frame) => whole.push(frame) > 0,
        );
      } catch (error) {
        expect(error).toBeInstanceOf(DecodeError);
        refused++;
      }
      frames += whole.length;
      const again = concatBytes(...whole.map(frameOf));
      expect(Buffer.compare(again, stream.subarray(0, again.length))).toBe(0);
    }
    expect(Math.min(frames, refused)).toBeGreaterThan(10_000);
  });

  it('wait in a queue that drops the oldest frames when it exceeds its byte limit', async () => {
    await fc.assert(
      fc.property(fc.array(fc.option(fc.nat({ max: 400 }), { freq: 2 })), (acts) => {
        const queue = new FrameQueue(1_000);
        const model: Uint8Array[] = [];
        for (const act of acts) {
          if (act === null) expect(queue.shift()).toBe(model.shift());
          else {
            const frame = new Uint8Array(act);
            model.push(frame);
            for (let dropped = queue.push(frame); dropped > 0; dropped--) model.shift();
          }
          expect(queue.bytes).toBe(model.reduce((sum, { length }) => sum + length + 128, 0));
          expect(queue.bytes).toBeLessThanOrEqual(1_000);
          expect(queue.isEmpty).toBe(model.length === 0);
        }
        expect(queue.clear()).toBe(model.length);
      }),
    );
  });
});
