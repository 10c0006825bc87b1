/** Opens a TCP, TLS or WebSocket connection to an MQTT broker. With TLS, the broker's certificate is checked before any data is sent. */
import { once } from 'node:events';
import { connect, isIP, isIPv4, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { connect as connectTls, createSecureContext, type SecureContext, TLSSocket } from 'node:tls';
import { createWebSocketStream, WebSocket } from 'ws';
import { say } from '../../../../base/sentence.ts';
import { checkIdentity } from '../../../../platform/http/certificates/server-identity.ts';
import { trustSystem } from '../../../../platform/http/connection/outgoing.ts';
import { setResponseTimeout } from '../../../../platform/system/timeout.ts';
import { certificateUnconfirmed, describeServerCertificate, machineFailed, socketFailed } from '../machine-errors.ts';
import type { MachineTarget } from '../source-kind.ts';
import type { BrokerAddress } from './address.ts';
import { identityRefused, loginRefused, notABroker, protocolRefused } from './failures.ts';

export const RESPONSE_TIMEOUT_MS = 15_000;

/** `connectMs` limits the wait for the host's first answer. @throws AppError `MACHINE_*` */
export async function openSocket(address: BrokerAddress, target: MachineTarget, connectMs = RESPONSE_TIMEOUT_MS): Promise<Duplex> {
  requireSafeAccess(address, target);
  const { host, port } = address;
  const name = isIP(host) ? {} : { servername: host };
  const protocols = target.alpn ? { ALPNProtocols: [target.alpn] } : {};
  // We turn off `rejectUnauthorized`, because `requireTrusted` checks the certificate below.
  // That check also accepts a fingerprint that the user has confirmed.
  const socket = address.isEncrypted
    ? connectTls({
        host,
        port,
        ...name,
        ...protocols,
        secureContext: contextOf(target),
        rejectUnauthorized: false,
        checkServerIdentity: checkIdentity,
      })
    : connect({ host, port });
  let timer: NodeJS.Timeout | undefined;
  const restartTimeout = (ms: number) => {
    clearTimeout(timer);
    timer = setResponseTimeout(() => socket.destroy(Object.assign(new Error('timeout'), { code: 'ETIMEDOUT' })), ms);
  };
  restartTimeout(isIP(host) ? connectMs : RESPONSE_TIMEOUT_MS);
  socket.once('lookup', () => restartTimeout(connectMs)).once('connect', () => restartTimeout(RESPONSE_TIMEOUT_MS));
  try {
    await once(socket, address.isEncrypted ? 'secureConnect' : 'connect');
  } catch (error) {
    socket.destroy();
    throw socketFailed(error, host, port) ?? protocolRefused(error) ?? identityRefused(error) ?? notABroker(address);
  } finally {
    clearTimeout(timer);
  }
  if (socket instanceof TLSSocket) requireTrusted(socket, address, target);
  socket.setNoDelay();
  return address.isWebSocket ? upgrade(socket, address) : socket;
}

/** Opens a WebSocket on the checked socket. It follows no redirect, so the login reaches no other server. */
async function upgrade(socket: Socket, address: BrokerAddress): Promise<Duplex> {
  const webSocket = new WebSocket(new URL('/mqtt', address.text), 'mqtt', { createConnection: () => socket, perMessageDeflate: false });
  using _timer = setResponseTimeout(() => webSocket.terminate(), RESPONSE_TIMEOUT_MS);
  let status: number | undefined;
  webSocket.once('unexpected-response', (_, response) => {
    status = response.statusCode;
    webSocket.terminate();
  });
  try {
    await once(webSocket, 'open');
  } catch (error) {
    socket.destroy();
    throw status === 401 || status === 403 ? loginRefused() : (identityRefused(error) ?? notABroker(address));
  }
  const stream = createWebSocketStream(webSocket);
  return stream.once('end', () => stream.destroy());
}

/** Refuses settings that promise a protection which the connection would not have. */
export function requireSafeAccess({ isEncrypted, isWebSocket, host }: BrokerAddress, target: MachineTarget): void {
  if (target.password !== undefined && target.user === undefined)
    throw machineFailed('password', say`A password needs a user name.`, say`Ask the plant's administrator for the user name.`);
  if (isEncrypted) return;
  const [plain, secure] = isWebSocket ? ['ws://', 'wss://'] : ['mqtt://', 'mqtts://'];
  if (target.alpn || (target.identity ?? target.authority ?? target.fingerprint) !== undefined)
    throw machineFailed(
      'certificate',
      say`An address with ${plain} uses no certificates and no ALPN.`,
      say`Begin the address with ${secure}.`,
    );
  const isLocal = host === 'localhost' || host === '::1' || (isIPv4(host) && host.startsWith('127.'));
  if (target.password !== undefined && !isLocal && !target.unencrypted)
    throw machineFailed(
      'certificate',
      say`With ${plain}, others in the network could read the password.`,
      say`Ask the plant's administrator for the broker's ${secure} address, or allow an unencrypted connection.`,
    );
}

function contextOf({ authority, identity }: MachineTarget): SecureContext {
  if (authority === undefined) trustSystem();
  try {
    return createSecureContext({ ca: authority, cert: identity?.certificate, key: identity?.key });
  } catch {
    throw machineFailed(
      'password',
      say`The client certificate and its private key cannot be used.`,
      say`Ask the plant's administrator for a certificate and its key in the PEM format, without a passphrase.`,
    );
  }
}

function requireTrusted(socket: TLSSocket, address: BrokerAddress, { authority, fingerprint }: MachineTarget): void {
  // Once the user has confirmed a fingerprint, another certificate is accepted only if the plant's own certificate authority has issued it.
  if (socket.authorized && (fingerprint === undefined || authority !== undefined)) return;
  const certificate = socket.getPeerX509Certificate()?.raw;
  if (certificate !== undefined && describeServerCertificate(certificate).fingerprint === fingerprint) return;
  socket.destroy();
  throw certificate === undefined ? notABroker(address) : certificateUnconfirmed(certificate, fingerprint);
}
