/** Declares the JSON of the commands on listings (../json-fields.ts). */

const entry = 'datasetId title columns moreColumns rows period keywords terms';
const priced =
  'listingId version link price admits everyReading conditions description preview feed(periodSeconds zone every firstMs) ended';
const own = 'owner buyers(buyer state isActive version openOffers paid earned) earned';
const withPrice = 'The fields from `listingId` on exist only with a price. `admits` is `all`, `approved` or `link`.';

export const listingFields = {
  'catalogue list': { list: `${entry} owner ${priced}`, note: `${withPrice} A feed's \`datasetId\` is null.` },
  'catalogue add': { fields: `${entry} ${priced} ${own}`, note: withPrice },
  'catalogue remove': { fields: 'datasetId removed listingId' },
  'catalogue show': {
    fields: `${entry} listed ${priced} ${own}`,
    note: `If \`listed\` is false, the listing has ended, or the fields show the entry that the dataset would get. ${withPrice}`,
  },
  'catalogue approve': { fields: 'listingId buyer approved' },
  'catalogue deposits': { fields: 'limit locked' },
  'catalogue sales': { fields: 'owner paid buyers atFault' },
};
