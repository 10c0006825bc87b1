/**
 * Defines the schemas of the data that the main process and the services send to windows. No schema has a field for a secret.
 * Amounts are in wei, written as decimal strings. Times are in Unix seconds, unless the field's name ends in `Ms`.
 * Offer ids and Poseidon hashes are decimal strings. Other ids and hashes are lower-case hexadecimal.
 */

import { z } from 'zod';
import { listedValidatorView } from '../core/network/operations/operator-views.ts';
import { trustView } from '../core/platform/operations/network.ts';
import { address, errorView, id32, languageName, line, localId, roleName } from '../core/platform/operations/shapes.ts';
import { unsuitedReasons } from '../core/proofs/quality/findings.ts';
import { qualityTestShape } from '../core/proofs/quality/tests.ts';
import { contentView } from '../core/trade/operations/inspection.ts';

/** The content of an invitation link. The link does not contain the network file. That file must be signed by `signer`. */
export const invitationView = z.strictObject({ signer: id32, name: line(80).nullable() });
export type InvitationView = z.infer<typeof invitationView>;
export const serviceKind = z.enum([
  'vault',
  'delegate',
  'data',
  'prover',
  'operator',
  'validator',
  'pkg',
  'proxy',
  'scheduler',
  'manager',
  'front',
]);
export type ServiceKind = z.infer<typeof serviceKind>;

/**
 * A utility process. The state `failing` means that the process could not start, or that it crashed too often.
 * Calls to it then fail at once. After crashes, the supervisor keeps trying to restart it.
 */
export const serviceView = z.strictObject({
  id: line(100),
  kind: serviceKind,
  state: z.enum(['starting', 'running', 'restarting', 'failing', 'stopped']),
  /** The id of the profile or network that the process serves, if any. */
  belongsTo: localId.nullable(),
  restarts: z.int(),
  error: errorView.nullable(),
});
export type ServiceView = z.infer<typeof serviceView>;

/** Describes the protection of the sealing key, which encrypts this installation's secrets. */
export const keychainView = z.strictObject({
  /** The mode is `none` until the user chooses, at the first start, how the key is protected. */
  mode: z.enum(['none', 'keychain', 'keychain-and-passphrase', 'passphrase']),
  /** The name of the system's keychain backend, such as gnome_libsecret. */
  backend: line(60),
  /** Whether the system has a secure keychain. */
  available: z.boolean(),
});
export const profileView = z.strictObject({
  id: localId,
  /** The name that the user gave to the profile. The name stays on this machine. */
  name: line(80),
  /** Empty if the profile is standalone. */
  networkName: line(80),
  networkId: localId.nullable(),
  roles: z.array(roleName),
  createdAtMs: z.int(),
  /** True until the user has seen the recovery phrase. "Try with sample data" creates profiles without showing their phrases. */
  phraseUnseen: z.boolean(),
  /** Whether the profile automatically imports new files from a folder. */
  watchesFolder: z.boolean(),
  /**
   * The account address of the profile's delegate, the background process that runs its sources, feeds and subscriptions.
   * Null until the profile has a delegate.
   */
  delegate: address.nullable(),
  /** Set for the sample's owner until the user has started the sample machine. */
  canStartSampleMachine: z.literal(true).exactOptional(),
});
export type ProfileView = z.infer<typeof profileView>;
/** Whether a profile has not joined a network (docs/spec/app.md#a-home-without-a-network). */
export const isStandalone = (profile: Pick<ProfileView, 'networkName'> | null | undefined): boolean => profile?.networkName === '';
export const sampleNetworkName = 'Sample network';
/**
 * The column of the sample dataset, and the dataset's price.
 * The sample's catalogue listing and the request in the app's guide both use these values.
 */
