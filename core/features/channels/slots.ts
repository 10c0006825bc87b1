/**
 * Sends and receives the messages of channels through the storage nodes' slots (docs/spec/channels.md#slots).
 * A node can lose, withhold or invent a slot, so the caller must authenticate each message, and repeat what is not acknowledged.
 */
import { isDeepStrictEqual } from 'node:util';
import { AppError, isAppError } from '../../base/app-error.ts';
import type { ErrorCode } from '../../base/error-codes/index.ts';
import { LastRead } from '../../platform/member/home/node-news.ts';
import type { TradingHome } from '../../platform/member/home/ports.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import { failureToReport, resultsOf } from '../../platform/rules/messages/service-ports.ts';
import type { Network, NetworkProxy } from '../../platform/rules/network/network-file.ts';
import type { Task } from '../../platform/scheduler/task.ts';
import { inFairOrder, type ListedSlot, type Slot, slotKey, slotSchema, slotTag } from './rules/slots.ts';
import { SlotNode } from './slot-node.ts';

export type { ListedSlot, Slot };

type SlotHome = Pick<TradingHome, 'network' | 'keysOf' | 'proxies'>;
type Listener = (slots: readonly ListedSlot[]) => void;

interface PseudonymSlots {
  readonly nodes: readonly SlotNode[];
  /** The list that each listener has last received. */
  readonly listeners: Map<Listener, readonly ListedSlot[] | null>;
  watcher?: Task | undefined;
}

const POLL_MS = 5000;
const noRoomCodes: readonly ErrorCode[] = ['SLOTS_FULL', 'PROXY_QUOTA_EXCEEDED', 'PROXY_STORAGE_FULL'];
const slotsOfHomes = new WeakMap<SlotHome, Map<number, PseudonymSlots>>();

/**
 * Puts a message into a slot at one storage node, at one node of each company, or at all nodes. Succeeds if at least one node has taken it.
 * @throws AppError `SLOTS_FULL`, `PROXY_SLOT_REFUSED`, `SERVICE_*`
 */
export async function putSlot(
  openHome: SlotHome,
  pseudonymIndex: number,
  address: Pick<Slot, 'kind' | 'name' | 'recipient' | 'offerId'>,
  message: Uint8Array,
  spread: 'one' | 'companies' | 'all',
): Promise<void> {
  const state = slotsOf(openHome, pseudonymIndex);
  const sender = openHome.keysOf(pseudonymIndex).account.address;
  const slot = slotSchema.parse({ ...address, sender, bytes: message.length, tag: slotTag(message) });
  const preferred = state.nodes.toSorted((left, right) => Number(left.isFailing) - Number(right.isFailing));
  const groups = Map.groupBy(preferred, ({ company, index }) => ({ one: '', companies: company, all: index })[spread]);
  const targets = [...groups.values()].map((nodes) => ({
    nodes,
    giveUpIfSilent(signal: AbortSignal) {
      for (const node of nodes) node.giveUpIfSilent(signal);
    },
  }));
  const failures = await failuresOf(targets, ({ nodes }) => putAtFirst(nodes, slot, message));
  if (failures.length === targets.length) throw notSentError(failures);
  state.watcher?.wake();
}

/**
 * Lists the slots that the pseudonym has sent or can receive, in an order in which the senders take turns.
 * A slot appears several times if the nodes hold different messages in it. A node that fails is left out. Throws if all nodes fail.
 */
export async function listSlots(openHome: SlotHome, pseudonymIndex: number): Promise<ListedSlot[]> {
  const state = slotsOf(openHome, pseudonymIndex);
  return readLists(state.nodes, state.nodes);
}

/** Returns a listed message, checked against its tag. Returns null if it is gone or larger than `bytesMax`. Throws if its nodes fail. */
export async function fetchSlot(
  openHome: SlotHome,
  pseudonymIndex: number,
  slot: ListedSlot,
  bytesMax: number,
): Promise<Uint8Array | null> {
  if (slot.bytes > bytesMax) return null;
  const failures: AppError[] = [];
  for (const node of holdersOf(slotsOf(openHome, pseudonymIndex), slot)) {
    const message = await node.fetch(slot).catch(collectInto(failures));
    if (message !== null) return message;
  }
  if (failures.length > 0) throw failureToReport(failures);
  return null;
}

/** Deletes a listed message, but not a newer one in the same slot. Throws if one of its nodes fails, after trying all of them. */
export async function deleteSlot(openHome: SlotHome, pseudonymIndex: number, slot: ListedSlot): Promise<void> {
  const state = slotsOf(openHome, pseudonymIndex);
  const failures = await failuresOf(holdersOf(state, slot), (node) => node.delete(slot));
  state.watcher?.wake();
  if (failures.length > 0) throw failureToReport(failures);
}

/** Calls `listener` with the pseudonym's slots as soon as they are known, and after each change. Returns a function that stops this. */
export function watchSlots(member: MemberContext, pseudonymIndex: number, listener: Listener): () => void {
  const state = slotsOf(member.openHome, pseudonymIndex);
  state.listeners.set(listener, null);
  state.watcher ??= addWatcher(member, pseudonymIndex, state);
  state.watcher.start();
  return () => {
    state.listeners.delete(listener);
    if (state.listeners.size === 0) state.watcher?.pause();
  };
}

