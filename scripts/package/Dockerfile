# npm pack && docker build --tag vouchsafe --file scripts/package/Dockerfile .
FROM node:26-slim
RUN --mount=target=/archive npm install --global /archive/vouchsafe-*.tgz && npm cache clean --force \
  && install --directory --owner node /data
USER node
WORKDIR /data
VOLUME /data
ENV XDG_CACHE_HOME=/data/cache
ENTRYPOINT ["vouchsafe"]
