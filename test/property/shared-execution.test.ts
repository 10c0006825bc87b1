/**
 * Validators in one process reuse each other's results of block execution. These validators must reach exactly the same state as a
 * validator that executes every block itself. This must also be true after they fall behind or restart.
 */
import { getBytes } from 'ethers';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { toBigEndian, toHex } from '../../core/base/bytes.ts';
import type { ProposedBlock } from '../../core/consensus/proposal.ts';
import { createGenesisDocument } from '../../core/ledger/genesis.ts';
import { Ledger } from '../../core/ledger/ledger.ts';
import type { LedgerStore } from '../../core/ledger/ledger-store.ts';
import { cachingDecoder, ledgerCommon, transactionDecoder } from '../../core/ledger/transaction.ts';
import { OrderedConsensusLedger } from '../../core/network/validator/ports/consensus-ledger.ts';
import { ProposedBlocks } from '../../core/network/validator/ports/proposed-blocks.ts';
import { createEthereumjsEvm } from '../../core/platform/ledger/ethereumjs-evm.ts';
import { loadLedgerCrypto } from '../../core/platform/ledger/ledger-crypto.ts';
import { loadMclBn254 } from '../../core/platform/ledger/mcl-bn254.ts';
import { rememberingVerifier } from '../../core/platform/system/node-ed25519.ts';
import { memoryStore, testWallet } from '../kit/ledger/ledger-network.ts';

const seed = 20_261_217;
const chainId = 7331;
const senders = [0, 1, 2];
const validators = 4;
/** The last validator executes every block itself, and reuses no results. */
const alone = validators - 1;
/** A contract that takes a storage slot and a value, and writes the value to that slot. A value of zero clears the slot. */
const keeper = `0x${'55'.repeat(20)}` as const;
const keeperCode = '0x6020355f3555';
const genesis = createGenesisDocument({
  chainId,
  timestampSeconds: 1_700_000_000,
  development: true,
  alloc: Object.fromEntries(senders.map((index) => [testWallet(index).address, 10n ** 20n])),
  contracts: { [keeper]: keeperCode },
});

interface Validator {
  readonly ledger: Ledger;
  readonly port: OrderedConsensusLedger;
  /** Never resolves. Rejects with the error that stopped `port`. */
  readonly failed: Promise<never>;
}

interface Shared {
  readonly blocks: ProposedBlocks;
  readonly decode: ReturnType<typeof transactionDecoder>;
}

async function sharing(): Promise<Shared> {
  const crypto = await loadLedgerCrypto();
  const decode = cachingDecoder(transactionDecoder(ledgerCommon(chainId, crypto)), crypto.keccak256);
  return { blocks: new ProposedBlocks(crypto.keccak256), decode };
}

async function open(store: LedgerStore, { blocks, decode }: Shared, onExecution: () => void): Promise<Validator> {
  const crypto = await loadLedgerCrypto();
  const bn254 = await loadMclBn254();
  const ledger = await Ledger.open({
    genesis,
    store,
    clock: { nowMs: () => 1_800_000_000_000 },
    keccak256: crypto.keccak256,
    decodeTransaction: decode,
    verify: rememberingVerifier(),
    createEvm: async (stateRoot) => {
      const evm = await createEthereumjsEvm({ common: ledgerCommon(chainId, crypto), store, stateRoot, bn254 });
      const begin: typeof evm.begin = (context) => {
        onExecution();
        return evm.begin(context);
      };
      return { ...evm, begin };
    },
    onDropped: () => undefined,
  });
  let fail: (error: unknown) => void = () => undefined;
  const failed = new Promise<never>((_resolve, reject) => {
    fail = reject;
  });
  const port = new OrderedConsensusLedger({
    ledger,
    blocks,
    keccak256: crypto.keccak256,
    onInvalid: (_block, reason) => fail(new Error(reason)),
    onCommitted: () => undefined,
    onFailure: fail,
  });
  return { ledger, port, failed };
}

/** Copies a block, as if it came from another validator. */
const sent = (block: ProposedBlock): ProposedBlock => ({ ...block, bytes: block.bytes.slice() });
const responseOf = <Result>({ failed }: Validator, ask: (done: (response: Result) => void) => void) =>
  Promise.race([failed, new Promise<Result>(ask)]);
const execute = (validator: Validator, block: ProposedBlock) =>
  responseOf<boolean>(validator, (done) => validator.port.execute(sent(block), true, done));
