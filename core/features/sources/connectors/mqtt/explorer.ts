/**
 * Lets the user browse the topics and live values of an MQTT broker, and preview how decoding rules would read its messages.
 * It stores no readings, and leaves no new session at the broker.
 */
import { randomBytes } from 'node:crypto';
import { previewOf } from '../../../../dataset/readings/messages/preview.ts';
import { isSparkplug } from '../../../../dataset/readings/messages/sparkplug.ts';
import { reasonText } from '../../../../dataset/readings/set-aside.ts';
import { failedStep } from '../machine-errors.ts';
import type { Explorer, MachineTarget } from '../source-kind.ts';
import { brokerAddressOf } from './address.ts';
import { type Connection, clientIdOf, type Receiver, subscribe } from './connection.ts';
import { RecentMessages } from './recent-messages.ts';
import { TopicTree } from './topic-tree.ts';

export async function explore(target: MachineTarget): Promise<Explorer> {
  const tree = new TopicTree(target.timeField, target.rules);
  const recent = new RecentMessages();
  const nothing = () => undefined;
  const connection = await subscribeBesideSource(target, {
    take(message) {
      tree.take(message);
      // Rules do not apply to Sparkplug.
      if (!isSparkplug(message.topic)) recent.add(message);
    },
    loggedIn: nothing,
    aliveAt: nothing,
    settle: () => Promise.resolve(),
  });
  let failure: unknown;
  const ended = connection.ended.then((reason) => {
    failure = reason;
  });
  const connected = () => {
    if (failure !== undefined) throw failure;
    return tree;
  };
  return {
    isEncrypted: brokerAddressOf(target.address).isEncrypted,
    browse: async (parent, asked) => connected().browse(parent, asked),
    watch: async (ids) => connected().watch(ids),
    async preview(id, rules) {
      const match = connected().topicOf(id);
      const { fields, messages } = previewOf(recent.of(match), { timeField: target.timeField, rules });
      const views = messages.map((message) => ({
        ...message,
        setAside: message.setAside.map(({ series, reason }) => ({ series, why: reasonText(reason) })),
        inDoubt: message.inDoubt.map(({ series, reason }) => ({ series, why: reasonText(reason) })),
      }));
      return { match, fields, messages: views };
    },
    close() {
      connection.close();
      return ended;
    },
  };
}

/**
 * Subscribes without disturbing a source that records from the same broker. A clean session would end the source's persistent session if
 * both had the same client id. We therefore add a suffix, and use the configured id itself only if the broker refuses that.
 * If a source has that id, we then resume its session, and leave the queued messages to the source.
 */
async function subscribeBesideSource(target: MachineTarget, receiver: Receiver): Promise<Connection> {
  const { clientId, isClientIdInUse = false } = target;
  const random = randomBytes(7).toString('hex');
  const subscribeAs = (id: string) => subscribe(target, receiver, { id, isLasting: false });
  if (!clientId) return subscribeAs(clientIdOf(random));
  try {
    return await subscribeAs(`${clientId}-${random.slice(0, 6)}`);
  } catch (error) {
    // Some brokers refuse an id by closing the connection.
    if (!['port', 'password', 'permission'].includes(failedStep(error) ?? '')) throw error;
    return subscribe(target, receiver, { id: clientId, isLasting: isClientIdInUse, leavesMessages: isClientIdInUse });
  }
}
