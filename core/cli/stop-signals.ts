/** The signals that ask a command to stop. */

/** SIGHUP arrives when the terminal is closed. */
export const stopSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
