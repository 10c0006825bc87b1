/** Prints the figures of the benchmark `channels`, and projects them to a customer with 4 of a fleet's 200 machines. */
import { figure as recordFigure } from '../figures.ts';
import type { Costs } from './meter.ts';

export const OWN_MACHINES = 4;
const FLEET_MACHINES = 200;
const OTHER_MACHINES = FLEET_MACHINES - OWN_MACHINES;
const KEY_HOURS = 25 * 24;
export const MONTH_HOURS = 30 * 24;
const YEAR_HOURS = 365 * 24;

/** The costs are those of one step, without the costs at rest. */
export interface Results extends Readonly<Record<'sale' | 'message' | 'keyTrade', Costs>> {
  readonly rest: Costs;
  readonly firstBytes: number;
  readonly revisionSeconds: number;
  readonly mosquitto: { readonly byRow: number; readonly byHour: number };
}

export function size(bytes: number): string {
  const [unit, factor] = bytes >= 1e9 ? ['GB', 1e9] : bytes >= 1e6 ? ['MB', 1e6] : ['kB', 1e3];
  return `${(bytes / factor).toFixed(1)} ${unit}`;
}

const times = (seconds: readonly number[]) => `${seconds.map((each) => Math.round(1000 * each)).join(' / ')} ms`;
const onChain = ({ transactions, blocks }: Costs) => `${Number(transactions.toFixed(2))} in ${Number(blocks.toFixed(2))} blocks`;
/** Subtracting the costs at rest can leave a small negative number, which must not lower a projection. */
const repeated = (count: number, bytes: number) => count * Math.max(0, bytes);

export function print(name: string, result: string, peer: string, goal: string): void {
  console.log(`${name}: ${result}${peer && `; ${peer}`}. Goal: ${goal}`);
}

export function figure(name: string, result: string, peer: string, goal: string): void {
  print(name, result, peer, goal);
  recordFigure(name, result, peer);
}

export function report(results: Results): void {
  const { sale, message, keyTrade, mosquitto } = results;
  const sent = times([message.channelSeconds, message.nodeSeconds, message.makerSeconds]);
  const sold = times([sale.salesSeconds, sale.nodeSeconds, sale.makerSeconds]);
  const goal = times([sale.salesSeconds / 20, sale.nodeSeconds / 20, sale.makerSeconds / 5]);
  figure('Processor time of a delivery: customer / node / maker', sent, `as a sale: ${sold}`, `1/20, 1/20 and 1/5, which is ${goal}`);
  print('Transactions of a delivery', onChain(message), `as a sale: ${onChain(sale)}; a key trade: ${onChain(keyTrade)}`, '0');
  const peer = `Mosquitto: ${size(mosquitto.byRow)} row by row, ${size(mosquitto.byHour)} in one message`;
  print('Traffic of a delivery for its customer', size(message.channelBytes), `as a sale: ${size(sale.salesBytes)}; ${peer}`, '25 kB');
  print('Traffic of a delivery for another customer', size(message.salesBytes), `as a sale: ${size(sale.channelBytes)}`, '0');
  print('Traffic until the first delivery', size(results.firstBytes), '', '90 MB');
  print('From a late reading until its hour is replaced', `${results.revisionSeconds.toFixed(1)} s`, '', 'it is replaced');
  reportMonth(results);
  reportYear(results);
}

/** The benchmark `traffic` measures the month of a customer with channels. */
function reportMonth({ sale, rest, mosquitto }: Results): void {
  const atRest = (rest.salesBytes / rest.clockSeconds) * 3600;
  const sold = atRest + repeated(OWN_MACHINES, sale.salesBytes) + repeated(OTHER_MACHINES, sale.channelBytes);
  const peer = `Mosquitto: ${size(MONTH_HOURS * OWN_MACHINES * mosquitto.byRow)}`;
  print('A month of traffic as sales, with 4 of 200 machines, projected', size(MONTH_HOURS * sold), peer, 'none');
}

function reportYear({ sale, message, keyTrade }: Results): void {
  const deliveries = FLEET_MACHINES * YEAR_HOURS;
  const sent = repeated(deliveries, message.diskBytes) + repeated(deliveries / KEY_HOURS, keyTrade.diskBytes);
  figure('Growth of the node in a year of 200 machines, projected', size(sent), `as sales: ${size(deliveries * sale.diskBytes)}`, '1 GB');
  console.log(`  a delivery: ${size(message.diskBytes)}; a key trade: ${size(keyTrade.diskBytes)}; a sale: ${size(sale.diskBytes)}`);
}
