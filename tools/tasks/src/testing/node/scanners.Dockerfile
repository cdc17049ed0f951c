# The scanners for the node tests. The images name no user, so the check's Pod must select one.

FROM scratch AS conftest
COPY --from=system /usr/lib/*-linux-gnu/ld-linux-*.so.* /lib64/
COPY conftest /usr/local/bin/

FROM scratch AS checkov
COPY --from=system /usr/lib/*-linux-gnu/ld-linux-*.so.* /lib64/
COPY --from=system \
    /usr/lib/*-linux-gnu/libc.so.6 \
    /usr/lib/*-linux-gnu/libdl.so.2 \
    /usr/lib/*-linux-gnu/libm.so.6 \
    /usr/lib/*-linux-gnu/libpthread.so.0 \
    /usr/lib/*-linux-gnu/libresolv.so.2 \
    /usr/lib/*-linux-gnu/librt.so.1 \
    /usr/lib/*-linux-gnu/libutil.so.1 \
    /lib/
COPY --from=conda / /opt/conda/
COPY --chmod=755 checkov /usr/local/bin/
