/** The app's entry point for `npm run check:secrets`. Starts the main process with all IPC messages recorded. */
import './message-recorder.ts';

/** The bundle is a build output and has no types. */
const main = new URL('../../build/main/main.js', import.meta.url).href;
void import(main);
