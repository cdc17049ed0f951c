"""Install conda-forge packages, without their dependencies, using py-rattler.

Usage: install_conda.py PREFIX NAME==VERSION...
"""

import asyncio
import os
import sys

import rattler


async def install(prefix: str, specs: list[str]) -> None:
    """Resolve `specs` for this machine and unpack only those packages into `prefix`."""
    names = {spec.partition("==")[0] for spec in specs}
    records = await rattler.solve(
        ["conda-forge"], specs, virtual_packages=rattler.VirtualPackage.detect()
    )
    requested = [record for record in records if record.name.normalized in names]
    await rattler.install(requested, prefix, show_progress=False)


if __name__ == "__main__":
    asyncio.run(install(sys.argv[1], sys.argv[2:]))
    # rattler's threads can crash the interpreter while it shuts down, so exit without doing that.
    os._exit(0)
