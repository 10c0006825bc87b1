/**
 * Brings a member's home, the folder with its keys and data, back in line with the chain (docs/spec/recovery.md).
 * This reconciliation is needed after the network was restored from a backup, because the chain has then lost its newest blocks.
 * First the home makes sure that nobody can replay its lost transactions, and fetches the network file, the signed list of services and
 * contracts. The program is then reopened, which resets the home's documents to the restored chain. Finally, the lost actions are repeated.
 */

import { isAppError } from '../../../base/app-error.ts';
import { english, type Sentence, say } from '../../../base/sentence.ts';
import { createQueue } from '../../../base/task-queue.ts';
import { requireValidators } from '../../../platform/chain/validators/epoch-reader.ts';
import type { Feature } from '../../../platform/member/work/feature.ts';
import { aboutMembership, type Handlers, type MemberContext, ownTopics } from '../../../platform/member/work/member-context.ts';
import type { Caller } from '../../../platform/member/work/progress.ts';
import { type HeldNetwork, networkIn } from '../../../platform/network-file/renewal.ts';
import { trustOf } from '../../../platform/network-file/trust-view.ts';
import { hasDevelopmentKeys } from '../../../platform/operations/network.ts';
import { type Network, networkFileHash, readNetworkFile } from '../../../platform/rules/network/network-file.ts';
import { isSameCode, signerCode } from '../../../platform/rules/network/signer-code.ts';
import type { NextRun, Task } from '../../../platform/scheduler/task.ts';
import { textFile } from '../../../platform/system/text-file.ts';
import type { ReconciliationView } from '../../operations/reconciliation.ts';
import { lostMarkets, olderFileRefused, prepare, revertToFile } from './preparation.ts';
import { repeaters } from './repeating.ts';
import { type Report, saveReport, storedReport } from './report.ts';
import { clearRepaid, unpaidViews } from './unpaid.ts';

const POLL_MS = 60_000;

export class Reconciliation implements Feature<'reconciliation.'> {
  readonly #member: MemberContext;
  readonly #task: Task;
  readonly #saving = createQueue();
  #olderFile: HeldNetwork | undefined;
  /** True once the app or command has been asked to reopen the program. From then on, this program's network file may be outdated. */
  #isReplaced = false;

