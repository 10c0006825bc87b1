/**
 * Loads a service's TLS certificate. A running service reloads its certificate files, so it uses a renewed certificate without a restart.
 */
import type { Server } from 'node:http';
import { Server as SecureServer } from 'node:https';
import { createSecureContext, type SecureContextOptions } from 'node:tls';
import { AppError, isAppError } from '../../../base/app-error.ts';
import { say, verbatim } from '../../../base/sentence.ts';
import { fileBytesSync } from '../../system/text-file.ts';

/** Paths of PEM files. */
export interface CertificateFiles {
  /** The service's certificate, followed by any intermediate certificates. */
  readonly certificate: string;
  readonly privateKey: string;
}

/** A certificate issued by the network's own certificate authority, and the certificate's private key. Both are in PEM format. */
export interface CertificatePair {
  readonly cert: string;
  readonly key: string;
}

/** A certificate that may be replaced while the service runs. */
export interface ChangingCertificate extends CertificatePair {
  /** Reports each new certificate until `signal` aborts. */
  watch(onChange: (pair: CertificatePair) => void, signal: AbortSignal): void;
}

export type ServiceCertificate = CertificateFiles | CertificatePair | ChangingCertificate;

type Install = (certificate: SecureContextOptions) => void;

const rereadMs = 3_600_000;

/** Returns the options for a TLS server. @throws AppError `SERVICE_CERTIFICATE_UNUSABLE` */
export function readCertificate(source: ServiceCertificate): CertificatePair & { readonly minVersion: 'TLSv1.3' } {
  // Always include the minimum TLS version, because Node resets that setting when the server gets a new certificate.
  const minVersion = 'TLSv1.3';
  if ('cert' in source) return { cert: source.cert, key: source.key, minVersion };
  const { certificate, privateKey } = source;
  try {
    const cert = fileBytesSync(certificate, say`the certificate`);
    const key = fileBytesSync(privateKey, say`the private key`);
    // Check the bytes, because Node would take an empty string as no certificate, and accept it.
    createSecureContext({ cert, key });
    return { cert: cert.toString(), key: key.toString(), minVersion };
  } catch (cause) {
    const reason = verbatim(cause instanceof Error ? cause.message : String(cause));
    throw new AppError(
      'SERVICE_CERTIFICATE_UNUSABLE',
      {
        what: isAppError(cause)
          ? cause.sentences.what
          : say`The certificate ${certificate} cannot be used with the key ${privateKey}: ${reason}.`,
        consequence: 'The certificate was not used. A running service keeps its current certificate.',
        remedy: 'Check that both are PEM files that this user may read, or choose other files.',
      },
      { cause },
    );
  }
}

/**
 * Follows changes of the certificate until the server closes. Calls `onFailure` if the certificate's files are unusable.
 * @param install Puts a new certificate into use. Without it, the certificate replaces the server's default one.
 */
export function keepCertificateFresh(
  server: Server,
  source: ServiceCertificate,
  onFailure: (error: unknown) => void,
  install?: Install,
): void {
  if (!(server instanceof SecureServer)) return;
  const installAsDefault: Install = (certificate) => server.setSecureContext(certificate);
  if ('watch' in source) followChanges(server, source, install ?? installAsDefault);
  else if ('certificate' in source) reloadFiles(server, source, install ?? installAsDefault, onFailure);
}

function followChanges(server: SecureServer, certificate: ChangingCertificate, install: Install): void {
  const closed = new AbortController();
  const replace = (pair: CertificatePair) => {
    install(readCertificate(pair));
    // Make clients reconnect. They see the new certificate in the handshake, and then look for the new network file.
    server.closeIdleConnections();
  };
  server.once('listening', () => certificate.watch(replace, closed.signal));
  server.once('close', () => closed.abort());
}

function reloadFiles(server: SecureServer, files: CertificateFiles, install: Install, onFailure: (error: unknown) => void): void {
  const timer = setInterval(() => {
    try {
      install(readCertificate(files));
    } catch (error) {
      onFailure(error);
    }
  }, rereadMs);
  timer.unref();
  server.once('close', () => clearInterval(timer));
}
