/**
 * Runs the real consensus on a virtual network, clock and disk. The seed determines the network's size, its Byzantine members and
 * every event: message faults, partitions, clock jumps, crashes and disk errors. After the faults end, all transactions must be
 * final within two virtual minutes. A run can find a violation of the invariants, but cannot prove that there is none.
 */
import { type Hex, toHex } from '../../core/base/bytes.ts';
import { type Coverage, noCoverage } from './coverage.ts';
import { Violation } from './invariants.ts';
import { ed25519Keys, quickKeys } from './keys.ts';
import { finishRecoveries, loseGroups } from './lost-groups.ts';
import type { SimulatedNode } from './node.ts';
import { Seeded } from './seeded.ts';
import { type NetworkOptions, World } from './world.ts';

export interface Outcome {
  /** The invariant that was violated, or null if all invariants held. */
  readonly violation: string | null;
  readonly coverage: Coverage;
  readonly traceHash: string;
}

/** The configuration derived from a seed. */
export interface SeedOptions extends Omit<NetworkOptions, 'onTrace'> {
  /** The number of ticks during which faults are injected. After that, all faults end (the network heals). */
  readonly faultTicks: number;
  /** Groups that fail permanently. */
  readonly deadGroups: readonly number[];
  /** Whether the run submits a transaction that replaces a member. */
  readonly changesMembers: boolean;
  /** The members of each later epoch, as the numbers of their nodes. */
  readonly orders?: readonly (readonly (readonly number[])[])[];
  /** Whether an honest member loses durable records. */
  readonly forgets: boolean;
  /** Groups whose members all lose their vote logs at once. */
  readonly lostGroups: readonly number[];
  /** Receives the network before the run begins. */
  readonly onWorld?: (world: World) => void;
}

/** All transactions must be final within two virtual minutes after the faults end. That is four times the longest view timeout. */
const healedTicksMax = 4_800;
/**
 * A chain with no pending work must go three seconds without an election or view change. That is three times the longest election timeout.
 */
const idleTicks = 120;
/** The simulator waits for such a quiet period up to this many times. During the first attempts, a view change may still be running. */
const idleWindowsMax = 20;
/** Three seconds, which is usually enough for a member with `campaignsFirst` to be elected. */
const electedTicks = 120;
/** While transactions arrive, an idle leader (one that sends only heartbeats) must be replaced within thirty seconds. */
const deposedTicksMax = 1_200;

export function setUpOf(seed: number): SeedOptions {
  const random = new Seeded(seed * 7_919);
  const [groups = 4, members = 3] = random.pick([
    [4, 3],
    [4, 3],
    [4, 3],
    [4, 3],
    [4, 3],
    [4, 3],
    [5, 3],
    [4, 4],
    [7, 3],
    [4, 5],
    [4, 1],
    [7, 1],
    [1, 3],
    [1, 5],
  ]);
  const unsafeMax = Math.floor((groups - 1) / 3);
  const unsafe = random.chance(0.65) ? (random.chance(0.7) ? unsafeMax : random.below(unsafeMax + 1)) : 0;
  const shuffled = random.shuffled(Array.from({ length: groups }, (_, group) => group));
  const membersOf = (group: number) => random.shuffled(Array.from({ length: members }, (_, member) => group * members + member));
  const byzantine = shuffled.slice(0, unsafe).flatMap((group) => membersOf(group).slice(0, 1 + random.below(members)));
  // A group of four stays safe with one Byzantine member, but then needs all three honest members to form a majority.
  const areOthersNeeded = members === 4 && random.chance(0.5);
  if (areOthersNeeded) for (const group of shuffled.slice(unsafe)) byzantine.push(...membersOf(group).slice(0, 1));
  const areSelfish = new Seeded(seed * 15_485_863).chance(members === 4 ? 0.5 : 0.1);
  const losses = new Seeded(seed * 49_979_687);
  const losesGroups = groups >= 4 && members >= 3 && !areOthersNeeded && losses.chance(0.2);
  const options = {
    seed,
    groups,
    members,
    byzantine,
    twins: byzantine.filter(() => random.chance(0.25)),
    idleLeaders: byzantine.filter(() => random.chance(members === 4 ? 0.6 : 0.2) && !areSelfish),
    selfishLeaders: areSelfish ? byzantine : [],
    spares: members >= 3 && groups >= 4 ? 1 : 0,
    keys: random.chance(0.02) ? ed25519Keys : quickKeys,
    faultTicks: 200 + random.below(300),
    // A permanently failed group counts towards F, the number of faulty groups that the network tolerates.
    deadGroups: unsafe < unsafeMax && random.chance(0.5) ? shuffled.slice(unsafe, unsafeMax) : [],
    changesMembers: random.chance(0.3),
    forgets: members >= 3 && !areOthersNeeded && !losesGroups && new Seeded(seed * 104_729).chance(0.3),
  };
  // A recovery is safe beside F other groups that lie, are gone, or have lost their logs too.
  const lostMax = 1 + unsafeMax - unsafe - options.deadGroups.length;
  return { ...options, lostGroups: losesGroups ? shuffled.slice(-(losses.chance(0.7) ? lostMax : 1)) : [] };
}

