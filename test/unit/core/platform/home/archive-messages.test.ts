import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { Archive } from '../../../../../core/platform/home/archive.ts';
import { copyArchive } from '../../../../../core/platform/home/archive-copy.ts';

const feed = { buyer: '0x0b', listingId: '0x01' } as const;

function newHome() {
  const home = mkdtempSync(join(tmpdir(), 'vouchsafe-messages-'));
  const archive = new Archive(home);
  onTestFinished(() => {
    archive.close();
    rmSync(home, { recursive: true });
  });
  return { home, archive };
}

function add({ messages }: Archive, period: number, revision: number) {
  const origin = { keyOfferId: '1', owner: '0x0a', terms: null, datasetId: '0x0d', root: '0x0e' } as const;
  const message = { ...feed, ...origin, offerId: `${period}${revision}`, period, revision, arrivedMs: period, bytes: 1 };
  const value = { subscriptionId: '0x05', version: 1, revision, kind: 'rows' } as const;
  messages.add(message, { first: period, count: 1, value }, new Map([['table', Uint8Array.of(period)]]), true);
  return message;
}

const runsIn = ({ messages }: Archive) => messages.runs(feed).map(({ first, count, value }) => `${first}+${count}: ${value.revision}`);

test('migrates an archive of format 1 with its first message, and a backup has the old and the new content', async () => {
  const { home, archive } = newHome();
  await archive.create();
  {
    using database = new DatabaseSync(archive.path);
    database.exec('DROP TABLE feed; DROP TABLE permission; DROP TABLE message; DROP TABLE run; PRAGMA user_version = 1');
  }
  writeFileSync(join(home, 'old.sealed'), 'old');
  archive.add([], ['old.sealed']);
  expect([archive.messages.find('10'), archive.messages.hasTables]).toEqual([undefined, false]);
  const message = add(archive, 1, 0);

  const { archive: copy } = newHome();
  expect(await copyArchive(archive.path, copy.path)).toEqual({ documents: 1, received: 1 });
  expect([copy.messages.find('10'), runsIn(copy)]).toEqual([message, ['1+1: 0']]);
});

test('joins and splits runs, and keeps them when the messages are deleted', async () => {
  const { archive } = newHome();
  await archive.create();
  for (const period of [3, 1, 2]) add(archive, period, 0);
  expect(runsIn(archive)).toEqual(['1+3: 0']);
  add(archive, 2, 1);
  archive.removeData(['10', '20', '21']);
  archive.messages.forget(archive.messages.deleted(feed, 2));

  expect(runsIn(archive)).toEqual(['1+1: 0', '2+1: 1', '3+1: 0']);
  expect(['10', '21', '30'].map((id) => archive.messages.find(id)?.bytes)).toEqual([undefined, 0, 1]);
  expect(archive.paths('received/')).toEqual(['received/30/table']);
});