export const sampleData = { column: 'Temperature', coins: 2n, files: ['machine-temperature.csv', 'made-up-stuck-sensor.csv'] } as const;
/** The fleet that the sample gains on request. `oilLimit` is in °C. */
export const sampleFleet = {
  name: 'Sample presses',
  source: 'Sample presses (simulated)',
  customers: [
    { customer: 'Leeds plant', machines: ['press1', 'press2'] },
    { customer: 'York plant', machines: ['press3'] },
  ],
  hotMachine: 'press2',
  oilLimit: 90,
} as const;
/**
 * A network whose services run on this machine. `proxies` counts its storage nodes. The machine may instead run only one company's key
 * service (authority), or that company's bundle of services (node). Then `groups` is empty and `proxies` is 0.
 */
export const ownNetworkView = z.strictObject({
  id: localId,
  name: line(80),
  state: z.enum(['stopped', 'starting', 'running', 'partly-running']),
  /**
   * `unjoined`: the authority has not joined a network yet, and `name` is the company's name.
   * `founding`: the companies have not finished creating the network.
   */
  stage: z.enum(['unjoined', 'founding', 'ready']),
  isNode: z.boolean(),
  development: z.boolean(),
  /** The number of validators in each group. */
  groups: z.array(z.int().min(1)).max(64),
  proxies: z.int(),
  threshold: z.int(),
  /** The time of the backup from which the network was restored. */
  restoredFromMs: z.int().exactOptional(),
  /** The time of the network's last backup, or null if there is none. */
  lastBackupAtMs: z.int().nullable(),
});
export type OwnNetworkView = z.infer<typeof ownNetworkView>;
export const settingsView = z.strictObject({
  theme: z.enum(['system', 'light', 'dark']),
  language: z.enum(['system', ...languageName.options]),
  autoLockMinutes: z.int().min(0).max(1440),
  notifications: z.boolean(),
  updates: z.boolean(),
  startNetworks: z.boolean(),
  /** Whether the app keeps proving the readings of published datasets while it is locked. These proofs do not need the profile's keys. */
  proveWhileLocked: z.boolean(),
  /**
   * Whether sources, feeds and subscriptions keep running while the app is locked.
   * The key of their background process, the delegate, then stays in memory.
   */
  keepRunning: z.boolean(),
  startAtLogin: z.boolean(),
  /** Whether networks and delegates start without an unlock. It has no effect while a passphrase is set. */
  continueUnattended: z.boolean(),
  /** Whether the user has seen how a trade of the sample was protected, which is the last step of its checklist. */
  hasSeenProtection: z.boolean().optional(),
  /** Whether the key was created for the sample, and the user has not yet been asked how to protect it. */
  isKeyChoicePostponed: z.boolean().optional(),
  /** The profile whose Home shows the checklist of a maker's first fleet. */
  firstFleetProfile: localId.nullable().optional(),
});
export type SettingsView = z.infer<typeof settingsView>;
/** The numbers of running listings of datasets, shares and orders. `approvals` counts the buyers and partners who wait for the user. */
export const tradeCounts = z.object({ listings: z.int(), shares: z.int(), orders: z.int(), approvals: z.int() });
export type TradeCounts = z.infer<typeof tradeCounts>;
/** The numbers of sources, feeds and subscriptions. `troubled` counts those that need attention. */
const collectingCounts = z.strictObject({
  ...tradeCounts.shape,
  sources: z.int(),
  feeds: z.int(),
  subscriptions: z.int(),
  troubled: z.int(),
});
export type CollectingCounts = z.infer<typeof collectingCounts>;
/** The counts of running work that a profile's processes report to the main process. */
export const collectingReport = collectingCounts.extend({ keepsAwake: z.boolean() });
export type CollectingReport = z.infer<typeof collectingReport>;
export const appView = z.strictObject({
  version: line(40),
  platform: line(20),
  /** Whether this build of the app downloads updates automatically. */
  updatesItself: z.boolean(),
  /** The version that is downloaded and waits to be installed. */
  waitingUpdate: line(100).nullable(),
  systemLanguage: line(40),
  /** The decimal mark of the system's regional format, which spreadsheets follow. */
  decimalMark: z.enum(['.', ',']),
  hasSandbox: z.boolean(),
  /** Null unless the app runs on a third party's build of Electron, with a profile of its own. */
  trial: z.strictObject({ hasRealProfile: z.boolean(), trustVariable: line(100) }).nullable(),
  lock: z.enum(['unlocked', 'locked', 'first-start']),
  keychain: keychainView,
  profiles: z.array(profileView),
  activeProfile: localId.nullable(),
  networks: z.array(ownNetworkView),
  /** Whether `validator.list` has an entry. */
  hasValidators: z.boolean(),
  settings: settingsView,
  /**
   * Counts of background work, summed over all profiles, or null if there is none.
   * `isUnknown` means that some counts are missing, because a delegate has not run since the app started.
   */
  collecting: z.strictObject({
    running: collectingCounts.nullable(),
    stopped: collectingCounts.nullable(),
    /** The work that continues only while the app is unlocked. */
    waiting: tradeCounts,
    isUnknown: z.boolean(),
  }),
  /** The time of the active profile's last backup, or null if there is none. */
  lastBackupAtMs: z.int().nullable(),
  /** If the installation file was unreadable at startup, the app moved the file to this path. Null if the file was readable. */
  setAside: z.string().max(4096).nullable(),
});
export type AppView = z.infer<typeof appView>;
export const logLineView = z.strictObject({ atMs: z.int(), service: line(100), text: line(2000) });

