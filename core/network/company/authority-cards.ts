/**
 * Locates authorities, the key services of the companies that run a network. Another company's authority is found from the address that the
 * company gave us. The operator's own authority is found from the files in the company's folder.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { AppError } from '../../base/app-error.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { authorityConnection } from '../../platform/clients/authority.ts';
import { readServiceDescription } from '../../platform/hosting/service-description.ts';
import type { Destination } from '../../platform/http/connection/outgoing.ts';
import { ServiceConnection } from '../../platform/http/connection/service-connection.ts';
import { addressFor } from '../../platform/http/server/http-service.ts';
import { networkIn } from '../../platform/network-file/renewal.ts';
import { type AuthorityInfo, authorityInfoSchema, fingerprintOf } from '../../platform/rules/authorities/address.ts';
import { type AuthorityCard, isAllowedUrl, type Network } from '../../platform/rules/network/network-file.ts';
import { shareStatusSchema } from '../rules/changes/progress.ts';

/**
 * Fetches the card (name, URL and public keys) of the authority at `address`.
 * The address may end in a fingerprint, which is a hash that authenticates the card.
 * If the address has no fingerprint, the authority must present a TLS certificate that this machine trusts.
 * @throws AppError `AUTHORITY_ADDRESS_INVALID`, `SERVICE_*`
 */
export async function cardAt(address: string, signal?: AbortSignal): Promise<AuthorityCard> {
  const parsed = isAllowedUrl(address) ? new URL(address) : null;
  if (parsed === null || !/^\/(#[0-9a-f]{32})?$/.test(parsed.href.slice(parsed.origin.length)))
    throw addressInvalid(say`"${address}" is not the address of an authority service.`);
  const fingerprint = parsed.hash.slice(1);
  const { card } = await infoAt({ url: parsed.origin, acceptsAnyCertificate: fingerprint !== '' }, signal);
  if (fingerprint !== '' && fingerprint !== fingerprintOf(card))
    throw addressInvalid(say`The authority service at ${parsed.origin} does not match the fingerprint in its address.`);
  if (new URL(card.url).origin !== parsed.origin)
    throw addressInvalid(say`The authority service at ${parsed.origin} reports a different address: ${card.url}.`);
  return card;
}

/** Fetches an authority's card, and the network to which it belongs. @throws AppError `SERVICE_*` */
export function infoAt(destination: Destination, signal?: AbortSignal): Promise<AuthorityInfo> {
  const connection = new ServiceConnection({ ...destination, serviceName: say`authority` });
  return connection.requestJson({ method: 'GET', path: '/v3/info', signal }, authorityInfoSchema);
}

/** Returns the URL and the root certificate that are needed to reach the authority in the company folder `home`. */
export async function ownDestination(home: string, known?: Network): Promise<Destination> {
  const pkg = join(home, 'pkg');
  const description = existsSync(join(pkg, 'service.json')) ? await readServiceDescription(pkg) : undefined;
  if (description?.service === 'pkg' && description.card) return { url: description.card.url, authority: description.card.authority };
  const network = known ?? (await networkIn(home)).network;
  // A key service (PKG) of version 1 may run behind a reverse proxy. In that case only the network file has its public address.
  const { authorities, earlier } = network;
  const listed = authorities === undefined ? network.pkg : authorities.members.find(({ account }) => account === earlier?.enrolmentAddress);
  const url = listed?.url ?? (description === undefined ? network.pkg.url : addressFor(description.listen));
  return { url, authority: network.authority };
}

function addressInvalid(what: Sentence): AppError {
  return new AppError('AUTHORITY_ADDRESS_INVALID', {
    what,
    consequence: 'Nothing was changed.',
    remedy: 'Ask the company for its address again, and copy the whole address.',
  });
}

/** Asks an authority whether it holds a current share of the network's master secret. @throws AppError `SERVICE_*` */
export async function shareStatusOf(service: Pick<AuthorityCard, 'name' | 'url' | 'authority'>, network: Network, signal: AbortSignal) {
  return authorityConnection(service, network).requestJson({ method: 'GET', path: '/v3/share', signal }, shareStatusSchema);
}
