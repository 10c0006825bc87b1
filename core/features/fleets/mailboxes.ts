/**
 * Sends and reads signed messages, called letters, through a mailbox at the storage nodes (docs/spec/invited-fleets.md#mailboxes).
 * One member, the *opener*, creates the mailbox and decides which *guests* may write.
 * Each author has one letter there, and replaces it with one that has a higher serial number. This file stores nothing locally.
 * Nodes can withhold a letter and show an older one, so the caller must remember each author's newest serial.
 */
import { AppError, isAppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import { type Hex, toHex } from '../../base/bytes.ts';
import { say, sentenceOf } from '../../base/sentence.ts';
import type { TradingHome } from '../../platform/member/home/ports.ts';
import {
  type CatalogueSources,
  cachingVerifier,
  catalogueSources,
  readFromQuorum,
  sendToProxies,
} from '../../platform/member/home/storage-nodes.ts';
import type { CatalogueProxy } from '../../platform/rules/market/ports.ts';
import { failureToReport } from '../../platform/rules/messages/service-ports.ts';
import { getLetters, getMailboxStates, putLetter } from './mailbox-requests.ts';
import {
  addressOf,
  isLetterOf,
  type Letter,
  type Mailbox,
  type MailboxRules,
  mailboxIdOf,
  readingProof,
  signLetter,
  signOpening,
} from './rules/mailboxes/letter.ts';
import { GUEST_BOX_BYTES_MAX, OPENER_BOX_BYTES_MAX } from './rules/mailboxes/limits.ts';
import { newestLetters, requireAdmitted, rulesIn, stateOf } from './rules/mailboxes/slots.ts';

export interface MailboxContents {
  /** The newest letter of the opener and of each admitted guest. Empty if no node has the mailbox. */
  readonly letters: readonly Letter[];
  /** A fingerprint of these letters, with which {@link changedMailboxes} detects a later change. */
  readonly state: Hex;
  /** Whether enough nodes have the reader's own newest letter. If not, send it again. */
  readonly isStored: boolean;
}

export interface SendOptions {
  /** Who may write to the mailbox. Only the opener can set this. If it is omitted, the current rules stay. */
  readonly rules?: MailboxRules | undefined;
  /**
   * The opener's signature that created the mailbox, taken from any earlier letter.
   * With it, a guest can write even if the nodes have lost the mailbox.
   */
  readonly opening?: Hex | undefined;
  /** The serial of the author's last letter, which the nodes may have lost. */
  readonly sentSerial?: number | undefined;
}

export function mailboxId(opener: Hex, secret: Hex): Hex {
  return mailboxIdOf(addressOf({ opener, secret }));
}

/**
 * Reads a mailbox and verifies its letters.
 * The reader's own letter does not count as stored if it is older than `sentSerial`, as at a node that was restored from a backup.
 * @throws AppError `MAILBOX_UNREACHABLE`
 */
export async function readLetters(
  openHome: TradingHome,
  pseudonymIndex: number,
  mailbox: Mailbox,
  sentSerial = 0,
): Promise<MailboxContents> {
  const sources = catalogueSources(openHome, pseudonymIndex);
  const reader = openHome.keysOf(pseudonymIndex).account.address;
  const address = addressOf(mailbox);
  const proof = readingProof(reader, sources.deployment, mailbox);
  const isValid = cachingVerifier((letter: Letter) => isLetterOf(mailboxIdOf(address), letter, sources.deployment), new Set());
  const copies = await queryAllNodes(sources, async (node) => (await getLetters(node, address, proof)).filter(isValid));
  const letters = newestLetters(copies.flat());
  const own = letters.find(({ author, serial }) => author === reader && serial >= sentSerial);
  const holdsOwn = copies.map((copy) => copy.some(({ signature }) => signature === own?.signature));
  return { letters, state: stateOf(letters), isStored: isConfirmed(sources, holdsOwn) };
}

/**
 * Replaces the letter of one of the member's accounts (a pseudonym), and returns the new letter. `box` is its encrypted content.
 * The opener's first letter opens the mailbox. The call is safe to repeat.
 * @throws AppError `MAILBOX_CLOSED`, `MAILBOX_NOT_ADMITTED`, `MAILBOX_UNKNOWN`, `MAILBOX_LETTER_TOO_LARGE`, `STORAGE_NODES_TOO_FEW`,
 * and those of {@link readLetters}
 */
export async function sendLetter(
  openHome: TradingHome,
  pseudonymIndex: number,
  mailbox: Mailbox,
  box: Uint8Array,
  options: SendOptions = {},
): Promise<Letter> {
  const sources = catalogueSources(openHome, pseudonymIndex);
  const { account } = openHome.keysOf(pseudonymIndex);
  const isOpener = account.address === mailbox.opener;
  assert(isOpener || options.rules === undefined, 'only the opener may set the rules of a mailbox');
  requireSize(box, isOpener ? OPENER_BOX_BYTES_MAX : GUEST_BOX_BYTES_MAX);

  const { letters } = await readLetters(openHome, pseudonymIndex, mailbox);
  const opening = isOpener ? signOpening(account, sources.deployment, mailbox.secret) : (letters[0]?.opening ?? options.opening);
  if (opening === undefined) throw unknownMailbox();
  const storedSerial = letters.find(({ author }) => author === account.address)?.serial ?? 0;
  // The serial is at least the current time.
  // It then exceeds what readers have seen, even if both this computer and the nodes have forgotten the last serial.
  const serial = Math.max(Math.floor(openHome.clock.nowMs()), storedSerial + 1, (options.sentSerial ?? 0) + 1);
  const rules = isOpener ? (options.rules ?? rulesIn(letters)) : null;
  const letter = signLetter(account, sources.deployment, mailbox, { opening, serial, rules, box: toHex(box) });
  requireAdmitted(letters, letter);

  const failure = await sendToProxies(sources, (node) => putLetter(node, letter));
  if (failure !== undefined) throw notSentError(failure);
  return letter;
}

/**
 * Returns the ids of the pseudonym's own mailboxes that have changed and must be read again, with one request to each node.
 * `known` maps each id to the `state` of its last reading, or to null. A mailbox that the nodes have lost counts as changed.
 * @throws the errors of {@link readLetters}
 */
export async function changedMailboxes(openHome: TradingHome, pseudonymIndex: number, known: ReadonlyMap<Hex, Hex | null>): Promise<Hex[]> {
  const sources = catalogueSources(openHome, pseudonymIndex);
  const lists = await queryAllNodes(sources, (node) => getMailboxStates(node));
  const statesAtNodes = lists.map((list) => new Map(list.map(({ id, state }) => [id, state])));
  const empty = stateOf([]);
  return [...known.keys()].filter((id) => {
    const agreements = statesAtNodes.map((states) => (states.get(id) ?? empty) === known.get(id));
    return !isConfirmed(sources, agreements);
  });
}

/**
 * Whether the nodes that answered confirm what the caller expects. Fewer than `threshold` nodes are assumed to lie.
 * As long as `threshold` others answer, the liars can neither hide a change nor cause needless work.
 */
function isConfirmed({ quorum }: CatalogueSources, agreements: readonly boolean[]): boolean {
  const threshold = (quorum + 1) / 2;
  const differing = agreements.filter((agrees) => !agrees).length;
  return differing === 0 || (differing < threshold && agreements.length - differing >= threshold);
}

/** Returns the answer of each node. Retired nodes are left out, because no author writes to them. */
async function queryAllNodes<Item>(sources: CatalogueSources, ask: (node: CatalogueProxy) => Promise<Item[]>): Promise<Item[][]> {
  const failures: AppError[] = [];
  const askAndRecordFailure = (node: CatalogueProxy) =>
    ask(node).catch((error: unknown) => {
      if (isAppError(error)) failures.push(error);
      throw error;
    });
  try {
    return [...(await readFromQuorum({ ...sources, retired: [] }, askAndRecordFailure)).values()];
  } catch (error) {
    const failure = failureToReport(failures);
    if (failure === undefined || !isAppError(error, 'CATALOGUE_UNREACHABLE')) throw error;
    throw unreachableError(failure);
  }
}

function requireSize(box: Uint8Array, bytesMax: number): void {
  if (box.length <= bytesMax) return;
  throw new AppError('MAILBOX_LETTER_TOO_LARGE', {
    what: say`The message that Vouchsafe must send to the other side of this invitation is too large. It has ${box.length} bytes, but storage nodes accept at most ${bytesMax}.`,
    consequence: 'The change was not sent to the other side.',
    remedy: 'Use a further invitation for some of the machines.',
  });
}

function unknownMailbox(): AppError {
  return new AppError('MAILBOX_UNKNOWN', {
    what: 'The storage nodes do not know this invitation.',
    consequence: 'The change was not sent to the other side.',
    remedy: 'Ask the sender of the invitation to start Vouchsafe, and then try again. If the problem persists, ask for a new invitation.',
  });
}

function unreachableError(cause: AppError): AppError {
  const what = say`Too few storage nodes answered about the invitation. ${sentenceOf(cause.sentences.what)}`;
  return new AppError('MAILBOX_UNREACHABLE', { what, consequence: 'Your data is unchanged.', remedy: cause.sentences.remedy }, { cause });
}

function notSentError(cause: AppError): AppError {
  const what = say`Too few storage nodes accepted the change. ${sentenceOf(cause.sentences.what)}`;
  const consequence = say`The other side may not see the change. The step is safe to repeat.`;
  return new AppError('STORAGE_NODES_TOO_FEW', { what, consequence, remedy: cause.sentences.remedy }, { cause });
}
