/**
 * Declares what each command prints with `--json`. A command's help and docs/commands.md show these declarations.
 * The tests refuse a command without a declaration, and a printed field that is not declared (test/kit/json-fields.ts).
 * After a change, run `npm test -- test/unit/core/cli/command-line.test.ts -u` to update docs/commands.md.
 */

import { delegateFields } from './delegates/delegate-fields.ts';
import { feedFields } from './feeds/feed-fields.ts';
import { listingFields } from './listings/listing-fields.ts';
import { sourceFields } from './sources/source-fields.ts';
import { subscriptionFields } from './subscriptions/subscription-fields.ts';

/** Fields are separated by spaces. `columns(title unit)` is an object, or a list of objects, with the fields in parentheses. */
export interface JsonFields {
  /** The fields of the printed object. A final `…` stands for further fields, which the note describes. */
  readonly fields?: string;
  /** The fields of each entry, if the command prints a list. */
  readonly list?: string;
  /** Sentences in Markdown. Links are relative to the folder docs. */
  readonly note?: string;
}

const offer = 'offerId state requestId datasetId owner buyer dueAt';
const offerStates = 'The state is `none`, `open`, `sold`, `paid`, `at-fault`, `no-verdict` or `unsold`.';
const purchase = 'offerId state requestId datasetId outcome reason';
const purchaseStates = 'The state is `found`, `fetched`, `bought`, `opened`, `received`, `refused` or `ended`.';
const deletion = 'datasetId state name deletedAt nodes(number url retired state until reason)';
const trial = 'holds trial(asks column fits doubt conditions)';
const request = 'requestId buyer price deadline exclusiveUntil checkOnDelivery requirement';
const backup = 'file kind savedAt bytes documents datasets received ciphertexts';
const schedule = 'scheduled folder everyHours keep kept lastAt nextAt overdue failure';
const survey = 'threshold mayFail handOverPending members(name url account answers hasShare isOwn)';
const proposal = 'id state words proposer signed needed until';
const storage = 'storage folder endpoint region bucket prefix';

const service: JsonFields = { note: 'Runs until it is stopped, and prints [its log](operate/monitor.md#logs).' };
const approvers = 'needed companies(name state)';
const withApprovers = '`needed` and `companies` appear if the network has several authorities.';
const decision: JsonFields = { fields: 'applicationId state' };
const epoch: JsonFields = { fields: 'epoch sinceBlock' };
const moved: JsonFields = { fields: `${storage} files lost`, note: '`files` and `lost` appear if the command moved the stored files.' };
const published: JsonFields = { fields: 'requestId state block' };
const purchaseStep: JsonFields = {
  fields: `${purchase} doubts rounding warnings block`,
  note: `${purchaseStates} An open offer has \`doubts\` and \`rounding\`. After delivery, \`warnings\` says how the data differs from the offer. Only a trade of version 1 has \`block\`.`,
};
const endedOffer: JsonFields = { fields: `${offer} block`, note: 'The offer ended in `block`.' };
const watched: JsonFields = {
  fields: 'folder waitSeconds obstacle files(name state datasetId repeats obstacle)',
  note: "`folder` is null if none is watched. A file's state is `changing`, `waiting`, `importing`, `imported` or `failed`.",
};
const payments: JsonFields = {
  list: 'period trades sum offerId requestId datasetId owner buyer price paidAt',
  note: "Without a period, the entries are months and years in this machine's time zone, with the first three fields. With a period, they are paid trades with the other fields, oldest first.",
};
const onlyVersion1 = (fields: string): JsonFields => ({
  fields: `needed ${fields}`,
  note: 'Only a trade of [version 1](spec/version-1.md) has this step. Otherwise the command does nothing and prints `"needed": false`.',
});

