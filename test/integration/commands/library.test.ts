/** Tests the list of an owner's datasets, and their tags. The network does not run, so all of this works offline. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import type { RequestOf } from '../../../core/platform/operations/table.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { saveCopied } from '../../../core/trade/datasets/copy-records.ts';
import { requireDataset } from '../../../core/trade/datasets/datasets.ts';
import { lineageOf, saveLineage } from '../../../core/trade/datasets/lineage.ts';
import { makePart, planPart } from '../../../core/trade/datasets/parts.ts';
import { importTable } from '../../../core/trade/datasets/tables.ts';
import type { DatasetSortKey } from '../../../core/trade/operations/datasets.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { createStoryNetwork } from '../../kit/networks/story-network.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';

const passphrase = 'the passphrase of a person';
const folder = mkdtempSync(join(tmpdir(), 'library-'));
const home = join(folder, 'person');
const ids = {} as Record<'pump10' | 'pump2' | 'cooling' | 'parts', Hex>;

/** Writes a file with one reading a day. */
function fileOf(month: number, days: number): string {
  const path = join(folder, `month-${month}.csv`);
  const rows = Array.from({ length: days }, (_, day) => `${new Date(Date.UTC(2026, month - 1, day + 1)).toISOString()},${day},${month}\n`);
  writeFileSync(path, `time,flow,speed\n${rows.join('')}`);
  return path;
}

