/** The version of this program. A test compares it with package.json. */
export const release = '0.8.0';
