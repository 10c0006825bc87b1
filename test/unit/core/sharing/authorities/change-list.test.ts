/** Checks how the next list of authorities is computed and described. */
import { expect, test } from 'vitest';
import { english } from '../../../../../core/base/sentence.ts';
import { proposalCode } from '../../../../../core/sharing/authorities/change-document.ts';
import { changeWords, contentWithList, nextList, requireOnlyListChanged } from '../../../../../core/sharing/authorities/change-list.ts';
import { type AuthorityCard, signNetworkFile } from '../../../../../core/sharing/network-file.ts';
import { ChangeScene } from '../../../../kit/change-scene.ts';
import { operatorKey } from '../../../../kit/network-file.ts';

const scene = new ChangeScene('list');
const newCard = async () => (await scene.newCompany()).card;
const [a, b, c] = [await newCard(), await newCard(), await newCard()];
const known = scene.fileWith(scene.companies.slice(0, 2));
const proposalOf = (next: AuthorityCard[]) => ({
  kind: 'change' as const,
  number: 2,
  file: signNetworkFile(contentWithList(known, next), operatorKey),
});

test('keeps a replacement with the same name when the command is repeated', () => {
  const replacement = { ...c, name: b.name, url: b.url };
  expect(nextList([a, b], [replacement], [b.name])).toEqual([a, replacement]);
  expect(nextList([a, replacement], [replacement], [b.name])).toEqual([a, replacement]);
});

test.each(['name', 'url', 'account', 'requestKey', 'messageKey'] as const)('refuses two authorities with the same %s', (field) => {
  expect(() => nextList([a, b], [{ ...c, [field]: a[field] }], [])).toThrow('of another authority');
});

test('refuses an empty list and a list of 16', () => {
  expect(() => nextList([a], [], [a.name])).toThrow('1 to 15');
  expect(() => nextList([a], Array(15).fill(b), [])).toThrow('1 to 15');
});

test('refuses a file that changes more than the list', () => {
  const content = contentWithList(known, [b, c]);
  const check = (edit: object) => () => requireOnlyListChanged(known, signNetworkFile({ ...content, ...edit }, operatorKey), [b, c]);
  expect(check({})).not.toThrow();
  for (const edit of [{ serial: 9 }, { chain: { ...content.chain, rpcUrls: [c.url] } }, { pkg: { ...content.pkg, url: c.url } }])
    expect(check(edit)).toThrow('changes more than the list');
});

test('describes a changed key as a replacement, with a different code', () => {
  const proposal = proposalOf([a, { ...b, messageKey: c.messageKey }]);
  const words = english(changeWords({ proposal, proposer: a }, [a, b]));
  expect(words).toContain('Company 1 wants to replace Company 2 (company-2.example) with Company 2');
  expect(words).toContain(proposalCode(proposal));
  expect(words).not.toContain(proposalCode(proposalOf([a, b])));
});
