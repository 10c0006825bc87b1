/** An MQTT 3.1.1 broker on loopback (aedes) that records what its clients send. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { createServer as createTlsServer, type TlsOptions } from 'node:tls';
import { promisify } from 'node:util';
import { Aedes } from 'aedes';

export interface BrokerOptions {
  readonly port?: number;
  /** The only user who may log in. Without it, everybody may. */
  readonly login?: { readonly user: string; readonly password: string };
  readonly tls?: TlsOptions;
  /** The only client id that the broker accepts. */
  readonly onlyClientId?: string;
  /** The broker refuses a subscription to this topic. */
  readonly forbidden?: string;
  /** The broker closes the connection at a subscription to this topic. */
  readonly fatal?: string;
}

/** The answer of a broker that lacks MQTT 5: a CONNACK with "unacceptable protocol version". */
const versionRefusal = Buffer.from([0x20, 2, 0, 1]);
const packetNames: Record<number, string> = { 1: 'connect', 3: 'publish', 4: 'puback', 8: 'subscribe', 12: 'pingreq', 14: 'disconnect' };

export async function startBroker({ port = 0, login, tls, onlyClientId, forbidden, fatal }: BrokerOptions = {}) {
  /** The type of each packet that a client has sent. */
  const packets: string[] = [];
  const logins: { clientId: string; isClean: boolean; hasWill: boolean }[] = [];
  const sockets = new Set<Socket>();
  const aedes = await Aedes.createBroker({
    preConnect(client, { clientId, clean, will, protocolVersion }, done) {
      if (protocolVersion === 5) return void client.conn.end(versionRefusal, () => done(null, false));
      logins.push({ clientId, isClean: clean === true, hasWill: will !== undefined });
      done(null, true);
    },
    authenticate({ id }, user, password, done) {
      const isKnownUser = !login || (user === login.user && String(password) === login.password);
      done(null, isKnownUser && id === (onlyClientId ?? id));
    },
    authorizeSubscribe: (_, subscription, done) =>
      done(subscription.topic === fatal ? new Error('not allowed') : null, subscription.topic === forbidden ? null : subscription),
  });
  const serve = (socket: Socket) => {
    sockets.add(socket.once('close', () => sockets.delete(socket)));
    aedes.handle(socket);
    socket.on(
      'data',
      packetTypes((type) => packets.push(type)),
    );
  };
  const server = tls ? createTlsServer(tls, serve) : createServer(serve);
  await once(server.listen(port, '127.0.0.1'), 'listening');
  const bound = (server.address() as AddressInfo).port;
  /** Cuts all connections. The sessions stay. */
  const cut = () => {
    for (const socket of sockets) socket.destroy();
  };
  return {
    port: bound,
    /** The address without a topic. */
    url: `${tls ? 'mqtts' : 'mqtt'}://127.0.0.1:${bound}`,
    packets,
    logins,
    cut,
    /** Resolves at the next subscription to an ordinary topic. Call it before the client connects. */
    subscribed: () => new Promise<void>((resolve) => aedes.on('subscribe', ([first]) => first?.topic.startsWith('$') || resolve())),
    publish: (topic: string, payload: string | Uint8Array, { qos = 1, retain = false }: { qos?: 0 | 1; retain?: boolean } = {}) =>
      promisify(aedes.publish.bind(aedes))({ cmd: 'publish', topic, payload: Buffer.from(payload), qos, retain, dup: false }),
    async close() {
      cut();
      await Promise.all([once(server.close(), 'close'), new Promise<void>((resolve) => aedes.close(resolve))]);
    },
  };
}
export type Broker = Awaited<ReturnType<typeof startBroker>>;

/** Splits a client's bytes into packets. */
export function packetTypes(onPacket: (type: string, body: Buffer) => void): (chunk: Buffer) => void {
  let rest = Buffer.alloc(0);
  return (chunk) => {
    rest = Buffer.concat([rest, chunk]);
    for (;;) {
      const last = rest.findIndex((byte, at) => at > 0 && byte < 128);
      const end = last + 1 + rest.subarray(1, last + 1).reduceRight((sum, byte) => sum * 128 + (byte & 127), 0);
      if (last < 0 || end > rest.length) return;
      const type = rest.readUInt8(0) >> 4;
      onPacket(packetNames[type] ?? String(type), rest.subarray(last + 1, end));
      rest = rest.subarray(end);
    }
  };
}
