# An image with simrun and nothing else. From the top of the repository:
#
#   docker build -f examples/testing/scale/Dockerfile -t simrun .
#
# For a lock of your own, copy this file to your module, and name the program that
# registers the lock: --build-arg PROGRAM=./cmd/mylocks
FROM golang:1.27 AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
ARG PROGRAM=./cmd/simrun
RUN CGO_ENABLED=0 go build -trimpath -o /simrun "$PROGRAM"

FROM scratch
COPY --from=build /simrun /simrun
USER 65532:65532
ENTRYPOINT ["/simrun"]
