/**
 * The installation's saved state: profiles, settings, the sealing key, local networks, and validators that joined existing networks.
 * The sealing key encrypts all other secrets (sealing-key.ts). The state is one small file, which is validated on every read.
 * Invariant: the file holds no unencrypted secret.
 */

import { existsSync, readFileSync, renameSync } from 'node:fs';
import { z } from 'zod';
import { assert } from '../../../core/base/assert.ts';
import { tryParseJson } from '../../../core/base/json.ts';
import { localId } from '../../../core/platform/operations/shapes.ts';
import { contract } from '../../ipc-contract.ts';
import { joinedValidatorView, ownNetworkView, profileView, settingsView, tradeCounts } from '../../views.ts';

const sealedText = z.base64().max(16_384);
const keychainRecord = z.discriminatedUnion('mode', [
  z.strictObject({ mode: z.literal('none') }),
  z.strictObject({ mode: z.literal('keychain'), sealed: sealedText }),
  z.strictObject({ mode: z.literal('keychain-and-passphrase'), sealed: sealedText }),
  z.strictObject({ mode: z.literal('passphrase'), sealed: sealedText }),
]);
export type KeychainRecord = z.infer<typeof keychainRecord>;

const profileRecord = profileView.omit({ canStartSampleMachine: true }).extend({
  lastBackupAtMs: z.int().nullable(),
  /** Older installation files lack this field and the next two. */
  watchesFolder: z.boolean().default(false),
  delegate: profileView.shape.delegate.default(null),
  /**
   * Set only for the owner's profile of "Try with sample data". Its sample listing and machine are created only when the user asks
   * for them. The value is `wanted` until then, and `made` afterwards.
   */
  sampleMachine: z.enum(['wanted', 'made']).nullable().default(null),
});
export type ProfileRecord = z.infer<typeof profileRecord>;
const networkRecord = ownNetworkView.omit({ state: true, isNode: true }).extend({
  /** Older installation files lack this field. */
  stage: ownNetworkView.shape.stage.default('ready'),
  /**
   * Older releases saved a network's creation arguments here until the network was complete. If the field is present, that creation was
   * interrupted, and starting the network finishes it. `tls` holds file paths, not the window's file tokens (file-tokens.ts).
   */
  plan: contract['ownNetwork.create'].request
    .extend({ tls: z.strictObject({ certificate: z.string(), privateKey: z.string() }).exactOptional() })
    .optional(),
  /** Whether the network was running when the app last quit. */
  wanted: z.boolean(),
  /** The indexes of the groups of validators that the operator has stopped. Older installation files lack this field and the next. */
  stoppedGroups: z.array(z.int().min(0)).max(64).default([]),
  lastBackupAtMs: z.int().nullable().default(null),
});
export type NetworkRecord = z.infer<typeof networkRecord>;
const validatorRecord = joinedValidatorView.omit({ state: true, error: true, standing: true }).extend({
  /** Whether the validator should run. */
  wanted: z.boolean(),
  /** Older installation files lack this field. */
  group: joinedValidatorView.shape.group.default(null),
});
export type ValidatorRecord = z.infer<typeof validatorRecord>;

/** Describes an invitation file that the user has saved in order to share data with a partner. No field is secret. */
const savedInvitationRecord = z.strictObject({ shareId: z.string(), networkCode: z.string(), admissionId: z.string().nullable() });
export const SAVED_INVITATIONS_MAX = 1000;

const installationSchema = z.strictObject({
  version: z.literal(1),
  keychain: keychainRecord,
  profiles: z.array(profileRecord).max(100),
  activeProfile: localId.nullable(),
  networks: z.array(networkRecord).max(100),
  /** Validators that joined existing networks. Older installation files lack this field. */
  validators: z.array(validatorRecord).max(100).default([]),
  /** The id of the network that "Try with sample data" is still setting up. */
  unfinishedSample: localId.nullable().default(null),
  /**
   * How much trading work waits for each profile, as the profile last reported. The lock screen shows these counts before the first unlock.
   */
  waiting: z.record(z.string(), tradeCounts).default({}),
  /** The saved invitation files of the shares that have no partner yet, oldest first. */
  savedInvitations: z.array(savedInvitationRecord).max(SAVED_INVITATIONS_MAX).default([]),
  /** Older installation files lack these settings. */
  settings: settingsView.extend({
    proveWhileLocked: z.boolean().default(true),
    keepRunning: z.boolean().default(false),
    startAtLogin: z.boolean().default(false),
    continueUnattended: z.boolean().default(false),
  }),
});
export type InstallationState = z.infer<typeof installationSchema>;

