/** Declares the JSON of the commands on listings (../json-fields.ts). */

const entry = 'datasetId title columns moreColumns rows period keywords terms';
const priced =
  'listingId version link price priceCoins admits everyReading conditions description preview feed(periodSeconds zone every firstMs) ended';
const own = 'owner buyers(buyer state isActive version openOffers paid earned earnedCoins) earned earnedCoins';
const withPrice =
  'The fields from `listingId` on exist only with a price. `admits` is `all`, `approved` or `link`. `price` is in [wei](manual/scripts.md#amounts).';
const withEarnings = `${withPrice} So is \`earned\`.`;

export const listingFields = {
  'catalogue list': { list: `${entry} owner ${priced}`, note: `${withPrice} A feed's \`datasetId\` is null.` },
  'catalogue add': { fields: `${entry} ${priced} ${own}`, note: withEarnings },
  'catalogue remove': { fields: 'datasetId removed listingId' },
  'catalogue show': {
    fields: `${entry} listed ${priced} ${own}`,
    note: `If \`listed\` is false, the listing has ended, or the fields show the entry that the dataset would get. ${withEarnings}`,
  },
  'catalogue approve': { fields: 'listingId buyer approved' },
  'catalogue deposits': {
    fields: 'limit locked limitCoins lockedCoins',
    note: '`limit` and `locked` are in [wei](manual/scripts.md#amounts).',
  },
  'catalogue sales': { fields: 'owner paid buyers atFault' },
};
