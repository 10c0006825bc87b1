/**
 * Settings for Caddy with the manual's Caddyfile, and for Pebble, a certificate authority for tests.
 * Use them only in a program that `playIsolated` runs. Pebble really validates the host name, on port 443.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { issueCertificate, makeAuthority } from '../../../core/platform/http/certificates/certificate-authority.ts';
import { fencedText, sectionText } from '../commands/manual-commands.ts';
import { switchAddress } from './network-namespaces.ts';

const pageCaddyfile = fencedText(sectionText('docs/operate/firewalls.md', 'With Caddy'), 'caddyfile');
/** Caddy renews a certificate when a third of this time is left. */
const VALIDITY_SECONDS = 120;
const acmeAddress = `${switchAddress}:14000`;
const managementAddress = `${switchAddress}:15000`;
/** Issues the certificate of Pebble's own ports. */
const authority = makeAuthority();

/** Returns the command that starts Pebble. */
export function writePebbleSettings(folder: string): string[] {
  const { cert, key } = issueCertificate(authority, switchAddress);
  const pebble = {
    listenAddress: acmeAddress,
    managementListenAddress: managementAddress,
    certificate: join(folder, 'pebble.pem'),
    privateKey: join(folder, 'pebble.key'),
    httpPort: 80,
    tlsPort: 443,
    certificateValidityPeriod: VALIDITY_SECONDS,
  };
  writeFileSync(pebble.certificate, cert);
  writeFileSync(pebble.privateKey, key);
  writeFileSync(join(folder, 'pebble.json'), JSON.stringify({ pebble }));
  return [
    'env',
    'PEBBLE_VA_NOSLEEP=1',
    'PEBBLE_WFE_NONCEREJECT=0',
    'PEBBLE_AUTHZREUSE=0',
    'pebble',
    '-config',
    join(folder, 'pebble.json'),
  ];
}

/** Returns the root of the certificates that the running Pebble issues. */
export async function fetchPebbleRoot(): Promise<string> {
  const [response] = await once(get(`https://${managementAddress}/roots/0`, { ca: authority.cert, agent: false }), 'response');
  return text(response);
}

/** Returns the command that starts Caddy. The page's file gets Pebble as its only issuer, and more frequent checks for a due renewal. */
export function writeCaddySettings(folder: string, nodeHost: string): string[] {
  const afterFirstBrace = /^\{\n(.*)/s.exec(pageCaddyfile)?.[1];
  assert.ok(afterFirstBrace, "the page's Caddyfile must start with global options");
  const rootFile = join(folder, 'pebble-ports.pem');
  writeFileSync(rootFile, authority.cert);
  const caddyfile = `{
    cert_issuer acme {
      dir https://${acmeAddress}/dir
      test_dir https://${acmeAddress}/dir
      trusted_roots ${rootFile}
    }
    renew_interval 2s
    ${afterFirstBrace.replace('127.0.0.1', nodeHost)}`;
  writeFileSync(join(folder, 'Caddyfile'), caddyfile);
  return ['env', `XDG_DATA_HOME=${folder}`, `XDG_CONFIG_HOME=${folder}`, 'caddy', 'run', '--config', join(folder, 'Caddyfile')];
}
