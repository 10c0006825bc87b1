/** A firewall in front of one port. While it drops, connections stay open and get no answer, as if their packets were lost. */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';

export interface Firewall {
  /** Takes the place of the guarded URL. */
  readonly url: string;
  /** As `host:port`. */
  readonly place: string;
  /** Counts the connections that have arrived so far. */
  arrivals(): number;
  drop(): void;
  /** Ends the connections that have lost data, and lets new ones through. */
  allow(): void;
  close(): Promise<void>;
}

export async function firewallBefore(guardedUrl: string): Promise<Firewall> {
  const url = new URL(guardedUrl);
  const target = { host: url.hostname, port: Number(url.port) };
  const sockets = new Set<Socket>();
  let isDropping = false;
  let arrivals = 0;
  const forward = (from: Socket, to: Socket) => {
    sockets.add(from);
    from.on('data', (chunk) => isDropping || to.write(chunk));
    // `close` follows each error.
    from.on('error', () => undefined);
    from.on('close', () => {
      sockets.delete(from);
      if (!isDropping) to.end();
    });
  };
  const server = createServer((client) => {
    arrivals++;
    const service = connect(target);
    forward(client, service);
    forward(service, client);
  });
  // A service accepts only its own port in a request, but each name of the loopback.
  await once(server.listen(target.port, '::1'), 'listening');
  url.hostname = '[::1]';
  const endAll = () => {
    for (const socket of sockets) socket.destroy();
  };
  return {
    url: url.href.replace(/\/$/, ''),
    place: url.host,
    arrivals: () => arrivals,
    drop() {
      isDropping = true;
    },
    allow() {
      if (isDropping) endAll();
      isDropping = false;
    },
    async close() {
      endAll();
      await once(server.close(), 'close');
    },
  };
}
