/** Tests what an operator is told about the companies, and about switching a node off. */
import { expect, test, vi } from 'vitest';
import { AppError } from '../../../../../core/base/app-error.ts';
import type { Hex } from '../../../../../core/base/bytes.ts';
import { release } from '../../../../../core/base/release.ts';
import { english } from '../../../../../core/base/sentence.ts';
import type { VoteBlocker } from '../../../../../core/ledger/vote-blockers.ts';
import type { ServiceSurvey } from '../../../../../core/network/health/abilities.ts';
import { companyStatuses } from '../../../../../core/network/health/company-status.ts';
import { taskFindings } from '../../../../../core/network/health/local-findings.ts';
import { outsideReachOf } from '../../../../../core/network/health/reach.ts';
import { switchOffAdvice, tradeRefusal } from '../../../../../core/network/health/switch-off.ts';
import { verdictOf } from '../../../../../core/network/health/verdict.ts';
import { networkHealthView } from '../../../../../core/network/operations/network-health.ts';
import { storageLayout, validatorLayout } from '../../../../../core/network/rules/nodes/layout.ts';
import type { ValidatorStatus } from '../../../../../core/platform/chain/validators/validator-client.ts';
import { surveyOf } from '../../../../../core/platform/network-file/validator-survey.ts';
import type { CopyStatus } from '../../../../../core/platform/rules/messages/copies.ts';
import type { ServiceBlocker } from '../../../../../core/platform/rules/messages/readiness.ts';
import type { Network } from '../../../../../core/platform/rules/network/network-file.ts';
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

interface Fault {
  readonly aheadSeconds?: number;
  readonly cannotVote?: VoteBlocker;
  /** The companies that a recovery waits for. */
  readonly awaited?: string;
  readonly waitingMs?: number;
  readonly storage?: ServiceBlocker;
  readonly authority?: ServiceBlocker;
  /** The node's authority and storage nodes send no readiness report. */
  readonly isUnreported?: boolean;
  /** The node dials out, but nobody can dial it. */
  readonly isClosed?: boolean;
}

const clockOf = ({ aheadSeconds = 0 }: Fault = {}) => Date.UTC(2030, 0) + 1000 * aheadSeconds;

/** Returns what a node's endpoint answers. Every validator that is up follows the chain. */
function statusOf(own: readonly Hex[], groups: Hex[][], isUp: (key: Hex) => boolean, fault: Fault = {}): ValidatorStatus {
  const { cannotVote = null, awaited = '', waitingMs = 0 } = fault;
  const link = { address: '', sent: 0, received: 0, dropped: 0, refused: 0, queuedBytes: 0, connections: 1, fault: null, isCaughtUp: true };
  const peers = groups.flat().map((name) => ({ ...link, name, state: isUp(name) ? ('connected' as const) : ('waiting' as const) }));
  const place = { epoch: 0, height: 9, view: 0, isViewEntered: true, isMute: false, term: 1, leader: null, supervisor: null };
  const awaitedPeers = groups.flat().filter((key) => awaited.includes(key.charAt(2)));
  const connections = { connected: peers.filter(({ name }) => isUp(name)).length, others: peers.length };
  const colocated = own.map((key) => ({ key, cannotVote, awaitedPeers, progress: place, connections }));
  const voting = { cannotVote, awaitedPeers, waitingMs, colocated, isCaughtUp: true };
  const clock = { nowMs: clockOf(fault), isDateUnset: false };
  return { ...place, ...voting, ...clock, key: own[0] as Hex, groups, peers, strangers: { refused: 0, fault: null } };
}

