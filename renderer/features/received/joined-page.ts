/** Pages through three lists as one. Only the middle list can be long, so only that one is fetched page by page. */
import type { Page } from '../../../core/operations/page.ts';

/** `middle` has at most `limit` items, and begins at `offset - head.length`, or at 0. */
export function joinedPage<Row>(head: readonly Row[], middle: Page<Row>, tail: readonly Row[], offset: number, limit: number): Page<Row> {
  const beforeTail = head.length + middle.total;
  const items = [...head.slice(offset), ...middle.items, ...tail.slice(Math.max(0, offset - beforeTail))];
  return { items: items.slice(0, limit), total: beforeTail + tail.length };
}
