/**
 * Handles an invitation file from the moment the user opens it until a profile accepts it.
 * The file invites the user to join a network, to receive a partner's data (a share), or to send readings to a machine maker's table (a
 * fleet). It may carry an admission, the network operator's approval in advance.
 * An accepted invitation goes to the vault, the process with the profile's keys.
 * Invitations to fleets and to continuous readings (feeds) then move on to the delegate, the profile's background process.
 * Invariant: an invitation's secrets, such as the admission and a fleet's key, reach neither a window nor a log.
 */

import { join } from 'node:path';
import { AppError, isAppError } from '../../../core/base/app-error.ts';
import { createQueue } from '../../../core/base/task-queue.ts';
import { fleetInvitationText, readFleetInvitation, requireMakerCode } from '../../../core/features/fleets/rules/invitation.ts';
import { readJoiningFile } from '../../../core/features/fleets/rules/joining-file.ts';
import { type InvitedShare, invitationText, readInvitation } from '../../../core/features/listings/rules/invitation.ts';
import { linkOf } from '../../../core/features/listings/rules/link.ts';
import { claimedReaders } from '../../../core/features/listings/rules/seals/audience.ts';
import { type CallContext, viewOfError } from '../../../core/platform/hosting/link.ts';
import type { OperationName, RequestOf, ResponseOf } from '../../../core/platform/operations/table.ts';
import {
  type ClaimedSeal,
  events,
  type FleetInvitationView,
  type NetworkInvitationView,
  type PendingInvitationView,
} from '../../ipc-contract.ts';
import { isStandalone } from '../../views.ts';
import type { MainPorts } from '../main-ports.ts';
import { networkIdentity, networkOf, readNetworkText } from '../networks/network-files.ts';
import type { Delegates } from '../profiles/delegates.ts';
import { type Newcomer, type Profiles, vaultId } from '../profiles/profiles.ts';
import type { Services } from '../services/supervisor.ts';
import type { PendingLink, PendingLinks } from './pending-links.ts';

type NamedMachine = Omit<RequestOf<'fleet.add'>, 'listing'>;

interface InvitationPorts extends Omit<MainPorts, 'services'> {
  readonly links: PendingLinks;
  readonly services: Pick<Services, 'call'>;
  readonly profiles: Pick<Profiles, 'startVault' | 'create'>;
  readonly delegates: Pick<Delegates, 'of' | 'funded'>;
}

const linkKinds = { share: 'invitation', invitation: 'network-invitation', fleet: 'fleet-invitation' } as const;

export class Invitations {
  readonly #ports: InvitationPorts;
  readonly #handingOver = createQueue();

  constructor(ports: InvitationPorts) {
    this.#ports = ports;
  }

  /** Checks a file, and keeps it until the user decides. It contacts nobody. @throws AppError `INVITATION_UNREADABLE`, `NETWORK_FILE_*` */
  async open(path: string): Promise<void> {
    const text = await readNetworkText(path);
    const file = readJoiningFile(text);
    if (file.kind === 'network') throw noInvitation();
    await networkOf(file.network);
    if (file.kind === 'fleet') readFleetInvitation(text); // throws for an invalid template
    await this.#ports.links.add(linkKinds[file.kind], text);
  }

