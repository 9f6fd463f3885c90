"""Holds the packages in a directory against the rules that the registries' offline tools do not check.

https://docs.pypi.org/archives
https://central.sonatype.org/publish/requirements
"""

import hashlib
import json
import re
import struct
import sys
import tarfile
import zipfile
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree

from packaging.metadata import Metadata
from packaging.utils import parse_wheel_filename
from trove_classifiers import classifiers

MIB = 1 << 20
PYPI_PLATFORM = re.compile(
    r"any|win_(amd64|arm64)|macosx_1[1-5]_0_(x86_64|arm64)"
    r"|(manylinux2014|(many|musl)linux_\d+_\d+)_(x86_64|aarch64)"
)
# A POM may inherit all of these but its name.
POM_FIELDS = "description url licenses/license/name developers/developer/name scm/url scm/connection".split()  # noqa: SIM905


def zip_faults(path: Path) -> Iterator[str]:
    """A reader of the local headers must see the same files as a reader of the central directory."""
    data, offset = path.read_bytes(), 0
    with zipfile.ZipFile(path) as archive:
        entries = archive.infolist()
        if archive.comment or any(entry.comment for entry in entries) or data[-22:-18] != b"PK\5\6":
            yield "it has a comment or trailing data"
        if len({entry.filename for entry in entries}) != len(entries):
            yield "it has two files with one name"
        for entry in entries:
            flags, method, compressed, size, name, extra = struct.unpack_from("<6xHH8xLLHH", data, offset)
            if flags & 8:
                yield f"{entry.filename} has a data descriptor"
                return
            if (offset, compressed, size) != (entry.header_offset, entry.compress_size, entry.file_size):
                yield f"the two headers of {entry.filename} differ"
                return
            if method not in (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED) or not entry.filename.isprintable():
                yield f"{entry.filename!r} has a name or a compression that is not allowed"
            offset += 30 + name + extra + compressed
        if offset != archive.start_dir:
            yield "it has data that is in no file"


def wheel_faults(path: Path) -> Iterator[str]:
    yield from zip_faults(path)
    if path.stat().st_size > 100 * MIB:
        yield "it is larger than 100 MiB"
    name, version, _, tags = parse_wheel_filename(path.name)
    yield from (f"PyPI does not know {t.platform}" for t in tags if not PYPI_PLATFORM.fullmatch(t.platform))
    info = f"{name.replace('-', '_')}-{version}.dist-info"
    with zipfile.ZipFile(path) as archive:
        metadata = Metadata.from_email(archive.read(f"{info}/METADATA"))  # as PyPI validates it
        licenses = {f"{info}/licenses/{file}" for file in metadata.license_files or ["LICENSE"]}
        yield from (f"it lacks {file}" for file in licenses - set(archive.namelist()))
    if (metadata.name, metadata.version) != (name, version):
        yield "its metadata has another name or version"
    if version.local and not version.is_devrelease:  # deploy/publish refuses the builds between releases
        yield "it has a local version"
    yield from (f"{c!r} is not a classifier" for c in metadata.classifiers or [] if c not in classifiers)
    yield from (f"it depends on the URL {r.url}" for r in metadata.requires_dist or [] if r.url)
    yield from readme_faults(metadata.description or "")


def npm_faults(path: Path) -> Iterator[str]:
    files = read_tar(path)
    manifest = json.loads(files["package/package.json"])
    if manifest.get("private") or manifest.get("publishConfig") != {"access": "public"}:
        yield "it is not public"
    yield from (f"it has no {f}" for f in ("description", "license", "repository") if f not in manifest)
    yield from (f"it lacks {f}" for f in manifest.get("bin", {}).values() if f"package/{f}" not in files)
    yield from readme_faults(files.get("package/README.md", b"").decode())


def readme_faults(text: str) -> Iterator[str]:
    if not text.strip():
        yield "it has no README"
    prose = re.sub(r"(?s)```.*?```|`.*?`", "", text)
    yield from (
        f"its README has the relative link {to}" for to in re.findall(r"]\((?!https?:|#)(.*?)\)", prose)
    )


def maven_faults(files: dict[str, bytes]) -> Iterator[str]:
    if sum(map(len, files.values())) > 1000 * MIB:
        yield "the bundle is larger than 1 GB"
    poms = {name: ElementTree.fromstring(data) for name, data in files.items() if name.endswith(".pom")}
    for name, data in files.items():
        for kind in ("md5", "sha1") if name.endswith((".jar", ".pom")) else ():
            if files.get(f"{name}.{kind}", b"").decode() != hashlib.new(kind, data).hexdigest():
                yield f"{name} has no valid .{kind}"
    for name, pom in poms.items():
        parent = "/{}-{}.pom".format(text(pom, "parent/artifactId"), text(pom, "parent/version"))
        lineage = [pom, *(other for path, other in poms.items() if path.endswith(parent))]
        yield from (f"{name} has no {f}" for f in POM_FIELDS if not any(text(p, f) for p in lineage))
        if not text(pom, "name"):
            yield f"{name} has no name"
        if b"-SNAPSHOT" in files[name] or pom.find("{*}repositories") is not None:
            yield f"{name} depends on something outside Maven Central"
        for suffix in (".jar", "-sources.jar", "-javadoc.jar") if text(pom, "packaging") != "pom" else ():
            if name.removesuffix(".pom") + suffix not in files:
                yield f"{name} has no {suffix}"


def text(pom: ElementTree.Element, path: str) -> str:
    return pom.findtext("/".join("{*}" + part for part in path.split("/")), "").strip()


def read_tar(path: Path) -> dict[str, bytes]:
    with tarfile.open(path) as archive:
        return {m.name: file.read() for m in archive if (file := archive.extractfile(m))}


def faults(dist: Path) -> Iterator[str]:
    wheels, tarballs, parts = (list(dist.glob(p)) for p in ("*.whl", "firndb-*.tgz", "firn-maven-*.tar"))
    if not (wheels and tarballs and parts):
        yield f"{dist} lacks the packages of a registry"
    yield from (f"{path.name}: {fault}" for path in wheels for fault in wheel_faults(path))
    yield from (f"{path.name}: {fault}" for path in tarballs for fault in npm_faults(path))
    yield from maven_faults({name: data for part in parts for name, data in read_tar(part).items()})


if __name__ == "__main__":
    sys.exit("\n".join(faults(Path(sys.argv[1]))) or None)
