/**
 * Creates, restores and starts the app's profiles. A profile is one network member's keys and data, stored in a folder called its home.
 * While the app is unlocked, each profile also has a vault: a process that holds the profile's keys.
 * If the network cannot enrol (register) a new profile yet, the user can finish the enrolment later.
 * A standalone profile has no network, and can join one later (docs/spec/app.md#a-home-without-a-network).
 * Invariant: the main process only forwards the recovery phrase between the vault and the separate window that shows secrets.
 * It never stores the phrase.
 */

import { randomInt } from 'node:crypto';
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { AppError, cancelled, fallBackTo, isAppError } from '../../../core/base/app-error.ts';
import { say } from '../../../core/base/sentence.ts';
import type { CallContext } from '../../../core/platform/hosting/link.ts';
import type { AdmissionView, RoleRequestView } from '../../../core/platform/operations/identity.ts';
import { address, applicationIdText, type RoleName, roleName } from '../../../core/platform/operations/shapes.ts';
import type { Admission } from '../../../core/platform/rules/membership/admission.ts';
import type { RequestOf, ResponseOf, SecretPurpose } from '../../ipc-contract.ts';
import { isStandalone } from '../../views.ts';
import type { ProfileRecord } from '../installation/installation.ts';
import { whileForgetting, whileMaking } from '../installation/unfinished-folders.ts';
import { askUntilValid, confirmationProblem, phraseProblem, rehearsalProblem } from '../lock/phrase-checks.ts';
import type { MainPorts } from '../main-ports.ts';
import { networkOf, readNetworkText } from '../networks/network-files.ts';
import { type Networks, scaled } from '../networks/networks.ts';
import { askOnce } from '../services/short-lived-service.ts';
import type { ServicePlan } from '../services/supervisor.ts';
import { newLocalId } from '../services/tasks.ts';
import type { Acceptance } from '../windows/secret-window.ts';

/** A new profile gets 100 coins if this installation runs the profile's network. */
const welcomeWei = (100n * 10n ** 18n).toString();

const knownMemberResponse = z.strictObject({ name: z.string(), roles: z.array(roleName) }).nullable();
const phraseResponse = z.strictObject({ phrase: z.string() });
export const summaryResponse = z.object({
  address: address.nullable(),
  roles: z.array(roleName),
  enrolled: z.boolean(),
  /** Null until the profile has applied to the network's key service for membership. */
  applicationId: applicationIdText.nullable(),
  isStandalone: z.boolean(),
});

export interface ProfilePorts extends MainPorts {
  readonly networks: Networks;
  key(): Uint8Array;
  ask(purpose: SecretPurpose, accept: Acceptance): Promise<boolean>;
  onEvent(service: string, event: string, value: unknown): void;
  /**
   * Returns the text of the network file that the user chose. `token` identifies that file.
   * The text is the version that the user reviewed, even if the file has changed since then.
   */
  networkText(token: string): Promise<string>;
  stopDelegate(profile: string): Promise<void>;
  /** Shows the error in a message box. */
  warn(error: AppError): void;
}

/**
 * The source of a new profile's recovery phrase. `entered`: the user types the phrase. `shown`: the app generates and displays the phrase.
 * `unseen`: the app generates the phrase but does not display it.
 */
type PhraseSource = 'shown' | 'entered' | 'unseen';

export interface NewProfile {
  readonly name: string;
  readonly realName: string;
  readonly contact: string;
  readonly roles: readonly RoleName[];
  readonly networkFile: string;
  /**
   * The network's id if this installation runs that network, otherwise null.
   * If the id is set, the app approves the profile's membership application at once.
   */
  readonly ownNetwork: string | null;
  readonly phrase: PhraseSource;
  readonly admission?: Admission | undefined;
}

/** What the user has typed into the form of a new profile. */
export type Newcomer = Omit<RequestOf<'profile.create'>, 'network'>;

/** Where a new profile's network file comes from: a chosen file, a network that this app hosts, or an invitation. */
type NetworkSource =
  { readonly file: string } | { readonly own: string } | { readonly text: string; readonly admission: Admission | undefined };

