/** The events of a network's services to which the main process and the operator's screens react. */
export const operatorEvents = [
  'application-received',
  'admission-used',
  'admission-refused',
  'name-pending',
  'role-pending',
  'pseudonyms-enrolled',
  'approval-needed',
  'network-joined',
  'network-file-renewed',
  'share-received',
];
