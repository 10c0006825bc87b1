/** A single operator replaces the TLS certificates of a running network on an external chain. */
import { cpSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { english } from '../../../core/base/sentence.ts';
import { ruleOnCertificates } from '../../../core/network/authority/certificate-rule.ts';
import { infoAt } from '../../../core/network/company/authority-cards.ts';
import { issueCertificate, makeAuthority } from '../../../core/platform/http/certificates/certificate-authority.ts';
import { probeCertificate } from '../../../core/platform/http/certificates/certificate-probe.ts';
import { networkFolders } from '../../../core/platform/network-file/folders.ts';
import { type HeldNetwork, networkIn, renewNetworkFile } from '../../../core/platform/network-file/renewal.ts';
import { certifiedUrls, issuerCode } from '../../../core/platform/rules/network/network-certificates.ts';
import { type Network, readNetworkFile, signNetworkFile } from '../../../core/platform/rules/network/network-file.ts';
import { renewCertificates } from '../../../core/program/operator/changes/certificate-change.ts';
import { createNetwork } from '../../../core/program/operator/founding/creation.ts';
import { repeated, operatorKey as strangerKey } from '../../kit/networks/network-file.ts';
import { type Site, startSite } from '../../kit/networks/trade-network.ts';
import { asService } from '../../kit/services/protocol.ts';

const strangerRoot = makeAuthority();
const strangerIssuer = { host: 'localhost', certificate: strangerRoot.cert };
let site: Site;
let first: HeldNetwork;
let services: string[];

const renew = (onSealed: (code: string) => void = vi.fn()) => renewCertificates(site.plan.home, site.plan.lock, onSealed);
const probes = ({ authority }: Network) => Promise.all(certifiedUrls(first.network).map((url) => probeCertificate({ url, authority })));
const all = (result: string) => services.map(() => result);

function changedFile(change: object, { text, network } = first): HeldNetwork {
  const changed = signNetworkFile({ ...JSON.parse(text).network, serial: network.serial + 1, ...change }, strangerKey);
  return { ...readNetworkFile(changed), text: changed };
}

beforeAll(async () => {
  site = await startSite(() => undefined);
  await createNetwork({ ...site.plan, reach: { host: 'localhost' } });
  first = await networkIn(site.plan.home);
  const { pkg, proxies } = networkFolders(site.plan.home, site.plan);
  services = [pkg, ...proxies];
});
afterAll(() => site.end());

test('an authority asks its operator only if the file changes nothing but the root certificate', () => {
  const rule = (change: object, known = first) => ruleOnCertificates(known, changedFile(change, known).text);
  const ruling = rule({ authority: strangerIssuer });
  expect(ruling.kind === 'ask' && english(ruling.words)).toContain(issuerCode(strangerIssuer));
  const withoutCheckpoint = changedFile({ chain: { ...first.network.chain, genesisHash: repeated('01', 32) } });
  const refused = [
    rule({ authority: strangerIssuer, name: 'Another name' }),
    rule({ authority: { ...strangerIssuer, host: 'other.invalid' } }),
    rule({ authority: { ...strangerIssuer, certificate: issueCertificate(strangerRoot, 'localhost').cert } }),
    rule({ authority: { ...strangerIssuer, certificate: '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n' } }),
    rule({ authority: undefined }),
    rule({ authority: strangerIssuer }, withoutCheckpoint),
  ];
  expect(refused.map(({ kind }) => kind)).toEqual(refused.map(() => 'refuse'));
});

test("a member refuses a stranger's network file, and sends an unknown server only the request for that file", async () => {
  const requests = new Set<string>();
  const server = createServer(
    issueCertificate(strangerRoot, 'localhost'),
    asService((request, response) => {
      requests.add(`${request.method} ${request.url}`);
      response.end(JSON.stringify({ version: 2, file: changedFile({ authority: strangerIssuer }).text }));
    }),
  );
  await new Promise<void>((resolve) => server.listen(Number(new URL(first.network.pkg.url).port), '127.0.0.1', resolve));
  onTestFinished(() => server[Symbol.asyncDispose]());
  expect(await renewNetworkFile(site.folder, first)).toBeUndefined();
  await expect(infoAt({ url: first.network.pkg.url, authority: first.network.authority })).rejects.toThrow('renewed its certificates');
  expect([...requests]).toEqual(['GET /v2/network']);
});

test('refuses a network without its own certificate authority or without a checkpoint', async () => {
  const file = join(site.plan.home, 'network.json');
  onTestFinished(() => writeFileSync(file, first.text));
  writeFileSync(file, changedFile({ authority: undefined }).text);
  await expect(renew()).rejects.toThrow('no certificate authority of its own');
  writeFileSync(file, changedFile({ authorities: undefined, chain: { ...first.network.chain, genesisHash: repeated('01', 32) } }).text);
  await expect(renew()).rejects.toThrow('has no checkpoint');
});

test('refuses if the home of a running service is elsewhere', async () => {
  const original = services[1] as string;
  const moved = join(site.folder, 'moved');
  renameSync(original, moved);
  await site.start(moved);
  await expect(renew()).rejects.toThrow('is not in this folder');
  await site.stop(moved);
  cpSync(moved, original, { recursive: true });
});

test('services keep their certificates until an interrupted renewal is finished, and a member then follows', async () => {
  const interrupt = vi.fn(() => {
    throw new Error('interrupted');
  });
  await expect(renew(interrupt)).rejects.toThrow('interrupted');
  for (const service of services) await site.start(service);
  expect(await probes(first.network)).toEqual(all('trusted'));

  const { network, code, ...outcome } = await renew();
  expect(interrupt).toHaveBeenCalledWith(code);
  expect(outcome).toEqual({ isResumed: true, unswitched: [] });
  expect(await probes(network)).toEqual(all('trusted'));
  expect(await probes(first.network)).toEqual(all('untrusted'));
  // A service polls for its file only every ten seconds, and a restart is quicker.
  await site.stop(services[0] as string);
  await site.start(services[0] as string);
  expect((await renewNetworkFile(site.folder, first))?.network).toEqual(network);
});

test('a second renewal covers stopped services and a home from an old backup', async () => {
  for (const service of services) await site.stop(service);
  writeFileSync(join(services[1] as string, 'certificate.sealed'), readFileSync(join(site.folder, 'moved', 'certificate.sealed')));
  const { network, isResumed } = await renew();
  expect({ isResumed, serial: network.serial }).toEqual({ isResumed: false, serial: first.network.serial + 2 });
  for (const service of services) await site.start(service);
  expect(await probes(network)).toEqual(all('trusted'));
  expect((await renewNetworkFile(site.folder, first))?.network).toEqual(network);
});
