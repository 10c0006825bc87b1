/** Declares the JSON of the commands on feeds (../json-fields.ts). */

const feed = [
  'name source state listingId link version price admits checkOnDelivery description terms conditions columns(series title unit kind)',
  'keepDays late earned periodSeconds zone every(ms take) from subscribers(buyer state version openOffers paid active earned) obstacle',
].join(' ');
const periods = 'periods(start end state rows sales late reason)';
const states = 'The state is `running`, `paused` or `ended`. The `link` of an unlisted feed is **secret**.';

export const feedFields = {
  'feed add': {
    fields: `${feed} ${periods} suggested(title low high) proofs proofSeconds becomesPublic`,
    note: `${states} With \`--dry-run\`, the command prints only \`conditions\` and the fields from \`periods\` on.`,
  },
  'feed change': { fields: feed },
  'feed list': { list: feed, note: states },
  'feed show': {
    fields: `${feed} ${periods}`,
    note: "A period's state is `open`, `no-data`, `outside` (it misses the conditions), `waiting` (for sale) or `sold`.",
  },
  'feed pause': { fields: feed },
  'feed resume': { fields: feed },
  'feed end': { fields: feed },
  'feed approve': { fields: 'name buyer approved' },
  'source import': { fields: 'datasetId name rows columns(title kind unit rounded)' },
};
