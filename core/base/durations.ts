/** The length of a day in UTC. A local day can be shorter or longer when the clocks change. */

export const DAY_SECONDS = 86_400;
export const DAY_MS = 1000 * DAY_SECONDS;
