import { describe, expect, it } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import type { NodeCard } from '../../../../../../core/network/rules/nodes/card.ts';
import { requireFittingFounders } from '../../../../../../core/network/rules/nodes/founding.ts';
import { planCode, planId } from '../../../../../../core/network/rules/nodes/plan.ts';
import { effectsOf, sharedContentOf } from '../../../../../../core/network/rules/nodes/plan-effects.ts';
import { missingApprovals, nextStep, type PlanState } from '../../../../../../core/network/rules/nodes/plan-steps.ts';
import { describePlan } from '../../../../../../core/network/rules/nodes/plan-text.ts';
import { readNetworkFile } from '../../../../../../core/platform/rules/network/network-file.ts';
import { carryOut, foundedState, type PaperCompany, paperCompany, paperPlan, withContent } from '../../../../../kit/nodes/plan-scene.ts';

const alder = paperCompany('Alder');
const birch = paperCompany('Birch');
const cedar = paperCompany('Cedar');
const dogwood = paperCompany('Dogwood');
const elm = paperCompany('Elm');
const four = foundedState([alder, birch, cedar, dogwood]);
const five = foundedState([alder, birch, cedar, dogwood, elm]);

function change(state: PlanState, add: PaperCompany[], remove: PaperCompany[] = []) {
  const effects = effectsOf(paperPlan(state, add, remove));
  const { steps, end } = carryOut(effects, state);
  return { effects, steps, end, kinds: steps.map(({ step }) => step.kind).join(' '), words: english(describePlan(effects)) };
}

/** Shows each service as the first letter of its host. */
function layoutOf({ file, validators }: PlanState) {
  const { authorities, nodes, proxies, chain } = readNetworkFile(file).network;
  const letters = (services: readonly { url: string }[] = []) =>
    services
      .map(({ url }) => new URL(url).host[0])
      .sort()
      .join('');
  return {
    authorities: letters(authorities?.members),
    nodes: letters(nodes),
    endpoints: letters(chain.rpcUrls.map((url) => ({ url }))),
    storage: letters(proxies),
    groups: validators.map((group) => letters(group.map(({ host }) => ({ url: `https://${host}` })))).sort(),
  };
}

function withEndpoint(state: PlanState, url: string): PlanState {
  const { chain } = sharedContentOf(state.file);
  return withContent(state, { chain: { ...chain, rpcUrls: [...chain.rpcUrls, url] } });
}

/** Alder as a sole operator: twelve validators and chain nodes at ports of their own, and no node. */
function soleOperator(): PlanState {
  const { authorities, contracts, chain } = sharedContentOf(four.file);
  const validators = four.validators.map((group, row) =>
    group.map((each, column) => ({ ...each, host: 'alder.example', port: 17_616 + 3 * row + column })),
  );
  const proxies = alder.card.storage.map((proxy, position) => ({
    ...proxy,
    index: position + 1,
    url: `https://alder.example:1760${position + 1}`,
  }));
  const content = {
    nodes: undefined,
    authorities: { ...authorities, members: [{ ...alder.card.authority, url: 'https://alder.example:17600' }] },
    contracts: { ...contracts, markets: contracts.markets.map((market) => ({ ...market, proxies, threshold: 1 })) },
    chain: { ...chain, rpcUrls: ['https://alder.example:17604', 'https://alder.example:17605'] },
  };
  // These keys must differ from those in the card of the joining company.
  const ownKeys = validators.map((group) =>
    group.map((each) => ({ ...each, key: `0x00${each.key.slice(4)}`, transportKey: `0x00${each.transportKey.slice(4)}` })),
  );
  return { ...withContent(four, content), validators: ownKeys };
}

