/** Adds mailboxes to a storage node: their table, routes, copies and news. */
import type { NodeExtension } from '../../../trade/storage-node/extension.ts';
import { MAILBOXES_MAX } from '../rules/mailboxes/limits.ts';
import { MailboxNews } from './mailbox-news.ts';
import { addMailboxRoutes, type MailboxLimits, mailboxCopies, mailboxTables } from './mailboxes.ts';

export const defaultMailboxLimits: MailboxLimits = {
  openerMailboxesMax: MAILBOXES_MAX,
  totalMailboxesMax: 20 * MAILBOXES_MAX,
  openerLetterBytesMax: 128 * 2 ** 20,
  totalLetterBytesMax: 20 * 128 * 2 ** 20,
};

const footprintRows = `
  UNION ALL SELECT opener, 0, 0, octet_length(letters) FROM mailbox`;

export function mailboxExtension(limits: MailboxLimits): NodeExtension {
  return {
    schema: { version10: mailboxTables, footprintRows },
    statuses: { PROXY_MAILBOX_REFUSED: 403, MAILBOX_NOT_ADMITTED: 403, MAILBOX_CLOSED: 410 },
    open() {
      const news = new MailboxNews();
      return {
        store: null,
        news,
        attach: (app, node) => addMailboxRoutes(app, { ...node, limits, news }),
        copyKinds: (node) => ({ mailbox: mailboxCopies({ ...node, limits, news }) }),
        limitsOf: () => ({}),
        freeOwner({ database }, owner) {
          database.prepare('DELETE FROM mailbox WHERE opener = ?').run(owner);
        },
      };
    },
  };
}
