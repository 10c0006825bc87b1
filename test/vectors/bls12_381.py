"""BLS12-381 as docs/spec/formats.md defines it, for reference.py.

The code is written to be read. It is slow and does not run in constant time, so never use it with a real key.
"""

from dataclasses import dataclass

U = -0xD201000000010000
P = U**4 - U**2 + 1  # the order of G1, G2 and GT
Q = (U - 1) ** 2 * P // 3 + U  # the prime of the field Fp


def power(base, exponent, one):
    """Raises an element of any group to a non-negative exponent, by squaring and multiplying."""
    result = one
    for bit in bin(exponent)[2:]:
        result = result * result
        if bit == "1":
            result = result * base
    return result


@dataclass
class Fp2:
    """The element c0 + c1 i, where i^2 = -1. An element of Fp has c1 = 0."""

    c0: int
    c1: int = 0

    def __post_init__(self):
        self.c0 %= Q
        self.c1 %= Q

    def __add__(self, other):
        return Fp2(self.c0 + other.c0, self.c1 + other.c1)

    def __neg__(self):
        return Fp2(-self.c0, -self.c1)

    def __sub__(self, other):
        return self + -other

    def __mul__(self, other):
        return Fp2(self.c0 * other.c0 - self.c1 * other.c1, self.c0 * other.c1 + self.c1 * other.c0)

    def __truediv__(self, other):
        inverse_norm = pow(other.c0**2 + other.c1**2, -1, Q)
        return self * Fp2(other.c0 * inverse_norm, -other.c1 * inverse_norm)

    def is_larger(self):
        """Says whether this element is larger than its negative. c1 counts before c0."""
        negative = -self
        return (self.c1, self.c0) > (negative.c1, negative.c0)

    def square_root(self):
        """Returns one square root, and raises ValueError if there is none."""
        # Q^2 = 9 (mod 16), so this power is a root up to an eighth root of unity.
        root = power(self, (Q * Q + 7) // 16, Fp2(1))
        eighth_root_of_unity = power(Fp2(1, 1), (Q * Q - 1) // 8, Fp2(1))
        for _ in range(4):
            if root * root == self:
                return root
            root = root * eighth_root_of_unity
        raise ValueError("The element is not a square.")


@dataclass
class Fp12:
    """A polynomial in w over Fp, with the constant term first.

    The tower has w^2 = v and v^3 = 1 + i. Therefore i = w^6 - 1, and w^12 = 2 w^6 - 2.
    """

    terms: list

    @staticmethod
    def from_fp2(coefficients):
        """Builds an element from a dictionary that maps powers of w, from 0 to 5, to coefficients in Fp2."""
        terms = [0] * 12
        for degree, value in coefficients.items():
            terms[degree] = (value.c0 - value.c1) % Q
            terms[degree + 6] = value.c1
        return Fp12(terms)

    def __mul__(self, other):
        product = [0] * 23
        for i, left in enumerate(self.terms):
            for j, right in enumerate(other.terms):
                product[i + j] += left * right
        for degree in range(22, 11, -1):
            product[degree - 6] += 2 * product[degree]
            product[degree - 12] -= 2 * product[degree]
        return Fp12([term % Q for term in product[:12]])

    def __pow__(self, exponent):
        return power(self, exponent, ONE)

    def __truediv__(self, other):
        """Divides by an element of GT, whose order is P."""
        return self * other ** (P - 1)

    def encode(self):
        encoded = b""
        for degree in TOWER_ORDER:
            c1 = self.terms[degree + 6]
            c0 = (self.terms[degree] + c1) % Q
            encoded += c0.to_bytes(48, "big") + c1.to_bytes(48, "big")
        return encoded


ONE = Fp12.from_fp2({0: Fp2(1)})
TOWER_ORDER = (0, 2, 4, 1, 3, 5)  # 1, v, v^2, w, vw and v^2 w, as powers of w


def decode_gt(encoded):
    """Decodes a trusted element of GT. It does not check the element's order."""
    numbers = [int.from_bytes(encoded[start : start + 48], "big") for start in range(0, 576, 48)]
    return Fp12.from_fp2(dict(zip(TOWER_ORDER, map(Fp2, numbers[0::2], numbers[1::2]))))


@dataclass
class Point:
    """A point of G1 or G2. The group law is written as multiplication, as in the specification."""

    x: Fp2 | None
    y: Fp2 | None

    def slope(self, other):
        """Returns the slope of the line through both points, or of the tangent if they are equal."""
        if self == other:
            return Fp2(3) * self.x * self.x / (self.y + self.y)
        return (other.y - self.y) / (other.x - self.x)

    def __mul__(self, other):
        if self == INFINITY:
            return other
        if other == INFINITY:
            return self
        if self.x == other.x and self.y == -other.y:
            return INFINITY
        slope = self.slope(other)
        x = slope * slope - self.x - other.x
        return Point(x, slope * (self.x - x) - self.y)

    def __pow__(self, exponent):
        return power(self, exponent % P, INFINITY)

    def encode(self):
        is_in_g1 = self.y * self.y == self.x * self.x * self.x + Fp2(4)
        coordinates = [self.x.c0] if is_in_g1 else [self.x.c1, self.x.c0]
        encoded = bytearray(b"".join(value.to_bytes(48, "big") for value in coordinates))
        encoded[0] |= COMPRESSED | (LARGER_Y if self.y.is_larger() else 0)
        return bytes(encoded)


INFINITY = Point(None, None)
COMPRESSED = 0x80
LARGER_Y = 0x20


def decode_point(encoded):
    """Decompresses a trusted point of G1 (48 bytes) or G2 (96 bytes). It does not check the point's order."""
    first = int.from_bytes(encoded[:48], "big") % 2**381
    if len(encoded) == 48:
        x, constant = Fp2(first), Fp2(4)
    else:
        x, constant = Fp2(int.from_bytes(encoded[48:], "big"), first), Fp2(4, 4)
    y = (x * x * x + constant).square_root()
    return Point(x, y if y.is_larger() == bool(encoded[0] & LARGER_Y) else -y)


g = decode_point(
    bytes.fromhex("97f1d3a73197d7942695638c4fa9ac0fc3688c4f9774b905a14e3a3f171bac586c55e83ff97a1aeffb3af00adb22c6bb")
)
h = decode_point(
    bytes.fromhex(
        "93e02b6052719f607dacd3a088274f65596bd0d09920b61ab5da61bbdc7f5049334cf11213945d57e5ac7d055d042b7e"
        "024aa2b2f08f0a91260805272dc51051c6e47ad4fa403b02b4510b647ae3d1770bac0326a805bbefd48056c8c121bdb8"
    )
)


def line(first, second, point):
    """Evaluates the line through two points of G2 at a point of G1.

    A point (x, y) of G2 stands for (x / w^2, y / w^3). The result is multiplied by w^3, which the final power removes.
    """
    slope = first.slope(second)
    return Fp12.from_fp2({0: slope * first.x - first.y, 2: -slope * point.x, 3: point.y})


def e(left, right):
    """Computes the pairing of a point of G1 and a point of G2."""
    value = ONE
    multiple = right
    for bit in bin(-U)[3:]:
        value = value * value * line(multiple, multiple, left)
        multiple = multiple * multiple
        if bit == "1":
            value = value * line(multiple, right, left)
            multiple = multiple * right
    # Miller's loop ran over -U, so the result is inverted.
    return ONE / value ** (3 * (Q**12 - 1) // P)
