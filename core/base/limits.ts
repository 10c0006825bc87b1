/** The limits that are common to files, forms and messages. */

/** Maximum size of a user's file that is read whole, such as a request, an invitation or a certificate (docs/manual/limits.md). */
export const smallFileBytesMax = 4_000_000;
/** Maximum number of values in such a file, if it is JSON. */
export const jsonValuesMax = 100_000;
/** Maximum number of nested lists and objects in that JSON. */
export const jsonDepthMax = 64;

/** Maximum number of proxies (storage nodes) in a network. */
export const proxiesMax = 32;
/** Maximum length of a network's name, in UTF-16 code units. */
export const networkNameMax = 80;
/** Number of words in a recovery phrase. */
export const phraseWordCount = 24;

/** The maximum number of authorities in a network. */
export const authoritiesMax = 15;
/**
 * Minimum number of groups, and of validators per group, in a real network.
 * Benchmarks use smaller committees to compare RBFT with protocols that have no groups.
 */
export const groupsMin = 4;
export const groupMembersMin = 3;

/**
 * Maximum length of the session token of an S3 bucket's temporary credentials.
 * The token is sent in a header, and Amazon S3 accepts 8 KB of headers.
 */
export const sessionTokenLengthMax = 8192;
