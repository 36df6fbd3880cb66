//! `SERVER_002 server-version-mismatch`: every situation of its page, and the rules behind them.

mod first_step;
mod histories;
mod membership;
mod rows_edited;
mod rows_recorded;
mod sequences;
mod sites;
mod support;