export const emptyInstallation: InstallationState = {
  version: 1,
  keychain: { mode: 'none' },
  profiles: [],
  activeProfile: null,
  networks: [],
  validators: [],
  unfinishedSample: null,
  waiting: {},
  savedInvitations: [],
  settings: {
    theme: 'system',
    language: 'system',
    autoLockMinutes: 15,
    notifications: true,
    updates: true,
    startNetworks: true,
    proveWhileLocked: true,
    keepRunning: false,
    startAtLogin: false,
    continueUnattended: false,
  },
};

const fileSchema = z.strictObject({ state: installationSchema.optional() });

/** Writes the whole state atomically. */
export interface InstallationStore {
  read(): unknown;
  write(state: InstallationState): void;
  /** Renames the file, which leaves the store empty. Returns the new name. */
  setAside(): string;
}

/** Holds the installation's state. If a method changes the state, it writes the change to disk before returning. */
export class Installation {
  readonly #store: InstallationStore;
  readonly #changed: () => void;
  #state: InstallationState;

  /** The store must be empty, or {@link setAsideIfUnreadable} must have checked its file. */
  constructor(store: InstallationStore, changed: () => void) {
    this.#store = store;
    this.#changed = changed;
    const stored = installationSchema.safeParse(store.read());
    this.#state = stored.success ? stored.data : emptyInstallation;
  }

  get state(): Readonly<InstallationState> {
    return this.#state;
  }

  update(change: Partial<Omit<InstallationState, 'version'>>): void {
    const next = installationSchema.parse({ ...this.#state, ...change });
    this.#store.write(next);
    this.#state = next;
    this.#changed();
  }

  /** Renames the installation file, and starts a new file that keeps only the settings. Returns the old file's new name. */
  beginAnew(): string {
    const { settings } = this.#state;
    const aside = this.#store.setAside();
    this.#state = emptyInstallation;
    this.update({ settings });
    return aside;
  }

  /** Returns a profile's record. The profile must exist. */
  profile(id: string): ProfileRecord {
    const profile = this.#state.profiles.find((known) => known.id === id);
    assert(profile !== undefined, 'the profile must exist');
    return profile;
  }

  updateProfile(id: string, change: Partial<Omit<ProfileRecord, 'id'>>): void {
    this.update({ profiles: this.#state.profiles.map((profile) => (profile.id === id ? { ...profile, ...change } : profile)) });
  }

  updateNetwork(id: string, change: Partial<Omit<NetworkRecord, 'id'>>): void {
    this.update({ networks: this.#state.networks.map((network) => (network.id === id ? { ...network, ...change } : network)) });
  }

  updateValidator(id: string, change: Partial<Omit<ValidatorRecord, 'id'>>): void {
    this.update({ validators: this.#state.validators.map((known) => (known.id === id ? { ...known, ...change } : known)) });
  }
}

/**
 * Renames the installation file if it is invalid, so that a new installation file does not overwrite it.
 * Returns the new name, or null if the file is valid or absent.
 */
export function setAsideIfUnreadable(file: string, nowMs: number): string | null {
  if (!existsSync(file) || fileSchema.safeParse(tryParseJson(readFileSync(file, 'utf8'))).success) return null;
  return setAside(file, 'unreadable', nowMs);
}

/** Adds the reason and the time to the file's name, and returns the new name. */
export function setAside(file: string, why: 'unreadable' | 'locked', nowMs: number): string {
  const aside = file.replace(/\.json$/, `.${why}-${nowMs}.json`);
  renameSync(file, aside);
  return aside;
}

/** Returns the state in the text of an installation file, or undefined if the text has no valid state. */
export function stateIn(text: string): InstallationState | undefined {
  return fileSchema.safeParse(tryParseJson(text)).data?.state;
}
