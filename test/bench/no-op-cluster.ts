/**
 * Runs consensus without executing transactions. All nodes run in this process, have their own keys and connect over TLS on loopback.
 * The nodes form groups, whose number and size determine the protocol. With several groups of several nodes, the protocol is RBFT.
 * If each group has one node, the protocol is plain PBFT. With a single group, it is plain Raft with signatures.
 */
import { createHash, generateKeyPairSync, type KeyObject, randomInt } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { concatBytes, fromHex, type Hex, toBigEndian, toHex } from '../../core/base/bytes.ts';
import { tickMs } from '../../core/consensus/limits.ts';
import type { ProposedBlock } from '../../core/consensus/proposal.ts';
import type { Message } from '../../core/consensus/rbft/message.ts';
import { type ConsensusLedger, type Envelope, Runtime, type VoteLog } from '../../core/consensus/runtime.ts';
import type { Verify } from '../../core/consensus/signing.ts';
import { filesIn } from '../../core/network/validator/ports/log-files.ts';
import { PeerTransport } from '../../core/network/validator/ports/peer-transport.ts';
import { publicKeyName } from '../../core/network/validator/ports/transport-certificate.ts';
import { FileVoteLog } from '../../core/network/validator/ports/vote-log.ts';
import { rememberingVerifier, signerOf } from '../../core/platform/system/node-ed25519.ts';
import { Seeded } from '../simulator/seeded.ts';
import type { Speed } from './speeds.ts';
import { type Spread, spreadOf } from './spread.ts';

const host = '127.0.0.1';
export const transactionsPerBlock = 200;
/** Roughly the size of a transaction that transfers coins. */
export const transactionBytes = 110;
const startMsMax = 120_000;
/** A measurement includes at least this many blocks, even if it then takes longer than `measureMs`. */
const measuredBlocksMin = 10;
const silenceMsMax = 120_000;
/** Results of a run in real time. */
export interface MeasuredFigures extends Speed {
  /** The time from when one node builds a block until any node has committed it. */
  readonly firstFinalMs: Spread;
  readonly viewChanges: number;
}

/** The work of all nodes together. */
export interface Counts {
  /** Messages that carry a proposal, a vote or a certificate. */
  messages: number;
  /** Heartbeats, Raft acknowledgements and polls. */
  otherMessages: number;
  signatures: number;
  /** The number of signature checks. Each node checks the same signature only once. */
  verifications: number;
}

/** When a block was built, and when the first and the last node committed it. */
interface FinalBlock {
  readonly builtMs: number;
  readonly firstMs: number;
  readonly lastMs: number;
}

interface Identity {
  readonly name: Hex;
  readonly consensus: KeyObject;
  readonly transport: KeyObject;
}

/** A vote log that discards its records. */
const inMemory: VoteLog = { append: (_records, done) => done() };

/** State shared by all nodes of a cluster. */
export class Cluster {
  readonly genesisHash: Hex;
  readonly identities: readonly Identity[];
  readonly counts: Counts = { messages: 0, otherMessages: 0, signatures: 0, verifications: 0 };
  /** The blocks that every node has committed. */
  readonly finalBlocks: FinalBlock[] = [];
  /** Whether the nodes' ledgers report that they have pending transactions. The nodes build blocks only while this is true. */
  isOn = false;
  readonly #members: readonly (readonly Uint8Array[])[];
  readonly #nowMs: () => number;
  readonly #pending = new Map<Hex, { readonly builtMs: number; readonly commitsMs: number[] }>();
  readonly #random = new Seeded(1);

  constructor(groups: readonly number[], nowMs: () => number) {
    this.#nowMs = nowMs;
    this.genesisHash = toHex(createHash('sha256').update(`bench ${groups.join()}`).digest());
    const identities = groups.map((members) => Array.from({ length: members }, () => newIdentity()));
    this.identities = identities.flat();
    this.#members = identities.map((group) => group.map(({ name }) => fromHex(name)));
  }

