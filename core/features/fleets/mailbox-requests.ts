/**
 * Sends letters to one storage node, and fetches them (docs/spec/invited-fleets.md#mailboxes). The caller checks their signatures.
 */
import type { Hex } from '../../base/bytes.ts';
import { tradeMessagesVersion } from '../../platform/rules/market/messages.ts';
import type { SignedRequests } from '../../platform/rules/market/ports.ts';
import { type Letter, lettersSchema, type MailboxAddress, type MailboxState, mailboxStatesSchema } from './rules/mailboxes/letter.ts';
import { MAILBOX_JSON_BYTES_MAX } from './rules/mailboxes/limits.ts';

export function putLetter(node: SignedRequests, letter: Letter): Promise<void> {
  return node.sendJson({ method: 'PUT', path: '/v2/letters', value: { version: tradeMessagesVersion, letter } });
}

export function getLetters(node: SignedRequests, { opener, writeKey }: MailboxAddress, proof: Hex): Promise<Letter[]> {
  return lettersAt(node, `/v2/mailboxes/${opener}/${writeKey}/${proof}`);
}

/** Fetches a mailbox's letters for another storage node. The signer must be a storage node of the network's newest market contract. */
export function getMailboxCopy(node: SignedRequests, mailboxId: Hex, signal?: AbortSignal): Promise<Letter[]> {
  return lettersAt(node, `/v2/mailbox-copies/${mailboxId}`, signal);
}

/** Lists the mailboxes that the caller has opened. */
export async function getMailboxStates(node: SignedRequests): Promise<MailboxState[]> {
  return (await node.requestJson({ method: 'GET', path: '/v2/mailbox-states' }, mailboxStatesSchema)).mailboxes;
}

async function lettersAt(node: SignedRequests, path: string, signal?: AbortSignal): Promise<Letter[]> {
  return (await node.requestJson({ method: 'GET', path, responseBytesMax: MAILBOX_JSON_BYTES_MAX, signal }, lettersSchema)).letters;
}
