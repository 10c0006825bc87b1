/** Declares the JSON of the commands on feeds (../json-fields.ts). */

export const feedFields = {};
