/**
 * Uses recovery phrases to restore an owner and a buyer who have unfinished trades. The restore reads only from the chain, proxies and PKG.
 * Another test restores a home from a backup file on the command line.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, globSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { advanceSale, draftSale } from '../../../core/demo/owner-steps.ts';
import { storedListings } from '../../../core/features/listings/listing-records.ts';
import { commandOptions } from '../../../core/platform/hosting/link.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import type { MemberContext, MemberEvents, MemberHost } from '../../../core/platform/member/work/member-context.ts';
import { decisionsFor, kindOf, type MemberKind } from '../../../core/platform/rules/documents/document-kinds.ts';
import { claimIn } from '../../../core/platform/rules/market/preview-claim.ts';
import { termsHash } from '../../../core/platform/rules/market/terms-of-use.ts';
import { setOriginalSent } from '../../../core/platform/tables/table-folder.ts';
import { openForBackup, restoreBackup, saveBackup } from '../../../core/program/backup/backup.ts';
import { previewHandlers } from '../../../core/program/handlers/previews.ts';
import { createMemberHome, unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { openProgram } from '../../../core/program/member/program.ts';
import { advanceBuying } from '../../../core/program/policies/buyer.ts';
import { writeOriginNote } from '../../../core/program/received/origin-note.ts';
import {
  type RestoreProgress,
  type RestoreReport,
  restoreHome,
  restoreMemberHome,
} from '../../../core/program/recovery/restore/restore.ts';
import type { Requirement } from '../../../core/proofs/conditions/requirement.ts';
import { loadAllPurchases, saveBought } from '../../../core/trade/buyer/purchases.ts';
import { publishRequest, requests, saveRequestDraft } from '../../../core/trade/buyer/requests/publish-request.ts';
import { datasets, requireDataset } from '../../../core/trade/datasets/datasets.ts';
import { lineageOf } from '../../../core/trade/datasets/lineage.ts';
import { advanceTable, importTable, requireReadyDataset } from '../../../core/trade/datasets/tables.ts';
import { agreeToTerms, attachTerms, termsOfDataset } from '../../../core/trade/datasets/terms-of-use.ts';
import { updateRefusal } from '../../../core/trade/datasets/updates.ts';
import { listDataset, ownEntryContent, unlistDataset } from '../../../core/trade/market/catalogue/entries.ts';
import { claimOf, levelsSent } from '../../../core/trade/market/previews/previews.ts';
import { requireNoExclusiveConflict } from '../../../core/trade/owner/exclusive-offers.ts';
import { sales } from '../../../core/trade/owner/offers.ts';
import { datasetDocument } from '../../../core/trade/rules/datasets/dataset-record.ts';
import { requirementOf } from '../../../core/trade/rules/request-workflow.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { takeBack } from '../../kit/networks/owner-steps.ts';
import { startTradeNetwork, type TradeNetwork, writeReadings } from '../../kit/networks/trade-network.ts';
import { tableCsvOf } from '../../kit/tables/table-csv.ts';

const ETHER = 10n ** 18n;
const onlyNeeded = { newest: 0, inBackground: true };
const TERMS = 'Do not pass the data on.';
const main = fileURLToPath(new URL('../../../build/cli/main.js', import.meta.url));
const warm: Requirement = {
  version: 2,
  slots: [
    { asks: 'temperature', kind: 'number', unit: '', claims: [{ fact: 'greatest', atMost: '50' }], tests: [{ test: 'flat', readings: 5 }] },
  ],
  keywords: [],
};

/** Collects the states of the task that fetches the remaining datasets. */
function watchingHost() {
  const states: string[] = [];
  const lines: string[] = [];
  const notify: MemberHost['notify'] = (event, value) => {
    const work = value as MemberEvents['work'];
    if (event === 'work' && work.kind === 'home.restore') states.push(work.state);
  };
  const host: MemberHost = { notify, log: (line) => lines.push(line), translate: english };
  return { host, states, lines };
}

