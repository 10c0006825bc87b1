/**
 * Lets the user browse and search the variables of an OPC UA server, and see their live values, in order to choose which to record.
 * It reads values only on request, so it creates no subscription at the server.
 */

import { setTimeout as delay } from 'node:timers/promises';
import { type DataValue, type NodeId, sameVariant } from 'node-opcua-client';
import type { AppError } from '../../../../base/app-error.ts';
import { type LocalizedText, say } from '../../../../base/sentence.ts';
import { createQueue } from '../../../../base/task-queue.ts';
import { visibleLine } from '../../../../base/visible-text.ts';
import type { Rule } from '../../../../dataset/readings/machine-readings.ts';
import { textOfReading } from '../../../../dataset/readings/readings.ts';
import { matches, pageOf, type SearchRequest } from '../../../../platform/operations/page.ts';
import type { LiveValueView, MachineItemView, PreviewView } from '../../operations/machines.ts';
import type { Pin } from '../pins.ts';
import { choiceInvalid, type Explorer, type MachineTarget } from '../source-kind.ts';
import { type Connection, connect } from './connection.ts';
import { requestFailed } from './failures.ts';
import { findPaths, pinsOf } from './paths.ts';
import { previewOf, type Sample } from './preview.ts';
import { readValues } from './requests.ts';
import { checkRules } from './time-choices.ts';
import { chosenMoment, isAhead, timeChoiceOf } from './times.ts';
import { CHILDREN_MAX, Crawl, childrenOf, type Tree, type TreeNode } from './tree.ts';
import { describe, isGood, namespacesOf, nodeOf, readingOf, type Variable } from './variables.ts';

const OBJECTS = 'i=85';
const SEARCHED_MAX = 100_000;
const SEARCH_MS = 5000;
const WATCHED_MAX = 5000;
const RECENT_MAX = 60;
const SAMPLES_MAX = 10;
const SAMPLE_MS = 600;
/** How many children we fetch to find out whether a variable can be expanded. This is enough to get past its standard properties. */
const PEEK_MAX = 20;
const PLAUSIBLE_FROM_MS = Date.UTC(2000, 0);

interface Watched {
  readonly variable: Variable;
  readonly recent: number[];
  readonly samples: Sample[];
  atMs?: number;
}

interface Found {
  readonly nodes: readonly TreeNode[];
  readonly note: LocalizedText | null;
}

export async function explore(target: MachineTarget): Promise<Explorer> {
  const connection = await connect(target);
  try {
    const explorer = new ServerExplorer(target, connection, await namespacesOf(connection.session));
    // Browse once, to check that this user has the permission.
    await explorer.browse(null, { limit: 0 });
    return explorer;
  } catch (error) {
    await connection.close();
    throw requestFailed(error);
  }
}

class ServerExplorer implements Explorer {
  readonly isEncrypted: boolean;
  readonly close: () => Promise<void>;
  readonly #target: MachineTarget;
  readonly #tree: Tree;
  readonly #mutex = createQueue();
  readonly #watched = new Map<string, Watched>();
  /** The folder that was listed last, cached for requests for further pages. */
  #listed: { readonly parent: string; readonly found: Found } | undefined;
  #searched: { readonly parent: string; readonly crawl: Crawl } | undefined;
  #loss: AppError | undefined;

  constructor(target: MachineTarget, connection: Connection, namespaces: readonly string[]) {
    this.#target = target;
    this.isEncrypted = connection.isEncrypted;
    this.close = connection.close;
    this.#tree = { session: connection.session, namespaces };
    connection.onLost((error) => {
      this.#loss = error;
    });
  }

