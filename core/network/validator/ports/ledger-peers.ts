/**
 * Decides which other nodes a validator of the blockchain connects to. Normally these are the *members*, the validators that its ledger
 * (its copy of the chain) lists. Each change of that list begins a new *epoch*. If the ledger is far behind, its members may all be gone. A
 * new validator therefore also dials its *seeds*, the validators at the time of its creation. An existing validator that has fallen behind
 * is dialled by the current validators instead.
 * Invariant: only the ledger makes a node a member. From any other node we accept only blocks, whose certificates we check.
 */
import { randomInt } from 'node:crypto';
import type { Hex } from '../../../base/bytes.ts';
import type { Envelope, Runtime } from '../../../consensus/runtime.ts';
import { lagMax } from '../../../ledger/limits.ts';
import type { OrderedLedger } from '../../../ledger/ordering.ts';
import type { LedgerEpoch } from '../../../ledger/system-transactions.ts';
import type { ListedValidator } from '../../../ledger/validators.ts';
import { PeerProgress, pollFor } from './peer-progress.ts';
import type { PeerAddress, PeerStatus, PeerTransport } from './peer-transport.ts';

/** A list of validators and the number of its epoch, as another node reported them. They are not verified. */
export type Seeds = Pick<LedgerEpoch, 'number' | 'validators'>;

/** `alone` means that no other validator has reported its height. */
export type SyncState = 'alone' | 'catching-up' | 'caught-up';

/**
 * After fetching many blocks at once, this node counts as behind for at least this long.
 * Peers report their heights only now and then, so a large fetch can be the only sign that they are ahead.
 */
const FETCHING_MS = 2_000;
/**
 * The seeds and the ledger can list different addresses for a validator, and either may be wrong.
 * After this many polls without a connected peer, we switch to the other list's addresses.
 */
const LONELY_POLLS_MAX = 24;
/** Blocks can arrive faster than the ledger executes them. They wait in memory and in the vote log, so their number is limited. */
const UNEXECUTED_BLOCKS_MAX = 256;

const pauses = new WeakMap<OrderedLedger, number>();

/** Makes all validators of a ledger ignore fetched blocks, until the returned function is called. */
export function pauseFetching(ledger: OrderedLedger): () => void {
  const add = (count: number): void => void pauses.set(ledger, (pauses.get(ledger) ?? 0) + count);
  add(1);
  return () => add(-1);
}

export class LedgerPeers {
  readonly #ledger: OrderedLedger;
  readonly #ownKey: Hex;
  readonly #transport: PeerTransport;
  readonly #seeds: Seeds | undefined;
  readonly #progress: PeerProgress;
  #version: string | null = null;
  #prefersSeeds = false;
  #lonelyPolls = 0;
  #fetchesUntilMs = 0;
  #listed: ReadonlyMap<Hex, PeerAddress> = new Map();
  #dialled: ReadonlyMap<Hex, PeerAddress> = new Map();

