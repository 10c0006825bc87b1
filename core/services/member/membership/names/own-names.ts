/**
 * Handles the operations with which a member requests a confirmed name, a company name that a majority of the network's authorities signs
 * (docs/spec/names.md). A name belongs to a pseudonym, or to a delegate that trades for the member on an unattended computer.
 * A background task polls for the authorities' decisions, and collects new signatures when the authorities change.
 */
import { isDeepStrictEqual } from 'node:util';
import { AppError } from '../../../../base/app-error.ts';
import { companyName } from '../../../../base/company-name.ts';
import { say } from '../../../../base/sentence.ts';
import type { RequestOf } from '../../../../operations/table.ts';
import { namesUnsupported } from '../../../../sharing/confirmed-name.ts';
import { nameFixed } from '../../../../sharing/name-messages.ts';
import { SLOW_RETRY_MS } from '../../../scheduler/retry-policy.ts';
import type { NextRun } from '../../../scheduler/task.ts';
import { delegateCannot } from '../../home/delegation.ts';
import type { Participant } from '../../home/participant.ts';
import type { Feature } from '../../work/feature.ts';
import { aboutMembership, type Member, whileOnline } from '../../work/member.ts';
import { advanceName } from './confirm-name.ts';
import {
  type Holder,
  hasMajority,
  holdersIn,
  isFixed,
  type NameRecord,
  nameRecords,
  newRecord,
  recordOf,
  restoreNames,
  saveRecord,
  signersOf,
} from './own-name-records.ts';
import { namingView } from './own-name-views.ts';
import { requireNameNodes } from './read-names.ts';

const POLL_MS = 15_000;
/**
 * The notification for each new state of a name.
 * `vouchsafe run` writes notifications to its log, so they must not contain the name (rule N9).
 */
const notices = {
  confirmed: { title: say`Your name is confirmed`, body: say`Other members see it from now on.` },
  refused: { title: say`Your name was refused`, body: say`The settings and the command "identity show" give the reason.` },
  pending: {
    title: say`Your name needs new confirmations`,
    body: say`The authorities have changed, so others see you as unnamed. Ask the new operators to confirm the name. Your own program must then run once; a delegate cannot renew a name.`,
  },
};

export function openNaming(member: Member): Feature<'naming.'> {
  const { participant, scheduler, changed } = member;
  const notice = { about: aboutMembership, title: say`Your name could not be published` };
  const task = scheduler.add({ name: 'own names', run: () => reconcile(member), notice, topics: ['identity'], isInterruptible: true });
  const restore = async () => {
    await task.mutex(() => restoreNames(participant));
    task.wake();
    // A delegate learns of new signatures only from the storage nodes.
    const isWaiting =
      participant.delegate !== undefined && (await nameRecords(participant)).some((record) => !hasMajority(participant, record));
    return isWaiting ? SLOW_RETRY_MS : null;
  };

  const views = (records: readonly NameRecord[]) =>
    Promise.all(records.map((record) => namingView(participant, record, task.blockingError)));
  return {
    handlers: {
      'naming.list': async () => views(await activeRecords(participant)),
      'naming.plan': async (request) => views(await planNames(participant, request)),
      'naming.request': async (request) => {
        const records = await task
          .mutex(() => requestNames(participant, request))
          .finally(() => {
            task.reset();
            task.wake(POLL_MS);
            changed('identity', 'people');
          });
        return views(records);
      },
    },
    begin() {
      // Most homes have no name, so a failure of this search causes no notice.
      scheduler.add({ name: 'published names', run: restore, topics: ['identity'], isInterruptible: true }).start();
      task.start(POLL_MS);
    },
  };
}

