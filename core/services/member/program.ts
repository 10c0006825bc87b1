/**
 * A member's program: it opens a home, answers the table of operations (core/operations), and keeps the agenda going.
 * The app, the command line and the tests all use this program.
 */
import { isAppError } from '../../base/app-error.ts';
import type { Topic } from '../../operations/shapes.ts';
import { type OperationName, operations, type RequestOf, type ResponseOf } from '../../operations/table.ts';
import type { DatasetDocument } from '../../version-1/dataset-folder.ts';
import type { DatasetPlace } from '../../version-1/dataset-work.ts';
import { scheduleNewProofs } from '../ceremony/new-keys.ts';
import type { CallContext } from '../hosting/link.ts';
import { Agenda } from './agenda/agenda.ts';
import { goOn, type Shown, topicsOf, workId, workOf } from './agenda/jobs.ts';
import { catalogueAnswers } from './answers/catalogue.ts';
import { datasetAnswers } from './answers/datasets.ts';
import { historyAnswers } from './answers/history.ts';
import { identityAnswers } from './answers/identity.ts';
import { networkAnswers } from './answers/network.ts';
import { tradeAnswers } from './answers/trades.ts';
import { openWatched, type WatchedFiles } from './answers/watched-folder.ts';
import { ChainMemory } from './chain-memory.ts';
import type { Participant } from './home/participant.ts';
import type { Answers, Member, MemberHost } from './member.ts';
import { awaitAdmission } from './membership/admission.ts';
import { Notices } from './notices.ts';
import { withRepeats } from './repeats.ts';
import { Matcher } from './trade/matcher.ts';

/** Calls one operation of a member's program. */
export type Call = <Name extends OperationName>(
  name: Name,
  request: RequestOf<Name>,
  context?: Partial<CallContext>,
) => Promise<ResponseOf<Name>>;

export interface MemberProgram {
  readonly member: Member;
  readonly call: Call;
  /** Starts the background work. Without it, the program does only what its calls ask for. */
  begin(): Promise<void>;
  /** Pauses the background work that has this task id. */
  cancelTask(id: string): Promise<void>;
  /** Stops all work and closes the home. */
  close(): Promise<void>;
}

/** Looks for a newer network file. Returns true if there is one. The caller must then reopen the home. */
export async function renewed(participant: Participant, log: (line: string) => void): Promise<boolean> {
  try {
    return await participant.renewNetwork();
  } catch (error) {
    if (!isAppError(error)) throw error;
    log(`the new file of the network is not used: ${error.code} ${error.text.what}`);
    return false;
  }
}

/**
 * Looks for a newer network file. After a new block, call this function repeatedly.
 * One call is not enough, because the authorities may need some seconds before they serve a newly approved file.
 */
async function followNetwork(participant: Participant, host: MemberHost): Promise<void> {
  if (await renewed(participant, host.log)) host.tell('renewed', {});
  else await participant.membership.reportPseudonyms();
}

/** Builds the program on an open home. Closing the program closes the home. */
export async function openProgram(
  participant: Participant,
  host: MemberHost,
  warnings: Member['warnings'] = new Map(),
): Promise<MemberProgram> {
  const { log } = host;
  const chain = new ChainMemory(participant);
  const descriptions = new Map<string, DatasetDocument>();
  const changed = (...topics: Topic[]) => {
    chain.forget();
    host.tell('changed', { topics });
  };
  const shown = new Map<string, Shown>();
  const notices = new Notices((notice) => host.tell('notice', notice));
  const fault = (error: unknown) => log(`fault: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
  const closing = new AbortController();
  let [wasOnline, finishing] = [false, Promise.resolve()];
  // The agenda is the list of background work, and resumes the interrupted transactions of that work.
  // Payments are not on the agenda, so this function resumes their transactions.
  const finishOutbox = async (): Promise<void> => {
    try {
      await participant.outbox.finish(closing.signal);
    } catch (error) {
      // The pending transactions are retried when the chain is reachable again, or at the next start.
      if (!closing.signal.aborted && !isAppError(error, 'CHAIN_UNREACHABLE')) fault(error);
    }
    changed('offers', 'requirements', 'identity', 'activity', 'outbox');
  };
  const follow = withRepeats(() => void followNetwork(participant, host).catch(fault), closing.signal);
  const agenda = await Agenda.open({
    documents: participant.documents,
    clock: participant.clock,
    newestBlock: async () => (await participant.blockClock.newest()).number,
    run: (entry, watch) => goOn(participant, entry, watch, () => changed(...topicsOf(entry.kind))),
    onChange: (name, view) => {
      const told = workOf(participant, name, view, shown);
      if (told !== undefined) host.tell('work', told);
      if (view === null || view.state !== 'running') changed(...topicsOf(name.kind));
    },
    onChain: ({ online, newBlock }) => {
      if (online && !wasOnline) finishing = finishing.then(finishOutbox);
      wasOnline = online;
      changed('network', 'outbox', ...(newBlock ? (['offers', 'requirements', 'activity', 'identity'] as const) : []));
      if (newBlock) void notices.look(member).catch(fault);
      follow();
    },
    onFault: fault,
  });
  const member: Member = {
    participant,
    agenda,
    matcher: new Matcher(participant),
    ...{ host, chain, changed, warnings, closing: closing.signal },
    description: async (which: DatasetPlace) => {
      const known = descriptions.get(JSON.stringify(which)) ?? (await (await participant.firstFiles).description(which));
      if (known !== undefined) descriptions.set(JSON.stringify(which), known);
      return known;
    },
  };
  const watched = await openWatched(member, fault);
  return {
    member,
    call: callOf(member, watched),
    async begin() {
      // Opening the tables cleans up the dataset folders after a crash. That must finish before any job uses those folders.
      await participant.tables;
      agenda.begin();
      await scheduleNewProofs(participant, (id) => agenda.add({ kind: 'dataset', id })).catch(fault);
      awaitAdmission(member).catch(fault);
      watched.begin();
    },
    async cancelTask(id) {
      const entry = agenda.views().find((view) => workId(participant, view.entry) === id)?.entry;
      if (entry !== undefined) await agenda.pause(entry);
      else watched.cancelTask(id);
    },
    async close() {
      closing.abort();
      await watched.close();
      await agenda.close();
      await finishing;
      await participant.close();
    },
  };
}

/** After one of these operations, the windows reload their data, even if the operation failed. */
const sending: readonly OperationName[] = ['requirement.close', 'requirement.reclaim', 'offer.step', 'identity.withdraw', 'identity.enrol'];

function callOf(member: Member, watched: WatchedFiles): Call {
  const answers: Answers = {
    ...datasetAnswers(member, watched),
    ...watched.answers,
    ...tradeAnswers(member),
    ...catalogueAnswers(member),
    ...historyAnswers(member),
    ...identityAnswers(member),
    ...networkAnswers(member),
  };
  return async (name, value, { signal = new AbortController().signal, onProgress = () => undefined } = {}) => {
    const request = operations[name].request.parse(value);
    try {
      return await (answers[name] as (request: unknown, context: CallContext) => never)(request, { signal, onProgress });
    } finally {
      if (sending.includes(name)) {
        member.changed('offers', 'requirements', 'identity', 'activity', 'outbox');
        member.agenda.wake();
      }
    }
  };
}
