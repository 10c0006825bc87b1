/**
 * Manages profiles. Each profile has a folder (its home) and, while the app is unlocked, a vault process that holds its keys. If the
 * network cannot enrol a new profile yet, the user can finish the enrolment later.
 * Invariant: main only forwards the recovery phrase between the vault and the secret window, and never keeps it.
 */

import { randomInt } from 'node:crypto';
import { z } from 'zod';
import { AppError, isAppError } from '../../core/base/app-error.ts';
import { say } from '../../core/base/sentence.ts';
import type { RequestOf, ResponseOf, SecretPurpose } from '../ipc-contract.ts';
import { address, applicationIdText, type RoleName, roleName } from '../views.ts';
import type { CallContext } from './call-routing.ts';
import type { Installation } from './installation.ts';
import { networkOf } from './network-files.ts';
import { type Networks, scaled } from './networks.ts';
import { confirmationProblem, phraseProblem, rehearsalProblem } from './phrase-checks.ts';
import type { UserPlaces } from './places.ts';
import type { Acceptance } from './secret-window.ts';
import { askOnce } from './short-lived-service.ts';
import type { ServicePlan, Services } from './supervisor.ts';
import { newLocalId } from './tasks.ts';
import { whileForgetting, whileMaking } from './unfinished.ts';

/** A new profile on a local network gets 100 coins. */
const welcomeWei = (100n * 10n ** 18n).toString();

const phraseAnswer = z.strictObject({ phrase: z.string() });
/** A vault's summary of its profile. */
export const summaryAnswer = z.object({
  address: address.nullable(),
  roles: z.array(roleName),
  enrolled: z.boolean(),
  /** Null until the profile has applied at the PKG. */
  applicationId: applicationIdText.nullable(),
});

export interface ProfilePorts {
  readonly services: Services;
  readonly installation: Installation;
  readonly networks: Networks;
  readonly places: UserPlaces;
  key(): Uint8Array;
  ask(purpose: SecretPurpose, accept: Acceptance): Promise<boolean>;
  onEvent(service: string, event: string, value: unknown): void;
  /** Returns the text of the network file that the user chose, exactly as the user saw it. `token` identifies that file. */
  networkText(token: string): Promise<string>;
  log(line: string): void;
  /** Shows the error in a message box. */
  warn(error: AppError): void;
}

/**
 * The source of a new profile's recovery phrase. `entered`: the user types the phrase. `shown`: the app generates and displays the phrase.
 * `unseen`: the app generates the phrase but does not display it.
 */
type PhraseWay = 'shown' | 'entered' | 'unseen';

export interface NewProfile {
  readonly name: string;
  readonly realName: string;
  readonly contact: string;
  readonly roles: readonly RoleName[];
  /** Text of the network's file. */
  readonly networkFile: string;
  /** The network's id if this installation runs that network, or null. If the id is set, the app approves the profile at once. */
  readonly ownNetwork: string | null;
  readonly phrase: PhraseWay;
}

export class Profiles {
  readonly #ports: ProfilePorts;
  /** Homes that another process is using. Each promise resolves when the vault may open the home again. */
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

  /** Returns the active profile's folder. */
  activeHome(): string {
    return this.#ports.places.profile(this.activeId());
  }

  /** Returns the id of the data service, and starts that service if needed. */
  async dataService(): Promise<string> {
    await this.#ports.services.start(dataPlan);
    return dataPlan.id;
  }

  /** Starts a profile's vault, the data service and the prover. */
  async startVault(id: string, create?: { readonly networkFile: string; readonly phrase?: string }): Promise<string> {
    const { services, places } = this.#ports;
    await this.#closed.get(id);
    this.#ports.key();
    // A running vault stays usable even if the data service or the prover keeps failing.
    if (services.stateOf(vaultId(id)) === 'running') return vaultId(id);
    services.start(proverPlan).catch(() => undefined); // the next proof reports the error
    await services.start(dataPlan);
    let making = create;
    await services.start({
      id: vaultId(id),
      kind: 'vault',
      belongsTo: id,
      configuration: () => {
        const configuration = {
          home: places.profile(id),
          key: this.#ports.key(),
          artifactFolder: places.artifacts,
          ...(making === undefined ? {} : { create: making }),
        };
        // Only the first start creates the home. A restart opens it.
        making = undefined;
        return configuration;
      },
      peers: [
        { id: dataPlan.id, name: 'data' },
        { id: proverPlan.id, name: 'prover' },
      ],
      onEvent: (event, value) => this.#ports.onEvent(vaultId(id), event, value),
    });
    return vaultId(id);
  }

