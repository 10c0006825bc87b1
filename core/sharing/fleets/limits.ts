/** The bounds of an invited fleet (docs/spec/invited-fleets.md). Windows may import this file. */

/** With a slash between them, both names fit into a machine's name of 80 characters. */
export const CUSTOMER_NAME_MAX = 55;
export const MACHINE_NAME_MAX = 24;

export const CUSTOMER_MACHINES_MAX = 100;
/** How often one machine can be supplied again. Each feed leaves a subscription in the maker's home. */
export const MACHINE_FEEDS_MAX = 50;
/** The machines about which a maker's letter tells. A customer with several gateways can offer more than its limit. */
export const DECISIONS_MAX = 4 * CUSTOMER_MACHINES_MAX;
/** The second uses of an invitation that its maker records. */
export const SECOND_USES_MAX = 10;

/** Why a customer's machine does not join. `unusable` covers a listing that is missing, has ended, or has another owner. */
export const refusalCauses = ['limit', 'removed', 'name-taken', 'not-free', 'not-sealed', 'other-terms', 'misfit', 'unusable'] as const;
export type RefusalCause = (typeof refusalCauses)[number];
