/** Searches all states of the models of the consensus. docs/spec/consensus.md, "The model", gives the abstraction and the bounds. */
import { describe, expect, test } from 'vitest';
import { canaries } from '../simulator/canaries.ts';
import { type Search, searchModel } from './spin.ts';

/** The fault that stands for each of the simulator's planted bugs. The key is the beginning of the bug's name. */
const viewChangeFaults = {
  'rule V1 is missing': ['FAULT_NEW_VIEW_LOCKS_UNCHECKED'],
  'rule V1 is broken: an unproven lock is ignored': ['FAULT_DROPS_UNPROVEN_LOCK'],
  'rule V1 is broken: VIEW-CHANGEs omit the final height': ['FAULT_HIDES_FINAL'],
  'rule V2 is broken': ['FAULT_NEW_VIEW_CLEARS_LOCK'],
  'rule V2 is missing': ['FAULT_VOTES_IN_LOWER_VIEW'],
  'a member that votes COMMIT does not lock': ['FAULT_NO_LOCK'],
  'the lock is forgotten in a restart': ['FAULT_RESTART_FORGETS_LOCK', 'RESTARTS=1'],
  'a vote is sent before it is durable': ['FAULT_SENDS_BEFORE_SAVING', 'RESTARTS=1'],
  'votes are forgotten in a restart': ['FAULT_RESTART_FORGETS_VOTES', 'RESTARTS=1'],
  'the quorum is 2F + 1 groups': ['FAULT_PAPER_QUORUM', 'GROUPS=5'],
  'a member remembers its votes per Raft term': ['FAULT_VOTES_TWICE'],
  'members accept a NEW-VIEW without verifying it': ['FAULT_NEW_VIEW_UNCHECKED'],
  'one group counts twice': ['FAULT_GROUP_COUNTS_TWICE'],
};

const recoveryFaults = {
  'a member whose log was truncated votes without recovering': 'FAULT_SKIPS_RECOVERY',
  'a member whose log was truncated rejoins in a view': 'FAULT_REJOINS_IN_OLD_VIEW',
};

const forkFaults = {
  'a recovering member signs VIEW-CHANGEs without a second round': 'FAULT_ONE_ROUND',
  'the members of a group that has lost its logs vouch for each other': 'FAULT_OWN_GROUP_COUNTS',
};

const stallFaults = {
  'a recovering member believes any view': ['LIAR', 'FAULT_TRUSTS_HIGH_VIEW'],
  'a member locks on a block that it does not hold': ['FAULT_LOCKS_WITHOUT_BLOCK'],
};

/** The model has no single members, no Raft and no epochs, and a restart always keeps the view of the last signature. */
const notExpressed = [
  'a restarted member restores its view only',
  'one signature counts as a group vote',
  'one signer counts twice in a group',
  'the old members decide on one more block',
  'Raft: a member votes for two candidates',
];

async function search(...[name, defines]: Parameters<typeof searchModel>): Promise<Search['verdict']> {
  const { verdict, states } = await searchModel(name, defines);
  process.stdout.write(`${name} ${defines.join(' ')}: ${verdict}, ${states} states\n`);
  return verdict;
}

test('accounts for each planted bug that breaks safety', () => {
  const known = [...Object.keys({ ...viewChangeFaults, ...recoveryFaults, ...forkFaults, ...stallFaults }), ...notExpressed];
  const unsafe = canaries.filter(({ caughtAs }) => caughtAs.source.includes('S') && caughtAs.source !== '^S12');
  expect(unsafe.map(({ name }) => known.find((start) => name.startsWith(start))).sort()).toEqual(known.sort());
});

describe('view changes', () => {
  test('no two blocks become final with one unsafe group of four, two view changes and a restart', async () => {
    expect(await search('view-change', ['RESTARTS=1'])).toBe('safe');
  });

  test('two unsafe groups fork the chain', async () => {
    expect(await search('view-change', ['UNSAFE=2'])).toBe('fork');
  });

  test.each(Object.entries(viewChangeFaults))('finds the fork if %s', async (_, defines) => {
    expect(await search('view-change', defines)).toBe('fork');
  });
});

describe('vote recovery', () => {
  test('a group that keeps losing its logs never signs again, never omits a COMMIT vote, and never forks the chain', async () => {
    expect(await search('recovery', [])).toBe('safe');
  });

  test('a group can report a recovered lock, and then help to make a block final', async () => {
    expect(await search('recovery', ['WITNESS'])).toBe('witness');
  });

  test('finds a VIEW-CHANGE that omits a COMMIT vote if the recovery has one round', async () => {
    expect(await search('recovery', ['FAULT_ONE_ROUND'])).toBe('omits a vote');
  });

  test.each([
    ...Object.entries(forkFaults),
    ['the second round counts replies from view W', 'FAULT_SECOND_REPLY_IN_W'],
    ['the group adopts no lock', 'FAULT_RECOVERS_NO_LOCK'],
  ])('finds the fork if %s', async (_, fault) => {
    expect(await search('recovery', ['ONLY_FORKS', fault])).toBe('fork');
  });

  test.each(Object.entries(recoveryFaults))('finds a second signature if %s', async (_, fault) => {
    expect(await search('recovery', [fault])).toBe('signs again');
  });

  test('finds a broken promise if a group times out of the view that it skipped to, and loses its logs again', async () => {
    expect(await search('recovery', ['FAULT_LEAVES_SKIPPED_VIEW'])).toBe('signs again');
  });
});

describe('progress after lost logs', () => {
  test('the chain goes on after any set of groups has lost its logs and blocks', async () => {
    expect(await search('progress', [])).toBe('safe');
  });

  test('the chain goes on although a group claims high views, if the operators stop waiting for it', async () => {
    expect(await search('progress', ['LIAR'])).toBe('safe');
  });

  test.each([...Object.entries(stallFaults), ['the view timer ignores polls', ['FAULT_TIMER_IGNORES_POLLS']]])(
    'finds the stall if %s',
    async (_, defines) => {
      expect(await search('progress', defines)).toBe('stall');
    },
  );
});
