/** Tests how members send and read letters at three real storage nodes, of which one may lie. */
import { expect, test } from 'vitest';
import type { Hex } from '../../../../../core/base/bytes.ts';
import { changedMailboxes, mailboxId, readLetters, sendLetter } from '../../../../../core/features/fleets/mailboxes.ts';
import { GUEST_BOX_BYTES_MAX } from '../../../../../core/features/fleets/rules/mailboxes/limits.ts';
import { mailboxScene } from '../../../../kit/services/mailbox-scene.ts';
import { codeOf } from '../../../../kit/services/services-scene.ts';

const box = Uint8Array.of(7);

async function threeNodes() {
  const scene = await mailboxScene();
  const nodes = [await scene.addNode('first'), await scene.addNode('second'), await scene.addNode('third')] as const;
  const emptyNodes = () => {
    for (const node of nodes) node.alter('DELETE FROM mailbox');
  };
  return { ...scene, nodes, emptyNodes };
}

test('both sides read the newest letters, also with two nodes down', async () => {
  const { nodes, opener, guest, mailbox } = await threeNodes();
  expect(await codeOf(sendLetter(guest.home, 0, mailbox, box))).toBe('MAILBOX_UNKNOWN');
  const letters = [await sendLetter(opener.home, 0, mailbox, box), await sendLetter(guest.home, 0, mailbox, box)];
  await Promise.all([nodes[0].stop(), nodes[1].stop()]);
  for (const { home } of [opener, guest]) expect(await readLetters(home, 0, mailbox)).toMatchObject({ letters, isStored: true });
  expect(await codeOf(sendLetter(guest.home, 0, mailbox, box))).toBe('STORAGE_NODES_TOO_FEW');
  await nodes[2].stop();
  expect(await codeOf(readLetters(guest.home, 0, mailbox))).toBe('MAILBOX_UNREACHABLE');
});

test('a single storage node cannot forge, move, replay or hide a letter, or make a read fail', async () => {
  const { nodes, opener, guest, member, mailbox, newMailbox, letterOf } = await threeNodes();
  const evicted = letterOf(member());
  const rules = { access: 'named' as const, named: [guest.address] };
  const first = await sendLetter(opener.home, 0, mailbox, box, { rules });
  const own = await sendLetter(guest.home, 0, mailbox, box);
  const serial = own.serial + 1;
  const lies = [[], [{ ...own, serial }], [letterOf(guest, { serial }, newMailbox())], [letterOf(guest), letterOf(opener), evicted]];
  for (const lie of lies) {
    nodes[0].serve(lie);
    const { letters, isStored } = await readLetters(guest.home, 0, mailbox);
    expect([new Set(letters), isStored]).toEqual([new Set([first, own]), true]);
  }
});

test("a home that has lost its last serial number sends with a higher one, and keeps the mailbox's access rules", async () => {
  const { opener, guest, mailbox } = await threeNodes();
  const rules = { access: 'named' as const, named: [guest.address] };
  const { serial } = await sendLetter(opener.home, 0, mailbox, box, { rules, sentSerial: 2 ** 50 });
  await sendLetter(opener.home, 0, mailbox, Uint8Array.of(8));
  expect((await readLetters(guest.home, 0, mailbox)).letters).toMatchObject([{ serial: serial + 1, box: '0x08', rules }]);
});

test('each side notices lost or outdated letters, and the two sides can resend theirs in any order', async () => {
  const { nodes, emptyNodes, opener, guest, mailbox, letterOf } = await threeNodes();
  const { opening } = await sendLetter(opener.home, 0, mailbox, box);
  for (const order of [[guest, opener] as const, [opener, guest] as const]) {
    emptyNodes();
    for (const { home } of order) {
      expect((await readLetters(home, 0, mailbox)).isStored).toBe(false);
      const { serial } = await sendLetter(home, 0, mailbox, box, { opening });
      expect((await readLetters(home, 0, mailbox, serial)).isStored).toBe(true);
    }
    expect((await readLetters(opener.home, 0, mailbox)).letters).toHaveLength(2);
  }
  for (const node of nodes) node.serve([letterOf(guest)]);
  expect((await readLetters(guest.home, 0, mailbox, 2)).isStored).toBe(false);
});

test('the creator of mailboxes learns which have changed or are lost, but does not rely on a single node', async () => {
  const { nodes, emptyNodes, opener, guest, mailbox, newMailbox } = await threeNodes();
  const mailboxes = [mailbox, newMailbox()];
  const ids = mailboxes.map(({ secret }) => mailboxId(opener.address, secret));
  const known = new Map<Hex, Hex | null>(ids.map((id) => [id, null]));
  const changed = () => changedMailboxes(opener.home, 0, known);
  for (const each of mailboxes) await sendLetter(opener.home, 0, each, box);
  expect(await changed()).toEqual(ids);
  for (const each of mailboxes) known.set(mailboxId(each.opener, each.secret), (await readLetters(opener.home, 0, each)).state);
  nodes[0].alter('DELETE FROM mailbox');
  expect(await changed()).toEqual([]);
  await sendLetter(guest.home, 0, mailbox, box);
  expect(await changed()).toEqual(ids.slice(0, 1));
  emptyNodes();
  expect(await changed()).toEqual(ids);
});

test('says why a letter cannot be sent', async () => {
  const { opener, guest, mailbox } = await threeNodes();
  expect(await codeOf(sendLetter(guest.home, 0, mailbox, new Uint8Array(GUEST_BOX_BYTES_MAX + 1)))).toBe('MAILBOX_LETTER_TOO_LARGE');
  await sendLetter(opener.home, 0, mailbox, box, { rules: { access: 'named', named: [] } });
  expect(await codeOf(sendLetter(guest.home, 0, mailbox, box))).toBe('MAILBOX_NOT_ADMITTED');
  await sendLetter(opener.home, 0, mailbox, box, { rules: { access: 'closed', named: [] } });
  expect(await codeOf(sendLetter(guest.home, 0, mailbox, box))).toBe('MAILBOX_CLOSED');
});
