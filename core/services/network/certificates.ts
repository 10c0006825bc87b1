/**
 * Issues and loads a network's own TLS certificates.
 * Each certificate and its private key are sealed in the service's home, so backups include both.
 */
import { z } from 'zod';
import { homeDocuments } from '../../adapters/home/home-documents.ts';
import type { HomeStore } from '../../adapters/home/home-store.ts';
import { issueCertificate, makeAuthority } from '../../adapters/http/certificates/certificate-authority.ts';
import type { CertificatePair } from '../../adapters/http/certificates/service-certificate.ts';
import { AppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import { authorityCard, type NetworkAuthority } from '../../sharing/network-file.ts';

const certificateDocument = 'certificate';
const schema = z.strictObject({
  version: z.literal(1),
  pair: z.strictObject({ cert: z.string().max(4096), key: z.string().max(4096) }),
  issuer: authorityCard.shape.authority,
});

/**
 * Creates a certificate authority (CA) and issues each service a certificate for `host`.
 * The CA's private key is discarded, so nobody can steal it.
 * A repeated call keeps the existing certificates, because the network's co-founders may already have approved the existing CA.
 */
export async function certifyServices(services: readonly HomeStore[], host: string): Promise<NetworkAuthority> {
  const stored = await Promise.all(services.map((home) => homeDocuments(home).load(certificateDocument, schema)));
  const known = stored[0]?.issuer;
  if (known?.host === host && stored.every((entry) => entry?.issuer?.certificate === known.certificate)) return known;
  const authority = makeAuthority();
  const issuer = { host, certificate: authority.cert };
  for (const home of services)
    await homeDocuments(home).save(certificateDocument, schema, { version: 1, pair: issueCertificate(authority, host), issuer });
  return issuer;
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
