/** Defines the `--metrics` option for the commands that run services. */
import { InvalidArgumentError, Option } from 'commander';

export interface MetricsOptions {
  readonly metrics?: { readonly host: string; readonly port: number };
}

export function metricsOption(): Option {
  return new Option('--metrics <port>', 'serve metrics for Prometheus at this port of 127.0.0.1, or at HOST:PORT').argParser((text) => {
    const [, host = '127.0.0.1', port] = /^(?:([\w.-]+|\[[\da-fA-F:.]+\]):)?(\d+)$/.exec(text) ?? [];
    if (!(Number(port) <= 65_535))
      throw new InvalidArgumentError('Give a port such as 9464, or an address such as 10.0.0.5:9464 or [fd00::5]:9464.');
    return { host, port: Number(port) };
  });
}

export const metricsValuesOption = () =>
  new Option(
    '--metrics-values',
    "add the latest readings of your fleets' machines to the metrics; anybody who reaches the port can read them",
  );