function addWatcher({ scheduler, openHome }: MemberContext, pseudonymIndex: number, { nodes, listeners }: PseudonymSlots): Task {
  const { news, network, clock } = openHome;
  const watched = nodes.map((node) => {
    const listed = network.proxies.filter(({ index }) => index === node.index);
    return { node, lastList: new LastRead(clock), markerOf: () => news.marker('slots', pseudonymIndex, listed) };
  });
  let polledMs = 0;
  let latest: readonly ListedSlot[] = [];
  const run = async () => {
    const isPollDue = Math.abs(clock.nowMs() - polledMs) >= POLL_MS;
    if (isPollDue) polledMs = clock.nowMs();
    for (const { node, lastList, markerOf } of watched) {
      const marker = node.isListed ? markerOf() : undefined;
      const markStale = async () => {
        node.isStale = true;
      };
      if (isPollDue || marker !== undefined) await lastList.get(marker, markStale);
    }
    const isOffline = !nodes.some(({ isListed }) => isListed);
    const slots = await readLists(nodes, isOffline ? nodes : nodes.filter(({ isStale }) => isStale));
    if (!isDeepStrictEqual(latest, slots)) latest = slots;
    for (const [listener, known] of listeners) {
      if (known === latest) continue;
      listeners.set(listener, latest);
      listener(latest);
    }
    return POLL_MS;
  };
  const task = scheduler.add({ name: 'waiting messages', run, topics: [], isInterruptible: true });
  for (const { markerOf } of watched) news.watch(markerOf, () => task.wake());
  return task;
}

function slotsOf(openHome: SlotHome, pseudonymIndex: number): PseudonymSlots {
  const ofHome = slotsOfHomes.getOrInsert(openHome, new Map());
  return ofHome.getOrInsertComputed(pseudonymIndex, () => ({ nodes: connect(openHome, pseudonymIndex), listeners: new Map() }));
}

function connect({ network, keysOf, proxies }: SlotHome, pseudonymIndex: number): SlotNode[] {
  const keys = keysOf(pseudonymIndex);
  return proxies(keys).map((client, position) => {
    const listed = network.proxies[position] as NetworkProxy;
    return new SlotNode(client, listed.index, companyOf(network, listed), keys.account.address);
  });
}

/** If the network file lists no company for a storage node, its host stands for the company. */
function companyOf({ nodes = [] }: Network, { signingKey, url }: NetworkProxy): string {
  return nodes.find(({ storage }) => storage.includes(signingKey))?.account ?? new URL(url).hostname;
}

const holdersOf = ({ nodes }: PseudonymSlots, slot: ListedSlot) => nodes.filter(({ index }) => slot.nodes.includes(index));

/** Updates the lists of the nodes in `asked`, and merges the lists of all `nodes`. */
async function readLists(nodes: readonly SlotNode[], asked: readonly SlotNode[]): Promise<ListedSlot[]> {
  const failures = await failuresOf(asked, (node) => node.list());
  const listed = nodes.filter(({ isListed }) => isListed);
  if (listed.length === 0 && failures.length > 0) throw failureToReport(failures);
  const merged = new Map<string, Slot & { nodes: number[] }>();
  for (const node of listed)
    for (const [key, slot] of node.slots) {
      // All fields must agree. Otherwise one node could spoil a message that another holds, for example by naming a wrong offer.
      const id = `${key}/${slot.tag}/${slot.bytes}/${slot.offerId}`;
      merged.getOrInsertComputed(id, () => ({ ...slot, nodes: [] })).nodes.push(node.index);
    }
  return inFairOrder(merged.values());
}

/** Tries the nodes in turn, until one takes the message. */
async function putAtFirst(nodes: readonly SlotNode[], slot: Slot, message: Uint8Array): Promise<void> {
  const failures: AppError[] = [];
  for (const node of nodes) {
    if ((await node.put(slot, message).catch(collectInto(failures))) === null) continue;
    // An earlier message may have gone to another node. If deleting it fails, it expires, and readers prefer the newer one.
    for (const other of nodes.filter((other) => other !== node && other.isListed)) {
      const earlier = other.slots.get(slotKey(slot));
      if (earlier !== undefined && earlier.tag !== slot.tag) await other.delete(earlier).catch(collectInto(failures));
    }
    return;
  }
  throw failureToReport(failures);
}

/** Calls the nodes at once. After the first success, it does not wait for nodes that are completely silent. */
async function failuresOf<Node extends object>(nodes: readonly Node[], call: (node: Node) => Promise<void>): Promise<AppError[]> {
  const failures: AppError[] = [];
  for await (const result of resultsOf(nodes, call, (successes) => successes > 0)) if ('failure' in result) failures.push(result.failure);
  return failures;
}

function collectInto(failures: AppError[]): (error: unknown) => null {
  return (error) => {
    if (!isAppError(error)) throw error;
    failures.push(error);
    return null;
  };
}

function notSentError(failures: readonly AppError[]): AppError {
  const cause = failureToReport(failures) as AppError;
  if (!noRoomCodes.includes(cause.code)) return cause;
  const { what, remedy } = cause.sentences;
  return new AppError(
    'SLOTS_FULL',
    { what, consequence: 'Your data stays on this computer, and is sent when there is room.', remedy },
    { cause },
  );
}
