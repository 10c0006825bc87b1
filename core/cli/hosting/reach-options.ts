/** Reads a service's public host and certificate from a command's options. */
import { resolve } from 'node:path';
import { argumentInvalid } from '../input/arguments.ts';

export interface ReachOptions {
  readonly host?: string;
  readonly certificate?: string;
  readonly privateKey?: string;
}

/**
 * Returns the public host and the certificate from the options.
 * Without `--host`, the service serves only this machine, and the function returns undefined.
 */
export function parseReach({ host, certificate, privateKey }: ReachOptions) {
  const tls = certificate && privateKey ? { certificate: resolve(certificate), privateKey: resolve(privateKey) } : undefined;
  if ((certificate ?? privateKey) !== undefined && (host === undefined || tls === undefined))
    throw argumentInvalid('--certificate and --private-key must be used together, and need --host');
  return host === undefined ? undefined : { host, ...(tls && { tls }) };
}
