/** Finds and checks what the screens of feeds show. */
import { expectGoodLayout, patience } from '../kit/installations.ts';
import { running } from '../kit/journey.ts';

export const check = (name: string) => expectGoodLayout(running, `feeds-${name}`);
export const tab = (name: string) => running.window.getByRole('tab', { name }).click();
export const strip = (name: RegExp) => running.window.getByRole('img', { name }).first().waitFor(patience);
export const shows = (text: string | RegExp) => running.window.getByText(text).filter({ visible: true }).first().waitFor(patience);
