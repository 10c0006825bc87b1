/** The source that reads an OPC UA server (docs/spec/machines.md). The library loads only in a source's process. */

import { serverAddressOf } from './opcua/address.ts';
import type { SourceKind } from './source-kind.ts';

export const source: SourceKind = {
  check: async ({ address }) => serverAddressOf(address).url,
  start: async (context) => (await import('./opcua/subscriber.ts')).start(context),
  explore: async (target) => (await import('./opcua/explorer.ts')).explore(target),
  makeOwnCertificate: async () => (await import('./opcua/own-certificate.ts')).makeOwnCertificate(),
};
