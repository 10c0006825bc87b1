/** Clients that keep connections to a test's own server open. Each has its own address in 127.0.0.0/8, which needs Linux. */
import { connect, type Socket } from 'node:net';
import { connect as connectSecurely } from 'node:tls';

/** The bytes that a client sends before it stalls. */
type Stall = readonly (string | Uint8Array)[];

export function requestHead(method: string, url: string, headers: Readonly<Record<string, string | number>> = {}): string {
  const { host, pathname } = new URL(url);
  const lines = Object.entries({ host, ...headers }).map(([name, value]) => `${name}: ${value}\r\n`);
  return `${method} ${pathname} HTTP/1.1\r\n${lines.join('')}\r\n`;
}

/** The head of a request that announces a body. The server confirms it with "100 Continue". */
export function announceBody(method: string, url: string, bytes: number, headers: Readonly<Record<string, string>> = {}): string {
  return requestHead(method, url, { 'content-type': 'application/json', 'content-length': bytes, expect: '100-continue', ...headers });
}

export class SlowClients {
  readonly sockets = new Set<Socket>();

  /**
   * Opens `count` connections that send `stall`, and read only the first status. Returns these statuses.
   * A status is NaN if the server has closed the connection, or if `stall` is empty.
   */
  open(url: string, localAddress: string, count: number, stall: Stall): Promise<number[]> {
    return Promise.all(Array.from({ length: count }, () => this.#openOne(new URL(url), localAddress, stall)));
  }

  close(): void {
    for (const socket of this.sockets) socket.destroy();
  }

  async #openOne({ protocol, port }: URL, localAddress: string, stall: Stall): Promise<number> {
    const target = { host: '127.0.0.1', port: Number(port), localAddress };
    const socket = protocol === 'https:' ? connectSecurely({ ...target, rejectUnauthorized: false }) : connect(target);
    this.sockets.add(socket);
    socket.on('error', () => socket.destroy()).once('close', () => this.sockets.delete(socket));
    for (const part of stall) socket.write(part);
    await new Promise((resolve) => socket.once(stall.length === 0 ? 'connect' : 'readable', resolve).once('close', resolve));
    return Number(String(socket.read('HTTP/1.1 200'.length)).split(' ')[1]);
  }
}
