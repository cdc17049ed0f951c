# The operator image, for the builder's architecture or the one that --platform selects.
#
#   docker build .                  no shell
#   docker build --target shell .   adds bash and BusyBox, for local-exec and the external provider
#
# `--build-arg PROVIDERS='hashicorp/aws@6.0.0 hashicorp/random'` adds those providers to either image, in /providers.
# RUST_IMAGE and SYSTEM_IMAGE select copies of the base images, for example in a private registry.

ARG RUST_IMAGE=docker.io/library/rust:1.100.1-slim-bookworm
ARG SYSTEM_IMAGE=docker.io/library/debian:bookworm-slim

FROM $RUST_IMAGE AS build
ARG TARGETARCH
# The commit for `ashlar --version`, if the context has no .git directory.
ARG ASHLAR_COMMIT
WORKDIR /src
COPY . .
# The binary is static, so that it can be copied into any image. --target keeps the flags away from procedural macros.
# The cache mounts retain downloaded and compiled dependencies. Cargo detects changes by modification time, which an
# older checkout can defeat, so Ashlar's own crates are always rebuilt.
RUN --mount=type=cache,id=ashlar-registry,target=/usr/local/cargo/registry,sharing=locked \
    --mount=type=cache,id=ashlar-target-$TARGETARCH,target=/src/target,sharing=locked \
    find operator proto tools -type f -exec touch {} + \
    && target="$(rustc --print host-tuple)" \
    && RUSTFLAGS='-C target-feature=+crt-static -C link-arg=-Wl,-z,pack-relative-relocs' \
       cargo build --release --locked --package ashlar-cli --target "$target" \
    && cp "target/$target/release/ashlar" /ashlar \
    && cp LICENSE /LICENSE \
    && cargo run --locked --package ashlar-notices > /THIRD-PARTY-NOTICES

FROM $SYSTEM_IMAGE AS system
RUN apt-get update && apt-get install --yes --no-install-recommends busybox-static ca-certificates tzdata

FROM scratch AS runtime
# The C runtime, for dynamically linked providers. They expect the loader in /lib64 on amd64 and in /lib on arm64.
COPY --from=system /usr/lib/*-linux-gnu/ld-linux-*.so.* /lib64/
COPY --from=system \
    /usr/lib/*-linux-gnu/ld-linux-*.so.* \
    /usr/lib/*-linux-gnu/libc.so.6 \
    /usr/lib/*-linux-gnu/libdl.so.2 \
    /usr/lib/*-linux-gnu/libgcc_s.so.1 \
    /usr/lib/*-linux-gnu/libm.so.6 \
    /usr/lib/*-linux-gnu/libpthread.so.0 \
    /usr/lib/*-linux-gnu/libresolv.so.2 \
    /usr/lib/*-linux-gnu/librt.so.1 \
    /usr/lib/*-linux-gnu/libutil.so.1 \
    /lib/
COPY --from=system /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
# Some providers look up time zones or the current user.
COPY --from=system /usr/share/zoneinfo /usr/share/zoneinfo
COPY operator/image/passwd /etc/passwd
COPY --from=system /usr/share/common-licenses /usr/share/common-licenses
COPY --from=system /usr/share/doc/ca-certificates/copyright /licenses/debian/ca-certificates
COPY --from=system /usr/share/doc/libc6/copyright /licenses/debian/libc6
COPY --from=system /usr/share/doc/libgcc-s1/copyright /licenses/debian/libgcc-s1
COPY --from=system /usr/share/doc/tzdata/copyright /licenses/debian/tzdata
COPY --from=build /LICENSE /THIRD-PARTY-NOTICES /licenses/
COPY --from=build /ashlar /ashlar
ENTRYPOINT ["/ashlar"]

# This stage also has the downloaded archives, so only the result is copied from it.
FROM runtime AS providers
ARG PROVIDERS
ARG ASHLAR_PUBLIC_REGISTRY=terraform
RUN ["/ashlar", "providers", "unpack", "/providers"]

FROM runtime AS base
COPY --from=providers /providers /providers

FROM base AS shell
COPY --from=system /usr/lib/*-linux-gnu/libtinfo.so.6 /lib/
COPY --from=system /usr/bin/bash /usr/bin/busybox /bin/
COPY --from=system /usr/share/doc/bash/copyright /licenses/debian/bash
COPY --from=system /usr/share/doc/busybox-static/copyright /licenses/debian/busybox-static
COPY --from=system /usr/share/doc/libtinfo6/copyright /licenses/debian/libtinfo6
RUN ["/bin/busybox", "sh", "-c", "/bin/busybox --install -s /bin && ln -s ../bin /usr/bin"]
USER 65532:65532

FROM base AS operator
USER 65532:65532
