/**
 * Finds the variables that the owner has selected on a machine's OPC UA server, and names the series that stores each one's readings
 * (docs/spec/sources.md). A `Tick` is one selected variable, and its *pick* is its node id in the settings. That id is not enough, because a
 * server may give it to another variable. Each tick therefore has a *pin*, which records the variable's browse path, its last known node
 * and its series. A pin is "displaced" if another variable now has its id.
 * Invariant: a node is returned only if it has the path at which it was selected.
 */
import { hash } from 'node:crypto';
import type { ClientSession } from 'node-opcua-client';
import { visibleLine } from '../../../../base/visible-text.ts';
import type { Pin } from '../pins.ts';
import type { MachineSettings, SourceContext } from '../source-kind.ts';
import { connectionLost } from './failures.ts';
import type { Marks } from './marks.ts';
import { findPaths, isNumbered, keyOf, locationsAt, pinsOf } from './paths.ts';
import { timeChoiceOf } from './times.ts';
import { describe, serverTimeOf, type Variable } from './variables.ts';

const PATH_ORIGIN = 'path:';

export interface Tick {
  /** The variable's entry in the settings with which this process started. The owner's rules refer to this entry. */
  readonly pick: string;
  /** The same id, written with the namespace's number instead of its URI, as in `ns=2;s=X`. */
  numbered?: string | undefined;
  /** Where the variable was last found. The pin's path is empty until it is known. */
  pin: Pin;
}

export interface Ticked extends Variable {
  readonly tick: Tick;
  readonly time: string | undefined;
  /** Whether the variable's name has changed, and its series is continued anyway. This happens only if no path was pinned. */
  readonly isRenamed: boolean;
}

const digestOf = (text: string) => hash('sha256', text).slice(0, 8);
const namespaceOf = (id: string) => /^nsu=[^;]*/.exec(id)?.[0];
const spellingsOf = ({ pick, numbered = pick }: Tick) => [pick, numbered];
const isNew = ({ path, series }: Pin) => path.length === 0 && series === undefined;
const dottedPathOf = ({ id, path, series }: Pin) => path.join('.') || (series?.name ?? '').replace(` ${digestOf(id)}`, '');
export const nameOf = (pin: Pin) => pin.series?.name ?? visibleLine(dottedPathOf(pin) || pin.id).slice(-300);
/**
 * Returns a pin's entry for the settings.
 * If its id now belongs to another variable, we use its name, so that the other variable does not appear selected.
 */
const pickOf = (pin: Pin) => (pin.isDisplaced ? nameOf(pin) : pin.id);

function matchesPin(pin: Pin, { path, series }: Variable): boolean {
  return pin.path.length > 0 ? keyOf(pin.path) === keyOf(path) : isNew(pin) || dottedPathOf(pin) === series.name;
}

export class Ticks {
  readonly machine: MachineSettings;
  readonly all: Set<Tick>;
  readonly #context: SourceContext;
  readonly #marks: Marks;
  #remembered = '';

  constructor(context: SourceContext, machine: MachineSettings, marks: Marks) {
    this.machine = machine;
    this.#context = context;
    this.#marks = marks;
    const pins = new Map(machine.pins?.map((pin) => [pickOf(pin), pin]));
    const origins = new Set(machine.pins?.map(({ series }) => series?.origin));
    // Builds a pin for a pick that has none. If the variable was recorded before, the name of its series supplies the path.
    const unpinned = (id: string): Pin => {
      const name = origins.has(id) ? undefined : marks.nameOf(id);
      return { id, path: [], isUnique: name !== undefined && !name.endsWith(digestOf(id)), ...(name && { series: { name, origin: id } }) };
    };
    this.all = new Set(machine.picks.map((pick) => ({ pick, pin: pins.get(pick) ?? unpinned(pick) })));
  }

  /**
   * Looks up `missingTicks` on the server, updates their pins, and returns the variables that were found.
   * All other ticks must already be subscribed.
   */
  async find(session: ClientSession, missingTicks: readonly Tick[]): Promise<Ticked[]> {
    const { found, occupied, renamed } = await this.#locate(session, missingTicks);
    const unpinned = [...found].filter(([tick]) => tick.pin.path.length === 0 && !renamed.has(tick)).map(([, variable]) => variable);
    const pins = new Map((await pinsOf(session, unpinned)).map((pin) => [pin.id, pin]));
    const nowMs = Math.max(await serverTimeOf(session), Date.now());
    const sought = new Set(missingTicks);
    const followed = new Set([...this.all].filter((tick) => !sought.has(tick)).map(({ pin }) => pin.id));
    if ([...found.values()].some(({ id }) => followed.has(id))) throw connectionLost();
    for (const tick of missingTicks) {
      const { pin } = tick;
      const id = found.get(tick)?.id;
      tick.numbered ??= occupied.get(tick)?.node.toString();
      if (id === undefined) tick.pin = { ...pin, isDisplaced: pin.isDisplaced || occupied.has(tick) };
      else tick.pin = { ...pin, ...pins.get(id), id, isDisplaced: false, ...(id !== pin.id && !isNew(pin) && { movedMs: nowMs }) };
    }
    this.#name(found, nowMs);
    this.#remember();
    return [...found].map(([tick, variable]) => {
      const series = { ...variable.series, ...tick.pin.series };
      const time = timeChoiceOf(this.machine, [...spellingsOf(tick), series.name]);
      return { ...variable, series, tick, time, isRenamed: renamed.has(tick) };
    });
  }

