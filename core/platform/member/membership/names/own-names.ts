/**
 * Handles the operations with which a member requests a confirmed name, a company name that a majority of the network's authorities signs
 * (docs/spec/membership.md#confirmed-names).
 * A name belongs to a pseudonym (one of the member's blockchain accounts), or to a delegate that trades for the member on an unattended
 * computer. A background task polls for the authorities' decisions, and collects new signatures when the authorities change.
 */
import { isDeepStrictEqual } from 'node:util';
import { AppError } from '../../../../base/app-error.ts';
import { companyName } from '../../../../base/company-name.ts';
import { say } from '../../../../base/sentence.ts';
import type { RequestOf } from '../../../operations/table.ts';
import { namesUnsupported } from '../../../rules/membership/confirmed-name.ts';
import { nameFixed } from '../../../rules/membership/name-messages.ts';
import { SLOW_RETRY_MS } from '../../../scheduler/retry-policy.ts';
import type { NextRun } from '../../../scheduler/task.ts';
import { delegateCannot } from '../../home/delegation.ts';
import type { OpenHome } from '../../home/open-home.ts';
import type { Feature } from '../../work/feature.ts';
import { aboutMembership, type MemberContext, whileOnline } from '../../work/member-context.ts';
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
    body: say`Other members cannot see your name, because the companies that run the network have changed. Ask the new operators to confirm the name. Then run Vouchsafe once with your own profile, because a delegate cannot renew a name.`,
  },
};

export function openNaming(member: MemberContext): Feature<'naming.'> {
  const { openHome, scheduler, changed } = member;
  const notice = { about: aboutMembership, title: say`Your name could not be published` };
  const task = scheduler.add({ name: 'own names', run: () => reconcile(member), notice, topics: ['identity'], isInterruptible: true });
  const restore = async () => {
    await task.mutex(() => restoreNames(openHome));
    task.wake();
    // A delegate learns of new signatures only from the storage nodes.
    const isWaiting = openHome.delegate !== undefined && (await nameRecords(openHome)).some((record) => !hasMajority(openHome, record));
    return isWaiting ? SLOW_RETRY_MS : null;
  };

  const views = (records: readonly NameRecord[]) => Promise.all(records.map((record) => namingView(openHome, record, task.blockingError)));
  return {
    handlers: {
      'naming.list': async () => views(await activeRecords(openHome)),
      'naming.plan': async (request) => views(await planNames(openHome, request)),
      'naming.request': async (request) => {
        const records = await task
          .mutex(() => requestNames(openHome, request))
          .finally(() => {
            task.reset();
            task.wake(POLL_MS);
            changed('identity', 'people');
          });
        return views(records);
      },
    },
    begin() {
      // Search the storage nodes for names that the member has already published.
      // Most members have no name, so a failure of this search causes no notice.
      scheduler.add({ name: 'published names', run: restore, topics: ['identity'], isInterruptible: true }).start();
      task.start(POLL_MS);
    },
  };
}

/** Validates a request, and returns the existing or new record for each chosen pseudonym and delegate. Stores nothing. */
async function planNames(openHome: OpenHome, request: RequestOf<'naming.plan'>): Promise<NameRecord[]> {
  const name = companyName(request.name);
  if (openHome.delegate !== undefined) throw delegateCannot();
  if (openHome.network.authorities === undefined) throw namesUnsupported();
  const holders = await holdersIn(openHome);
  const plan = async (kind: Holder['kind'], number: number) => {
    const holder = holders.find((own) => own.kind === kind && own.number === number);
    if (holder === undefined || (await isRevoked(openHome, holder))) throw holderUnusable();
    const known = await recordOf(openHome, holder);
    if (known?.name === name) return known;
    if (known !== undefined && isFixed(known)) throw nameFixed(holder.address);
    return newRecord(holder, name);
  };
  return Promise.all([
    ...request.pseudonyms.map((index) => plan('pseudonym', index)),
    ...request.delegates.map((number) => plan('delegate', number)),
  ]);
}

async function requestNames(openHome: OpenHome, request: RequestOf<'naming.request'>): Promise<NameRecord[]> {
  // `planNames` runs twice. The first call rejects wrong input before any service is asked.
  // The second also sees the names that another computer has published.
  await planNames(openHome, request);
  await restoreNames(openHome);
  return Array.fromAsync(await planNames(openHome, request), (record) => advanceName(openHome, record, 'request'));
}

/**
 * Advances the confirmation of every name, even if one fails, and returns when to run again. A name that all authorities have signed needs
 * no polling, because a change of authorities comes with a new network file, which restarts the program.
 */
async function reconcile({ openHome, host, changed }: MemberContext): Promise<NextRun> {
  const before = await activeRecords(openHome);
  const failures: unknown[] = [];
  for (const record of before.filter(shouldPursue)) await reconcileName(openHome, record).catch((error: unknown) => failures.push(error));

  const after = await activeRecords(openHome);
  if (!isDeepStrictEqual(before, after)) changed('identity', 'people');
  const changedRecords = after.filter(({ holder, state }) =>
    before.some((old) => old.holder.address === holder.address && old.state !== state),
  );
  for (const state of new Set(changedRecords.map((record) => record.state)))
    host.notify('notice', { about: aboutMembership, ...notices[state] });
  if (failures.length > 0) throw failures[0];

  if (after.some(({ state }) => state === 'pending')) return POLL_MS;
  const isComplete = (record: NameRecord) => signersOf(openHome, record).length === openHome.network.authorities?.members.length;
  return after.filter(shouldPursue).every(isComplete) ? null : SLOW_RETRY_MS;
}

async function reconcileName(openHome: OpenHome, record: NameRecord): Promise<NameRecord> {
  const isValid = hasMajority(openHome, record);
  if (openHome.delegate !== undefined) return saveRecord(openHome, { ...record, state: isValid ? 'confirmed' : 'pending' });
  // If the name has lost its majority, store that first, so the user is notified even if no authority answers.
  const current = record.state === 'confirmed' && !isValid ? await saveRecord(openHome, { ...record, state: 'pending' }) : record;
  return advanceName(openHome, current, 'poll');
}

/**
 * Whether the background task should keep working on a name.
 * After a refusal, the user may rely on staying unnamed, so only a new request resumes a refused name that nobody has signed.
 */
const shouldPursue = (record: NameRecord) => record.state !== 'refused' || isFixed(record);

async function activeRecords(openHome: OpenHome): Promise<NameRecord[]> {
  const live = [];
  for (const record of await nameRecords(openHome)) if (!(await isRevoked(openHome, record.holder))) live.push(record);
  return live;
}

async function isRevoked({ chain }: OpenHome, { address }: Holder): Promise<boolean> {
  return (await whileOnline(() => chain.entity(address), null))?.revoked === true;
}

function holderUnusable(): AppError {
  return new AppError('IDENTITY_NOT_LIVE', {
    what: 'This account (pseudonym) or delegate is not registered in the network, or has been revoked.',
    consequence: 'Nothing was changed.',
    remedy: 'Choose a registered account or a working delegate of this home.',
  });
}