/** Validates a request, and returns the existing or new record for each chosen pseudonym and delegate. Stores nothing. */
async function planNames(participant: Participant, request: RequestOf<'naming.plan'>): Promise<NameRecord[]> {
  const name = companyName(request.name);
  if (participant.delegate !== undefined) throw delegateCannot();
  if (participant.network.authorities === undefined) throw namesUnsupported();
  const holders = await holdersIn(participant);
  const plan = async (kind: Holder['kind'], number: number) => {
    const holder = holders.find((own) => own.kind === kind && own.number === number);
    if (holder === undefined || (await isRevoked(participant, holder))) throw holderUnusable();
    const known = await recordOf(participant, holder);
    if (known?.name === name) return known;
    if (known !== undefined && isFixed(known)) throw nameFixed(holder.address);
    return newRecord(holder, name);
  };
  return Promise.all([
    ...request.pseudonyms.map((index) => plan('pseudonym', index)),
    ...request.delegates.map((number) => plan('delegate', number)),
  ]);
}

async function requestNames(participant: Participant, request: RequestOf<'naming.request'>): Promise<NameRecord[]> {
  // `planNames` runs twice. The first call rejects wrong input before any service is asked.
  // The second also sees the names that another computer has published.
  await planNames(participant, request);
  await requireNameNodes(participant);
  await restoreNames(participant);
  const records = [];
  for (const record of await planNames(participant, request)) records.push(await advanceName(participant, record, 'request'));
  return records;
}

/**
 * Advances the confirmation of every name, even if one fails, and returns when to run again. A name that all authorities have signed needs
 * no polling, because a change of authorities comes with a new network file, which restarts the program.
 */
async function reconcile({ participant, host, changed }: Member): Promise<NextRun> {
  const before = await activeRecords(participant);
  const failures: unknown[] = [];
  for (const record of before.filter(isWanted)) await reconcileName(participant, record).catch((error: unknown) => failures.push(error));

  const after = await activeRecords(participant);
  if (!isDeepStrictEqual(before, after)) changed('identity', 'people');
  const moved = after.filter(({ holder, state }) => before.some((old) => old.holder.address === holder.address && old.state !== state));
  for (const state of new Set(moved.map((record) => record.state))) host.notify('notice', { about: aboutMembership, ...notices[state] });
  if (failures.length > 0) throw failures[0];

  if (after.some(({ state }) => state === 'pending')) return POLL_MS;
  const isComplete = (record: NameRecord) => signersOf(participant, record).length === participant.network.authorities?.members.length;
  return after.filter(isWanted).every(isComplete) ? null : SLOW_RETRY_MS;
}

async function reconcileName(participant: Participant, record: NameRecord): Promise<NameRecord> {
  const isValid = hasMajority(participant, record);
  if (participant.delegate !== undefined) return saveRecord(participant, { ...record, state: isValid ? 'confirmed' : 'pending' });
  // If the name has lost its majority, store that first, so the user is notified even if no authority answers.
  const current = record.state === 'confirmed' && !isValid ? await saveRecord(participant, { ...record, state: 'pending' }) : record;
  return advanceName(participant, current, 'poll');
}

/**
 * Whether the background task should keep working on a name.
 * After a refusal, the user may rely on staying unnamed, so only a new request resumes a refused name that nobody has signed.
 */
const isWanted = (record: NameRecord) => record.state !== 'refused' || isFixed(record);

async function activeRecords(participant: Participant): Promise<NameRecord[]> {
  const live = [];
  for (const record of await nameRecords(participant)) if (!(await isRevoked(participant, record.holder))) live.push(record);
  return live;
}

async function isRevoked({ chain }: Participant, { address }: Holder): Promise<boolean> {
  return (await whileOnline(() => chain.entity(address), null))?.revoked === true;
}

function holderUnusable(): AppError {
  return new AppError('IDENTITY_NOT_LIVE', {
    what: 'This pseudonym or delegate is not enrolled, or has been revoked.',
    consequence: 'Nothing was changed.',
    remedy: 'Choose an enrolled pseudonym or a working delegate of this home.',
  });
}
