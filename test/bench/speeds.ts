/** The clusters that the consensus benchmarks compare, and how docs/benchmarks.md shows their speeds. */

/** The speed of a cluster under full load. */
export interface Speed {
  readonly blocksPerSecond: number;
  /** The median time from when one node builds a block until every node has committed it. */
  readonly finalMs: number;
}

export interface Comparison {
  readonly validators: number;
  readonly rbft: Speed;
  readonly pbft: Speed;
}

/** A "flat" protocol has no second level: PBFT has groups of one, and Raft has one group. */
export const clusters = [
  { name: 'RBFT 4 x 3', groups: 4, members: 3 },
  { name: 'flat PBFT', groups: 12, members: 1 },
  { name: 'flat Raft', groups: 1, members: 12 },
  { name: 'RBFT 8 x 3', groups: 8, members: 3 },
  { name: 'RBFT 4 x 6', groups: 4, members: 6 },
  { name: 'flat PBFT', groups: 24, members: 1 },
  { name: 'flat Raft', groups: 1, members: 24 },
  { name: 'RBFT 16 x 3', groups: 16, members: 3 },
  { name: 'flat PBFT', groups: 48, members: 1 },
] as const;

/** Returns the number of members in each group. */
export function groupsOf(groups: number, members: number): number[] {
  return new Array<number>(groups).fill(members);
}

/** Returns the two cells of a row. Each cell has one value for each size of network. */
export function describeSpeeds(comparisons: readonly Comparison[]): [rbft: string, pbft: string] {
  const describe = (speeds: readonly Speed[]) => {
    const rates = speeds.map(({ blocksPerSecond }) => blocksPerSecond.toFixed(1));
    const times = speeds.map(({ finalMs }) => finalMs.toFixed(0));
    return `${rates.join(' / ')} blocks a second; final after ${times.join(' / ')} ms`;
  };
  return [`RBFT: ${describe(comparisons.map(({ rbft }) => rbft))}`, `PBFT: ${describe(comparisons.map(({ pbft }) => pbft))}`];
}
