/** Declares the JSON of the commands on sources (../json-fields.ts). */

const source =
  'name kind url tls state seriesCount readings firstAt lastAt lastArrivalAt bytes keepDays keepBytes setAside(reason count) obstacle machine';
const states = 'The state is `stopped`, `waiting`, `receiving`, `silent`, `full` or `failed`.';
const withToken = { fields: `${source} token`, note: '`token` is shown only this once. Only a listener has one.' };

export const sourceFields = {
  'source add': withToken,
  'source browse': {
    list: 'id parent name hasChildren series(name kind unit) value at note timeFields',
    note: 'An item with a `series` can be given to `--pick`. A failed connection has a code that begins with `MACHINE_`.',
  },
  'source watch': { note: 'Prints a line for each new value, with `time`, `event` and `data` (`id`, `value`, `at`, `note`).' },
  'source change': {
    fields: source,
    note: '`--pick` replaces the earlier choice. `machine` has `user`, `hasPassword`, `hasIdentity`, `hasAuthority`, `fingerprint`, `unencrypted`, `picks`, `timeField`, `historyFrom` and `failedStep`. It is null for a listener or a folder.',
  },
  'source certificate': { fields: 'fingerprint subject issuer from until pem file' },
  'source list': { list: source, note: states },
  'source show': { fields: `${source} series(name kind unit readings lastAt last)`, note: states },
  'source token': withToken,
  'source remove': { fields: 'name removed' },
};
