/** Keeps a running service on the sealed certificate whose issuer the network file names. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { HomeStore } from '../../adapters/home/home-store.ts';
import type { ChangingCertificate } from '../../adapters/http/certificates/service-certificate.ts';
import type { ServiceLog } from '../../adapters/http/server/http-service.ts';
import { repeatUntilAborted } from '../../adapters/system/polling.ts';
import { isSameIssuer } from '../../sharing/network-certificates.ts';
import { makeCurrent, type NextCertificate, pendingCertificate, sealedCertificate } from './certificates.ts';
import { networkAt, networkIn } from './renewal.ts';

const POLL_MS = 3000;

/** @throws AppError `SERVICE_CERTIFICATE_UNUSABLE` */
export async function servedCertificate(store: HomeStore, log: ServiceLog): Promise<ChangingCertificate> {
  const first = await sealedCertificate(store);
  let polls = 0;

  async function isNamed({ issuer, siblings }: NextCertificate, signal: AbortSignal): Promise<boolean> {
    if (existsSync(join(store.folder, 'network.json'))) return isSameIssuer((await networkIn(store.folder)).network.authority, issuer);
    // A proposal may wait for days, so each poll asks only one sibling. The old certificates, which may be stolen, do not count here.
    const sibling = siblings[polls++ % siblings.length];
    const file = sibling && (await networkAt(sibling, { authority: issuer }, signal));
    return isSameIssuer(file?.network.authority, issuer);
  }

  return {
    ...first,
    watch(onChange, signal) {
      let served = first;
      const poll = async () => {
        const pending = await pendingCertificate(store);
        if (pending !== undefined && (await isNamed(pending, signal))) await makeCurrent(store, pending);
        const current = await sealedCertificate(store);
        if (current.cert === served.cert) return;
        onChange(current);
        served = current;
        log({ event: 'certificate-replaced', data: {} });
      };
      const onFailure = (error: unknown) => {
        // A service that stops closes its home under a running poll.
        if (!signal.aborted) log({ event: 'certificate-unusable', data: { reason: String(error) } });
      };
      void repeatUntilAborted(poll, onFailure, { everyMs: POLL_MS, signal });
    },
  };
}
