/**
 * Converts an HTML page, such as an account statement, to PDF in a hidden window.
 * The page runs no scripts, has no access to the main process, and loads no other content. It is never written to disk.
 */
import { BrowserWindow, session } from 'electron';
import { AppError } from '../../../core/base/app-error.ts';
import { createQueue } from '../../../core/base/task-queue.ts';
import { applySessionRules } from './content-rules.ts';
import { webPreferences } from './window-frame.ts';

/** The session serves one page at a time. */
const mutex = createQueue();
let printing: Electron.Session | undefined;

/** @throws AppError `PDF_FAILED` */
export function pdfOf(html: string): Promise<Uint8Array> {
  return mutex(async () => {
    if (printing === undefined) {
      printing = session.fromPartition('print');
      applySessionRules(printing);
    }
    const window = new BrowserWindow({
      show: false,
      webPreferences: { ...webPreferences, javascript: false, devTools: false, session: printing },
    });
    printing.protocol.handle('app', () => new Response(html, { headers: { 'content-type': 'text/html; charset=utf-8' } }));
    try {
      await window.loadURL('app://print/');
      return await window.webContents.printToPDF({ preferCSSPageSize: true, generateTaggedPDF: true });
    } catch (cause) {
      throw new AppError(
        'PDF_FAILED',
        {
          what: 'The PDF could not be made.',
          consequence: 'Nothing was saved.',
          remedy: 'Save it as "Page to print" instead, then open that file in your browser and print it.',
        },
        { cause },
      );
    } finally {
      window.destroy();
      printing.protocol.unhandle('app');
    }
  });
}