describe('the plans of a lone company', () => {
  const addressesOf = ({ validators }: PlanState) => new Set(validators.flat().map(({ host, port }) => `${host}:${port}`));
  const keysOf = ({ validators }: PlanState) => validators.map((group) => group.map(({ key }) => key));
  const listed = change(soleOperator(), [alder]);

  it('list the node before the old chain nodes, and keep the validators and the market', () => {
    const { chain, markets } = readNetworkFile(listed.end.file).network;
    expect(chain.rpcUrls).toEqual(['https://alder.example/chain', 'https://alder.example:17604', 'https://alder.example:17605']);
    expect(markets.map(({ proxies }) => proxies.map(({ url }) => url))).toEqual([alder.card.storage.map(({ url }) => url)]);
    expect(addressesOf(listed.end)).toEqual(new Set(['alder.example:17801']));
    expect(keysOf(listed.end)).toEqual(keysOf(soleOperator()));
    expect(listed.words).not.toContain('call these companies');
  });

  it('move every service and validator', () => {
    const { end } = change(listed.end, [paperCompany('Alder', { host: 'new.example' })]);
    expect(layoutOf(end)).toEqual({ authorities: 'n', nodes: 'n', endpoints: 'n', storage: 'nn', groups: ['nnn', 'nnn', 'nnn', 'nnn'] });
  });

  it('lead to the layout of two companies', () => {
    expect(layoutOf(change(listed.end, [alder, birch]).end).groups).toEqual(['aaa', 'aaa', 'bbb', 'bbb']);
  });

  it('refuse a validator on another computer', () => {
    const state = soleOperator();
    const validators = state.validators.map((group, row) => group.map((each) => (row === 0 ? { ...each, host: 'birch.example' } : each)));
    expect(() => change({ ...state, validators }, [alder])).toThrow('birch.example:17616 runs on another computer');
  });
});

describe('the steps of a plan', () => {
  it('give a fifth company its own group, and are all described', () => {
    const { kinds, end, words, effects } = change(four, [elm]);
    expect(kinds).toBe('list pay pay order settle authorities');
    expect(layoutOf(end)).toEqual(layoutOf(five));
    expect(sharedContentOf(end.file).checkpoint).toEqual(end.checkpoint);
    expect(words.replace(planCode(planId(effects.plan)), 'CODE').split('. ')).toEqual([
      'Alder wants to change the network "A network"',
      'Elm joins, with its node at https://elm.example',
      expect.stringMatching(/^These authorities get new shares: Alder .* Elm \(elm.example\)$/),
      'The majority will be 3 of 5',
      'Add validators at elm.example:17801 (3)',
      'The chain will have 15 validators in 5 groups',
      'Add the storage node at https://elm.example/',
      'Open a new market, in which a delivery needs 2 of 5 storage nodes',
      'Add the chain node at https://elm.example/chain',
      'The treasury pays 2 coins to the joining companies, for their transactions',
      'Before you approve, call these companies: Alder, Elm',
      'Check that each of them sees the code CODE',
      'If your company is joining, also call these: Birch, Cedar, Dogwood.',
    ]);
  });

  it('grow two companies to three and four', () => {
    const three = change(foundedState([alder, birch]), [cedar]);
    expect(layoutOf(three.end)).toEqual(layoutOf(foundedState([alder, birch, cedar])));
    expect(three.words).toContain('One dishonest company can fork the chain.');
    expect(layoutOf(change(three.end, [dogwood]).end)).toEqual(layoutOf(four));
  });

  it('remove all services of a leaving company', () => {
    const { kinds, end } = change(withEndpoint(five, 'https://elm.example:8545'), [], [elm]);
    expect(kinds).toBe('order settle authorities');
    expect(layoutOf(end)).toEqual(layoutOf(four));
  });

  it.each([[[]], [[cedar]], [[cedar, dogwood]]])('give a successor the place of the leaving company, case %#', (others) => {
    const { end } = change(foundedState([alder, birch, ...others]), [elm], [birch]);
    expect(layoutOf(end)).toEqual(layoutOf(foundedState([alder, elm, ...others])));
  });

  it.each([
    [paperCompany('Cedar', { generation: 1 }), 'Cedar gets new validator keys.'],
    [paperCompany('Cedar', { host: 'new.example' }), 'Cedar moves from https://cedar.example to https://new.example.'],
  ])('keep the shares and the market after a restore or a move, case %#', (changed, sentence) => {
    const { kinds, end, words } = change(foundedState([alder, birch, cedar]), [changed]);
    expect(kinds).toBe('list order order order order settle');
    expect(end.validators.flat()).toEqual(expect.arrayContaining(changed.card.validators.slice(0, 4)));
    expect(sharedContentOf(end.file).contracts.markets).toHaveLength(1);
    expect(words).toContain(sentence);
    expect(change(end, [changed]).kinds).toBe('');
  });

  it('can be completed or undone by a new plan, from every point', () => {
    for (const { state } of change(four, [elm]).steps.slice(1)) {
      expect(layoutOf(change(state, [elm]).end)).toEqual(layoutOf(five));
      expect(layoutOf(change(state, [], [elm]).end)).toEqual(layoutOf(four));
    }
  });

  it('stop at every point if another change takes effect', () => {
    const { steps, effects } = change(four, [elm]);
    for (const { state } of steps) {
      const others = [withEndpoint(state, 'https://other.example'), { ...state, epoch: state.epoch + 1 }, { ...state, changes: 2 }];
      for (const other of others) expect(nextStep(effects, other).kind).toBe('overtaken');
    }
  });

  it('keep a rate that is set meanwhile', () => {
    const rates = { currency: 'EUR', digits: 2, history: [{ from: '2026-01-01', value: '2' }] };
    const { end } = carryOut(effectsOf(paperPlan(four, [elm])), withContent(four, { rates, serial: 2 }));
    expect(sharedContentOf(end.file).rates).toEqual(rates);
  });
});

