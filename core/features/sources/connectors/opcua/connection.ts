/**
 * Opens one session with an OPC UA server, and watches it with a heartbeat. The session never reconnects by itself: the caller connects
 * again, which checks the server's certificate again. We pass the private key and the trust list to the OPC UA library in memory, because
 * it would otherwise create a folder with an unencrypted key.
 */

import { X509Certificate } from 'node:crypto';
import {
  ActivateSessionRequest,
  type ClientSession,
  CreateSessionRequest,
  crypto_utils,
  type EndpointDescription,
  LogLevel,
  MessageSecurityMode,
  OPCUAClient,
  type OPCUAClientOptions,
  type SecurityPolicy,
  StatusCodes,
  setErrorLogger,
  setLogLevel,
  setWarningLogger,
  VariableIds,
} from 'node-opcua-client';
import type { AppError } from '../../../../base/app-error.ts';
import { assert } from '../../../../base/assert.ts';
import { withTimeout } from '../../../../platform/system/timeout.ts';
import type { KeyPair, MachineTarget } from '../source-kind.ts';
import { type ServerAddress, serverAddressOf } from './address.ts';
import { connectingFailed, connectionLost, type Stage } from './failures.ts';
import { readValues } from './requests.ts';
import { chooseEndpoint, leafOf, loginOf, trustedCertificate } from './security.ts';

const RESPONSE_TIMEOUT_MS = 15_000;
const HEARTBEAT_MS = 5000;
const CLOSE_MS = 2000;
const MESSAGE_BYTES_MAX = 16 * 2 ** 20;

// Silence the library's log. Its messages can quote requests, and a request can contain the password.
setLogLevel(LogLevel.Emergency);
for (const setLogger of [setWarningLogger, setErrorLogger]) setLogger(() => undefined);

export interface Connection {
  readonly session: ClientSession;
  readonly isEncrypted: boolean;
  /** Calls the listener once if the connection breaks or the server stalls, also if that has happened already. `close` does not call it. */
  onLost(listener: (error: AppError) => void): void;
  /** Safe to repeat. Never rejects, and does not wait long for a stalled server. */
  close(): Promise<void>;
}

/** Connects only to the target's address, and ignores the addresses that the server names. @throws AppError of machine-errors.ts */
export async function connect(target: MachineTarget): Promise<Connection> {
  const { own } = target;
  assert(own !== undefined, "an OPC UA connection needs this home's certificate");
  const address = serverAddressOf(target.address);
  const login = loginOf(target);
  const endpoint = chooseEndpoint(await endpointsOf(address, own), target, login.type);
  const serverCertificate = trustedCertificate(endpoint, target, login.type);
  const isEncrypted = endpoint.securityMode === MessageSecurityMode.SignAndEncrypt;
  const client = createClient(own, {
    securityMode: endpoint.securityMode,
    securityPolicy: endpoint.securityPolicyUri as SecurityPolicy,
    ...(serverCertificate && { serverCertificate }),
    clientCertificateManager: trustOnly(serverCertificate),
    // Without an encrypted channel, the password must itself be encrypted for the trusted certificate.
    requireTrustedServerForUserName: !isEncrypted,
  });
  await runStage('channel', client, address, client.connect(address.url));
  const session = await runStage('login', client, address, client.createSession(login));
  return { session, isEncrypted, ...monitorConnection(client, session) };
}

async function endpointsOf(address: ServerAddress, own: KeyPair): Promise<EndpointDescription[]> {
  const client = createClient(own, { clientCertificateManager: trustOnly(undefined) });
  await runStage('endpoints', client, address, client.connect(address.url));
  const endpoints = await runStage('endpoints', client, address, client.getEndpoints());
  await disconnect(client);
  return endpoints;
}

function createClient(own: KeyPair, options: OPCUAClientOptions): OPCUAClient {
  const certificate = new X509Certificate(own.certificate).raw;
  const key = crypto_utils.makePrivateKeyFromPem(own.key);
  return OPCUAClient.create({
    applicationName: 'Vouchsafe',
    clientName: 'Vouchsafe',
    productUri: 'urn:vouchsafe',
    certificateKeyPairProvider: { getCertificate: () => certificate, getCertificateChain: () => [certificate], getPrivateKey: () => key },
    connectionStrategy: { maxRetry: 0 },
    // Do not require our address to be among the server's endpoints, because servers often list a host name that only they know.
    endpointMustExist: false,
    defaultTransactionTimeout: RESPONSE_TIMEOUT_MS,
    transportSettings: { maxMessageSize: MESSAGE_BYTES_MAX },
    ...options,
  });
}

/**
 * Returns a certificate manager that trusts only the given certificate. The library's own in-memory store would trust every certificate.
 */
function trustOnly(trusted: Buffer | undefined): NonNullable<OPCUAClientOptions['clientCertificateManager']> {
  const check = async (chain: Buffer | Buffer[]) =>
    trusted && leafOf(Buffer.concat([chain].flat()))?.raw.equals(trusted) ? StatusCodes.Good : StatusCodes.BadCertificateUntrusted;
  const nothing = async () => undefined;
  return {
    referenceCounter: 0,
    checkCertificate: check,
    getTrustStatus: check,
    verifyCertificate: async (chain: Buffer | Buffer[]) => (await check(chain)).name,
    initialize: nothing,
    dispose: nothing,
    trustCertificate: nothing,
    rejectCertificate: nothing,
    addIssuer: nothing,
    addRevocationList: nothing,
  };
}

async function runStage<Result>(stage: Stage, client: OPCUAClient, address: ServerAddress, work: Promise<Result>): Promise<Result> {
  try {
    return await withDeadline(RESPONSE_TIMEOUT_MS, work);
  } catch (error) {
    await disconnect(client);
    throw connectingFailed(error, stage, address);
  }
}

function withDeadline<Result>(ms: number, work: Promise<Result>): Promise<Result> {
  return withTimeout(work, ms, () => new Error('ETIMEDOUT'));
}

function disconnect(client: OPCUAClient): Promise<void> {
  return withDeadline(CLOSE_MS, client.disconnect()).catch(() => undefined); // the library's own timeouts then close the socket
}

function monitorConnection(client: OPCUAClient, session: ClientSession): Pick<Connection, 'onLost' | 'close'> {
  const lost = Promise.withResolvers<AppError>();
  let closed: Promise<void> | undefined;
  const close = () => {
    clearInterval(heartbeat);
    closed ??= Promise.resolve(client).then(disconnect);
    return closed;
  };
  const lose = () => {
    if (closed === undefined) lost.resolve(connectionLost());
    void close();
  };
  // The heartbeat reads the server's state. This also keeps the session and the socket open.
  const state = `i=${VariableIds.Server_ServerStatus_State}`;
  const heartbeat = setInterval(() => withDeadline(RESPONSE_TIMEOUT_MS, readValues(session, [state])).catch(lose), HEARTBEAT_MS);
  client.on('close', lose);
  session.on('session_closed', lose);
  // The library silently replaces a session that the server has dropped.
  // We report that as a lost connection, because the caller must learn that values were missed.
  client.on('send_request', (request) => {
    if (request instanceof CreateSessionRequest || request instanceof ActivateSessionRequest) lose();
  });
  return { onLost: (listener) => void lost.promise.then(listener), close };
}
