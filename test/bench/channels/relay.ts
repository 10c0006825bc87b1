/** Counts the bytes of a client's TCP connections in both directions. They include TLS, but no packet headers. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

export type Relay = Awaited<ReturnType<typeof startRelay>>;

/** Forwards a new port to `targetPort` on this machine. It does not keep the process alive. */
export async function startRelay(targetPort: number) {
  let bytes = 0;
  const forward = (from: Socket, to: Socket) => {
    from.on('data', (chunk) => (bytes += chunk.length));
    from.on('error', () => to.destroy());
    from.setNoDelay().pipe(to);
  };
  const server = createServer((client) => {
    const target = connect(targetPort, '127.0.0.1');
    forward(client, target);
    forward(target, client);
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return { port: (server.address() as AddressInfo).port, bytes: () => bytes };
}

/** Makes this process reach a port through its relay. Programs preload this function's text, so it uses no import. */
export function connectThroughRelay(targetPort: number, relayPort: number): void {
  const { prototype } = process.getBuiltinModule('node:net').Socket;
  const original = prototype.connect;
  prototype.connect = function (this: Socket, ...values: unknown[]) {
    const options = Object(values.flat()[0]);
    if (Number(options.port) === targetPort) options.port = relayPort;
    return Reflect.apply(original, this, values);
  };
}
