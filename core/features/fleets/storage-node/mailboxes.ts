/**
 * Stores, serves and replicates mailboxes at a storage node, or proxy (docs/spec/invited-fleets.md). A mailbox belongs to one invitation, and
 * lets its sender (the *opener*) and its recipients (the *guests*) exchange encrypted messages, for example about a customer's machines. It
 * holds the latest signed message, or *letter*, of each author. The proxy never sees a secret, and cannot decrypt the letters.
 */

import type { DatabaseSync } from 'node:sqlite';
import { isDeepStrictEqual } from 'node:util';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { AppError } from '../../../base/app-error.ts';
import { type Hex, isHex } from '../../../base/bytes.ts';
import { tryParseJson } from '../../../base/json.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { inTransaction } from '../../../platform/home/service-database.ts';
import { requireSignedBody } from '../../../platform/hosting/request-authentication.ts';
import { bodyBytes, readJsonBody } from '../../../platform/http/server/http-service.ts';
import type { ChainEntity } from '../../../platform/rules/chain/chain-reader.ts';
import type { CopyKind, NodeContext } from '../../../trade/storage-node/extension.ts';
import { getMailboxCopy } from '../mailbox-requests.ts';
import {
  isLetterOf,
  isReadingProof,
  type Letter,
  letterMessageSchema,
  lettersSchema,
  mailboxAddressSchema,
  mailboxIdOf,
} from '../rules/mailboxes/letter.ts';
import { GUEST_BOX_BYTES_MAX, LETTER_OVERHEAD_BYTES, MAILBOXES_MAX } from '../rules/mailboxes/limits.ts';
import { guestBytes, isNewer, requireAdmitted, stateOf, withLetter } from '../rules/mailboxes/slots.ts';
import type { MailboxNews } from './mailbox-news.ts';

/**
 * Added in version 10 of the proxy's database. If the opener has closed the mailbox, `closed_serial` is the serial number of the letter
 * that closed it. The index covers all queries about quotas and states, so they need not read the letters.
 */
export const mailboxTables = `
CREATE TABLE mailbox (
  id TEXT PRIMARY KEY,
  opener TEXT NOT NULL,
  closed_serial INTEGER,
  guest_bytes INTEGER NOT NULL,
  state TEXT NOT NULL,
  revision INTEGER NOT NULL,
  letters TEXT NOT NULL
) STRICT;
CREATE INDEX mailbox_of_opener ON mailbox (opener, closed_serial, id, guest_bytes, state);
CREATE TRIGGER list_mailbox AFTER INSERT ON mailbox BEGIN
  DELETE FROM inventory WHERE kind = 'mailbox' AND id = new.id;
  INSERT INTO inventory VALUES (NULL, 'mailbox', new.id, new.revision);
END;
CREATE TRIGGER unlist_mailbox AFTER DELETE ON mailbox BEGIN
  DELETE FROM inventory WHERE kind = 'mailbox' AND id = old.id;
END`;

/**
 * The quotas for mailboxes.
 * The byte limits count only guests' letters, because the number of mailboxes already bounds the openers' own letters.
 */
export interface MailboxLimits {
  readonly openerMailboxesMax: number;
  readonly totalMailboxesMax: number;
  readonly openerLetterBytesMax: number;
  readonly totalLetterBytesMax: number;
}

interface MailboxStore extends Omit<NodeContext, 'limits'> {
  readonly limits: MailboxLimits;
  readonly news: MailboxNews;
}

