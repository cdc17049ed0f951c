# Equivalents of the Dockerfile's base images. The context is the root directory of a Debian system.
FROM scratch AS slim
COPY . /

FROM slim AS rust
COPY --from=toolchain bin /usr/local/bin
COPY --from=toolchain lib /usr/local/lib
# Cargo must trust the same servers as on this machine.
COPY --from=authorities ca-certificates.crt /etc/ssl/certs/
ENV CARGO_HOME=/usr/local/cargo