  /** Creates the runtime of one node from its transport, vote log and signature verifier. */
  runtime(
    { name, consensus }: Identity,
    send: (to: Hex, envelope: Envelope) => void,
    {
      log = inMemory,
      verify = countingVerifier(this.counts),
    }: { readonly log?: VoteLog | undefined; readonly verify?: Verify | undefined } = {},
  ): Runtime {
    const { counts } = this;
    const sign = signerOf(consensus);
    const ledger = new NoOpLedger(
      this.genesisHash,
      () => this.isOn,
      (hash) => this.#pending.set(hash, { builtMs: this.#nowMs(), commitsMs: [] }),
      (hash) => this.#onCommitted(hash),
    );
    return new Runtime({
      genesisHash: this.genesisHash,
      members: this.#members,
      key: name,
      sign: (message) => {
        counts.signatures++;
        return sign(message);
      },
      verify,
      isWellFormed: ({ hash, bytes }) => hash === hashOf(bytes),
      random: (bound) => this.#random.below(bound),
      restored: [],
      needsRecovery: false,
      onRecovered: () => undefined,
      log,
      ledger,
      send: (to, envelope) => {
        for (const message of envelope.messages)
          if (isOfBlock(message)) counts.messages++;
          else counts.otherMessages++;
        send(to, envelope);
      },
      onRefused: (_from, kind) => {
        throw new Error(`a message of the kind ${kind} was refused`);
      },
      onEvidence: () => {
        throw new Error('an honest node was accused of misbehaviour');
      },
    });
  }

  #onCommitted(hash: Hex): void {
    const block = this.#pending.get(hash);
    if (block === undefined) throw new Error('a node committed a block that nobody built');
    block.commitsMs.push(this.#nowMs());
    if (block.commitsMs.length < this.identities.length) return;
    this.#pending.delete(hash);
    this.finalBlocks.push({ builtMs: block.builtMs, firstMs: Math.min(...block.commitsMs), lastMs: Math.max(...block.commitsMs) });
  }
}

interface MeasureOptions {
  readonly warmMs: number;
  readonly measureMs: number;
  /** If set, each vote is written to this folder before it is sent. */
  readonly folder?: string;
  /** Whether the members of a group reuse the results of each other's signature checks. Validators that run in one process do that. */
  readonly sharesChecks?: boolean;
}

/** Measures a cluster's speed under full load, over TLS on loopback. */
export async function measureCluster(
  groups: readonly number[],
  { warmMs, measureMs, folder, sharesChecks = false }: MeasureOptions,
): Promise<MeasuredFigures> {
  const cluster = new Cluster(groups, () => performance.now());
  const nodes: {
    readonly runtime: Runtime;
    readonly transport: PeerTransport;
    readonly log: FileVoteLog | undefined;
    readonly ticking: NodeJS.Timeout;
  }[] = [];
  const addresses: { name: Hex; transportKey: Hex; host: string; port: number }[] = [];
  const verifiers = groups.flatMap((members) => {
    const shared = sharesChecks ? rememberingVerifier() : undefined;
    return new Array<Verify | undefined>(members).fill(shared);
  });
  try {
    for (const [position, identity] of cluster.identities.entries()) {
      const transport: PeerTransport = await PeerTransport.start({
        name: identity.name,
        privateKey: identity.transport,
        genesisHash: cluster.genesisHash,
        host,
        port: 0,
        onEnvelope: (from, envelope) => runtime.receive(from, envelope),
        random: () => randomInt(2 ** 32) / 2 ** 32,
      });
      addresses.push({ name: identity.name, transportKey: publicKeyName(identity.transport), host, port: transport.port });
      const log = folder === undefined ? undefined : await openLog(join(folder, identity.name), () => runtime.final.height);
      const send = (to: Hex, envelope: Envelope): void => transport.send(to, envelope);
      const runtime: Runtime = cluster.runtime(identity, send, { log, verify: verifiers[position] });
      nodes.push({ runtime, transport, log, ticking: setInterval(() => setImmediate(() => runtime.tick()), tickMs) });
    }
    for (const { transport } of nodes) transport.setPeers(addresses);
    const isConnected = ({ runtime, transport }: (typeof nodes)[number]) =>
      transport.peers.every(({ state }) => state === 'connected') && runtime.machine?.status.leader !== null;
    const begunMs = performance.now();
    while (!nodes.every(isConnected)) {
      if (performance.now() - begunMs > startMsMax) throw new Error('the nodes did not all find each other');
      await delay(tickMs);
    }
    cluster.isOn = true;
    for (const { runtime } of nodes) runtime.notifyExecutable();
    const first = nodes[0]?.runtime as Runtime;
    const view = () => first.machine?.status.view ?? 0;
    await delay(warmMs);
    const before = { height: first.final.height, view: view(), ms: performance.now() };
    cluster.finalBlocks.length = 0;
    const blocks = () => first.final.height - before.height;
    while (performance.now() - before.ms < measureMs || blocks() < measuredBlocksMin) {
      if (performance.now() - before.ms > measureMs + silenceMsMax) throw new Error(`only ${blocks()} blocks became final`);
      await delay(tickMs);
    }
    return {
      blocksPerSecond: (1_000 * blocks()) / (performance.now() - before.ms),
      finalMs: medianFinalMs(cluster.finalBlocks),
      firstFinalMs: spreadOf(cluster.finalBlocks.map(({ builtMs, firstMs }) => firstMs - builtMs)),
      viewChanges: view() - before.view,
    };
  } finally {
    for (const { ticking } of nodes) clearInterval(ticking);
    await Promise.all(nodes.map(({ transport }) => transport.close()));
    await Promise.all(nodes.map(({ log }) => log?.close()));
  }
}

