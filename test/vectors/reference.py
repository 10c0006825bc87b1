"""Computes the known answers of the encryption scheme, without any of the product's code or libraries.

The program follows docs/spec/encryption.md and docs/spec/formats.md, and uses their symbols. It needs Python 3.10 or
later. It reads only the inputs of a file, and prints all values as JSON:

    python3 test/vectors/reference.py test/vectors/identity-based-re-encryption.json
    python3 test/vectors/reference.py test/vectors/formats-crypto.json

It has no hash-to-curve, so the mask H2 is an input in both files. The section paperScheme stores no secrets, so its key,
its ciphertext and the forger's choice of A1 are inputs too.
"""

import hashlib
import hmac
import json
import sys

from bls12_381 import P, decode_gt, decode_point, e, g, h

Z = e(g, h)

TAGS = {
    "identity": "VOUCHSAFE-V01-IDENTITY-BLS12381FR_XMD:SHA-256",
    "mask": "VOUCHSAFE-V01-MASK-BLS12381G2_XMD:SHA-256_SSWU_RO_",
    "key": "VOUCHSAFE-V01-KEY-HKDF-SHA-256",
    "randomness": "VOUCHSAFE-V01-RANDOMNESS-BLS12381FR_XMD:SHA-256",
    "challenge": "VOUCHSAFE-V01-CHALLENGE-BLS12381FR_XMD:SHA-256",
    "header": "VOUCHSAFE-V01-HEADER-SHA-256",
    "grant": "VOUCHSAFE-V01-GRANT-SHA-256",
    "publicParameters": "VOUCHSAFE-V01-PUBLIC-PARAMETERS-SHA-256",
}


# The scheme. Each dictionary has its fields in the order of their encoding.


def set_up(a, b, c):
    return {"Pa": g**a, "Pb": g**b, "Zc": Z**c}


def identity_point(parameters, identity):
    return parameters["Pa"] * parameters["Pb"] ** identity


def generate_key(a, b, c, identity, t):
    return {"A1": h ** ((c + t) * pow(a + b * identity, -1, P)), "A2": h**t}


def encapsulate(parameters, identity, m, r):
    return {"C1": m * parameters["Zc"] ** r, "C2": g**r, "C4": identity_point(parameters, identity) ** r}


def re_encrypt(header, K1, K2):
    return header["C1"] * e(header["C2"], K2) / e(header["C4"], K1)


def key_share(K2, f1, index):
    """Returns a proxy's key share for the threshold 2."""
    return K2 * h ** (f1 * index)


def compute_equations(written_scalars):
    """Computes one vector of identity-based-re-encryption.json, in which scalars stand for all hashes."""
    s = {name: int(value, 16) for name, value in written_scalars.items()}
    parameters = set_up(s["a"], s["b"], s["c"])
    owner_key = generate_key(s["a"], s["b"], s["c"], s["Iu"], s["tu"])
    m = Z ** s["m"]
    X = Z ** s["X"]
    header = encapsulate(parameters, s["Iu"], m, s["r"])
    mask = h ** s["h2"]
    K1 = owner_key["A1"]
    K2 = owner_key["A2"] * mask

    def proxy(index):
        share = key_share(K2, s["f1"], index)
        Y = h ** s[f"Y{index}"]
        return {
            "index": index,
            "share": share,
            "W": e(g, share),
            "fragment": e(header["C2"], share),
            "proof": {"t1": e(g, Y), "t2": e(header["C2"], Y), "S": Y * share ** s[f"ch{index}"]},
        }

    return {
        "scalars": written_scalars,
        "publicParameters": parameters,
        "identityPoints": {"Fu": identity_point(parameters, s["Iu"]), "Fd": identity_point(parameters, s["Id"])},
        "ownerKey": owner_key,
        "receiverKey": generate_key(s["a"], s["b"], s["c"], s["Id"], s["td"]),
        "m": m,
        "header": header,
        "mask": mask,
        "X": X,
        "reencryptionKey": {"K1": K1, "K2": K2, "R": encapsulate(parameters, s["Id"], X, s["rX"])},
        "T": re_encrypt(header, K1, K2),
        "threshold2of3": [proxy(index) for index in (1, 2, 3)],
    }


