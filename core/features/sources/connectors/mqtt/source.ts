/**
 * The kind of source that collects readings by subscribing to an MQTT broker (docs/spec/sources.md). This file validates the settings.
 * It imports the rest on demand, so that the MQTT library loads only in the source's child process.
 */
import assert from 'node:assert/strict';
import { say } from '../../../../base/sentence.ts';
import { isTopicFilter } from '../../../../dataset/readings/messages/rules.ts';
import { choiceInvalid, type SourceKind } from '../source-kind.ts';
import { brokerAddressOf } from './address.ts';

export const source: SourceKind = {
  discoversByListening: true,
  check: async ({ address }) => brokerAddressOf(address).text,
  checkChoice({ historyFromMs, rules = [] }) {
    if (historyFromMs !== undefined)
      throw choiceInvalid(
        say`A broker keeps no history, so this source cannot read past readings.`,
        say`Leave out the start of the history.`,
      );
    const invalid = rules.find(({ match }) => !isTopicFilter(match));
    if (invalid !== undefined)
      throw choiceInvalid(
        say`The topic "${invalid.match.slice(0, 300)}" of a rule is not valid.`,
        say`Use + for one whole level and # for all levels at the end, as in plant/+/press/#.`,
      );
  },
  async start(context) {
    const { machine } = context.settings();
    assert(machine !== undefined, 'an MQTT source needs the settings of its machine');
    const { keepSubscribed } = await import('./subscriber.ts');
    const { SpoolingIntake } = await import('./spooling-intake.ts');
    keepSubscribed(machine, context, await SpoolingIntake.open(machine, context)).catch(context.report);
  },
  explore: async (target) => (await import('./explorer.ts')).explore(target),
};
