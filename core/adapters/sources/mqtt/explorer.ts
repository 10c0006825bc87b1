/** Shows what a broker sends. The session is clean and has its own name, so it takes nothing from a source's session. */
import type { Explorer, MachineTarget } from '../source-kind.ts';
import { brokerAddressOf } from './address.ts';
import { subscribe } from './connection.ts';
import { TopicTree } from './topic-tree.ts';

export async function explore(target: MachineTarget): Promise<Explorer> {
  const tree = new TopicTree(target.timeField);
  const nothing = () => undefined;
  const connection = await subscribe(target, {
    take: (message) => tree.take(message),
    tooLarge: nothing,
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
    close() {
      connection.close();
      return ended;
    },
  };
}
