/** Event counters. Tests use them to check that every fault and protocol step occurred. */

const names = [
  // Protocol steps.
  'blocks',
  'transactions',
  'viewChanges',
  'newViews',
  'locksCarried',
  'leaderChanges',
  'epochs',
  'catchUps',
  'proofs',
  'refused',
  'leftOut',
  'rejoined',
  'votesLost',
  // Network, disk and clock events.
  'messages',
  'lost',
  'hidden',
  'delayed',
  'duplicated',
  'partitions',
  'oneWayCuts',
  'pauses',
  'clockJumps',
  'crashes',
  'restarts',
  'lostWrites',
  'tornTails',
  'diskErrors',
  'logsCut',
  'groupsLost',
  'resumedByOperator',
  // Byzantine attacks.
  'withheld',
  'sentToSome',
  'heartbeatsOnly',
  'keptFromOthers',
  'idleLeaders',
  'equivocations',
  'doubleProposals',
  'wrongRoots',
  'backdated',
  'hiddenLocks',
  'hiddenHeights',
  'craftedNewViews',
  'replays',
  'foreignEpochs',
  'foreignChains',
  'forgeries',
  'falseBodies',
  'falseReplies',
  'termInflations',
  'farPlaces',
  'falseComplaints',
  'censored',
  'twins',
  // Kinds of runs, such as runs with Byzantine members or with real signatures.
  'byzantineSeeds',
  'wholeGroupsByzantine',
  'manyUnsafeGroups',
  'deadGroups',
  'ed25519Seeds',
  'idleChecks',
] as const;

type CoverageName = (typeof names)[number];
export type Coverage = Record<CoverageName, number>;

export const coverageNames: readonly CoverageName[] = names;

export function noCoverage(): Coverage {
  return Object.fromEntries(names.map((name) => [name, 0])) as Coverage;
}

export function addCoverage(total: Coverage, more: Coverage): void {
  for (const name of names) total[name] += more[name];
}
