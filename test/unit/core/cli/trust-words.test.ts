/** Tests how the command line describes a network's judges and the contributors to the network's ceremony. */
import { expect, test, vi } from 'vitest';
import { checkClause, tellBeforeFirstTrade, trustLines } from '../../../../core/cli/trust-words.ts';
import type { Network } from '../../../../core/sharing/network-file.ts';
import { MemoryDocuments } from '../../../kit/services-scene.ts';

function networkOf(names: string, ceremony?: object): Network {
  return {
    authorities: { members: [...names].map((name) => ({ name, account: `0x${name}` })) },
    earlier: { enrolmentAddress: '0xA', markets: 1 },
    markets: [{ address: '0x01' }, { address: '0x02', ceremony }],
  } as unknown as Network;
}

test.each([
  ['A', '0x02', 'the operator of this network checks the data and decides'],
  ['ABC', '0x02', '2 of these companies check the data 3 days after the sale: A, B, C'],
  ['ABC', '0x01', 'A checks the data one day after the sale'],
  ['BCD', '0x01', 'the sale times out, because its judge has left the network'],
] as const)('with the authorities %s, checkClause says who judges a sale on market %s', (names, market, clause) => {
  expect(checkClause(networkOf(names), market)).toBe(clause);
});

test('describes the proving keys, unless the network has a single authority and has held no ceremony', () => {
  expect(trustLines(networkOf('A'))).toEqual([]);
  expect(trustLines(networkOf('ABC')).at(-1)).toContain('development keys');
  expect(trustLines(networkOf('A', { contributors: [{ phase: 2, code: 'AB12', name: 'Ada' }] }))).toContain('  phase 2  AB12  "Ada"');
});

test.each(['sale-1', 'bought-1'])('prints the judges before the first trade, but not if the document %s exists', async (document) => {
  const home = { network: networkOf('ABC'), documents: new MemoryDocuments() };
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  await tellBeforeFirstTrade(home);
  home.documents.texts.set(document, '{}');
  await tellBeforeFirstTrade(home);
  const lines = write.mock.calls.map(([line]) => String(line).trimEnd());
  write.mockRestore();
  expect(lines).toEqual(trustLines(home.network));
});
