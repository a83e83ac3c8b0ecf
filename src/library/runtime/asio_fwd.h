// Asio's forward declarations. Include Asio only through this file or runtime/asio.h.
#pragma once

// A program may use another release of Asio, whose symbols the linker must not mix with ours.
// NOLINTBEGIN(readability-identifier-naming)
#define asio raftlab_asio
#define asio_signal_handler raftlab_asio_signal_handler
#define asio_detail_posix_thread_function raftlab_asio_thread_function
#define asio_execution_execute_fn raftlab_asio_execution_execute_fn
#define asio_handler_alloc_helpers raftlab_asio_handler_alloc_helpers
#define asio_handler_cont_helpers raftlab_asio_handler_cont_helpers
#define asio_handler_invoke_helpers raftlab_asio_handler_invoke_helpers
#define asio_prefer_fn raftlab_asio_prefer_fn
#define asio_query_fn raftlab_asio_query_fn
#define asio_require_fn raftlab_asio_require_fn
// NOLINTEND(readability-identifier-naming)

#include <asio/ts/netfwd.hpp>
