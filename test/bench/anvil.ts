/** Starts anvil, an Ethereum test chain that runs in memory on a single node. The benchmarks compare our chain with anvil. */
import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { foundryProgram } from '../kit/runner/platform.ts';

/** Starts anvil with a gas price of zero. `accounts` is the number of standard test accounts that get a balance. */
export async function launchAnvil(chainId: number, accounts: number): Promise<{ child: ChildProcess; url: string }> {
  const binary = foundryProgram('anvil');
  const child = spawn(
    binary,
    ['--port', '0', '--chain-id', String(chainId), '--gas-price', '0', '--base-fee', '0', '--accounts', String(accounts)],
    { stdio: ['ignore', 'pipe', 'inherit'] },
  );
  for await (const line of createInterface(child.stdout)) {
    const match = /Listening on (\S+)/.exec(line);
    if (match !== null) return { child, url: `http://${match[1]}` };
  }
  throw new Error('anvil did not start');
}
