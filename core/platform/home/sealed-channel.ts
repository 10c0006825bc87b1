/**
 * An encrypted channel between a command and the background process `vouchsafe run` (docs/spec/formats-files.md, "The socket of a running
 * home"). Both know the home key, which encrypts the folder with the member's data, and derive the channel's keys from it.
 * Each side adds a fresh nonce, so a recorded connection is useless later.
 * Invariant: until the other side has proved that it knows the key, this side reads only a fixed number of bytes and decodes none.
 */
import { hkdfSync, randomBytes, timingSafeEqual } from 'node:crypto';
import type { Socket } from 'node:net';
import { release } from '../../base/release.ts';
import { aeadNonceBytes, aeadTagBytes } from '../../crypto/aead.ts';
import { decodeCbor, encodeCbor } from '../system/cbor.ts';
import { nodeAead } from '../system/node-aead.ts';
import { setResponseTimeout } from '../system/timeout.ts';

const protocol = Buffer.from('vouchrun');
/** The last byte is the handshake's version. */
const greeting = Buffer.from(`${protocol}2`);
const secretBytes = 32;
const lengthBytes = 4;
/** The largest message that each side accepts. A request holds at most one document, and an answer may list all trades. */
const messageBytesMax = { server: 32 << 20, client: 1 << 30 };
const HANDSHAKE_MS = 60_000;

type Side = 'client' | 'server';
/**
 * Why a handshake has failed. The other side has disconnected or stalled (`silent`), is another release of Vouchsafe
 * (`other-version`), or cannot prove that it knows the key (`stranger`).
 */
type HandshakeFailure = 'silent' | 'other-version' | 'stranger';

export interface Channel {
  /** Does nothing once the connection has ended. Throws and sends nothing if {@link encodeCbor} refuses the message. */
  send(message: unknown): void;
  /** Passes on each message. Resolves when the connection ends, or when a message is too large or not authentic. */
  receive(onMessage: (message: unknown) => void): Promise<void>;
  close(): void;
}

/** Runs the handshake, and closes the socket if it fails. */
export async function openChannel(socket: Socket, side: Side, homeKey: Uint8Array): Promise<Channel | HandshakeFailure> {
  const read = readerOf(socket);
  const timer = setResponseTimeout(() => socket.destroy(), HANDSHAKE_MS);
  const sessionKeys = await shakeHands(socket, read, side, homeKey).finally(() => clearTimeout(timer));
  if (typeof sessionKeys === 'string') {
    socket.destroy();
    return sessionKeys;
  }
  const sending = nodeAead.key(sessionKeys.own);
  const receiving = nodeAead.key(sessionKeys.other);
  let sent = 0n;
  let received = 0n;
  return {
    send(message) {
      if (!socket.writable) return;
      const plaintext = encodeCbor(message);
      const frame = Buffer.alloc(lengthBytes + plaintext.length + aeadTagBytes);
      frame.writeUInt32BE(plaintext.length);
      sending.sealInto(frame.subarray(lengthBytes), nonceOf(sent++), frame.subarray(0, lengthBytes), plaintext);
      socket.write(frame);
    },
    async receive(onMessage) {
      try {
        for (;;) {
          const header = await read(lengthBytes);
          if (header === null || header.readUInt32BE() > messageBytesMax[side]) return;
          const sealed = await read(header.readUInt32BE() + aeadTagBytes);
          if (sealed === null) return;
          const plaintext = Buffer.alloc(header.readUInt32BE());
          if (!receiving.openInto(plaintext, nonceOf(received++), header, sealed)) return;
          onMessage(decodeCbor(plaintext));
        }
      } finally {
        socket.destroy();
      }
    },
    close: () => void socket.destroy(),
  };
}

type Read = (length: number) => Promise<Buffer | null>;

async function shakeHands(socket: Socket, read: Read, side: Side, homeKey: Uint8Array) {
  const own = Buffer.concat([greeting, randomBytes(secretBytes)]);
  socket.write(own);
  const other = await read(own.length);
  if (other === null) return 'silent';
  if (!other.subarray(0, protocol.length).equals(protocol)) return 'stranger';
  if (!other.subarray(0, greeting.length).equals(greeting)) return 'other-version';
  const salt = Buffer.concat(side === 'client' ? [own, other] : [other, own]);
  const otherSide = side === 'client' ? 'server' : 'client';
  const derive = (of: Side, use: string) => Buffer.from(hkdfSync('sha256', homeKey, salt, `vouchsafe:1:run:${of}:${use}`, secretBytes));
  // Messages may change with each release, so both sides must be of the same one.
  const releaseUse = `release:${release}`;
  socket.write(Buffer.concat([derive(side, 'proof'), derive(side, releaseUse)]));
  const proofs = await read(2 * secretBytes);
  if (proofs === null) return 'silent';
  if (!timingSafeEqual(proofs.subarray(0, secretBytes), derive(otherSide, 'proof'))) return 'stranger';
  if (!timingSafeEqual(proofs.subarray(secretBytes), derive(otherSide, releaseUse))) return 'other-version';
  return { own: derive(side, 'key'), other: derive(otherSide, 'key') };
}

function nonceOf(count: bigint): Buffer {
  const nonce = Buffer.alloc(aeadNonceBytes);
  nonce.writeBigUInt64BE(count, aeadNonceBytes - 8);
  return nonce;
}

/** Returns a function that reads exactly `length` bytes, or null if the connection ends or breaks first. */
function readerOf(socket: Socket): Read {
  const pieces: AsyncIterator<Buffer> = socket[Symbol.asyncIterator]();
  let rest: Buffer = Buffer.alloc(0);
  return async (length) => {
    const held = [rest];
    for (let bytes = rest.length; bytes < length;) {
      const next = await pieces.next().catch(() => null); // a broken connection counts as its end
      if (next === null || next.done) return null;
      held.push(next.value);
      bytes += next.value.length;
    }
    const all = held.length === 1 ? rest : Buffer.concat(held);
    rest = all.subarray(length);
    return all.subarray(0, length);
  };
}
