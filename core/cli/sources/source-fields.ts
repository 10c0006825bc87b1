/** Declares the JSON of the commands on sources (../json-fields.ts). */

const source =
  'name kind url tls state seriesCount readings firstAt lastAt lastArrivalAt bytes keepDays keepBytes setAside(reason count) obstacle';
const states = 'The state is `stopped`, `waiting`, `receiving`, `silent`, `full` or `failed`.';
const withToken = { fields: `${source} token`, note: '`token` is shown only this once. It is null for a folder.' };

export const sourceFields = {
  'source add': withToken,
  'source list': { list: source, note: states },
  'source show': { fields: `${source} series(name kind unit readings lastAt last)`, note: states },
  'source token': withToken,
  'source remove': { fields: 'name removed' },
};
