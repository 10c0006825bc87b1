/** Which changes of the keys for quality tests an authority accepts in a proposed network file. */
import { expect, test } from 'vitest';
import { english } from '../../../../../core/base/sentence.ts';
import { ruleOnQualityKey } from '../../../../../core/network/authority/quality-key-rule.ts';
import { readNetworkFile, signNetworkFile } from '../../../../../core/platform/rules/network/network-file.ts';
import { afterCeremony, operatorKey, paperCeremony, paperQualityKeys, tradeNetwork } from '../../../../kit/networks/network-file.ts';

type Content = typeof tradeNetwork;
const first = paperQualityKeys('a1');
const second = paperQualityKeys('a2');
const withKey: Content = { ...tradeNetwork, quality: [first] };

async function rule(present: Content, change: Partial<Content>, isGenuine = true): Promise<string> {
  const text = signNetworkFile(present, operatorKey);
  const { quality, ...others } = { ...present, serial: present.serial + 1, ...change };
  const proposed = signNetworkFile({ ...others, ...(quality && { quality }) }, operatorKey);
  const ruling = await ruleOnQualityKey({ ...readNetworkFile(text), text }, proposed, async () => isGenuine);
  if (ruling.kind === 'refuse') return `refuse: ${english(ruling.reason)}`;
  return ruling.kind === 'ask' ? `ask: ${english(ruling.words)}` : ruling.kind;
}

test('asks the operator about a first development key, and says who could forge proofs', async () => {
  expect(await rule(tradeNetwork, { quality: [first] })).toMatch(/^ask: Add a development key.*could forge/);
});

test.each<[string, Content, Partial<Content>, string]>([
  ['drops the list', withKey, { quality: undefined }, 'lacks the key for quality tests'],
  ['replaces a key', withKey, { quality: [second] }, 'may only add one key'],
  ['puts a key before the present one', withKey, { quality: [second, first] }, 'may only add one key'],
  ['adds two keys', tradeNetwork, { quality: [first, second] }, 'may only add one key'],
  ['changes something else too', tradeNetwork, { quality: [first], name: 'Another' }, 'may only add one key'],
  ['skips a serial number', tradeNetwork, { quality: [first], serial: 3 }, 'may only add one key'],
  ['adds a second development key', withKey, { quality: [first, second] }, 'only once'],
  ['adds a development key after a ceremony', afterCeremony(tradeNetwork), { quality: [first] }, 'before the first ceremony'],
])('refuses a file that %s', async (_, present, change, reason) => {
  expect(await rule(present, change)).toMatch(new RegExp(`^refuse: .*${reason}`));
});

test('does not take a key that claims a ceremony for a development key', async () => {
  expect(await rule(tradeNetwork, { quality: [{ ...first, ceremony: paperCeremony }] })).toMatch(/^refuse/);
});

test('refuses a key with unknown code', async () => {
  expect(await rule(tradeNetwork, { quality: [first] }, false)).toMatch(/^refuse: .*does not know/);
});