/** A profile to restore, whose details the network knows. */
type KnownProfile = Pick<NewProfile, 'networkFile' | 'ownNetwork'> & { readonly phrase: 'entered' };

export class Profiles {
  readonly #ports: ProfilePorts;
  /** One promise for each profile whose home is in use by another process. The promise resolves when the vault may open the home again. */
  readonly #closed = new Map<string, Promise<unknown>>();

  constructor(ports: ProfilePorts) {
    this.#ports = ports;
  }

  /** Returns the id of the active profile's vault, and starts that vault if needed. @throws AppError `NO_PROFILE`, `LOCKED` */
  async vault(): Promise<string> {
    return this.startVault(this.activeId());
  }

  /** @throws AppError `NO_PROFILE` */
  activeId(): string {
    const { activeProfile } = this.#ports.installation.state;
    if (activeProfile !== null) return activeProfile;
    throw new AppError('NO_PROFILE', {
      what: 'There is no profile yet.',
      consequence: 'Nothing was done.',
      remedy: 'Make a profile first: try the sample, or join a network.',
    });
  }

  /** Returns the id of the data service, and starts that service if needed. */
  async dataService(): Promise<string> {
    await this.#ports.services.start(dataPlan);
    return dataPlan.id;
  }

  /** Starts a profile's vault and the data service. Also starts the prover, unless the profile is standalone. */
  async startVault(id: string, create?: { readonly networkFile: string | null; readonly phrase?: string }): Promise<string> {
    const { services, installation, appFolders } = this.#ports;
    await this.#closed.get(id);
    this.#ports.key();
    // A running vault stays usable even if the data service or the prover keeps failing.
    if (services.stateOf(vaultId(id)) === 'running') return vaultId(id);
    const hasNetworkFile = Boolean(create?.networkFile) || existsSync(this.#networkPath(id));
    if (hasNetworkFile) this.#startProver();
    await services.start(dataPlan);
    let pendingCreation = create;
    await services.start({
      id: vaultId(id),
      kind: 'vault',
      belongsTo: id,
      configuration: () => {
        const configuration = {
          home: appFolders.profile(id),
          key: this.#ports.key(),
          artifactFolder: appFolders.artifacts,
          ...(pendingCreation === undefined ? {} : { create: pendingCreation }),
        };
        // Only the vault's first start creates the home. After a restart, the vault opens the existing home.
        pendingCreation = undefined;
        return configuration;
      },
      peers: [
        { id: dataPlan.id, name: 'data' },
        { id: proverPlan.id, name: 'prover' },
      ],
      onEvent: (event, value) => this.#ports.onEvent(vaultId(id), event, value),
    });
    // The app may have crashed after a standalone profile's home had joined a network, but before the profile's record was updated.
    if (hasNetworkFile && isStandalone(installation.state.profiles.find((known) => known.id === id)))
      installation.updateProfile(id, await this.networkFields(id));
    return vaultId(id);
  }

  #startProver(): void {
    this.#ports.services.start(proverPlan).catch(() => undefined); // the next proof reports the error
  }

  #networkPath(id: string): string {
    return join(this.#ports.appFolders.profile(id), 'network.json');
  }

  /** Returns what a profile's record says about its network, as the profile's home has it. The vault must be running. */
  async networkFields(id: string): Promise<Pick<ProfileRecord, 'networkName' | 'networkId'>> {
    const { services, networks } = this.#ports;
    if (summaryResponse.parse(await services.call(vaultId(id), 'summary', {})).isStandalone) return { networkName: '', networkId: null };
    const networkFile = await readNetworkText(this.#networkPath(id));
    return { networkName: (await networkOf(networkFile)).network.name, networkId: await networks.idOfFile(networkFile) };
  }

  /** Adds a profile whose home exists to the installation, and makes it the active profile. */
  add(profile: Pick<ProfileRecord, 'id' | 'name' | 'networkName' | 'networkId' | 'roles'> & Partial<ProfileRecord>): void {
    const { installation } = this.#ports;
    const defaults = {
      createdAtMs: Date.now(),
      phraseUnseen: false,
      watchesFolder: false,
      delegate: null,
      sampleMachine: null,
      lastBackupAtMs: null,
    };
    installation.update({ profiles: [...installation.state.profiles, { ...defaults, ...profile }], activeProfile: profile.id });
  }

  /** Stops a profile's vault while `work` runs. Any call to the vault waits meanwhile. */
  async #whileClosed<Result>(id: string, work: () => Promise<Result>): Promise<Result> {
    const result = this.#ports.services.stop(vaultId(id)).then(work);
    const ended = result.catch(() => undefined); // the caller gets the error
    this.#closed.set(id, ended);
    try {
      return await result;
    } finally {
      this.#closed.delete(id);
      // If the app was locked meanwhile, the vault starts at the next unlock.
      await this.startVault(id).catch(fallBackTo(undefined, 'LOCKED'));
    }
  }

