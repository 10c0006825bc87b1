/** Tests file encryption on disk, including cancellation, disk errors, killed processes and source files that change. */

import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { appendFile, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { utf8 } from '../../../../../core/base/bytes.ts';
import { AtomicFile, clearPartialFiles } from '../../../../../core/platform/system/atomic-file.ts';
import { encryptToFile, fileSource, readDecrypted } from '../../../../../core/platform/system/encrypted-file.ts';
import { shownMode } from '../../../../kit/runner/file-mode.ts';

let folder = '';
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'vouchsafe-'));
});
afterEach(() => rm(folder, { recursive: true }));

const bytes = 3_000_000;
const label = { context: utf8('context'), plaintextBytes: bytes, chunkBytes: 65_536 };
const freshKey = () => new Uint8Array(randomBytes(32));

async function sourceFile(): Promise<{ path: string; content: Uint8Array }> {
  const path = join(folder, 'source');
  const content = new Uint8Array(randomBytes(bytes));
  await writeFile(path, content);
  return { path, content };
}

describe('files encrypted to disk', () => {
  test('a source of the expected size is encrypted to a file that only its owner can read', async () => {
    const { path, content } = await sourceFile();
    const outputPath = join(folder, 'out');
    const progress: number[] = [];
    const key = freshKey();
    const onProgress = (done: number) => progress.push(done);
    await encryptToFile({ source: fileSource(path), outputPath, encapsulatedKey: key, label, onProgress });
    expect(progress).toEqual([1 << 20, 2 << 20, bytes]);
    expect((await stat(outputPath)).mode & 0o777).toBe(shownMode(0o600));
    expect(Buffer.compare(await readDecrypted({ inputPath: outputPath, encapsulatedKey: key, label }, buffer), content)).toBe(0);
  });

  test('if the size of the source has changed, the source is refused and no output file remains', async () => {
    const { path, content } = await sourceFile();
    const attempt = () => encryptToFile({ source: fileSource(path), outputPath: join(folder, 'out'), encapsulatedKey: freshKey(), label });
    await appendFile(path, 'x');
    await expect(attempt()).rejects.toMatchObject({ code: 'FILE_SOURCE_CHANGED', data: { expectedBytes: bytes, readBytes: bytes + 1 } });
    await writeFile(path, content.subarray(1));
    await expect(attempt()).rejects.toMatchObject({ code: 'FILE_SOURCE_CHANGED', data: { expectedBytes: bytes, readBytes: bytes - 1 } });
    expect(await readdir(folder)).toEqual(['source']);
  });

  test('an error from the source reaches the caller, and no output file remains', async () => {
    async function* failing(): AsyncGenerator<Uint8Array> {
      yield new Uint8Array(1 << 20);
      throw new Error('the source broke');
    }
    const attempt = encryptToFile({ source: failing(), outputPath: join(folder, 'out'), encapsulatedKey: freshKey(), label });
    await expect(attempt).rejects.toThrow('the source broke');
    expect(await readdir(folder)).toEqual([]);
  });

  test('a failed attempt leaves an earlier output as it was', async () => {
    const { path } = await sourceFile();
    const outputPath = join(folder, 'out');
    await writeFile(outputPath, 'earlier');
    const source = fileSource(path);
    await expect(
      encryptToFile({ source, outputPath, encapsulatedKey: freshKey(), label: { ...label, plaintextBytes: bytes + 1 } }),
    ).rejects.toMatchObject({ code: 'FILE_SOURCE_CHANGED' });
    expect(await readFile(outputPath, 'utf8')).toBe('earlier');
    expect((await readdir(folder)).sort()).toEqual(['out', 'source']);
  });

  test('cancelling removes the unfinished output, while encrypting and while decrypting', async () => {
    const { path } = await sourceFile();
    const key = freshKey();
    const cancelled = () => {
      const controller = new AbortController();
      return { signal: controller.signal, onProgress: () => controller.abort() };
    };
    const outputPath = join(folder, 'out');
    await expect(
      encryptToFile({ source: fileSource(path), outputPath, encapsulatedKey: freshKey(), label, ...cancelled() }),
    ).rejects.toMatchObject({
      code: 'FILE_CANCELLED',
    });
    expect(await readdir(folder)).toEqual(['source']);
    await encryptToFile({ source: fileSource(path), outputPath, encapsulatedKey: key, label });
    await expect(readDecrypted({ inputPath: outputPath, encapsulatedKey: key, label, ...cancelled() }, buffer)).rejects.toMatchObject({
      code: 'FILE_CANCELLED',
    });
    expect((await readdir(folder)).sort()).toEqual(['out', 'source']);
  });

  test('a key cannot be used to encrypt twice', async () => {
    const key = freshKey();
    const empty = { ...label, plaintextBytes: 0 };
    const path = join(folder, 'empty');
    await writeFile(path, '');
    const attempt = () => encryptToFile({ source: fileSource(path), outputPath: join(folder, 'out'), encapsulatedKey: key, label: empty });
    await attempt();
    await expect(attempt()).rejects.toThrow('fresh key');
  });

  test('a missing source or folder is reported', async () => {
    const missing = join(folder, 'missing');
    await expect(
      encryptToFile({ source: fileSource(missing), outputPath: join(folder, 'out'), encapsulatedKey: freshKey(), label }),
    ).rejects.toMatchObject({ code: 'FILE_NOT_READABLE', data: { reason: 'ENOENT' } });
    await expect(
      encryptToFile({ source: fileSource(import.meta.filename), outputPath: join(missing, 'out'), encapsulatedKey: freshKey(), label }),
    ).rejects.toMatchObject({ code: 'DISK_NOT_WRITABLE', data: { reason: 'ENOENT' } });
    expect(await readdir(folder)).toEqual([]);
  });

  test('discarding an unfinished file twice is harmless, and keeps the file that it would have replaced', async () => {
    await writeFile(join(folder, 'out'), 'earlier');
    const file = await AtomicFile.create(join(folder, 'out'));
    await file.write(utf8('half'));
    await file.discard();
    await file.discard();
    expect(await readdir(folder)).toEqual(['out']);
    expect(await readFile(join(folder, 'out'), 'utf8')).toBe('earlier');
  });

  test('a killed process leaves only a partial file, which is cleaned up', async () => {
    const outputPath = join(folder, 'out');
    const child = spawn(process.execPath, [fileURLToPath(new URL('./encrypted-file-child.ts', import.meta.url)), outputPath], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    await once(child.stdout, 'data');
    child.kill('SIGKILL');
    await once(child, 'exit');
    const left = await readdir(folder);
    expect(left).toHaveLength(1);
    expect(left[0]).toMatch(/^\.out\.[0-9a-f]{16}\.partial$/);
    await clearPartialFiles(folder);
    expect(await readdir(folder)).toEqual([]);
  });
});
