/** Declares the JSON of the commands on subscriptions and orders (../json-fields.ts). */

const summary =
  'subscriptionId listingId version title owner state price budget spent paid notInTable from until into months(month paid cost) warnings obstacle';
const states =
  'The state is `running`, `paused`, `used-up`, `stopped` or `ended`. `notInTable` counts the paid periods that the table lacks.';
const subscription = {
  fields: `${summary} periods(start end state offerId reason inTable rows recordedAfterSeconds)`,
  note: `${states} \`periods\` has the latest 10,000 that have ended, oldest first. Their state is \`paid\`, \`waiting\`, \`missing\` or \`refused\`. \`inTable\` is null unless a paid period has been compared with the table.`,
};
const order = 'requestId listingId title owner price state deadline offerId reason obstacle';
const orderStates = 'The state is `waiting`, `buying`, `paid`, `refunded`, `lapsed` or `cancelled`.';

export const subscriptionFields = {
  'subscription add': subscription,
  'subscription list': { list: summary, note: states },
  'subscription show': subscription,
  'subscription change': subscription,
  'subscription resume': subscription,
  'subscription stop': subscription,
  'catalogue buy': {
    fields: 'offerId state requestId datasetId outcome reason listingId price order',
    note: 'The first six fields are those of `purchase confirm`. Until an offer is bought, `state` is `waiting` and `offerId` is null. `order` is the state in `catalogue orders`.',
  },
  'catalogue orders': { list: order, note: orderStates },
  'catalogue cancel': { fields: order, note: orderStates },
};
