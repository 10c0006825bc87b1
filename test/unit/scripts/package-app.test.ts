/** Tests the electron-builder settings. The tests do not build the packages, because some machines cannot build them. */
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { getConfig, validateConfiguration } from 'app-builder-lib/out/util/config/config.js';
import { DebugLogger } from 'builder-util';
import { expect, test } from 'vitest';
import { projectRoot } from '../../tidy/project.ts';

const { cloudSigningWords } = (await import(pathToFileURL(path.join(projectRoot, 'scripts/package/package-app.mjs')).href)) as {
  cloudSigningWords(environment: Record<string, string>): string[];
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

test('electron-builder accepts the configuration, including the cloud signing options', async () => {
  const azureSignOptions = Object.fromEntries(
    cloudSigningWords(signing).map((word) => word.replace('-c.win.azureSignOptions.', '').split('=')),
  );
  await expect(
    validateConfiguration({ ...config, win: { ...config.win, azureSignOptions } }, new DebugLogger(false)),
  ).resolves.toBeUndefined();
});

test('requires either all signing settings or none', () => {
  expect(cloudSigningWords({})).toEqual([]);
  expect(() => cloudSigningWords({ ...signing, AZURE_SIGNING_PROFILE: '' })).toThrow('also needs AZURE_SIGNING_PROFILE');
});
