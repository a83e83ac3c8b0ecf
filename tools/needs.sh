# shellcheck shell=bash
# The packages that the build and the tests need. setup.sh sources this, after it has set PYTHON.

SANITIZERS=/usr/lib/llvm-22/lib/clang/22/include/sanitizer/asan_interface.h
FUZZER_HEADER=/usr/lib/llvm-22/lib/clang/22/include/fuzzer/FuzzedDataProvider.h
WASM=/usr/lib/wasm32-wasi
WASM_LLVM=/usr/lib/llvm-22/lib/wasm32-wasi
WASM_BUILTINS=/usr/lib/llvm-22/lib/clang/22/lib/wasi/libclang_rt.builtins-wasm32.a

# What is needed, a line each: its groups, Debian's package, the sign that it is there (a command, a
# header in <>, or a module of Python) and its name on other systems. Tests need a real Redis, too:
# redis-tools has that program, and unlike the package redis-server it starts no service.
NEEDS="
base,server cmake         cmake                    CMake 4.4 or later
base,server ninja-build   ninja                    Ninja
base,server,solution g++  g++                      GCC 16 or later
base,server libcli11-dev  <CLI/CLI.hpp>            CLI11 2
base  libyaml-cpp-dev     <yaml-cpp/yaml.h>        yaml-cpp 0.7
base,server nlohmann-json3-dev <nlohmann/json.hpp>      nlohmann-json 3
base  zlib1g-dev          <zlib.h>                 zlib 1.2
base  libedit-dev         <editline/readline.h>    libedit 3.1
base  esbuild             esbuild                  esbuild 0.17
runtime,server libasio-dev   <asio.hpp>            standalone Asio 1.22
runtime,server libxxhash-dev <xxhash.h>            xxHash 0.8
runtime,server libssl-dev    <openssl/ssl.h>       OpenSSL 3
runtime,test,bench libsqlite3-dev <sqlite3.h>      SQLite 3.38
server liblua5.1-0-dev    <lua5.1/lua.hpp>         Lua 5.1, compiled as C
server lua-cjson-dev      <lua5.1/lua-cjson.h>     Lua CJSON 2.1
server lua-bitop-dev      <lua5.1/lua-bitop.h>     Lua BitOp 1.0
server libhttp-parser-dev <http_parser.h>          http-parser 2.9
test,challenge libgtest-dev <gtest/gtest.h>          GoogleTest
test,challenge libgmock-dev <gmock/gmock.h>          GoogleMock
test  git                 git                      git
test  openssl             openssl                  the program openssl
test,challenge make       make                     make, which CMake uses by default
test,challenge,python python3 $PYTHON                  Python 3.9 or later
test,peers redis-tools    redis-cli                Redis 7, with redis-cli and redis-benchmark
test  python3-redis       module:redis             the Python module redis
bench libbenchmark-dev    <benchmark/benchmark.h>  Google Benchmark
peers libraft-dev         <raft.h>                 C-Raft (cowsql/raft)
peers valgrind            valgrind                 Valgrind
dev   golang-go           go                       Go 1.19
dev   golang-etcd-server-dev /usr/share/gocode/src/go.etcd.io/etcd/raft the sources of etcd 3.4
dev   default-jdk-headless javac                   JDK 17
dev   libgoogle-gson-java /usr/share/java/gson.jar Gson 2.10
dev   bubblewrap          bwrap                    bubblewrap 0.5
dev   jq                  jq                       jq
dev   python3-pysyncobj   module:pysyncobj         the Python module pysyncobj 0.3.11
arm64,clang,quick clang-22 clang-22                 clang 22
arm64,clang lld-22         ld.lld-22                lld 22
clang libclang-rt-22-dev   $SANITIZERS              the sanitizers of clang 22
clang llvm-22              llvm-symbolizer-22       the symbolizer of LLVM 22
format clang-format-22    clang-format-22          clang-format 22
lint  clang-tidy-22       clang-tidy-22            clang-tidy 22
lint  clang-tools-22      clang-scan-deps-22       clang-scan-deps 22
lint  libclang-rt-22-dev  $FUZZER_HEADER           the libFuzzer headers of clang 22
lint  python3-flake8      module:flake8            flake8
lint  python3-mypy        module:mypy              mypy
lab   clang-22            clang-22                 clang 22
lab   lld-22              wasm-ld-22               lld 22
lab   libclang-rt-22-dev-wasm32 $WASM_BUILTINS     the runtime of clang 22 for WebAssembly
lab   libc++-22-dev-wasm32 $WASM_LLVM/libc++.a     libc++ 22 for WebAssembly
lab   libc++abi-22-dev-wasm32 $WASM_LLVM/libc++abi.a libc++abi 22 for WebAssembly
lab   wasi-libc           $WASM/libc.a             wasi-libc
lab   binaryen            wasm-opt                 Binaryen
lab   node-yaml           /usr/share/nodejs/yaml   the package yaml 2 of npm
bare  debootstrap         /usr/sbin/debootstrap    debootstrap
arm64,vm mmdebstrap       mmdebstrap               mmdebstrap
vm    qemu-system-x86     qemu-system-x86_64       QEMU for x86-64
vm    e2fsprogs           /sbin/mke2fs             mke2fs
cache ccache              ccache                   ccache
dev   strace              strace                   strace
dev   shellcheck          shellcheck               ShellCheck
dev   parallel            parallel                 GNU parallel
dev,release dpkg-dev      dpkg-shlibdeps           dpkg-dev
dev,release file          file                     file
dev,release patchelf      patchelf                 PatchELF
dev,docs mkdocs-material  /usr/share/doc/mkdocs-material Material for MkDocs 8
dev,docs doxygen          doxygen                  Doxygen 1.9
dev   lintian             lintian                  Lintian
dev   man-db              man                      man
dev   mandoc              mandoc                   mandoc
dev   zsh                 zsh                      zsh
dev   fish                fish                     fish
dev   rsync               rsync                    rsync
dev   openssh-client      ssh                      OpenSSH's client
dev   chromium-headless-shell chromium-headless-shell Chromium
dev   firefox-esr         firefox-esr              Firefox ESR
dev,lab,lint,peers nodejs node                     Node.js 26 or later
dev,lab,lint,peers npm    npm                      npm
dev   python3-celery      module:celery            Celery 5
dev   python3-rq          module:rq                RQ 1.13
dev   python3-django-redis module:django_redis     django-redis 5.2
dev   ruby-activesupport  /usr/share/doc/ruby-activesupport Rails's Active Support 6.1
dev   php-cli             php                      PHP 8
dev   php-redis           /usr/share/doc/php-redis PHP's client for Redis
dev   php-predis          /usr/share/php/Predis    a client that gives Sentinels no password
dev   php-illuminate-queue /usr/share/php/Illuminate/Queue Laravel's queue
dev   php-illuminate-redis /usr/share/php/Illuminate/Redis Laravel's connection to Redis
dev   php-illuminate-events /usr/share/php/Illuminate/Events Laravel's events
dev   ruby-sidekiq        sidekiq                  Sidekiq 6.4
dev   ruby-redis          /usr/share/doc/ruby-redis Ruby's client for Redis
dev   libnss-wrapper      /usr/share/doc/libnss-wrapper nss_wrapper
dev   python3-jsonschema  module:jsonschema        the Python module jsonschema
dev   libfaketime         /usr/share/doc/libfaketime libfaketime
dev,peers iproute2        ip                       the program ip
dev   e2fsprogs           /sbin/mkfs.ext4          mkfs.ext4
dev   libfmt-dev          <fmt/format.h>           {fmt} 9, to build release 0.17.0
dev   pkgconf             pkg-config               pkg-config
dev   python3-yaml        module:yaml              the Python module yaml
"
# With systemd, installing one of these starts a server that listens on a port. So they are not
# installed there: the test of hunts on many machines runs without ssh, the benchmark without etcd,
# and the test of the metrics without promtool. The tests with HAProxy and Slurm are skipped.
if [[ ! -d /run/systemd/system ]]; then
  NEEDS+="dev openssh-server /usr/sbin/sshd OpenSSH's server
peers etcd-server etcd etcd 3.4
dev nutcracker /usr/sbin/nutcracker twemproxy 0.5
dev haproxy /usr/sbin/haproxy HAProxy
slurm slurmctld /usr/sbin/slurmctld Slurm's controller and commands, and MUNGE
slurm slurmd /usr/sbin/slurmd Slurm's daemon for nodes
dev prometheus promtool Prometheus's promtool
dev systemd systemd-analyze systemd"
fi
readonly NEEDS
