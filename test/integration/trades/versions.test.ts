/** Tests the versions of a dataset with real services: exclusive sales, sealed shares, matching, deletion, the commands and a backup. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { AppError } from '../../../core/base/app-error.ts';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { advanceSale, draftSale } from '../../../core/demo/owner-steps.ts';
import { createDelegateHome, grantDelegate } from '../../../core/features/delegates/creation.ts';
import { commandOptions } from '../../../core/platform/hosting/link.ts';
import type { Call } from '../../../core/platform/member/work/member-context.ts';
import { reportCopies, takeCopy } from '../../../core/program/copies/delegate-copies.ts';
import { grantCopy, noteCopies } from '../../../core/program/copies/member-copies.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { advanceBuying } from '../../../core/program/policies/buyer.ts';
import type { Requirement } from '../../../core/proofs/conditions/requirement.ts';
import { publishRequest, saveRequestDraft } from '../../../core/trade/buyer/requests/publish-request.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { startTradeNetwork, type TradeNetwork } from '../../kit/networks/trade-network.ts';

const DAY = 24 * 3600;
const host = { notify: () => undefined, log: () => undefined, translate: english };

let net: TradeNetwork;
let program: MemberProgram;
const asApp: Call = (name, request) => program.call(name, request, {});
const asCommand: Call = (name, request) => program.call(name, request, commandOptions);

beforeAll(async () => {
  net = await startTradeNetwork();
  program = await openProgram(net.owner, host);
}, 600_000);
afterAll(() => net.end());

/** Writes ten hourly readings of `column`, and of a second column. */
function file(column: string, firstHour = 0, name = `${column}-${firstHour}.csv`): string {
  const timeOf = (row: number) => new Date(Date.UTC(2026, 0, 1, firstHour + row)).toISOString();
  const path = join(net.folder, name);
  writeFileSync(path, `time,${column},speed\n${Array.from({ length: 10 }, (_, row) => `${timeOf(row)},${row + 20},${row}\n`).join('')}`);
  return path;
}

async function imported(path: string, earlierId?: Hex, mode: 'add' | 'replace' = 'replace'): Promise<Hex> {
  const update = earlierId && { datasetId: earlierId, mode };
  return (await asApp('dataset.import', { path, columns: null, pseudonymIndex: 0, update })).datasetId as Hex;
}

async function asked(column: string, { exclusive = false } = {}): Promise<Hex> {
  const slots: Requirement['slots'] = [{ asks: column, kind: 'number', unit: '', claims: [] }];
  const deadline = Number(await net.buyer.trade.timeSeconds()) + 7 * DAY;
  const terms = { price: String(10n ** 18n), deadline, exclusiveUntil: exclusive ? deadline + 30 * DAY : 0, everyReading: false };
  const { requestId } = await saveRequestDraft(net.buyer, { version: 2, slots, keywords: [] }, terms, 0);
  await publishRequest(net.buyer, requestId);
  return requestId;
}

/** Offers only the requested column. Confirming that there is no overlap must not get past the rule. */
const offerPart = (requestId: Hex, datasetId: Hex) => asCommand('offer.make', { requestId, datasetId, columns: null, acceptOverlap: true });
const exclusiveError = { code: 'OFFER_EXCLUSIVE' };