/** Runs the simulation for a seed. Any error other than a violation is a simulator bug and is rethrown. */
export function runSeed(seed: number, onTrace?: (line: string) => void, changes: Partial<SeedOptions> = {}): Outcome {
  const options = { ...setUpOf(seed), ...changes };
  const run = new Run(options, onTrace);
  try {
    run.go();
    return { violation: null, ...run.outcome };
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    return { violation: error.message, ...run.outcome };
  }
}

class Run {
  readonly #options: SeedOptions;
  readonly #onTrace: ((line: string) => void) | undefined;
  #world: World | null = null;

  constructor(options: SeedOptions, onTrace?: (line: string) => void) {
    this.#options = options;
    this.#onTrace = onTrace;
  }

  get outcome(): Pick<Outcome, 'coverage' | 'traceHash'> {
    return { coverage: this.#world?.coverage ?? noCoverage(), traceHash: this.#world?.traceHash ?? '' };
  }

  /** Injects faults and then heals the network. Throws a {@link Violation} if an invariant fails. */
  go(): void {
    const { faultTicks, byzantine, members, deadGroups, lostGroups, selfishLeaders, keys, orders } = this.#options;
    const world = new World({ ...this.#options, ...(this.#onTrace === undefined ? {} : { onTrace: this.#onTrace }) });
    this.#world = world;
    this.#options.onWorld?.(world);
    const { coverage, random } = world;
    if (byzantine.length > 0) coverage.byzantineSeeds++;
    if (byzantine.length >= members && members > 1) coverage.wholeGroupsByzantine++;
    if (new Set(byzantine.map((member) => Math.floor(member / members))).size > 1) coverage.manyUnsafeGroups++;
    if (keys === ed25519Keys) coverage.ed25519Seeds++;
    coverage.deadGroups += deadGroups.length;
    for (const node of world.nodes)
      if (!node.isHonest && random.chance(0.3))
        node.censors = (transaction) => {
          coverage.censored++;
          return 'account' in transaction && transaction.account === 0;
        };
    const changeAt = this.#options.changesMembers && world.mayChangeMembers ? random.below(faultTicks) : -1;
    const forgetsAt = this.#options.forgets ? faultTicks / 4 + random.below(faultTicks / 2) : Number.POSITIVE_INFINITY;
    for (const [epoch, list] of orders?.entries() ?? []) {
      const next = list.map((group) => group.map((key) => toHex(keys.publicKey(key))));
      world.in(random.below(faultTicks / 2), () => world.give({ epoch, next }));
    }
    const turn = () => {
      if (byzantine.length > 0 && random.chance(0.35)) world.adversary.act();
      world.turn();
    };
    const lost = world.honest.filter(({ key }) => lostGroups.includes(Math.floor(key / members)));
    const lossAt = lost.length > 0 ? 40 + random.below(faultTicks / 4) : -1;
    let hasForgotten = false;
    for (let tick = 0; tick < faultTicks; tick++) {
      if (tick === lossAt) loseGroups(world, lost, turn);
      if (tick % 40 === 0) changeNetworkConditions(world);
      if (tick % 160 === 0) chooseWhatToHide(world);
      if (random.chance(0.03)) world.submit();
      if (tick === changeAt) replaceMember(world);
      if (random.chance(0.012)) disturb(world);
      if (!hasForgotten && tick >= forgetsAt) hasForgotten = forget(world);
      turn();
    }
    // A group with only one member counts as failed while that member recovers its votes.
    // The member needs replies from all other groups, so the simulator lets no other group fail in this case.
    const dead = members === 1 && world.honest.some(({ needsRecovery }) => needsRecovery) ? [] : deadGroups;
    // Orders can renumber the groups, so they are then known by their first numbers.
    const gone = world.nodes.filter(({ key, group }) => dead.includes(orders === undefined ? (group ?? -1) : Math.floor(key / members)));
    world.heal(gone);
    if (lost.length > 0) finishRecoveries(world);
    // A selfish member is a Byzantine member that leads its group normally, but sends nothing to other groups.
    // Restart the honest nodes to force a new election. The selfish members can win that election, because they campaign first.
    if (selfishLeaders.length > 0)
      for (const node of world.honest.filter(({ isUp }) => isUp)) {
        world.crash(node);
        world.restart(node);
      }
    for (let account = 0; account < 3; account++) world.submit(account);
    this.#settle(world);
    if (byzantine.length === 0) this.#idle(world);
    else if (lost.length === 0) this.#depose(world);
  }

  #settle(world: World): void {
    const end = world.now + healedTicksMax;
    while (world.now < end) {
      if (world.now % 20 === 0 && world.isSettled()) return;
      if (world.now % 200 === 0) world.resubmit();
      if (this.#options.byzantine.length > 0 && world.random.chance(0.05)) world.adversary.act();
      world.turn();
    }
    throw new Violation(
      `not live: transactions are pending, or nodes lag, ${healedTicksMax} ticks after the faults ended:\n${world.describe()}`,
    );
  }

  /** Checks that view changes and elections stop when no work is pending. */
  #idle(world: World): void {
    const { coverage } = world;
    for (let window = 0; window < idleWindowsMax; window++) {
      const { leaderChanges, viewChanges } = coverage;
      for (let tick = 0; tick < idleTicks; tick++) world.turn();
      if (coverage.leaderChanges !== leaderChanges || coverage.viewChanges !== viewChanges) continue;
      coverage.idleChecks++;
      return;
    }
    throw new Violation(`elections or view changes continue although no work is pending:\n${world.describe()}`);
  }

  /** Checks that a group replaces an idle leader while transactions arrive. Only groups with a working honest majority are checked. */
  #depose(world: World): void {
    const { coverage } = world;
    // In each group that has Byzantine members, make one of them an idle leader, regardless of that member's earlier behaviour.
    const idle = new Set<Hex>();
    const idleGroups = new Set<number>();
    const { committee } = world;
    for (const node of world.nodes) {
      const { group } = node;
      if (node.isHonest || !node.isUp || group === undefined || idleGroups.has(group)) continue;
      idle.add(node.name);
      idleGroups.add(group);
      node.campaignsFirst = true;
      world.adversary.beIdle(node.name);
    }
    const ledByIdle = (node: SimulatedNode) => {
      const leader = node.runtime.machine?.status.leader ?? null;
      return leader !== null && idle.has(node.runtime.committee.nameOf(leader));
    };
    const groups = Array.from({ length: committee.groups }, (_, group) =>
      world.honest.filter((node) => node.isUp && node.group === group && node.runtime.machine !== null && !node.runtime.isMute),
    ).filter((members, group) => idleGroups.has(group) && members.length >= committee.majority(group));
    // A member refuses to vote again for a recent candidate (the cooldown). A restart ends all cooldowns.
    // After the restart, the idle leaders campaign first and can win.
    for (const node of groups.flat()) {
      world.crash(node);
      world.restart(node);
    }
    for (let tick = 0; tick < electedTicks && !groups.every((members) => members.some(ledByIdle)); tick++) world.turn();
    let pending = groups.filter((members) => members.some(ledByIdle));
    coverage.idleLeaders += pending.length;
    for (let tick = 0; pending.length > 0; tick++) {
      if (tick > deposedTicksMax) throw new Violation(`a leader that only sends heartbeats was not replaced:\n${world.describe()}`);
      if (tick % 40 === 0) world.submit();
      world.turn();
      pending = pending.filter((members) => !members.some((node) => node.runtime.machine?.status.leader !== null && !ledByIdle(node)));
    }
  }
}

/** Picks new network conditions. */
function changeNetworkConditions(world: World): void {
  const { random, nodes, coverage } = world;
  world.loss = random.pick([0, 0, 0.02, 0.1, 0.3]);
  world.duplication = random.pick([0, 0.03, 0.1]);
  world.delayTicks = random.pick([2, 2, 4, 12, 40]);
  world.cut.clear();
  if (random.chance(0.3)) {
    const side = nodes.filter(() => random.chance(0.35));
    const others = nodes.filter((node) => !side.includes(node));
    world.disconnect(side, others);
    if (random.chance(0.3)) coverage.oneWayCuts++;
    else {
      world.disconnect(others, side);
      coverage.partitions++;
    }
  } else if (random.chance(0.2)) {
    // Simulate a partial partition by cutting random links.
    coverage.partitions++;
    for (const node of nodes)
      world.disconnect(
        [node],
        nodes.filter(() => random.chance(0.2)),
      );
  }
}

/** Helps the adversary by hiding PREPARE certificates, COMMIT certificates or blocks from most members. */
function chooseWhatToHide(world: World): void {
  const { random } = world;
  const what = random.pick(['prepare', 'commit', 'commit', 'bodies'] as const);
  const chance = what === 'bodies' ? 0.5 : random.pick([0.7, 0.9, 1]);
  world.hides = random.chance(0.6) ? { what, chance } : null;
}

/** Injects a fault into a node. */
function disturb(world: World): void {
  const { random, coverage } = world;
  // Half of the time, pick a node with unsynced writes, which a crash can lose.
  const writing = world.nodes.filter(({ isUp, disk }) => isUp && disk.isDirty);
  const node = random.pick(writing.length > 0 && random.chance(0.5) ? writing : world.nodes);
  switch (random.below(8)) {
    case 0:
      coverage.pauses++;
      node.pausedUntil = world.now + random.below(80);
      return;
    case 1:
      coverage.clockJumps++;
      node.clockOffset += random.below(400) - 200;
      node.jump(random.below(30));
      return;
    case 2:
      // An fsync error stops the node. Its last writes may or may not be durable.
      if (node.disk.isDirty) coverage.diskErrors++;
      crashFor(world, node);
      return;
    case 3: {
      // Crash a whole group.
      const group = random.pick(world.nodes).member;
      const { committee } = world;
      if (group === undefined || group >= committee.size) return;
      for (const member of world.nodes)
        if (
          member.member !== undefined &&
          member.epoch === committee.epoch &&
          committee.groupOf(member.member) === committee.groupOf(group)
        )
          crashFor(world, member);
      return;
    }
    default:
      crashFor(world, node);
  }
}

function crashFor(world: World, node: SimulatedNode): void {
  if (!node.isUp) return;
  world.crash(node);
  world.in(1 + world.random.below(120), () => world.restart(node));
}

/**
 * Truncates the vote log of a random honest member. The member's group must be able to answer the member's recovery requests.
 * Returns false if there is no such member.
 */
function forget(world: World): boolean {
  const { random } = world;
  const members = world.honest.filter(
    (node) => node.isUp && node.member !== undefined && node.disk.durable.length > 3 && world.isAnswered(node),
  );
  if (members.length === 0) return false;
  const node = random.pick(members);
  const { length } = node.disk.durable;
  world.forget(node, random.chance(0.6) ? length - 1 - random.below(Math.min(8, length)) : random.below(length));
  world.in(1 + random.below(60), () => world.restart(node));
  return true;
}

/** Replaces a member with a spare node. */
function replaceMember(world: World): void {
  const spare = world.nodes.find(({ member }) => member === undefined);
  if (spare === undefined) return;
  const replaced = world.committee.nameOf(world.random.below(world.committee.size));
  world.give({ replaced, by: spare.name });
}