  /** Whether the owner has given the variable's series to another variable. */
  isReplaced({ pin }: Tick): boolean {
    return this.machine.continued?.some(({ series }) => series === pin.series?.name) ?? false;
  }

  async #locate(session: ClientSession, missingTicks: readonly Tick[]) {
    const occupied = await variablesAt(session, new Map(missingTicks.map((tick) => [tick, tick.pin.id])));
    const found = new Map([...occupied].filter(([{ pin }, variable]) => matchesPin(pin, variable)));
    const ticksToSearchByPath = missingTicks.filter((tick) => !found.has(tick) && !isNew(tick.pin));
    const dotted = ticksToSearchByPath.map(({ pin }) => dottedPathOf(pin));
    const findLocations = await findPaths(session, dotted);
    const journal = this.#context.journal.batch();
    const ids = new Map<Tick, string>();
    const renamed = new Set<Tick>();
    for (const tick of ticksToSearchByPath) {
      const { pin } = tick;
      const locations = pin.path.length > 0 ? locationsAt(findLocations(dottedPathOf(pin)), pin.path) : findLocations(dottedPathOf(pin));
      const [first, second] = locations;
      const occupant = occupied.get(tick);
      if (locations.some(({ id }) => id === pin.id)) ids.set(tick, pin.id);
      else if (first && !second && pin.isUnique && namespaceOf(first.id) === namespaceOf(pin.id)) ids.set(tick, first.id);
      else if (!first && occupant && !isNumbered(occupant) && pin.path.length === 0 && journal.isUnclaimed(nameOf(pin))) {
        found.set(tick, occupant);
        renamed.add(tick);
      }
    }
    for (const [tick, variable] of await variablesAt(session, ids)) found.set(tick, variable);
    return { found, occupied, renamed };
  }

  /**
   * Assigns a series to each newly found variable.
   * If a series exists for the same path, the variable continues it, even if the node differs.
   */
  #name(found: Map<Tick, Variable>, nowMs: number): void {
    const journal = this.#context.journal.batch();
    const named = [...this.all].filter(({ pin }) => pin.series !== undefined);
    const owners = new Map(named.map((tick) => [nameOf(tick.pin), tick]));
    const taken = new Set(named.filter((tick) => found.has(tick)).map(({ pin }) => pin.id));
    const earlier = new Map(this.machine.pins?.map((pin) => [pin.series?.name, pin]));
    const renumberedMs = Math.max(0, ...[...earlier.values(), ...[...this.all].map(({ pin }) => pin)].map(({ movedMs = 0 }) => movedMs));
    for (const [tick, variable] of found) {
      const { id, path, isUnique, series } = tick.pin;
      if (series !== undefined) continue;
      if (taken.has(id)) {
        this.all.delete(tick);
        found.delete(tick);
        continue;
      }
      const ownOrigin = PATH_ORIGIN + hash('sha256', keyOf(isUnique ? path : [...path, id]), 'base64url').slice(0, 22);
      const originOf = (name: string) => owners.get(name)?.pin.series?.origin ?? journal.known(name)?.origin ?? ownOrigin;
      const isFree = (name: string) => {
        const owner = owners.get(name);
        const origin = originOf(name);
        if (owner !== undefined && found.has(owner)) return false;
        return origin === ownOrigin || origin === id || (isUnique && variable.isRooted && !origin.startsWith(PATH_ORIGIN));
      };
      const base = variable.series.name;
      const name = [base, `${base} ${digestOf(id)}`].find(isFree) ?? `${base} ${digestOf(ownOrigin + id)}`;
      const origin = originOf(name);
      const idBefore = earlier.get(name)?.id ?? (origin === ownOrigin ? id : origin);
      const movedMs = idBefore !== id ? nowMs : (tick.pin.movedMs ?? (isNumbered(variable) ? renumberedMs : 0));
      tick.pin = { ...tick.pin, series: { name, origin }, ...(movedMs > 0 && { movedMs }) };
      const owner = owners.get(name);
      if (owner !== undefined) this.all.delete(owner);
      owners.set(name, tick);
      taken.add(id);
    }
  }

  /**
   * Sends the pins to the parent process, which stores them in the encrypted settings, so backups include them.
   * Picks and rules are updated to the variables' current ids.
   */
  #remember(): void {
    const byPick = new Map([...this.all].flatMap((tick) => spellingsOf(tick).map((pick) => [pick, tick.pin] as const)));
    const pins = [...this.all].map(({ pin }) => pin);
    const rules = this.machine.rules?.map(({ match, time }) => {
      const pin = byPick.get(match);
      return { match: pin === undefined ? match : pickOf(pin), time };
    });
    const learned = { picks: [...new Set(pins.map(pickOf))], pins: pins.filter((pin) => !isNew(pin)), rules };
    const text = JSON.stringify(learned);
    if (text !== this.#remembered) this.#context.remember?.(learned);
    this.#remembered = text;
    this.#marks.retain(new Set(pins.flatMap(({ series }) => series?.origin ?? [])));
  }
}

async function variablesAt(session: ClientSession, ids: ReadonlyMap<Tick, string>): Promise<Map<Tick, Variable>> {
  const variables = ids.size === 0 ? [] : await describe(session, [...ids.values()]);
  return new Map([...ids.keys()].flatMap((tick, index) => (variables[index] ? [[tick, variables[index]] as const] : [])));
}
