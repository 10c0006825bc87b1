/** The version of this program. A test compares it with package.json. */
export const release = '0.8.0';

/**
 * The protocol number. Members, services and validators work together only if their numbers are equal.
 * Raise it only if a message or the validity of blocks changes, because every network must then update all its computers.
 */
export const protocol = 2;
