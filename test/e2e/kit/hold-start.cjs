/** Keeps the app from opening a window until Playwright has attached, as Playwright does for an Electron that it finds itself. */
const { app } = require('electron');

process.argv.splice(process.argv.indexOf('-r'), 2);
const started = Promise.all([app.whenReady(), new Promise((resolve) => app.once('test-attached', resolve))]);
app.whenReady = () => started.then(() => undefined);

// A computer has only one Electron, but the test of the trial profile needs both an official one and the third party's.
const version = process.env.VOUCHSAFE_E2E_ELECTRON_VERSION;
if (version !== undefined) Object.defineProperty(process.versions, 'electron', { value: version });

// The tests read English texts, also on a German system.
app.getPreferredSystemLanguages = () => ['en-US'];

// On Windows and macOS, the tests must not add the app to the developer's login items. On Linux, they have their own home folder.
app.setLoginItemSettings = () => undefined;
app.getLoginItemSettings = () => ({ openAtLogin: true, launchItems: [] });
