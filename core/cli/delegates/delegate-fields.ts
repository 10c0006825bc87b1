/** Declares the JSON of the commands on delegates (../json-fields.ts). */

export const delegateFields = {};
