/**
 * Parses the login and certificate options of the `vouchsafe source` commands that connect to a machine's OPC UA server or MQTT broker.
 * It also opens a test connection, and asks the user to confirm an unknown server certificate.
 */
import { resolve } from 'node:path';
import { stdin } from 'node:process';
import { fallBackTo } from '../../base/app-error.ts';
import type { CertificateView, ConnectionView, MachineAccess } from '../../features/sources/operations/machines.ts';
import { readPassphrase } from '../../platform/home/passphrase-input.ts';
import { errorOf } from '../../platform/hosting/link.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import { type HomeOptions, lockOf, secretFrom } from '../homes/unlock.ts';
import { argumentInvalid, timeArgument } from '../input/arguments.ts';
import { confirms } from '../input/questions.ts';
import { command } from '../output/command-hints.ts';
import { warn } from '../output/output.ts';

export interface MachineOptions extends HomeOptions {
  readonly user?: string;
  readonly passwordFd?: string;
  readonly certificate?: string;
  readonly privateKey?: string;
  readonly authority?: string;
  readonly fingerprint?: string;
  readonly unencrypted?: boolean;
  readonly clientId?: string;
  readonly alpn?: string;
  readonly timeField?: string;
}

export interface ChoiceOptions extends MachineOptions {
  readonly pick?: readonly string[];
  readonly rebirth?: boolean;
  readonly historyFrom?: string;
  /** False with `--no-test`. */
  readonly test: boolean;
}

export const isUrl = (text: string) => /^[a-z][a-z.+]+:\/\//i.test(text);

export function parseKeyPair({ certificate, privateKey }: MachineOptions) {
  if (certificate !== undefined && privateKey !== undefined) return { certificate: resolve(certificate), key: resolve(privateKey) };
  if (certificate !== privateKey) throw argumentInvalid('give both --certificate and --private-key, or neither');
  return undefined;
}

export function parseMachineChoice({ pick, historyFrom, rebirth }: ChoiceOptions) {
  return {
    picks: pick && [...pick],
    rebirth,
    historyFromMs: historyFrom === undefined ? undefined : Math.max(0, timeArgument(historyFrom, '--history-from', 'start').atMs),
  };
}

export function parseTimeField({ timeField }: MachineOptions): string | null | undefined {
  if (timeField === '' || (timeField?.length ?? 0) > 300) throw argumentInvalid('--time-field takes a name of 1 to 300 characters');
  return timeField === 'auto' ? null : timeField;
}

/**
 * Reads the credentials for the machine.
 * The home's passphrase is read before the password, so that one file descriptor can supply both in that order.
 */
export async function readAccess(options: MachineOptions): Promise<MachineAccess> {
  const { user, authority, unencrypted, clientId, alpn } = options;
  const fingerprint = options.fingerprint?.replace(/[\s:]/g, '').toLowerCase();
  if (fingerprint !== undefined && !/^[0-9a-f]{64}$/.test(fingerprint))
    throw argumentInvalid("--fingerprint takes the certificate's SHA-256, which has 64 hexadecimal digits");
  if (user === '' || (user?.length ?? 0) > 256) throw argumentInvalid('--user takes a name of 1 to 256 characters');
  const identity = parseKeyPair(options);
  const password = user === undefined && options.passwordFd === undefined ? undefined : await readPassword(options);
  return {
    user,
    password,
    identity,
    authority: authority === undefined ? undefined : resolve(authority),
    fingerprint,
    unencrypted,
    clientId,
    alpn,
  };
}

async function readPassword(options: MachineOptions): Promise<string> {
  if (options.passwordFd === undefined && !stdin.isTTY) throw argumentInvalid('without a terminal, --user needs --password-fd');
  const from = secretFrom(options.passwordFd, '--password-fd', 'Password at the machine: ');
  await lockOf(options);
  // Allow an empty password, because some brokers need only a user name.
  return readPassphrase(from).catch(fallBackTo('', 'PASSPHRASE_EMPTY'));
}

/** Runs `work` with a connection that has passed its test. At a terminal, the user can confirm the server's certificate. */
export async function withConnection<Result>(
  call: Call,
  request: RequestOf<'source.connect'>,
  home: string,
  work: (connection: ConnectionView) => Promise<Result>,
): Promise<Result> {
  let connection = await call('source.connect', request);
  try {
    const { toConfirm, connectionId } = connection;
    if (toConfirm !== null) warn("The server's certificate:", ...certificateLines(toConfirm));
    if (
      toConfirm !== null &&
      request.access.fingerprint === undefined &&
      (await confirms("Is this the fingerprint that the plant's administrator gave you?"))
    )
      connection = await call('source.connect', { to: { connectionId }, access: { fingerprint: toConfirm.fingerprint } });
    if (connection.failure === null) {
      if (!connection.isEncrypted) warn('The connection is not encrypted. Others in the network can read and change the values.');
      return await work(connection);
    }

    warn(`The connection failed at this step: ${connection.failure.step}`);
    if (connection.toConfirm !== null) warn("To confirm the certificate, give the administrator's fingerprint with --fingerprint.");
    else if (connection.failure.step === 'certificate') {
      if (connection.own !== null) warn(`This saves this home's certificate: ${command('source certificate --out vouchsafe.der', home)}`);
      warn('If the server offers no encryption, --unencrypted allows that.');
    }
    throw errorOf(connection.failure.error);
  } finally {
    // Disconnecting may fail if `vouchsafe run` has stopped, but the connection has then ended too.
    await call('source.disconnect', { connectionId: connection.connectionId }).catch(() => undefined); // the first error matters
  }
}

export function certificateLines({ subject, issuer, fromMs, untilMs, fingerprint }: CertificateView): string[] {
  const day = (ms: number) => new Date(ms).toISOString().slice(0, 10);
  return [
    `  Subject  ${subject}`,
    `  Issuer   ${issuer}`,
    `  Valid    ${day(fromMs)} to ${day(untilMs)}`,
    `  SHA-256  ${fingerprint.toUpperCase().replace(/..(?!$)/g, '$&:')}`,
  ];
}