/** Each letter is a company. The company `a` founded the network, and may have left it. */
function scene(names: string, offline = '', faults: Readonly<Record<string, Fault>> = {}) {
  const nodes = [...names].map(nodeOf);
  const isUp = (key: Hex) => !offline.includes(key.charAt(2));
  const answers = (key: Hex) => isUp(key) && !faults[key.charAt(2)]?.isClosed;
  const online = nodes.filter(({ account }) => answers(account));
  const layout = storageLayout(nodes.map(({ storage }) => storage));
  const proxies = layout.nodes.map((signingKey) => ({ signingKey, url: `https://${signingKey}.example` }));
  const network = {
    serial: complete.serial,
    nodes,
    authority: nodeOf('a').authority,
    authorities: { members: nodes },
    chain: { rpcUrls: nodes.map(({ url }) => `${url}/chain`) },
    markets: [{ address: '0x01', proxies: [{ signingKey: '0xa50' }] }, { proxies }],
    proxies,
    threshold: layout.threshold,
  } as unknown as Network;
  const groups = validatorLayout(nodes.map(({ validators }) => validators));
  const asked = online.map(({ name, url, validators }) => ({
    key: null,
    url,
    answer: { status: statusOf(validators, groups, isUp, faults[name]) },
  }));
  const reports = [
    ...online.map(({ url, name }) => ({ url, fault: faults[name], isStorage: false })),
    ...proxies
      .filter(({ signingKey }) => answers(signingKey))
      .map(({ url, signingKey }) => ({ url, fault: faults[signingKey.charAt(2)], isStorage: true })),
  ].filter(({ fault }) => !fault?.isUnreported);
  const survey = {
    // The clock of the computer that asks is wrong.
    ...surveyOf([], asked, 0, { nodes }),
    readiness: new Map(
      reports.map(({ url, fault, isStorage }) => [
        url,
        {
          nowMs: clockOf(fault),
          blocker: (isStorage ? fault?.storage : fault?.authority) ?? null,
          hasBlockedTask: false,
        },
      ]),
    ),
    own: undefined as ServiceSurvey['own'],
    authorities: new Map(online.map(({ account }) => [account, true])),
    endpoints: new Map(online.map(({ url, validators }) => [`${url}/chain`, { key: validators[0] as Hex, height: 9, release }])),
    storage: new Map<Hex, CopyStatus | null>(layout.nodes.filter(answers).map((key) => [key, complete])),
  };
  const adviceFor = (name: string) => {
    const { answer, reasons } = switchOffAdvice(network, survey, nodeOf(name));
    return `${answer}: ${reasons.map(english).join(' ')}`;
  };
  const health = () => networkHealthView.parse(verdictOf(network, survey));
  const codes = () => health().findings.flatMap(({ code, company }) => (code === 'development-keys' ? [] : `${company ?? 'all'} ${code}`));
  return { network, survey, adviceFor, health, codes, companies: () => companyStatuses(network, survey, '0xa') };
}

test('the reported release is the version of the package', () => {
  expect(JSON.parse(readProjectFile('package.json'))).toMatchObject({ version: release });
});

test.each(['abc', 'abcd', 'abcde'])('each of the companies %s may pause, unless another is offline', (names) => {
  for (const name of names) expect(scene(names).adviceFor(name)).toMatch(/^for-now/);
  expect(scene(names, 'c').adviceFor('b')).toMatch(/^no: .*too few could vote to make new blocks/);
});

test('a lone node says when it was reached, and raises no alarm if nobody has dialled it', () => {
  const { network, survey } = scene('ab');
  const node = nodeOf('a');
  const lone = { ...network, nodes: [node], authorities: { members: [node] } } as unknown as Network;
  const nowMs = clockOf();
  const healthAfter = (reached?: { url: string; atMs: number }) => {
    const { trading, reach, findings, toleratesCompanyFailure } = verdictOf(lone, {
      ...survey,
      reach: outsideReachOf(node.url, reached, nowMs),
    });
    expect([trading, toleratesCompanyFailure]).toEqual(['possible', null]);
    return [reach?.state, ...findings.filter(({ code }) => code !== 'development-keys').map(({ code, severity }) => `${severity} ${code}`)];
  };
  expect(healthAfter()).toEqual(['never', 'info not-reached']);
  expect(healthAfter({ url: 'https://former.example', atMs: nowMs })).toEqual(['never', 'info not-reached']);
  expect(healthAfter({ url: node.url, atMs: nowMs - 60_000 })).toEqual(['recent']);
  for (const hours of [-1, 1]) expect(healthAfter({ url: node.url, atMs: nowMs + hours * 3600_000 })).toEqual(['earlier']);
  expect(outsideReachOf('http://127.0.0.1:17800', undefined, nowMs).state).toBe('local');
  expect(companyStatuses(lone, survey, node.account)).toMatchObject([{ state: 'working', validators: { running: 12, all: 12 } }]);
  const { answer, reasons } = switchOffAdvice(lone, survey, node);
  expect([answer, reasons.map(english).join()]).toEqual(['no', expect.stringContaining('runs this network alone')]);
});

test('neither of two companies may pause', () => {
  expect(scene('ab').adviceFor('b')).toMatch(/^no: .*make new blocks.*issue keys.*new offers/);
});

