/**
 * Lists where each secret is allowed in the app, and why.
 * The test searches the app's recorded messages (message-recorder.ts), memory dumps of its processes, and the user's data folder.
 * No entry may allow a recovery phrase, passphrase or key in the main window, in that window's messages or on disk.
 * No entry may allow a reading in the user's data folder.
 */
import type { AllowedPlace } from './allowed-places.ts';

/** Matches one sensor reading or several consecutive readings, in any encoding. */
const readings = /^(a reading|readings) as /;
const realNames = /^the (real name|contact) of the (owner|consumer)$/;
const wordsOf = (who: string) => new RegExp(`^words of the phrase of the ${who}$`);
/** Matches a person's recovery phrase, every secret derived from that phrase, and the key of that person's home. */
const keysOf = (who: string) =>
  `words of the phrase of the ${who}|the (entropy|seed) of the phrase of the ${who}|the (applicant|chain|request|message|home) key of the ${who}`;

const proxies = [1, 2, 3, 4].map(
  (index): AllowedPlace => ({
    file: new RegExp(`^memory/[^/]+/proxy-network-${index}$`),
    secret: new RegExp(`^(the (signing|message|home) key of proxy ${index}|share ${index} of K2)$`),
    reason: `proxy ${index} holds its own keys and its own share`,
    mustHold: true,
  }),
);
const groups = [1, 2, 3, 4].map(
  (group): AllowedPlace => ({
    file: new RegExp(`^memory/[^/]+/validator-network-${group}$`),
    secret: new RegExp(`^the (consensus|transport|home) key of validator ${group}-\\d$`),
    reason: `group ${group} holds the keys of its own validators`,
    mustHold: true,
  }),
);

