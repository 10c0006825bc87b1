/** Keeps a node's TLS certificates in the front's home, one for each host name. A root's private key is discarded at once. */
import { z } from 'zod';
import { issueCertificate, makeAuthority } from '../../adapters/http/certificates/certificate-authority.ts';
import type { Documents } from '../../sharing/documents.ts';
import type { NetworkAuthority } from '../../sharing/network-file.ts';

const document = 'node-certificates';
const pem = z.string().max(4096);
const schema = z.array(z.strictObject({ host: z.string(), root: pem, pair: z.strictObject({ cert: pem, key: pem }) }));

export async function certificatesIn(front: Documents): Promise<z.infer<typeof schema>> {
  return (await front.load(document, schema)) ?? [];
}

/** Returns the root for `host`. If there is none, or it is `outdated`, creates one with its only certificate. */
export async function certifyHost(front: Documents, host: string, outdated?: NetworkAuthority): Promise<NetworkAuthority> {
  const stored = await certificatesIn(front);
  const known = stored.find((entry) => entry.host === host);
  if (known !== undefined && known.root !== outdated?.certificate) return { host, certificate: known.root };
  const root = makeAuthority();
  const others = stored.filter((entry) => entry !== known);
  await front.save(document, schema, [...others, { host, root: root.cert, pair: issueCertificate(root, host) }]);
  return { host, certificate: root.cert };
}
