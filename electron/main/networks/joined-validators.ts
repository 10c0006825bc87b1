/**
 * Manages the validators that this app runs for existing networks. A validator stores the network's blockchain and votes on new blocks.
 * Each has its own process and its own folder of keys and data (its home), and starts when the app is unlocked.
 * A new validator starts syncing the chain at once, but votes only after the network's operator has added it.
 */
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { AppError } from '../../../core/base/app-error.ts';
import { english, say } from '../../../core/base/sentence.ts';
import { createQueue } from '../../../core/base/task-queue.ts';
import { localValidatorsIn, storeLocalValidators } from '../../../core/network/company/local-validators.ts';
import type { ValidatorsView } from '../../../core/network/operations/operator-views.ts';
import { type CallContext, viewOfError } from '../../../core/platform/hosting/link.ts';
import { poll } from '../../../core/platform/system/polling.ts';
import { textFile } from '../../../core/platform/system/text-file.ts';
import type { RequestOf, ResponseOf } from '../../ipc-contract.ts';
import type { JoinedValidatorView } from '../../views.ts';
import type { ValidatorRecord } from '../installation/installation.ts';
import { whileForgetting, whileMaking } from '../installation/unfinished-folders.ts';
import type { ServicePlan } from '../services/supervisor.ts';
import { newLocalId } from '../services/tasks.ts';
import { networkOf, viewOfValidatorFile } from './network-files.ts';
import type { NetworkPorts, Networks } from './networks.ts';
import { networkService } from './node-services.ts';

const heightPollMs = 500;
/** How long a stop waits for the validator's last status. */
const lastStatusMsMax = 5_000;

export interface JoinedValidatorPorts extends Omit<NetworkPorts, 'key' | 'onUpgraded' | 'changed'> {
  readonly networks: Networks;
  /** Reads a network file that the user chose. The window refers to a chosen file by a token instead of its path. */
  networkText(token: string): Promise<string>;
}

/** A new validator's process needs this data to create the validator's home folder. */
interface Joining {
  readonly networkFile: string;
  readonly host: string;
}

export class JoinedValidators {
  readonly #ports: JoinedValidatorPorts;
  readonly #mutex = createQueue();

  constructor(ports: JoinedValidatorPorts) {
    this.#ports = ports;
  }

  /** Lists the validators. `standing` is the status that a running validator reports, such as its block height. */
  views(): Promise<JoinedValidatorView[]> {
    const { installation, services } = this.#ports;
    return Promise.all(
      installation.state.validators.map(async ({ wanted: _, ...validator }) => {
        const service = services.views().find(({ id }) => id === serviceId(validator.id));
        const state = service?.state ?? 'stopped';
        const standing = await this.#standing(validator.id);
        const currentGroup = standing?.isCaughtUp ? standing.group : await this.#groupInHostedNetwork(validator);
        const group = currentGroup === undefined ? validator.group : currentGroup;
        if (group !== validator.group) installation.updateValidator(validator.id, { group });
        return { ...validator, group, state, error: service?.error ?? null, standing };
      }),
    );
  }

