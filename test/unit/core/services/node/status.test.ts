/** Tests what an operator is told about the companies, and about switching a node off. */
import { expect, test } from 'vitest';
import type { Hex } from '../../../../../core/base/bytes.ts';
import { release } from '../../../../../core/base/release.ts';
import { english } from '../../../../../core/base/sentence.ts';
import { companyStatuses } from '../../../../../core/services/node/company-status.ts';
import { switchOffAdvice } from '../../../../../core/services/node/switch-off.ts';
import type { CopyStatus } from '../../../../../core/sharing/copies.ts';
import type { Network } from '../../../../../core/sharing/network-file.ts';
import { storageLayout, validatorLayout } from '../../../../../core/sharing/nodes/layout.ts';
import { readProjectFile } from '../../../../tidy/project.ts';

const complete: CopyStatus = { serial: 3, missing: 0, damaged: 0, unread: [] };

function nodeOf(name: string) {
  const keys = (kind: string, length: number) => Array.from({ length }, (_, position): Hex => `0x${name}${kind}${position}`);
  const host = `${name}.example`;
  return {
    name,
    url: `https://${host}`,
    authority: { host },
    account: `0x${name}` as Hex,
    storage: keys('5', 2),
    validators: keys('7', 6),
  };
}

/** Each letter is a company. The company `a` founded the network, and may have left it. */
function scene(names: string, offline = '') {
  const nodes = [...names].map(nodeOf);
  const isUp = (key: Hex) => !offline.includes(key.charAt(2));
  const online = nodes.filter(({ account }) => isUp(account));
  const layout = storageLayout(nodes.map(({ storage }) => storage));
  const proxies = layout.nodes.map((signingKey) => ({ signingKey }));
  const network = {
    serial: complete.serial,
    nodes,
    authority: nodeOf('a').authority,
    authorities: { members: nodes },
    chain: { rpcUrls: nodes.map(({ url }) => `${url}/chain`) },
    markets: [{ proxies: [{ signingKey: '0xa50' }] }, { proxies }],
    proxies,
    threshold: layout.threshold,
  } as unknown as Network;
  const groups = validatorLayout(nodes.map(({ validators }) => validators));
  const survey = {
    authorities: new Map(online.map(({ account }) => [account, true])),
    endpoints: new Map(online.map(({ url, validators }) => [`${url}/chain`, { key: validators[0] as Hex, height: 9, release }])),
    storage: new Map<Hex, CopyStatus | null>(layout.nodes.filter(isUp).map((key) => [key, complete])),
    groups: groups.map((group) => group.map((key) => ({ key, state: isUp(key) ? ('running' as const) : ('unreachable' as const) }))),
  };
  const adviceFor = (name: string) => {
    const { answer, reasons } = switchOffAdvice(network, survey, nodeOf(name));
    return `${answer}: ${reasons.map(english).join(' ')}`;
  };
  return { survey, adviceFor, companies: () => companyStatuses(network, survey, '0xa') };
}

test('the reported release is the version of the package', () => {
  expect(JSON.parse(readProjectFile('package.json'))).toMatchObject({ version: release });
});

test.each(['abc', 'abcd', 'abcde'])('each of the companies %s may pause, unless another is offline', (names) => {
  for (const name of names) expect(scene(names).adviceFor(name)).toMatch(/^for-now/);
  expect(scene(names, 'c').adviceFor('b')).toMatch(/^no: .*too few to make blocks/);
});

test('neither of two companies may pause', () => {
  expect(scene('ab').adviceFor('b')).toMatch(/^no: .*make blocks.*no majority.*new offers/);
});

test('an authority without its share does not count', () => {
  const { survey, adviceFor } = scene('abcd');
  survey.authorities.set('0xc', false);
  expect(adviceFor('b')).toMatch(/^no: The other working authorities/);
});

test('only the founder is told that older members depend on it', () => {
  expect(scene('abcd').adviceFor('a')).toContain('older release');
  expect(scene('abcd').adviceFor('b')).not.toContain('older release');
});

test.each<CopyStatus | null>([null, { ...complete, missing: 1 }, { ...complete, serial: 2 }, { ...complete, unread: ['0xa50'] }])(
  'a company that has left waits for two confirmed copies, and %j is none',
  (status) => {
    const { survey, adviceFor } = scene('bcde');
    survey.storage.set('0xb50', status).set('0xc50', status);
    expect(adviceFor('a')).toMatch(/^for-good/);
    survey.storage.set('0xd50', status);
    expect(adviceFor('a')).toMatch(/^no: .*copies of your files/);
  },
);

test('a network that does not answer gives no yes', () => {
  const { survey, adviceFor } = scene('bcde', 'bcde');
  survey.groups = [];
  expect(adviceFor('a')).toMatch(/^no: .*make blocks.*chain endpoint/);
});

test('shows the figures of each company, and no figure that is unknown', () => {
  const { survey, companies } = scene('abcd', 'd');
  survey.storage.set('0xa50', { ...complete, missing: 4, damaged: 1 });
  survey.storage.set('0xb50', { ...complete, serial: 0 });
  survey.storage.delete('0xc50');
  expect(companies()).toMatchObject([
    { isOwn: true, state: 'working', release, height: 9, validators: { running: 3, all: 3 }, missingCopies: 5 },
    { isOwn: false, state: 'working', missingCopies: null },
    { state: 'impaired', storage: { running: 0, all: 1 } },
    { state: 'offline', release: null, height: null, missingCopies: null },
  ]);
});
