"""Says where data and a class differ."""


class Misfit(Exception):
    """`path` is a JSON Pointer into the data. `reason` has no values, which may be personal."""

    def __init__(self, path: str, reason: str) -> None:
        super().__init__(f"{path or 'the data'}: {reason}")
        self.path, self.reason = path, reason

    def move_under(self, key: object) -> None:
        """A decoder knows only its own part of the path. Each one around it adds its key."""
        self.path = child("", key) + self.path
        self.args = (f"{self.path}: {self.reason}",)


class Unsupported(TypeError):
    """No data could fit the annotation at `path`. `rest` continues the message after the path."""

    def __init__(self, rest: str) -> None:
        super().__init__(f"the data{rest}")
        self.path, self.rest = "", rest

    def move_under(self, key: object) -> None:
        self.path = child("", key) + self.path
        self.args = (self.path + self.rest,)


def child(path: str, key: object) -> str:
    return f"{path}/{str(key).replace('~', '~0').replace('/', '~1')}"
