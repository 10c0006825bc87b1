/** The pieces of a transfer and the choice of its source, on a virtual clock. */
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { AppError } from '../../../../../../core/base/app-error.ts';
import { english } from '../../../../../../core/base/sentence.ts';
import { pieceBytes, Transfer } from '../../../../../../core/platform/http/connection/transfer.ts';
import { watchTransfers } from '../../../../../../core/platform/http/connection/transfer-notices.ts';
import { type Progress, withTransferProgress } from '../../../../../../core/platform/member/work/progress.ts';
import { downloadFromFastest } from '../../../../../../core/platform/rules/messages/fastest-download.ts';

const sentences = { what: 'It failed.', consequence: 'Nothing was lost.', remedy: 'Try again.' };
const timedOut = new AppError('SERVICE_UNREACHABLE', sentences, { cause: new DOMException('late', 'TimeoutError') });

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
});

/** Uploads 10 MB, and returns the pieces' sizes and the notices. */
async function upload(bytesPerMs: number) {
  const transfer = new Transfer('upload', 1e7);
  const sizes: number[] = [];
  const notices: string[] = [];
  await watchTransfers(
    (notice) => notices.push(english(notice)),
    async () => {
      for (let offset = 0; offset < 1e7; offset += sizes.at(-1) ?? 0) {
        const bytes = Math.min(transfer.nextBytes, 1e7 - offset);
        sizes.push(bytes);
        await transfer.piece(offset, bytes, async () => vi.advanceTimersByTime(bytes / bytesPerMs));
      }
    },
  );
  return { sizes, notices };
}

test.each([8, 125])('at %i kB a second, a piece holds five seconds of the transfer', async (bytesPerMs) => {
  const { sizes } = await upload(bytesPerMs);
  for (const bytes of sizes.slice(2, -1)) expect(bytes / bytesPerMs / 1000).toBeCloseTo(5, 1);
});

test('a long transfer reports its size and the time left, and a quick one is silent', async () => {
  const { notices } = await upload(50);
  expect([notices[0], notices.at(-1)]).toEqual(['Uploaded 0.3 of 10 MB, about 3 minutes left', 'Uploaded 10 of 10 MB']);
  expect(await upload(50_000)).toMatchObject({ notices: [], sizes: expect.arrayContaining([pieceBytes.max]) });
});

test('a window sees two uploads side by side as one, and no bare fraction hides the notice', async () => {
  const shown: string[] = [];
  const show = ({ fraction, transfer }: Progress) => void shown.push(transfer === undefined ? String(fraction) : english(transfer));
  await withTransferProgress(show, async (onStep) => {
    onStep({ step: 'upload', fraction: 0 });
    const transfers = [new Transfer('upload', 2e6), new Transfer('upload', 2e6)];
    for (const offset of [0, 1e6])
      for (const transfer of transfers) {
        await transfer.piece(offset, 1e6, async () => vi.advanceTimersByTime(6_000));
        onStep({ step: 'upload', fraction: (offset + 1e6) / 2e6 });
      }
  });
  expect(shown.map((text) => text.split(',')[0])).toEqual([
    '0',
    'Uploaded 1 of 2 MB',
    'Uploaded 2 of 4 MB',
    'Uploaded 3 of 4 MB',
    'Uploaded 4 of 4 MB',
    '1',
  ]);
});

test('after a timeout, a transfer goes on with small pieces until it makes no progress', async () => {
  const transfer = new Transfer('download', 1e7);
  const sizes: number[] = [];
  const resume = async () => {
    if (sizes.push(transfer.nextBytes) < 3) await transfer.piece(sizes.length, 1, async () => undefined);
    throw timedOut;
  };
  await expect(transfer.persist(resume)).rejects.toBe(timedOut);
  expect(sizes).toEqual([pieceBytes.first, pieceBytes.min, pieceBytes.min]);
});

test('sending the same piece again is no progress', async () => {
  const transfer = new Transfer('upload', 1e7);
  let attempts = 0;
  const resume = async () => {
    if (++attempts < 100) await transfer.piece(0, 1, async () => undefined);
    throw timedOut;
  };
  await expect(transfer.persist(resume)).rejects.toBe(timedOut);
  expect(attempts).toBe(2);
});

/** Each source is a speed in kB a second, or 0 if it is off. Returns the positions that were asked. */
async function askedOf(speeds: readonly number[]): Promise<number[]> {
  const asked: number[] = [];
  const sources = speeds.map((bytesPerMs, position) => ({
    async downloadCiphertext({ givesUpIfSlow }: { readonly givesUpIfSlow?: boolean }) {
      asked.push(position);
      if (bytesPerMs === 0) throw timedOut;
      if (givesUpIfSlow && bytesPerMs < 70) throw new AppError('DOWNLOAD_TOO_SLOW', sentences, { data: { bytesPerMs } });
    },
  }));
  await downloadFromFastest(sources, 0, { sha256: '0x', bytes: 1, destination: '' });
  return asked;
}

test.each([
  ['stays with a fast storage node', [100, 200], [0]],
  ['leaves one that trickles', [3, 0, 200], [0, 1, 2]],
  ['goes on with the fastest if the link is slow', [3, 20, 0, 10], [0, 1, 2, 3, 1]],
  ['stays with the only one', [3], [0]],
])('a download %s', async (_, speeds, asked) => {
  expect(await askedOf(speeds)).toEqual(asked);
});

test('a download reports the failure of the chosen storage node', async () => {
  await expect(askedOf([0, 200])).rejects.toBe(timedOut);
});

test('a storage node that always answers "too slow" does not pass for a finished download', async () => {
  const refusal = new AppError('DOWNLOAD_TOO_SLOW', sentences);
  const sources = [refusal, timedOut].map((error) => ({ downloadCiphertext: () => Promise.reject(error) }));
  await expect(downloadFromFastest(sources, 0, { sha256: '0x', bytes: 1, destination: '' })).rejects.toBe(refusal);
});
