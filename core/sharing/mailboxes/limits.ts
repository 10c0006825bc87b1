/** The bounds of mailboxes that nodes and readers share (docs/spec/mailboxes.md). A *guest* is any author but the opener. */

/** The mailboxes of one opener, including closed ones. */
export const MAILBOXES_MAX = 2000;
export const OPENER_BOX_BYTES_MAX = 64 * 1024;
export const GUEST_BOX_BYTES_MAX = 256 * 1024;
export const NAMED_MAX = 100;
export const UNNAMED_MAX = 8;
/** The named guests of a mailbox share this room. The unnamed ones have the same room again. */
export const GUESTS_BYTES_MAX = 2 ** 20;
/** What a letter costs besides its box. */
export const LETTER_OVERHEAD_BYTES = 1024;
/** The size of a full mailbox as JSON. Boxes are hexadecimal. The opener counts twice, which covers its rules. */
export const MAILBOX_JSON_BYTES_MAX = 2 * (2 * OPENER_BOX_BYTES_MAX + 2 * GUESTS_BYTES_MAX);
