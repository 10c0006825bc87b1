/** A sole operator invites newcomers, who join on the command line while the operator is away. The tests build on each other. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { readJoiningFile } from '../../../core/features/fleets/rules/joining-file.ts';
import { AdmissionStore } from '../../../core/network/authority/pkg/admission-store.ts';
import { homeDocuments } from '../../../core/platform/home/home-documents.ts';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import { openForBackup, restoreBackup, saveBackup } from '../../../core/program/backup/backup.ts';
import { createMemberHome, unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { lock, type Person, type ShareScene, startShareScene } from '../../kit/feeds/share-scene.ts';
import { writeReadings } from '../../kit/networks/trade-network.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';

const failure = (code: string) => ({ error: { code } });

let scene: ShareScene;
let host: Person;
let code: string;

const fileOf = (name: string) => scene.at(`${name}.vouchsafe-invitation`);
const contentOf = (file: string) => readJoiningFile(readFileSync(file, 'utf8'));
const invite = (name: string, ...options: string[]) => host.tries('node', 'invite', '--for', name, '--out', fileOf(name), ...options);
const invitationFor = async (name: string) =>
  (await host.cli('node', 'invitations')).find(({ invitee }: { invitee: string }) => invitee === name);
const operate = async (...args: string[]) =>
  JSON.parse((await vouchsafe(['member', ...args, '--network-home', host.home, '--json'], lock)).output);

async function join(name: string, file: string, ...options: string[]) {
  const person = scene.personAt(name);
  const result = await person.tries('join', '--network', file, ...options);
  if (existsSync(person.home)) await makeOpeningCheap(person.home, lock.passphrase);
  return result;
}

beforeAll(async () => {
  scene = await startShareScene();
  host = scene.personAt('network');
});
afterAll(() => scene.end());

test('a newcomer compares the code, and is a member with both roles', async () => {
  const made = await invite('Acme');
  code = made.networkCode;
  expect(made.invitations).toMatchObject([{ invitee: 'Acme', state: 'open', coins: '0', isNew: true }]);
  expect((await invite('Acme')).invitations).toMatchObject([{ id: made.invitations[0].id, isNew: false }]);

  expect(await join('acme', fileOf('Acme'))).toMatchObject(failure('NETWORK_CODE_NEEDED'));
  expect(await join('acme', fileOf('Acme'), '--network-code', '1234')).toMatchObject(failure('NETWORK_CODE_DIFFERS'));
  expect([existsSync(scene.at('acme')), await operate('list')]).toEqual([false, []]);

  const { applicationId, state, pseudonyms } = await join('acme', fileOf('Acme'), '--network-code', code);
  expect([state, pseudonyms.length]).toEqual(['approved', 4]);
  expect(await operate('list')).toMatchObject([{ name: 'Acme', roles: ['owner', 'consumer'], publicName: null }]);
  expect(await invitationFor('Acme')).toMatchObject({ state: 'used', usedBy: { applicationId, name: 'Acme' }, refused: [] });
});

test('a reused or withdrawn invitation leads to an ordinary application, and one command approves them all', async () => {
  const second = await join('eve', fileOf('Acme'), '--network-code', code, '--name', 'Eve');
  expect(second).toMatchObject({ state: 'pending', error: { code: 'ADMISSION_REFUSED', what: expect.stringContaining('used already') } });
  expect((await scene.personAt('eve').run('identity', 'show')).errors).toContain('used already');
  const { id, refused } = await invitationFor('Acme');
  expect(refused).toMatchObject([{ applicationId: second.applicationId, name: 'Eve' }]);
  expect(await host.tries('node', 'withdraw', id)).toMatchObject(failure('ADMISSION_USED'));

  const [{ id: lateId }] = (await invite('Late')).invitations;
  expect(await host.cli('node', 'withdraw', lateId.slice(0, 8))).toMatchObject({ invitations: [{ state: 'withdrawn' }] });
  const late = await join('late', fileOf('Late'), '--network-code', code);
  expect(late.error.what).toContain('withdrawn');

  const ids = [second.applicationId, late.applicationId];
  expect(await operate('approve', ...ids, `0x${'00'.repeat(16)}`)).toMatchObject(failure('PKG_APPLICATION_UNKNOWN'));
  expect((await operate('list')).map(({ state }: { state: string }) => state)).toEqual(['approved', 'pending', 'pending']);
  expect((await operate('approve', ...ids)).applications).toEqual(ids.map((applicationId) => ({ applicationId, state: 'approved' })));
});

test('a first enrolment is news for the background task, unless a form waits for it too', async () => {
  const enrolFirst = async (name: string, callers: number) => {
    const openHome = await unlockMemberHome({ home: scene.at(name), lock });
    onTestFinished(() => openHome.close());
    const areNews = await Promise.all(Array.from({ length: callers }, () => openHome.membership.enrolFirst()));
    expect(openHome.pseudonyms).toHaveLength(4);
    return areNews;
  };
  expect(await enrolFirst('eve', 1)).toEqual([true]);
  expect(await enrolFirst('late', 2)).toEqual([false, false]);
});

test('inviting a list writes one invitation for each company, inside the chosen folder', async () => {
  writeFileSync(scene.at('customers.csv'), 'Firma;Ort\r\nMüller, Söhne;Köln\r\n../a:b;Bonn\r\n../A?b;Ulm\r\n', 'latin1');
  const args = ['node', 'invite', '--list', scene.at('customers.csv'), '--out', scene.at('out')];
  const { invitations } = await host.cli(...args);
  expect(readdirSync(scene.at('out')).sort()).toEqual(['Müller, Söhne', '_A_b-2', '_a_b'].map((name) => `${name}.vouchsafe-invitation`));
  expect(contentOf(invitations[0].file)).toMatchObject({ invitee: 'Müller, Söhne', from: 'Share network' });
  expect((await host.cli(...args)).invitations).toEqual(invitations.map((each: object) => ({ ...each, isNew: false })));
  expect(await host.tries('node', 'invite', '--for', 'X', '--out', scene.at('customers.csv'))).toMatchObject(failure('ARGUMENT_INVALID'));
});

test('a saved application keeps its admission until the authority has answered', async () => {
  await invite('Offline');
  const { network: networkFile, admission } = contentOf(fileOf('Offline'));
  const home = scene.at('offline');
  const { openHome } = await createMemberHome({ home, lock, networkFile });
  await scene.whileAuthorityIsDown(async () => {
    const applying = openHome.membership.apply({ name: 'Offline', contact: 'phone', roles: 3 }, undefined, admission);
    await expect(applying).rejects.toMatchObject({ data: { isApplicationSaved: true } });
    expect(await openHome.documents.list('admission')).toEqual(['admission']);
  });
  await openHome.close();
  expect(await scene.personAt('offline').cli('identity', 'show')).toMatchObject({ state: 'approved' });
  const reopened = await unlockMemberHome({ home, lock });
  expect(await reopened.documents.list('admission').finally(() => reopened.close())).toEqual([]);
});

test("a share's invitation admits its partner, and does not reveal the owner's name for it", async () => {
  const acme = scene.personAt('acme');
  const { datasetId } = await acme.cli('dataset', 'import', writeReadings(scene.at('press.csv'), 60));
  const file = scene.at('lab.vouchsafe-share');
  const added = await acme.cli('share', 'add', datasetId, '--with', 'Slow payer', '--out', file, '--network-home', host.home);
  expect(added).toMatchObject({ sender: 'Acme', admissionId: (await invitationFor('Slow payer')).id });
  expect(readFileSync(file, 'utf8')).not.toContain('Slow payer');
  const lab = scene.personAt('lab');
  const accepted = await lab.cli('share', 'accept', file, '--name', 'Lab', '--network-code', added.networkCode);
  expect(accepted).toMatchObject({ state: 'waiting', isConfirmed: false, code: expect.any(String) });
  expect(await invitationFor('Slow payer')).toMatchObject({ usedBy: { name: 'Lab' } });

  await acme.cli('share', 'save', added.shareId, '--out', file, '--sender', '');
  expect(Object.keys(contentOf(file))).toEqual(['kind', 'share', 'network']);
  await invite('Works');
  await acme.cli('share', 'save', added.shareId, '--out', file, '--admission', fileOf('Works'), '--sender', 'Acme Ltd');
  expect(contentOf(file)).toMatchObject({
    kind: 'share',
    invitee: 'Works',
    from: 'Acme Ltd',
    admission: contentOf(fileOf('Works')).admission,
  });
});

test("a share's invitation also admits a home whose application waits", async () => {
  const acme = scene.personAt('acme');
  const [{ datasetId }] = await acme.cli('dataset', 'list');
  const file = scene.at('early.vouchsafe-share');
  await acme.cli('share', 'add', datasetId, '--with', 'Early', '--out', file, '--network-home', host.home);
  expect(await join('early', scene.at('network', 'network.json'), '--name', 'Early Ltd')).toMatchObject({ state: 'pending' });
  await scene.personAt('lab').tries('share', 'accept', file);
  expect(await invitationFor('Early')).toMatchObject({ state: 'open' });
  expect(await scene.personAt('early').cli('share', 'accept', file)).toMatchObject({ state: 'waiting', isConfirmed: false });
  expect(await invitationFor('Early')).toMatchObject({ usedBy: { name: 'Early Ltd' } });
});

test('an invitation carries no coins before the hand-over', async () => {
  expect(await invite('Rich', '--coins', '25')).toMatchObject(failure('ADMISSION_NEEDS_HAND_OVER'));
  expect([existsSync(fileOf('Rich')), await invitationFor('Rich')]).toEqual([false, undefined]);
});

test('a restore cancels the open invitations, and keeps the used and withdrawn ones', async () => {
  const file = scene.at('pkg.vouchsafe-backup');
  await saveBackup(await openForBackup(scene.at('network', 'pkg'), lock), file, lock.passphrase, { cost: lock.cost });
  expect(await restoreBackup(file, lock.passphrase, scene.at('restored'), lock)).toMatchObject({ cancelledInvitations: 4 });
  const store = await HomeStore.open(scene.at('restored'), lock);
  const records = (await AdmissionStore.open(homeDocuments(store)).finally(() => store.close())).all();
  const states = Object.fromEntries(records.map(({ invitee, state }) => [invitee, state]));
  expect(states).toMatchObject({ Acme: 'used', Late: 'withdrawn', Works: 'cancelled' });
});