export function medianFinalMs(blocks: readonly FinalBlock[]): number {
  return spreadOf(blocks.map(({ builtMs, lastMs }) => lastMs - builtMs)).p50;
}

async function openLog(folder: string, heightOf: () => number): Promise<FileVoteLog> {
  mkdirSync(folder);
  const files = filesIn(folder);
  const logId = await FileVoteLog.create(files);
  let isOpen = false;
  const settledHeight = () => (isOpen ? heightOf() : 0);
  const onFailure = (error: unknown): never => {
    throw error;
  };
  const { log } = await FileVoteLog.open({ files, logId, settledHeight, onFailure });
  isOpen = true;
  return log;
}

function newIdentity(): Identity {
  const consensus = generateKeyPairSync('ed25519').privateKey;
  const transport = generateKeyPairSync('ed25519').privateKey;
  return { name: publicKeyName(consensus), consensus, transport };
}

/** Returns a signature verifier for one node. The verifier counts each distinct signature once. */
export function countingVerifier(counts: Counts, verify = rememberingVerifier()): Verify {
  const met = new Set<string>();
  return (publicKey, message, signature) => {
    const cacheKey = Buffer.from(signature).toString('latin1');
    if (!met.has(cacheKey)) {
      met.add(cacheKey);
      counts.verifications++;
    }
    return verify(publicKey, message, signature);
  };
}

function isOfBlock(message: Message): boolean {
  switch (message.kind) {
    case 'pre-prepare':
    case 'vote':
    case 'group-vote':
    case 'certificate':
    case 'view-change':
    case 'new-view':
      return true;
    case 'raft':
      return message.message.kind === 'append' && message.message.entries.length > 0;
    default:
      return false;
  }
}

function hashOf(bytes: Uint8Array): Hex {
  return toHex(createHash('sha256').update(bytes).digest());
}

/** A ledger that proposes full blocks while `isOn` returns true, and executes nothing. */
class NoOpLedger implements ConsensusLedger {
  height = 0;
  #headHash: Hex;
  readonly #isOn: () => boolean;
  readonly #onBuilt: (hash: Hex) => void;
  readonly #onFinal: (hash: Hex) => void;
  readonly #filling = new Uint8Array(transactionsPerBlock * transactionBytes).fill(7);

  constructor(genesisHash: Hex, isOn: () => boolean, onBuilt: (hash: Hex) => void, onFinal: (hash: Hex) => void) {
    this.#headHash = genesisHash;
    this.#isOn = isOn;
    this.#onBuilt = onBuilt;
    this.#onFinal = onFinal;
  }

  get hasExecutable(): boolean {
    return this.#isOn();
  }

  execute(_block: ProposedBlock, _isFresh: boolean, done: (isValid: boolean) => void): void {
    done(true);
  }

  build({ height, view, parentHash }: Parameters<ConsensusLedger['build']>[0], done: (block: ProposedBlock | null) => void): void {
    if (parentHash !== this.#headHash || !this.#isOn()) {
      done(null);
      return;
    }
    const bytes = concatBytes(toBigEndian(BigInt(height), 8), fromHex(parentHash), this.#filling);
    const hash = hashOf(bytes);
    this.#onBuilt(hash);
    done({ hash, height, parentHash, view, nextMembers: null, bytes });
  }

  commit(block: ProposedBlock, _certificate: unknown, done: () => void): void {
    this.height = block.height;
    this.#headHash = block.hash;
    this.#onFinal(block.hash);
    done();
  }

  read(_fromHeight: number, done: (blocks: readonly never[], epoch: number) => void): void {
    done([], 0);
  }

  accept(): boolean {
    return false;
  }

  isPending(): boolean {
    return false;
  }

  executable(): readonly Uint8Array[] {
    return [];
  }
}
