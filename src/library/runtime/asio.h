// The parts of Asio that the runtime and the server use.
#pragma once
#include "runtime/asio_fwd.h"
// These must follow the renaming.
#include <asio/executor_work_guard.hpp>
#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/post.hpp>
#include <asio/ssl/context.hpp>
#include <asio/ssl/stream.hpp>
#include <asio/steady_timer.hpp>
