/** Limits that files, forms and messages share. */

/** Maximum number of proxies in a network. */
export const proxiesMax = 32;
/** In UTF-16 code units. */
export const networkNameMax = 80;
/** Number of words in a recovery phrase. */
export const phraseWordCount = 24;