def forge_paper_key(known):
    """Runs attack 1 on the paper's scheme: forges a key for I2 from the key of I1, and decrypts with it."""
    key, ciphertext = known["key"], known["ciphertextOfI2"]
    I1, I2, alpha = (int(value, 16) for value in (known["I1"], known["I2"], known["forgedKeyForI2"]["A1"]))
    A1, B1, B2 = (int(key[name], 16) for name in ("A1", "B1", "B2"))
    inverse_determinant = pow((B1 - 1) * (B2 * I1 - 1) - B1 * I1 * B2, -1, P)

    def forge(*names):
        """Solves the equations for t, x and y in one group, whose generator is called h here."""
        ht, hx, hy = (decode_point(from_hex(key[name])) for name in names)
        ha = (hx ** (B2 * I1 - 1) * hy ** (-B1 * I1)) ** inverse_determinant
        hb = (hx**-B2 * hy ** (B1 - 1)) ** inverse_determinant
        hc = (ha * hb**I1) ** A1 * ht**-1
        return (ha * hb**I2) ** alpha * hc**-1

    A2 = forge("A2", "D1", "D2")
    A3 = forge("A3", "E1", "E2")
    C1, C4 = (decode_gt(from_hex(ciphertext[name])) for name in ("C1", "C4"))
    C2, C3 = (decode_point(from_hex(ciphertext[name])) for name in ("C2", "C3"))
    return {
        **known,
        "forgedKeyForI2": {"A1": known["forgedKeyForI2"]["A1"], "A2": A2, "A3": A3},
        "m": C1 * e(C2, A2) * e(A3, C3) / C4**alpha,
    }


# Encodings and hashes.


