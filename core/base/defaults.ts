/**
 * The default values that the app and the command line share, and that the manual documents.
 * This file imports nothing, so `--help` can show the values without loading the rest of the program.
 */

/** A source has no age limit, because it may hold the only copy of its readings. */
export const sourceDefaults = { keepDays: null, keepBytes: 10_000_000_000 };
export const requestDefaults = { days: 7, exclusiveDays: 90 };
export const invitationDefaults = { days: 14, machinesMax: 20 };
export const networkDefaults = { proxies: 4, threshold: 2 };

/** The length of a period that the app's form suggests for a new feed, and that the share of a source has by default. */
export const feedSuggestions = { periodSeconds: 3600 };