/** A file that the user chose, or dropped on the window. A window's calls identify the file by `token`, never by `path`. */
export const fileView = z.strictObject({ token: localId, name: line(255), path: line(4096), bytes: z.int() });
export type FileView = z.infer<typeof fileView>;
/** The content of a network file whose signature is valid. */
export const networkFileView = z.strictObject({
  name: line(80),
  development: z.boolean(),
  signer: id32,
  chainId: z.int(),
  ownChain: z.boolean(),
  /** Whether only members and nodes may read the chain. */
  isClosed: z.boolean(),
  hasNodes: z.boolean(),
  rpcUrls: z.array(line(300)),
  pkgUrl: line(300),
  proxies: z.int(),
  threshold: z.int(),
  templates: z.array(line(80)),
  trust: trustView,
  /** The host and ports that other computers connect to. Null if the network serves only one computer. */
  reach: z.strictObject({ host: line(300), firstPort: z.int(), lastPort: z.int() }).nullable(),
});
export const inspectionView = contentView.extend({ file: fileView });
export type InspectionView = z.infer<typeof inspectionView>;

/** An account statement. Each of its cells holds text, a signed amount, or a time that is shown as a date. */
export { type StatementView, statementView } from '../core/program/operations/statement-file.ts';

/** The maximum number of sample files that a buyer can check against a draft request at the same time. */
export const SAMPLES_MAX = 8;

/** What an example file suggests for a request (core/proofs/conditions/example-advice.ts). */
export const exampleView = z.strictObject({
  rows: z.int(),
  columns: z.array(z.strictObject({ asks: line(300), healthy: qualityTestShape, unsuited: z.enum(unsuitedReasons).nullable() })),
});
export type ExampleView = z.infer<typeof exampleView>;

/** A validator that this installation runs in order to join an existing network. */
export const joinedValidatorView = z.strictObject({
  id: localId,
  networkName: line(80),
  /** The network's id if this installation runs that network, otherwise null. */
  networkId: localId.nullable(),
  listed: listedValidatorView,
  state: serviceView.shape.state,
  error: errorView.nullable(),
  /** The group to which the validator was last known to belong, or null. A validator stays in its group while it is stopped. */
  group: z.int().nullable(),
  /** The status that the validator reports, or null while the validator is unreachable. */
  standing: z
    .strictObject({
      height: z.int(),
      /** The group in which the validator votes. Null while the validator only follows the chain and does not vote. */
      group: z.int().nullable(),
      isMute: z.boolean(),
      isCaughtUp: z.boolean(),
      /** `connected` is the number of validators that this validator is connected to. `others` is the number of all other validators. */
      connected: z.int(),
      others: z.int(),
    })
    .nullable(),
});
export type JoinedValidatorView = z.infer<typeof joinedValidatorView>;
