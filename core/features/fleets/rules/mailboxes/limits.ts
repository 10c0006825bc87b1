/**
 * A mailbox holds encrypted messages (letters) at the storage nodes.
 * The member who created it is its opener, and all other authors are guests, of whom the opener can name some to reserve storage for them.
 * Storage nodes and readers both apply these size limits (docs/spec/invited-fleets.md#mailboxes).
 */

/** The most mailboxes that one opener may have, including closed ones. */
export const MAILBOXES_MAX = 2000;
export const OPENER_BOX_BYTES_MAX = 64 * 1024;
export const GUEST_BOX_BYTES_MAX = 256 * 1024;
export const NAMED_MAX = 100;
export const UNNAMED_MAX = 8;
/** The total size of all named guests' letters in one mailbox. The unnamed guests have a separate allowance of the same size. */
export const GUESTS_BYTES_MAX = 2 ** 20;
/** The size that is counted for each letter in addition to its encrypted content (its box). */
export const LETTER_OVERHEAD_BYTES = 1024;
/**
 * The largest size of a mailbox as JSON. Hexadecimal encoding doubles the boxes.
 * The opener's box is counted twice, to leave room for the access rules in its letter.
 */
export const MAILBOX_JSON_BYTES_MAX = 2 * (2 * OPENER_BOX_BYTES_MAX + 2 * GUESTS_BYTES_MAX);
