/**
 * Handles the `supply.*` operations, with which a customer sends its machines' readings to their maker's fleet, the table in which the
 * maker collects many machines (docs/spec/invited-fleets.md). The customer accepts the maker's invitation after checking a code by phone,
 * and then adds, pauses or ends machines. Each accepted invitation is a `Supply` with its own background task. By signing a mandate, the
 * customer can pass an invitation on to its delegate, a second home (a folder of keys and data) on an unattended computer. `letter` is the
 * maker's latest message to the customer.
 */

import { fallBackTo, isAppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { createQueue, mapConcurrently } from '../../../base/task-queue.ts';
import type { CallContext } from '../../../platform/hosting/link.ts';
import { delegatesIn, predecessorsIn } from '../../../platform/member/membership/delegate-records.ts';
import type { Feature } from '../../../platform/member/work/feature.ts';
import type { Handlers } from '../../../platform/member/work/member-context.ts';
import type { MachineStateView } from '../../../platform/operations/machine-state.ts';
import type { RequestOf } from '../../../platform/operations/table.ts';
import type { Task } from '../../../platform/scheduler/task.ts';
import { allowSales } from '../../channels/selling/keys.ts';
import { requireSameNetwork } from '../../shares/common/invitation-checks.ts';
import { shareError } from '../../shares/rules/lookup.ts';
import { FLEET_PSEUDONYM, lettersMarker, wakeOnLetters } from '../fleet-letters.ts';
import { supplyProblems } from '../operations/invited-fleets.ts';
import { fleetInvitationText, nameKey, readFleetInvitation, requireMakerCode, signFleetMandate } from '../rules/invitation.ts';
import { suggestMatching } from '../rules/matching.ts';
import { isShutOut } from '../rules/rules.ts';
import { saveAnswer, sendsStatus } from '../status/reporting/consent.ts';
import { StatusReporter } from '../status/reporting/reporter.ts';
import { type EarlierMachine, earlierMachines } from './consents.ts';
import { correctMachine, planCorrection } from './corrections.ts';
import { addMachine, answerColumns, planMachine, requireMachine } from './machines.ts';
import { newSupplyRecord, type SuppliedMachine, type SupplyRecord, supplyDocument } from './record.ts';
import { chooseMachines, exportSent, listSent } from './sent-periods.ts';
import { Supply, type SupplyContext } from './supply.ts';
import { describeSupplies, describeSupply, readMachineState } from './views.ts';

export async function openSupplies(context: SupplyContext): Promise<Supplies> {
  return new Supplies(context, await context.member.openHome.records(supplyDocument));
}

export class Supplies implements Feature<'supply.'> {
  readonly #context: SupplyContext;
  /** Newest first. */
  readonly #all: Supply[] = [];
  readonly #reporters: StatusReporter[] = [];
  readonly #accepting = createQueue();
  #hasBegun = false;

  constructor(context: SupplyContext, records: readonly SupplyRecord[]) {
    this.#context = context;
    for (const record of records.toSorted((left, right) => left.acceptedAtMs - right.acceptedAtMs)) this.#keep(new Supply(context, record));
  }

  readonly handlers: Handlers<'supply.'> = {
    'supply.inspect': async ({ invitation, code }) => {
      const { supply, isTrusted } = await this.#read(invitation);
      if (code !== undefined) requireMakerCode(supply.file.fleet.maker, code);
      return { ...(await describeSupply(this.#context, this.#stored(supply) ?? supply)), needsCode: !isTrusted };
    },
    'supply.accept': async (request, caller) => this.#advance(await this.#accepting(() => this.#store(request)), caller),
    'supply.handOver': ({ supply, delegate }) => this.#handOver(this.#require(supply), delegate as Hex),
    'supply.list': () => describeSupplies(this.#context, this.#all),
    'supply.sent': (request) => this.#readSent(request, (machines) => listSent(this.#context, machines, request)),
    'supply.export': (request, caller) => this.#readSent(request, (machines) => exportSent(this.#context, machines, request, caller)),
    'supply.refresh': ({ supply: nameOrId }, caller) =>
      mapConcurrently(nameOrId === undefined ? this.#all : [this.#require(nameOrId)], 1, (supply) => this.#advance(supply, caller)),
    'supply.suggest': async (request) => {
      const supply = await this.#named(request);
      const { machine: name, source } = request;
      const { sources } = this.#context;
      const earlier = this.#earlier(supply).filter(({ isSameFleet }) => isSameFleet);
      return suggestMatching(supply.template.columns, await (await sources.journalOf(source)).series(), { name, source }, earlier);
    },
    'supply.plan': async (request, caller) => {
      const supply = await this.#named(request);
      return planMachine(this.#context, supply, this.#earlier(supply), request, caller);
    },
    'supply.add': (request, caller) =>
      this.#extend(request, caller, (supply) => addMachine(this.#context, supply, this.#earlier(supply), request, caller)),
    'supply.answer': (request, caller) => this.#extend(request, caller, (supply) => answerColumns(this.#context, supply, request, caller)),
    'supply.planCorrection': (request) => planCorrection(this.#context, this.#require(request.supply), request),
    'supply.correct': (request, caller) => this.#extend(request, caller, (supply) => correctMachine(this.#context, supply, request)),
    'supply.revise': (request, caller) =>
      this.#steer(request, caller, ({ listingId }) => this.#context.feeds.setRevising(listingId, request.isOn)),
    'supply.status': async (request) => {
      const supply = this.#require(request.supply);
      await taskOf(supply).mutex(() => saveAnswer(this.#context.member.openHome, supply, request.isOn));
      this.#recheckStatus();
      return describeSupply(this.#context, supply);
    },
    'supply.confirm': (request, caller) =>
      this.#extend(request, caller, async (supply) => {
        for (const { name, state } of (await describeSupply(this.#context, supply)).machines)
          if (state === 'restored') await this.#confirmAgain(requireMachine(supply, name), request.sinceBackup, caller);
      }),
    'supply.allowRecords': (request, caller) =>
      this.#steer(request, caller, ({ listingId, shareId }) => allowSales(this.#context.member, this.#context.selling, listingId, shareId)),
    'supply.pause': (request, caller) =>
      this.#steer(request, caller, ({ listingId }) => this.#context.feeds.handlers['feed.pause']({ name: listingId }, caller)),
    'supply.resume': (request, caller) =>
      this.#steer(request, caller, ({ listingId }) =>
        this.#context.feeds.handlers['feed.resume']({ name: listingId, skipsPaused: !request.withPaused }, caller),
      ),
    'supply.end': (request, caller) => this.#steer(request, caller, (machine, supply) => supply.end(machine, caller)),
  };

  begin(): void {
    this.#hasBegun = true;
    for (const supply of this.#all) taskOf(supply).start();
    this.#context.selling.afterRound(() => this.#recheckStatus());
    this.#recheckStatus();
  }

  async machineState(listingId: Hex, shareId?: Hex): Promise<MachineStateView | null> {
    for (const supply of this.#all) {
      const machine = supply.record.machines.find((each) => each.listingId === listingId && each.shareId === (shareId ?? each.shareId));
      if (machine !== undefined) return readMachineState(this.#context, supply, machine);
    }
    return null;
  }

  async sendsStatus(shareId: Hex): Promise<boolean> {
    const supply = this.#all.find(({ record }) => record.machines.some((machine) => machine.shareId === shareId));
    return supply !== undefined && (await sendsStatus(this.#context.member.openHome, supply)) === true;
  }

  #recheckStatus(): void {
    if (this.#hasBegun) for (const reporter of this.#reporters) reporter.recheck();
  }

  #keep(supply: Supply): void {
    const { scheduler, openHome } = this.#context.member;
    supply.task = scheduler.add({
      name: `supply ${supply.supplyId}`,
      run: (signal) => supply.round({ signal, onProgress: () => undefined }, lettersMarker(openHome)),
      topics: ['shares'],
    });
    wakeOnLetters(openHome, supply.task);
    this.#all.unshift(supply);
    this.#reporters.push(new StatusReporter(this.#context, supply));
    if (this.#hasBegun) supply.task.resume();
  }

  /** Calls `read` with the chosen machines. It works offline, and its lookups share one reading of the chain. */
  #readSent<Result>(request: RequestOf<'supply.sent'>, read: (machines: SuppliedMachine[]) => Promise<Result>): Promise<Result> {
    const machines = chooseMachines(this.#all, this.#require(request.supply), request);
    return this.#context.member.openHome.index.reading(() => read(machines), { orOld: true });
  }

  #earlier(supply: Supply): EarlierMachine[] {
    return earlierMachines(this.#context, this.#all, supply);
  }

  #stored({ supplyId }: Supply): Supply | undefined {
    return this.#all.find((each) => each.supplyId === supplyId);
  }

  /**
   * Finds a supply by its fleet's name or the start of its id.
   * Usable invitations take precedence over those that were withdrawn, or taken by someone else.
   */
  #require(nameOrId: string): Supply {
    // A whole id comes first, because a maker could name a fleet after the id of another invitation.
    const identified = this.#all.find(({ supplyId }) => supplyId === nameOrId.toLowerCase());
    if (identified !== undefined) return identified;
    const matching = this.#all.filter(
      ({ supplyId, template }) =>
        nameKey(template.name) === nameKey(nameOrId) || (nameOrId.length > 2 && supplyId.startsWith(nameOrId.toLowerCase())),
    );
    const live = matching.filter(({ record, customer }) => !record.letter.isWithdrawn && !isShutOut(record.letter, customer));
    const [found, other] = live.length > 0 ? live : matching.slice(0, 1);
    if (found !== undefined && other === undefined) return found;
    const what =
      found === undefined
        ? say`You supply no such fleet.`
        : say`More than one fleet has this name, or an id that begins with these characters.`;
    throw shareError('SUPPLY_UNKNOWN', what, say`Look up the id in the list, and try again.`);
  }

  async #named({ supply, invitation }: { readonly supply: string; readonly invitation?: string | undefined }): Promise<Supply> {
    if (invitation === undefined) return this.#require(supply);
    const read = (await this.#read(invitation)).supply;
    return this.#stored(read) ?? read;
  }

  /** Parses an invitation, and checks that it fits this home. If `isTrusted` is true, the user need not enter the maker's code. */
  async #read(text: string): Promise<{ readonly supply: Supply; readonly isTrusted: boolean }> {
    const { openHome } = this.#context.member;
    const file = readFleetInvitation(text);
    const { maker } = file.fleet;
    requireSameNetwork(openHome, file.network);
    if (openHome.pseudonyms.some(({ address }) => address === maker))
      throw shareError('INVITATION_OWN', say`This is your own invitation.`, say`Send the file to your customer.`);
    const supply = new Supply(this.#context, newSupplyRecord(text, openHome.clock.nowMs()));
    if (file.mandate !== undefined) await this.#requireOwnMandate(supply, file.mandate.delegate);
    // A known maker is trusted only under the name that it used before. Otherwise that maker could swap another maker's invitation for its
    // own, under the other's name, and nobody would be asked for the code.
    const shownName = (each: Supply) => each.file.from ?? each.template.name;
    const isKnown = this.#all.some((known) => known.file.fleet.maker === maker && shownName(known) === shownName(supply));
    return { supply, isTrusted: file.mandate !== undefined || isKnown };
  }

  /**
   * Checks that an invitation's mandate is for this delegate. The mandate replaces the maker's code, so it must be signed by the member's
   * pseudonym (its account on the chain) that funds the delegate.
   */
  async #requireOwnMandate({ customer }: Supply, delegate: Hex): Promise<void> {
    const { openHome } = this.#context.member;
    if (openHome.delegate === undefined || delegate !== openHome.keysOf(FLEET_PSEUDONYM).account.address)
      throw shareError(
        'INVITATION_OF_DELEGATE',
        say`This invitation is signed for the delegate ${delegate}.`,
        say`Accept it in the home of that delegate.`,
      );
    const [funder = openHome.delegate.payout] = await predecessorsIn(openHome.documents);
    if (customer !== funder)
      throw shareError(
        'INVITATION_FALSE',
        say`The member who created this delegate has not signed this invitation.`,
        say`Sign it for this delegate again.`,
      );
  }

  async #store({ invitation, code, viaDelegate = false }: RequestOf<'supply.accept'>): Promise<Supply> {
    const { openHome, changed } = this.#context.member;
    const { supply, isTrusted } = await this.#read(invitation);
    if (!isTrusted || code !== undefined) requireMakerCode(supply.file.fleet.maker, code);
    const known = this.#stored(supply);
    if (known !== undefined) {
      await taskOf(known).mutex(async () => {
        if (!viaDelegate) await known.save({ viaDelegate });
        // A delegate that accepted the file without a mandate is refused as a second user of the invitation.
        // Storing the file with the mandate corrects that.
        if (supply.file.mandate !== undefined && isShutOut(known.record.letter, known.customer))
          await known.save({ invitation: supply.record.invitation });
      });
      return known;
    }
    supply.record = { ...supply.record, viaDelegate };
    await openHome.documents.save(supplyDocument(supply.supplyId), supply.record);
    this.#keep(supply);
    changed('shares');
    return supply;
  }

  /**
   * Returns the invitation with a mandate for one of the member's delegates.
   * The pseudonym that funds the delegate signs it, because the delegate knows no other pseudonym of its member.
   */
  async #handOver(supply: Supply, delegate: Hex) {
    const { openHome } = this.#context.member;
    const record = (await delegatesIn(openHome.documents)).find(({ address, state }) => address === delegate && state === 'working');
    if (record === undefined) throw shareError('SHARE_INVALID', say`You have no working delegate with the address ${delegate}.`);
    const { pseudonymIndex } = record;
    await taskOf(supply).mutex(async () => {
      const { signerIndex, viaDelegate } = supply.record;
      const requiredIndex = signerIndex ?? (viaDelegate ? pseudonymIndex : FLEET_PSEUDONYM);
      // One pseudonym must sign all mandates. Otherwise the maker would see the customer's own delegates as a second use of the invitation.
      if (pseudonymIndex !== requiredIndex)
        throw shareError(
          'SUPPLY_INVALID',
          say`You accepted this invitation with your account (pseudonym) ${requiredIndex}, but this delegate gets its coins from a different account.`,
          say`Create a delegate that gets its coins from the account (pseudonym) with which you accepted.`,
        );
      await supply.save({ signerIndex: pseudonymIndex });
    });
    const { file } = supply;
    const signature = signFleetMandate(openHome.keysOf(pseudonymIndex).account, file.fleet, delegate);
    return { invitation: fleetInvitationText({ ...file, mandate: { delegate, signature } }) };
  }

  /**
   * Runs the supply's background task now, and returns its view.
   * An error appears in the view instead of being thrown, because the change is stored and will be retried.
   */
  async #advance(supply: Supply, caller: CallContext) {
    await taskOf(supply)
      .runNow(() => supply.round(caller))
      .catch(fallBackTo(undefined, (error) => isAppError(error) && !caller.signal.aborted));
    return describeSupply(this.#context, supply);
  }

  /**
   * Runs a step that causes more data to be sent.
   * It first reads the maker's latest message, so nothing starts after the maker has withdrawn the invitation.
   */
  async #extend(request: RequestOf<'supply.confirm'>, caller: CallContext, work: (supply: Supply) => Promise<void>) {
    const supply = this.#require(request.supply);
    await taskOf(supply).runNow(() => supply.round(caller));
    await taskOf(supply).mutex(async () => {
      const problem = supplyProblems[await supply.state()];
      if (problem !== undefined) throw shareError('SUPPLY_NOT_READY', problem.what, problem.remedy);
      await work(supply);
    });
    return this.#advance(supply, caller);
  }

  async #steer(request: RequestOf<'supply.end'>, caller: CallContext, work: (machine: SuppliedMachine, supply: Supply) => unknown) {
    const supply = this.#require(request.supply);
    await taskOf(supply).mutex(async () => {
      const chosen = request.machines?.map((name) => requireMachine(supply, name)) ?? supply.record.machines;
      for (const machine of chosen) if ((await supply.stateOfMachine(machine)) !== 'ended') await work(machine, supply);
    });
    return this.#advance(supply, caller);
  }

  async #confirmAgain({ shareId }: SuppliedMachine, sinceBackup: boolean | undefined, caller: CallContext): Promise<void> {
    try {
      await this.#context.shares.handlers['share.confirm']({ shareId, again: true, sinceBackup }, caller);
    } catch (error) {
      // `SHARE_ENDED` is expected here. It means that the machine was ended after the restored backup was made.
      if (!isAppError(error, 'SHARE_ENDED')) throw error;
    }
  }
}

function taskOf({ task }: Supply): Task {
  assert(task !== null, 'a stored invitation has a task');
  return task;
}
