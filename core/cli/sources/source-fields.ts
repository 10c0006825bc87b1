/** Declares the JSON of the commands on sources (../json-fields.ts). */

export const sourceFields = {};