  /** Restarts the running vaults of all profiles in the given network, so that these vaults use the new network file. */
  async reopenThoseOn(network: string): Promise<void> {
    const { installation, services } = this.#ports;
    for (const { id, networkId } of installation.state.profiles)
      if (networkId === network) await services.reopen(vaultId(id)).catch(() => undefined); // the service's state shows the error
  }

  /** Starts all vaults one by one, so that each resumes its pending work. The active profile's vault starts first. */
  async startVaults(): Promise<void> {
    const { profiles, activeProfile } = this.#ports.installation.state;
    const inOrder = [...profiles].sort((one, other) => Number(other.id === activeProfile) - Number(one.id === activeProfile));
    for (const { id } of inOrder) {
      try {
        await this.startVault(id);
      } catch (error) {
        // Stop if the app has been locked meanwhile. After any other error, go on to the next vault, because the failed vault's state
        // already shows the error.
        if (isAppError(error, 'LOCKED')) return;
      }
    }
  }

  async create(
    { restore, standalone, ...person }: Newcomer,
    source: NetworkSource,
    context: CallContext,
  ): Promise<ResponseOf<'profile.create'>> {
    const profile: NewProfile = { ...person, ...(await this.#networkFrom(source)), phrase: restore ? 'entered' : 'shown' };
    return { profileId: await (standalone === undefined ? this.make(profile, context) : this.#join(standalone, profile, context)) };
  }

  async createStandalone(name: string): Promise<ResponseOf<'profile.createStandalone'>> {
    const { services, appFolders } = this.#ports;
    const id = newLocalId();
    const makeHome = async () => {
      await this.#showNewPhrase(await this.startVault(id, { networkFile: null }), { isStandalone: true });
      this.add({ id, name, networkName: '', networkId: null, roles: ['owner'] });
    };
    await whileMaking(appFolders.profile(id), makeHome, () => services.stop(vaultId(id)));
    return { profileId: id };
  }

  /** Lets a standalone profile join a network. Unlike {@link make}, this never deletes the home, because it holds the user's datasets. */
  async #join(id: string, profile: NewProfile, { signal, onProgress }: CallContext): Promise<string> {
    const { installation, services } = this.#ports;
    onProgress({ step: 'join', fraction: 0 });
    const vault = await this.startVault(installation.profile(id).id);
    signal.throwIfAborted();
    // From here on the user cannot cancel, because the home would have a network but no application.
    try {
      await services.call(vault, 'attachNetwork', profile.networkFile);
    } finally {
      // Even after an error, only a reopened home shows whether the network was saved.
      await services.reopen(vault);
      installation.updateProfile(id, await this.networkFields(id));
    }
    installation.updateProfile(id, { name: profile.name, roles: [...profile.roles] });
    this.#startProver();
    if (await this.#wasMember(vault)) await this.#rebuild(id, { signal: new AbortController().signal, onProgress });
    else await this.#enrol(vault, profile, (step, fraction) => onProgress({ step, fraction }));
    return id;
  }

  /** Whether the network knows the phrase. That happens if the profile is restored from a backup that was saved before it joined. */
  async #wasMember(vault: string): Promise<boolean> {
    try {
      return (await this.#ports.services.call(vault, 'resumeApplication', {})) !== null;
    } catch (error) {
      if (!isAppError(error)) throw error;
      // The application is then saved, and sent when the network answers.
      this.#ports.log(`the network was not asked for an earlier application: ${error.code}`);
      return false;
    }
  }

  async #networkFrom(source: NetworkSource): Promise<Pick<NewProfile, 'networkFile' | 'ownNetwork' | 'admission'>> {
    if ('own' in source) return { networkFile: await this.#ports.networks.networkFile(source.own), ownNetwork: source.own };
    if ('file' in source) return { networkFile: await this.#ports.networkText(source.file), ownNetwork: null };
    return { networkFile: source.text, ownNetwork: null, admission: source.admission };
  }

  /** Restores a profile from its recovery phrase alone. @throws AppError `MEMBER_UNKNOWN` */
  async restore(file: string, context: CallContext): Promise<ResponseOf<'profile.restore'>> {
    const networkFile = await this.#ports.networkText(file);
    const ownNetwork = await this.#ports.networks.idOfFile(networkFile);
    return { profileId: await this.make({ networkFile, ownNetwork, phrase: 'entered' }, context) };
  }

  /** Creates a profile, and enrols it at once if that is possible. */
  async make(profile: NewProfile | KnownProfile, { signal, onProgress }: CallContext): Promise<string> {
    const { installation, services, appFolders } = this.#ports;
    const reportProgress = (step: string, fraction: number) => {
      signal.throwIfAborted();
      onProgress({ step, fraction });
    };
    reportProgress('join', 0);
    const { network } = await networkOf(profile.networkFile);
    const phrase = profile.phrase === 'entered' ? await askUntilValid(this.#ports.ask, { kind: 'enter-phrase' }, phraseProblem) : undefined;
    if (phrase === null) throw cancelled();
    const id = newLocalId();
    const makeHome = async () => {
      const vault = await this.startVault(id, { networkFile: profile.networkFile, ...(phrase === undefined ? {} : { phrase }) });
      reportProgress('phrase', 0.3);
      if (profile.phrase === 'shown') await this.#showNewPhrase(vault);
      if (profile.phrase === 'entered') await this.#rebuild(id, scaled({ signal, onProgress }, 0.3, 1));
      const { name, roles } = profile.phrase === 'entered' ? await this.#resume(vault, profile) : profile;
      const networkId = installation.state.networks.find((known) => known.id === profile.ownNetwork)?.id ?? null;
      this.add({ id, name, networkName: network.name, networkId, roles: [...roles], phraseUnseen: profile.phrase === 'unseen' });
      return vault;
    };
    // If `makeHome` fails, the home is deleted. Nothing is lost: a new profile is not on the chain yet, and the user can repeat a restore.
    const vault = await whileMaking(appFolders.profile(id), makeHome, () => services.stop(vaultId(id)));
    if (profile.phrase !== 'entered') await this.#enrol(vault, profile, reportProgress);
    return id;
  }

  /**
   * Recovers a restored profile's membership application from the network, and returns the profile's name and roles.
   * If the network knows no application, applies with the details that the user typed.
   */
  async #resume(vault: string, profile: NewProfile | KnownProfile): Promise<Pick<NewProfile, 'name' | 'roles'>> {
    const { services } = this.#ports;
    const known = knownMemberResponse.parse(await services.call(vault, 'resumeApplication', {}));
    // A profile's name has at most 80 UTF-16 units. The cut must not split a character.
    const shortened = (name: string) =>
      name
        .slice(0, 80)
        .replace(/\p{Surrogate}$/u, '')
        .trim();
    if (known !== null) return { name: 'name' in profile ? profile.name : shortened(known.name), roles: known.roles };
    if (!('name' in profile)) throw memberUnknown();
    const { realName, contact, roles } = profile;
    await services.call(vault, 'identity.apply', { realName, contact, roles });
    return profile;
  }

  /** Rebuilds the profile's history from the network. The profile's vault is stopped meanwhile. Warns the user if items are missing. */
  async #rebuild(id: string, context: CallContext): Promise<void> {
    const { appFolders, log, warn } = this.#ports;
    try {
      const { missing } = await this.#whileClosed(id, () => {
        const home = { home: appFolders.profile(id), key: this.#ports.key(), artifactFolder: appFolders.artifacts };
        return askOnce<{ missing: string[] }>('backup', 'rebuild', home, { ...context, log });
      });
      for (const what of missing) log(`not restored: ${what}`);
      if (missing.length > 0) warn(restoredInPart());
    } catch (error) {
      if (!isAppError(error)) throw error;
      const consequence = say`The profile was not restored. Your recovery phrase stays valid, and your history in the network is unchanged.`;
      throw new AppError(error.code, { ...error.sentences, consequence }, { data: error.data, cause: error });
    }
  }

  /**
   * Applies for an additional role for the active profile.
   * If this installation runs the network, it also approves the role as the operator.
   */
  async addRole(role: RoleName, context: CallContext): Promise<RoleRequestView> {
    const { installation, services, networks } = this.#ports;
    const { id, networkId } = installation.profile(this.activeId());
    const vault = await this.startVault(id);
    const ask = (again: boolean) => services.call<RoleRequestView>(vault, 'identity.addRole', { role, again }, context);
    const roleRequest = await ask(true);
    if (networkId === null || roleRequest.undecided.length === 0) return roleRequest;
    const { applicationId } = summaryResponse.parse(await services.call(vault, 'summary', {}));
    const decision = { networkId, applicationId, role, outcome: 'approve', reason: '' };
    await services.call(await networks.operatorOf(networkId), 'ownNetwork.decideRole', decision);
    return ask(false);
  }

  async switch(profileId: string): Promise<void> {
    const { installation } = this.#ports;
    installation.profile(profileId);
    installation.update({ activeProfile: profileId });
    // An idle vault rarely polls the chain, so it may not have seen the previous profile's latest transactions. Refresh the vault now.
    await this.#ports.services.call(await this.startVault(profileId), 'refresh', {});
  }

  /**
   * Removes a network that this installation runs. Also removes the network's profiles, because they are useless without the network.
   * @throws AppError `NETWORK_UNKNOWN`
   */
  async removeWithNetwork(networkId: string): Promise<void> {
    const { installation, services, networks, appFolders } = this.#ports;
    const isInNetwork = (profile: { readonly networkId: string | null }) => profile.networkId === networkId;
    const { profiles, activeProfile } = installation.state;
    // Switch to another profile first. Otherwise a call from the window would restart the vault of the profile that is being removed.
    if (profiles.some((profile) => profile.id === activeProfile && isInNetwork(profile)))
      installation.update({ activeProfile: profiles.find((profile) => !isInNetwork(profile))?.id ?? null });
    for (const { id } of profiles.filter(isInNetwork)) {
      await Promise.all([services.stop(vaultId(id)), this.#ports.stopDelegate(id)]);
      await whileForgetting(appFolders.profile(id), () =>
        installation.update({ profiles: installation.state.profiles.filter((known) => known.id !== id) }),
      );
    }
    await rm(appFolders.sampleFleet(networkId), { recursive: true, force: true, maxRetries: 5 });
    await networks.remove(networkId);
  }

  async showPhrase(): Promise<void> {
    const id = this.activeId();
    const phrase = await this.#phraseOf(await this.startVault(id));
    await this.#ports.ask({ kind: 'show-phrase', phrase }, () => null);
    this.#ports.installation.updateProfile(id, { phraseUnseen: false });
  }

  /** Lets the user check a written copy of the recovery phrase. */
  async rehearsePhrase(): Promise<boolean> {
    const phrase = await this.#phraseOf(await this.vault());
    return this.#ports.ask({ kind: 'rehearse-phrase' }, (text) => rehearsalProblem(phrase, text));
  }

  /**
   * Sends the profile's membership application. If this installation runs the network, this method also approves the application, enrols
   * the profile and sends it coins. If a step fails, the user can repeat that step later.
   */
  async #enrol(vault: string, profile: NewProfile, reportProgress: (step: string, fraction: number) => void): Promise<void> {
    const { services, networks, log } = this.#ports;
    const { realName, contact, roles, ownNetwork, admission } = profile;
    try {
      reportProgress('apply', 0.45);
      const { state } = await services.call<AdmissionView>(vault, 'identity.apply', { realName, contact, roles, admission });
      if (ownNetwork === null) {
        // An invitation can carry an admission, the operator's approval in advance.
        // Without one, the application waits for the operator, and the vault enrols by itself once it is approved.
        if (state !== 'approved') return;
        reportProgress('enrol', 0.7);
        await services.call(vault, 'enrolFirst', {});
        return;
      }
      reportProgress('approve', 0.6);
      const operator = await networks.operatorOf(ownNetwork);
      const { applicationId } = summaryResponse.parse(await services.call(vault, 'summary', {}));
      // Select the application by its id, because anybody can apply under the same name.
      const decision = { networkId: ownNetwork, applicationId, outcome: 'approve', reason: '' };
      // If the network has several authorities, a majority must approve first. The profile is enrolled and gets its coins after that.
      const needsOthers = ((await networkOf(profile.networkFile)).network.authorities?.members.length ?? 1) > 1;
      await services.call(operator, 'ownNetwork.decide', { ...decision, ...(needsOthers && { startingCoins: welcomeWei }) });
      if (needsOthers) return;
      reportProgress('enrol', 0.7);
      await services.call(vault, 'enrolFirst', {});
      reportProgress('fund', 0.9);
      const { address: account } = summaryResponse.parse(await services.call(vault, 'summary', {}));
      if (account !== null)
        await services.call(operator, 'ownNetwork.fund', { networkId: ownNetwork, address: account, amount: welcomeWei });
      reportProgress('fund', 1);
    } catch (error) {
      if (!isAppError(error)) throw error;
      // The profile already exists and works offline, so the error is only logged. The vault has saved the application, and retries.
      log(`the new profile is not enrolled yet: ${error.code}: ${error.text.what}`);
    }
  }

  async #phraseOf(vault: string): Promise<string> {
    return phraseResponse.parse(await this.#ports.services.call(vault, 'phrase', {})).phrase;
  }

  async #showNewPhrase(vault: string, wording: { readonly isStandalone?: true } = {}): Promise<void> {
    const phrase = await this.#phraseOf(vault);
    const confirm = pickThreePositions();
    const confirmed = await this.#ports.ask({ kind: 'new-phrase', phrase, confirm, ...wording }, (text) =>
      confirmationProblem(phrase, confirm, text),
    );
    if (!confirmed) throw cancelled();
  }
}

export const proverId = 'prover';
const proverPlan: ServicePlan = { id: proverId, kind: 'prover', belongsTo: null, configuration: () => ({}), peers: [] };
const dataPlan: ServicePlan = {
  id: 'data',
  kind: 'data',
  belongsTo: null,
  configuration: () => ({}),
  peers: [{ id: 'prover', name: 'prover' }],
};

export function vaultId(profile: string): string {
  return `vault-${profile}`;
}

/** Picks three different positions in the recovery phrase, and returns them in ascending order. */
function pickThreePositions(): number[] {
  const positions = new Set<number>();
  while (positions.size < 3) positions.add(randomInt(24));
  return [...positions].sort((one, other) => one - other);
}

function memberUnknown(): AppError {
  return new AppError('MEMBER_UNKNOWN', {
    what: 'This network knows no member with these 24 words.',
    consequence: 'The profile was not restored.',
    remedy: 'Check that you chose the file of the right network. If you did, enter your details and restore again.',
  });
}

function restoredInPart(): AppError {
  return new AppError('RESTORE_INCOMPLETE', {
    what: 'Some of your datasets or trades could not be restored.',
    consequence:
      'You can use the profile. The page "Services and logs" in Settings lists the missing items. The list is lost when you quit Vouchsafe.',
    remedy:
      'Restore a backup if you have one. If a service was offline, restore from your recovery phrase again later. That creates a new profile. Use the new profile instead of this one.',
  });
}
