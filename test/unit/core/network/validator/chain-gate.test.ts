import { expect, test } from 'vitest';
import type { Hex } from '../../../../../core/base/bytes.ts';
import { networkNodeOf } from '../../../../../core/network/rules/nodes/card.ts';
import { ChainGate } from '../../../../../core/network/validator/chain-gate.ts';
import { chainToken, TOKEN_MS_MAX } from '../../../../../core/platform/rules/chain/chain-access.ts';
import { requireValidatorsInNodes } from '../../../../../core/program/operator/changes/closing.ts';
import { foundedState, type PaperCompany, paperCompany, withContent } from '../../../../kit/nodes/plan-scene.ts';

const [alder, birch, cedar] = [paperCompany('Alder'), paperCompany('Birch'), paperCompany('Cedar')];
const START_MS = 1_800_000_000_000;

/** Alder's gate, in a closed network with Birch. A plan lets Cedar read for a second. */
function closedGate() {
  const clock = { ms: START_MS, nowMs: () => clock.ms };
  const gate = new ChainGate(clock);
  const networkFile = withContent(foundedState([alder, birch]), { closed: true }).file;
  const readers = [{ key: cedar.card.authority.requestKey, untilMs: START_MS + 1000 }];
  gate.update({ networkFile, card: JSON.stringify(alder.card), readers });
  return { gate, clock };
}

function observerOf({ card }: PaperCompany, shown: object = card) {
  return { transportKey: card.validators[0]?.transportKey as Hex, card: JSON.stringify(shown) };
}

test("takes only its own authority's tokens, and none from a clock that was ahead", () => {
  const { gate, clock } = closedGate();
  const token = chainToken(alder.keys.requestKey, START_MS);
  expect(gate.challengeFor(token)).toBeNull();
  expect(gate.challengeFor(chainToken(birch.keys.requestKey, START_MS))).toBe(`Bearer now="${START_MS}"`);
  expect(gate.challengeFor(chainToken(alder.keys.requestKey, START_MS + TOKEN_MS_MAX))).not.toBeNull();
  clock.ms += TOKEN_MS_MAX;
  expect(gate.challengeFor(token)).not.toBeNull();
});

test("gives blocks to a listed company's new validators, and to a planned company until its time ends", () => {
  const { gate, clock } = closedGate();
  const joining = observerOf(cedar);
  expect(gate.mayRead(observerOf(paperCompany('Birch', { generation: 1 })))).toBe(true);
  expect(gate.mayRead(joining)).toBe(true);
  clock.ms += 1000;
  expect(gate.mayRead(joining)).toBe(false);
});

test("gives no blocks for a stranger's card, a copied card or an edited one", () => {
  const { gate } = closedGate();
  const elm = paperCompany('Elm', { host: 'birch.example' });
  const edited = { ...birch.card, validators: elm.card.validators };
  for (const shown of [elm.card, birch.card, edited, {}]) expect(gate.mayRead(observerOf(elm, shown))).toBe(false);
});

test('is closed until it knows the network, and an older file does not open it again', () => {
  const open = { networkFile: foundedState([alder, birch]).file };
  const fresh = new ChainGate({ nowMs: () => START_MS });
  fresh.update({});
  expect(fresh.isClosed).toBe(true);
  fresh.update(open);
  expect(fresh.isClosed).toBe(false);
  const { gate } = closedGate();
  gate.update(open);
  expect(gate.isClosed).toBe(true);
});

test('the closing refuses a validator that runs in no node', () => {
  const nodes = [networkNodeOf(alder.card)];
  const [listed, first, outside] = [alder, birch, cedar].map(({ card }) => card.validators[0]?.key) as [Hex, Hex, Hex];
  const colocated = [{ key: first }];
  requireValidatorsInNodes({ nodes }, [{ groups: [[listed, first]], colocated }]);
  expect(() => requireValidatorsInNodes({ nodes }, [{ groups: [[listed, first, outside]], colocated }])).toThrow(outside);
});
