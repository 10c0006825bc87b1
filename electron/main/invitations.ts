/** Carries the invitation to a share from its file to a profile's vault, and that of a feed on to the profile's delegate. */

import { join } from 'node:path';
import { AppError, isAppError } from '../../core/base/app-error.ts';
import { createQueue } from '../../core/base/task-queue.ts';
import type { OperationName, RequestOf, ResponseOf } from '../../core/operations/table.ts';
import { viewOfError } from '../../core/services/hosting/link.ts';
import { readInvitation } from '../../core/sharing/listings/invitation.ts';
import { linkOf } from '../../core/sharing/listings/link.ts';
import { events, type PendingInvitationView } from '../ipc-contract.ts';
import type { Delegates } from './delegates.ts';
import type { Installation } from './installation.ts';
import { networkIdentity, networkOf, readNetworkText } from './network-files.ts';
import type { PendingLink, PendingLinks } from './pending-links.ts';
import type { UserPlaces } from './places.ts';
import { type Profiles, vaultId } from './profiles.ts';
import type { Services } from './supervisor.ts';

type NamedMachine = Omit<RequestOf<'fleet.add'>, 'listing'>;

interface InvitationPorts {
  readonly links: PendingLinks;
  readonly installation: Installation;
  readonly places: UserPlaces;
  readonly services: Pick<Services, 'call'>;
  readonly profiles: Pick<Profiles, 'startVault'>;
  readonly delegates: Pick<Delegates, 'of' | 'funded'>;
  log(line: string): void;
}

export class Invitations {
  readonly #ports: InvitationPorts;
  readonly #handingOver = createQueue();

  constructor(ports: InvitationPorts) {
    this.#ports = ports;
  }

  /** Checks a file, and keeps it until the user decides. It contacts nobody. @throws AppError `INVITATION_UNREADABLE`, `NETWORK_FILE_*` */
  async open(path: string): Promise<void> {
    const text = await readNetworkText(path);
    await networkOf(readInvitation(text).network);
    await this.#ports.links.add('invitation', text);
  }

  async viewOf({ id, text }: PendingLink): Promise<PendingInvitationView> {
    const { share, network } = readInvitation(text);
    const { kind, title, price, fromMs, untilMs } = share;
    const networkName = (await networkOf(network)).network.name;
    return { id, kind, title, price, fromMs, untilMs, networkName, profiles: await this.#profilesIn(network) };
  }

  async networkFile(id: string): Promise<string> {
    return readInvitation(await this.#textOf(id)).network;
  }

  /** Agrees to no price or terms. Anybody can edit the file, so the window asks for consent once it has the signed listing. */
  async accept(id: string, profile: string): Promise<{ shareId: string }> {
    const { profiles, links, installation } = this.#ports;
    const invitation = await this.#textOf(id);
    const viaDelegate = readInvitation(invitation).share.kind === 'feed';
    const vault = await profiles.startVault(installation.profile(profile).id);
    const { shareId } = await this.#ask(vault, 'invitation.accept', { invitation, viaDelegate });
    installation.update({ activeProfile: profile });
    await links.remove(id);
    return { shareId };
  }

  async checkMachine(profile: string, invitation: string, machine: NamedMachine): Promise<ResponseOf<'fleet.check'>> {
    const listing = linkOf(readInvitation(invitation).share);
    return this.#ask(await this.#ports.delegates.of(profile), 'fleet.check', { ...machine, listing });
  }

  /** Like {@link accept}, it agrees to no price or terms. */
  async addMachine(profile: string, invitation: string, machine: NamedMachine): Promise<{ shareId: string | null }> {
    const { profiles, delegates } = this.#ports;
    const { share } = readInvitation(invitation);
    const isNew = (await this.checkMachine(profile, invitation, machine)).subscriptionId === null;
    if (isNew) await this.#ask(await profiles.startVault(profile), 'invitation.accept', { invitation, viaDelegate: true });
    await this.#ask(await delegates.of(profile), 'fleet.add', { ...machine, listing: linkOf(share) });
    return { shareId: isNew ? share.shareId : null };
  }

  /** Moves the invitations to feeds that are ready into the delegate. Every step is safe to repeat. */
  handOver(profile: string): Promise<void> {
    const { profiles, delegates, installation } = this.#ports;
    return this.#handingOver(async () => {
      const vault = await profiles.startVault(profile);
      for (const { shareId, state } of await this.#ask(vault, 'invitation.list', {})) {
        if (state !== 'needs-delegate') continue;
        const service = await delegates.of(profile);
        const delegate = installation.profile(profile).delegate as string;
        const request = await this.#ask(vault, 'invitation.handOver', { shareId, delegate });
        const entered = request.budget === undefined ? null : { subscription: null, budget: BigInt(request.budget) };
        await delegates.funded(profile, entered, () => this.#ask(service, 'invitation.accept', request));
        await this.#ask(vault, 'invitation.remove', { shareId });
      }
    });
  }

  /** Hands over when a vault reports a change of its shares. After a failure, the window tries again and shows the error. */
  hear(service: string, value: unknown): void {
    if (!events['data.changed'].safeParse(value).data?.topics.includes('shares')) return;
    const profile = this.#ports.installation.state.profiles.find(({ id }) => vaultId(id) === service);
    if (profile === undefined) return;
    this.handOver(profile.id).catch((error: unknown) => this.#ports.log(`no invitation handed over: ${viewOfError(error).code}`));
  }

  async #profilesIn(networkFile: string): Promise<string[]> {
    const { installation, places, log } = this.#ports;
    const wanted = await networkIdentity(networkFile);
    const found: string[] = [];
    for (const { id } of installation.state.profiles) {
      try {
        if ((await networkIdentity(await readNetworkText(join(places.profile(id), 'network.json')))) === wanted) found.push(id);
      } catch (error) {
        if (!isAppError(error)) throw error;
        log(`a damaged profile cannot take the invitation: ${error.code}`);
      }
    }
    return found;
  }

  async #textOf(id: string): Promise<string> {
    const link = (await this.#ports.links.all()).find((each) => each.id === id);
    if (link !== undefined) return link.text;
    throw new AppError('INVITATION_GONE', {
      what: 'This invitation has been accepted or discarded.',
      consequence: 'Nothing was changed.',
      remedy: 'Look under Shares, or open its file again.',
    });
  }

  #ask<Name extends OperationName>(service: string, name: Name, request: RequestOf<Name>): Promise<ResponseOf<Name>> {
    return this.#ports.services.call(service, name, request);
  }
}