describe('restoring a lost home', () => {
  const lock = { key: new Uint8Array(32).fill(5) };
  let net: TradeNetwork;
  let networkFile: string;
  let adasPhrase = '';
  let carlsPhrase = '';
  let datasetId: Hex;
  let requestId: Hex;
  /** Four offers: one paid, one bought but not received, and two unsold. */
  let paid = '';
  let sold = '';
  let open = '';
  let left = '';
  const at = (...names: string[]) => join(net.folder, ...names);

  /** Publishes a request and makes an offer for it. */
  async function offered(owner: OpenHome, buyer: OpenHome): Promise<string> {
    const deadline = Number(await buyer.trade.timeSeconds()) + 7 * 24 * 3600;
    const terms = { price: ETHER.toString(), deadline, exclusiveUntil: 0, everyReading: false };
    ({ requestId } = await saveRequestDraft(buyer, warm, terms, 0));
    await publishRequest(buyer, requestId);
    const { offerId } = await draftSale(owner, requestId, datasetId, { preview: 'rows' });
    await advanceSale(owner, offerId);
    return offerId;
  }

  beforeAll(async () => {
    net = await startTradeNetwork();
    const { owner, buyer } = net;
    adasPhrase = owner.phrase;
    carlsPhrase = buyer.phrase;
    networkFile = readFileSync(at('network', 'network.json'), 'utf8');
    const file = writeReadings(at('readings.csv'), 60);
    ({ datasetId } = await importTable(owner, file, { name: 'What Ada calls it', pseudonymIndex: 0, units: new Map() }));
    await advanceTable(owner, datasetId);
    await attachTerms(owner, datasetId, TERMS);
    await listDataset(owner, datasetId, { title: 'Oven' });
    paid = await offered(owner, buyer);
    sold = await offered(owner, buyer);
    open = await offered(owner, buyer);
    await attachTerms(owner, datasetId, null);
    for (const offerId of [paid, sold]) await agreeToTerms(buyer, offerId, termsHash(TERMS));
    left = await offered(owner, buyer);
    expect((await advanceBuying(buyer, BigInt(paid), { buy: true, confirm: true })).state).toBe('ended');
    const stop = new AbortController();
    const onState = (state: string) => {
      if (state === 'bought') stop.abort(new Error('gone'));
    };
    const buying = advanceBuying(buyer, BigInt(sold), { buy: true, confirm: true }, { signal: stop.signal, onState });
    await expect(buying).rejects.toThrow('gone');
    await owner.close();
    await buyer.close();
  });
  afterAll(() => net.end());

  /** Creates a home from only the network file and the recovery phrase. */
  async function createFromPhrase(name: string, phrase: string): Promise<void> {
    await (await createMemberHome({ home: at(name), lock, networkFile, phrase })).openHome.close();
  }
  /** Starts the restore once for each entry of `steps`, and interrupts it at that step. Then runs the restore to its end. */
  async function restored(name: string, steps: readonly string[]): Promise<{ openHome: OpenHome; report: RestoreReport }> {
    for (const step of steps) {
      const stop = new AbortController();
      const onProgress = (progress: { step: string; done: number }) => {
        if (progress.step === step) stop.abort(new Error('cut off'));
      };
      await expect(restoreHome({ home: at(name), lock }, { signal: stop.signal, onProgress })).rejects.toThrow('cut off');
    }
    return restoreHome({ home: at(name), lock });
  }
  /** Compares the kinds of document in a restored home with those in the lost one, and with their declarations. */
  function expectKindsAsDeclared(lost: string, restored: string): void {
    const kindsIn = (home: string, decision: MemberKind['afterPhrase']) => {
      const names = globSync('*.sealed', { cwd: at(home) }).map((file) => basename(file, '.sealed'));
      return [...new Set(names.filter((name) => decisionsFor(name)?.afterPhrase === decision).map(kindOf))].sort();
    };
    expect(kindsIn(restored, 'rebuilt')).toEqual(kindsIn(lost, 'rebuilt'));
    expect(kindsIn(restored, 'lost')).toEqual([]);
  }
  const linesOf = (report: RestoreReport) => report.restored.map(({ kind, id, state }) => `${kind} ${id} ${state}`).sort();

  test("recovers an owner's data and offers, and lets the owner take an offer back", async () => {
    await createFromPhrase('ada-again', adasPhrase);
    spoilCiphertext(at('network', 'proxy-1'));
    const { openHome, report } = await restored('ada-again', ['pseudonyms', 'datasets', 'offers']);
    try {
      expect(linesOf(report)).toEqual(
        [
          ...openHome.pseudonyms.map(({ address }) => `pseudonym ${address} enrolled`),
          `dataset ${datasetId} ready`,
          `offer ${paid} ended`,
          `offer ${sold} offered`,
          `offer ${open} offered`,
          `offer ${left} offered`,
        ].sort(),
      );
      expect(report.missing).toEqual([]);
      expectKindsAsDeclared('owner', 'ada-again');
      const [dataset] = await datasets(openHome);
      const lost = await unlockMemberHome({ home: at('owner'), lock: net.lock });
      const [before] = await datasets(lost);
      await lost.close();
      // Some fields are not compared. The PKG issues the identity key again, and the new key differs from the original key.
      // Both keys decrypt the same data. The dataset's name was stored only in the lost home.
      const ignored = { identityKey: '', name: '', createdAtMs: 0, recordedInBlock: 0, manifestHash: '' };
      expect({ ...dataset, ...ignored }).toEqual({ ...before, ...ignored });
      expect(dataset?.name).toBe('temperature, state (2026-01-01)');
      const saving = (await openHome.tables).saveOwn(datasetId, at('original.csv'), {});
      await expect(saving).rejects.toThrow('restored from the recovery phrase');
      const refusal = await updateRefusal(openHome, await requireDataset(openHome, datasetId), 'add');
      expect(refusal).toBeNull();
      expect(await termsOfDataset(openHome, datasetId)).toBe(termsHash(TERMS));
      expect(await ownEntryContent(openHome, datasetId)).toMatchObject({ title: 'Oven' });
      await unlistDataset(openHome, datasetId);
      expect(await ownEntryContent(openHome, datasetId)).toBeNull();
      expect(await levelsSent(openHome, datasetId)).toEqual(['rows']);
      expect((await draftSale(openHome, requestId, datasetId, { preview: 'rows' })).offerId).toBe(left);
      expect(await claimOf(openHome, datasetId, 'rows')).toEqual(claimIn((await openHome.trade.publishedOffer(BigInt(open))).words));
      await takeBack(openHome, open);
      expect((await sales(openHome)).find(({ offerId }) => offerId === open)).toMatchObject({ state: 'ended', outcome: 'unsold' });
    } finally {
      await openHome.close();
    }
    // Simulates a crash during a restore. The dataset's document is not saved yet, and the dataset's folder still has its temporary name.
    const opened = await unlockMemberHome({ home: at('ada-again'), lock });
    await opened.documents.remove(datasetDocument(datasetId));
    await opened.close();
    const folder = at('ada-again', 'datasets', datasetId.slice(2));
    renameSync(folder, `${folder}.check`);
    const repeated = await restoreHome({ home: at('ada-again'), lock });
    await repeated.openHome.close();
    expect(repeated.report.restored.filter(({ known }) => !known)).toMatchObject([{ kind: 'dataset', id: datasetId, state: 'ready' }]);
    expect(existsSync(join(folder, 'table'))).toBe(true);
    const again = await restoreHome({ home: at('ada-again'), lock });
    await again.openHome.close();
    expect(again.report.restored.every(({ known }) => known)).toBe(true);
  });

  test("recovers a buyer's requests and purchases, without paying twice", async () => {
    await createFromPhrase('carl-again', carlsPhrase);
    const { openHome, report } = await restored('carl-again', ['requirements', 'purchases']);
    try {
      const lines = linesOf(report);
      for (const line of [`requirement ${requestId} published`, `purchase ${paid} ended`, `purchase ${sold} received`])
        expect(lines).toContain(line);
      expect(report.missing).toEqual([]);
      expectKindsAsDeclared('buyer', 'carl-again');
      expect((await requests(openHome)).map(requirementOf)).toEqual([warm, warm, warm, warm]);
      expect((await publishRequest(openHome, requestId)).state).toBe('published');
      const shown = await previewHandlers({ openHome } as MemberContext)['offer.preview']({ offerId: left }, {} as never);
      expect(shown).toMatchObject({ preview: { rows: 60 }, isChecked: true });
      await saveBought(openHome, paid, at('received.csv'));
      await writeOriginNote(openHome, paid, { path: at('received.csv') }, { spoken: english, conditions: '' }, {});
      expect(readFileSync(at('received.csv.about.txt'), 'utf8')).toContain(TERMS);
      expect(readFileSync(at('received.csv'), 'utf8')).toBe(await tableCsvOf(at('readings.csv')));
      expect(await advanceBuying(openHome, BigInt(sold), { buy: false, confirm: true })).toMatchObject({ outcome: 'paid' });
      expect(await loadAllPurchases(openHome)).toHaveLength(2);
    } finally {
      await openHome.close();
    }
  });

  test('works from a backup file on the command line, and the restored home gets a new passphrase', async () => {
    const backup = at('ada.backup');
    const { passphrase } = net.lock;
    const saved = await command(['backup', 'save', backup, '--home', at('owner')], passphrase, 'another passphrase');
    expect(saved).toMatchObject({ code: 0, errors: '' });
    expect(saved.output).toMatch(/datasets +1\n/);
    expect((await command(['backup', 'check', backup], undefined, 'another passphrase')).output).toContain('The backup is intact');
    expect((await command(['backup', 'check', backup], undefined, passphrase)).errors).toContain('BACKUP_WRONG_PASSPHRASE');
    const target = ['backup', 'restore', backup, '--home', at('ada-elsewhere')];
    expect((await command(target, 'a new passphrase', 'another passphrase')).code).toBe(0);
    expect((await command(target, 'a new passphrase', 'another passphrase')).errors).toContain('HOME_FOLDER_OCCUPIED');
    const openHome = await unlockMemberHome({ home: at('ada-elsewhere'), lock: { passphrase: 'a new passphrase' } });
    expect(openHome.phrase).toBe(adasPhrase);
    expect((await datasets(openHome)).map(({ name }) => name)).toEqual(['What Ada calls it']);
    expect((await (await openHome.tables).document(datasetId)).rows).toBe(60);
    expect(await sales(openHome)).toHaveLength(4);
    await openHome.close();
  });

  test('fetches the data of running offers at once, a named dataset on demand, and the rest after a restart and an outage', async () => {
    const owner = await unlockMemberHome({ home: at('ada-again'), lock });
    const older: Hex[] = [];
    for (const rows of [10, 11]) {
      const work = await importTable(owner, writeReadings(at(`${rows}.csv`), rows), { pseudonymIndex: 0, units: new Map() });
      await advanceTable(owner, work.datasetId);
      older.push(work.datasetId);
    }
    const [named, last] = older as [Hex, Hex];
    await attachTerms(owner, last, TERMS);
    await listDataset(owner, last, { title: 'Kiln' });
    const { offerId } = await draftSale(owner, requestId, last);
    await advanceSale(owner, offerId);
    await takeBack(owner, offerId);
    await owner.close();

    await createFromPhrase('ada-quickly', adasPhrase);
    const config = { home: at('ada-quickly'), lock };
    const { openHome, report } = await restoreHome(config, onlyNeeded);
    const { host, states } = watchingHost();
    let program = await openProgram(openHome, host);
    try {
      expect(report).toMatchObject({ pending: 2, missing: [] });
      expect(await datasets(openHome)).toMatchObject([{ datasetId }]);
      expect(await sales(openHome)).toHaveLength(5);
      expect(await program.call('network.freshness', {})).toMatchObject({ restoredPercent: 0 });
      const twice = await Promise.all([named, named].map((id) => program.call('dataset.get', { datasetId: id })));
      expect(twice).toMatchObject([{ rows: 10 }, { rows: 10 }]);
      expect(await datasets(openHome)).toHaveLength(2);
      const data = { datasetId: named, footprint: await lineageOf(openHome, named) };
      const offerExclusively = () => requireNoExclusiveConflict(program.member.openHome, { exclusiveUntil: 2n ** 40n }, data, true);
      await expect(offerExclusively()).rejects.toMatchObject({ code: 'RESTORE_UNFINISHED' });
      await requireNoExclusiveConflict(openHome, { exclusiveUntil: 0n }, data, false);
      await program.call('watch.begin', { path: net.folder });

      await program.close();
      for (const proxy of net.services.proxies) await net.stop(proxy);
      const reopened = await unlockMemberHome(config);
      program = await openProgram(reopened, host);
      await reopened.index.catchUp();
      await program.begin();
      await expect.poll(() => states).toContain('waiting-for-network');
      await expect.poll(() => program.call('watch.get', {})).toMatchObject({ folder: { error: { code: 'RESTORE_UNFINISHED' } } });
      for (const proxy of net.services.proxies) await net.start(proxy);
      await expect.poll(() => states.at(-1)).toBe('done');
      await offerExclusively();
      expect(await datasets(reopened)).toHaveLength(3);
      expect(await termsOfDataset(reopened, last)).toBe(termsHash(TERMS));
      expect(await reopened.documents.list('restore-backlog')).toEqual([]);
    } finally {
      await program.close();
    }
  });

  test('finishes when everything is restored, and until then lists and backups say that they are incomplete', async () => {
    const config = { home: at('ada-by-script'), lock: net.lock };
    const run = (...words: string[]) => vouchsafe([...words, '--home', config.home, '--json'], net.lock);
    await (await createMemberHome({ ...config, networkFile, phrase: adasPhrase })).openHome.close();
    const stop = new AbortController();
    const onProgress = ({ step }: RestoreProgress) => step === 'older-datasets' && stop.abort(new Error('cut off'));
    await expect(restoreHome(config, { newest: 0, signal: stop.signal, onProgress })).rejects.toThrow('cut off');
    writeFileSync(at('secret'), 'another passphrase', { mode: 0o600 });
    const backup = ['backup', 'save', at('short.backup'), '--backup-passphrase-file', at('secret')];
    for (const words of [['dataset', 'list'], ['offer', 'list'], backup])
      expect(await run(...words)).toMatchObject({ code: 0, errors: expect.stringContaining('The restore has not finished') });

    const { openHome, report } = await restoreHome(config, { newest: 0 });
    await openHome.close();
    expect([report.pending, report.missing]).toEqual([undefined, []]);
    expect(report.restored.filter(({ kind }) => kind === 'dataset').map(({ known }) => known)).toEqual([true, false, false]);
    const listed = await run('dataset', 'list');
    expect([JSON.parse(listed.output).length, listed.errors]).toEqual([3, '']);
    expect(JSON.parse((await run('identity', 'restore', '--background')).output)).toMatchObject({ pending: 0, missing: [] });
  });

  test('finds nothing for an unused recovery phrase, and reports a dataset that no proxy can supply', async () => {
    const unused = await createMemberHome({ home: at('nobody'), lock, networkFile });
    await unused.openHome.close();
    const empty = await restoreHome({ home: at('nobody'), lock });
    await empty.openHome.close();
    expect(empty.report).toEqual({ restored: [], missing: [] });

    for (const proxy of [1, 2, 3, 4]) spoilCiphertext(at('network', `proxy-${proxy}`));
    await createFromPhrase('ada-late', adasPhrase);
    const late = await restoreHome({ home: at('ada-late'), lock });
    await late.openHome.close();
    expect(late.report.missing.find(({ kind }) => kind === 'dataset')).toMatchObject({ id: datasetId });
    expect(late.report.missing.find(({ kind }) => kind === 'dataset')?.why).toMatch(
      /No storage node could deliver it: storage node 1: .*SHA-256 differs.*storage node 4/,
    );
    expect(late.report.missing).toContainEqual(
      expect.objectContaining({ what: `The next steps of offer ${left}`, why: 'Its dataset could not be restored.' }),
    );
  });

  test('names the remaining datasets that no proxy can supply, and stops asking for them', async () => {
    const { openHome } = await restoreHome({ home: at('ada-late'), lock }, onlyNeeded);
    const { host, states, lines } = watchingHost();
    const program = await openProgram(openHome, host);
    try {
      await program.begin();
      await expect.poll(() => states).toEqual(['running', 'failed']);
      expect(lines.filter((line) => line.startsWith('not restored: dataset'))).toHaveLength(3);
      expect(await openHome.documents.list('restore-backlog')).toEqual([]);
    } finally {
      await program.close();
    }
  });

  test('a draft from an old backup takes over the record with which it was published, together with its original', async () => {
    const owner = await unlockMemberHome({ home: at('owner'), lock: net.lock });
    onTestFinished(() => owner.close());
    const draft = await importTable(owner, writeReadings(at('old.csv'), 7), { pseudonymIndex: 0, units: new Map() });
    const folder = owner.folders.ownFiles(draft.datasetId);
    await setOriginalSent(folder, true);
    await advanceTable(owner, draft.datasetId);
    const { datasetRoot } = await requireReadyDataset(owner, draft.datasetId);
    // The migration leaves the backup's draft like this.
    await setOriginalSent(folder, false);
    await owner.documents.save(datasetDocument(draft.datasetId), draft);

    await restoreMemberHome(owner);
    const restored = await requireReadyDataset(owner, draft.datasetId);
    expect(String((await (await owner.tables).commitment(restored, {})).root)).toBe(datasetRoot);
    expect((await lineageOf(owner, draft.datasetId)).hasOriginal).toBe(true);
  });

  test('a listing waits for its owner after a restore, and its dataset keeps the counts of outliers', async () => {
    const { host } = watchingHost();
    const lost = await openProgram(await unlockMemberHome({ home: at('owner'), lock: net.lock }), host);
    const path = writeReadings(at('spike.csv'), 60);
    writeFileSync(path, readFileSync(path, 'utf8').replace(',23.0,', ',-9999,'));
    const answers = { outliers: { temperature: 'missing' as const } };
    const { datasetId } = await lost.call('dataset.import', { path, columns: null, pseudonymIndex: 0, answers });
    const sale = { datasetId, price: '1000', keywords: [], checkOnDelivery: true };
    const { listingId } = (await lost.call('listing.add', sale, commandOptions)).priced;
    const refused = `0x${'07'.repeat(20)}`;
    await lost.call('listing.approve', { listingId, buyer: refused, approved: false });
    await lost.call('listing.approve', { listingId, buyer: `0x${'08'.repeat(20)}`, approved: true });
    await lost.close();
    const { passphrase, cost } = net.lock;
    await saveBackup(await openForBackup(at('owner'), net.lock), at('listed.backup'), passphrase, { cost, replaces: true });
    await restoreBackup(at('listed.backup'), passphrase, at('from-backup'), lock);
    await createFromPhrase('from-phrase', adasPhrase);

    for (const [openHome, buyers] of [
      [await unlockMemberHome({ home: at('from-backup'), lock }), { [refused]: false }],
      [(await restoreHome({ home: at('from-phrase'), lock }, onlyNeeded)).openHome, {}],
    ] as const) {
      const program = await openProgram(openHome, host);
      onTestFinished(() => program.close());
      expect((await program.call('listing.mine', {})).items).toMatchObject([{ suspended: 'restored' }]);
      expect((await storedListings(openHome)).map((stored) => stored.buyers)).toEqual([buyers]);
      expect((await lineageOf(openHome, datasetId as Hex)).outliers).toMatchObject([{ position: 1, cells: 1, isExact: true }]);
      expect(await program.call('listing.add', sale, commandOptions)).not.toHaveProperty('suspended');
    }
  });

  /** Runs a command with the home's passphrase on file descriptor 3 and the backup's passphrase on file descriptor 4. */
  async function command(args: readonly string[], home: string | undefined, backup: string) {
    const secrets = [...(home === undefined ? [] : ['--passphrase-fd', '3']), '--backup-passphrase-fd', '4'];
    const child = spawn(process.execPath, [main, ...args, ...secrets], {
      env: { ...process.env, ELECTRON_RUN_AS_NODE: '1' },
      stdio: ['ignore', 'pipe', 'pipe', 'pipe', 'pipe'],
    });
    let output = '';
    let errors = '';
    child.stdout?.on('data', (chunk: Buffer) => {
      output += chunk.toString();
    });
    child.stderr?.on('data', (chunk: Buffer) => {
      errors += chunk.toString();
    });
    for (const [fd, text] of [
      [3, home ?? ''],
      [4, backup],
    ] as const) {
      const pipe = child.stdio[fd] as NodeJS.WritableStream;
      // The pipe breaks if the command exits without reading from it. Ignore that error, because the exit status reports any failure.
      pipe.on('error', () => undefined);
      pipe.end(`${text}\n`);
    }
    const [code] = (await once(child, 'close')) as [number | null];
    return { code, output, errors };
  }

  /** Corrupts the ciphertext on a proxy's disk. */
  function spoilCiphertext(home: string): void {
    const ciphertexts = join(home, 'ciphertexts');
    for (const name of readdirSync(ciphertexts).filter((entry) => /^[0-9a-f]{64}$/.test(entry))) {
      const bytes = readFileSync(join(ciphertexts, name));
      bytes[0] = 0;
      rmSync(join(ciphertexts, name));
      writeFileSync(join(ciphertexts, name), bytes);
    }
  }
});
