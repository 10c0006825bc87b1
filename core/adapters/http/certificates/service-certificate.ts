/**
 * Loads a service's TLS certificate. A running service reloads its certificate files, so it uses a renewed certificate without a restart.
 */
import { readFileSync } from 'node:fs';
import type { Server } from 'node:http';
import { Server as SecureServer } from 'node:https';
import { createSecureContext } from 'node:tls';
import { AppError } from '../../../base/app-error.ts';
import { say, verbatim } from '../../../base/sentence.ts';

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

export type ServiceCertificate = CertificateFiles | CertificatePair;

const rereadMs = 3_600_000;

/** Returns the options for a TLS server. @throws AppError `SERVICE_CERTIFICATE_UNUSABLE` */
export function readCertificate(source: ServiceCertificate): CertificatePair & { readonly minVersion: 'TLSv1.3' } {
  // Always include the minimum TLS version, because Node resets that setting when the server gets a new certificate.
  const minVersion = 'TLSv1.3';
  if ('cert' in source) return { ...source, minVersion };
  const { certificate, privateKey } = source;
  try {
    const pair = { cert: readFileSync(certificate, 'utf8'), key: readFileSync(privateKey, 'utf8') };
    createSecureContext(pair);
    return { ...pair, minVersion };
  } catch (cause) {
    throw new AppError(
      'SERVICE_CERTIFICATE_UNUSABLE',
      {
        what: say`The certificate ${certificate} cannot be used with the key ${privateKey}: ${verbatim(cause instanceof Error ? cause.message : String(cause))}.`,
        consequence: 'The certificate was not used. A running service keeps its current certificate.',
        remedy: 'Check that both are PEM files that this user may read, or choose other files.',
      },
      { cause },
    );
  }
}

/** Reloads the certificate files every hour until the server closes. Calls `onFailure` if the files are unusable. */
export function keepCertificateFresh(server: Server, files: ServiceCertificate, onFailure: (error: unknown) => void): void {
  if (!(server instanceof SecureServer) || 'cert' in files) return;
  const timer = setInterval(() => {
    try {
      server.setSecureContext(readCertificate(files));
    } catch (error) {
      onFailure(error);
    }
  }, rereadMs);
  timer.unref();
  server.once('close', () => clearInterval(timer));
}
