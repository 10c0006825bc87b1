/** Subscribes to an MQTT broker (docs/spec/machines.md). The library loads only in a source's process. */
import assert from 'node:assert/strict';
import { brokerAddressOf } from './mqtt/address.ts';
import type { SourceKind } from './source-kind.ts';

export const source: SourceKind = {
  check: async ({ address }) => brokerAddressOf(address).text,

  async start(context) {
    const { machine } = context.settings();
    assert(machine !== undefined, 'an MQTT source needs the settings of its machine');
    const { keepSubscribed } = await import('./mqtt/subscriber.ts');
    keepSubscribed(machine, context).catch(context.report);
  },

  explore: async (target) => (await import('./mqtt/explorer.ts')).explore(target),
};
