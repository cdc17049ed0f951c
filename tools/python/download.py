"""Download a file, and verify its SHA-256 checksum.

Usage: download.py URL SHA256 FILE
"""

import hashlib
import pathlib
import sys
import urllib.request


def download(url: str, expected: str, file: str) -> None:
    """Write the content of `url` to `file`, unless its checksum differs from `expected`."""
    with urllib.request.urlopen(url, timeout=60) as response:
        content = response.read()
    checksum = hashlib.sha256(content).hexdigest()
    if checksum != expected:
        sys.exit(f"{url} has the SHA-256 checksum {checksum}, and not {expected}")
    pathlib.Path(file).write_bytes(content)


if __name__ == "__main__":
    download(*sys.argv[1:])
