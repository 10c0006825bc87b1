/**
 * A model of who gets the inner key of one dataset (docs/spec/trade.md#the-model-of-a-sale). The operator is the whole network: it has
 * every outer key, is every judge, and changes what the chain shows at any time. It also has a pseudonym of its own, the puppet.
 * It cannot sign as a member, open a member's box, or make a tag without the inner key. The owner and Carl are honest, and the data is good.
 */
import { type SaleFacts, saleFactsSchema } from '../../../core/trade/rules/seals/sale-facts.ts';
import { findRun, type Step } from './search.ts';

type Fact = keyof SaleFacts;
const facts = saleFactsSchema.keyof().options;

export const secrecyRules = [
  'the buyer signs the key in its request',
  'the draft stores the buyer and its key',
  'the home notes the recipient before the box leaves',
  'a restored home checks the record before it tags it',
  ...facts.map((fact) => `the tag covers ${fact}` as const),
  'the buyer checks against the stored facts',
  'the buyer verifies the file',
  'the buyer verifies the outer key',
  'waiting, a lock or a full disk causes no complaint',
] as const;
export type SecrecyRule = (typeof secrecyRules)[number];

type Member = 'Carl' | 'the puppet';
interface Request {
  readonly buyer: Member;
  readonly key: Member;
}
const requests: Request[] = [
  { buyer: 'Carl', key: 'Carl' },
  { buyer: 'the puppet', key: 'the puppet' },
  // Carl signs only his own key, so this request has no valid signature.
  { buyer: 'Carl', key: 'the puppet' },
];

export interface Scene {
  /** To whom the owner makes an offer. A public listing admits everybody. */
  readonly admitted: readonly Member[];
  readonly without?: SecrecyRule;
}

export interface State {
  readonly stage: 'restoring' | 'waiting' | 'drafted' | 'offered' | 'bought' | 'ended';
  /** What the chain shows now. One forged fact is the operator's best choice, because each further one can only break the tag. */
  readonly shownRequest: Request | null;
  readonly shownForgery: Fact | null;
  readonly hasTrueRecord: boolean;
  readonly draft: Request | null;
  /** The recipient that the owner can see. */
  readonly noted: Member | null;
  readonly storedForgery: Fact | null;
  readonly hasTrueFile: boolean;
  readonly operatorReads: boolean;
}

const start: State = {
  stage: 'restoring',
  shownRequest: null,
  shownForgery: null,
  hasTrueRecord: true,
  draft: null,
  noted: null,
  storedForgery: null,
  hasTrueFile: true,
  operatorReads: false,
};

type Follows = (rule: SecrecyRule) => boolean;

function* operatorSteps(state: State): Generator<Step<State>> {
  if (state.stage === 'waiting' || state.stage === 'drafted')
    for (const shownRequest of requests)
      yield [`the chain shows a request of ${shownRequest.buyer} with the key of ${shownRequest.key}`, { ...state, shownRequest }];
  if (state.stage === 'offered' || state.stage === 'bought')
    for (const shownForgery of [null, ...facts]) yield [`the chain forges ${shownForgery ?? 'nothing'}`, { ...state, shownForgery }];
}

function* ownerSteps(state: State, follows: Follows, admitted: Scene['admitted']): Generator<Step<State>> {
  const { stage, shownRequest, draft } = state;
  if (stage === 'restoring') {
    yield ['the owner has the true record', { ...state, stage: 'waiting' }];
    if (!follows('a restored home checks the record before it tags it'))
      yield ['the owner restores a forged record', { ...state, stage: 'waiting', hasTrueRecord: false }];
  }
  if (shownRequest === null) return;
  if (shownRequest.key !== shownRequest.buyer && follows('the buyer signs the key in its request')) return;
  if (stage === 'waiting' && admitted.includes(shownRequest.buyer))
    yield ['the owner drafts an offer', { ...state, stage: 'drafted', draft: shownRequest }];
  if (stage !== 'drafted' || draft === null) return;
  if (shownRequest !== draft && follows('the draft stores the buyer and its key')) return;
  const sent: State = { ...state, stage: 'offered', noted: draft.buyer, operatorReads: shownRequest.key === 'the puppet' };
  yield ['the owner sends the offer', sent];
  const noted = follows('the home notes the recipient before the box leaves') ? draft.buyer : null;
  yield ['the operator reads the offer, and drops it', { ...sent, stage: 'ended', noted }];
}

/** In the worst case, each false input makes the good data fail Carl's check. His complaint gives the operator the inner key. */
function* buyerSteps(state: State, follows: Follows): Generator<Step<State>> {
  const { stage, shownForgery } = state;
  if (stage === 'offered' && (shownForgery === null || !follows(`the tag covers ${shownForgery}`))) {
    const bought: State = { ...state, stage: 'bought', storedForgery: shownForgery };
    yield ['Carl pays', bought];
    if (!follows('the buyer verifies the file')) yield ['Carl pays, and holds a false file', { ...bought, hasTrueFile: false }];
  }
  if (stage !== 'bought') return;
  const complained: State = { ...state, stage: 'ended', operatorReads: true };
  const forgery = follows('the buyer checks against the stored facts') ? state.storedForgery : shownForgery;
  const passes = forgery === null && state.hasTrueRecord && state.hasTrueFile;
  yield passes ? ['Carl confirms', { ...state, stage: 'ended' }] : ['the check fails, and Carl complains', complained];
  if (!follows('the buyer verifies the outer key')) yield ['Carl gets a false outer key, and complains', complained];
  if (!follows('waiting, a lock or a full disk causes no complaint')) yield ['the operator stalls, and Carl complains', complained];
}

/** Returns a run that reaches a wanted state, or null if there is none. */
export function findSecrecyRun({ admitted, without }: Scene, isWanted: (state: State) => boolean): string[] | null {
  const follows: Follows = (rule) => rule !== without;
  const steps = (state: State) => [...operatorSteps(state), ...ownerSteps(state, follows, admitted), ...buyerSteps(state, follows)];
  return findRun({ start, steps, key: (state) => JSON.stringify(state) }, isWanted);
}