def unsigned(bits, value):
    return int(value).to_bytes(bits // 8, "big")


def u8(value):
    return unsigned(8, value)


def prefixed(data):
    return unsigned(32, len(data)) + data


def text(value):
    return prefixed(value.encode())


def from_hex(value):
    return bytes.fromhex(value.removeprefix("0x"))


def concatenate(elements):
    return b"".join(element.encode() for element in elements)


def sha256(data):
    return hashlib.sha256(data).digest()


def to_scalar(message, tag):
    """Computes hash_to_field of RFC 9380, with expand_message_xmd and 48 bytes."""
    suffix = tag.encode() + u8(len(tag))
    b0 = sha256(bytes(64) + message + unsigned(16, 48) + u8(0) + suffix)
    b1 = sha256(b0 + u8(1) + suffix)
    b2 = sha256(bytes(left ^ right for left, right in zip(b0, b1)) + u8(2) + suffix)
    return int.from_bytes((b1 + b2)[:48], "big") % P


def h3(m, context):
    """Computes HKDF of RFC 5869, with one block of output."""
    extracted = hmac.digest(TAGS["key"].encode(), m.encode(), "sha256")
    return hmac.digest(extracted, context + u8(1), "sha256")


def h4(m, context):
    return to_scalar(m.encode() + prefixed(context), TAGS["randomness"])


def tagged_hash(name, *values):
    return sha256(text(TAGS[name]) + b"".join(prefixed(value) for value in values))


def source_context(fields):
    return (
        text("vouchsafe:source-context:1")
        + unsigned(64, fields["chainId"])
        + from_hex(fields["contract"])
        + from_hex(fields["datasetId"])
        + from_hex(fields["owner"])
        + text(fields["ownerIdentity"])
        + from_hex(fields["datasetRoot"])
        + unsigned(64, fields["plaintextLength"])
        + unsigned(32, fields["chunkSize"])
    )


def grant_context(fields):
    return (
        text("vouchsafe:grant-context:1")
        + unsigned(64, fields["chainId"])
        + from_hex(fields["contract"])
        + unsigned(256, fields["offerId"])
        + text(fields["ownerIdentity"])
        + text(fields["receiverIdentity"])
        + fields["headerHash"]
    )


def compute_formats(inputs, source_fields, grant_fields, mask):
    """Computes the values of formats-crypto.json."""
    version = u8(1)
    a, b, c, index = inputs["a"], inputs["b"], inputs["c"], inputs["index"]
    m = Z ** int(inputs["m"].removeprefix("e(g,h)^"))
    X = Z ** int(inputs["x"].removeprefix("e(g,h)^"))
    owner = to_scalar(text(grant_fields["ownerIdentity"]), TAGS["identity"])
    receiver = to_scalar(text(grant_fields["receiverIdentity"]), TAGS["identity"])
    parameters = set_up(a, b, c)
    encoded_parameters = version + concatenate(parameters.values())
    key = generate_key(a, b, c, owner, inputs["t"])

    ctx = source_context(source_fields)
    header = encapsulate(parameters, owner, m, h4(m, ctx))
    encoded_header = version + concatenate(header.values())
    header_hash = tagged_hash("header", ctx, encoded_header)

    grant_fields = {**grant_fields, "headerHash": header_hash}
    grant_ctx = grant_context(grant_fields)
    proxies = [from_hex(proxy) for proxy in inputs["proxies"]]
    shares = [key_share(key["A2"] * mask, inputs["f1"], i + 1) for i in range(len(proxies))]
    commitments = [e(g, share) for share in shares]
    R = encapsulate(parameters, receiver, X, h4(X, grant_ctx))
    grant = version + u8(inputs["threshold"]) + u8(len(proxies)) + b"".join(proxies)
    grant += concatenate([key["A1"], *commitments, *R.values()])

    share = shares[index - 1]
    Y = h ** inputs["y"]
    claim = concatenate([e(header["C2"], share), e(g, Y), e(header["C2"], Y)])
    statement = prefixed(encoded_parameters) + prefixed(grant_ctx) + header_hash + u8(index)
    challenge = to_scalar(statement + commitments[index - 1].encode() + claim, TAGS["challenge"])

    return {
        "inputs": inputs,
        "tags": TAGS,
        "ownerIdentity": {"text": grant_fields["ownerIdentity"], "scalar": unsigned(256, owner)},
        "receiverIdentity": {"text": grant_fields["receiverIdentity"], "scalar": unsigned(256, receiver)},
        "sourceContext": {"fields": source_fields, "encoded": ctx},
        "grantContext": {"fields": grant_fields, "encoded": grant_ctx},
        "masterSecret": version + unsigned(256, a) + unsigned(256, b) + unsigned(256, c),
        "publicParameters": encoded_parameters,
        "publicParametersHash": tagged_hash("publicParameters", encoded_parameters),
        "identityKey": version + concatenate(key.values()),
        "m": m.encode(),
        "randomness": unsigned(256, h4(m, ctx)),
        "key": h3(m, ctx),
        "header": encoded_header,
        "headerHash": header_hash,
        "x": X.encode(),
        "mask": mask.encode(),
        "grant": grant,
        "grantHash": tagged_hash("grant", grant_ctx, grant),
        "share": version + u8(index) + share.encode(),
        "challenge": unsigned(256, challenge),
        "fragment": version + u8(index) + claim + (Y * share**challenge).encode(),
    }


def main(path):
    with open(path, encoding="utf-8") as file:
        known = json.load(file)
    if "vectors" in known:
        vectors = [compute_equations(vector["scalars"]) for vector in known["vectors"]]
        values = {"vectors": vectors, "paperScheme": forge_paper_key(known["paperScheme"])}
        print(json.dumps(values, indent=1, default=lambda element: element.encode().hex()))
    else:
        mask = decode_point(from_hex(known["mask"]))
        values = compute_formats(known["inputs"], known["sourceContext"]["fields"], known["grantContext"]["fields"], mask)
        print(json.dumps(values, indent=1, default=lambda data: "0x" + data.hex()))


if __name__ == "__main__":
    main(sys.argv[1])
