/** Derives the region of an S3-compatible storage service from its endpoint URL, so the user does not have to enter it. */

/** The fallback region. Services that have no regions accept it. */
const DEFAULT_REGION = 'us-east-1';

/**
 * Patterns that extract the region from the host names of known providers.
 * Other hosts are not parsed, because the name of a company's own server need not match its region.
 */
const regionInHost = [
  /[.-]((?:us-gov|[a-z]{2}|eusc-[a-z]{2})-[a-z]+-\d+)\.(?:vpce\.)?amazonaws\.(?:com|com\.cn|eu)$/,
  /^s3[.-]([a-z\d-]+)\.(?:backblazeb2\.com|wasabisys\.com|scw\.cloud|ionoscloud\.com|(?:io\.|perf\.)?cloud\.ovh\.(?:net|us))$/,
  /^([a-z\d-]+)\.(?:your-objectstorage|digitaloceanspaces|linodeobjects)\.com$/,
  /^sos-([a-z\d-]+)\.exo\.io$/,
  /^object\.storage\.([a-z\d-]+)\.onstackit\.cloud$/,
  /\.compat\.objectstorage\.([a-z\d-]+)\.oraclecloud\.com$/,
];

export function regionOf(endpoint: string): string {
  const host = URL.parse(endpoint)?.hostname ?? '';
  if (host.endsWith('.r2.cloudflarestorage.com')) return 'auto';
  if (/^s3[.-]eu-central-1\.ionoscloud\.com$/.test(host)) return 'de';
  return regionInHost.map((pattern) => pattern.exec(host)?.[1]).find(Boolean) ?? DEFAULT_REGION;
}
