/** Tests the electron-builder settings. The tests do not build the packages, because some machines cannot build them. */
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { getConfig, validateConfiguration } from 'app-builder-lib/out/util/config/config.js';
import { DebugLogger } from 'builder-util';
import { expect, test } from 'vitest';
import { projectRoot } from '../../tidy/project.ts';

const { cloudSigningWords, takeUpdateSigning } = (await import(
  pathToFileURL(path.join(projectRoot, 'scripts/package/package-app.mjs')).href
)) as {
  cloudSigningWords(environment: Record<string, string>): string[];
  takeUpdateSigning(environment: Record<string, string>, platform: string): Record<string, string> | undefined;
};
const config = await getConfig(projectRoot, null, null);
const signing = {
  AZURE_SIGNING_ENDPOINT: 'https://signing.invalid',
  AZURE_SIGNING_ACCOUNT: 'account',
  AZURE_SIGNING_PROFILE: 'profile',
  AZURE_SIGNING_PUBLISHER: 'Example GmbH',
};

test('the AppImage needs no FUSE 2 library, and the macOS app is signed again after the Electron fuses are set', () => {
  expect(config).toMatchObject({ toolsets: { appimage: '1.0.3' }, electronFuses: { resetAdHocDarwinSignature: true } });
});

test('the deb prefers the real ALSA library, and the rpm names libraries instead of packages', () => {
  expect(config.deb?.depends).toEqual(expect.arrayContaining(['libasound2t64 | libasound2', 'libgbm1']));
  expect(config.rpm?.depends).toEqual(expect.arrayContaining(['libasound.so.2()(64bit)', 'libgbm.so.1()(64bit)']));
});

test('electron-builder accepts the configuration, including the cloud signing options', async () => {
  const azureSignOptions = Object.fromEntries(
    cloudSigningWords(signing).map((word) => word.replace('-c.win.azureSignOptions.', '').split('=')),
  );
  await expect(
    validateConfiguration({ ...config, win: { ...config.win, azureSignOptions } }, new DebugLogger(false)),
  ).resolves.toBeUndefined();
});

test('a package that updates itself needs both update keys, and only the signer gets the private one', () => {
  const url = { VOUCHSAFE_UPDATE_URL: 'https://updates.invalid' };
  expect(takeUpdateSigning({}, 'win32')).toBeUndefined();
  expect(takeUpdateSigning({ ...url }, 'linux')).toBeUndefined();
  expect(() => takeUpdateSigning({ ...url }, 'darwin')).toThrow('VOUCHSAFE_UPDATE_KEY and VOUCHSAFE_UPDATE_SIGNING_KEYS');
  const environment = { ...url, VOUCHSAFE_UPDATE_KEY: 'public', VOUCHSAFE_UPDATE_SIGNING_KEYS: 'private' };
  expect(takeUpdateSigning(environment, 'win32')).toHaveProperty('VOUCHSAFE_UPDATE_SIGNING_KEYS', 'private');
  expect(environment).toEqual({ ...url, VOUCHSAFE_UPDATE_KEY: 'public' });
});

test('requires either all signing settings or none', () => {
  expect(cloudSigningWords({})).toEqual([]);
  expect(() => cloudSigningWords({ ...signing, AZURE_SIGNING_PROFILE: '' })).toThrow('also needs AZURE_SIGNING_PROFILE');
});
