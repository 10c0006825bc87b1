/** Tests the electron-builder settings. The tests do not build the packages, because some machines cannot build them. */
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { getConfig, validateConfiguration } from 'app-builder-lib/out/util/config/config.js';
import { DebugLogger } from 'builder-util';
import { configureBuildCommand, createYargs, normalizeOptions } from 'electron-builder/out/builder.js';
import { describe, expect, test } from 'vitest';
import { projectRoot } from '../../tidy/project.ts';

type Environment = Record<string, string>;
const { prepareSigning } = (await import(pathToFileURL(path.join(projectRoot, 'scripts/package/signing.mjs')).href)) as {
  prepareSigning(environment: Environment, platform: string): { args: string[]; updateSigning?: Environment };
};
const config = await getConfig(projectRoot, null, null);
const accounts = {
  win32: {
    AZURE_SIGNING_ENDPOINT: 'https://signing.invalid',
    AZURE_SIGNING_ACCOUNT: 'account',
    AZURE_SIGNING_PROFILE: 'profile',
    AZURE_SIGNING_PUBLISHER: 'Example GmbH',
    AZURE_TENANT_ID: 'tenant',
    AZURE_CLIENT_ID: 'client',
    AZURE_CLIENT_SECRET: 'secret',
  },
  darwin: { CSC_LINK: 'p12', CSC_KEY_PASSWORD: 'secret', APPLE_API_KEY: 'key.p8', APPLE_API_KEY_ID: 'id', APPLE_API_ISSUER: 'issuer' },
};
const updates = {
  VOUCHSAFE_UPDATE_URL: 'https://updates.invalid',
  VOUCHSAFE_UPDATE_KEY: 'public',
  VOUCHSAFE_UPDATE_SIGNING_KEYS: 'private',
};

/** Returns the settings that electron-builder makes of these arguments. Throws if it does not accept them. */
async function configWith(args: string[]) {
  const options = normalizeOptions(configureBuildCommand(createYargs()).parse(args));
  const merged = await getConfig(projectRoot, null, options.config as typeof config);
  await validateConfiguration(merged, new DebugLogger(false));
  return merged;
}

test('the AppImage needs no FUSE 2 library, and the macOS app is signed again after the Electron fuses are set', () => {
  expect(config).toMatchObject({ toolsets: { appimage: '1.0.3' }, electronFuses: { resetAdHocDarwinSignature: true } });
});

test("the Windows installer narrows electron-builder's search for running programs to the app's executable", () => {
  const read = (file: string) => readFileSync(path.join(projectRoot, file), 'utf8');
  expect(read(String(config.nsis?.include))).toMatch(/!macro customCheckAppRunning.*\$INSTDIR "\S+\{APP_EXECUTABLE_FILENAME\}"/s);
  // Our script relies on this use of $INSTDIR, which a new electron-builder could change.
  const template = read('node_modules/app-builder-lib/templates/nsis/include/allowOnlyOneInstallerInstance.nsh');
  expect(template.match(/.{12}\$INSTDIR./g)).toEqual(["StartsWith('$INSTDIR'", "StartsWith('$INSTDIR'"]);
});

test('the deb prefers the real ALSA library, and the rpm names libraries instead of packages', () => {
  expect(config.deb?.depends).toEqual(expect.arrayContaining(['libasound2t64 | libasound2', 'libgbm1']));
  expect(config.rpm?.depends).toEqual(expect.arrayContaining(['libasound.so.2()(64bit)', 'libgbm.so.1()(64bit)']));
});

test('every systemd service restarts after any exit, because Electron exits with 0 when it loses D-Bus', () => {
  const folder = path.join(projectRoot, 'scripts/package/linux/systemd');
  const settingsIn = (file: string) => readFileSync(path.join(folder, file), 'utf8').match(/^Restart=.*/gm) ?? [];
  expect(settingsIn('vouchsafe-.service.d/10-shared.conf')).toEqual(['Restart=always']);
  expect(globSync('**/*.{service,conf}', { cwd: folder }).flatMap(settingsIn)).toEqual(['Restart=always']);
});

describe.each(Object.entries(accounts))('an installer for %s', (platform, account) => {
  test('is marked as unsigned and gets no updates if all secrets of the account are empty', async () => {
    const environment = { ...updates, ...Object.fromEntries(Object.keys(account).map((name) => [name, ''])) };
    const { args, updateSigning } = prepareSigning(environment, platform);
    const { artifactName, publish, extraMetadata } = await configWith(args);
    expect(artifactName).toBe(config.artifactName?.replace('.', '-unsigned.'));
    expect([publish, extraMetadata.updateKey, updateSigning]).toEqual([null, undefined, undefined]);
    expect(Object.keys(environment)).toEqual(['VOUCHSAFE_UPDATE_URL', 'VOUCHSAFE_UPDATE_KEY', 'CSC_IDENTITY_AUTO_DISCOVERY']);
  });

  test('must be signed if there is an account, and needs no address for updates', async () => {
    const { args } = prepareSigning({ ...account }, platform);
    expect(await configWith(args)).toMatchObject({ forceCodeSigning: true, artifactName: config.artifactName, publish: null });
  });

  test("gets the publisher's address for updates, and only the signer gets the private key", async () => {
    const environment = { ...account, ...updates };
    const { args, updateSigning } = prepareSigning(environment, platform);
    expect(await configWith(args)).toMatchObject({ publish: { url: 'https://updates.invalid' }, extraMetadata: { updateKey: 'public' } });
    expect(updateSigning).toMatchObject(updates);
    expect(environment).not.toHaveProperty('VOUCHSAFE_UPDATE_SIGNING_KEYS');
  });

  test('is refused if one setting is missing, or if updates would come without TLS', () => {
    const all = { ...account, ...updates };
    for (const name of Object.keys(all)) expect(() => prepareSigning({ ...all, [name]: '' }, platform)).toThrow(`also needs ${name}.`);
    expect(() => prepareSigning({ ...all, VOUCHSAFE_UPDATE_URL: 'http://updates.invalid' }, platform)).toThrow('https://');
  });
});

test('a Linux package needs no account, and gets no updates', () => {
  expect(prepareSigning({ ...updates }, 'linux')).toEqual({ isUnsigned: false, args: [] });
});
