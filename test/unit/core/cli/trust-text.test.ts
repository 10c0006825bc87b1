/** Tests how the command line describes a network's judges and the contributors to the network's ceremony. */
import { expect, test, vi } from 'vitest';
import { checkClause, printBeforeFirstTrade, trustLines } from '../../../../core/cli/trades/trust-text.ts';
import type { Call } from '../../../../core/platform/member/work/member-context.ts';
import type { Network } from '../../../../core/platform/rules/network/network-file.ts';
import { trustIn } from '../../../../core/program/history/trades/handlers.ts';
import { MemoryDocuments } from '../../../kit/services/services-scene.ts';

function networkOf(names: string, ceremony?: object): Network {
  return {
    authorities: { members: [...names].map((name) => ({ name, account: `0x${name}` })) },
    earlier: { enrolmentAddress: '0xA', markets: 1 },
    markets: [{ address: '0x01' }, { address: '0x02', ceremony }],
  } as unknown as Network;
}

const trustOf = (names: string, ceremony?: object) =>
  trustIn({ network: networkOf(names, ceremony), home: import.meta.dirname, documents: new MemoryDocuments() });

test.each([
  ['A', false, 'the operator of this network checks the data and decides'],
  ['ABC', false, '2 of these companies check the data and decide: A, B, C'],
  ['ABC', true, 'A checks the data and decides'],
  ['BCD', true, 'the sale times out, because the company that checks it has left the network'],
] as const)('with the authorities %s, checkClause says who judges a sale (earlier market: %s)', async (names, isEarlier, clause) => {
  expect(checkClause(await trustOf(names), isEarlier)).toBe(clause);
});

test('describes the proving keys, unless the network has a single authority and has held no ceremony', async () => {
  expect(trustLines(await trustOf('A'))).toEqual([]);
  expect(trustLines(await trustOf('ABC')).at(-1)).toContain('development keys');
  expect(trustLines(await trustOf('A', { contributors: [{ phase: 2, code: 'AB12', name: 'Ada' }] }))).toContain('  phase 2  AB12  "Ada"');
});

test('lists the contributors to the key for quality tests, but only if new requests use that key', async () => {
  const ceremonyOf = (name: string) => ({ contributors: [{ phase: 2, code: 'AB12', name }] });
  const linesWith = async (keys: object) => {
    const network = { ...networkOf('A', ceremonyOf('Ada')), quality: [keys] } as Network;
    return trustLines(await trustIn({ network, home: import.meta.dirname, documents: new MemoryDocuments() })).join('\n');
  };
  expect(await linesWith({ ceremony: ceremonyOf('Bob') })).toMatch(/"Ada"\nThe key for quality tests .*\n.*"Bob"/);
  expect(await linesWith({})).not.toContain('quality tests');
});

test.each(['sale-1', 'bought-1'])('prints the judges before the first trade, but not if the document %s exists', async (document) => {
  const home = { network: networkOf('ABC'), home: import.meta.dirname, documents: new MemoryDocuments() };
  const call = (() => trustIn(home)) as Call;
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  await printBeforeFirstTrade(call);
  home.documents.texts.set(document, '{}');
  await printBeforeFirstTrade(call);
  const lines = write.mock.calls.flatMap(([text]) => String(text).trimEnd().split('\n'));
  write.mockRestore();
  expect(lines).toEqual(trustLines(await trustIn(home)));
});
