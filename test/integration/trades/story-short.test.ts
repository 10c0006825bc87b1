/**
 * Tests `vouchsafe demo` with quick proofs.
 * The cases are: an existing chain, quality tests, data that does not meet the requirement, termination by a signal, and invalid arguments.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { readNetworkFile } from '../../../core/platform/rules/network/network-file.ts';
import { begin, startAnvil, vouchsafe } from '../../kit/commands/command-line.ts';
import { handlesSignals, temporaryIn } from '../../kit/runner/platform.ts';

describe('the demo', () => {
  let anvil: Awaited<ReturnType<typeof startAnvil>>;
  let temporary: string;
  const demo = (...args: string[]) => vouchsafe(['demo', ...args], { environment: temporaryIn(temporary) });

  beforeAll(async () => {
    anvil = await startAnvil();
  });
  afterAll(() => anvil.stop());
  beforeEach(() => {
    temporary = mkdtempSync(join(tmpdir(), 'story-'));
  });
  afterEach(() => rmSync(temporary, { recursive: true, force: true }));

  test('sells a month of the sample on an existing EVM chain, accepts a negative lower bound, and leaves no files', async () => {
    const { code, output, errors } = await demo('--chain', anvil.url, '--between', '-5', '110');
    expect(errors).toBe('');
    expect(output).toContain('5 services run: the key service and 4 storage nodes.');
    expect(output).toContain('every reading is proved, and three storage nodes promised to deliver');
    expect(output).toContain('checked: the contract refuses the offer: ExclusivelyTaken');
    expect(output).toContain('checked: the received file equals the sent one');
    expect(output).toContain('checked: the operator fails to decrypt the data');
    expect(output).toContain('Ada imports her file: 22,695 rows of 2 columns.');
    expect(output).toContain('8,385 rows of 2 columns, without the original file');
    expect(output).toContain('a chart of 100 points and 20 sample rows');
    expect(output).toContain('All 15 checks passed.');
    expect(code).toBe(0);
    expect(readdirSync(temporary)).toEqual([]);
  });

  test('sells 2,000 readings with proved quality tests, and gets no proof of a stuck sensor', async () => {
    const { code, output, errors } = await demo('--chain', anvil.url, '--quality');
    expect(errors).toBe('');
    expect(output).toContain('2,000 rows of 2 columns, without the original file');
    expect(output).toContain('checked: the contract verified the proofs of all 3 tests');
    expect(output).toContain("checked: the owner's program finds 300 flat readings in a row");
    expect(output).toMatch(/checked: the circuit refuses: .*PROOF_WITNESS_REFUSED/);
    expect(output).toContain('checked: the contract refuses a true proof of the live sensor for the stuck one: ProofInvalid');
    expect(output).toContain('All 19 checks passed.');
    expect(code).toBe(0);
  });

  test('stops before making an offer if the data does not meet the requirement, and says which condition fails', async () => {
    const { code, output } = await demo('--chain', anvil.url, '--between', '0', '20', '--rows', '600');
    expect(output).toMatch(/FAILS {2}value: the greatest value at most 20; found: 94\.367446/);
    expect(output).toContain('Stopped before anything was offered.');
    expect(output).not.toContain('She proves that the part');
    expect(output).not.toContain('checks passed');
    expect(code).toBe(1);
  });

  test.each(['SIGTERM', 'SIGKILL'] as const)('leaves no service running after %s', async (signal) => {
    const story = begin(['demo', '--rows', '600'], { environment: temporaryIn(temporary) });
    await story.says('9 services run');
    const [home] = readdirSync(temporary).filter((name) => name.startsWith('vouchsafe-demo-'));
    const { network } = readNetworkFile(readFileSync(join(temporary, home as string, 'network', 'network.json'), 'utf8'));
    await story.end(signal);
    for (const url of [...network.chain.rpcUrls, network.pkg.url, ...network.proxies.map((proxy) => proxy.url)])
      await vi.waitFor(() => expect(fetch(url)).rejects.toThrow('fetch failed'), { timeout: 60_000, interval: 100 });
    // SIGTERM lets the demo remove its temporary files. After SIGKILL they remain.
    if (signal === 'SIGTERM' && handlesSignals) expect(readdirSync(temporary)).toEqual([]);
  });

  test.each([
    [['--between', '3'], 'ARGUMENT_INVALID', 'takes two numbers'],
    [['--rows', '0'], 'ARGUMENT_INVALID', '--rows takes at least 1'],
    [['--rows', '-1'], 'ARGUMENT_INVALID', '--rows takes a whole number'],
    [['--data', 'no-such-file.csv'], 'ARGUMENT_INVALID', 'no-such-file.csv cannot be read'],
    [['--chain', 'http://127.0.0.1:1'], 'CHAIN_UNREACHABLE', 'The chain does not answer'],
  ])('refuses %j before creating anything', async (args, code, text) => {
    const ended = await demo(...args);
    expect(ended.errors).toContain(code);
    expect(ended.errors).toContain(text);
    expect(ended.code).toBe(1);
    expect(readdirSync(temporary)).toEqual([]);
  });
});
