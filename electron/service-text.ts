/** Gives each kind of background service a translatable name, for error messages to the user. */
import { type Sentence, say, verbatim } from '../core/base/sentence.ts';

const labels: Readonly<Record<string, Sentence>> = {
  vault: say`vault`,
  delegate: say`feeds and subscriptions`,
  data: say`data`,
  prover: say`prover`,
  operator: say`operator`,
  validator: say`validator`,
  pkg: say`pkg`,
  proxy: say`proxy`,
  backup: say`backup`,
  manager: say`node`,
  front: say`node`,
  scheduler: say`backup`,
};

export function serviceLabel(kind: string): Sentence {
  return labels[kind] ?? verbatim(kind);
}