  constructor(member: MemberContext) {
    this.#member = member;
    this.#task = member.scheduler.add({
      name: 'reconciliation',
      run: (signal) => this.#advance({ signal, onProgress: () => undefined }),
      topics: ['network'],
      notice: { about: aboutMembership, title: say`The restored network needs you` },
    });
  }

  readonly handlers: Handlers<'reconciliation.'> = {
    'reconciliation.get': () => this.#view(),
    'reconciliation.run': async (_, caller) => {
      await this.#task.runNow(() => this.#advance(caller));
      return {};
    },
    'reconciliation.accept': async ({ code }, { signal }) => {
      await this.#task.mutex(() => this.#accept(code, signal));
      return {};
    },
    'reconciliation.useFile': async ({ path }, { signal }) => {
      const { openHome } = this.#member;
      requireValidators(openHome.network);
      const text = await textFile(path, say`the file of the restored network`);
      await this.#task.mutex(async () => {
        await revertToFile(openHome, { ...readNetworkFile(text), text }, signal);
        this.#reopen();
      });
      return {};
    },
    'reconciliation.dismiss': async () => {
      await this.#change((report) => ({ ...report, notice: 'dismissed' }));
      return {};
    },
  };

  begin(): void {
    const { openHome, changed } = this.#member;
    openHome.memory.onLoss(() => {
      changed('network');
      this.#task.wake();
    });
    // Opening the program resets the documents and clears a loss that is marked as prepared. If the mark is still there, that reset has
    // failed. We pause before the next attempt, because the program would otherwise reopen in a tight loop.
    this.#task.start(openHome.memory.loss?.isPrepared ? POLL_MS : 0);
  }

  async #advance(caller: Caller): Promise<NextRun> {
    const { openHome } = this.#member;
    if (this.#isReplaced) return null;
    if (openHome.memory.loss !== null) {
      await this.#prepare(caller.signal);
      return POLL_MS;
    }

    const report = await storedReport(openHome);
    if (report === undefined) return null;
    if (report.notice === 'due') {
      this.#notify(
        say`Vouchsafe resends the records that the network has lost. The app and "vouchsafe network reconcile" show what you still need to do yourself.`,
      );
      await this.#change((stored) => ({ ...stored, notice: 'sent' }));
    }
    await this.#repeat(report, caller);
    return (await clearRepaid(openHome)) > 0 ? POLL_MS : null;
  }

  async #prepare(signal: AbortSignal): Promise<void> {
    const before = this.#olderFile;
    this.#olderFile = await prepare(this.#member.openHome, signal);
    if (this.#olderFile === undefined) this.#reopen();
    else if (before?.text !== this.#olderFile.text)
      this.#notify(
        say`You cannot trade until you accept the older network file that the restored network uses. Accept it in the app or with "vouchsafe network reconcile".`,
      );
  }

  /** Accepts the older network file if `code`, which the user has entered, matches the file's short fingerprint. Safe to repeat. */
  async #accept(code: string, signal: AbortSignal): Promise<void> {
    const { openHome } = this.#member;
    if (openHome.memory.loss !== null && !this.#isReplaced) await this.#prepare(signal);
    const { text } = this.#olderFile ?? (await networkIn(openHome.home));
    if (!isSameCode(code, networkFileCode(text))) throw olderFileRefused(say`The code that you entered does not match the network's file.`);
    if (this.#olderFile === undefined) return;
    await openHome.replaceNetworkFile(text);
    this.#reopen();
  }

  /**
   * Runs the remaining steps that repeat lost actions.
   * A failed step does not block the others, except for the enrolments, which all later steps need.
   */
  async #repeat(report: Report, caller: Caller): Promise<void> {
    const failures: unknown[] = [];
    for (const step of report.stepsLeft) {
      try {
        await repeaters[step](this.#member, report, caller);
        await this.#change((stored) => ({ ...stored, stepsLeft: stored.stepsLeft.filter((left) => left !== step) }));
      } catch (error) {
        if (!isAppError(error) || error.code === 'CHAIN_UNREACHABLE' || step === 'enrolments') throw error;
        failures.push(error);
      }
    }
    if (failures.length > 0) throw failures[0];
  }

  #reopen(): void {
    this.#olderFile = undefined;
    this.#isReplaced = true;
    this.#member.host.notify('renewed', {});
  }

  #change(next: (report: Report) => Report): Promise<void> {
    const { openHome, changed } = this.#member;
    return this.#saving(async () => {
      const report = await storedReport(openHome);
      if (report !== undefined) await saveReport(openHome, next(report));
      changed('network', ...ownTopics);
    });
  }

  #notify(body: Sentence): void {
    const { host, changed } = this.#member;
    const title = say`The network was restored from a backup`;
    host.log(`${english(title)}. ${english(body)}`);
    host.notify('notice', { about: aboutMembership, title, body });
    changed('network');
  }

  async #view(): Promise<ReconciliationView> {
    const { openHome } = this.#member;
    const { loss } = openHome.memory;
    const report = loss === null ? await storedReport(openHome) : undefined;
    const { datasets = [], requests = [], offers = [], purchases = [] } = report ?? {};
    return {
      state: loss === null ? stateOf(report) : this.#olderFile === undefined ? 'checking' : 'needs-consent',
      foundAtMs: (loss ?? report)?.foundAtMs ?? null,
      isDismissed: report?.notice === 'dismissed',
      olderFile: this.#olderFile === undefined ? null : olderFileView(openHome.network, this.#olderFile),
      lost: { dataset: datasets.length, request: requests.length, offer: offers.length, purchase: purchases.length },
      lostOffers: offers,
      unpaid: loss === null ? await unpaidViews(openHome) : [],
      obstacle: this.#task.blockingError,
    };
  }
}

const networkFileCode = (text: string) => signerCode(networkFileHash(text));

function stateOf(report: Report | undefined): ReconciliationView['state'] {
  if (report === undefined) return 'none';
  return report.stepsLeft.length > 0 ? 'repeating' : 'done';
}

function olderFileView(own: Network, { network, text }: HeldNetwork): ReconciliationView['olderFile'] {
  const trust = trustOf(network);
  return {
    code: networkFileCode(text),
    serial: network.serial,
    ownSerial: own.serial,
    lostMarkets: lostMarkets(own, network).length,
    authorities: trust.authorities,
    hasDevelopmentKeys: hasDevelopmentKeys(trust),
  };
}
