/**
 * Reports whether each validator in this process can vote, and why not, for example because of a full disk or a wrong clock.
 * A node makes only one of its validators reachable for status requests, so that validator's status covers all of them.
 */
import { statfsSync } from 'node:fs';
import type { Hex } from '../../../base/bytes.ts';
import type { Runtime } from '../../../consensus/runtime.ts';
import type { VoteBlocker } from '../../../ledger/vote-blockers.ts';
import type { DiskProbe } from '../../system/disk-probe.ts';

/** The free disk space that voting needs. A group of validators writes the largest block six times, to its vote logs and its ledgers. */
const FREE_BYTES_MIN = 32 * 2 ** 20;

/** A validator's position in the consensus, and whom it considers the leader of its group. */
export interface VotingProgress {
  readonly height: number;
  readonly view: number;
  readonly term: number;
  readonly leader: Hex | null;
  /** A second validator besides the leader, to which the other groups also send their votes. */
  readonly supervisor: Hex | null;
}

export interface VotingStatus {
  readonly key: Hex;
  /** Null if the validator can vote now. */
  readonly cannotVote: VoteBlocker | null;
  /** The validators that its recovery of lost votes waits for. */
  readonly awaitedPeers: readonly Hex[];
}

/** `others` is the number of the other validators in the current list, and `connected` says how many of them are connected. */
export interface Connections {
  readonly connected: number;
  readonly others: number;
}

interface Voter {
  readonly key: Hex;
  readonly genesisHash: Hex;
  readonly folder: string;
  readonly disk: Pick<DiskProbe, 'hasWritten'>;
  readonly runtime: Pick<Runtime, 'muteReason' | 'awaitedPeers' | 'committee' | 'machine' | 'final'>;
  readonly time: { hasJumped(): boolean; differsFromQuorum(): boolean };
  readonly transport: { readonly connected: readonly Hex[] };
  isBehind(): boolean;
}

const voters = new Set<Voter>();

/** Registers a validator. Returns a function that gives its status, and one that unregisters it. */
export function reportVoting(voter: Voter) {
  voters.add(voter);
  return {
    status: () => ({
      cannotVote: blockerOf(voter),
      awaitedPeers: voter.runtime.awaitedPeers,
      colocated: [...voters]
        .filter(({ genesisHash }) => genesisHash === voter.genesisHash)
        .map((each) => ({
          key: each.key,
          cannotVote: blockerOf(each),
          awaitedPeers: each.runtime.awaitedPeers,
          progress: votingProgress(each.runtime),
          connections: connectionsOf(each),
        })),
    }),
    stop: () => void voters.delete(voter),
  };
}

export function votingProgress({ committee, machine, final }: Voter['runtime']): VotingProgress {
  const nameOf = (member: number | null | undefined): Hex | null =>
    member === null || member === undefined ? null : committee.nameOf(member);
  return {
    height: final.height,
    view: machine?.status.view ?? 0,
    term: machine?.status.term ?? 0,
    leader: nameOf(machine?.status.leader),
    supervisor: nameOf(machine?.supervisor),
  };
}

function connectionsOf({ key, runtime: { committee }, transport }: Voter): Connections {
  const isMember = (name: Hex) => committee.memberWith(name) !== undefined;
  return { connected: new Set(transport.connected.filter(isMember)).size, others: committee.size - (isMember(key) ? 1 : 0) };
}

function blockerOf({ folder, disk, runtime, time, isBehind }: Voter): VoteBlocker | null {
  if (!disk.hasWritten) return 'unwritable';
  if (time.hasJumped()) return 'clock-jumped';
  if (runtime.muteReason !== null) return runtime.muteReason;
  const { bavail, bsize } = statfsSync(folder);
  if (bavail * bsize < FREE_BYTES_MIN) return 'disk';
  if (time.differsFromQuorum()) return 'clock';
  return isBehind() ? 'behind' : null;
}
