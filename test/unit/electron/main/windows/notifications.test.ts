/** Tests that notifications keep appearing on a system that never reports their end. */
import { expect, test, vi } from 'vitest';
import { english, say } from '../../../../../core/base/sentence.ts';
import { showNotice } from '../../../../../electron/main/windows/notifications.ts';

const onScreen = vi.hoisted(() => new Set<string>());
vi.mock('electron', () => ({
  Notification: class {
    static isSupported = () => true;
    readonly #title: string;
    constructor({ title }: { title: string }) {
      this.#title = title;
    }
    on = () => this;
    show = () => onScreen.add(this.#title);
    close = () => onScreen.delete(this.#title);
  },
}));

test('a new notification replaces the oldest of 20 that nobody dismissed', () => {
  const titles = Array.from({ length: 45 }, (_, index) => say`Sale ${String(index)}`);
  const ports = { translate: english, isWanted: () => true, open: vi.fn() };
  for (const title of titles) showNotice(ports, null, { about: { kind: 'offer', id: '1', side: 'owner' }, title, body: title });
  expect([...onScreen]).toEqual(titles.slice(-20).map(english));
});
