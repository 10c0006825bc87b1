/**
 * Stores, serves and replicates confirmed names at a storage node, or proxy (docs/spec/membership.md). An entry links a pseudonym (a member's
 * account) to its real name. It needs the signatures of a majority of the authorities, the services that admit members to the network. An
 * entry is validated when it arrives, and is never deleted.
 */
import { hash } from 'node:crypto';
import type { DatabaseSync } from 'node:sqlite';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { authoritiesMax } from '../../base/limits.ts';
import { bodyBytes, readJsonBody } from '../../platform/http/server/http-service.ts';
import type { ChainEntity } from '../../platform/rules/chain/chain-reader.ts';
import {
  currentSignatures,
  type NameEntry,
  type NameNetwork,
  nameEntrySchema,
  validEntry,
} from '../../platform/rules/membership/confirmed-name.ts';
import { NAMES_MAX, type NamePage, PAGE_NAMES } from '../../platform/rules/membership/name-pages.ts';
import type { CopyKind } from './extension.ts';

/**
 * Added in version 8 of the proxy's database. The trigger lists each name in the inventory from which other proxies copy.
 * Ids there have 32 bytes, so the pseudonym is padded with zeros. `revision` is a checksum of the signatures.
 */
export const nameTables = `
CREATE TABLE confirmed_name (
  pseudonym TEXT NOT NULL,
  name TEXT NOT NULL,
  revision INTEGER NOT NULL,
  entry TEXT NOT NULL,
  PRIMARY KEY (pseudonym, name)
) STRICT;
CREATE TRIGGER list_name AFTER INSERT ON confirmed_name BEGIN
  DELETE FROM inventory WHERE kind = 'name' AND id = new.pseudonym || hex(zeroblob(12));
  INSERT INTO inventory SELECT NULL, 'name', pseudonym || hex(zeroblob(12)), revision FROM confirmed_name WHERE pseudonym = new.pseudonym;
END`;

const ENTRIES_OF_NAME_MAX = 100;
/**
 * Several entries are allowed, because readers must be able to see that a pseudonym has a second name (rule N7).
 * The limit keeps one pseudonym from filling a page.
 */
const ENTRIES_OF_PSEUDONYM_MAX = 4;

interface NameStore {
  readonly database: DatabaseSync;
  readonly followed: { readonly network: NameNetwork };
}

interface NameOptions extends NameStore {
  readonly authenticateMember: (request: FastifyRequest) => Promise<ChainEntity>;
  readonly authenticateReader: (request: FastifyRequest) => Promise<unknown>;
}

export function addNameRoutes(app: FastifyInstance, options: NameOptions): void {
  const { database, followed, authenticateMember, authenticateReader } = options;
  app.put('/v2/names', async (request, reply) => {
    const { pseudonym } = await authenticateMember(request);
    const entry = readJsonBody(bodyBytes(request), nameEntrySchema);
    if (pseudonym !== entry.pseudonym || validEntry(followed.network, entry) === null)
      throw new AppError('PROXY_NAME_INVALID', {
        what: "The member's name was not sent by the account (pseudonym) that it names, or it lacks the signatures of a majority of the companies that run the network.",
        consequence: 'Nothing was changed.',
        remedy: 'Try again later. If the problem persists, tell the operator of the network.',
      });
    storeName(options, entry);
    return reply.code(204).send();
  });
  app.get<{ Params: { from: string } }>('/v2/names/:from', async (request): Promise<NamePage> => {
    await authenticateReader(request);
    const entries = database
      .prepare('SELECT entry FROM confirmed_name WHERE pseudonym >= ? ORDER BY pseudonym, name LIMIT ?')
      .all(request.params.from, PAGE_NAMES + 1)
      .map((row): NameEntry => JSON.parse(row.entry as string));
    return { version: 2, entries: entries.slice(0, PAGE_NAMES), next: entries[PAGE_NAMES]?.pseudonym ?? null };
  });
}

export function nameCopies(store: NameStore, signal: AbortSignal): CopyKind {
  const pseudonymIn = (id: Hex) => id.slice(0, 42) as Hex;
  const same = store.database.prepare('SELECT 1 FROM confirmed_name WHERE pseudonym = ? AND revision = ?');
  return {
    need: async ({ id, revision }) => (same.get(pseudonymIn(id), revision) === undefined ? 'missing' : 'settled'),
    async copy({ id, revision }, { client }) {
      const { entries } = await client.namePage(pseudonymIn(id), signal);
      const listed = entries.find((entry) => entry.pseudonym === pseudonymIn(id) && revisionOf(entry.signatures) === revision);
      const valid = listed && validEntry(store.followed.network, listed);
      // An entry without a majority counts as `absent`, so it is retried later.
      // It is not `invalid`, because the other proxy may have a different list of authorities than this proxy.
      if (!valid) return 'absent';
      storeName(store, valid);
      return 'settled';
    },
  };
}

function revisionOf(signatures: readonly Hex[]): number {
  return hash('sha256', signatures.join(), 'buffer').readUIntBE(0, 6);
}

function storeName({ database, followed }: NameStore, entry: NameEntry): void {
  const { pseudonym, name } = entry;
  const row = database.prepare('SELECT revision, entry FROM confirmed_name WHERE pseudonym = ? AND name = ?').get(pseudonym, name);
  if (row === undefined) requireRoom(database, entry);
  const stored: NameEntry = row === undefined ? entry : JSON.parse(row.entry as string);
  const all = [...new Set([...entry.signatures, ...stored.signatures])];
  // Prefer the signatures of current authorities, but keep others while there is room.
  // The member may know of a new authority before this proxy does.
  const ranked = new Set([...currentSignatures(followed.network, { ...entry, signatures: all }), ...all]);
  const signatures = [...ranked].slice(0, authoritiesMax).sort();
  const revision = revisionOf(signatures);
  if (revision === row?.revision) return;
  const text = JSON.stringify({ ...entry, signatures });
  database.prepare('INSERT OR REPLACE INTO confirmed_name VALUES (?, ?, ?, ?)').run(pseudonym, name, revision, text);
}

function requireRoom(database: DatabaseSync, { pseudonym, name }: NameEntry): void {
  const row = database
    .prepare('SELECT COUNT(*) < ? AND TOTAL(name = ?) < ? AND TOTAL(pseudonym = ?) < ? AS has_room FROM confirmed_name')
    .get(NAMES_MAX, name, ENTRIES_OF_NAME_MAX, pseudonym, ENTRIES_OF_PSEUDONYM_MAX);
  if (row?.has_room) return;
  throw new AppError('PROXY_QUOTA_EXCEEDED', {
    what: 'There is no room for another account (pseudonym) with this name.',
    consequence: 'Nothing was changed.',
    remedy: 'Use an account (pseudonym) that already has the name, or tell the operator of the network.',
  });
}
