/** Lists where each secret is allowed, and why. A secret found anywhere else is a leak. */
import type { Hit } from './search.ts';

/** Allows secrets in files. `file` matches a file's path relative to the test run's folder, and `secret` matches a secret's name. */
export interface AllowedPlace {
  readonly file: RegExp;
  readonly secret: RegExp;
  readonly reason: string;
  /** If set, a matching secret must be found in this place. If none is found, the test failed to record or search this place. */
  readonly mustHold?: true;
}

const anyReading = /^(a reading|readings) as /;
const realName = /^the (real name|contact) of /;

const groups = [1, 2, 3, 4].map(
  (group): AllowedPlace => ({
    file: new RegExp(`^memory/group-${group}$`),
    secret: new RegExp(`^the (consensus|transport|home) key of validator ${group}-\\d$`),
    reason: `group ${group} holds the keys of its own validators`,
  }),
);

const proxies = [1, 2, 3, 4].map(
  (index): AllowedPlace => ({
    file: new RegExp(`^memory/proxy-${index}$`),
    secret: new RegExp(`^(the (signing|message|home) key of proxy ${index}|share ${index} of K2)$`),
    reason: `proxy ${index} holds its own keys and its own share`,
  }),
);

const tickets = [1, 2, 3, 4].map(
  (index): AllowedPlace => ({
    file: new RegExp(`^(memory/proxy-${index}|traffic/proxy-${index}-\\d+-answer)$`),
    secret: new RegExp(`^a news ticket of proxy ${index}$`),
    reason: `proxy ${index} remembers the ticket that it sends to a member (unencrypted only on loopback)`,
    mustHold: true,
  }),
);

/** No place allows an inner key, a channel key or a private partner key, because the members' programs store none of them. */
const shares: readonly AllowedPlace[] = [
  {
    file: /^invitations\//,
    secret: /^an admission's private key$/,
    reason: 'the invitation carries the admission',
    mustHold: true,
  },
  { file: /^shared\.csv$/, secret: /^the title of the sealed dataset$/, reason: "the owner's own file names its columns", mustHold: true },
  { file: /^views\//, secret: /^the (title|unit) of /, reason: 'the owner and the partner see their columns', mustHold: true },
  {
    file: /^traffic\/group-\d-\d-\d+-request$/,
    secret: /^the hash of no columns$/,
    reason: 'the control: the offer of a shared feed has this hash in place of its columns, and takes it to the chain',
    mustHold: true,
  },
  { file: /^/, secret: /^the hash of no columns$/, reason: 'everybody who reads the chain gets the offers' },
];

export const allowedPlaces: readonly AllowedPlace[] = [
  { file: /^data\.csv$/, secret: anyReading, reason: "the owner's own file, before it is imported" },
  { file: /^sent\.csv$/, secret: anyReading, reason: 'the part that the demo saves, to compare it with the received file' },
  { file: /^received\.csv$/, secret: anyReading, reason: 'the file that the buyer paid for and saved' },
  {
    file: /^traffic\/PKG-\d+-request$/,
    secret: realName,
    reason: "the applicant's own application to the PKG (unencrypted only on loopback; other addresses require TLS)",
  },
  {
    file: /^traffic\/PKG-\d+-answer$/,
    secret: realName,
    reason: 'the list of applications in the answer to a signed operator request (unencrypted only on loopback)',
  },
  {
    file: /^(traffic\/proxy-\d-\d+-(request|answer)|network\/proxy-\d\/proxy\.sqlite(-wal)?|memory\/proxy-\d)$/,
    secret: /^A1 of the dataset$/,
    reason: 'every grant publishes A1 as K1; only A2, the other half of the key, must stay secret',
  },
  {
    file: /^memory\/(PKG|proxy-\d|group-\d|story)$/,
    secret: /^the passphrase$/,
    reason: 'the process needs the passphrase to open its home, or the homes of its group',
  },
  {
    file: /^memory\/PKG$/,
    secret: /^(the (real name|contact|(home|request|message) key of the PKG|enrolment key)|A[12] of the )/,
    reason: 'the PKG holds its keys, the applications and the keys that it issued',
    mustHold: true,
  },
  { file: /^memory\/PKG-keeper$/, secret: /^the share of the PKG$/, reason: "only the PKG's keeper holds the share", mustHold: true },
  {
    file: /^memory\/PKG-keeper$/,
    secret: /^(the home key of the PKG|the enrolment key|A[12] of the .*)$/,
    reason: "the keeper opens the PKG's documents and makes identity keys",
  },
  ...shares,
  ...tickets,
  ...proxies,
  ...groups,
  {
    file: /^memory\/story$/,
    secret:
      /(of the (owner|consumer|operator|dataset|receiver|received data)|readings? as \w+|^the (network|decision|treasury|data-encryption) key|K2)$/,
    reason: 'this test process acts as owner, buyer and operator, so it holds their secrets',
  },
];

/** Returns the entry that allows the found secret in this file, if there is one. */
export function placeOf({ pattern }: Hit, file: string, places = allowedPlaces): AllowedPlace | undefined {
  return places.find((allowed) => allowed.file.test(file) && allowed.secret.test(pattern.secret.name));
}
