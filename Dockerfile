# The operator image, for the builder's architecture or the one that --platform selects.
#
#   docker build .                  no shell
#   docker build --target shell .   adds bash and BusyBox, for local-exec and the external provider
#
# `cargo xtask e2e node` builds both from this file, with local files in place of the stages `build` and `system`.

FROM rust:1.95-slim-bookworm AS build
WORKDIR /src
COPY . .
# The binary is static, so that it can be copied into any image. --target keeps the flag away from procedural macros.
RUN target="$(rustc --print host-tuple)" \
    && RUSTFLAGS='-C target-feature=+crt-static' \
       cargo build --release --locked --package ashlar-cli --target "$target" \
    && cp "target/$target/release/ashlar" /ashlar

FROM debian:bookworm-slim AS system
RUN apt-get update && apt-get install --yes --no-install-recommends busybox-static ca-certificates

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
COPY --from=build /ashlar /ashlar
ENTRYPOINT ["/ashlar"]

FROM runtime AS shell
COPY --from=system /usr/lib/*-linux-gnu/libtinfo.so.6 /lib/
COPY --from=system /usr/bin/bash /usr/bin/busybox /bin/
RUN ["/bin/busybox", "sh", "-c", "/bin/busybox --install -s /bin && mkdir -p /usr && ln -s ../bin /usr/bin"]
USER 65532:65532

FROM runtime AS operator
USER 65532:65532