test('counts the storage nodes that a reader of the catalogue needs, including a full one', () => {
  const { survey, adviceFor, health, codes } = scene('abcdefg', '', { c: { storage: 'disk' } });
  survey.storage.delete('0xg50');
  expect(adviceFor('b')).toMatch(/^for-now/);
  survey.storage.delete('0xf50');
  expect(health()).toMatchObject({ trading: 'possible', spare: { storage: 0 }, toleratesCompanyFailure: false });
  for (const name of 'bc') expect(adviceFor(name)).toMatch(/^no: .*read the catalogue/);
  survey.storage.delete('0xe50');
  expect(health().trading).toBe('stopped');
  expect(codes()).toContain('all no-storage');
});

test('an authority without its share does not count', () => {
  const { survey, adviceFor, codes } = scene('abcd');
  survey.authorities.set('0xc', false);
  expect(codes()).toEqual(['c share-missing']);
  expect(adviceFor('b')).toMatch(/^no: Without your authority/);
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

test('a company that has left waits until 37 days after the last request of its markets', async () => {
  const { network } = scene('bcde');
  const failure = new AppError('CHAIN_UNREACHABLE', { what: 'The chain does not answer.', consequence: 'None.', remedy: 'Retry.' });
  const countRequests = vi.fn().mockResolvedValueOnce(1).mockRejectedValueOnce(failure).mockResolvedValueOnce(0);
  const refusal = async () => {
    const reason = await tradeRefusal(network, nodeOf('a').storage, countRequests, clockOf());
    return reason && english(reason);
  };
  expect(await refusal()).toMatch(/^Requests from before your company left/);
  expect(await refusal()).toMatch(/^It is unknown .* The chain does not answer/);
  expect(await refusal()).toBeNull();
  expect(countRequests).toHaveBeenCalledWith({ markets: ['0x01'], openAt: BigInt(clockOf() / 1000 - 37 * 86_400) });
});

test('does not say that a company may pause if the network does not respond', () => {
  const { survey, adviceFor } = scene('bcde', 'bcde');
  survey.groups = [];
  expect(adviceFor('a')).toMatch(/^no: .*make new blocks.*chain endpoint/);
});

test('shows the figures of each company, and no figure that is unknown', () => {
  const { survey, companies } = scene('abcd', 'd');
  survey.storage.set('0xa50', { ...complete, missing: 4, damaged: 1 });
  survey.storage.set('0xb50', { ...complete, serial: 0 });
  survey.storage.delete('0xc50');
  expect(companies()).toMatchObject([
    { isOwn: true, state: 'working', isConfirmed: true, release, height: 9, validators: { running: 3, all: 3 }, missingCopies: 5 },
    { isOwn: false, state: 'working', missingCopies: null },
    { state: 'impaired', storage: { running: 0, all: 1 } },
    { state: 'offline', release: null, height: null, missingCopies: null },
  ]);
});

test('reports zero missing copies only if the storage node has read every working peer', () => {
  const { survey, companies } = scene('abcd', 'd');
  survey.storage.set('0xa50', { ...complete, unread: ['0xd50'] });
  survey.storage.set('0xb50', { ...complete, unread: ['0xc50'] });
  expect(companies().map(({ missingCopies }) => missingCopies)).toEqual([0, null, 0, null]);
});

test('a healthy network has spare services, and only a warning about its development keys', () => {
  expect(scene('abcd').health()).toMatchObject({
    trading: 'possible',
    waitedSeconds: 0,
    spare: { validators: 3, authorities: 1, storage: 1 },
    toleratesCompanyFailure: true,
    findings: [{ code: 'development-keys' }],
  });
});

test.each([
  { names: ['a', 'a'], codes: ['development-keys'] },
  { names: ['a', 'b'], codes: [] },
  { names: ['Ada'], codes: [] },
])('warns about the keys after a ceremony only if one company was alone in it: $names', ({ names, codes }) => {
  const { network, health } = scene('abcd');
  Object.assign(network.markets.at(-1) as object, { ceremony: { contributors: names.map((name) => ({ name, phase: 2 })) } });
  expect(health().findings.map(({ code }) => code)).toEqual(codes);
});

test.each<[Fault, string, string]>([
  [{ aheadSeconds: 3600 }, 'clock', 'no-blocks'],
  [{ aheadSeconds: -3600 }, 'clock', 'no-blocks'],
  [{ aheadSeconds: 400 }, 'clock', 'no-majority'],
  [{ cannotVote: 'restore-waiting' }, 'cannot-vote', 'no-blocks'],
  [{ cannotVote: 'recovering' }, 'cannot-vote', 'no-blocks'],
  [{ cannotVote: 'unwritable' }, 'cannot-vote', 'no-blocks'],
  [{ authority: 'unwritable' }, 'service-blocked', 'no-majority'],
  [{ storage: 'unwritable' }, 'service-blocked', 'no-storage'],
  [{ storage: 'disk' }, 'storage-full', 'no-storage'],
  [{ storage: 'quota' }, 'storage-full', 'no-storage'],
  [{ storage: 'bucket' }, 'service-blocked', 'no-storage'],
])('a company that responds with %j does not count as working', (fault, code, outcome) => {
  for (const names of ['abc', 'abcd']) {
    const { adviceFor, health, codes, companies } = scene(names, '', { b: fault });
    expect(adviceFor('a')).toMatch(/^no: Without your/);
    expect(adviceFor('b')).toMatch(/^for-now/);
    expect(health()).toMatchObject({ trading: 'possible', toleratesCompanyFailure: false });
    expect(new Set(codes())).toEqual(new Set([`b ${code}`]));
    expect(companies()[1]?.state).toBe('impaired');
    const after = scene(names, 'a', { b: fault });
    expect(after.health().trading).toBe('stopped');
    expect(after.codes()).toEqual(expect.arrayContaining([`all ${outcome}`, 'a company-offline']));
  }
});

test('two companies that wait after a restore have stopped the chain, although everything answers', () => {
  const { health, adviceFor } = scene('abcd', '', { c: { cannotVote: 'restore-waiting' }, d: { cannotVote: 'restore-waiting' } });
  expect(health()).toMatchObject({ trading: 'stopped', spare: { validators: -1 } });
  expect(adviceFor('a')).toMatch(/^no: .*make new blocks/);
});

test('names the companies that a recovering validator waits for', () => {
  const { findings } = scene('abcd', 'd', { c: { cannotVote: 'recovering', awaited: 'bd' } }).health();
  const texts = findings
    .filter(({ code }) => code === 'cannot-vote')
    .map((each) => [each.company, english(each.what), english(each.remedy)]);
  expect(texts.flat().join(' ')).toMatch(/^c A validator is recovering .* waits for b, d\. .* `vouchsafe node stop-waiting`\.$/);
});

test('blames a missing address if a validator outside the nodes cannot be asked', () => {
  const { network, survey } = scene('abcd');
  const outsider = { key: '0xe70', url: null, state: 'running', blocker: null, isConfirmed: false, clockSkewSeconds: null } as const;
  const groups = survey.groups.map((group, index) => (index === 0 ? [...group, outsider] : group));
  const finding = verdictOf(network, { ...survey, groups }).findings.find(({ code }) => code === 'unknown');
  expect(english(finding?.what ?? '')).toContain('the network file lacks its address');
});

test.each<[Fault, string, string]>([
  [{ isUnreported: true }, 'unknown', 'working'],
  [{ aheadSeconds: -30 }, 'clock', 'impaired'],
  [{ aheadSeconds: 30 }, 'clock', 'impaired'],
  [{ cannotVote: 'disk' }, 'cannot-vote', 'impaired'],
])('a company with %j gives neither a yes nor a false alarm', (fault, code, state) => {
  const { adviceFor, codes, companies } = scene('abcd', '', { c: fault });
  expect(adviceFor('b')).toMatch(/^no: It is unknown/);
  expect(codes()).toEqual([`c ${code}`]);
  expect(companies()[2]).toMatchObject({ state, isConfirmed: false, validators: { running: 3 } });
  expect(scene('abcd', 'b', { c: fault }).health().trading).toBe('unknown');
  expect(scene('abcdefg', '', { c: fault }).adviceFor('b')).toMatch(/^for-now/);
});

test('a node that votes but cannot be dialled is named with its host and port', () => {
  const { adviceFor, codes, companies } = scene('abcd', '', { c: { isClosed: true } });
  expect(codes()).toEqual(['c service-offline']);
  expect(companies()[2]?.problems.map(english)).toEqual([expect.stringContaining('cannot connect to c.example, port 443')]);
  expect(adviceFor('b')).toMatch(/^no: /);
});

/** The company `a` asks, and the others say whether they could connect to it. */
function ownScene(attempts: Readonly<Record<string, boolean>>, faults: Readonly<Record<string, Fault>> = {}) {
  const seen = scene('abc', '', faults);
  const reachedBy = new Map(Object.entries(attempts).map(([name, isReached]) => [nodeOf(name).account, isReached]));
  seen.survey.own = { account: '0xa', reachedBy };
  return seen;
}

test.each([false, true])('a node learns that nobody reaches it (cannot dial itself: %s)', (isClosed) => {
  const { codes, companies, health } = ownScene({ b: false, c: false }, { a: { isClosed } });
  expect(codes()).toEqual(['a unreachable']);
  expect(companies()[0]?.problems.map(english)).toEqual([expect.stringContaining('b, c cannot connect to a.example, port 443')]);
  expect(health().toleratesCompanyFailure).toBe(false);
});

test('one successful attempt shows that a node is reached, also if it cannot dial itself', () => {
  expect(ownScene({ b: false, c: true }).codes()).toEqual([]);
  const { companies } = ownScene({ b: true }, { a: { isClosed: true } });
  expect(companies()[0]?.problems.map(english)).toEqual([expect.stringMatching(/^Other companies reach your node/)]);
});

test('it is unknown whether a node is reachable if no other company has tried', () => {
  const { codes, companies } = ownScene({});
  expect(codes()).toEqual(['a unknown']);
  expect(companies()[0]).toMatchObject({ state: 'working', isConfirmed: false });
});

test('names the companies that have another protocol number, and counts none of their services', () => {
  const { survey, codes, companies } = scene('abcd');
  Object.assign(survey, { otherProtocols: new Map([['0xb', 'older']]) });
  expect(codes()).toEqual(['b other-protocol']);
  expect(companies()[1]).toMatchObject({ state: 'impaired', validators: { running: 0 }, storage: { running: 0 } });
  Object.assign(survey, { otherProtocols: new Map([['0xb', 'older']]).set('0xc', 'newer') });
  expect(codes()).toEqual(expect.arrayContaining(['all no-blocks', 'b other-protocol', 'c other-protocol']));
});

test('a stopped node is offline, and not behind a firewall', () => {
  const { survey, codes } = scene('abcd', 'a');
  survey.own = { account: '0xa', reachedBy: new Map([['0xb', false]]) };
  expect(codes()).toEqual(['a company-offline']);
});

test('a company that has left need not wait for the others to report', () => {
  expect(scene('bcde', '', { b: { isUnreported: true }, c: { isUnreported: true } }).adviceFor('a')).toMatch(/^for-good/);
});

test('a dead chain is not blamed on the services that read it', () => {
  const { survey, codes } = scene('ab', '', { a: { storage: 'chain' }, b: { storage: 'chain' } });
  expect(codes()).toContain('a chain-unreadable');
  survey.endpoints.clear();
  expect(codes()).toEqual(['all no-blocks', 'a service-offline', 'b service-offline']);
});

test('only a service outside the nodes shows a blocked task to everybody', () => {
  const { network, survey, codes } = scene('abcd');
  survey.readiness.set('https://0xb50.example', { nowMs: clockOf(), blocker: null, hasBlockedTask: true });
  expect(codes()).toEqual([]);
  expect(verdictOf({ ...network, nodes: [] }, survey).findings[0]?.code).toBe('task-blocked');
});

test('the wrong clock of a node counts for all its validators', () => {
  const { companies } = scene('abcd', '', { c: { aheadSeconds: 3600 } });
  expect(companies()[2]).toMatchObject({ state: 'impaired', validators: { running: 0, all: 3 } });
});

test.each([
  [59, 'possible', /^for-now/],
  [60, 'unknown', /^no: Transactions/],
  [300, 'stopped', /^no: Transactions/],
])('after a transaction has waited for %i seconds, trading is %s', (waitedSeconds, trading, advice) => {
  const { health, adviceFor } = scene('abcd', '', { c: { waitingMs: 1000 * waitedSeconds } });
  expect(health()).toMatchObject({ trading, waitedSeconds });
  expect(adviceFor('b')).toMatch(advice);
});

test('a transaction that waits at a lagging validator stops no trading', () => {
  expect(scene('abcd', '', { c: { cannotVote: 'behind', waitingMs: 900_000 } }).health().trading).toBe('possible');
});

test('tasks that have failed alike for a minute give one finding, with the remedy of their error', () => {
  const error = { code: 'DISK_FULL' as const, what: 'The disk is full.', consequence: '', remedy: 'Make room.', data: {} };
  const tasks = [0, 1000].map((sinceMs) => ({ home: 'pkg', name: `task-${sinceMs}`, error, sinceMs, failures: 5 }));
  expect(taskFindings(tasks, 59_000)).toEqual([]);
  expect(taskFindings(tasks, 90_000).map(({ what, remedy }) => `${english(what)} ${english(remedy)}`)).toEqual([
    'A background task (pkg, task-0) has been failing since 1970-01-01T00:00:00.000Z. The disk is full. Make room.',
  ]);
});
