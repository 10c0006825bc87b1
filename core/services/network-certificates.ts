/**
 * Issues and loads a network's own TLS certificates. Each certificate is sealed with its key in the service's home, so backups include
 * it.
 */
import { z } from 'zod';
import { homeDocuments } from '../adapters/home/home-documents.ts';
import type { HomeStore } from '../adapters/home/home-store.ts';
import { issueCertificate, makeAuthority } from '../adapters/http/certificate-authority.ts';
import type { CertificatePair } from '../adapters/http/service-certificate.ts';
import { AppError } from '../base/app-error.ts';
import { say } from '../base/sentence.ts';
import type { NetworkAuthority } from '../sharing/network-file.ts';

const certificateDocument = 'certificate';
const schema = z.strictObject({ version: z.literal(1), pair: z.strictObject({ cert: z.string().max(4096), key: z.string().max(4096) }) });

/**
 * Creates a certificate authority and issues each service a certificate for `host`. The authority's key is discarded, so nobody can
 * steal it.
 */
export async function certifyServices(services: readonly HomeStore[], host: string): Promise<NetworkAuthority> {
  const authority = makeAuthority();
  for (const home of services)
    await homeDocuments(home).save(certificateDocument, schema, { version: 1, pair: issueCertificate(authority, host) });
  return { host, certificate: authority.cert };
}

/** @throws AppError `SERVICE_CERTIFICATE_UNUSABLE` */
export async function sealedCertificate(home: HomeStore): Promise<CertificatePair> {
  const stored = await homeDocuments(home).load(certificateDocument, schema);
  if (stored !== undefined) return stored.pair;
  throw new AppError('SERVICE_CERTIFICATE_UNUSABLE', {
    what: say`The certificate of the service in ${home.folder} is missing.`,
    consequence: 'Nothing was started and nothing was changed.',
    remedy: 'Restore the service from a backup.',
  });
}
