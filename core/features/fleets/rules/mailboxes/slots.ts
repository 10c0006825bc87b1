/**
 * A mailbox at the storage nodes keeps the newest message (letter) of each author.
 * The letter of its creator, the opener, also says which other authors (guests) may write.
 * This file decides which letters are kept (docs/spec/invited-fleets.md#mailboxes). Callers must pass verified letters of a single mailbox.
 * Invariant: unless the mailbox is full, the result does not depend on the order of arrival, so storage nodes and readers agree.
 */
import { sha256 } from '@noble/hashes/sha2.js';
import { AppError } from '../../../../base/app-error.ts';
import { type Hex, toHex, utf8 } from '../../../../base/bytes.ts';
import { boxBytes, type Letter, type MailboxRules } from './letter.ts';
import { GUESTS_BYTES_MAX, LETTER_OVERHEAD_BYTES, UNNAMED_MAX } from './limits.ts';

/** Returns the access rules from the opener's letter. Without that letter, the mailbox is open and has no named guests. */
export function rulesIn(letters: readonly Letter[]): MailboxRules {
  return letters.find(({ rules }) => rules !== null)?.rules ?? { access: 'open', named: [] };
}

const closes = ({ rules }: Letter) => rules?.access === 'closed';

/** Compares two letters of one author. A closing letter always wins, so an opener's old backup cannot open the mailbox again. */
export function isNewer(letter: Letter, other: Letter): boolean {
  if (closes(letter) !== closes(other)) return closes(letter);
  return letter.serial === other.serial ? letter.signature > other.signature : letter.serial > other.serial;
}

function admits({ access, named }: MailboxRules, guest: Hex): boolean {
  return access === 'open' || (access === 'named' && named.includes(guest));
}

/** Returns the newest letter of the opener and of each guest whom it admits, in the order in which the authors first appear. */
export function newestLetters(letters: readonly Letter[]): Letter[] {
  const newest = new Map<Hex, Letter>();
  for (const letter of letters) {
    const known = newest.get(letter.author);
    if (known === undefined || isNewer(letter, known)) newest.set(letter.author, letter);
  }
  const rules = rulesIn([...newest.values()]);
  return [...newest.values()].filter(({ author, opener }) => author === opener || admits(rules, author));
}

export function guestBytes(letters: readonly Letter[]): number {
  return letters.reduce((sum, letter) => sum + (letter.rules === null ? boxBytes(letter) + LETTER_OVERHEAD_BYTES : 0), 0);
}

function isWithinLimits(letters: readonly Letter[], { named }: MailboxRules): boolean {
  const unnamed = letters.filter(({ rules, author }) => rules === null && !named.includes(author));
  const unnamedBytes = guestBytes(unnamed);
  return unnamed.length <= UNNAMED_MAX && Math.max(unnamedBytes, guestBytes(letters) - unnamedBytes) <= GUESTS_BYTES_MAX;
}

/**
 * Returns the letters that a storage node keeps after `letter` has arrived.
 * A guest's letter that does not fit is dropped, and never evicts another guest. New rules from the opener can evict guests.
 */
export function withLetter(held: readonly Letter[], letter: Letter): readonly Letter[] {
  const newest = newestLetters([...held, letter]);
  const rules = rulesIn(newest);
  if (isWithinLimits(newest, rules)) return newest;
  if (letter.rules === null) return held;
  const kept: Letter[] = [];
  for (const each of newest) if (isWithinLimits([...kept, each], rules)) kept.push(each);
  return kept;
}

/** Returns a 16-byte checksum of the letters, which shows whether the mailbox has changed. */
export function stateOf(letters: readonly Letter[]): Hex {
  const signatures = letters.map(({ signature }) => signature).sort();
  return toHex(sha256(utf8(signatures.join())).subarray(0, 16));
}

/** Checks that the mailbox's rules allow the letter. @throws AppError `MAILBOX_CLOSED`, `MAILBOX_NOT_ADMITTED` */
export function requireAdmitted(held: readonly Letter[], letter: Letter): void {
  const rules = rulesIn(held);
  if (rules.access === 'closed' && !closes(letter))
    throw new AppError('MAILBOX_CLOSED', {
      what: 'This invitation was withdrawn.',
      consequence: 'The change was not sent to the other side.',
      remedy: 'Use a new invitation.',
    });
  if (letter.rules === null && !admits(rules, letter.author))
    throw new AppError('MAILBOX_NOT_ADMITTED', {
      what: 'This invitation is reserved for other accounts (pseudonyms).',
      consequence: 'The change was not sent to the other side.',
      remedy: 'Ask its sender for a new invitation.',
    });
}
