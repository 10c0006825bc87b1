/** Tests downloads over a simulated line, on a virtual clock. */
import { hash, randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import type { IncomingHttpHeaders } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, onTestFinished, test, vi } from 'vitest';
import { protocol } from '../../../../../core/base/release.ts';
import { ProxyClient } from '../../../../../core/platform/clients/proxy.ts';
import { send } from '../../../../../core/platform/http/connection/outgoing.ts';
import { protocolHeaders } from '../../../../../core/platform/rules/messages/protocol.ts';
import { systemClock } from '../../../../../core/platform/system/system-clock.ts';
import { systemRandom } from '../../../../../core/platform/system/system-random.ts';

vi.mock('../../../../../core/platform/http/connection/outgoing.ts');

const content = randomBytes(10 * 2 ** 20);

/** Downloads a key over a line whose speed in kbit/s depends on the offset. Returns the requested sizes in KiB. */
async function downloadKey(speedAt: (offset: number) => number): Promise<number[]> {
  const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-download-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  vi.useFakeTimers({ toFake: ['performance', 'setInterval', 'clearInterval', 'setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const sizes: number[] = [];
  vi.mocked(send).mockImplementation(async (_, { headers, signal }) => {
    const [start = 0, end = 0] = headers?.range?.match(/\d+/g)?.map(Number) ?? [];
    const part = content.subarray(start, end + 1);
    sizes.push(part.length / 1024);
    function* body() {
      vi.advanceTimersByTime((8 * part.length) / speedAt(start));
      signal.throwIfAborted();
      yield part;
    }
    // The whole range arrives at once, so the line is silent until then.
    const fields: IncomingHttpHeaders = { [protocolHeaders.response]: String(protocol) };
    const response = { statusCode: 206, headers: fields, socket: { bytesRead: 0 } };
    return Object.assign(Readable.from(body()), response) as Awaited<ReturnType<typeof send>>;
  });
  const client = new ProxyClient({ url: 'https://node.example', index: 1, signingKey: '0x', clock: systemClock, random: systemRandom });
  const destination = join(folder, 'key');
  await client.downloadArtifact({ sha256: `0x${hash('sha256', content)}`, bytes: content.length, destination });
  expect(readFileSync(destination).equals(content)).toBe(true);
  return sizes;
}

test('finishes at 9 kbit/s without asking for a byte twice', async () => {
  expect(await downloadKey(() => 9)).toEqual([64, ...Array(636).fill(16)]);
});

test('soon asks for the largest range on a fast line', async () => {
  expect(await downloadKey(() => 100_000)).toEqual([64, 256, 1024, 4096, 4096, 704]);
});

test('goes on with smaller ranges if the line becomes slow', async () => {
  const sizes = await downloadKey((offset) => (offset < 2 ** 20 ? 100_000 : 128));
  expect(sizes.slice(3, 7)).toEqual([4096, 16, 64, 78.125]);
});

test('gives up if even the smallest range does not arrive', async () => {
  await expect(downloadKey((offset) => (offset === 0 ? 100_000 : 1))).rejects.toMatchObject({ code: 'SERVICE_UNREACHABLE' });
});