const commit = (validator: Validator, block: ProposedBlock) => {
  const ballot = { phase: 'commit', height: block.height, view: block.view, blockHash: block.hash } as const;
  return responseOf<void>(validator, (done) => validator.port.commit(sent(block), { ...ballot, groups: [] }, done));
};

async function entriesOf(store: LedgerStore): Promise<string[]> {
  const entries = await store.scan({ from: Uint8Array.of(0), to: Uint8Array.of(255), limit: 1_000_000 });
  return entries.map(([key, value]) => `${toHex(key)}=${toHex(value)}`);
}

const who = fc.nat({ max: validators - 1 });
/** Validator 0 builds most blocks. The others can then fall so far behind that the execution results they need are no longer cached. */
const builder = fc.constantFrom(0, 0, 0, 0, 1, alone);
const step = fc.oneof(
  // One validator builds a block of storage writes, transfers and contract creations. All up-to-date validators execute the block.
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constant('block' as const),
      who: builder,
      actions: fc.array(fc.record({ sender: fc.constantFrom(...senders), slot: fc.nat({ max: 40 }), value: fc.nat({ max: 2 }) }), {
        minLength: 1,
        maxLength: 8,
      }),
    }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('commit' as const), who }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('restart' as const), who }) },
);

test('sharing execution results does not change the state of a validator', async () => {
  let executions = 0;
  await fc.assert(
    fc.property(fc.array(step, { minLength: 20, maxLength: 60 }), async (steps) => {
      const together = await sharing();
      const stores = Array.from({ length: validators }, memoryStore);
      const start = async (index: number): Promise<Validator> =>
        open(stores[index] as LedgerStore, index === alone ? await sharing() : together, () => {
          if (index !== alone) executions++;
        });
      const running = await Promise.all(stores.map((_, index) => start(index)));
      const chain: ProposedBlock[] = [];
      const nonces = senders.map(() => 0);
      const catchUp = async (validator: Validator): Promise<void> => {
        while (validator.port.height < chain.length) await commit(validator, chain[validator.port.height] as ProposedBlock);
      };
      for (const next of steps) {
        const validator = running[next.who] as Validator;
        if (next.kind === 'restart') {
          await validator.port.stop();
          running[next.who] = await start(next.who);
        } else if (next.kind === 'commit') {
          const block = chain[validator.port.height];
          if (block !== undefined) await commit(validator, block);
        } else {
          await catchUp(validator);
          for (const { sender, slot, value } of next.actions) {
            const nonce = nonces[sender] as number;
            nonces[sender] = nonce + 1;
            const data = toHex(Uint8Array.from([...toBigEndian(BigInt(slot), 32), ...toBigEndian(BigInt(value), 32)]));
            const call =
              slot === 0
                ? { to: null, data: '0x5f5ff3' }
                : slot <= 20
                  ? { to: `0x${toHex(Uint8Array.of(slot)).slice(2).repeat(20)}`, value }
                  : { to: keeper, data };
            const raw = await testWallet(sender).signTransaction({ type: 0, chainId, gasPrice: 0n, gasLimit: 200_000n, nonce, ...call });
            expect(validator.port.accept(getBytes(raw))).toBe(true);
          }
          executions = 0;
          const place = { height: chain.length + 1, view: 0, parentHash: validator.ledger.head().hash, mayBeEmpty: false };
          const block = await responseOf<ProposedBlock | null>(validator, (done) => validator.port.build(place, done));
          if (block === null) throw new Error('the ledger must build a block from its pending transactions');
          for (const other of running) if (other.port.height === chain.length) expect(await execute(other, block)).toBe(true);
          expect(executions).toBeLessThanOrEqual(1);
          chain.push(block);
        }
      }
      for (const validator of running) await catchUp(validator);
      const expected = await entriesOf(stores[alone] as LedgerStore);
      for (const [index, { ledger }] of running.entries()) {
        expect(await entriesOf(stores[index] as LedgerStore)).toEqual(expected);
        // The state in memory must match the store.
        const reopened = await start(index);
        expect(ledger.head()).toEqual(reopened.ledger.head());
        for (const sender of senders) {
          const address = testWallet(sender).address.toLowerCase() as `0x${string}`;
          expect(ledger.account(address)).toEqual(reopened.ledger.account(address));
        }
        for (let slot = 0; slot <= 40; slot++) {
          const key = toBigEndian(BigInt(slot), 32);
          expect(ledger.storage(keeper, key)).toEqual(reopened.ledger.storage(keeper, key));
        }
      }
    }),
    { seed, numRuns: 40 },
  );
});
