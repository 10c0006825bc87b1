/** Tests what a command says while the chain answers, but makes no blocks. */
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { ChainProvider } from '../../../core/platform/chain/connection/ethers-provider.ts';
import { begin } from '../../kit/commands/command-line.ts';
import { startTradeNetwork, type TradeNetwork } from '../../kit/networks/trade-network.ts';

let net: TradeNetwork;
let chain: ChainProvider;

beforeAll(async () => {
  net = await startTradeNetwork();
  chain = new ChainProvider([net.anvil.url], 31337);
  await net.buyer.close();
});
afterAll(async () => {
  chain.destroy();
  await net.end();
});

function start(line: string) {
  const command = begin([...line.split(' '), '--home', net.buyer.home], { passphrase: net.lock.passphrase });
  onTestFinished(() => command.end('SIGTERM'));
  return command;
}

test.each([
  ['alone', false],
  ['through `vouchsafe run`', true],
])('`request publish` says what it waits for, and then continues: %s', async (_, isServed) => {
  if (isServed) await start('run').says('ready');
  await chain.send('evm_setAutomine', [false]);
  const publishing = start('request publish --column temperature --between 0 110 --price 5');
  await publishing.says('Waiting for the chain to record a transaction.');
  await publishing.says('Ctrl+C');
  await chain.send('evm_setAutomine', [true]);
  await chain.send('evm_mine', []);
  await expect.poll(publishing.exitCode, { timeout: 100_000 }).toBe(0);
});