  browse(parent: string | null, request: SearchRequest): ReturnType<Explorer['browse']> {
    return this.#mutex(() =>
      this.#explained(async () => {
        const { nodes, note } = await this.#find(parent ?? OBJECTS, request);
        const { items, total } = pageOf(nodes, request);
        return { items: await this.#viewsOf(items), total, note };
      }),
    );
  }

  watch(ids: readonly string[]): Promise<LiveValueView[]> {
    return this.#explained(async () => (await this.#read(ids)).map(({ live }) => live));
  }

  /**
   * Returns a "pin" for each variable: its id and browse path, by which the recording finds it again later.
   * A variable that was shown keeps the path at which the user saw it.
   */
  pin(ids: readonly string[]): Promise<Pin[]> {
    return this.#mutex(() =>
      this.#explained(async () => {
        const described = await describe(this.#tree.session, ids);
        const variables = ids.map((id, index) => this.#watched.get(id)?.variable ?? described[index] ?? null);
        const present = variables.filter((variable) => variable !== null);
        const pins = (await pinsOf(this.#tree.session, present)).values();
        // A variable that does not exist yet gets a pin without a path. The recording reports it as missing until it appears.
        return ids.map((id, index) => (variables[index] ? (pins.next().value as Pin) : { id, path: [], isUnique: false }));
      }),
    );
  }

  preview(idOrSeries: string, rules: readonly Rule[]): Promise<PreviewView> {
    return this.#explained(async () => {
      checkRules({ rules });
      const id = await this.#mutex(() => this.#idOf(idOrSeries));
      await this.#read([id]);
      const watched = this.#watched.get(id);
      if (watched === undefined)
        throw choiceInvalid(
          say`This entry cannot be used: its value is not a single number or text, or this OPC UA user may not read it.`,
          say`Browse the server, and choose at least one value.`,
        );
      const { variable, samples } = watched;
      // Try to get a second value, because only a change reveals a timestamp that is frozen or behind.
      for (let reads = 0; reads < 2 && samples.length < 2; reads++) {
        await delay(SAMPLE_MS);
        await this.#read([id]);
      }
      return previewOf(variable, samples, timeChoiceOf({ ...this.#target, rules }, [idOrSeries, variable.id, variable.series.name]));
    });
  }

  async #idOf(idOrSeries: string): Promise<string> {
    if (nodeOf(idOrSeries, this.#tree.namespaces) !== null) return idOrSeries;
    const [first, second] = (await findPaths(this.#tree.session, [idOrSeries]))(idOrSeries);
    return first && !second ? first.id : idOrSeries;
  }

  async #explained<Result>(work: () => Promise<Result>): Promise<Result> {
    if (this.#loss !== undefined) throw this.#loss;
    return work().catch((error: unknown) => Promise.reject(requestFailed(error)));
  }

  async #find(parent: string, { search, offset = 0 }: SearchRequest): Promise<Found> {
    const node = nodeOf(parent, this.#tree.namespaces);
    if (node === null) return { nodes: [], note: say`The server has nothing with this id.` };
    if (search?.trim()) return this.#search(parent, node, search);
    if (offset === 0 || this.#listed?.parent !== parent) this.#listed = { parent, found: await this.#list(parent, node) };
    return this.#listed.found;
  }

  async #list(parent: string, node: NodeId): Promise<Found> {
    const [{ nodes = [], isComplete = false, refusal = null } = {}] = await childrenOf(this.#tree, [node], CHILDREN_MAX);
    if (refusal !== null && parent === OBJECTS) throw new Error(refusal);
    // The plant's own nodes come before those that every server has.
    nodes.sort((a, b) => Number(a.node.namespace === 0) - Number(b.node.namespace === 0));
    if (refusal !== null) return { nodes, note: say`The server refuses to list this folder (${refusal}).` };
    return { nodes, note: isComplete ? null : say`The list shows only the first ${nodes.length} entries.` };
  }

  async #search(parent: string, node: NodeId, search: string): Promise<Found> {
    if (this.#searched?.parent !== parent) this.#searched = { parent, crawl: new Crawl(this.#tree, node, SEARCHED_MAX) };
    const { crawl } = this.#searched;
    await crawl.advance(SEARCH_MS);
    const nodes = crawl.variables.filter((each) => matches(search, each.name, String(each.node.value)));
    if (!crawl.hasEnded)
      return { nodes, note: say`The search has covered ${crawl.variables.length} values so far. Search again to go on.` };
    return { nodes, note: crawl.hasSkipped ? say`The search has not covered everything. Open a folder to see what it contains.` : null };
  }

  async #viewsOf(nodes: readonly TreeNode[]): Promise<MachineItemView[]> {
    const variables = nodes.filter(({ isVariable }) => isVariable);
    const read = await this.#read(variables.map(({ id }) => id));
    const below = await childrenOf(
      this.#tree,
      variables.map(({ node }) => node),
      PEEK_MAX,
    );
    const positionById = new Map(variables.map(({ id }, index) => [id, index]));
    return nodes.map(({ id, name, isVariable }) => {
      const position = positionById.get(id) ?? -1;
      const { live = noValue(id, null), variable } = read[position] ?? {};
      const series = variable ? { name: variable.series.name, kind: variable.kind, unit: variable.series.unit } : null;
      return { ...live, name, hasChildren: !isVariable || Boolean(below[position]?.nodes.length), series, timeFields: [] };
    });
  }

  async #read(ids: readonly string[]): Promise<{ live: LiveValueView; variable?: Variable }[]> {
    const { session } = this.#tree;
    const known = new Map(ids.map((id) => [id, this.#watched.get(id)]));
    const unknown = ids.filter((id) => known.get(id) === undefined);
    for (const [index, variable] of (unknown.length > 0 ? await describe(session, unknown) : []).entries())
      if (variable !== null) known.set(unknown[index] as string, { variable, recent: [], samples: [] });
    const wanted = [...known].flatMap(([id, watched]) => (watched ? [{ id, watched }] : []));
    for (const { id, watched } of wanted) this.#remember(id, watched);
    const nodes = wanted.map(({ watched }) => watched.variable.node);
    const values = await readValues(session, nodes);
    const views = new Map(
      wanted.map(({ id, watched }, index) => {
        const { variable } = watched;
        const sample = addSample(watched, values[index] as DataValue);
        const live = describeLiveValue(watched, sample, timeChoiceOf(this.#target, [id, variable.id, variable.series.name]));
        return [id, { live: { ...live, id }, variable }];
      }),
    );
    return ids.map(
      (id) =>
        views.get(id) ?? {
          live: noValue(id, say`This entry cannot be used: its value is not a single number or text, or this OPC UA user may not read it.`),
        },
    );
  }

  /** Caches a variable, and evicts the least recently used one if the cache is full. */
  #remember(id: string, watched: Watched): void {
    this.#watched.delete(id);
    this.#watched.set(id, watched);
    if (this.#watched.size > WATCHED_MAX) this.#watched.delete(this.#watched.keys().next().value as string);
  }
}

function noValue(id: string, note: LocalizedText | null): LiveValueView {
  return { id, value: null, atMs: null, note, recent: [] };
}

/**
 * Adds a value to the variable's samples if it has changed, and returns the sample.
 * An unchanged value keeps the arrival time of its first occurrence.
 */
function addSample({ samples }: Watched, dataValue: DataValue): Sample {
  const last = samples.at(-1);
  const isSame = last && sameVariant(last.dataValue.value, dataValue.value) && last.dataValue.statusCode.equals(dataValue.statusCode);
  if (isSame) return { ...last, dataValue };
  const sample = { dataValue, arrivalMs: Date.now(), sinceMs: last && isGood(last.dataValue.statusCode) ? last.arrivalMs : null };
  if (samples.push(sample) > SAMPLES_MAX) samples.shift();
  return sample;
}

function describeLiveValue(watched: Watched, { dataValue, arrivalMs }: Sample, choice: string | undefined): LiveValueView {
  const { variable, recent } = watched;
  const reading = readingOf(dataValue, chosenMoment(choice, dataValue, arrivalMs));
  if (typeof reading === 'string') {
    const note = isGood(dataValue.statusCode)
      ? say`The server sends no timestamped value for this variable.`
      : say`The server marks this value as not good (${dataValue.statusCode.name}).`;
    return { ...noValue(variable.id, note), recent: [...recent] };
  }
  const text = textOfReading(reading.value);
  const isNew = reading.ms !== watched.atMs || Number(text) !== recent.at(-1);
  if (typeof reading.value !== 'string' && isNew && recent.push(Number(text)) > RECENT_MAX) recent.shift();
  watched.atMs = reading.ms;
  const note = reading.ms < PLAUSIBLE_FROM_MS || isAhead(reading, Date.now()) ? say`The machine's clock seems not to be set.` : null;
  const value = visibleLine(text.length > 300 ? `${text.slice(0, 299)}…` : text);
  return { id: variable.id, value, atMs: reading.ms, note, recent: [...recent] };
}
