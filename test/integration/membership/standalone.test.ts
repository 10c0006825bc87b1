/** An owner begins without a network on the command line, joins one later, and sells a dataset from before. The tests build on each other. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { homeDocuments } from '../../../core/platform/home/home-documents.ts';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import { attachNetwork } from '../../../core/platform/member/home/home-opening.ts';
import type { Documents } from '../../../core/platform/rules/documents/documents.ts';
import { openForBackup, restoreBackup, saveBackup } from '../../../core/program/backup/backup.ts';
import { createMemberHome } from '../../../core/program/home/home-opening.ts';
import { draft, sell } from '../../kit/commands/cli-member.ts';
import { lock, type Person, type ShareScene, startShareScene } from '../../kit/feeds/share-scene.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';

const failure = (code: string) => ({ error: { code } });

let scene: ShareScene;
let ada: Person;
let phrase: string;
let kept: Awaited<ReturnType<typeof draft>>;

const networkPath = () => scene.at('network', 'network.json');

/** Backs up a home, and restores the backup under `name`. */
async function copyOf({ home }: Person, name: string): Promise<Person> {
  const file = scene.at(`${name}.vouchsafe-backup`);
  await saveBackup(await openForBackup(home, lock), file, lock.passphrase, { cost: lock.cost });
  await restoreBackup(file, lock.passphrase, scene.at(name), lock);
  return scene.personAt(name);
}

beforeAll(async () => {
  scene = await startShareScene();
  ada = scene.personAt('ada');
});
afterAll(() => scene.end());

test('a new home imports, tags, updates, cuts, exports and deletes datasets', async () => {
  const { output } = await ada.run('init');
  expect(output).toContain('Only a backup can restore them.');
  await makeOpeningCheap(ada.home, lock.passphrase);
  ({ phrase } = await ada.cli('identity', 'phrase'));
  expect(output).toContain(phrase);
  expect(await ada.tries('init')).toMatchObject(failure('HOME_EXISTS'));

  const first = await draft(ada);
  await ada.cli('dataset', 'tag', first.datasetId, 'hall 2');
  const file = scene.at('corrected.csv');
  writeFileSync(file, readFileSync(first.file, 'utf8').replace(',61.0', ',62.0'));
  kept = { file, datasetId: (await ada.cli('dataset', 'replace', first.datasetId, file)).datasetId };
  const shown = await ada.run('dataset', 'show', kept.datasetId.slice(0, 10));
  expect(shown).toMatchObject({ code: 0, errors: '', output: expect.stringContaining('Temperature') });
  await ada.cli('dataset', 'rename', kept.datasetId, 'Boiler');
  await ada.cli('view', 'dataset', kept.datasetId, '--out', scene.at('boiler.csv'));
  expect(readFileSync(scene.at('boiler.csv'), 'utf8').trim().split('\n')).toHaveLength(41);

  const other = await draft(ada);
  const part = await ada.cli('dataset', 'cut', other.datasetId, '--from', '2024-03-01T10:30:00Z');
  expect(part.rows).toBe(20);
  const deleted = await ada.cli('dataset', 'delete', other.datasetId);
  expect(deleted).toMatchObject({ state: 'deleted', keptParts: [{ datasetId: part.datasetId }] });
  await ada.cli('dataset', 'discard', part.datasetId);
  expect(await ada.cli('dataset', 'list')).toMatchObject([{ name: 'Boiler' }, { name: 'Boiler' }]);
});

test('a command that needs a network says so, and changes nothing', async () => {
  const { datasetId } = kept;
  const commands = [
    ['status'],
    ['identity', 'show'],
    ['identity', 'restore'],
    ['dataset', 'publish', datasetId],
    ['share', 'add', datasetId, '--with', 'Lab', '--out', scene.at('lab.vouchsafe-share')],
    ['listing', 'add', datasetId],
    ['catalogue', 'list'],
    ['source', 'list'],
    ['statement'],
  ];
  for (const args of commands) expect.soft(await ada.tries(...args), args.join(' ')).toMatchObject(failure('NETWORK_NEEDED'));
  expect(await ada.cli('dataset', 'show', datasetId)).toMatchObject({ state: 'imported', publishing: false });
});

