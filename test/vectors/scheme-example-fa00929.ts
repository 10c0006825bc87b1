/**
 * Plays section 6 of the paper in one process. Run it with `npm run example`.
 * The first proof makes development keys, which can take a minute. The computer that makes them could forge proofs.
 */
import assert from 'node:assert/strict';
import * as scheme from 'vouchsafe/scheme';

// 6.2 Data initialization. The PKG runs Setup(1^λ) → (PK, MSK).
const { publicParameters, masterSecret } = scheme.setUp();

// 6.3 Smart contract release. The buyer (CSP) publishes its conditions, with a proof π′ and its results R′ and h′.
const conditions: scheme.Condition[] = [
  {
    asks: 'temperature',
    unit: 'Cel',
    claims: [
      { fact: 'least', atLeast: '0' },
      { fact: 'greatest', atMost: '110' },
    ],
  },
];
const request = await scheme.proveConditions(conditions);
console.log('6.3 The buyer asks for temperatures between 0 and 110 °C.');

// 6.5 Data record. The owner commits to its data D = <d1, ..., dn>. The record comes first here, because the ciphertext is bound to it.
const dataset = scheme.newDataset([{ title: 'temperature', unit: 'Cel', decimals: 1, values: [73.9, 74.9, 76.1, null, 79.3] }]);
const record = await scheme.commit(dataset);
console.log(`6.5 The owner records the root ${record.root}.`);

// 6.4 Encryption. Encrypt(PK, PK_u, D) → C_PKu. The public key PK_u is the identity ID_u.
const ciphertext = scheme.encrypt(publicParameters, record, new TextEncoder().encode(JSON.stringify(dataset)));
console.log(`6.4 The owner uploads ${ciphertext.file.length} encrypted bytes to the proxies.`);

// 6.6 Prove(EK_C, D, R, h) → π.
const offer = await scheme.prove(dataset, record, conditions);
console.log('6.6 The owner proves that its data meets the conditions, and shows no reading.');

// 6.7 Verify(VK_C, π, R, h) → (0, 1). The smart contract verifies both proofs, and checks that R = R′ and h = h′.
assert.ok(await scheme.verify(request, conditions, null));
assert.ok(await scheme.verify(offer, conditions, record));
assert.ok(offer.R === request.R && offer.h === request.h);
console.log('6.7 Both proofs are valid, and R = R′ and h = h′.');

// 6.1 and 6.2. The PKG runs KeyGen(MSK, PK, ID) → SK, for the owner's identity ID_u and the buyer's identity ID_d.
const buyerIdentity = scheme.newBuyerIdentity();
const ownerKey = scheme.generateKey(masterSecret, scheme.datasetIdentity(record));
const buyerKey = scheme.generateKey(masterSecret, buyerIdentity);

// 6.8 Re-encryption. ReKeyGen(PK, SK_u, PK_d) → RK_u→d. The paper has one proxy. Here any two of three compute C_PKu→d.
const twoOfThree = { threshold: 2, proxies: 3 };
const { grant, keyShares } = scheme.generateReEncryptionKey(publicParameters, ownerKey, ciphertext, buyerIdentity, twoOfThree);
const fragments = keyShares.slice(1).map((keyShare) => scheme.reEncrypt(publicParameters, grant, keyShare, ciphertext));
console.log('6.8 Two of three proxies re-encrypt the data for the buyer, and cannot read it.');

// 6.9 Decryption. Decrypt(PK, C_PKu→d, SK_d) → D. The buyer's key opens nothing without the fragments.
assert.throws(() => scheme.decrypt(publicParameters, buyerKey, ciphertext));
const plaintext = scheme.decrypt(publicParameters, buyerKey, ciphertext, { grant, fragments });
const received: scheme.Dataset = JSON.parse(new TextDecoder().decode(plaintext));

// The buyer commits to what it has received, and compares the result with the record.
assert.deepEqual(await scheme.commit(received, record.datasetId), record);
console.log(`6.9 The buyer decrypts ${JSON.stringify(received.columns[0]?.values)}, which matches the record.`);

// 6.10 Consensus orders these steps on the chain. `npm run demo` plays them with a real network.
