/** Reads pipes and devices, which have no size and may never end. */
import { execFileSync } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { say } from '../../../../../core/base/sentence.ts';
import { readPassphrase } from '../../../../../core/platform/home/passphrase-input.ts';
import { readCertificate } from '../../../../../core/platform/http/certificates/service-certificate.ts';
import { KeyedFile } from '../../../../../core/platform/system/keyed-file.ts';
import { textFile } from '../../../../../core/platform/system/text-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'pipes-'));
afterAll(() => rmSync(folder, { recursive: true }));
const pipe = join(folder, 'pipe');
execFileSync('mkfifo', [pipe]);

test('refuses a device that never ends', async () => {
  await expect(textFile('/dev/zero', say`the template`)).rejects.toMatchObject({ code: 'FILE_TOO_LARGE' });
  expect(() => readCertificate({ certificate: '/dev/zero', privateKey: '/dev/zero' })).toThrow('is larger than');
});

test('reads all that a pipe sends', async () => {
  const text = 'x'.repeat(300_000);
  const [read] = await Promise.all([textFile(pipe, say`the template`), writeFile(pipe, text)]);
  expect(read).toBe(text);
});

test('waits for a passphrase in a non-blocking pipe, as standard input is', async () => {
  const fd = openSync(pipe, constants.O_RDWR | constants.O_NONBLOCK);
  const reading = readPassphrase({ fd });
  writeSync(fd, 'correct horse\n');
  expect(await reading.finally(() => closeSync(fd))).toBe('correct horse');
});

test('does not wait for a pipe that was given as a certificate or as evidence', async () => {
  expect(() => readCertificate({ certificate: pipe, privateKey: pipe })).toThrow(
    expect.objectContaining({ code: 'SERVICE_CERTIFICATE_UNUSABLE' }),
  );
  const file = await KeyedFile.open({ path: pipe, key: null });
  expect(file.size).toBe(0);
  await file.close();
});
