/** The defaults of the app and the commands, which the manual states. This file imports nothing, so `--help` can show them. */

export const sourceDefaults = { keepDays: 30, keepBytes: 10_000_000_000 };
export const requestDefaults = { days: 7, exclusiveDays: 90 };
export const invitationDefaults = { days: 14, machinesMax: 20 };
export const networkDefaults = { proxies: 4, threshold: 2 };

/** What the app's form suggests for a new feed. A command must name the period, and proves every reading by default. */
export const feedSuggestions = { periodSeconds: 3600, checkOnDelivery: true };
