/**
 * The kind of source that collects readings from an OPC UA server (docs/spec/sources.md). This file validates the settings, in which `picks`
 * are the variables to record. It imports the rest on demand, so that the OPC UA library loads only in the source's child process.
 */

import { say } from '../../../../base/sentence.ts';
import { choiceInvalid, type SourceKind } from '../source-kind.ts';
import { serverAddressOf } from './address.ts';
import { checkRules } from './time-choices.ts';

export const source: SourceKind = {
  singleLogin: say`An OPC UA server takes either a user's name or a user's certificate.`,
  check: async ({ address }) => serverAddressOf(address).url,
  checkChoice({ picks, timeField, rules, rebirth, clientId, alpn }) {
    if (picks.length === 0)
      throw choiceInvalid(say`No value of the OPC UA server is chosen.`, say`Browse the server, and choose at least one value.`);
    if (rebirth || clientId || alpn)
      throw choiceInvalid(say`The settings for Sparkplug rebirth, client id and ALPN apply only to an MQTT broker.`, say`Leave it out.`);
    checkRules({ timeField, rules });
  },
  start: async (context) => (await import('./subscriber.ts')).start(context),
  explore: async (target) => (await import('./explorer.ts')).explore(target),
  makeOwnCertificate: async () => (await import('./own-certificate.ts')).makeOwnCertificate(),
};
