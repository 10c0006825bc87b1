/** Unlocks the app of lock.test.ts and its steps. */
export const passphrase = 'correct horse battery';
