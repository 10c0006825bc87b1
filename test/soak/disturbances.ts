/**
 * Plans the faults (disturbances) of a soak run from a seed. At most one whole group and one member of each other group are down at once.
 * The network tolerates that many failures. If a member cannot sign because its vote log was truncated, the member counts as down.
 */
import type { Seeded } from '../simulator/seeded.ts';

export const disturbances = ['kill', 'kill-leaders', 'pause-leader', 'cut-group', 'kill-group', 'cut-and-kill', 'full-disk'] as const;
export type Disturbance = (typeof disturbances)[number];

/** A member's group and its index in that group. */
export interface Place {
  readonly group: number;
  readonly index: number;
}

/** The state of the network when a disturbance is chosen. */
export interface Scene {
  readonly groups: number;
  readonly membersPerGroup: number;
  /** The leader of each group, if known. */
  readonly leaders: readonly Place[];
  readonly primaryGroup: number;
  /** Members that are running but cannot sign. */
  readonly mute: readonly Place[];
  /** Members whose disk can be filled. */
  readonly smallDisks: readonly Place[];
}

interface Plan {
  readonly kill: readonly Place[];
  readonly pause: readonly Place[];
  readonly fill: readonly Place[];
  /** How long the members stay down. */
  readonly awayMs: number;
}

/** Yields every kind of disturbance equally often, in an order that the seed determines. */
export function* disturbanceOrder(random: Seeded): Generator<Disturbance, never> {
  for (;;) yield* random.shuffled(disturbances);
}

/** Chooses the members to disturb. Chooses none if too many members would be down. */
export function planOf(kind: Disturbance, scene: Scene, random: Seeded): Plan {
  const groups = Array.from({ length: scene.groups }, (_, group) => group);
  /** If a member of the group already counts as down, returns that member. Otherwise returns the member with the index `wanted`. */
  const oneOf = (group: number, wanted: number): Place => scene.mute.find((place) => place.group === group) ?? { group, index: wanted };
  const any = (group: number) => oneOf(group, random.below(scene.membersPerGroup));
  const leaderOf = (group: number) => oneOf(group, scene.leaders.find((place) => place.group === group)?.index ?? 0);
  const whole = (group: number) => Array.from({ length: scene.membersPerGroup }, (_, index) => ({ group, index }));
  const some = random.shuffled(groups).slice(0, 1 + random.below(scene.groups));
  // Half of the time, choose the group that proposes blocks. Disturbing that group forces a view change.
  const cut = random.chance(0.5) ? scene.primaryGroup : random.below(scene.groups);
  const awayMs = 500 + random.below(7_500);
  const nobody = { kill: [], pause: [], fill: [], awayMs };
  switch (kind) {
    case 'kill':
      return { ...nobody, kill: some.map(any) };
    case 'kill-leaders':
      return { ...nobody, kill: some.map(leaderOf) };
    case 'pause-leader':
      return { ...nobody, pause: [leaderOf(cut)] };
    case 'cut-group':
      return { ...nobody, pause: whole(cut) };
    case 'kill-group':
      return { ...nobody, kill: whole(cut) };
    case 'cut-and-kill':
      return { ...nobody, pause: whole(cut), kill: groups.filter((group) => group !== cut).map(any) };
    case 'full-disk': {
      const allowed = scene.smallDisks.filter(
        (disk) => !scene.mute.some(({ group, index }) => group === disk.group && index !== disk.index),
      );
      return { ...nobody, fill: allowed.length === 0 ? [] : [random.pick(allowed)] };
    }
  }
}
