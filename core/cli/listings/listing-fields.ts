/** Declares the JSON of the commands on listings (../json-fields.ts). */

const listing = 'datasetId title columns moreColumns rows period keywords terms';

export const listingFields = {
  'catalogue list': { list: `${listing} owner` },
  'catalogue add': { fields: listing },
  'catalogue remove': { fields: 'datasetId removed' },
  'catalogue show': { fields: `${listing} listed`, note: 'If `listed` is false, the fields show the entry that the dataset would get.' },
  'catalogue sales': { fields: 'owner paid buyers atFault' },
};
