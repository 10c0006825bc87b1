/** Adds the publisher's signatures to the update metadata that electron-builder wrote (docs/releasing.md, "Updates"). */
import { createPrivateKey, createPublicKey, type KeyObject } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseUpdateInfo } from 'electron-updater/out/providers/Provider.js';
import { ownPlatform, sha512Of, signRelease, type UpdateTrust, verifyRelease } from '../../electron/main/lifecycle/signed-update.ts';

/** Signs with each key in `pems`. One of them must belong to `trust.key`, or the new app could never update itself. */
export async function signUpdates(folder: string, pems: string, trust: UpdateTrust): Promise<void> {
  const keys = (pems.match(/-----BEGIN PRIVATE KEY-----[^-]+-----END PRIVATE KEY-----/g) ?? []).map((pem) => createPrivateKey(pem));
  if (keys.some((key) => key.asymmetricKeyType !== 'ed25519') || !keys.map(publicKeyOf).includes(trust.key))
    throw new Error('VOUCHSAFE_UPDATE_SIGNING_KEYS must hold Ed25519 keys in PEM format, and one must belong to VOUCHSAFE_UPDATE_KEY');
  for (const name of readdirSync(folder).filter((file) => file.endsWith('.yml') && !file.startsWith('builder-'))) {
    const path = join(folder, name);
    const parse = (yaml: string) => parseUpdateInfo(yaml, name, pathToFileURL(path));
    const text = readFileSync(path, 'utf8');
    const signatures = keys.map((key) => signRelease(parse(text), trust.platform, key));
    const signed = `${text.trimEnd()}\nsignatures: ${JSON.stringify(signatures)}\n`;
    for (const { url, sha512 } of verifyRelease(parse(signed), trust).files)
      if ((await sha512Of(join(folder, url))) !== sha512) throw new Error(`${url} does not match its hash in ${name}`);
    writeFileSync(path, signed);
  }
}

export function publicKeyOf(privateKey: KeyObject): string {
  return createPublicKey(privateKey).export({ format: 'der', type: 'spki' }).toString('base64');
}

if (import.meta.main) {
  const { VOUCHSAFE_UPDATE_SIGNING_KEYS: pems = '', VOUCHSAFE_UPDATE_KEY: key = '' } = process.env;
  await signUpdates(process.argv[2] ?? '', pems, { key, platform: ownPlatform });
}
