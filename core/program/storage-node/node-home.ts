/**
 * Creates the home of a storage node (proxy), and opens that of a stopped node to move its files.
 * A new home has `proxy.json`, the file with its URL and public keys that the operator needs to add the proxy to a network.
 */

import { join } from 'node:path';
import { z } from 'zod';
import { utf8 } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import type { DocumentLock } from '../../crypto/sealed-document.ts';
import { keySources } from '../../platform/ceremony/hosts.ts';
import { homeDocuments } from '../../platform/home/home-documents.ts';
import { HomeStore } from '../../platform/home/home-store.ts';
import { type ListenPlan, listenSettingsOf } from '../../platform/hosting/listen-settings.ts';
import { closing, openNewHome } from '../../platform/hosting/open-home.ts';
import { writeServiceDescription } from '../../platform/hosting/service-description.ts';
import { addressFor } from '../../platform/http/server/http-service.ts';
import { certifyServices } from '../../platform/network-file/certificates.ts';
import { renewedNetwork } from '../../platform/network-file/renewal.ts';
import { requireUpgraded } from '../../platform/network-file/upgraded.ts';
import { ArtifactStore } from '../../platform/proving/artifact-store.ts';
import { marketProxy, readNetworkFile } from '../../platform/rules/network/network-file.ts';
import { QUALITY_CIRCUIT } from '../../platform/rules/network/quality-keys.ts';
import { writeFileAtomically, writeJsonAtomically } from '../../platform/system/atomic-file.ts';
import { listedProxyKeys } from '../../trade/storage-node/state.ts';
import { bucketOf, moveStorage } from '../../trade/storage-node/storage.ts';

/** The content of `proxy.json`. Nothing in it is secret. */
export const proxyFileSchema = z.object({
  version: z.literal(1),
  networkSigner: hexOfLength(32),
  /**
   * Identifies the network. `networkSigner` cannot do that, because once several companies control the network, the operator of any of them
   * may sign the network file.
   */
  parametersHash: hexOfLength(32),
  proxy: marketProxy.omit({ index: true }),
});
export type ProxyFile = z.infer<typeof proxyFileSchema>;

const sealedFiles = ['home-key', 'proxy-keys', 'proxy-account', 'certificate'].map((name) => `${name}.sealed`);
/** The files that {@link createProxy} writes before it writes `service.json`. */
const unfinishedFiles = [...sealedFiles, 'network.json', 'proxy.json', 'artifacts'];

interface ProxyPlan extends ListenPlan {
  readonly home: string;
  readonly lock: DocumentLock;
  readonly networkFile: string;
}

/**
 * Creates the proxy's home, or resumes an interrupted attempt.
 * @throws AppError `PROXY_PLAN_INVALID`, `NETWORK_*`, `HOME_*`, `SERVICE_*`
 */
export async function createProxy(plan: ProxyPlan): Promise<ProxyFile> {
  const { home, lock, networkFile } = plan;
  const known = readNetworkFile(networkFile);
  const listen = listenSettingsOf(plan, 'PROXY_PLAN_INVALID');
  return closing(await openNewHome(home, lock, unfinishedFiles), async (store) => {
    await writeFileAtomically(join(home, 'network.json'), utf8(networkFile));
    const { network } = await renewedNetwork(home);
    requireUpgraded({ network });
    // Download the proving keys, because members expect every proxy to serve them.
    const artifacts = new ArtifactStore(join(home, 'artifacts'), network, keySources(network));
    const circuits = [...Object.keys(network.circuits), ...(network.quality ? [QUALITY_CIRCUIT] : [])];
    for (const circuit of circuits) await artifacts.filesOf(circuit, {});
    const keys = await listedProxyKeys(homeDocuments(store));
    const url = addressFor(listen);
    const trusted = listen.tls === 'sealed' ? { authority: await certifyServices([store], new URL(url).hostname) } : {};
    const file: ProxyFile = {
      version: 1,
      networkSigner: known.signer,
      parametersHash: network.pkg.parametersHash,
      proxy: { url, ...keys, ...trusted },
    };
    await writeJsonAtomically(join(home, 'proxy.json'), file);
    // Write `service.json` last, because it marks the home as complete.
    await writeServiceDescription(home, { version: 1, service: 'proxy', listen, artifactsFolder: 'artifacts' });
    return file;
  });
}

/** Opens the home of a stopped storage node, to show or change where it keeps its files. */
export async function openNodeStorage(home: string, lock: DocumentLock) {
  const store = await HomeStore.open(home, lock);
  const documents = homeDocuments(store);
  return {
    bucket: () => bucketOf(documents),
    move: moveStorage.bind(null, { home, documents }),
    [Symbol.asyncDispose]: () => store.close(),
  };
}
export type NodeStorage = Awaited<ReturnType<typeof openNodeStorage>>;
