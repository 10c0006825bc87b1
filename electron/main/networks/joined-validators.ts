/**
 * Manages the validators that this app runs for existing networks. A validator stores the network's blockchain and votes on new blocks.
 * Each has its own process and its own folder of keys and data (its home), and starts when the app is unlocked.
 * A new validator starts syncing the chain at once, but votes only after the network's operator has added it.
 */
import { join } from 'node:path';
import { poll } from '../../../core/adapters/system/polling.ts';
import { textFile } from '../../../core/adapters/system/text-file.ts';
import { AppError } from '../../../core/base/app-error.ts';
import { say } from '../../../core/base/sentence.ts';
import type { RequestOf, ResponseOf } from '../../ipc-contract.ts';
import type { JoinedValidatorView } from '../../views.ts';
import type { CallContext } from '../calls/call-routing.ts';
import type { ValidatorRecord } from '../installation/installation.ts';
import { whileForgetting, whileMaking } from '../installation/unfinished-folders.ts';
import type { ServicePlan } from '../services/supervisor.ts';
import { newLocalId } from '../services/tasks.ts';
import { networkOf, viewOfValidatorFile } from './network-files.ts';
import type { NetworkPorts, Networks } from './networks.ts';

/** The interval for polling a validator's block height. */
const heightPollMs = 500;

export interface JoinedValidatorPorts extends Omit<NetworkPorts, 'key' | 'onUpgraded' | 'changed' | 'log'> {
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
        const statusCall =
          state === 'running' ? services.call<JoinedValidatorView['standing']>(serviceId(validator.id), 'standing', {}) : null;
        const standing = await statusCall?.catch(() => null); // the validator may have stopped meanwhile
        return { ...validator, state, error: service?.error ?? null, standing: standing ?? null };
      }),
    );
  }

  /** Creates and starts a validator. A failure leaves no files. @throws AppError `NETWORK_FILE_*`, `VALIDATOR_PLAN_INVALID`, `SERVICE_*` */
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
      installation.update({ validators: [...installation.state.validators, { id, networkName, networkId, listed, wanted: true }] });
      return { validatorId: id, listed };
    };
    return whileMaking(appFolders.validator(id), make, () => services.stop(serviceId(id)));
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
  }

  /** @throws AppError `VALIDATOR_UNKNOWN` */
  async stop(id: string): Promise<void> {
    this.#record(id);
    this.#ports.installation.updateValidator(id, { wanted: false });
    await this.#ports.services.stop(serviceId(id));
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
    return {
      id: serviceId(id),
      kind: 'validator',
      belongsTo: null,
      configuration: () => ({ homes: [appFolders.validator(id)], key: serviceKey(), ...(joining === undefined ? {} : { joining }) }),
      peers: [],
      onEvent: (event, value) => onEvent(serviceId(id), event, value),
    };
  }
}

function serviceId(id: string): string {
  return `joined-validator-${id}`;
}
