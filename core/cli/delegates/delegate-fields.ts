/** Declares the JSON of the commands on delegates (../json-fields.ts). */

const coins = 'balance workingBalance toppedUp topUpsLeft payout earned sales spent purchases';
const delegate = `number name address state ${coins} expires obstacle(code what remedy)`;
const note = 'The state is `starting`, `working`, `ending` or `ended`.';

export const delegateFields = {
  'delegate create': { fields: `home ${delegate}`, note },
  'delegate list': { list: delegate, note },
  'delegate change': { fields: delegate, note },
  'delegate renew': { list: delegate, note },
  'delegate end': { fields: delegate, note },
};
