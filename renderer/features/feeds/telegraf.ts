/** Tells a machine how to reach a source that listens for InfluxDB's write API. */
import type { SourceView } from '../../../core/operations/sources.ts';

/** Returns whether a host and port, such as `127.0.0.1:8086`, can be reached only from this computer. */
export function isLoopback(address: string): boolean {
  return /^(?:localhost|127(?:\.\d+){3}|\[::1\])(?::\d+)?\/?$/i.test(address);
}

/** A listener on all interfaces has no one name, so `host` stands for it. */
export function telegrafConfiguration(
  { address: url, hasTls }: Pick<SourceView, 'address' | 'hasTls'>,
  token: string,
  host: string,
): string {
  const address = url.replace(/^\w+:\/\//, '');
  return [
    '[[outputs.influxdb_v2]]',
    `  urls = ["${hasTls ? 'https' : 'http'}://${address.replace(/^(?:0\.0\.0\.0|\[::\])/, host)}"]`,
    `  token = "${token}"`,
    '  organization = "vouchsafe"',
    '  bucket = "vouchsafe"',
  ].join('\n');
}
