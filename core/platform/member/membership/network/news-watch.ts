/**
 * Keeps one waiting request at each company's node (docs/spec/background-work.md). It is no run of a task, because it never rests.
 * An expected failure is not reported: the polls take over, and report what they find.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { isAppError } from '../../../../base/app-error.ts';
import { NewsClient } from '../../../clients/news.ts';
import type { Network } from '../../../rules/network/network-file.ts';
import type { News } from '../../../rules/nodes/news.ts';
import { nodeUrls } from '../../../rules/nodes/urls.ts';
import { SLOW_RETRY_MS } from '../../../scheduler/retry-policy.ts';
import { runUnattended } from '../../../system/waits.ts';
import { VALID_MS } from '../../home/connection-rules.ts';
import { NEWS_PSEUDONYM } from '../../home/node-news.ts';
import type { MemberContext } from '../../work/member-context.ts';

type Node = NonNullable<Network['nodes']>[number];

const FIRST_RETRY_MS = 2000;
/** Only a session of this length resets the pause, because a web proxy may pass quick answers and cut each request that waits. */
const STABLE_MS = 60_000;
/** Limits the requests to a node that never waits. */
const REQUEST_PAUSE_MS = 500;

export function watchNews(member: MemberContext): void {
  for (const node of member.openHome.network.nodes ?? []) keepListening(member, node);
}

function keepListening(member: MemberContext, node: Node): void {
  const { openHome, scheduler, closing, host } = member;
  let retryMs = FIRST_RETRY_MS;
  const run = async () => {
    if (openHome.pseudonyms.length === 0) return FIRST_RETRY_MS;
    const begunMs = openHome.clock.nowMs();
    runUnattended(() => listen(member, node)).catch((error: unknown) => {
      if (closing.aborted) return;
      if (!isAppError(error)) host.log(`the news of ${node.url} is not used: ${String(error)}`);
      openHome.news.forget(node.url);
      if (openHome.clock.nowMs() - begunMs >= STABLE_MS) retryMs = FIRST_RETRY_MS;
      task.wake(retryMs);
      retryMs = Math.min(2 * retryMs, SLOW_RETRY_MS);
    });
    return null;
  };
  const task = scheduler.add({ name: `news of ${node.url}`, run });
  task.start();
}

/** Receives a node's news until a request fails, or the program stops. */
async function listen({ openHome, closing }: MemberContext, node: Node): Promise<void> {
  const { network, keysOf, world, clock } = openHome;
  const listed = node.storage.map((_, position) => network.proxies.find(({ url }) => url === nodeUrls(node.url).storage(position)));
  const first = listed.find((proxy) => proxy !== undefined);
  if (first === undefined) return;
  const storageNodes = listed.map((proxy) => proxy && world.storageNodes(network, [proxy], keysOf(NEWS_PSEUDONYM))[0]);
  using client = new NewsClient({ url: node.url, authority: first.authority ?? network.authority });
  const tickets: (string | undefined)[] = [];
  let news: News | undefined;
  for (;;) {
    for (const [position, storageNode] of storageNodes.entries())
      if (news === undefined || news.storage[position] === 'no-ticket') tickets[position] = await storageNode?.newsTicket(closing);
    const sentMs = clock.nowMs();
    news = await client.next(tickets, news, closing);
    closing.throwIfAborted();
    // A late answer may have waited in a buffer while this computer slept.
    if (Math.abs(clock.nowMs() - sentMs) < VALID_MS.chain) openHome.news.note(node.url, news, tickets);
    else openHome.news.forget(node.url);
    await delay(REQUEST_PAUSE_MS, undefined, { signal: closing });
  }
}