  /** Stops a profile's vault while `work` runs. Calls to the vault wait meanwhile. */
  async whileClosed<Result>(id: string, work: () => Promise<Result>): Promise<Result> {
    const { services } = this.#ports;
    const result = services.stop(vaultId(id)).then(work);
    this.#closed.set(
      id,
      result.catch(() => undefined), // the caller gets the error
    );
    try {
      return await result;
    } finally {
      this.#closed.delete(id);
      // If the app was locked meanwhile, the vault starts at the next unlock.
      await this.startVault(id).catch((error: unknown) => {
        if (!isAppError(error, 'LOCKED')) throw error;
      });
    }
  }

  /** Closes a profile's vault and opens it again. */
  reopen(id: string): Promise<void> {
    return this.whileClosed(id, async () => undefined);
  }

  /** Restarts the vaults of a local network's profiles, so they use the new network file. */
  async reopenThoseOn(network: string): Promise<void> {
    const { installation, services } = this.#ports;
    for (const { id, networkId } of installation.state.profiles)
      if (networkId === network && services.stateOf(vaultId(id)) === 'running') await this.reopen(id).catch(() => undefined); // the service's state shows the error
  }

  /** Starts all vaults one by one, so that each resumes its pending work. The active profile's vault starts first. */
  async startVaults(): Promise<void> {
    const { profiles, activeProfile } = this.#ports.installation.state;
    const inOrder = [...profiles].sort((one, other) => Number(other.id === activeProfile) - Number(one.id === activeProfile));
    for (const { id } of inOrder) {
      try {
        await this.startVault(id);
      } catch (error) {
        // Stop if the app is locked again. After any other error, go on to the next vault. The service's state shows that error.
        if (isAppError(error, 'LOCKED')) return;
      }
    }
  }

  async create(request: RequestOf<'profile.create'>, context: CallContext): Promise<ResponseOf<'profile.create'>> {
    const { name, realName, contact, roles, network, restore } = request;
    const profileId = await this.make(
      {
        name,
        realName,
        contact,
        roles,
        networkFile: 'own' in network ? await this.#ports.networks.networkFile(network.own) : await this.#ports.networkText(network.file),
        ownNetwork: 'own' in network ? network.own : null,
        phrase: restore ? 'entered' : 'shown',
      },
      context,
    );
    return { profileId };
  }

  /** Creates a profile, and enrols it at once if that is possible. */
  async make(profile: NewProfile, { signal, onProgress }: CallContext): Promise<string> {
    const { installation, services, places } = this.#ports;
    const tell = (step: string, fraction: number) => {
      signal.throwIfAborted();
      onProgress({ step, fraction });
    };
    tell('join', 0);
    const { network } = await networkOf(profile.networkFile);
    const phrase = profile.phrase === 'entered' ? await this.#enteredPhrase() : undefined;
    const id = newLocalId();
    const makeHome = async () => {
      const vault = await this.startVault(id, { networkFile: profile.networkFile, ...(phrase === undefined ? {} : { phrase }) });
      tell('phrase', 0.3);
      if (profile.phrase === 'shown') await this.#showNewPhrase(vault);
      if (profile.phrase === 'entered') {
        await this.#enrol(vault, profile, tell);
        await this.#rebuild(id, scaled({ signal, onProgress }, 0.8, 1));
      }
      const own = installation.state.networks.find((known) => known.id === profile.ownNetwork);
      installation.update({
        profiles: [
          ...installation.state.profiles,
          {
            id,
            name: profile.name,
            networkName: network.name,
            networkId: own?.id ?? null,
            roles: [...profile.roles],
            createdAtMs: Date.now(),
            phraseUnseen: profile.phrase === 'unseen',
            watchesFolder: false,
            lastBackupAtMs: null,
          },
        ],
        activeProfile: id,
      });
      return vault;
    };
    // A failure deletes the home. That is safe: a new profile is not on the chain yet, and a restore can be repeated.
    const vault = await whileMaking(places.profile(id), makeHome, () => services.stop(vaultId(id)));
    if (profile.phrase !== 'entered') await this.#enrol(vault, profile, tell);
    return id;
  }

  /** Rebuilds the profile's history from the network. The profile's vault is stopped meanwhile. Warns the user if items are missing. */
  async #rebuild(id: string, context: CallContext): Promise<void> {
    const { places, log, warn } = this.#ports;
    try {
      const { missing } = await this.whileClosed(id, () => {
        const home = { home: places.profile(id), key: this.#ports.key(), artifactFolder: places.artifacts };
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

  async switch(profileId: string): Promise<void> {
    const { installation } = this.#ports;
    installation.profile(profileId);
    installation.update({ activeProfile: profileId });
    // An idle vault rarely polls the chain, so it may not know what the user just did in the previous profile.
    await this.#ports.services.call(await this.startVault(profileId), 'refresh', {});
  }

  /** Removes a local network and its profiles, which are useless without it. @throws AppError `NETWORK_UNKNOWN` */
  async removeWithNetwork(networkId: string): Promise<void> {
    const { installation, services, networks, places } = this.#ports;
    const isOnIt = (profile: { readonly networkId: string | null }) => profile.networkId === networkId;
    const { profiles, activeProfile } = installation.state;
    // Switch to another profile first. Otherwise a call from the window would restart the vault of the profile that is being removed.
    if (profiles.some((profile) => profile.id === activeProfile && isOnIt(profile)))
      installation.update({ activeProfile: profiles.find((profile) => !isOnIt(profile))?.id ?? null });
    for (const { id } of profiles.filter(isOnIt)) {
      await services.stop(vaultId(id));
      await whileForgetting(places.profile(id), () =>
        installation.update({ profiles: installation.state.profiles.filter((known) => known.id !== id) }),
      );
    }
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
   * Applies for membership. If this installation runs the network, it also approves, enrols and funds the profile. Failed steps can be
   * repeated later.
   */
  async #enrol(vault: string, profile: NewProfile, tell: (step: string, fraction: number) => void): Promise<void> {
    const { services, networks, log } = this.#ports;
    const { realName, contact, roles, ownNetwork } = profile;
    try {
      tell('apply', 0.45);
      await services.call(vault, 'identity.apply', { realName, contact, roles });
      // If the network runs elsewhere, its operator must approve the application first. A restored profile needs no enrolment, because its
      // pseudonyms are already on the chain.
      if (ownNetwork === null || profile.phrase === 'entered') return;
      tell('approve', 0.6);
      const operator = await networks.operatorOf(ownNetwork);
      const { applicationId } = summaryAnswer.parse(await services.call(vault, 'summary', {}));
      // Select the application by its id, because anybody can apply under the same name.
      const decision = { networkId: ownNetwork, applicationId, outcome: 'approve', reason: '' };
      // With several authorities, the enrolment and the coins follow once a majority has approved.
      const needsOthers = ((await networkOf(profile.networkFile)).network.authorities?.members.length ?? 1) > 1;
      await services.call(operator, 'ownNetwork.decide', { ...decision, ...(needsOthers && { startingCoins: welcomeWei }) });
      if (needsOthers) return;
      tell('enrol', 0.7);
      await services.call(vault, 'enrolFirst', {});
      tell('fund', 0.9);
      const { address: account } = summaryAnswer.parse(await services.call(vault, 'summary', {}));
      if (account !== null)
        await services.call(operator, 'ownNetwork.fund', { networkId: ownNetwork, address: account, amount: welcomeWei });
      tell('fund', 1);
    } catch (error) {
      if (!isAppError(error)) throw error;
      // The profile exists and works offline. The window offers the remaining steps.
      log(`the new profile is not enrolled yet: ${error.code}: ${error.text.what}`);
    }
  }

  async #phraseOf(vault: string): Promise<string> {
    return phraseAnswer.parse(await this.#ports.services.call(vault, 'phrase', {})).phrase;
  }

  async #showNewPhrase(vault: string): Promise<void> {
    const phrase = await this.#phraseOf(vault);
    const confirm = threePlaces();
    const confirmed = await this.#ports.ask({ kind: 'new-phrase', phrase, confirm }, (text) => confirmationProblem(phrase, confirm, text));
    if (!confirmed) throw cancelled();
  }

  async #enteredPhrase(): Promise<string> {
    let phrase: string | undefined;
    await this.#ports.ask({ kind: 'enter-phrase' }, async (text) => {
      const problem = await phraseProblem(text);
      if (problem === null) phrase = text;
      return problem;
    });
    if (phrase === undefined) throw cancelled();
    return phrase;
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

/** Returns the service id of a profile's vault. */
export function vaultId(profile: string): string {
  return `vault-${profile}`;
}

/** Picks three different word positions, in ascending order. */
function threePlaces(): number[] {
  const places = new Set<number>();
  while (places.size < 3) places.add(randomInt(24));
  return [...places].sort((one, other) => one - other);
}

function cancelled(): DOMException {
  return new DOMException('cancelled', 'AbortError');
}

function restoredInPart(): AppError {
  return new AppError('RESTORE_INCOMPLETE', {
    what: 'Some of your datasets or trades could not be restored.',
    consequence: 'You can use the profile. The page "Services and logs" in Settings lists the missing items until you quit.',
    remedy:
      'Restore a backup if you have one. If a service was offline, restore from your recovery phrase again later, and use that new profile.',
  });
}
