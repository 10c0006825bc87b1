/**
 * Validators are the servers that vote on the blockchain's blocks. Their list is changed by an *order*, which the authorities (the services
 * of the operating companies) sign. Before an order is signed, this file checks that the validators are reachable and have caught up,
 * because otherwise the order could stop the chain permanently. A *learner* is a new validator that fetches blocks, but does not vote yet.
 * We connect to the validators as their peers will, so the check also covers their hosts, ports and TLS keys.
 */
import { generateKeyPairSync } from 'node:crypto';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { hostAndPort } from '../../../base/hosts.ts';
import { listed, type Sentence, say, sentenceOf } from '../../../base/sentence.ts';
import { pollMs } from '../../../consensus/limits.ts';
import { resilienceOf } from '../../../consensus/resilience.ts';
import type { MembershipOrder } from '../../../ledger/system-transactions.ts';
import { isSameValidator, type ListedValidator, type ValidatorList } from '../../../ledger/validators.ts';
import type { ChainProvider } from '../../../platform/chain/connection/ethers-provider.ts';
import { withChainErrors } from '../../../platform/chain/contracts/contract-events.ts';
import { poll } from '../../../platform/system/polling.ts';
import type { PeerFault } from './peer-faults.ts';
import { heightShownBy, pollFor } from './peer-progress.ts';
import { type PeerAddress, PeerTransport } from './peer-transport.ts';
import { publicKeyName } from './transport-certificate.ts';

/** How long we wait for a validator, which may have just started. This is less than the timeout of a request between authorities. */
const WAIT_MS = 8_000;
const consequence = 'Nothing was sent; the validators are as before.';

type Chain = Pick<ChainProvider, 'getBlockNumber'>;

/** What the check has found out about one validator so far. */
interface Report {
  readonly validator: ListedValidator;
  /** Whether a TLS handshake has proved the validator's transport key. */
  hasShownKey: boolean;
  hasConnected: boolean;
  hasBlock: boolean;
  fault: PeerFault | null;
}

/**
 * Checks that the validator which `order` adds to `present` has the newest block.
 * If the order adds or removes a group of validators, all validators of the next list must have that block.
 * @param knownHeight a height that other nodes report, in case the node of `chain` lags
 * @throws AppError `MEMBERSHIP_CHANGE_REFUSED`, `CHAIN_UNREACHABLE`
 */
export async function requireCaughtUp(chain: Chain, present: ValidatorList, order: MembershipOrder, knownHeight = 0): Promise<void> {
  const keys = new Set(present.flat().map(({ key }) => key));
  const needed = order.validators.flat().filter(({ key }) => order.changesGroups || !keys.has(key));
  if (needed.length === 0) return;
  const newest = Math.max(knownHeight, await withChainErrors(() => chain.getBlockNumber())());
  const [blocking] = await probe(needed, order.genesisHash, newest, (reports) => reports.filter(({ hasBlock }) => !hasBlock));
  if (blocking !== undefined) throw order.changesGroups ? notReady(blocking, newest) : learnerNotReady(blocking, newest);
}

/**
 * Checks that a quorum of the next list has the newest block, and also each validator that the order adds or moves.
 * @throws AppError `MEMBERSHIP_CHANGE_REFUSED`, `CHAIN_UNREACHABLE`
 */
export async function requireQuorumAfter(chain: Chain, present: ValidatorList, order: MembershipOrder): Promise<void> {
  const newest = await withChainErrors(() => chain.getBlockNumber())();
  const next = withMovedPort(present, order.validators);
  const [blocking] = await probe(next.flat(), order.genesisHash, newest, (reports) => {
    const missing = reports.filter(({ hasBlock }) => !hasBlock);
    const changed = missing.filter(({ validator }) => !present.flat().some((known) => isSameValidator(known, validator)));
    const strengths = next.map((group) => ({
      members: group.length,
      able: group.length - missing.filter(({ validator }) => group.includes(validator)).length,
    }));
    return changed.length > 0 || resilienceOf(strengths).makesBlocks ? changed : missing;
  });
  if (blocking !== undefined) throw notReady(blocking, newest);
}

/**
 * Checks that no other copy of a validator answers at its address. Call it before the validator listens.
 * @throws AppError `VALIDATOR_RUNS_TWICE`
 */
export async function requireOnlyCopy(validator: ListedValidator, genesisHash: Hex): Promise<void> {
  // A busy validator drops some callers, before or after the handshake.
  const mayRun = ({ fault, hasShownKey }: Report) => hasShownKey || fault === null || fault.data.reason === 'ECONNRESET';
  const [copy] = await probe([validator], genesisHash, 0, (reports) => reports.filter(mayRun));
  if (!copy?.hasShownKey) return;
  throw new AppError('VALIDATOR_RUNS_TWICE', {
    what: say`The original of this restored validator still runs at ${hostAndPort(validator)}.`,
    consequence: 'The restored validator was not started, because two validators with one key would vote twice.',
    remedy: 'Stop the original for good, or delete the restored folder.',
  });
}