beforeAll(async () => {
  await createStoryNetwork(folder, passphrase);
  await vouchsafe(['join', '--home', home, '--network', join(folder, 'network', 'network.json'), '--name', 'Ada'], { passphrase });
  await makeOpeningCheap(home, passphrase);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe('the list', () => {
  let openHome: OpenHome;
  let program: MemberProgram;
  const imported = async (name: string, path: string) =>
    (await importTable(openHome, path, { name, pseudonymIndex: 0, units: new Map() })).datasetId;
  const list = async (request: RequestOf<'dataset.list'> = {}) => (await program.call('dataset.list', request)).items;
  const names = async (request?: RequestOf<'dataset.list'>) => (await list(request)).map(({ name }) => name);
  const tagsOf = async (datasetId: string) => (await program.call('dataset.get', { datasetId })).tags;
  /** Asks for one row at a time, so the order must hold across pages. */
  const sorted = async (by: DatasetSortKey, descending: boolean) =>
    (await Promise.all([0, 1, 2, 3].map((offset) => names({ sort: { by, descending }, offset, limit: 1 })))).flat();

  beforeAll(async () => {
    openHome = await unlockMemberHome({ home, lock: { passphrase } });
    program = await openProgram(openHome, { notify: () => undefined, log: () => undefined, translate: english });
    ids.pump10 = await imported('Pump 10', fileOf(3, 9));
    ids.pump2 = await imported('pump 2', fileOf(1, 20));
    ids.cooling = await imported('Kühlung', fileOf(5, 4));
    writeFileSync(join(folder, 'parts.csv'), 'part,weight\nbolt,12.5\nnut,3.5\n');
    ids.parts = await imported('Spare parts', join(folder, 'parts.csv'));
    // A restored dataset has no period in its lineage.
    await saveLineage(openHome, { ...(await lineageOf(openHome, ids.pump10)), period: null });
  });
  afterAll(() => program.close());

  test('sorts by each column across pages, and puts a dataset without times last', async () => {
    expect(await sorted('name', false)).toEqual(['Kühlung', 'pump 2', 'Pump 10', 'Spare parts']);
    expect(await sorted('rows', true)).toEqual(['pump 2', 'Pump 10', 'Kühlung', 'Spare parts']);
    expect(await sorted('imported', false)).toEqual(['Pump 10', 'pump 2', 'Kühlung', 'Spare parts']);
    expect(await sorted('period', false)).toEqual(['pump 2', 'Pump 10', 'Kühlung', 'Spare parts']);
    expect(await sorted('period', true)).toEqual(['Kühlung', 'Pump 10', 'pump 2', 'Spare parts']);
    expect(await list({ search: 'pump 10' })).toMatchObject([{ period: { firstMs: Date.UTC(2026, 2, 1), lastMs: Date.UTC(2026, 2, 9) } }]);
  });

  test('finds tags, which keep the spelling that is in use', async () => {
    await program.call('dataset.tag', { datasetIds: [ids.pump2], add: [' Halle  Süd ', '2026'] });
    await program.call('dataset.tag', { datasetIds: [ids.pump2, ids.pump10], add: ['halle süd'] });
    expect(await program.call('dataset.tags', {})).toEqual(['2026', 'Halle Süd']);
    expect(await names({ search: 'sud' })).toEqual(['pump 2', 'Pump 10']);
    expect(await names({ search: 'kuhlung' })).toEqual(['Kühlung']);
    await program.call('dataset.tag', { datasetIds: [ids.pump10], remove: ['HALLE SÜD'] });
    expect(await names({ search: 'sud' })).toEqual(['pump 2']);
  });

  test('changes no tag if one tag or one dataset is refused', async () => {
    const datasetIds = [ids.cooling, ids.pump2];
    const tooMany = Array.from({ length: 19 }, (_, number) => `tag ${number}`);
    for (const add of [['fine', ' '], ['a,b'], ['x'.repeat(41)], ['a\u202eb'], tooMany])
      await expect(program.call('dataset.tag', { datasetIds, add })).rejects.toMatchObject({ code: 'DATASET_TAG_INVALID' });
    const withUnknown = program.call('dataset.tag', { datasetIds: [ids.cooling, `0x${'12'.repeat(32)}`], add: ['fine'] });
    await expect(withUnknown).rejects.toMatchObject({ code: 'DATASET_UNKNOWN' });
    expect(await tagsOf(ids.cooling)).toEqual([]);
  });

  test('shows only the newest version, with the tags, the parts and the sales of the earlier one', async () => {
    const first = ids.pump2;
    const ownPart = await program.call('dataset.cut', { datasetId: first, cut: { columns: [1] }, name: 'Flow only' });
    const planned = await planPart(openHome, await requireDataset(openHome, first), { columns: [2] }, false);
    const offerPart = (await makePart(openHome, planned, { forOffer: true }, {})).work.datasetId;
    await saveCopied(openHome, { version: 1, datasetId: offerPart, isOnSale: true, copyIds: [] });
    const update = { datasetId: first, mode: 'add' } as const;
    ids.pump2 = (await program.call('dataset.import', { path: fileOf(2, 5), columns: null, pseudonymIndex: 0, update })).datasetId as Hex;
    await program.call('dataset.tag', { datasetIds: [ids.pump2], remove: ['2026'] });

    expect(await list({ withoutOfferParts: true, search: 'pump 2 flow', sort: { by: 'rows', descending: false } })).toMatchObject([
      { datasetId: ids.pump2, rows: 25, tags: ['Halle Süd'] },
      { name: 'Flow only', tags: [] },
    ]);
    expect(await tagsOf(first)).toEqual(['Halle Süd']);
    const { covered } = await program.call('dataset.holders', { datasetId: ids.pump2 });
    expect(covered.map(({ datasetId }) => datasetId)).toEqual([first, ownPart.datasetId, ids.pump2]);
    expect(await names({ withoutOfferParts: true, readers: 'on-offer' })).toEqual(['pump 2']);
    const byReach = (descending: boolean) => names({ withoutOfferParts: true, sort: { by: 'reach', descending } });
    expect(await byReach(true)).toEqual(['pump 2', 'Flow only', 'Spare parts', 'Kühlung', 'Pump 10']);
    expect(await byReach(false)).toEqual(['Spare parts', 'Kühlung', 'Pump 10', 'pump 2', 'Flow only']);
  });

  test('archives several datasets with their versions and parts', async () => {
    const both = { datasetId: ids.pump2, moreIds: [ids.cooling] };
    await program.call('dataset.archive', { ...both, archived: true });
    expect(await names()).toEqual(['Spare parts', 'Pump 10']);
    expect(await names({ archived: true, withoutOfferParts: true })).toEqual(['pump 2', 'Flow only', 'Kühlung']);
    await program.call('dataset.archive', { ...both, archived: false });
    expect(await names({ archived: true })).toEqual([]);
  });

  test('forgets the tags of a deleted dataset', async () => {
    await program.call('dataset.tag', { datasetIds: [ids.parts], add: ['stock'] });
    await program.call('dataset.remove', { datasetId: ids.parts });
    expect(await program.call('dataset.tags', {})).toEqual(['Halle Süd']);
  });
});

test('commands change and print tags, and a backup keeps them', async () => {
  const run = async (place: string, ...args: string[]) => {
    const { code, output, errors } = await vouchsafe([...args, '--home', place], { passphrase: `${passphrase}\n${passphrase}` });
    expect(code, errors).toBe(0);
    return output;
  };
  expect(await run(home, 'dataset', 'tag', ids.cooling.slice(0, 12), 'roof', 'Plant A', 'old')).toContain('old, Plant A, roof');
  const tags = ['Plant A', 'roof'];
  expect(JSON.parse(await run(home, 'dataset', 'untag', ids.cooling, 'old', '--json'))).toEqual({ datasetId: ids.cooling, tags });
  expect(await run(home, 'dataset', 'show', ids.cooling)).toMatch(/^tags:? +Plant A, roof$/m);
  expect(await run(home, 'dataset', 'list')).toContain('Kühlung  [Plant A, roof]\n');

  const backup = join(folder, 'person.vouchsafe-backup');
  const restored = join(folder, 'restored');
  await run(home, 'backup', 'save', backup, '--backup-passphrase-fd', '3');
  await run(restored, 'backup', 'restore', backup, '--backup-passphrase-fd', '3');
  expect(JSON.parse(await run(restored, 'dataset', 'list', '--json'))).toContainEqual(expect.objectContaining({ name: 'Kühlung', tags }));
});
