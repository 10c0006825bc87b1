/**
 * Accepts an update only if the publisher's Ed25519 key has signed its version, its platform and its files (docs/releasing.md).
 * electron-updater's own check is not enough: on Windows it accepts any file if PowerShell cannot run.
 */
import { createHash, createPublicKey, type KeyObject, sign, verify } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import type { AppUpdater } from 'electron-updater';
import { z } from 'zod';
import { AppError } from '../../../core/base/app-error.ts';

const fileShape = z.object({ url: z.string().max(500), sha512: z.base64().length(88), isAdminRightsRequired: z.boolean().default(false) });
/** The fields of `latest.yml` that decide what is installed. */
const releaseShape = z.object({
  version: z.string().max(100),
  minimumSystemVersion: z.string().max(100).default(''),
  files: z.array(fileShape).min(1).max(10),
  /** A web installer would download further files, which the signature does not cover. */
  packages: z.never().optional(),
});
const signedShape = releaseShape.extend({ signatures: z.array(z.base64().length(88)).max(10) });
type Release = z.infer<typeof releaseShape>;

/** What an installed app requires of its updates. */
export interface UpdateTrust {
  /** The publisher's public key: SPKI, in base64. */
  readonly key: string;
  /** Such as `win32-x64`. */
  readonly platform: string;
}

export const ownPlatform = `${process.platform}-${process.arch}`;

/** Returns the bytes that the publisher signs. Apps that are already installed compute the same bytes, so the format must never change. */
function signedBytes({ version, minimumSystemVersion, files }: Release, platform: string): Buffer {
  const listed = files.map(({ url, sha512, isAdminRightsRequired }) => [url, sha512, isAdminRightsRequired]);
  return Buffer.from(JSON.stringify(['vouchsafe-update-1', version, platform, minimumSystemVersion, listed]));
}

/** Returns the signature for the parsed content of a `latest.yml`. */
export function signRelease(info: unknown, platform: string, privateKey: KeyObject): string {
  return sign(null, signedBytes(releaseShape.parse(info), platform), privateKey).toString('base64');
}

/**
 * Verifies the publisher's signature in the parsed content of a `latest.yml`, and returns the release.
 * @throws AppError `UPDATE_NOT_SIGNED`
 */
export function verifyRelease(info: unknown, trust: UpdateTrust): Release {
  const release = signedShape.safeParse(info).data;
  if (release === undefined) throw notSigned();
  const key = createPublicKey({ key: Buffer.from(trust.key, 'base64'), format: 'der', type: 'spki' });
  const bytes = signedBytes(release, trust.platform);
  if (!release.signatures.some((signature) => verify(null, bytes, key, Buffer.from(signature, 'base64')))) throw notSigned();
  return release;
}

/**
 * Downloads a newer version, and has it installed when the app quits. Returns that version, or null if there is none.
 * Calls must not overlap, because the updater downloads what its latest check has found.
 * @throws AppError `UPDATE_NOT_SIGNED`, `UPDATE_UNREACHABLE`
 */
export async function fetchSignedUpdate(updater: AppUpdater, trust: UpdateTrust): Promise<string | null> {
  updater.allowDowngrade = false;
  updater.autoDownload = false;
  updater.disableWebInstaller = true;
  const found = await updater.checkForUpdates().catch(throwUpdateError);
  if (!found?.isUpdateAvailable) return null;
  const { version, files } = verifyRelease(found.updateInfo, trust);
  updater.autoInstallOnAppQuit = false;
  const [path] = await updater.downloadUpdate().catch(throwUpdateError);
  const sha512 = path === undefined ? null : await sha512Of(path).catch(throwUpdateError);
  if (!files.some((file) => file.sha512 === sha512)) throw notSigned();
  // The updater schedules the installation only at the end of a download. This second call finds the verified file in its cache.
  updater.autoInstallOnAppQuit = true;
  await updater.downloadUpdate().catch(throwUpdateError);
  return version;
}

export async function sha512Of(path: string): Promise<string> {
  const hash = createHash('sha512');
  await pipeline(createReadStream(path), hash);
  return hash.digest('base64');
}

function throwUpdateError(cause: NodeJS.ErrnoException): never {
  if (cause.code === 'ERR_CHECKSUM_MISMATCH' || cause.code === 'ERR_UPDATER_INVALID_SIGNATURE') throw notSigned(cause);
  throw new AppError(
    'UPDATE_UNREACHABLE',
    {
      what: 'Vouchsafe could not check for a newer version.',
      consequence: 'This version keeps working. Nothing was changed.',
      remedy: 'Check the connection to the internet and try again later.',
    },
    { cause },
  );
}

function notSigned(cause?: unknown): AppError {
  return new AppError(
    'UPDATE_NOT_SIGNED',
    {
      what: "Vouchsafe refused an update, because the update does not match the publisher's signature.",
      consequence: 'This version keeps working. Nothing was changed.',
      remedy: 'Try again later. If this happens again, tell the publisher of Vouchsafe.',
    },
    cause === undefined ? {} : { cause },
  );
}
