//! The error messages that end an output of the tool. `quoted` reads them.

use crate::quoted::is_tool_error;

pub(super) fn is_error(text: &str) -> bool {
    if text.starts_with("Description:") {
        return false;
    }
    is_tool_error(text)
        || text.contains("err_code=")
        || text.starts_with("nats: ")
        || text.contains("Exception: ")
}
