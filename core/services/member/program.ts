/**
 * A member's program: it opens a home, answers the table of operations (core/operations), and keeps the agenda going.
 * The app, the command line and the tests all use this program.
 */

import { isAppError } from '../../base/app-error.ts';
import type { JournalReader } from '../../dataset/readings/readings.ts';
import type { Topic } from '../../operations/shapes.ts';
import { type OperationName, operations } from '../../operations/table.ts';
import { isDroppedFromKeys } from '../ceremony/member.ts';
import { scheduleNewKeys } from '../ceremony/new-keys.ts';
import { faultText } from '../hosting/link.ts';
import { Agenda } from './agenda/agenda.ts';
import { jobReporter, workId } from './agenda/job-tasks.ts';
import { goOn } from './agenda/jobs.ts';
import { underWay } from './agenda/under-way.ts';
import { catalogueAnswers } from './answers/catalogue.ts';
import { datasetAnswers } from './answers/datasets.ts';
import { deletionAnswers } from './answers/deletions.ts';
import { feeAnswers } from './answers/fees.ts';
import { historyAnswers } from './answers/history.ts';
import { identityAnswers } from './answers/identity.ts';
import { networkAnswers } from './answers/network.ts';
import { offerAnswers } from './answers/offers.ts';
import { purchaseAnswers } from './answers/purchases.ts';
import { receivedAnswers } from './answers/received.ts';
import { requestAnswers } from './answers/request-answers.ts';
import { statementAnswers } from './answers/statements.ts';
import { withVersion1 } from './answers/version-1-overlay.ts';
import { openWatched, type WatchedFiles } from './answers/watched-folder.ts';
import { ChainWatch, ownTopics, POLL_MS } from './chain-watch.ts';
import { unfinishedDeletions } from './deletion/records.ts';
import type { Participant } from './home/participant.ts';
import type { Call, Member, MemberHost } from './member.ts';
import { keepMembership, needsLivePseudonym, renewFirst } from './membership/upkeep.ts';
import type { Caller } from './progress.ts';
import { openStanding } from './standing.ts';
import { Matcher } from './trade/matcher.ts';

export interface MemberProgram {
  readonly member: Member;
  readonly call: Call;
  /** Opens the journal of a source for reading. */
  journalOf(source: string): Promise<JournalReader>;
  /** Starts the background work. Without it, the program does only what its calls ask for. */
  begin(): Promise<void>;
  /** Pauses the background work that has this task id. */
  cancelTask(id: string): Promise<void>;
  /** Stops all work and closes the home. */
  close(): Promise<void>;
}

/** Builds the program on an open home. Closing the program closes the home. */
export async function openProgram(
  participant: Participant,
  host: MemberHost,
  warnings: Member['warnings'] = new Map(),
): Promise<MemberProgram> {
  const { log } = host;
  const changed = (...topics: Topic[]) => host.tell('changed', { topics });
  const fault = (error: unknown) => log(isAppError(error) ? `${error.code} ${error.text.what}` : faultText(error));
  const closing = new AbortController();
  const agenda: Agenda = await Agenda.open({
    documents: participant.documents,
    clock: participant.clock,
    run: (job, caller) => goOn(member, job, caller),
    isUnderWay: async (name) => (await underWay(participant, name)).length > 0,
    onChange: jobReporter(participant, host, changed),
    onUnreadable: fault,
    onFault: fault,
  });
  const member: Member = {
    participant,
    agenda,
    matcher: new Matcher(participant),
    ...{ host, changed, warnings, closing: closing.signal },
  };
  const watched = await openWatched(member, fault);
  const chainWatch = new ChainWatch(member, fault);
  const standing = openStanding(member, fault);
  return {
    member,
    call: await callOf(member, { ...watched.answers, ...standing.answers }, watched, chainWatch),
    journalOf: standing.journalOf,
    async begin() {
      // Opening the tables cleans up the dataset folders after a crash. That must finish before any job uses those folders.
      await participant.tables;
      agenda.takeUp((await unfinishedDeletions(participant.documents)).map((id) => ({ kind: 'deletion', id })));
      agenda.begin();
      chainWatch.begin();
      await scheduleNewKeys(participant, (id) => agenda.add({ kind: 'dataset', id })).catch(fault);
      keepMembership(member, fault);
      watched.begin();
      await standing.begin();
    },
    async cancelTask(id) {
      const entry = agenda.views().find((view) => workId(participant, view.entry) === id)?.entry;
      if (entry !== undefined) await agenda.pause(entry);
      else watched.cancelTask(id);
    },
    async close() {
      closing.abort();
      await watched.close();
      await Promise.all([agenda.close(), standing.close()]);
      await chainWatch.ended();
      await participant.close();
    },
  };
}

/** Does what a command does before its first call. The background work does the same for a window. */
export async function prepareForCommand({ participant, host }: Member): Promise<void> {
  if (await isDroppedFromKeys(participant))
    host.log("Your contribution is missing from the network's proving keys. Run `vouchsafe ceremony check` and tell the operators.");
  await participant.membership.reportPseudonyms();
}

/** After one of these operations, the windows reload their data, even if the operation failed. */
const sending: readonly OperationName[] = ['requirement.close', 'requirement.reclaim', 'offer.step', 'identity.withdraw', 'identity.enrol'];

type PartAnswers = WatchedFiles['answers'] & ReturnType<typeof openStanding>['answers'];

async function callOf(member: Member, ofParts: PartAnswers, watched: WatchedFiles, chainWatch: ChainWatch): Promise<Call> {
  const answers = await withVersion1(member, {
    ...datasetAnswers(member, watched),
    ...ofParts,
    ...deletionAnswers(member),
    ...requestAnswers(member),
    ...offerAnswers(member),
    ...purchaseAnswers(member),
    ...receivedAnswers(member),
    ...catalogueAnswers(member),
    ...historyAnswers(member),
    ...identityAnswers(member),
    ...networkAnswers(member),
    ...feeAnswers(member),
    ...statementAnswers(member),
  });
  return async (name, value, { signal = new AbortController().signal, onProgress = () => undefined, isCommand = false } = {}) => {
    const request = operations[name].request.parse(value);
    if (needsLivePseudonym(name)) await renewFirst(member, signal);
    const answer = () => (answers[name] as (request: unknown, caller: Caller) => never)(request, { signal, onProgress, isCommand });
    // A window shows old data if the chain is away, and a command fails.
    if (operations[name].kind === 'query')
      return member.participant.index.reading(answer, isCommand ? {} : { orOld: true, freshMs: POLL_MS.busy });
    try {
      return await answer();
    } finally {
      if (sending.includes(name)) {
        member.changed(...ownTopics);
        chainWatch.lookNow();
      }
    }
  };
}