export const jsonFields: Readonly<Record<string, JsonFields>> = {
  demo: {
    fields: 'holds checks kept(folder passphrase) trial',
    note: '`passphrase` is **secret**. `trial` appears if the data does not meet the request.',
  },
  completion: { fields: 'shell script' },

  'network create': { fields: 'name home file' },
  'network start': service,
  'network upgrade': {
    fields: 'upgraded market threshold proxies behind retired',
    note: 'The fields after `upgraded` appear if you change the storage nodes. `retired` lists the nodes that only earlier markets need.',
  },
  'network fund': { fields: 'to coins' },
  'network members list': { list: 'key group host port state epoch sinceBlock' },
  'network members add': epoch,
  'network members remove': epoch,
  'network members replace': epoch,
  'network nodes': {
    fields: 'nodes changed behind',
    note: '`changed` and `behind` appear with `--add` or `--remove`. `behind` lists the services that lack the new network file.',
  },
  'network settlement': {
    list: 'month isOver applicationId name contact bought sold deposits owed paid open note currency money(bought sold deposits owed paid open)',
  },
  'network rate': {
    fields: 'currency rates(from value) changed behind',
    note: '`changed` and `behind` appear with `--set` or `--remove`, as for `network nodes`.',
  },
  'network misbehaviour': { list: 'accused kind epoch height view recordedAt block' },
  'network show': { fields: 'signer signerCode …', note: 'The other fields are the content of the network file.' },
  verify: { fields: 'block hash final parentHash time epoch view transactions stateRoot signers(group keys)' },

  'authorities init': { fields: 'name address account' },
  'authorities node': { fields: 'node', note: '`node` is null if the authority uses the chain nodes of the network file.' },
  'authorities list': {
    fields: survey,
    note: '`mayFail` is the number of working authorities minus a majority, and may be negative. `handOverPending` is null if the chain is unreachable.',
  },
  'authorities change': {
    fields: `${survey} isNew faulty unfunded`,
    note: '`faulty` names the companies that sent invalid data. `unfunded` lists the accounts that have no coins for fees.',
  },
  'authorities split': { fields: `${survey} isNew faulty unfunded backups(file savedAt)` },
  'authorities approve': { fields: proposal, list: proposal, note: 'Prints the list if you give no id. `words` describes the proposal.' },

  'ceremony begin': { fields: 'phase rehearsal contributors' },
  'ceremony contribute': { fields: 'contributor(phase code name) rehearsal' },
  'ceremony check': {
    fields: 'keys(kind contributors) open(host phase rehearsal contributors) mine dropped',
    note: "`mine` lists the codes of your contributions. `dropped` is true if one of them is missing from the open ceremony or the network's keys.",
  },
  'ceremony finish': { fields: 'outcome', note: 'The outcome is `phase-2`, `rehearsed` or `finished`.' },
  'ceremony cancel': { fields: 'cancelled' },

  validator: service,
  'validator init': { fields: 'key transportKey host port file' },
  pkg: service,
  'pkg list': { list: 'applicationId state roles name contact pseudonyms' },
  'pkg approve': decision,
  'pkg refuse': decision,
  'pkg revoke': decision,
  'pkg compare': { fields: 'sameFile rows common columns(titles compared equal)' },
  proxy: service,
  'proxy init': { fields: 'url signingKey networkSigner file' },
  'proxy quota': { fields: 'totalBytes perPseudonymBytes' },
  'proxy storage show': { fields: storage, note: 'A disk has `folder`, and a bucket has the fields after it.' },
  'proxy storage s3': moved,
  'proxy storage disk': moved,
  judge: { fields: 'offerId asRecorded step reason decided' },

  'backup save': { fields: backup },
  'backup check': { fields: backup },
  'backup schedule set': { fields: schedule },
  'backup schedule show': { fields: schedule, note: 'Without a schedule, only `scheduled` is printed.' },
  'backup schedule stop': { fields: 'scheduled' },
  'backup restore': { fields: `${backup} home` },

  join: {
    fields: `home applicationId state phrase ${approvers}`,
    note: `\`phrase\` is **secret**. It is null if you entered it. ${withApprovers}`,
  },
  'identity apply': { fields: `applicationId state ${approvers}`, note: withApprovers },
  'identity phrase': { fields: 'phrase', note: '`phrase` is **secret**.' },
  'identity show': {
    fields: `applicationId state roles reason expires pseudonyms(index address coins toWithdraw expires revoked) ${approvers}`,
    note: `\`expires\` is the earliest date of all pseudonyms. ${withApprovers}`,
  },
  'identity enrol': {
    fields: 'pseudonyms(index address) needCoins',
    note: 'If the command fails for lack of coins, `needCoins` lists the addresses that need some.',
  },
  'identity renew': { fields: 'pseudonyms(index address expires revoked renewed)' },
  'identity withdraw': { fields: 'to coins block' },
  'identity restore': { fields: 'restored(kind id state known) missing(kind id what why)' },
  statement: {
    list: 'coins money currency month isOver trades endedAt kind offerId subject other rate',
    note: 'Without a month, each entry is a month. With a month, each entry is a trade. `money` is null if there is no rate.',
  },
  fees: { fields: 'limit chargesFees' },
  activity: { fields: `${offer} events(event block transactionHash)` },
  'history list': {
    list: 'time block event step transactionHash offerId requestId datasetId title other moved(how coins)',
    note: "`step` is a name such as `Ended.paid`, and `other` is the other party's address. If the chain does not answer, the command lists what it read last, with a warning.",
  },
  'history export': { fields: 'file' },
  'people list': { list: 'address name mine roles trades', note: 'The command warns if its data is old.' },
  'people name': { fields: 'address name' },
  outbox: { list: 'name kind state since', note: 'The state is `waiting` or `sent`.' },
  status: {
    fields:
      'name chainId chain checkedAt block makesBlocks clockAheadSeconds pkg authorities needed proxies(index url reachable) threshold warnings(company warning time) updatesNeeded(storageNodes judges)',
    note: '`chain` is `current`, `reading`, `busy` or `offline`. The exit status is 0 even if services are down. A home keeps warnings only while `run` runs.',
  },
  run: { note: 'Runs until it is stopped, and prints [its log](manual/scripts.md#the-log).' },

  'dataset inspect': {
    fields:
      'rows columns(name unit kind missing min max sum) time(columns first last duplicates order) series decisions questions(about choices suggested) losses preset',
    note: '`kind` is `time`, `number`, `category` (few different texts) or `text`. `min`, `max` and `sum` are exact decimals in the unit of the file. `first` and `last` have a zone only if the file or `--zone` gives one. `duplicates` counts rows that repeat an earlier time. `series` lists the sensors of a table with one row per sensor and time. `preset` appears with `--home`.',
  },
  'dataset import': { fields: 'datasetId rows columns(title kind unit rounded) decisions questions losses' },
  'dataset cut': {
    fields: 'datasetId rows columns(title kind unit rounded) decisions questions losses name partOf isNew',
    note: '`partOf` is the id of the source. `isNew` is false if the same cut was made before.',
  },
  'dataset publish': { fields: 'datasetId state block datasetRoot' },
  'dataset pause': { fields: 'datasetId state' },
  'dataset copy': { fields: 'datasetId name rows columns(title kind unit)' },
  'dataset remove': { fields: 'datasetId removed' },
  'dataset delete': {
    fields: `${deletion} parts(datasetId state name deletedAt nodes) keptParts(datasetId name)`,
    note: "The state is `deleted`, or `deleting` while a storage node must be asked again; both exit with 0. A node's state is `deleted`, `kept`, `away`, `refused`, `outdated` or `file-deleted`.",
  },
  'dataset rename': { fields: 'datasetId name' },
  'dataset archive': { fields: 'datasetId archived' },
  'dataset unarchive': { fields: 'datasetId archived' },
  'dataset confirm-units': { fields: 'datasetId confirmed' },
  'dataset list': {
    list: 'datasetId state name partOf misreadUnits(title recorded inFile) archived deletedAt nodes(number url retired state until reason)',
    note: 'A part follows its source, whose id is `partOf`. `misreadUnits` appears if [a unit may be wrong](manual/import.md#units-of-older-datasets). Unfinished deletions follow, as `dataset delete` prints them.',
  },
  'dataset show': {
    fields:
      'datasetId name state publishing owner importedAt file(name bytes sha256) rows columns(title kind unit) hasOriginal partOf block datasetRoot offers warnings obstacle',
    note: '`offers` is their number. `obstacle` is an error or null.',
  },
  'dataset history': {
    list: 'event block time transactionHash offerId fields',
    note: '`fields` holds the event as the contract recorded it, with amounts in [wei](manual/scripts.md#amounts).',
  },
  'dataset watch start': watched,
  'dataset watch show': watched,
  'dataset watch stop': watched,
  'dataset preset list': { list: 'name header units columns' },
  'dataset preset remove': { fields: 'name removed' },

  'offer check': {
    fields: `${trial} preview together(earlier leftOut preview)`,
    note: '`--preview` adds `preview`, as in `offer preview`, and `together`, which is null without earlier previews of these readings. Each entry of `conditions` has `holds` and `found`, and `inColumnUnit` (`unit`, `bound`, `found`) if the column has another unit. A column with a doubt has `fits: false`, and `found` is null if its unit gives another number.',
  },
  'offer make': {
    fields: `${trial} deposit ${offer} block`,
    note: `The fields after \`trial\` appear if the data meets the request. With \`--only-asked\`, \`datasetId\` is the part. ${offerStates} Only a trade of version 1 has \`block\`.`,
  },
  'offer preview': {
    fields: 'offerId level rows first last width columns(title kind unit step runs) sample checked judges(outdated silent)',
    note: 'A run has `time`, `count`, `least`, `mean` and `greatest`. `sample` is a list of rows. Values are decimal strings in the unit of their column, or null.',
  },
  'offer continue': { fields: `${offer} block`, note: 'Only a trade of version 1 has `block`.' },
  'offer list': { list: offer, note: offerStates },
  'offer earnings': payments,
  'offer revoke': { fields: `${offer} block revoked` },
  'offer claim': endedOffer,
  'offer expire': endedOffer,
  'offer post': onlyVersion1(`${offer} block`),

  'request publish': { fields: `${published.fields} checkOnDelivery` },
  'request continue': published,
  'request list': {
    list: 'requestId state requirement marketClosed',
    note: '`marketClosed` appears if the request was published before the PKG was split.',
  },
  'request open': { list: `${request} match`, note: '`--can-meet` adds `match`, the best dataset.' },
  'request export': {
    fields: 'file bytes rows description origin notes purchases(purchase offerId owner seller rows terms) leftOut(offerId reason text)',
    note: '`reason` is `refunded`, `disputed`, `not-received`, `deleted` or `columns-unknown`.',
  },
  'request offers': {
    list: `${offer} columns(title unit decimals rounded) extent terms sales(paid atFault) preview checkOnDelivery doubts rounding`,
    note: "If `columns` is null, the program could not verify the offer's description. Do not buy such an offer. `preview` is `chart`, `rows`, `unknown` or null.",
  },
  'request show': {
    fields: `${request} state mine offers deposit marketClosed`,
    note: 'The state is `drafted`, `proved`, `open` or `closed`.',
  },
  'request close': { fields: 'requestId closed' },
  'request discard': { fields: 'requestId discarded' },
  'request check': {
    fields: 'possible problem requirement samples(file holds trial)',
    note: '`--sample` adds `samples`. The exit status is 1 if no data can meet the conditions, or if a sample does not.',
  },
  'request prices': { fields: 'sales low median high', note: 'The prices are null if `sales` is 0.' },
  'request past': { list: 'requestId price paid requirement', note: 'The newest request comes first.' },
  'request matches': {
    list: 'datasetId name verdict ready columns onlyAsPart',
    note: 'The best match comes first. The verdict `meets` means that the dataset can be offered as it is, or with `--only-asked` if `onlyAsPart` is set.',
  },
  'request wanted': { list: 'datasetId requests', note: '`requests` counts the open requests that the dataset can be offered for.' },
  'request fund': onlyVersion1('block'),
  'request reclaim': onlyVersion1('block'),

  'purchase fetch': purchaseStep,
  'purchase accept': purchaseStep,
  'purchase receive': purchaseStep,
  'purchase confirm': purchaseStep,
  'purchase save': { fields: 'file name bytes sha256 origin' },
  'purchase export': { fields: 'file bytes description origin notes' },
  'purchase list': { list: purchase, note: purchaseStates },
  'purchase received': {
    list: 'offerId requestId datasetId name bytes sha256 rows columns(title unit)',
    note: 'The newest data comes first.',
  },
  'purchase delete': { fields: 'offerId deleted' },
  'purchase check': {
    fields: 'holds checks(what found recorded holds)',
    note: 'The exit status is 1 if the data differs from its record.',
  },
  'purchase origin': { fields: 'offerId requirement price extent terms doubts rounding warnings' },
  'purchase spending': payments,
  'purchase acknowledge': onlyVersion1(`${purchase} block`),
  'purchase not-delivered': onlyVersion1(`${purchase} block`),
  'purchase refund': { fields: `${purchase} block` },

  ...listingFields,
  ...sourceFields,
  ...feedFields,
  ...subscriptionFields,
  ...delegateFields,
  'terms set': { fields: 'terms', note: '`terms` is the hash of the terms.' },
  'terms show': { fields: 'terms text' },
};

/** Describes a command's JSON in sentences. `mark` formats the name of a field. */
export function jsonSentences({ fields, list }: JsonFields, mark = (name: string) => name): string[] {
  const spelled = (names: string) => names.replaceAll(' ', ', ').replaceAll('(', ' (').replace(/\w+/g, mark);
  return [
    ...(fields === undefined ? [] : [`JSON: ${spelled(fields)}.`]),
    ...(list === undefined ? [] : [`JSON: a list of ${spelled(list)}.`]),
  ];
}
