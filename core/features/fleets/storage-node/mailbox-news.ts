/** Notifies the members who wait for news when a mailbox changes that they have opened or read (docs/spec/background-work.md). */
import type { Hex } from '../../../base/bytes.ts';
import { MAILBOXES_MAX } from '../rules/mailboxes/limits.ts';

export class MailboxNews {
  readonly marker = 'letters';
  /** A pseudonym has at most one ticket, and so one listener. `mailboxes` are those that it has read since it got the ticket. */
  readonly #readers = new Map<Hex, { readonly listener: () => void; readonly mailboxes: Set<Hex> }>();

  onChange(pseudonym: Hex, listener: () => void): () => void {
    this.#readers.set(pseudonym, { listener, mailboxes: new Set() });
    return () => void this.#readers.delete(pseudonym);
  }

  noteRead(id: Hex, reader: Hex): void {
    const mailboxes = this.#readers.get(reader)?.mailboxes;
    if (mailboxes !== undefined && mailboxes.size < MAILBOXES_MAX) mailboxes.add(id);
  }

  noteChange(id: Hex, opener: Hex): void {
    for (const [pseudonym, { listener, mailboxes }] of this.#readers) if (pseudonym === opener || mailboxes.has(id)) listener();
  }
}