  async viewOf({ id, text }: PendingLink): Promise<NetworkInvitationView> {
    const { network, admission, from = null, invitee = null } = readJoiningFile(text);
    const networkName = (await networkOf(network)).network.name;
    return { id, networkName, profiles: await this.#profilesIn(network), from, invitee, hasAdmission: admission !== undefined };
  }

  async shareViewOf(link: PendingLink): Promise<PendingInvitationView> {
    const { share } = readInvitation(link.text);
    const { kind, title, price, fromMs, untilMs } = share;
    return { ...(await this.viewOf(link)), kind, title, price, fromMs, untilMs, ...claimedSeal(share) };
  }

  async fleetViewOf(link: PendingLink): Promise<FleetInvitationView> {
    const { fleet, template } = readFleetInvitation(link.text);
    const { maker, terms, machinesMax } = fleet;
    return { ...(await this.viewOf(link)), maker, template, terms, machinesMax, isCompared: link.code !== undefined };
  }

  /**
   * Checks the maker's code that the user typed, and stores it if it matches.
   * The user gets this code by phone, and it shows that a fleet invitation really comes from the maker.
   * @throws AppError `INVITATION_CODE_DIFFERS`
   */
  async compareCode(id: string, code: string): Promise<void> {
    requireMakerCode(readFleetInvitation((await this.#require(id)).text).fleet.maker, code);
    await this.#ports.links.update(id, { code });
  }

  async networkFile(id: string): Promise<string> {
    return readJoiningFile(await this.#textOf(id)).network;
  }

  /**
   * Creates a profile in the invitation's network.
   * An invitation to a share or fleet stays pending until {@link accept} or {@link supply} is called.
   */
  async join(id: string, newcomer: Newcomer, context: CallContext): Promise<{ profileId: string }> {
    const { network, admission } = readJoiningFile(await this.#textOf(id));
    const created = await this.#ports.profiles.create(newcomer, { text: network, admission }, context);
    await this.#forgetAdmission(id);
    return created;
  }

  /**
   * Adds the invitation's admission to a profile's pending application to join.
   * A profile that is already a member does not use the admission.
   */
  async admit(id: string, profile: string): Promise<void> {
    await this.#admit(id, await this.#textOf(id), profile);
  }

  async #admit(id: string, text: string, profile: string): Promise<void> {
    const { profiles, services, installation } = this.#ports;
    const { admission } = readJoiningFile(text);
    if (admission === undefined) return;
    await services.call(await profiles.startVault(installation.profile(profile).id), 'addAdmission', admission);
    await this.#forgetAdmission(id);
  }

  /**
   * Removes the admission from a pending invitation, because an admission works only once, and the operator sees each further attempt to
   * use it.
   */
  async #forgetAdmission(id: string): Promise<void> {
    const { links } = this.#ports;
    const link = (await links.all()).find((each) => each.id === id);
    if (link?.kind === 'fleet-invitation')
      return links.update(id, { text: fleetInvitationText({ ...readFleetInvitation(link.text), admission: undefined }) });
    if (link?.kind !== 'invitation') return links.remove(id);
    const { share, network, from, invitee } = readInvitation(link.text);
    await links.update(id, { text: invitationText(share, network, { from, invitee }) });
  }

  /**
   * Accepts an invitation to a share, without agreeing to any price or terms.
   * Anybody can edit the file, so the window asks for consent later, once it has the signed listing.
   */
  async accept(id: string, profile: string): Promise<{ shareId: string }> {
    const { profiles, links, installation } = this.#ports;
    await this.admit(id, profile);
    const invitation = await this.#textOf(id);
    const viaDelegate = readInvitation(invitation).share.kind === 'feed';
    const vault = await profiles.startVault(installation.profile(profile).id);
    const { shareId } = await this.#ask(vault, 'invitation.accept', { invitation, viaDelegate });
    installation.update({ activeProfile: profile });
    await links.remove(id);
    return { shareId };
  }

  /**
   * Accepts an invitation to supply a fleet. The vault requires the maker's code unless it already knows the maker, so the vault must
   * accept the invitation before the admission is sent.
   */
  async supply(id: string, profile: string): Promise<{ supplyId: string }> {
    const { profiles, links, installation } = this.#ports;
    const { text, code } = await this.#require(id);
    const vault = await profiles.startVault(installation.profile(profile).id);
    const { supplyId } = await this.#ask(vault, 'supply.accept', { invitation: text, code, viaDelegate: true });
    await this.#admit(id, text, profile);
    installation.update({ activeProfile: profile });
    await links.remove(id);
    return { supplyId };
  }

  /** Checks whether the feed in an invitation fits a fleet, without adding it. */
  async checkMachine(
    profile: string,
    invitation: string,
    machine: NamedMachine,
  ): Promise<ResponseOf<'fleet.check'> & { share: ClaimedSeal }> {
    const { share } = readInvitation(invitation);
    const checked = await this.#ask(await this.#ports.delegates.of(profile), 'fleet.check', { ...machine, listing: linkOf(share) });
    return { ...checked, share: claimedSeal(share) };
  }

  /** Adds the feed of an invitation to a fleet, as one machine. Like {@link accept}, this agrees to no price or terms. */
  async addMachine(profile: string, invitation: string, machine: NamedMachine): Promise<{ shareId: string | null }> {
    const { profiles, delegates } = this.#ports;
    const { share } = readInvitation(invitation);
    const isNew = (await this.checkMachine(profile, invitation, machine)).subscriptionId === null;
    if (isNew) await this.#ask(await profiles.startVault(profile), 'invitation.accept', { invitation, viaDelegate: true });
    await this.#ask(await delegates.of(profile), 'fleet.add', { ...machine, listing: linkOf(share) });
    return { shareId: isNew ? share.shareId : null };
  }

  /** Moves the invitations to feeds and fleets that are ready into the delegate. Every step is safe to repeat. */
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
      await this.#handOverSupplies(profile, vault);
    });
  }

  /**
   * Returns the text of a fleet invitation, signed for a gateway, an unattended computer that acts for the profile.
   * The gateway can accept it without the maker's code, and this does not count as a second use of the invitation.
   */
  async signedForGateway(profile: string, request: RequestOf<'supply.handOver'>): Promise<string> {
    return (await this.#ask(await this.#ports.profiles.startVault(profile), 'supply.handOver', request)).invitation;
  }

  /** Gives the delegate the fleet invitations that it does not have yet. The vault keeps them, so a later delegate can get them too. */
  async #handOverSupplies(profile: string, vault: string): Promise<void> {
    const { delegates, installation } = this.#ports;
    const ready = (await this.#ask(vault, 'supply.list', {})).filter(({ state }) => state === 'delegated');
    if (ready.length === 0) return;
    const service = await delegates.of(profile);
    const delegate = installation.profile(profile).delegate as string;
    const known = new Set((await this.#ask(service, 'supply.list', {})).map(({ supplyId }) => supplyId));
    for (const { supplyId } of ready.filter((supply) => !known.has(supply.supplyId)))
      await this.#ask(service, 'supply.accept', await this.#ask(vault, 'supply.handOver', { supply: supplyId, delegate }));
  }

  /**
   * Handles a service's event: runs {@link handOver} when a vault reports that its shares have changed.
   * A failure is only logged, because the window tries again and shows the error.
   */
  hear(service: string, value: unknown): void {
    if (!events['data.changed'].safeParse(value).data?.topics.includes('shares')) return;
    const profile = this.#ports.installation.state.profiles.find(({ id }) => vaultId(id) === service);
    if (profile === undefined) return;
    this.handOver(profile.id).catch((error: unknown) => this.#ports.log(`no invitation handed over: ${viewOfError(error).code}`));
  }

  async #profilesIn(networkFile: string): Promise<string[]> {
    const { installation, appFolders, log } = this.#ports;
    const invitedNetwork = await networkIdentity(networkFile);
    const found: string[] = [];
    for (const { id } of installation.state.profiles.filter((profile) => !isStandalone(profile))) {
      try {
        if ((await networkIdentity(await readNetworkText(join(appFolders.profile(id), 'network.json')))) === invitedNetwork) found.push(id);
      } catch (error) {
        if (!isAppError(error)) throw error;
        log(`a damaged profile cannot take the invitation: ${error.code}`);
      }
    }
    return found;
  }

  /**
   * Returns the text of a pending invitation.
   * For a fleet invitation, the user must have entered the maker's code, because the caller may contact its network next.
   */
  async #textOf(id: string): Promise<string> {
    const { kind, text, code } = await this.#require(id);
    if (kind === 'fleet-invitation') requireMakerCode(readFleetInvitation(text).fleet.maker, code);
    return text;
  }

  async #require(id: string): Promise<PendingLink> {
    const link = (await this.#ports.links.all()).find((each) => each.id === id);
    if (link !== undefined) return link;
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

/** Returns what the unsigned invitation claims about who can read the share. Sealed means that only its two sides can. */
function claimedSeal(share: InvitedShare): ClaimedSeal {
  return { sealed: share.sealed === true, readers: claimedReaders(share) };
}

function noInvitation(): AppError {
  return new AppError('INVITATION_UNREADABLE', {
    what: 'This file is not an invitation.',
    consequence: 'Nothing was changed.',
    remedy: 'Choose another file, or ask the sender to send the invitation again.',
  });
}
