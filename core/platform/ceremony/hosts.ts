/**
 * In a ceremony, members jointly create new proving keys, and one company's authority service acts as the host.
 * This module finds that host, and lists the services from which a ceremony's files can be downloaded.
 */

import { ignoreAppError } from '../../base/app-error.ts';
import { authorityConnection } from '../clients/authority.ts';
import { CeremonyClient } from '../clients/ceremony.ts';
import type { RequestSigner } from '../http/request-signature.ts';
import { proxyClients } from '../network-file/proxy-clients.ts';
import type { ArtifactSource } from '../proving/artifact-files.ts';
import { type Hosted, isCurrent } from '../rules/network/ceremony.ts';
import type { Network } from '../rules/network/network-file.ts';

export interface OpenCeremony extends Hosted {
  /** The name of the company that hosts the ceremony. */
  readonly host: string;
  /** The end of the current contributor's turn. Null if it is nobody's turn. */
  readonly busyUntilMs: number | null;
}

function hostsOf(network: Network, signer?: RequestSigner) {
  const cards = network.authorities?.members ?? [{ name: network.name, url: network.pkg.url }];
  return cards.map((card) => ({ host: card.name, client: new CeremonyClient(authorityConnection(card, network), signer) }));
}

/**
 * Asks each authority whether it hosts a ceremony, and skips authorities that do not answer.
 * If several authorities host a ceremony, chooses the one that comes first in the network file.
 */
export async function findCeremony(
  network: Network,
  signer?: RequestSigner,
): Promise<{ open: OpenCeremony; isWorking: boolean; client: CeremonyClient } | null> {
  const found = hostsOf(network, signer).map(async ({ host, client }) => {
    const info = await client.info().catch(ignoreAppError);
    if (info === undefined) return null;
    const { ceremony, busyUntilMs, isWorking } = info;
    return isCurrent(ceremony, network) ? { open: { ...ceremony, host, busyUntilMs }, isWorking, client } : null;
  });
  return (await Promise.all(found)).find((entry) => entry !== null) ?? null;
}

export function ceremonySources(network: Network): ArtifactSource[] {
  return [...hostsOf(network).map(({ client }) => client), ...proxyClients(network, network.proxies)];
}

/** Returns the services that have proving keys. Right after a ceremony, only the authorities have the new keys. */
export function keySources(network: Network): ArtifactSource[] {
  return network.markets.some(({ ceremony }) => ceremony) ? ceremonySources(network) : proxyClients(network, network.proxies);
}
