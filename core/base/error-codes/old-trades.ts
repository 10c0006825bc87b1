/** Error codes and their meanings: trades of the first version. */
export const oldTradeCodes = {
  DELIVERY_COMMITMENTS: "The data cannot be decrypted, because the owner's key shares do not belong to the same key.",
  DELIVERY_FRAGMENTS: 'The data cannot be decrypted, because too few storage nodes supplied a valid part of its key.',
  DELIVERY_GRANT_CONTEXT: "The owner's permission to deliver names the wrong dataset, buyer or number of storage nodes.",
  DELIVERY_GRANT_NOT_RECORDED: 'The permission to deliver that a storage node supplied differs from the recorded one.',
  DELIVERY_HEADER: "The data cannot be decrypted, because the owner's header does not contain a valid encrypted key.",
  DELIVERY_HEADER_NOT_RECORDED: "The dataset's encrypted key, as a storage node supplied it, differs from the recorded one.",
  DELIVERY_RECEIVER_HEADER: 'You cannot decrypt the secret that the owner encrypted for you.',
  DELIVERY_RECEIVING_KEY: 'Your decryption key does not belong to this offer.',
  DELIVERY_RE_ENCRYPTION_KEY: 'The data cannot be decrypted, because the owner made a wrong re-encryption key.',
  OFFER_NOT_GRANTED: 'Nothing can be delivered, because the owner has not permitted the delivery yet or the offer has ended.',
  PURCHASE_ESCROW_USED_UP: 'The money that is locked for your request does not cover another offer.',
  REQUIREMENT_OUTDATED: 'The request cannot be published, because it was drafted before the network was upgraded.',
};
