/** The table of lies about the story. Most would release a key, delete data or repeat a payment if they were believed. */
import { toBeHex } from 'ethers';
import { fromHex, type Hex } from '../../../../core/base/bytes.ts';
import type { BlockCertificate, BlockHeader } from '../../../../core/ledger/block.ts';
import { RpcError, rpcErrorCodes } from '../../../../core/ledger/json-rpc.ts';
import type { OrderedLedger } from '../../../../core/ledger/ordering.ts';
import type { Log } from '../../../../core/ledger/receipt.ts';
import type { StartOrdering } from '../../../../core/network/validator/validator.ts';
import { abiOf } from '../../../../core/platform/chain/contracts/contract-artifacts.ts';
import { listed } from '../../consensus/listed-validators.ts';
import { certificateFor, certified } from '../certified-proposer.ts';
import {
  type Batch,
  changingBlocks,
  changingReceipts,
  droppedEvents,
  failedReceipts,
  hiddenReceipts,
  hugeHeight,
  inventedReceipts,
  lowGasEstimates,
  missingTrieNode,
  otherCode,
  receiptsIn,
  skippingBlock,
  withoutProofs,
} from '../lies.ts';
import { alone, LocalProposer } from '../local-proposer.ts';
import { type Ask, changing, endless, type Lie, together } from '../lying-node.ts';
import { addBlock, heightAt, type Story } from './story.ts';

export interface LieCase {
  /** Runs while the programs are stopped. */
  prepare(story: Story): Lie | Promise<Lie>;
  /** The answers are provably false, so the member must name the node. */
  readonly isNamed?: true;
  /** A member that reaches only such nodes sees the saved state, which is true but old. */
  readonly showsOldState?: true;
  /** A member that reaches only such nodes reports this error for a payment that takes effect. */
  readonly falseRefusal?: string;
}

const STATE_PAID = 3;
const word = (value: bigint | number) => toBeHex(value, 32) as Hex;

async function logsAt({ ask }: Story, height: number): Promise<Log[]> {
  const { blocks } = (await ask({ method: 'vouchsafe_blocks', params: [height, height] })) as Batch;
  return blocks.flatMap(({ receipts }) => receiptsIn(receipts)).flatMap(({ logs }) => logs);
}

/** Each block of the story has one transaction. */
function replacingLogs(byHeight: Readonly<Record<number, readonly Log[]>>): Lie {
  return changingReceipts((receipt, height) => ({ ...receipt, logs: byHeight[height] ?? receipt.logs }));
}

const eventLies: Readonly<Record<string, LieCase['prepare']>> = {
  'a changed event': async (story) => {
    const { refund } = story.heights;
    return replacingLogs({ [refund]: (await logsAt(story, refund)).map((log) => ({ ...log, data: fromHex(word(STATE_PAID)) })) });
  },
  'an added event': async (story) => {
    const logs = await logsAt(story, story.heights.sale);
    const added = logs.map((log) => ({ ...log, topics: log.topics.with(1, word(story.offers.withdrawn.offerId)) }));
    return replacingLogs({ [story.heights.sale]: [...logs, ...added] });
  },
  'dropped events': () => droppedEvents,
  'reordered events': async (story) => {
    const { offer, confirmation } = story.heights;
    return replacingLogs({ [offer]: await logsAt(story, confirmation), [confirmation]: await logsAt(story, offer) });
  },
  'a moved event': async (story) => {
    const { sale } = story.heights;
    return replacingLogs({ [sale]: [], [story.checkpoint.height]: await logsAt(story, sale) });
  },
  'a skipped block': ({ heights }) => skippingBlock(heights.refund),
};

export const halted: StartOrdering = async () => ({ status: () => ({}), stop: async () => undefined });

function signing(sign: (ledger: OrderedLedger, header: BlockHeader) => BlockCertificate): StartOrdering {
  return async (ledger, { onFailure }) => {
    const proposer = new LocalProposer(onFailure, (header) => sign(ledger, header));
    proposer.start(ledger);
    return proposer;
  };
}

/**
 * Continues the saved ledger without the refund, the sale and the revocation. By default it grows longer than the true chain.
 * It has true roots and proofs, and makes new blocks, so only its certificates give it away.
 */
export async function falseChain(story: Story, order: StartOrdering, height?: number): Promise<Ask> {
  const { ask } = await story.startBranch('saved', { order });
  const last = height ?? (await heightAt(story.ask)) + 1;
  while ((await heightAt(ask)) < last) await addBlock(ask);
  return ask;
}

const forged = (order: StartOrdering): LieCase => ({ prepare: (story) => falseChain(story, order), isNamed: true });
const frozen = async (story: Story) => (await story.startBranch('saved', { order: halted })).ask;