test('`vouchsafe run` imports a watched file without publishing it', async () => {
  const watcher = await copyOf(ada, 'watcher');
  const folder = scene.at('inbox');
  mkdirSync(folder);
  await watcher.cli('dataset', 'import', kept.file, '--save-preset', 'boiler');
  await watcher.cli('dataset', 'watch', 'start', folder, '--wait', '1');
  await watcher.start();
  writeFileSync(`${folder}/april.csv`, readFileSync(kept.file, 'utf8').replaceAll('2024-03', '2024-04'));
  const files = async () => (await watcher.cli('dataset', 'watch', 'show')).files;
  await expect.poll(files, { timeout: 120_000, interval: 1000 }).toMatchObject([{ state: 'imported' }]);
  expect(await watcher.cli('dataset', 'show', (await files())[0].datasetId)).toMatchObject({ state: 'imported', publishing: false });
  await watcher.stop();
});

test('a refused file or a crash while joining leaves the home without a network', async () => {
  writeFileSync(scene.at('forged.json'), scene.networkFile.replace('Share network', 'Other network'));
  expect((await ada.run('join', '--network', scene.at('forged.json'), '--name', 'Ada')).code).toBe(1);
  const wrongCode = await ada.tries('join', '--network', networkPath(), '--name', 'Ada', '--network-code', '1234');
  expect(wrongCode).toMatchObject(failure('NETWORK_CODE_DIFFERS'));

  const store = await HomeStore.open(ada.home, lock);
  const documents = homeDocuments(store);
  const save: Documents['save'] = (document, value) =>
    document.name === 'identity' ? Promise.reject(new Error('power loss')) : documents.save(document, value);
  const attaching = attachNetwork({ home: ada.home, documents: { ...documents, save } }, scene.networkFile);
  await expect(attaching.finally(() => store.close())).rejects.toThrow('power loss');

  expect(existsSync(`${ada.home}/network.json`)).toBe(true);
  expect(await ada.tries('catalogue', 'list')).toMatchObject(failure('NETWORK_NEEDED'));
  const restored = await copyOf(ada, 'before-joining');
  expect(existsSync(`${restored.home}/network.json`)).toBe(false);
  expect(await restored.cli('dataset', 'list')).toEqual(await ada.cli('dataset', 'list'));
});

test('the home joins with the network file, keeps its phrase and datasets, and sells one of them', async () => {
  const before = await ada.cli('dataset', 'list');
  const joined = await ada.cli('join', '--network', networkPath(), '--name', 'Ada');
  expect(joined).toMatchObject({ state: 'pending', phrase: null });
  expect(await ada.cli('identity', 'phrase')).toEqual({ phrase });
  expect(await ada.cli('dataset', 'list')).toEqual(before);
  expect(await ada.cli('dataset', 'show', kept.datasetId)).toMatchObject({ tags: ['hall 2'], versions: [{ number: 1 }, { number: 2 }] });

  await scene.withOperator((operator) => operator.decide(joined.applicationId, 'approve', ''));
  const { pseudonyms } = await ada.cli('identity', 'enrol', '--count', '1');
  await scene.withOperator((operator) => operator.fund(pseudonyms[0].address, 20n * 10n ** 18n));
  await sell(ada, await scene.member('carl'), kept);
});

test('a backup from before joining finds the membership and its sale again', async () => {
  const restored = scene.personAt('before-joining');
  expect(await restored.cli('join', '--network', networkPath(), '--name', 'Ada')).toMatchObject({ state: 'approved' });
  expect(await restored.cli('identity', 'restore')).toMatchObject({ missing: [] });
  expect(await restored.cli('offer', 'list')).toMatchObject([{ state: 'paid' }]);
  expect(await restored.cli('dataset', 'show', kept.datasetId)).toMatchObject({ name: 'Boiler', state: 'ready' });
  await restored.cli('dataset', 'publish', kept.datasetId);
});

test('an invitation admits a home at once, and a used one leaves its datasets usable', async () => {
  const file = scene.at('works.vouchsafe-invitation');
  const { networkCode } = await scene.personAt('network').cli('node', 'invite', '--for', 'Works', '--out', file);
  const outcomes = { works: { state: 'approved' }, late: { state: 'pending', ...failure('ADMISSION_REFUSED') } };
  for (const [name, outcome] of Object.entries(outcomes)) {
    const person = scene.personAt(name);
    await (await createMemberHome({ home: person.home, lock, networkFile: null })).openHome.close();
    const { datasetId } = await draft(person);
    expect(await person.tries('join', '--network', file, '--network-code', networkCode)).toMatchObject({ ...outcome, phrase: null });
    expect(await person.cli('dataset', 'show', datasetId)).toMatchObject({ rows: 40 });
  }
});
