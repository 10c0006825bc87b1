/** Declares the JSON of the commands on subscriptions (../json-fields.ts). */

export const subscriptionFields = {};
