/**
 * The Prometheus metrics of `vouchsafe run`, the long-running process that trades for a member (docs/operate/monitor.md).
 * Nothing is collected in the background. Each scrape reads the values through the same operations that the app and the commands use.
 */
import { statfs } from 'node:fs/promises';
import { basename } from 'node:path';
import { Gauge, Registry } from '@prometheus-io/client';
import { fallBackTo, isAppError } from '../../../base/app-error.ts';
import type { Call } from '../../../platform/member/work/member-context.ts';
import { verificationGauges } from '../../../platform/network-file/verification-view.ts';
import { connectionParts, connectionPartView } from '../../../platform/operations/connection.ts';
import { healthView } from '../../../platform/operations/health.ts';
import { setResponseTimeout } from '../../../platform/system/timeout.ts';

/**
 * How long a scrape waits while the chain is not working.
 * Prometheus gives up after 10 seconds, but a call to a silent chain takes much longer.
 */
const OFFLINE_TIMEOUT_MS = 4000;

const helpTexts = {
  member_unreadable: 'Whether the metrics of this part could not be read.',
  member_connection: 'Whether the chain, the authorities or the storage nodes are in this state.',
  member_connection_last_answer_timestamp_seconds: 'When one of their hosts last answered this program.',
  member_balance_coins: 'Coins of all pseudonyms, with their balance on the markets.',
  member_expiry_timestamp_seconds: 'The end of the first enrolment that ends, or 0 if all are revoked.',
  member_health: 'Whether the source, feed or subscription is in this state.',
  member_health_since_timestamp_seconds: 'Since when it is in its state.',
  member_health_needs_attention: 'Whether it needs a person. A feed whose source is the cause has 0.',
  member_machine_state: "1 for the state of a fleet's machine.",
  member_source_readings: 'Readings in the journal.',
  member_source_last_reading_timestamp_seconds: 'The time of the newest reading.',
  member_source_last_arrival_timestamp_seconds: 'When the last reading arrived.',
  member_source_set_aside: 'Readings that were not taken.',
  member_source_blocked: 'Whether the source has failed or its journal is full.',
  member_feed_periods: 'The latest 48 periods, by state.',
  member_feed_deliveries: 'Delivered periods of the feed.',
  member_feed_earned_coins: 'Earnings of the feed.',
  member_feed_blocked: 'Whether an error holds up the feed.',
  member_subscription_periods: 'The latest 48 periods, by state.',
  member_subscription_deliveries: 'Delivered periods of the subscription.',
  member_subscription_budget_left_coins: 'The part of the budget that is not spent.',
  member_subscription_blocked: 'Whether the subscription is paused, has used its budget, or is held up by an error.',
  member_delegate_balance_coins: 'Coins of the delegate, with its balance on the markets.',
  member_delegate_blocked: 'Whether the delegate needs a decision, or an error holds up its top-ups, renewal or end.',
  member_machine_info: "Always 1. The labels describe a fleet's machine.",
  member_machine_alarms_open: "The machine's open alarms of this kind.",
  member_machine_alarms_unacknowledged: "The machine's open and ended alarms that nobody has acknowledged.",
  member_machine_value: 'The latest value of the column. Only with --metrics-values.',
  member_machine_value_timestamp_seconds: 'The time of that value. Only with --metrics-values.',
  member_machine_limit: 'The high or low limit of the column. Only with --metrics-values.',
  disk_free_bytes: 'Free space on the disk that holds the home folder.',
};

type SetGauge = (
  name: keyof typeof helpTexts | `chain_${string}`,
  value: number | boolean,
  labels?: Readonly<Record<string, string>>,
) => void;

const machineLabels = ['fleet', 'machine', 'customer', 'model', 'serial', 'column', 'unit', 'title', 'tone'];

const coins = (wei: string | bigint) => Number(wei) / 1e18;

