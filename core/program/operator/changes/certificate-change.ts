/**
 * Replaces the network's own TLS certificate authority (CA), and the certificates of the services in the network's folder.
 * Programs learn the CA from the network file, the signed list of the network's services, whose field `authority` holds it.
 * Each service keeps its certificate in its own encrypted folder, its *home*, and "sealing" a certificate means storing it there.
 * Invariant: each of those homes holds its next certificate before any service sees the file that names the new CA.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { AppError, isAppError } from '../../../base/app-error.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import type { DocumentLock } from '../../../crypto/sealed-document.ts';
import { isNode } from '../../../network/company/node-folder.ts';
import { openOperatorHome } from '../../../network/company/operator-keys.ts';
import { homeDocuments } from '../../../platform/home/home-documents.ts';
import { HomeStore } from '../../../platform/home/home-store.ts';
import { readServiceDescription } from '../../../platform/hosting/service-description.ts';
import { probeCertificate } from '../../../platform/http/certificates/certificate-probe.ts';
import { addressFor } from '../../../platform/http/server/http-service.ts';
import { sealNextCertificates, switchCertificates } from '../../../platform/network-file/certificates.ts';
import { networkFolders } from '../../../platform/network-file/folders.ts';
import { type HeldNetwork, renewedNetwork } from '../../../platform/network-file/renewal.ts';
import { singleDocument } from '../../../platform/rules/documents/documents.ts';
import { certifiedUrls, isSameIssuer, issuerCode, lacksCheckpoint } from '../../../platform/rules/network/network-certificates.ts';
import type { Network, NetworkAuthority } from '../../../platform/rules/network/network-file.ts';
import { poll } from '../../../platform/system/polling.ts';
import { networkShape } from '../founding/creation.ts';
import { distributeNetworkFile, publishNetworkFile } from './publishing.ts';

/**
 * Records a renewal in progress, until the operator's command has seen it finish. A renewal may wait for other companies' approvals, after
 * which the operator repeats the command. This document keeps that repeated command from beginning a second renewal.
 */
const renewalDocument = singleDocument('certificate-renewal', z.strictObject({ version: z.literal(1), code: z.string() }));

const SWITCH_MS = 30_000;

interface Renewal {
  readonly network: Network;
  /** The fingerprint of the new CA. */
  readonly code: string;
  /** True if an earlier call has made the certificates. */
  readonly isResumed: boolean;
  /** The running services that still present an old certificate. */
  readonly unswitched: readonly string[];
}

/**
 * Renews the certificates, or resumes a renewal.
 * Once the new certificates are stored, `onSealed` gets the new CA's fingerprint, which the other companies also see in the proposal.
 * @throws AppError `CERTIFICATES_NOT_RENEWED`, `AUTHORITIES_WAITING`, `CALL_REFUSED`, `CHAIN_*`, `SERVICE_*`
 */
export async function renewCertificates(home: string, lock: DocumentLock, onSealed: (code: string) => void): Promise<Renewal> {
  if (isNode(home))
    refuse(
      say`This command does not renew the certificates of nodes. Each node has its own certificate.`,
      say`To replace yours, run \`vouchsafe node move --host HOST --new-certificate\`.`,
    );
  const operator = await openOperatorHome(home, lock);
  const stores: HomeStore[] = [];
  try {
    const known = await renewedNetwork(home);
    const services = await servicesIn(home);
    const certified = services.filter(({ isCertified }) => isCertified);
    const urls = certified.map(({ url }) => url);
    let issuer = await requireRenewable(known.network, urls);
    for (const { folder } of certified) stores.push(await HomeStore.openBesideService(folder, lock));
    if (await switchCertificates(stores, issuer)) await waitForSwitch(urls, issuer);

    const documents = homeDocuments(operator);
    const begun = await documents.load(renewalDocument);
    let network: Network;
    if (begun?.code === issuerCode(issuer)) network = await distributeNetworkFile(home, known.text);
    else {
      const siblings = services
        .filter(({ isValidator }) => !isValidator)
        .map(({ url, authority }) => ({ url, ...(authority && { authority }) }));
      issuer = await sealNextCertificates(stores, issuer.host, siblings);
      await documents.save(renewalDocument, { version: 1, code: issuerCode(issuer) });
      onSealed(issuerCode(issuer));
      network = await publishIssuer(home, operator, known, issuer);
      await switchCertificates(stores, issuer);
    }
    const unswitched = await waitForSwitch(urls, issuer);
    await documents.remove(renewalDocument);
    const code = issuerCode(issuer);
    return { network, code, isResumed: begun?.code === code, unswitched };
  } finally {
    for (const store of [...stores, operator]) await store.close();
  }
}

