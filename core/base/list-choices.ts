/**
 * The ways to interpret a long array of values in a machine's message, as offered by the `--lists` flag.
 * This file imports nothing, so `--help` can show the choices.
 */

/**
 * `samples` reads the array as consecutive readings that begin at the message's time, and `samples-before` as readings that end at that
 * time. `positions` makes a separate series of each array position. `skip` ignores the array.
 */
export const listChoices = ['samples', 'samples-before', 'positions', 'skip'] as const;