/**
 * Returns `next` with the addresses at which the validators really are.
 * Validators that share a port move together, but an order lists only one of them at the new address.
 */
function withMovedPort(present: ValidatorList, next: ValidatorList): ValidatorList {
  const isAt = (left: ListedValidator, right: ListedValidator) => left.host === right.host && left.port === right.port;
  for (const former of present.flat()) {
    const moved = next.flat().find((validator) => validator.key === former.key && !isAt(validator, former));
    if (moved === undefined) continue;
    const { host, port } = moved;
    return next.map((group) => group.map((validator) => (isAt(validator, former) ? { ...validator, host, port } : validator)));
  }
  return next;
}

/**
 * Connects to the validators as an observer (a peer that does not vote), and asks each for the block at `requiredHeight`.
 * It repeats this until `selectBlocking` returns no report, or until the timeout. Returns the reports that `selectBlocking` still returns.
 */
async function probe(
  validators: readonly ListedValidator[],
  genesisHash: Hex,
  requiredHeight: number,
  selectBlocking: (reports: readonly Report[]) => Report[],
): Promise<Report[]> {
  const reports = validators.map(
    (validator): Report => ({ validator, hasShownKey: false, hasConnected: false, hasBlock: false, fault: null }),
  );
  const reportOf = (name: Hex) => reports.find(({ validator }) => validator.key === name) as Report;
  const { privateKey } = generateKeyPairSync('ed25519');
  const transport = await PeerTransport.start({
    name: publicKeyName(privateKey),
    privateKey,
    genesisHash,
    host: '127.0.0.1',
    port: 0,
    limits: { observersMax: 0, retryMaxMs: 500 },
    random: () => 1,
    onCertificate: (name) => {
      reportOf(name).hasShownKey = true;
    },
    onEnvelope: (name, { messages }) => {
      reportOf(name).hasBlock ||= messages.some((message) => (heightShownBy(message) ?? 0) >= requiredHeight);
    },
  });
  const ask = async () => {
    // Disconnect from the validators that have answered, because each admits only a few observers, and all authorities run this check at
    // once.
    transport.setPeers(reports.filter(({ hasBlock }) => !hasBlock).map(addressOf), false);
    for (const { name, state, fault } of transport.peers) {
      const report = reportOf(name);
      report.fault = fault;
      report.hasConnected ||= state === 'connected';
      // Block 0 needs no request, because the connection's greeting has already confirmed the genesis block.
      report.hasBlock = requiredHeight === 0 && report.hasConnected;
      transport.send(name, pollFor(requiredHeight, 0));
    }
    return selectBlocking(reports).length === 0 || reports.every(({ hasBlock }) => hasBlock) || undefined;
  };
  await poll(ask, { everyMs: 50, mostMs: pollMs, forMs: WAIT_MS, awaited: 'the new validators to catch up' }).finally(() =>
    transport.close(),
  );
  return selectBlocking(reports);
}

function addressOf({ validator: { key, transportKey, host, port } }: Report): PeerAddress {
  return { name: key as Hex, transportKey: transportKey as Hex, host, port };
}

function learnerNotReady({ hasConnected, fault }: Report, newest: number): AppError {
  if (hasConnected)
    return refused(
      say`The new validator has not caught up: it lacks block ${newest}.`,
      say`Repeat the step when the new validator has all blocks. If it fetches no blocks, create the validator again from the current network file.`,
    );
  return unreachable(
    fault ? say`The new validator does not answer. ${sentenceOf(fault.sentences.what)}` : say`The new validator does not answer.`,
  );
}

function notReady({ validator, hasConnected, fault }: Report, newest: number): AppError {
  const address = hostAndPort(validator);
  if (hasConnected)
    return refused(
      say`The validator at ${address} has not caught up: it lacks block ${newest}.`,
      say`Wait until it has all blocks. If it fetches none, check that it can reach the other validators.`,
    );
  const silence = say`The validator at ${address} does not answer.`;
  return unreachable(fault ? listed([silence, sentenceOf(fault.sentences.what)], ' ') : silence);
}

function unreachable(what: Sentence): AppError {
  return refused(
    what,
    say`Start the validator, and make sure that its port can be reached from this computer and from the network's authority services. Then repeat the step.`,
  );
}

function refused(what: Sentence, remedy: Sentence): AppError {
  return new AppError('MEMBERSHIP_CHANGE_REFUSED', { what, consequence, remedy });
}
