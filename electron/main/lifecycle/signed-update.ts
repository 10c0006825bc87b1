/**
 * Accepts an update only if the publisher's Ed25519 key has signed its version, its platform and its files (docs/releasing.md).
 * electron-updater's own check is not enough: on Windows it accepts any file if PowerShell cannot run.
 */
import { createHash, createPublicKey, type KeyObject, sign, verify } from 'node:crypto';
import { type EventEmitter, once } from 'node:events';
import { createReadStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import type { App } from 'electron';
import type { AppUpdater } from 'electron-updater';
import { z } from 'zod';
import { AppError } from '../../../core/base/app-error.ts';
import { say, verbatim } from '../../../core/base/sentence.ts';
import { createQueue } from '../../../core/base/task-queue.ts';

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

/** A downloaded version, with the files that the publisher has signed. */
interface Download extends Release {
  readonly path: string | undefined;
}

/** Downloads signed updates, and installs them when the app quits or on request. */
export class SignedUpdater {
  readonly #updater: AppUpdater;
  readonly #trust: UpdateTrust;
  readonly #squirrel: EventEmitter | undefined;
  /** Calls must not overlap, because electron-updater downloads and installs what its latest check has found. */
  readonly #mutex = createQueue();
  #waiting: Download | null = null;
  #isRestarting = false;

  /** @param squirrel Electron's own `autoUpdater` on macOS, to which electron-updater hands the download. */
  constructor(updater: AppUpdater, trust: UpdateTrust, squirrel?: EventEmitter) {
    this.#squirrel = squirrel;
    this.#updater = updater;
    this.#trust = trust;
    updater.allowDowngrade = false;
    updater.autoDownload = false;
    updater.disableWebInstaller = true;
  }

  get waitingVersion(): string | null {
    return this.#waiting?.version ?? null;
  }

  /**
   * Downloads a newer version, and has it installed when the app quits. Returns that version, or null if there is none.
   * @throws AppError `UPDATE_NOT_SIGNED`, `UPDATE_UNREACHABLE`, `UPDATE_NOT_INSTALLED`
   */
  fetch(): Promise<string | null> {
    return this.#mutex(async () => {
      if (this.#isRestarting) return this.waitingVersion;
      const found = await this.#updater.checkForUpdates().catch(throwUpdateError);
      if (!found?.isUpdateAvailable) return null;
      const release = verifyRelease(found.updateInfo, this.#trust);
      this.#discard();
      const [path] = await this.#updater.downloadUpdate().catch(throwUpdateError);
      const download = { ...release, path };
      if (!(await isIntact(download).catch(throwUpdateError))) throw notSigned();
      await this.#schedule();
      this.#waiting = download;
      return release.version;
    });
  }

  /**
   * Quits the app, installs the waiting version, and starts it. The file is checked again first, because it may have waited for weeks.
   * @throws AppError `UPDATE_NOT_READY`, `UPDATE_NOT_INSTALLED`
   */
  restart(app: App): Promise<void> {
    return this.#mutex(async () => {
      if (this.#isRestarting) return;
      const isReady = this.#waiting !== null && (await isIntact(this.#waiting).catch(() => false)); // the error below covers a lost file
      if (!isReady) {
        this.#discard();
        throw notReady();
      }
      this.#isRestarting = true;
      // The installer of macOS waits until the app has quit.
      if (this.#squirrel) return this.#runSquirrel(this.#squirrel, app, 'before-quit', () => this.#updater.quitAndInstall());
      // The installer of Windows kills a running app, so it starts only after the services have stopped. This listener must run before
      // that of electron-updater, which would install without starting the app again.
      app.prependOnceListener('quit', () => this.#updater.quitAndInstall(true, true));
      app.quit();
    });
  }

  /** The updater schedules the installation only at the end of a download. This second download finds the verified file in its cache. */
  async #schedule(): Promise<void> {
    this.#updater.autoInstallOnAppQuit = true;
    const download = () => this.#updater.downloadUpdate();
    // On macOS, the download ends before Squirrel has unpacked and checked the file, which can still fail.
    if (this.#squirrel) await this.#runSquirrel(this.#squirrel, this.#squirrel, 'update-downloaded', download);
    else await download().catch(throwUpdateError);
  }

  /**
   * Starts a step of Squirrel, and waits for the event that shows its success. Squirrel reports a failure only as an event.
   * After a failure, no version waits, and the next check starts from the beginning.
   */
  async #runSquirrel(squirrel: EventEmitter, emitter: EventEmitter, success: string, start: () => unknown): Promise<void> {
    const ended = new AbortController();
    const { signal } = ended;
    const failure = once(squirrel, 'error', { signal }).then(([error]) => Promise.reject(error));
    const outcome = Promise.race([once(emitter, success, { signal }), failure]);
    try {
      await Promise.all([outcome, Promise.resolve().then(start)]);
    } catch (cause) {
      this.#discard();
      this.#isRestarting = false;
      throw notInstalled(cause);
    } finally {
      ended.abort();
    }
  }

  #discard(): void {
    this.#waiting = null;
    this.#updater.autoInstallOnAppQuit = false;
  }
}

async function isIntact({ path, files }: Download): Promise<boolean> {
  const sha512 = path === undefined ? null : await sha512Of(path);
  return files.some((file) => file.sha512 === sha512);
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

function notReady(): AppError {
  return new AppError('UPDATE_NOT_READY', {
    what: 'The downloaded update is missing or has changed.',
    consequence: 'This version keeps working. Nothing was changed.',
    remedy: 'Look for the update again in Settings. If that fails, quit Vouchsafe and start it again first.',
  });
}

function notInstalled(cause: unknown): AppError {
  return new AppError(
    'UPDATE_NOT_INSTALLED',
    {
      what: say`macOS could not install the downloaded update: ${verbatim(cause instanceof Error ? cause.message : String(cause))}`,
      consequence: 'This version keeps working. Nothing was changed.',
      remedy:
        'Make sure that Vouchsafe is in the Applications folder, and that the disk has free space. Then look for the update again in Settings.',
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