/** The functions that read each group of metrics. If one fails, its key appears in the label `part` of `member_unreadable`. */
const collectors: Readonly<Record<string, (call: Call, setGauge: SetGauge, withValues: boolean) => Promise<void>>> = {
  async identity(call, setGauge) {
    const { pseudonyms } = await call('identity.get', {});
    // Without the chain, these values are unknown. A zero would raise a false alarm.
    if (pseudonyms.some(({ balance, expires }) => balance === null || expires === null))
      return setGauge('member_unreadable', true, { part: 'identity' });
    const wei = pseudonyms.reduce((sum, { balance, credit }) => sum + BigInt(balance ?? 0) + BigInt(credit ?? 0), 0n);
    setGauge('member_balance_coins', coins(wei));
    const ends = pseudonyms.flatMap(({ expires, isRevoked }) => (isRevoked ? [] : (expires ?? [])));
    setGauge('member_expiry_timestamp_seconds', ends.length === 0 ? 0 : Math.min(...ends));
  },
  async chain(call, setGauge) {
    const view = await call('network.verification', {});
    for (const [name, , read] of verificationGauges) setGauge(name, read(view));
  },
  async health(call, setGauge) {
    for (const { about, name, health, machineState } of await call('health.list', {})) {
      const labels = { kind: about.kind, name: about.kind === 'subscription' ? about.id.slice(0, 10) : about.id };
      for (const state of healthView.shape.state.options) setGauge('member_health', state === health.state, { ...labels, state });
      if (health.sinceMs !== null) setGauge('member_health_since_timestamp_seconds', health.sinceMs / 1000, labels);
      setGauge('member_health_needs_attention', health.needsAttention && health.cause !== 'source', labels);
      if (machineState)
        setGauge('member_machine_state', true, { ...labels, title: name, state: machineState.state, tone: machineState.tone });
    }
  },
  async sources(call, setGauge) {
    for (const { name: source, state, readings, lastMs, lastArrivalMs, setAside } of await call('source.list', {})) {
      setGauge('member_source_readings', readings, { source });
      if (lastMs !== null) setGauge('member_source_last_reading_timestamp_seconds', lastMs / 1000, { source });
      if (lastArrivalMs !== null) setGauge('member_source_last_arrival_timestamp_seconds', lastArrivalMs / 1000, { source });
      const setAsideCount = setAside.reduce((sum, { count }) => sum + count, 0);
      setGauge('member_source_set_aside', setAsideCount, { source });
      setGauge('member_source_blocked', state === 'full' || state === 'failed', { source });
    }
  },
  async feeds(call, setGauge) {
    for (const { name: feed, state, recent, subscribers, earned, obstacle } of await call('feed.list', {})) {
      if (state === 'ended') continue;
      for (const state of ['open', 'no-data', 'outside', 'waiting', 'sold', 'overdue', 'off-hours'])
        setGauge('member_feed_periods', recent.filter((period) => period.state === state).length, { feed, state });
      const deliveries = subscribers.reduce((sum, { paid }) => sum + paid, 0);
      setGauge('member_feed_deliveries', deliveries, { feed });
      setGauge('member_feed_earned_coins', coins(earned), { feed });
      setGauge('member_feed_blocked', obstacle !== null, { feed });
    }
  },
  async subscriptions(call, setGauge) {
    for (const { subscriptionId, state, recent, paid, budget, spent, obstacle } of await call('subscription.list', { brief: true })) {
      if (state === 'stopped' || state === 'ended') continue;
      const subscription = subscriptionId.slice(0, 10);
      for (const state of ['paid', 'waiting', 'missing', 'refused', 'off-hours'])
        setGauge('member_subscription_periods', recent.filter((period) => period.state === state).length, { subscription, state });
      setGauge('member_subscription_deliveries', paid, { subscription });
      setGauge('member_subscription_budget_left_coins', coins(BigInt(budget) - BigInt(spent)), { subscription });
      setGauge('member_subscription_blocked', state !== 'running' || obstacle !== null, { subscription });
    }
  },
  async machines(call, setGauge, withValues) {
    for (const view of await call('alarm.machines', {})) {
      const labels = { fleet: view.fleet, machine: view.machine, name: view.displayName };
      setGauge('member_machine_info', 1, {
        ...labels,
        customer: view.customer ?? '',
        model: view.model ?? '',
        serial: view.serialNumber ?? '',
      });
      for (const [kind, count] of Object.entries(view.open)) setGauge('member_machine_alarms_open', count, { ...labels, kind });
      setGauge('member_machine_alarms_unacknowledged', view.unacknowledged, labels);
      if (!withValues) continue;
      for (const { title: column, unit, value, atMs } of view.latest) {
        if (typeof value !== 'number') continue;
        setGauge('member_machine_value', value, { ...labels, column, unit });
        setGauge('member_machine_value_timestamp_seconds', atMs / 1000, { ...labels, column, unit });
      }
      for (const { column, unit, low, high } of view.limits) {
        if (low !== null) setGauge('member_machine_limit', low, { ...labels, column, unit, kind: 'low' });
        if (high !== null) setGauge('member_machine_limit', high, { ...labels, column, unit, kind: 'high' });
      }
    }
  },
  async delegates(call, setGauge) {
    for (const { number, state, balance, obstacle } of await call('delegate.list', {})) {
      if (state === 'ended') continue;
      if (balance === null) return setGauge('member_unreadable', true, { part: 'delegates' });
      setGauge('member_delegate_balance_coins', coins(balance), { delegate: String(number) });
      setGauge('member_delegate_blocked', obstacle !== null, { delegate: String(number) });
    }
  },
};

/** Returns the metrics as text. A part that cannot be read is marked, and does not hide the others. `withValues` adds readings. */
export async function memberMetrics(home: string, call: Call, withValues = false): Promise<string> {
  const registry = new Registry();
  const labelNames = ['home', 'part', 'source', 'feed', 'subscription', 'delegate', 'kind', 'name', 'state', ...machineLabels];
  const gauges = new Map(
    [...Object.entries(helpTexts), ...verificationGauges].map(([name, help]) => [
      name,
      new Gauge({ name: `vouchsafe_${name}`, help, labelNames, registers: [registry] }),
    ]),
  );
  const setGauge: SetGauge = (name, value, labels) => gauges.get(name)?.set({ home: basename(home), ...labels }, Number(value));

  const connection = await call('network.connection', {});
  for (const part of connectionParts) {
    const { state: present, answeredAtMs } = connection[part];
    for (const state of connectionPartView.shape.state.options) setGauge('member_connection', state === present, { part, state });
    if (answeredAtMs !== null) setGauge('member_connection_last_answer_timestamp_seconds', answeredAtMs / 1000, { part });
  }

  const timeout = Promise.withResolvers<false>();
  const timer = connection.chain.state === 'working' ? undefined : setResponseTimeout(() => timeout.resolve(false), OFFLINE_TIMEOUT_MS);
  const readings = Object.entries(collectors).map(async ([part, read]) => {
    setGauge('member_unreadable', false, { part });
    const reading = read(call, setGauge, withValues).then(() => true, fallBackTo(false, isAppError));
    if (!(await Promise.race([reading, timeout.promise]))) setGauge('member_unreadable', true, { part });
  });
  await Promise.all(readings).finally(() => clearTimeout(timer));

  const { bavail, bsize } = await statfs(home);
  setGauge('disk_free_bytes', bavail * bsize);
  return registry.metrics();
}
