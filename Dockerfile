# Two images of what `make dist` has built: the app on a web server, and the native program under the names of the real
# tools. docs/operators.md has the commands.

FROM debian:trixie-slim AS web
RUN apt-get update && apt-get install --yes --no-install-recommends nginx-light libnginx-mod-http-brotli-static \
    && rm -r /var/lib/apt/lists && rm /etc/nginx/sites-enabled/default \
    && ln --symbolic --force /dev/stdout /var/log/nginx/access.log && ln --symbolic --force /dev/stderr /var/log/nginx/error.log
COPY docs/nginx.conf /etc/nginx/conf.d/dojo.conf
COPY dist /srv/dojo
EXPOSE 8080
CMD ["nginx", "-g", "daemon off;"]

FROM debian:trixie-slim AS unpacked
ADD packages/hsm-dojo-*-linux-*.tar.gz /
RUN mv /hsm-dojo-* /hsm-dojo

FROM debian:trixie-slim AS native
COPY --from=unpacked /hsm-dojo /usr/local
RUN useradd --create-home dojo && hsm-dojo install /opt/cloudhsm/bin --state /home/dojo/world.json \
    && chown --recursive dojo: /opt/cloudhsm
ENV PATH=/opt/cloudhsm/bin:$PATH
USER dojo
WORKDIR /home/dojo
CMD ["hsm-dojo", "--state", "world.json"]