/**
 * Lists the services in the network's folder. `isCertified` marks those with a certificate from the network's CA.
 * A key service (`pkg`) that was created separately has its own CA, and is not affected.
 */
async function servicesIn(home: string) {
  const { pkg, proxies, validators } = networkFolders(home, await networkShape(home));
  const described = [pkg, ...proxies, ...validators.flat()].filter(existsSync).map(async (folder) => {
    const description = await readServiceDescription(folder);
    const authority = description.service === 'pkg' ? description.card?.authority : undefined;
    const isCertified = description.listen.tls === 'sealed' && authority === undefined && !existsSync(join(folder, 'proxy.json'));
    return { folder, url: addressFor(description.listen), authority, isCertified, isValidator: description.service === 'validator' };
  });
  return Promise.all(described);
}

/** Checks that a renewal is possible, and returns the current CA. `urls` are the services that would get a new certificate. */
async function requireRenewable(network: Network, urls: readonly string[]): Promise<NetworkAuthority> {
  const { authority } = network;
  if (authority === undefined)
    refuse(
      say`This network has no certificate authority of its own.`,
      say`If the services use your own certificate, replace its two files. The services read them every hour.`,
    );
  if (urls.length === 0)
    refuse(
      say`No service in this folder uses the network's certificates.`,
      say`Ask the company that runs ${authority.host} to renew them.`,
    );
  if (lacksCheckpoint(network))
    refuse(
      say`Members could not verify the new certificates, because the network file has no checkpoint (the block from which they verify the chain).`,
      say`Run \`vouchsafe network checkpoint\`, and follow its steps. Then repeat this command.`,
    );
  // Check that no service outside this folder depends on the network's CA.
  // The file also lists removed services, so only running ones count.
  for (const url of certifiedUrls(network))
    if (!urls.includes(new URL(url).origin) && (await probeCertificate({ url })) === 'untrusted')
      refuse(
        say`The home of the service at ${url} is not in this folder, so it would get no new certificate.`,
        say`Move the folder (home) of that service into the network's folder, or link it there. Keep the folder's original name. If you do not need the service, stop it instead.`,
      );
  return authority;
}

async function publishIssuer(home: string, operator: HomeStore, known: HeldNetwork, authority: NetworkAuthority): Promise<Network> {
  try {
    const intent = JSON.stringify({ authority });
    return await publishNetworkFile({ home, operator, known, intent, isFree: true, build: async (content) => ({ ...content, authority }) });
  } catch (error) {
    if (!isAppError(error, 'SERVICE_UNREACHABLE') && !isAppError(error, 'CHAIN_UNREACHABLE')) throw error;
    // The publication may have succeeded anyway: the operator's key service may have switched to its new certificate before it could
    // respond.
    const latest = await renewedNetwork(home);
    if (!isSameIssuer(latest.network.authority, authority)) throw error;
    return distributeNetworkFile(home, latest.text);
  }
}

/** Waits until the running services present a certificate of `authority`. Returns those that have not done so in time. */
async function waitForSwitch(urls: readonly string[], authority: NetworkAuthority): Promise<string[]> {
  const waits = urls.map(async (url) => {
    const probe = async () => ((await probeCertificate({ url, authority })) === 'untrusted' ? undefined : []);
    return (await poll(probe, { everyMs: 1000, forMs: SWITCH_MS, awaited: 'the services to use the new certificate' })) ?? [url];
  });
  return (await Promise.all(waits)).flat();
}

function refuse(what: Sentence, remedy: Sentence): never {
  throw new AppError('CERTIFICATES_NOT_RENEWED', { what, consequence: 'Nothing was changed.', remedy });
}
