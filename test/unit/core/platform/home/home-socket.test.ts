/** Tests the socket of a running home, and the encrypted channel over it. */
import { hkdfSync, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { release } from '../../../../../core/base/release.ts';
import { connectToHome, listenInHome } from '../../../../../core/platform/home/home-socket.ts';
import { type Channel, openChannel } from '../../../../../core/platform/home/sealed-channel.ts';

const key = randomBytes(32);
let folder: string;
let heard: unknown[];
let ends: string[];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'socket-'));
  heard = [];
  ends = [];
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

/** Starts a server that sends every message back. */
async function echo(home = folder) {
  const server = await listenInHome(home, async (socket) => {
    const channel = await openChannel(socket, 'server', key);
    if (typeof channel === 'string') return ends.push(channel);
    await channel.receive((message) => {
      heard.push(message);
      channel.send(message);
    });
    return ends.push('closed');
  });
  onTestFinished(server.close);
  return server;
}

async function connect(home = folder, clientKey = key) {
  const socket = (await connectToHome(home)) as Socket;
  const write = vi.spyOn(socket, 'write');
  const channel = (await openChannel(socket, 'client', clientKey)) as Channel;
  return { socket, channel, written: () => write.mock.calls.map(([bytes]) => bytes as Buffer) };
}

test('carries large messages both ways, encrypted, in a home with a long path', async () => {
  const home = join(folder, 'ä'.repeat(70));
  mkdirSync(home);
  const server = await echo(home);
  const { channel, written } = await connect(home);
  const message = { phrase: 'a secret phrase', wei: 10n ** 30n, text: 'x'.repeat(1 << 20) };
  const response = new Promise((resolve) => channel.receive(resolve));
  channel.send(message);
  expect(await response).toEqual(message);
  for (const secret of ['secret', key]) expect(Buffer.concat(written()).includes(secret)).toBe(false);
  await server.close();
  expect(existsSync(join(home, 'run.sock'))).toBe(false);
  expect(await connectToHome(home)).toBeNull();
});

test('replaces a leftover file', async () => {
  writeFileSync(join(folder, 'run.sock'), '');
  expect(await connectToHome(folder)).toBeNull();
  await echo();
  expect((await connect()).channel).toHaveProperty('send');
});

test('shows each side that the other has a different key', async () => {
  await echo();
  expect((await connect(folder, randomBytes(32))).channel).toBe('stranger');
  await expect.poll(() => ends).toEqual(['stranger']);
});

test.each([
  [release, 'closed'],
  ['99.0.0', 'other-version'],
])('a handshake with the right key and the release %s ends as %s', async (otherRelease, end) => {
  await echo();
  const socket = (await connectToHome(folder)) as Socket;
  const [serversHello] = await once(socket, 'data');
  const hello = Buffer.concat([Buffer.from('vouchrun2'), randomBytes(32)]);
  const salt = Buffer.concat([hello, serversHello]);
  const derive = (use: string) => Buffer.from(hkdfSync('sha256', key, salt, `vouchsafe:1:run:client:${use}`, 32));
  socket.end(Buffer.concat([hello, derive('proof'), derive(`release:${otherRelease}`)]));
  await expect.poll(() => ends).toEqual([end]);
});

test.each([
  ['vouchrun1', 'other-version'],
  ['something', 'stranger'],
])('answers the greeting %s with %s', async (greeting, failure) => {
  const server = await listenInHome(folder, (socket) => socket.resume().write(Buffer.concat([Buffer.from(greeting), randomBytes(32)])));
  onTestFinished(server.close);
  expect((await connect()).channel).toBe(failure);
});

test('accepts a message only once, in the same connection or in another', async () => {
  await echo();
  const { socket, channel, written } = await connect();
  channel.send('pay');
  const recorded = written();
  socket.write(recorded.at(-1) as Buffer);
  await channel.receive(() => undefined);
  const second = (await connectToHome(folder)) as Socket;
  second.resume().write(Buffer.concat(recorded));
  await once(second, 'close');
  expect(heard).toEqual(['pay']);
  await expect.poll(() => ends).toEqual(['closed', 'stranger']);
});

test('ends a connection that announces too large a message', async () => {
  await echo();
  const { socket, channel } = await connect();
  socket.write(Buffer.from([0x02, 0, 0, 1]));
  await channel.receive(() => undefined);
  await expect.poll(() => ends).toEqual(['closed']);
});