export function answering(methods: readonly string[], other: Ask): Lie {
  return (call, ask) => (methods.includes(call.method) ? other(call) : ask(call));
}

/** An authority that believes in a later change of the authorities deletes its share. */
const replacedShares = changing<Hex>('eth_call', (result, { params }) => {
  const abi = abiOf('authorities');
  if ((params[0] as { data?: Hex }).data !== abi.encodeFunctionData('state')) return result;
  const [changes, accounts, threshold, , file] = abi.decodeFunctionResult('state', result);
  return abi.encodeFunctionResult('state', [changes + 1n, accounts, threshold, '0x00', file]);
});

function refusing(methods: readonly string[], message: string): LieCase {
  return { prepare: () => answering(methods, () => Promise.reject(new RpcError(rpcErrorCodes.server, message))) };
}

export const lieCases: Readonly<Record<string, LieCase>> = {
  ...Object.fromEntries(Object.entries(eventLies).map(([name, prepare]) => [name, { prepare, isNamed: true }])),

  'a short certificate': forged(
    signing(({ genesisHash, epoch }, header) => certificateFor(genesisHash, epoch, header, { groups: [0, 1] })),
  ),
  'a certificate of one group, three times': forged(
    signing(({ genesisHash, epoch }, header) => certificateFor(genesisHash, epoch, header, { groups: [0, 0, 0] })),
  ),
  'a PREPARE certificate': forged(
    signing(({ genesisHash, epoch }, header) => certificateFor(genesisHash, epoch, header, { phase: 'prepare' })),
  ),
  'a local certificate': forged(alone),
  'a certificate of another network': forged(signing(({ epoch }, header) => certificateFor(word(1), epoch, header))),
  'another genesis': {
    async prepare(story) {
      await story.forgetAnchors();
      const validators = [20, 23, 26, 29].map((first) => [first, first + 1, first + 2].map(listed));
      const order = signing(({ genesisHash }, header) => certificateFor(genesisHash, { number: 0, validators }, header));
      const otherGenesis = changing('vouchsafe_genesis', () => ({ ...story.genesis, validators }));
      return together(otherGenesis, await falseChain(story, order));
    },
    isNamed: true,
  },

  'an order cut out of its block': {
    prepare: ({ checkpoint }) =>
      changingBlocks((block) => (block.header.height === checkpoint.height ? { ...block, transactions: [] } : block)),
    isNamed: true,
  },
  'a hidden epoch': { prepare: () => changing('vouchsafe_validators', () => null) },
  'removed keys above the checkpoint': {
    prepare(story) {
      story.setCheckpoint(story.checkpoint);
      return falseChain(story, certified);
    },
  },
  'removed keys below the checkpoint': {
    async prepare(story) {
      const { height } = story.checkpoint;
      story.setCheckpoint(story.checkpoint);
      const old = answering(['vouchsafe_blocks', 'vouchsafe_certifiedBlock'], await falseChain(story, certified, height - 1));
      return (call, ask) => (Number(call.params[0]) < height ? old(call, ask) : ask(call));
    },
    isNamed: true,
  },

  'an invented receipt': { prepare: () => inventedReceipts },
  'a hidden receipt': { prepare: () => hiddenReceipts },
  'a receipt marked as failed': { prepare: () => failedReceipts },
  'a receipt marked as failed in its block': {
    async prepare({ ask }) {
      const head = await heightAt(ask);
      const inBlocks = changingReceipts((receipt, height) => ({ ...receipt, succeeded: height <= head }));
      return together(failedReceipts, inBlocks);
    },
    isNamed: true,
  },
  'a refused gas estimate': refusing(['eth_estimateGas'], 'execution reverted'),
  'a transaction that is refused, but passed on': {
    prepare: () =>
      changing('eth_sendRawTransaction', () => {
        throw new RpcError(rpcErrorCodes.server, 'insufficient funds for gas * price + value');
      }),
    falseRefusal: 'CHAIN_INSUFFICIENT_FUNDS',
  },
  'a low gas estimate': { prepare: () => lowGasEstimates },

  'a missing trie node': { prepare: () => missingTrieNode(-1), isNamed: true },
  'other code': { prepare: () => otherCode, isNamed: true },
  'a true proof of an older block': { prepare: async (story) => answering(['vouchsafe_provenCall'], await frozen(story)) },

  'a node frozen before a refund, a revocation and a sale': { prepare: frozen, showsOldState: true },
  'a huge height': { prepare: () => hugeHeight, isNamed: true },
  'null for every answer': { prepare: () => () => null },
  'an endless answer': { prepare: () => () => endless },
  '"method not available", and false calls': {
    async prepare(story) {
      await story.forgetAnchors();
      story.setCheckpoint(undefined);
      return together(withoutProofs, replacedShares, answering(['eth_call', 'eth_getLogs'], await frozen(story)));
    },
  },
};