  constructor(ledger: OrderedLedger, ownKey: Hex, transport: PeerTransport, seeds?: Seeds) {
    this.#ledger = ledger;
    this.#ownKey = ownKey;
    this.#transport = transport;
    this.#seeds = seeds;
    this.#progress = new PeerProgress({
      ownHeight: () => this.#height,
      connectionTo: (name) => transport.connectionTo(name),
      nowMs: () => performance.now(),
    });
  }

  /** Whether the ledger or the seeds name this node. */
  has(name: Hex): boolean {
    return this.#dialled.has(name);
  }

  get lag(): number {
    return Math.max(this.#height, ...this.#heights()) - this.#height;
  }

  /**
   * Whether this node has caught up.
   * Higher heights count only if at least half of the peers claim them, so that one lying peer among several cannot change the state.
   */
  get syncState(): SyncState {
    const heights = this.#heights();
    if (heights.length === 0) return 'alone';
    const ahead = heights.filter((height) => height > this.#height + lagMax);
    return 2 * ahead.length >= heights.length || performance.now() < this.#fetchesUntilMs ? 'catching-up' : 'caught-up';
  }

  /** The status of each peer. The byte counters are omitted, because the status is public, and they would reveal each block's size. */
  get statuses(): (Omit<PeerStatus, 'sentBytes' | 'receivedBytes'> & { readonly isCaughtUp: boolean })[] {
    return this.#transport.peers.map(({ sentBytes: _sent, receivedBytes: _received, ...peer }) => ({
      ...peer,
      isCaughtUp: this.#progress.isCaughtUp(peer.name),
    }));
  }

  /**
   * Passes received messages to the consensus, except those that it must not see.
   * Also records the sender's height, and whether we are catching up.
   */
  deliver(from: Hex, envelope: Envelope, runtime: Runtime): void {
    this.#progress.hear(from, envelope);
    // Compare the transport keys, because a forged seed could have a member's name with another key.
    const isSeed = this.#dialled.get(from)?.transportKey !== this.#listed.get(from)?.transportKey;
    const { height } = runtime.final;
    const isPaused = Boolean(pauses.get(this.#ledger)) || height - this.#height >= UNEXECUTED_BLOCKS_MAX;
    const messages = envelope.messages.filter(({ kind }) => (kind === 'blocks' ? !isPaused : !isSeed));
    runtime.receive(from, { ...envelope, messages });
    const blocks = runtime.final.height - height;
    const isBehind = isPaused || blocks > lagMax || (blocks > 0 && this.#seedsInUse().length > 0);
    if (isBehind) this.#fetchesUntilMs = performance.now() + FETCHING_MS;
  }

  /**
   * Asks peers for their heights when that is due.
   * Also requests blocks from one seed and from one connected node of a later epoch, because the consensus itself asks only members.
   */
  poll({ committee, final, machine }: Runtime): void {
    const connected = this.#transport.connected;
    for (const name of connected)
      if (this.#progress.takeProbe(name)) this.#transport.send(name, pollFor(final.height, committee.epoch, machine?.status.view));
    const outsiders = connected.filter((name) => committee.memberWith(name) === undefined);
    const seeds = outsiders.filter((name) => this.has(name) && !this.#listed.has(name));
    const callers = outsiders.filter((name) => this.#progress.epochOf(name) > committee.epoch);
    for (const sources of [seeds, callers])
      if (sources.length > 0) this.#transport.send(sources[randomInt(sources.length)] as Hex, pollFor(final.height + 1, committee.epoch));
    this.#lonelyPolls = connected.some((name) => this.has(name)) ? 0 : this.#lonelyPolls + 1;
    if (this.#lonelyPolls < LONELY_POLLS_MAX) return;
    this.#lonelyPolls = 0;
    this.#prefersSeeds = !this.#prefersSeeds;
    this.#dial();
  }

  /** Updates the transport if the validator list has changed. */
  update(): void {
    const { version, peers } = peersOf(this.#ledger);
    if (version === this.#version) return;
    this.#version = version;
    this.#listed = peers;
    this.#dial();
  }

  #dial(): void {
    const seeds = this.#seedsInUse().map(entryOf);
    this.#dialled = new Map(this.#prefersSeeds ? [...this.#listed, ...seeds] : [...seeds, ...this.#listed]);
    this.#transport.setPeers([...this.#dialled.values()], this.#listed.has(this.#ownKey));
  }

  get #height(): number {
    return this.#ledger.head().header.height;
  }

  #heights(): number[] {
    return [...this.#dialled.keys()].flatMap((name) => this.#progress.heightOf(name) ?? []);
  }

  /** Returns the seeds to dial. There are none once the ledger has reached their epoch, or if this node is a member. */
  #seedsInUse(): readonly ListedValidator[] {
    const seeds = this.#seeds;
    if (seeds === undefined || seeds.number <= this.#ledger.epoch.number || this.#listed.has(this.#ownKey)) return [];
    return seeds.validators.flat();
  }
}

/** Returns the current peers. The returned `version` changes whenever the set of peers may have changed. */
function peersOf(ledger: OrderedLedger): { readonly version: string; readonly peers: ReadonlyMap<Hex, PeerAddress> } {
  const { number, validators: present } = ledger.epoch;
  // Removed validators stay connected until the new epoch has a final block.
  // If a node missed the change of validators, it may know only the removed ones. It needs them in order to catch up.
  const previousEpoch = ledger.head().header.epoch < number ? ledger.epochAt(number - 1) : undefined;
  const connections = new Set(present.flat().map(({ transportKey }) => transportKey));
  const removedValidators = (previousEpoch?.validators ?? []).flat().filter(({ transportKey }) => !connections.has(transportKey));
  return { version: `${number} ${previousEpoch === undefined}`, peers: new Map([...removedValidators, ...present.flat()].map(entryOf)) };
}

function entryOf({ key, transportKey, host, port }: ListedValidator): [Hex, PeerAddress] {
  return [key as Hex, { name: key as Hex, transportKey: transportKey as Hex, host, port }];
}