describe('in the app', () => {
  let [first, second, third] = [] as unknown as [Hex, Hex, Hex];

  test('an exclusive sale of an old version blocks a correction that renames its column', async () => {
    first = await imported(file('flow'));
    const { offerId } = await offerPart(await asked('flow', { exclusive: true }), first);
    await advanceBuying(net.buyer, BigInt(offerId), { buy: true, confirm: false });
    second = await imported(file('throughput'), first);
    third = await imported(file('throughput', 10), first, 'add');
    const requestId = await asked('throughput');
    for (const datasetId of [second, third]) await expect(offerPart(requestId, datasetId)).rejects.toMatchObject(exclusiveError);
    await expect(grantCopy(net.owner, third)).rejects.toMatchObject({ code: 'LISTING_EXCLUSIVE' });

    const matchesFor = async (call: Call) => (await call('requirement.matches', { requestId })).items.map(({ datasetId }) => datasetId);
    expect(await matchesFor(asApp)).toEqual([third]);
    expect(new Set(await matchesFor(asCommand))).toEqual(new Set([first, second, third]));
  });

  test('all versions have one name, and are deleted together only on request', async () => {
    await asApp('dataset.rename', { datasetId: second, name: 'Pump' });
    expect(await asApp('dataset.get', { datasetId: first })).toMatchObject({
      name: 'Pump',
      versions: [
        { datasetId: first, number: 1, rows: 10, mode: null },
        { datasetId: second, number: 2, rows: 10, mode: 'replace' },
        { datasetId: third, number: 3, rows: 20, mode: 'add' },
      ],
    });
    const { offerParts } = await asApp('dataset.get', { datasetId: first });
    const own = (await asApp('dataset.cut', { datasetId: second, cut: { columns: [2] } })).datasetId;
    await expect(asApp('dataset.delete', { datasetId: third })).rejects.toMatchObject({ code: 'DATASET_HAS_VERSIONS' });
    const all = { datasetId: third, versions: 'all' } as const;
    expect(await asApp('deletion.plan', all)).toMatchObject({
      deletedIds: [third, first, ...offerParts, second],
      parts: [{ datasetId: own }],
      offers: { open: 0, keptUntil: expect.any(Number) },
    });

    expect(await asApp('dataset.delete', all)).toMatchObject({
      datasetId: third,
      name: 'Pump',
      parts: [],
      keptParts: [{ datasetId: own }],
    });
    expect((await asCommand('dataset.stored', {})).map(({ datasetId }) => datasetId)).toEqual([own]);
    expect((await asApp('deletion.list', {})).items).toMatchObject([{ name: 'Pump' }]);
  });

  test('one version is deleted by itself, with a warning if that or an update extends an exclusive sale', async () => {
    const october = await imported(file('depth'));
    const warningOf = async (mode: 'add' | 'replace') =>
      (await asApp('dataset.previewUpdate', { path: file('depth', 10), columns: null, update: { datasetId: october, mode } }))
        .exclusiveSale;
    expect(await warningOf('replace')).toBeUndefined();
    await offerPart(await asked('depth', { exclusive: true }), october);
    expect([await warningOf('add'), await warningOf('replace')]).toEqual([undefined, 'running']);

    const november = await imported(file('depth', 10), october, 'add');
    const planFor = (datasetId: Hex) => asApp('deletion.plan', { datasetId, versions: 'only' });
    expect((await planFor(october)).exclusiveSale).toBeUndefined();
    expect(await planFor(november)).toMatchObject({ deletedIds: [november], exclusiveSale: 'running' });
    await asApp('dataset.delete', { datasetId: november, versions: 'only' });
    expect((await asApp('dataset.importSettings', { datasetId: november })).datasetId).toBe(october);
    expect(await warningOf('add')).toBe('running');
  });

  test('a correction takes back only the offers of the corrected readings, also after an outage', async () => {
    const update = (datasetId: Hex, mode: 'add' | 'correct', path: string) =>
      asApp('dataset.import', { path, columns: null, pseudonymIndex: 0, update: { datasetId, mode } });
    const correct = (datasetId: Hex, name: string, row: string) => {
      writeFileSync(join(net.folder, name), `time,load,speed\n${row}\n`);
      return update(datasetId, 'correct', join(net.folder, name));
    };
    const stateOf = async ({ offerId }: { offerId: string }) => (await asCommand('offer.get', { offerId })).chainState;
    const datasetId = await imported(file('load'));
    const ofLoad = await asked('load');
    const thinned = await asApp('dataset.cut', {
      datasetId,
      cut: { toMs: Date.UTC(2026, 0, 1, 4), every: { ms: 7_200_000, take: 'max' } },
    });
    const early = await offerPart(ofLoad, thinned.datasetId as Hex);
    const load = await offerPart(ofLoad, datasetId);
    const speed = await offerPart(await asked('speed'), datasetId);
    expect((await update(datasetId, 'add', file('load', 10))).withdrawnOffers).toEqual([]);

    const { withdrawnOffers } = await correct(datasetId, 'load-fix.csv', '2026-01-01T08:00:00.000Z,29,8');
    expect(withdrawnOffers).toEqual([{ offerId: load.offerId, obstacle: null }]);
    expect(await Promise.all([load, speed, early].map(stateOf))).toEqual(['unsold', 'open', 'open']);

    const offline = new AppError('CHAIN_UNREACHABLE', {
      what: 'The chain does not answer.',
      consequence: 'Nothing was sent.',
      remedy: 'Wait.',
    });
    const outage = vi.spyOn(net.owner.trade, 'offer').mockRejectedValue(offline);
    const later = await correct(datasetId, 'speed-fix.csv', '2026-01-01T09:00:00.000Z,29,7').finally(() => outage.mockRestore());
    expect(later.withdrawnOffers).toMatchObject([{ offerId: speed.offerId, obstacle: { code: 'CHAIN_UNREACHABLE' } }]);
    expect(await asCommand('offer.continue', { offerId: speed.offerId })).toMatchObject({ chainState: 'unsold' });

    // The owner may still decide to sell the earlier readings.
    expect(await offerPart(ofLoad, datasetId)).toMatchObject({ offerId: load.offerId, chainState: 'open' });
  });

  test("an offer of a new version with shifted times, also a delegate's, blocks an exclusive offer of the old one", async () => {
    const grant = await grantDelegate(program.member, { name: 'app', coins: 10n ** 18n });
    await createDelegateHome({ home: join(net.folder, 'app'), lock: net.lock }, grant);
    const holder = await net.reopen('app');
    const delegate = await openProgram(holder, host);
    const old = await imported(file('level'));
    const shifted = await imported(file('level', 240), old);
    const copyId = await takeCopy(holder, await grantCopy(net.owner, shifted));
    await delegate.call('dataset.publish', { datasetId: copyId });
    await advanceSale(holder, (await draftSale(holder, await asked('level'), copyId)).offerId);
    await noteCopies(net.owner, await reportCopies(holder), []);
    await delegate.close();

    // Asking the storage nodes again does not delete the version that was kept.
    expect(await asCommand('dataset.delete', { datasetId: shifted, versions: 'only' })).toMatchObject({
      keptVersions: [{ datasetId: old, number: 1 }],
    });
    await asApp('dataset.delete', { datasetId: shifted });
    await expect(offerPart(await asked('level', { exclusive: true }), old)).rejects.toMatchObject(exclusiveError);
  });
});

