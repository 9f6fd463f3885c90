"""Tells a misspelt field of a state from a new one. client/scenarios/vectors/fields.json has examples."""

_SHORTEST = 4  # of the longer name, so that x and y differ


def are_alike(x: str, y: str) -> bool:
    """Reports whether names differ only in case, in punctuation, and by one typing error."""
    a, b = ("".join(filter(str.isalnum, name.lower())) for name in (x, y))
    if a == b:
        return True
    is_long = max(len(a), len(b)) >= _SHORTEST
    for _end in range(2):
        while a and a[:1] == b[:1]:
            a, b = a[1:], b[1:]
        a, b = a[::-1], b[::-1]
    is_one_error = max(len(a), len(b)) == 1 or (len(a) == 2 and a == b[::-1])
    return is_long and is_one_error and not any(map(str.isdigit, a + b))