export const appPlaces: readonly AllowedPlace[] = [
  // The test puts a control value into the main window. The search must find that value, which proves that the search works.
  {
    file: /^memory\/[^/]+\/main window$/,
    secret: /^the control value$/,
    reason: "the control value proves that this is a dump of the window's memory",
    mustHold: true,
  },
  {
    file: /^memory\/[^/]+\/main$/,
    secret: /^the control value$/,
    reason: 'the harness sent the control value through the main process',
  },

  // Phrases and passphrases are allowed in the secret window, which shows them or asks for them.
  // They are also allowed in the messages and processes that pass them on.
  {
    file: /^memory\/the phrase is shown\/secret window$/,
    secret: wordsOf('owner'),
    reason: 'the secret window while it shows the phrase; its process exits when the window closes',
    mustHold: true,
  },
  {
    file: /^recorded\/bridge\/secret\/secret\.purpose\/answer$/,
    secret: wordsOf('owner'),
    reason: 'the phrase on its way to the secret window',
    mustHold: true,
  },
  {
    file: /^recorded\/ports\/main--vault-(owner|[a-z0-9]+)\/phrase\/answer$/,
    secret: wordsOf('owner'),
    reason: 'the phrase on its way from its vault to the secret window',
    mustHold: true,
  },
  {
    file: /^recorded\/bridge\/secret\/secret\.give\/request$/,
    secret: /^(the passphrase|words of the phrase of the (owner|consumer))$/,
    reason: 'text typed into the secret window',
    mustHold: true,
  },
  {
    file: /^recorded\/ports\/main--vault-consumer\/start\/request$/,
    secret: wordsOf('consumer'),
    reason: 'a typed phrase on its way to the vault that derives its keys from the phrase',
    mustHold: true,
  },
  {
    file: /^recorded\/ports\/main--unseal\/seal\/request$/,
    secret: /^the (passphrase|sealing key)$/,
    reason: 'the short-lived process that encrypts the sealing key with the passphrase',
    mustHold: true,
  },
  {
    file: /^memory\/[^/]+\/main$/,
    secret: /^(the passphrase|words of the phrase of the (owner|consumer))$/,
    reason: 'the secret passes through the main process, and JavaScript cannot erase a string',
    mustHold: true,
  },

  // The sealing key unlocks the app's homes. It is allowed in the main process and in the services that open a home.
  {
    file: /^recorded\/ports\/main--(vault|operator|validator|pkg|proxy)-[a-z0-9-]+\/start\/request$/,
    secret: /^the sealing key$/,
    reason: 'each service receives the sealing key once, to open its home',
    mustHold: true,
  },
  {
    file: /^recorded\/ports\/main--backup\/rebuild\/request$/,
    secret: /^the sealing key$/,
    reason: 'the short-lived process that rebuilds a history from the chain',
  },
  {
    file: /^memory\/[^/]+\/(main|(vault|operator|validator|pkg|proxy)-[a-z0-9-]+)$/,
    secret: /^the sealing key$/,
    reason: 'the main process and the services hold the sealing key while the app is unlocked',
    mustHold: true,
  },

  {
    file: /^(recorded\/ports\/main--delegate-owner\/start\/request|memory\/[^/]+\/(main|delegate-owner))$/,
    secret: /^the lock key of the delegate$/,
    reason: "a key derived from the sealing key opens only the delegate's home, and the main process keeps it for a restart",
    mustHold: true,
  },

  {
    file: /^(recorded\/(bridge\/secret\/secret\.give|ports\/main--delegate-owner\/source\.connect)\/request|memory\/[^/]+\/(main|delegate-owner))$/,
    secret: /^the password at the machine$/,
    reason: "a machine's password goes from the secret window through the main process to the delegate, which seals it",
    mustHold: true,
  },

  // People type their names in the main window, and the PKG's operator reads those names.
  {
    file: /^recorded\/(bridge\/call\/(profile\.create\/request|ownNetwork\.(applications|decide)\/answer)|ports\/main--(vault-(owner|consumer)\/identity\.apply\/request|operator-network\/ownNetwork\.(applications|decide)\/answer))$/,
    secret: realNames,
    reason: 'a name typed in the main window, on its way to the PKG, and shown to its operator there',
    mustHold: true,
  },
  {
    file: /^memory\/[^/]+\/(main window|main|vault-(owner|consumer)|operator-network|pkg-network)$/,
    secret: realNames,
    reason: 'the processes that enter, forward, store or review an application',
    mustHold: true,
  },

  // Each running service holds its own secrets.
  {
    file: /^memory\/[^/]+\/vault-owner$/,
    secret: new RegExp(
      `^(${keysOf('owner')}|the (seed|folder key) of the dataset|the data-encryption key|A[12] of the dataset|K2|share [1234] of K2|a reading as text)$`,
    ),
    reason: "the owner's vault holds the owner's keys, the dataset's secrets, and the bounds of a dry run",
    mustHold: true,
  },
  {
    file: /^memory\/[^/]+\/vault-consumer$/,
    secret: new RegExp(
      `^(${keysOf('consumer')}|the seed of the dataset|the data-encryption key|A1 of the dataset|the folder key of the received data|a reading as text)$`,
    ),
    reason: "the buyer's vault holds the buyer's keys and the secrets of the bought dataset, and passes displayed rows on",
    mustHold: true,
  },
  {
    file: /^memory\/[^/]+\/operator-network$/,
    secret: /^the (network|decision|treasury) key$|^the home key of the operator$/,
    reason: 'the operator process holds its own keys',
    mustHold: true,
  },
  {
    file: /^memory\/[^/]+\/pkg-network$/,
    secret: /^(the ((home|request|message) key of the PKG|enrolment key)|A[12] of the (dataset|receiver))$/,
    reason: 'the PKG holds its keys and the keys that it issued',
    mustHold: true,
  },
  {
    file: /^memory\/[^/]+\/pkg-network-keeper$/,
    secret: /^(the (share of the PKG|home key of the PKG|enrolment key)|A[12] of the (dataset|receiver))$/,
    reason: "the PKG's keeper holds the share, opens the PKG's documents and makes identity keys",
    mustHold: true,
  },
  ...groups,
  ...proxies,
  {
    file: /^(memory\/[^/]+\/proxy-network-[1234]|user-data\/networks\/[a-z0-9]+\/proxy-[1234]\/proxy\.sqlite(-wal)?)$/,
    secret: /^A1 of the dataset$/,
    reason: 'every grant publishes A1 as K1; only A2, the other half of the key, must stay secret',
  },

  // A dataset's readings, key and seed are allowed in the processes and messages that work with the dataset.
  {
    file: /^recorded\/ports\/(vault-(owner|consumer|[a-z0-9]+)--data|data--vault)\/tables\.(work|view)\/(request|answer)$/,
    secret: /^(the seed of the dataset|the data-encryption key|the folder key of .*|a reading as text)$/,
    reason: 'a job for the data process carries the seed or keys of one dataset; its answer may hold rows or the bounds of a dry run',
    mustHold: true,
  },
  {
    file: /^memory\/[^/]+\/data$/,
    secret: /^((a reading|readings) as \w+|the seed of the dataset|the data-encryption key|the folder key of .*)$/,
    reason: 'the data process holds the readings, seed and key of its jobs',
    mustHold: true,
  },
  {
    file: /^memory\/(nobody looks|the data is shown)\/main$/,
    secret: /^(the seed of the dataset|the data-encryption key|the folder key of .*|a reading as text)$/,
    reason: 'displayed rows pass through the main process, and the test recorder also relays messages between services through it',
  },
  {
    file: /^(recorded\/bridge\/call\/table\.rows\/answer|recorded\/ports\/main--vault-[a-z0-9]+\/table\.rows\/answer|memory\/the data is shown\/main window)$/,
    secret: /^a reading as text$/,
    reason: 'received rows are sent to the window while the buyer views them',
    mustHold: true,
  },
  { file: /^data\.csv$/, secret: readings, reason: "the owner's own file, before it is imported", mustHold: true },
];
