/**
 * The bridge between the main window's page and the main process.
 * It exposes only the channels in ipc-contract.ts, has no logic, and gives the page no access to Node.
 */
import { contextBridge, ipcRenderer, webUtils } from 'electron';
import { contract, events } from '../ipc-contract.ts';

contextBridge.exposeInMainWorld('vouchsafe', {
  call: (channel: string, value: unknown) => {
    if (!Object.hasOwn(contract, channel) || channel === 'file.dropped') throw new TypeError(`no channel ${channel}`);
    return ipcRenderer.invoke('call', channel, value);
  },
  /**
   * Tells the main process about a file that the user dropped on the window.
   * The page cannot misuse this function to read other files, because a page cannot construct a `File` for a path of its choice.
   */
  dropped: (file: File) => ipcRenderer.invoke('call', 'file.dropped', { path: webUtils.getPathForFile(file) }),
  listen: (listener: (event: string, value: unknown) => void) => {
    ipcRenderer.on('event', (_, event: string, value: unknown) => {
      if (Object.hasOwn(events, event)) listener(event, value);
    });
  },
});