describe('a plan', () => {
  const edited = (company: PaperCompany, fields: Partial<NodeCard>) => ({ ...company, card: { ...company.card, ...fields } });

  it.each<[string, PaperCompany[], PaperCompany[]]>([
    ['needs a successor', [], [birch]],
    ['removes an unknown one', [], [elm]],
    ['names a company twice', [elm, elm], []],
    ['names a company twice', [birch], [birch]],
    ['has the name, the address or a key of another', [paperCompany('BIRCH', { host: 'other.example' })], []],
    ['a key of another node', [edited(elm, { storage: birch.card.storage })], []],
    ['a key of another node', [edited(elm, { validators: birch.card.validators })], []],
    ['does not have the keys of Birch', [edited(elm, { authority: { ...elm.card.authority, account: birch.account } })], []],
  ])('is refused with "%s", case %#', (reason, add, remove) => {
    expect(() => effectsOf(paperPlan(four, add, remove))).toThrow(reason);
  });

  it.each(['\u0410lder', 'AIder', 'Alder\u3164', 'Al\ufe00der', 'Al\u200ader'])('admits no look-alike name, case %#', (name) => {
    const double = paperCompany(name, { host: 'other.example' });
    expect(() => change(four, [double])).toThrow('looks like that of another company');
    expect(() => requireFittingFounders([alder.card, double.card])).toThrow('has the name');
  });

  it('shows that a card claims the storage node of a company that has left', () => {
    const { words } = change(change(five, [], [elm]).end, [edited(birch, { storage: [...birch.card.storage, ...elm.card.storage] })]);
    expect(words).toContain('The storage node at https://elm.example/ moves to https://birch.example/storage-3.');
  });

  it('becomes outdated as soon as another plan from the same starting state completes any step', () => {
    const plans = [change(five, [], [elm]), change(five, [], [dogwood]), change(five, [paperCompany('Fir')])];
    for (const { effects } of plans)
      for (const { steps, end } of plans.filter((other) => other.effects !== effects))
        for (const { state } of [...steps.slice(1), { state: end }]) expect(nextStep(effects, state).kind).toBe('overtaken');
  });

  it('needs the card of every company that is no node yet', () => {
    expect(() => change(withContent(four, { nodes: undefined }), [alder, birch, dogwood])).toThrow('needs the address of Cedar');
  });

  it('needs a majority, and each company whose card it holds', () => {
    const effects = effectsOf(paperPlan(four, [elm, dogwood]));
    const missing = (...approvers: PaperCompany[]) => {
      const { count, companies } = missingApprovals(
        effects,
        approvers.map(({ account }) => ({ author: account, content: '0x', signature: '0x' })),
      );
      return [count, ...companies.map(({ name }) => name)];
    };
    expect(missing(alder, birch, cedar)).toEqual([2, 'Dogwood', 'Elm']);
    expect(missing(alder, dogwood, elm)).toEqual([1, 'Birch', 'Cedar']);
    expect(missing(alder, birch, dogwood, elm)).toEqual([0]);
  });
});
