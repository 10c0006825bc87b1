/** Creates the home of a new proxy. Also writes `proxy.json`, the file that the operator needs to add the proxy to a network. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { homeDocuments } from '../../adapters/home/home-documents.ts';
import { lockFileName } from '../../adapters/home/home-lock.ts';
import { HomeStore, homeExists } from '../../adapters/home/home-store.ts';
import { addressFor } from '../../adapters/http/server/http-service.ts';
import { ArtifactStore } from '../../adapters/proving/artifact-store.ts';
import { partialSuffix, writeFileAtomically } from '../../adapters/system/atomic-file.ts';
import { systemRandom } from '../../adapters/system/system-random.ts';
import { toHex, utf8 } from '../../base/bytes.ts';
import type { DocumentLock } from '../../crypto/sealed-document.ts';
import { hexOfLength } from '../../sharing/enrolment.ts';
import { marketProxy, readNetworkFile } from '../../sharing/network-file.ts';
import { keySources } from '../ceremony/hosts.ts';
import { writeServiceDescription } from '../hosting/service-description.ts';
import { type PlacePlan, placeOf } from '../hosting/service-place.ts';
import { certifyServices } from '../network/certificates.ts';
import { renewedNetwork } from '../network/renewal.ts';
import { requireUpgraded } from '../network/upgraded.ts';
import { openProxyKeys } from './state.ts';

/** The content of `proxy.json`. Nothing in it is secret. */
export const proxyFileSchema = z.object({
  version: z.literal(1),
  networkSigner: hexOfLength(32),
  /**
   * Identifies the network.
   * `networkSigner` cannot identify the network, because after the hand-over the operator of any company may sign the network file.
   */
  parametersHash: hexOfLength(32),
  proxy: marketProxy.omit({ index: true }),
});
export type ProxyFile = z.infer<typeof proxyFileSchema>;

interface ProxyPlan extends PlacePlan {
  readonly home: string;
  readonly lock: DocumentLock;
  /** The text of the network file. */
  readonly networkFile: string;
}

/**
 * Creates the proxy's home, or resumes an interrupted attempt.
 * @throws AppError `PROXY_PLAN_INVALID`, `NETWORK_*`, `HOME_*`, `SERVICE_*`
 */
export async function createProxy(plan: ProxyPlan): Promise<ProxyFile> {
  const { home, lock, networkFile } = plan;
  const known = readNetworkFile(networkFile);
  const listen = placeOf(plan, 'PROXY_PLAN_INVALID');
  if ((await HomeStore.exists(home)) && !isUnfinishedProxy(home)) throw homeExists(home);
  const store = await HomeStore.openOrCreate(home, lock);
  try {
    await writeFileAtomically(join(home, 'network.json'), utf8(networkFile));
    const { network } = await renewedNetwork(home);
    requireUpgraded({ network });
    // Download the proving keys, because members expect every proxy to serve them.
    const artifacts = new ArtifactStore(join(home, 'artifacts'), network, keySources(network));
    for (const circuit of Object.keys(network.circuits)) await artifacts.filesOf(circuit, {});
    const { signing, message, account } = await openProxyKeys(homeDocuments(store), systemRandom);
    const url = addressFor(listen);
    const trusted = listen.tls === 'sealed' ? { authority: await certifyServices([store], new URL(url).hostname) } : {};
    const keys = { signingKey: toHex(signing.publicKey), messageKey: toHex(message.publicKey), account: account.address };
    const file: ProxyFile = {
      version: 1,
      networkSigner: known.signer,
      parametersHash: network.pkg.parametersHash,
      proxy: { url, ...keys, ...trusted },
    };
    await writeFileAtomically(join(home, 'proxy.json'), utf8(`${JSON.stringify(file, null, 2)}\n`));
    // Write `service.json` last, because it marks the home as complete.
    await writeServiceDescription(home, { version: 1, service: 'proxy', listen, artifactsFolder: 'artifacts' });
    return file;
  } finally {
    await store.close();
  }
}

/** Whether the home contains only files that {@link createProxy} writes before it writes `service.json`. */
function isUnfinishedProxy(home: string): boolean {
  const sealed = ['home-key', 'proxy-keys', 'proxy-account', 'certificate'].map((name) => `${name}.sealed`);
  const written = [...sealed, 'network.json', 'proxy.json', 'artifacts'];
  return readdirSync(home).every((name) => written.includes(name) || name.startsWith(lockFileName) || name.endsWith(partialSuffix));
}