  async #standing(id: string): Promise<JoinedValidatorView['standing']> {
    const { services } = this.#ports;
    if (services.stateOf(serviceId(id)) !== 'running') return null;
    return services.call<JoinedValidatorView['standing']>(serviceId(id), 'standing', {}).catch((error: unknown) => {
      // The validator may have stopped meanwhile.
      this.#logFailure("reading a validator's standing", error);
      return null;
    });
  }

  /**
   * Asks a network that runs on this computer for the validator's group. Returns null if the validator is in no group, and undefined if
   * the network cannot be asked.
   */
  async #groupInHostedNetwork({ networkId, listed }: Pick<ValidatorRecord, 'networkId' | 'listed'>): Promise<number | null | undefined> {
    const { services, networks } = this.#ports;
    const network = networks.views().find(({ id }) => id === networkId);
    if (network === undefined || network.state === 'stopped') return undefined;
    const survey = await networks
      .operatorOf(network.id)
      .then((operator) => services.call<ValidatorsView>(operator, 'ownNetwork.validators', {}))
      .catch((error: unknown) => this.#logFailure("reading a validator's group", error));
    // If no validator answers, the survey lists the validators of the genesis document, which may be outdated.
    if (!survey?.groups.flat().some(({ height }) => height !== null)) return undefined;
    const group = survey.groups.findIndex((members) => members.some(({ key }) => key === listed.key));
    return group < 0 ? null : group;
  }

  #logFailure(step: string, error: unknown): undefined {
    this.#ports.log(`${step} failed: ${english(viewOfError(error).what)}`);
  }

  /** Records a running validator's address for the surveys of its network, if this computer hosts that network. */
  async #announce(id: string): Promise<void> {
    const { services, installation, networks } = this.#ports;
    const { networkId, listed } = this.#record(id);
    if (networkId === null || !installation.state.networks.some((network) => network.id === networkId)) return;
    const { url } = await services.call<{ url: string }>(serviceId(id), 'status', {});
    const authorityHome = join(networks.homeOf(networkId), 'pkg');
    await this.#mutex(async () => {
      const otherKeys = installation.state.validators.filter((known) => known.id !== id).map((known) => known.listed.key);
      const others = (await localValidatorsIn(authorityHome)).filter(({ key }) => otherKeys.includes(key));
      await storeLocalValidators(authorityHome, [...others, { key: listed.key, url }]);
    });
  }

  /**
   * Creates and starts a validator. A failed creation leaves no files.
   * @throws AppError `NETWORK_FILE_*`, `VALIDATOR_PLAN_INVALID`, `SERVICE_*`
   */
  async join({ network, host }: RequestOf<'validator.join'>, { onProgress }: CallContext): Promise<ResponseOf<'validator.join'>> {
    const { services, installation, appFolders, networks, networkText } = this.#ports;
    const networkFile = 'own' in network ? await networks.networkFile(network.own) : await networkText(network.file);
    const { name: networkName } = (await networkOf(networkFile)).network;
    const networkId = await networks.idOfFile(networkFile);
    const id = newLocalId();
    onProgress({ step: 'join-validator', fraction: null });
    const make = async () => {
      await services.start(this.#plan(id, { networkFile, host }));
      const listed = viewOfValidatorFile(await this.file(id));
      const record = { id, networkName, networkId, listed, wanted: true, group: null };
      installation.update({ validators: [...installation.state.validators, record] });
      return { validatorId: id, listed };
    };
    const made = await whileMaking(appFolders.validator(id), make, () => services.stop(serviceId(id)));
    await this.#announce(id);
    return made;
  }

  /**
   * Waits until the validator has synced the chain up to block `height`, and returns its URL.
   * @throws AppError `VALIDATOR_UNKNOWN`, `SERVICE_*`
   */
  async follow(
    { validatorId, height }: RequestOf<'validator.follow'>,
    { signal, onProgress }: CallContext,
  ): Promise<ResponseOf<'validator.follow'>> {
    this.#record(validatorId);
    const { services } = this.#ports;
    const hasCaughtUp = async () => {
      const reached = (await services.call<JoinedValidatorView['standing']>(serviceId(validatorId), 'standing', {}))?.height ?? 0;
      if (reached >= height) return true;
      onProgress({ step: 'follow-chain', fraction: reached / height });
      return undefined;
    };
    await poll(hasCaughtUp, { everyMs: heightPollMs, signal });
    return { url: (await services.call<{ url: string }>(serviceId(validatorId), 'status', {})).url };
  }

  /** @throws AppError `VALIDATOR_UNKNOWN`, or the service's startup error */
  async start(id: string): Promise<void> {
    this.#record(id);
    this.#ports.installation.updateValidator(id, { wanted: true });
    await this.#ports.services.startAnew(this.#plan(id));
    await this.#announce(id);
  }

  /** @throws AppError `VALIDATOR_UNKNOWN` */
  async stop(id: string): Promise<void> {
    this.#record(id);
    const { services, installation } = this.#ports;
    installation.updateValidator(id, { wanted: false });
    // A stopped validator cannot be asked for its group. Do not wait long, because the user may be stopping it because it hangs.
    const standing = await Promise.race([this.#standing(id), wait(lastStatusMsMax, null)]);
    if (standing?.isCaughtUp) installation.updateValidator(id, { group: standing.group });
    await services.stop(serviceId(id));
  }

  /** Stops a validator and deletes its folder, including its keys. @throws AppError `VALIDATOR_UNKNOWN` */
  async remove(id: string): Promise<void> {
    await this.stop(id);
    const { installation, appFolders } = this.#ports;
    await whileForgetting(appFolders.validator(id), () =>
      installation.update({ validators: installation.state.validators.filter((known) => known.id !== id) }),
    );
  }

  /** Returns the text of the file that the operator needs in order to add this validator. */
  file(id: string): Promise<string> {
    return textFile(join(this.#ports.appFolders.validator(id), 'validator.json'), say`the file of a validator`);
  }

  /** Starts the validators that should run. Call it after the app is unlocked. */
  async startWanted(): Promise<void> {
    const { installation } = this.#ports;
    if (!installation.state.settings.startNetworks) return;
    // Failures are not reported here, because each service's state shows its error.
    await Promise.allSettled(installation.state.validators.filter(({ wanted }) => wanted).map(({ id }) => this.start(id)));
  }

  #record(id: string): ValidatorRecord {
    const validator = this.#ports.installation.state.validators.find((known) => known.id === id);
    if (validator !== undefined) return validator;
    throw new AppError('VALIDATOR_UNKNOWN', {
      what: 'This installation runs no such validator.',
      consequence: 'Nothing was changed.',
      remedy: 'Choose a validator from the list.',
    });
  }

  #plan(id: string, joining?: Joining): ServicePlan {
    const { appFolders, serviceKey, onEvent } = this.#ports;
    const configuration = () => ({ homes: [appFolders.validator(id)], key: serviceKey(), ...(joining && { joining }) });
    return networkService(null, onEvent, 'validator', serviceId(id), configuration);
  }
}

function serviceId(id: string): string {
  return `joined-validator-${id}`;
}
