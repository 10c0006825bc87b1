/**
 * `vouchsafe run` is a member's long-running background process. It locks the member's home, the folder with its keys and data, so other
 * commands cannot open that folder. They send their requests to the process over a local socket instead. This file listens on that socket
 * and connects to it. On Windows, the socket is a named pipe.
 */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { chmod, mkdtempDisposable, realpath, rm, symlink } from 'node:fs/promises';
import { createConnection, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { AppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';

const socketName = 'run.sock';
/** The longest socket path on macOS. Linux allows 107 bytes. */
const pathBytesMax = 103;
const connectionsMax = 256;
const isWindows = process.platform === 'win32';

/**
 * Listens until the returned `close` is called, which also ends all connections.
 * The caller must hold the home's lock, so an existing socket is the leftover of a crash. @throws AppError `RUN_SOCKET_FAILED`
 */
export async function listenInHome(home: string, onSocket: (socket: Socket) => void): Promise<{ address: string; close(): Promise<void> }> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(closeOnError(socket).once('close', () => sockets.delete(socket)));
    onSocket(socket);
  });
  server.maxConnections = connectionsMax;
  const file = resolve(home, socketName);
  const close = async () => {
    server.close();
    for (const socket of sockets) socket.destroy();
    await rm(file, { force: true });
  };
  try {
    await rm(file, { force: true });
    await withSocketAddress(home, (address) => once(server.listen(address), 'listening'));
    if (!isWindows) await chmod(file, 0o600);
    return { address: isWindows ? await pipeOf(home) : file, close };
  } catch (cause) {
    server.close();
    throw socketFailed(home, cause);
  }
}

export function hasSocket(home: string): boolean {
  return existsSync(join(home, socketName));
}

/** Returns null if nothing listens in this home. @throws AppError `RUN_SOCKET_FAILED` */
export async function connectToHome(home: string): Promise<Socket | null> {
  if (!(isWindows ? existsSync(home) : hasSocket(home))) return null;
  try {
    return await withSocketAddress(home, async (address) => {
      const socket = closeOnError(createConnection(address));
      await once(socket, 'connect');
      return socket;
    });
  } catch (cause) {
    // A leftover socket refuses the connection. If access is denied, the caller finds out why when it opens the home itself.
    const isUnused = ['ENOENT', 'ECONNREFUSED', 'ENOTSOCK', 'EACCES', 'EROFS'].includes((cause as NodeJS.ErrnoException).code ?? '');
    if (isUnused) return null;
    throw socketFailed(home, cause);
  }
}

/** Turns a socket error into the end of the connection. Without a listener, the error would crash the process. */
function closeOnError(socket: Socket): Socket {
  return socket.on('error', () => socket.destroy());
}

/** Calls `use` with the socket's address. A path that is too long is reached through a short link, which exists only during the call. */
async function withSocketAddress<Result>(home: string, use: (address: string) => Promise<Result>): Promise<Result> {
  if (isWindows) return use(await pipeOf(home));
  const fits = (path: string) => Buffer.byteLength(path) <= pathBytesMax;
  if (fits(resolve(home, socketName))) return use(resolve(home, socketName));
  const parent = fits(join(tmpdir(), 'vouchsafe-XXXXXX', 'home', socketName)) ? tmpdir() : '/tmp';
  await using folder = await mkdtempDisposable(join(parent, 'vouchsafe-'));
  await symlink(resolve(home), join(folder.path, 'home'));
  return await use(join(folder.path, 'home', socketName));
}

async function pipeOf(home: string): Promise<string> {
  const path = (await realpath(home)).toLowerCase();
  return `\\\\.\\pipe\\vouchsafe-${createHash('sha256').update(path).digest('hex')}`;
}

function socketFailed(home: string, cause: unknown): AppError {
  const reason = (cause as NodeJS.ErrnoException).code ?? 'unknown';
  return new AppError(
    'RUN_SOCKET_FAILED',
    {
      what: say`The socket of \`vouchsafe run\` in ${home} cannot be used (${reason}).`,
      consequence: 'Nothing was changed.',
      remedy: 'Try again. If this repeats, move the Vouchsafe data folder (home) to a local disk that you may write to.',
    },
    { data: { home, reason }, cause },
  );
}
