//! Requests to an endpoint, as a message or over HTTP.

use std::fmt::Write;

use bytes::Bytes;
use nats_hindsight_snapshot::lines::{FilterLine, PageLine};
use serde_json::{Map, Value};

use super::{EndpointSpec, Scope};

impl EndpointSpec {
    /// The body of a request.
    pub(crate) fn request(&self, page: Option<PageLine>, filter: Option<&FilterLine>) -> Bytes {
        let mut members: Vec<String> = Vec::new();
        if !self.options.is_empty() {
            members.push(self.options.to_owned());
        }
        if let Some(page) = page {
            members.push(format!(r#""limit":{},"offset":{}"#, page.limit, page.offset));
        }
        let mut text = |name: &str, value: &str| {
            members.push(format!("{}:{}", serde_json::json!(name), serde_json::json!(value)));
        };
        if let Some(filter) = filter {
            if let (Scope::Account(option), Some(account)) = (self.scope, &filter.account) {
                text(option, account);
            }
            if let Some(subject) = &filter.subject {
                text("filter_subject", subject);
            }
        }
        if members.is_empty() { Bytes::new() } else { format!("{{{}}}", members.join(",")).into() }
    }

    /// The path and query over HTTP. Monitoring ports cannot filter by subject.
    pub(crate) fn url_path(&self, page: Option<PageLine>, account: Option<&str>) -> Option<String> {
        let path = self.http?;
        let mut query = self.query.to_owned();
        let mut add = |part: String| {
            if !query.is_empty() {
                query.push('&');
            }
            query.push_str(&part);
        };
        if let Some(PageLine { offset, limit }) = page {
            add(format!("offset={offset}&limit={limit}"));
        }
        if let Some(account) = account {
            add(format!("acc={}", percent_encode(account)));
        }
        Some(if query.is_empty() { path.to_owned() } else { format!("{path}?{query}") })
    }
}

/// The body of a request with more options, which replace those of the same name.
pub(crate) fn with_options(body: &Bytes, options: &Value) -> Bytes {
    let Some(options) = options.as_object() else { return body.clone() };
    let mut all: Map<String, Value> = serde_json::from_slice(body).unwrap_or_default();
    all.extend(options.clone());
    Value::Object(all).to_string().into()
}

/// Account names can contain almost any character.
fn percent_encode(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for byte in text.bytes() {
        if byte.is_ascii_alphanumeric() || b"-._~".contains(&byte) {
            out.push(char::from(byte));
        } else {
            let _ = write!(out, "%{byte:02X}");
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::table::{CONNZ, CONNZ_CLOSED, HTTP_ENDPOINTS, RAFTZ, SERVER_ENDPOINTS, VARZ};

    fn filter(account: &str) -> FilterLine {
        FilterLine { account: Some(account.to_owned()), subject: None }
    }

    #[test]
    fn requests_are_json_for_any_account_name() {
        let body = CONNZ.request(CONNZ.page(1024), Some(&filter("a\"b")));
        let value: Value = serde_json::from_slice(&body).unwrap_or_default();
        assert_eq!(
            value,
            serde_json::json!({"auth": true, "subscriptions": true, "limit": 1024, "offset": 1024,
                "acc": "a\"b"})
        );
        assert_eq!(VARZ.request(None, None), Bytes::new());
        assert_eq!(RAFTZ.request(None, Some(&filter("A"))), Bytes::from(r#"{"account":"A"}"#));
    }

    #[test]
    fn every_request_of_the_table_can_be_read_as_json() {
        for spec in SERVER_ENDPOINTS.iter().chain(HTTP_ENDPOINTS) {
            let body = spec.request(spec.page(0), Some(&filter("A")));
            assert!(
                body.is_empty() || serde_json::from_slice::<Value>(&body).is_ok(),
                "{}",
                spec.token
            );
            assert!(spec.url_path(spec.page(0), Some("A")).is_some(), "{}", spec.token);
        }
    }

    #[test]
    fn queries_are_escaped() {
        assert_eq!(RAFTZ.url_path(None, Some("a&b c")), Some("/raftz?acc=a%26b%20c".to_owned()));
        assert_eq!(VARZ.url_path(None, None), Some("/varz".to_owned()));
        assert_eq!(
            CONNZ_CLOSED.url_path(CONNZ_CLOSED.page(0), None),
            Some("/connz?auth=1&subs=1&state=closed&sort=stop&offset=0&limit=1024".to_owned())
        );
    }
}
