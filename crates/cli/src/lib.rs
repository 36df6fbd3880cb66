//! The `hindsight` command line. Programs that judge recordings use `nats-hindsight-analyzer`.

// Only the binary and `cargo xtask docs` use it.
#[doc(hidden)]
pub mod printed;
