/**
 * Tests what a command says before it sends something that the app would not send. The commands run with their real options, against a
 * member that has prepared responses. The member fails the first call without a response, which is the step that sends.
 */
import { expect, test, vi } from 'vitest';
import { AppError } from '../../../../../core/base/app-error.ts';
import { runEmbedded } from '../../../../../core/cli/command-line.ts';
import { withMember } from '../../../../../core/cli/homes/unlock.ts';
import type { Call } from '../../../../../core/platform/member/work/member-context.ts';

vi.mock('../../../../../core/cli/homes/unlock.ts', () => ({ withMember: vi.fn() }));
vi.mock('../../../../../core/cli/network/address-warning.ts', () => ({ warnOfAddress: vi.fn() }));
vi.mock('../../../../../core/cli/datasets/misread-units.ts', () => ({ warnOfMisreadUnits: vi.fn() }));
vi.mock('../../../../../core/cli/trades/trust-text.ts', () => ({ printBeforeFirstTrade: vi.fn() }));

const id = `0x${'ab'.repeat(32)}`;
const original = { name: 'pump.csv', bytes: 1, isIncluded: true, beyond: [] };
const plan = { warnings: [], notes: [], becomesPublic: [] };
const member = {
  'dataset.current': { datasetId: id },
  'dataset.get': { state: 'imported', hasOriginal: true, fileBytes: 1, rows: 1, columns: [] },
  'offer.dryRun': { words: { slots: [] }, slots: [], columns: [] },
  'offer.contents': { columns: [], rows: 1, period: null, asked: [], original, notes: [], provingSeconds: 0 },
  'catalogue.own': null,
  'listing.mine': { items: [] },
  'listing.suggest': { original: { ...original, isIncluded: false } },
  'feed.list': [],
  'source.list': [{ name: 'hall' }],
  'source.series': { items: [{ name: 'press.temp' }] },
  'share.plan': { ...plan, columns: [], sealed: false },
  'feed.plan': {
    ...plan,
    conditions: { slots: [] },
    periods: [],
    suggested: [],
    proofs: 0,
    suggestedPromise: { coverage: 95, maxGapSeconds: null },
    suggestedEvery: null,
    suggestedTakes: [],
    suggestedPeriodSeconds: null,
  },
};

/** Runs a command with `--json`, and returns what stands on standard error when the command calls the operation `sending`. */
async function saidBefore(sending: string, line: string, changed: object = {}): Promise<string> {
  const responses: Record<string, unknown> = { ...member, ...changed };
  let errors = '';
  let reached: { operation: string; said: string } | undefined;
  const call = async (operation: string) => {
    if (operation in responses) return responses[operation];
    reached = { operation, said: errors };
    throw new AppError('CHAIN_UNREACHABLE', { what: 'Stopped.', consequence: 'Nothing was sent.', remedy: 'None.' });
  };
  vi.mocked(withMember).mockImplementation((_, work) => work(call as Call));
  const output: string[] = [];
  const terminal = {
    stdout: { write: (text: string) => output.push(text) },
    stderr: { write: (text: string) => (errors += text) },
    exitCode: 0,
  };
  await runEmbedded(`${line} --home nowhere --json`.split(' '), terminal);
  expect(reached?.operation, errors).toBe(sending);
  expect(output.join('')).not.toMatch(/the app/);
  return reached?.said ?? '';
}

const feed = 'feed add press --source hall --price 1';
const share = 'share add hall --with Acme --out nowhere.vouchsafe-share';
const ownFeed = `${feed} --period 1d --columns press.temp`;

test.each([
  ['offer.make', `offer make ${id} ${id}`, 'The original file "pump.csv".', '--only-asked'],
  ['dataset.publish', `dataset publish ${id}`, 'also proves every reading now', '--no-proofs'],
  ['feed.add', ownFeed, 'proves every reading in advance', '--check-on-delivery'],
  ['feed.add', ownFeed, 'publishes no chart later', '--chart-later'],
  ['feed.add', ownFeed, 'does not promise that the readings are complete', '--coverage 95'],
  ['feed.add', ownFeed, 'begins each day at midnight UTC', '--zone Europe/Berlin'],
  ['feed.add', ownFeed, 'sends the full name of a series', '--columns press.temp=temperature'],
])('%s: "%s" first says "%s", except with %s', async (sending, line, notice, option) => {
  expect(await saidBefore(sending, line)).toContain(notice);
  const changed = option.startsWith('--columns') ? `${line}=temperature` : `${line} ${option}`;
  expect(await saidBefore(sending, changed)).not.toContain(notice);
});

test('publishing a large table first says what it costs, and which options avoid that', async () => {
  const year = { state: 'imported', hasOriginal: true, fileBytes: 74e6, rows: 525_600, columns: Array(20).fill({ type: 'number' }) };
  const said = await saidBefore('dataset.publish', `dataset publish ${id}`, { 'dataset.get': year });
  expect(said).toMatch(/original file of 7\d.*\n.*--only-asked.*\n.*about \d+ minutes.*--no-proofs/);
  expect(await saidBefore('dataset.publish', `dataset publish ${id}`)).not.toMatch(/original file|minutes/);
});

test('a share of a source says how it names columns and reads times, and that it admits nobody', async () => {
  const said = await saidBefore('share.add', `${share} --sender Ada --from 2027-03-01 --columns press.temp`);
  expect(said).toMatch(/sends the full name of a series.*\n.*--from and --until.*\n.*does not let a newcomer join/);
  expect(await saidBefore('share.add', `${share} --sender Ada --columns press.temp=temperature`)).not.toMatch(/full name|--from/);
});