export function addMailboxRoutes(app: FastifyInstance, options: MailboxStore): void {
  const { database, network, authenticateAuthor, authenticateParty, authenticatePeer } = options;
  const signers = new WeakMap<FastifyRequest['raw'], ChainEntity>();
  const onRequest = async (request: FastifyRequest) => {
    signers.set(request.raw, await authenticateAuthor(request));
  };
  app.put('/v2/letters', { bodyLimit: 2 * (GUEST_BOX_BYTES_MAX + LETTER_OVERHEAD_BYTES), onRequest }, async (request, reply) => {
    requireSignedBody(request);
    const { letter } = readJsonBody(bodyBytes(request), letterMessageSchema);
    const id = mailboxIdOf(letter);
    if (signers.get(request.raw)?.pseudonym !== letter.author || !isLetterOf(id, letter, network)) throw notProved();
    if (storedRevision(database, id) === undefined) await requireLiveOpener(options, letter.opener);
    acceptLetter(options, id, letter);
    return reply.code(204).send();
  });
  app.get<{ Params: { proof: string } }>('/v2/mailboxes/:opener/:writeKey/:proof', async (request) => {
    const { pseudonym } = await authenticateParty(request);
    const address = mailboxAddressSchema.safeParse(request.params).data;
    const { proof } = request.params;
    if (address === undefined || !isHex(proof) || !isReadingProof(proof, pseudonym, network, address)) throw notProved();
    const id = mailboxIdOf(address);
    options.news.noteRead(id, pseudonym);
    return { version: 2, letters: storedLetters(database, id) };
  });
  app.get('/v2/mailbox-states', async (request) => {
    const { pseudonym } = await authenticateParty(request);
    return {
      version: 2,
      mailboxes: database.prepare('SELECT id, state FROM mailbox WHERE opener = ? LIMIT ?').all(pseudonym, MAILBOXES_MAX),
    };
  });
  app.get<{ Params: { id: string } }>('/v2/mailbox-copies/:id', async (request) => {
    await authenticatePeer(request);
    return { version: 2, letters: storedLetters(database, request.params.id) };
  });
}

/** Tells the node's copier how to fetch a mailbox from another proxy, and merge its letters with the stored ones. */
export function mailboxCopies(store: MailboxStore): CopyKind {
  const { database, chain, network, usage, scheduler } = store;
  return {
    need: async ({ id, revision }) => (storedRevision(database, id) === revision ? 'settled' : 'missing'),
    async copy({ id, revision }, { client }) {
      const letters = await getMailboxCopy(client, id, scheduler.signal);
      if (!letters.every((letter) => isLetterOf(id, letter, network))) return 'invalid';
      const [first] = letters;
      if (first === undefined) return 'outdated';
      if (usage.isFreed(first.opener)) return 'settled';
      // This proxy may not have seen the opener's enrolment yet.
      if ((await chain.entity(first.opener)) === null) return 'absent';
      // Apply the opener's letter first, because its rules decide which guests' letters are accepted.
      const arriving = letters.toSorted((left, right) => Number(left.rules === null) - Number(right.rules === null));
      save(store, id, first.opener, arriving.reduce(withLetter, intactLetters(store, id, arriving)));
      return revisionOf(letters) === revision ? 'settled' : 'outdated';
    },
  };
}

/** Returns a 48-bit fingerprint of the letters, by which proxies notice that their copies differ. */
function revisionOf(letters: readonly Letter[]): number {
  return Number(stateOf(letters).slice(0, 2 + 12));
}

function storedRevision(database: DatabaseSync, id: Hex): number | undefined {
  return database.prepare('SELECT revision FROM mailbox WHERE id = ?').get(id)?.revision as number | undefined;
}

/** Returns a mailbox's letters. A row that cannot be parsed counts as empty, so the next letter or copy replaces it. */
function storedLetters(database: DatabaseSync, id: string): Letter[] {
  const text = database.prepare('SELECT letters FROM mailbox WHERE id = ?').get(id)?.letters as string | undefined;
  return lettersSchema.shape.letters.safeParse(tryParseJson(text ?? '[]')).data ?? [];
}

/**
 * Returns the stored letters.
 * If a stored letter would take precedence over an arriving one, it is verified again, and dropped if the disk has damaged it.
 */
function intactLetters({ database, network }: MailboxStore, id: Hex, arriving: readonly Letter[]): readonly Letter[] {
  return storedLetters(database, id).filter((stored) => {
    const fromSameAuthor = arriving.find(({ author }) => author === stored.author);
    return (
      fromSameAuthor === undefined ||
      isNewer(fromSameAuthor, stored) ||
      isDeepStrictEqual(fromSameAuthor, stored) ||
      isLetterOf(id, stored, network)
    );
  });
}

function acceptLetter(store: MailboxStore, id: Hex, letter: Letter): void {
  const stored = intactLetters(store, id, [letter]);
  requireAdmitted(stored, letter);
  if (stored.some((other) => other.author === letter.author && isNewer(other, letter))) throw outdated();
  const letters = withLetter(stored, letter);
  if (!letters.some(({ signature }) => signature === letter.signature))
    throw noRoom(
      say`The storage node has no room for more messages between the two sides of this invitation.`,
      say`Ask its sender for a new invitation.`,
    );
  save(store, id, letter.opener, letters);
}

