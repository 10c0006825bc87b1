/**
 * Reads and writes `service.json`, the configuration file in a service's home.
 * It specifies the listen address and the kind of service: a validator, an authority (`pkg`, the key service) or a storage node (`proxy`).
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { tryParseJson } from '../../base/json.ts';
import { say } from '../../base/sentence.ts';
import { quotaSettings } from '../operations/unattended.ts';
import { authorityCard, serviceUrl } from '../rules/network/network-file.ts';
import { writeJsonAtomically } from '../system/atomic-file.ts';
import { textFile } from '../system/text-file.ts';

const listen = z.strictObject({
  host: z.string().max(255),
  port: z.int().min(0).max(65535),
  /** Names under which clients reach the service, for example behind a reverse proxy that speaks TLS. */
  publicHosts: z.array(z.string().max(261)).max(16).readonly().optional(),
  /**
   * The TLS certificate for serving other machines.
   * The value is either the paths of the certificate and its private key, or `sealed` for the certificate that is stored in the home.
   */
  tls: z
    .strictObject({ certificate: z.string().max(4096), privateKey: z.string().max(4096) })
    .or(z.literal('sealed'))
    .optional(),
  front: z
    .strictObject({
      /** The service's public URLs if it runs behind the shared port of a company's node. The first is the current one. */
      urls: z.array(serviceUrl).min(1).max(16).readonly(),
      /** The port of 127.0.0.1 at which the service reaches the node's other services, if the node was created with `node up --found`. */
      localPort: z.int().min(1).max(65535).optional(),
    })
    .optional(),
});
/** The listen address in `service.json`. */
export type ListenSettings = z.infer<typeof listen>;
const serviceSchema = z.discriminatedUnion('service', [
  z.strictObject({
    version: z.literal(1),
    service: z.literal('validator'),
    listen,
    /** The local address on which this validator listens for other validators. They find its public address in `genesis.json`. */
    listenForPeers: z.strictObject({ host: z.string().max(255), port: z.int().min(0).max(65535) }),
  }),
  z.strictObject({
    version: z.literal(1),
    service: z.literal('pkg'),
    listen,
    operatorKey: hexOfLength(32),
    /** The authority's name, URL and public keys. Set only if the authority was created on its own, before it joined a network. */
    card: authorityCard.optional(),
    /** If set, the authority reads the chain only through this node. Otherwise it uses the nodes that the network file lists. */
    rpcUrl: serviceUrl.optional(),
  }),
  z.strictObject({
    version: z.literal(1),
    service: z.literal('proxy'),
    listen,
    artifactsFolder: z.string().max(4096),
    quotas: quotaSettings.optional(),
  }),
]);
/** The content of `service.json`. */
export type ServiceDescription = z.infer<typeof serviceSchema>;
export type ServiceName = ServiceDescription['service'];

export async function writeServiceDescription(home: string, description: ServiceDescription): Promise<void> {
  await writeJsonAtomically(join(home, 'service.json'), serviceSchema.parse(description));
}

/** Reads `service.json`. @throws AppError `HOME_NOT_A_SERVICE` */
export async function readServiceDescription(home: string): Promise<ServiceDescription> {
  const path = join(home, 'service.json');
  const parsed = existsSync(path)
    ? serviceSchema.safeParse(tryParseJson(await textFile(path, say`the description of a service`)))
    : undefined;
  if (parsed?.success) return parsed.data;
  throw new AppError(
    'HOME_NOT_A_SERVICE',
    {
      what: say`${home} is not the home of a service: its service.json is missing or malformed.`,
      consequence: 'Nothing was started and nothing was changed.',
      remedy:
        'Specify a folder created by `vouchsafe network create` or `vouchsafe validator init`. If that was interrupted, repeat it first.',
    },
    { data: { home } },
  );
}
