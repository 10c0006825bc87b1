/**
 * Receives IPC calls from windows. Each IPC channel belongs to one window. A call is accepted only from that window's top-level frame, and
 * only while the frame shows the expected page.
 */
import { type BrowserWindow, type IpcMainInvokeEvent, ipcMain } from 'electron';
import type { CallResponse } from '../../../core/platform/operations/shapes.ts';
import { isOwnPage } from '../windows/app-protocol.ts';

/** Describes one kind of window: its page, the currently open window, and the handler for that window's calls. */
export interface WindowCalls {
  readonly page: 'index' | 'secret';
  readonly window: () => BrowserWindow | undefined;
  readonly perform: (channel: unknown, value: unknown, windowId: string) => Promise<CallResponse<unknown>>;
}

/** Answers the IPC calls from one kind of window. A call that arrives during startup waits until the app is ready. */
export function handleWindowCalls(ipcChannel: 'call' | 'secret', calls: () => WindowCalls | Promise<WindowCalls>): void {
  ipcMain.handle(ipcChannel, async (event, channel: unknown, value: unknown): Promise<CallResponse<unknown>> => {
    const { page, window, perform } = await calls();
    if (isFrom(event, page, window())) return perform(channel, value, String(event.sender.id));
    const { viewOfError } = await import('../../../core/platform/hosting/link.ts'); // loaded on demand to keep the start fast
    return { ok: false, error: viewOfError(new TypeError('a call from an unknown sender')) };
  });
}

function isFrom({ senderFrame, sender }: IpcMainInvokeEvent, page: 'index' | 'secret', window: BrowserWindow | undefined): boolean {
  return (
    senderFrame !== null &&
    window !== undefined &&
    !window.isDestroyed() &&
    sender === window.webContents &&
    senderFrame === sender.mainFrame &&
    isOwnPage(senderFrame.url, page)
  );
}