describe('the commands', () => {
  let home = '';
  let [first, second] = ['', ''];
  const run = (...args: string[]) => vouchsafe([...args, '--home', home], { passphrase: net.lock.passphrase });
  const json = async (...args: string[]) => JSON.parse((await run(...args, '--json')).output);

  beforeAll(async () => {
    home = net.owner.home;
    await program.close();
  });

  test('import a known file with a note, and suggest a new version for the same columns', async () => {
    first = (await json('dataset', 'import', file('heat'), '--rename', 'speed=fan', '--unit', 'heat=kW')).datasetId;
    const again = await run('dataset', 'import', file('heat'));
    expect([again.code, again.errors]).toEqual([0, expect.stringContaining(`there already, in the dataset "heat-0.csv" (${first})`)]);
    await run('dataset', 'discard', /^dataset (0x\w+)$/m.exec(again.output)?.[1] as string);
    const next = await json('dataset', 'import', file('heat', 10));
    expect(next.similar).toEqual([{ datasetId: first, name: 'heat-0.csv', reason: 'columns' }]);
    await run('dataset', 'discard', next.datasetId);
  });

  test('show the changes without importing, and add readings with the stored settings', async () => {
    const preview = await json('dataset', 'add', first, file('heat', 10), '--dry-run');
    expect(preview).toMatchObject({ datasetId: null, changes: { after: { rows: 20, period: { last: '2026-01-01T19:00:00.000Z' } } } });
    expect((await json('dataset', 'add', first, file('heat', 5))).error.code).toBe('DATASET_READINGS_CONFLICT');
    const added = await json('dataset', 'add', first, file('heat', 10));
    expect(added).toMatchObject({ version: 2, rows: 20, columns: [{}, { title: 'heat', unit: 'kW' }, { title: 'fan' }] });
    second = added.datasetId;
    expect(await json('dataset', 'list')).toContainEqual(expect.objectContaining({ datasetId: second, version: 2, firstVersion: first }));
    expect((await run('dataset', 'show', first)).output).toMatch(new RegExp(`^version 2: ${second}, .*, 20 rows$`, 'm'));
  });

  test('correct a period with a file whose heading was renamed', async () => {
    const { datasetId } = await json('dataset', 'import', file('volts'), file('volts', 10));
    const corrected = await json('dataset', 'correct', datasetId, file('voltage', 5), '--match', 'voltage=volts');
    expect(corrected).toMatchObject({ rows: 20, changes: { addedColumns: [], readings: { changed: 20, removed: 0 } } });
    const replacing = await run('dataset', 'replace', datasetId, file('voltage'), '--dry-run');
    expect(replacing.errors).toContain('To correct only one period, use dataset correct.');
  });

  test('keep their numbers after one is deleted, also after a backup is restored', async () => {
    expect((await run('share', 'add', second, '--with', 'Maker', '--out', join(net.folder, 'invitation'))).code).toBe(0);
    expect((await run('dataset', 'delete', second)).errors).toMatch(/has 2 versions.*--all-versions.*--only-version/s);
    const deleted = await run('dataset', 'delete', second, '--only-version');
    expect(deleted.output).toContain(`These datasets are kept, with their offers, listings and shares:\n  ${first}  version 1`);
    const replaced = await run('dataset', 'replace', first, file('power', 480), '--new-settings', '--no-original');
    expect(replaced.output).toMatch(/removed readings +20\n.*removed column "heat".*This is version 3 of "heat-0.csv"/s);

    const backup = join(net.folder, 'owner.vouchsafe-backup');
    const secrets = { passphrase: `${net.lock.passphrase}\n${net.lock.passphrase}` };
    const withBackup = (...args: string[]) => vouchsafe(['backup', ...args, '--home', home, '--backup-passphrase-fd', '3'], secrets);
    expect(await withBackup('save', backup)).toMatchObject({ code: 0 });
    home = join(net.folder, 'restored');
    expect(await withBackup('restore', backup)).toMatchObject({ code: 0 });

    const { versions } = await json('dataset', 'show', first);
    expect(versions).toMatchObject([{ number: 1 }, { number: 3 }]);
  });
});