function save(store: MailboxStore, id: Hex, opener: Hex, letters: readonly Letter[]): void {
  const { database } = store;
  const text = JSON.stringify(letters);
  const before = database
    .prepare('SELECT guest_bytes, octet_length(letters) AS size, letters = ? AS is_same FROM mailbox WHERE id = ?')
    .get(text, id);
  if (before?.is_same) return;
  const closedSerial = letters.find(({ rules }) => rules?.access === 'closed')?.serial ?? null;
  const growth = text.length - Number(before?.size ?? 0);
  if (growth > 0) store.disk.requireRoom(opener, growth);
  const bytes = guestBytes(letters);
  inTransaction(database, () => {
    database
      .prepare('INSERT OR REPLACE INTO mailbox VALUES (?, ?, ?, ?, ?, ?, ?)')
      .run(id, opener, closedSerial, bytes, stateOf(letters), revisionOf(letters), text);
    if (before === undefined) makeRoomForMailbox(store, opener);
    if (bytes > Number(before?.guest_bytes ?? 0)) requireRoomForBytes(store, opener);
  });
  store.news.noteChange(id, opener);
}

/**
 * Enforces the limit on mailboxes after a new one was inserted.
 * If there is one too many, deletes the opener's oldest closed mailbox, which may be the new one itself. Throws if none is closed.
 */
function makeRoomForMailbox({ database, limits }: MailboxStore, opener: Hex): void {
  const counts = database.prepare('SELECT COUNT(*) AS total, TOTAL(opener = ?) AS own FROM mailbox').get(opener);
  if (Number(counts?.own) <= limits.openerMailboxesMax && Number(counts?.total) <= limits.totalMailboxesMax) return;
  const oldest = 'SELECT id FROM mailbox WHERE opener = ? AND closed_serial IS NOT NULL ORDER BY closed_serial, id LIMIT 1';
  if (database.prepare(`DELETE FROM mailbox WHERE id = (${oldest})`).run(opener).changes > 0) return;
  throw noRoom(
    say`The storage node has no room for more invitations from this sender.`,
    say`To make room, the member who sent the invitations can withdraw unused ones. If that does not help, tell the operator of the network.`,
  );
}

function requireRoomForBytes({ database, limits }: MailboxStore, opener: Hex): void {
  const bytes = database.prepare('SELECT TOTAL(guest_bytes) AS total, TOTAL(guest_bytes * (opener = ?)) AS own FROM mailbox').get(opener);
  if (Number(bytes?.own) <= limits.openerLetterBytesMax && Number(bytes?.total) <= limits.totalLetterBytesMax) return;
  throw noRoom(
    say`The storage node has no room for more messages to the sender of this invitation.`,
    say`To make room, the member who sent the invitations can withdraw unused ones. If that does not help, tell the operator of the network.`,
  );
}

/**
 * Throws unless the opener is currently enrolled. Otherwise a member could invent openers, and use their quotas to fill the storage node.
 */
async function requireLiveOpener({ chain, clock }: MailboxStore, opener: Hex): Promise<void> {
  const entity = await chain.entity(opener);
  if (entity !== null && !entity.revoked && entity.expiry >= Math.floor(clock.nowMs() / 1000)) return;
  throw new AppError('PROXY_MAILBOX_REFUSED', {
    what: 'The sender of this invitation is not registered in the network, or the registration has ended.',
    consequence: 'Nothing was changed.',
    remedy: 'The sender must register (enrol) its account again, or send a new invitation.',
  });
}

function notProved(): AppError {
  return new AppError('PROXY_MAILBOX_REFUSED', {
    what: 'The request lacks a valid signature for this invitation.',
    consequence: 'Nothing was changed.',
    remedy: 'Ask its sender for a new invitation.',
  });
}

function outdated(): AppError {
  return new AppError('PROXY_ENTRY_OUTDATED', {
    what: 'This account (pseudonym) has already sent a newer message for this invitation.',
    consequence: 'Nothing was changed.',
    remedy: 'Try again.',
  });
}

function noRoom(what: Sentence, remedy: Sentence): AppError {
  return new AppError('PROXY_QUOTA_EXCEEDED', { what, consequence: 'Nothing was changed.', remedy });
}
