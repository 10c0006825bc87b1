/**
 * Checks that a new validator has caught up, before it gets a vote. One that cannot vote weakens its group, and can stop the chain for good.
 * We call it as its peers will, so the check also covers its host, port and transport key.
 */
import { generateKeyPairSync } from 'node:crypto';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { type Sentence, say, sentenceOf } from '../../base/sentence.ts';
import { pollMs } from '../../consensus/limits.ts';
import type { MembershipOrder } from '../../ledger/system-transactions.ts';
import type { ListedValidator, ValidatorList } from '../../ledger/validators.ts';
import { asking } from '../chain/contract-events.ts';
import type { ChainProvider } from '../chain/ethers-provider.ts';
import { poll } from '../system/polling.ts';
import { heightShownBy, pollFor } from './peer-progress.ts';
import { PeerTransport } from './peer-transport.ts';
import { publicKeyName } from './transport-certificate.ts';

/** A validator that has just been started gets this time. It is below the timeout of a request between authorities. */
const WAIT_MS = 8_000;

/**
 * Checks that the validator which `order` adds to `present` has the newest block. Does nothing if the order adds no new key.
 * @param knownHeight a height that other nodes report, in case the node of `provider` lags
 * @throws AppError `MEMBERSHIP_CHANGE_REFUSED`, `CHAIN_UNREACHABLE`
 */
export async function requireCaughtUp(
  provider: ChainProvider,
  present: ValidatorList,
  order: MembershipOrder,
  knownHeight = 0,
): Promise<void> {
  const keys = new Set(present.flat().map(({ key }) => key));
  const learner = order.validators.flat().find(({ key }) => !keys.has(key));
  if (learner === undefined) return;
  const newest = Math.max(knownHeight, await asking(() => provider.getBlockNumber())());
  const { height, fault } = await askHeight(learner, order.genesisHash, newest);
  if (height !== null && height >= newest) return;
  if (height === null)
    throw notReady(
      fault ? say`The new validator does not answer. ${sentenceOf(fault.sentences.what)}` : say`The new validator does not answer.`,
      say`Start it, and make sure that the authorities and this computer can reach its port. Then repeat the step.`,
    );
  throw notReady(
    say`The new validator has not caught up: it lacks block ${newest}.`,
    say`Repeat the step when it has all blocks. If it fetches none, create it again from the current network file.`,
  );
}

/** Connects as an observer, and asks for the block `wanted` until it comes. The height is null if no connection was made. */
async function askHeight({ key, transportKey, host, port }: ListedValidator, genesisHash: Hex, wanted: number) {
  const name = key as Hex;
  const { privateKey } = generateKeyPairSync('ed25519');
  let height = 0;
  const transport = await PeerTransport.start({
    name: publicKeyName(privateKey),
    privateKey,
    genesisHash,
    host: '127.0.0.1',
    port: 0,
    limits: { observersMax: 0, retryMaxMs: 500 },
    random: () => 1,
    onEnvelope: (_, { messages }) => {
      for (const message of messages) height = Math.max(height, heightShownBy(message) ?? 0);
    },
  });
  try {
    transport.setPeers([{ name, transportKey: transportKey as Hex, host, port }], false);
    const hasBlock = async () => {
      transport.send(name, pollFor(wanted, 0));
      return (transport.connected.length > 0 && height >= wanted) || undefined;
    };
    await poll(hasBlock, { everyMs: 50, mostMs: pollMs, forMs: WAIT_MS });
    return { height: transport.connected.length > 0 ? height : null, fault: transport.peers[0]?.fault };
  } finally {
    await transport.close();
  }
}

function notReady(what: Sentence, remedy: Sentence): AppError {
  return new AppError('MEMBERSHIP_CHANGE_REFUSED', { what, consequence: 'Nothing was sent; the validators are as before.', remedy });
}
