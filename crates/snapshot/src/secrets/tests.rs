//! The messages are composed after the format strings of nats-server, of Go and of the `nats` tool.

use super::{Content, nats_error, quotable, quotable_metadata};

/// In each line, `«…»` marks what must be hidden. Everything else must stay.
fn assert_hides(content: Content, lines: &str) {
    let mut wrong = Vec::new();
    for line in lines.trim().lines().map(str::trim) {
        let wanted = line.split(['«', '»']).step_by(2).collect::<Vec<_>>().join("[REDACTED]");
        for text in [line.replace(['«', '»'], ""), wanted.clone()] {
            let quoted = quotable(content, &text);
            if quoted != wanted {
                wrong.push(format!("   got: {quoted}\nwanted: {wanted}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_message_loses_its_credentials_and_nothing_else() {
    assert_hides(
        Content::Text,
        r#"
        routes [nats://«a:x»@h1,nats://«a:p@x»@h2] and "tls://«x y/z»@hub:7422" failed
        postgres://«u:a/b#c»@db/x, redis://«:x»@cache and «lee:pw»@c
        setup failed: parse "nats://«u:x»": invalid port "«:x»" after host
        could not fetch <"https://h/jwt/A?token=«x»">: 500
        https://h/a?key=«abcdefgh»&page=2 https://hooks.slack.com/«services/T/B/x»
        opts={"user":"app","password":"«a \" b»","auth_token": "«c»"} done
        {\"pass\":\"«x y»\",\"name\":\"n\"} {'apiKey': '«x»'} {User:a Password:«x» Port:1}
        PGPASSWORD=«x» client_secret = «hunter2», x-api-key: «hunter2» jwt=«a.b.c»
        --password «hunter2» --token=«x» --pass '«a b»' --user «t0ken» end
        Authorization: «Bearer abc» and Bearer «a1b2c3d4e5»
        password: «route-pass», --pass «open», sqlserver://h:1433;user=a;pwd=«x»
        credentials=«{id: 1, key: x}»
        "authorized_user":"«x»"
        Publish Violation - Token "«a\"b»", Subject "orders"
        Route parser ERROR, state=0, i=0: proto=«'"CONNECT x"...'»
        nats: open «hunter2»: no such file or directory
        nats: error: path '«hunter2»' does not exist, and path 'tls/a.key' does not exist
        hash «$2a$11$abc./def» and «eyJhbGciOiJub25lIn0.e30.c2ln» and «-----BEGIN EC PRIVATE KEY----- x»
        nats: error: config reload not supported for JetStreamKey: old=«a», new=«b»
        "#,
    );
}

#[test]
fn ordinary_text_stays() {
    assert_hides(
        Content::Text,
        r#"
        authentication error - User "pay@example.com"
        10.0.0.1:5 - cid:7 - "v1.37.0:go:worker@host" - "APP/user:kim@example.com" - Slow Consumer Detected
        JetStream failed to store a msg on stream 'AUTH > TOKEN': Zürich
        invalid token: expired; failed to get credentials: context deadline exceeded
        open /var/run/secrets/token: Zugriff verweigert; nats: open app.creds: no such file
        bypass=yes partition_key=customer key=orders.1 tokens=5 week=52 token_ttl=1h password=false proto=1
        The password reset stream holds one token per user. Basic monitoring, Bearer tokens
        https://example.com/@kim?mail=a@b.c http://[::1]:8222/connz?auth=1 (nats://a:4222,b:4222) http://HOST:PORT
        dial nats://hub:7422: timeout; {"url":"nats://h:4222","owner":"kim@example.com"}
        nats:2.10@sha256:abc docker-pullable://nats@sha256:abc mailto:kim@example.com git@example.com:a/b.git
        SUPPORTTICKETSANDOTHERLONGNAMES src/main.rs:10:5: whatever happened
        "#,
    );
}

#[test]
fn a_name_loses_only_keys_and_logins() {
    let (seed, public) = (format!("SUA{}", "B".repeat(55)), format!("USUA{}", "B".repeat(52)));
    let line = format!("token=1a a:b@c nats://«u:p»@h «{seed}» «{}»… {public}", &seed[..40]);
    assert_hides(Content::Name, &line);
}

#[test]
fn a_declared_url_loses_its_query_and_an_excerpt_is_dropped() {
    assert_hides(
        Content::Url,
        r#"fetch <"https://«u:a?b»@h/jwt?«t=x/A»">: Get "http://h?«x»": EOF"#,
    );
    assert_hides(Content::Protocol, r#": State 17, Buffer len 0 (excerpt «"{\"x"...)»"#);
}

#[test]
fn a_configuration_error_keeps_option_place_and_error() {
    assert_hides(
        Content::Configuration,
        r#"
        config reload not supported for Gateway: old=«{east 7222 gw x, new=y <nil>}», new=«{east z}»
        config reload not supported for LeafNode: field "Password": old=«5550123», new=«password»
        config reload not supported for LeafNode: remote urls=«["nats://t@h:1"]», account="$G": field "Nkey": old=«a», new=«b»
        config reload not supported for cluster port: old=«6222», new=«6223»
        s.conf:4:23: Expected user entry to be a map/struct, got «a:x»
        /etc/my nats/s.conf:4:23: Expected users field to be an array, got «map[password:open user:a]»
        s.conf:1:1: Expected gateway to be a map, got []interface {}
        s.conf:1:1: interface conversion: interface {} is int64, not string
        s.conf:7:1: unknown field "max_paylod"
        s.conf:7:1: unknown field "maxPayload"
        s.conf:7:1: unknown field «"hunter2"»
        s.conf:2:3: error parsing route url «["nats://u:a b#@h"]»
        s.conf:2:3: Remote leafnode nkey is not a valid seed: «"open"»
        s.conf:2:3: Duplicate user "kim@example.com" detected
        s.conf:2:3: "SHOP" account not defined for stream import
        s.conf:2:3: error parsing X509 certificate/key pair: open /etc/tls/a.crt: no such file or directory
        s.conf:2:3: error parsing operator JWT: open «hunter2»: no such file or directory
        s.conf:2:3: error parsing tls config, expected 'cert_file' to be filename
        s.conf:2:3: invalid lame_duck_duration of 10s, minimum is 30 seconds
        variable reference for '«it's»' on line 4 can not be found
        error parsing include file 'auth.conf', integer «'12345678901234567890'» is out of the range
        Parse error on line 3: 'Expected a map value terminator "," or a map terminator "}", but got '«x»' instead.'
        s.conf:1:1: expected port or host:port, got bool
        s.conf:1:1: field "handshake_first"'s value «"x1"» is invalid
        max_payload (8388608) cannot be higher than max_pending (1048576)
        cluster name conflicts between cluster and gateway definitions
        "#,
    );
}

#[test]
fn an_unknown_configuration_error_keeps_only_known_words() {
    assert_hides(
        Content::Configuration,
        r#"
        s.conf:9:2: value «swordfish» is too short for option store_key
        s.conf:9:2: key «correct horse 5550123» was rejected (value=«open»)
        s.conf:9:2: cannot use «user:open» with «&{open 1}»
        s.conf:9:2: invalid key «"cut off at the»
        "#,
    );
}

#[test]
fn metadata_is_judged_by_its_key_and_its_value() {
    for key in ["password", "db.pass", "API_KEY_2", "clientSecret", "x-auth-token"] {
        assert_eq!(quotable_metadata(key, "open"), "[REDACTED]", "{key}");
    }
    for key in ["owner", "partition_key", "token_ttl", "compass", "secret_name", "_nats.level"] {
        assert_eq!(quotable_metadata(key, "open"), "open", "{key}");
    }
    assert_eq!(quotable_metadata("db", "postgres://u:x@db/x"), "postgres://[REDACTED]@db/x");
}

#[test]
fn of_a_line_of_an_application_only_the_nats_error_is_left() {
    for line in [
        r#"ERROR connect failed opts={"pin":"x"} «err_code=10008» for kim"#,
        "x «nats: API error: code=503 err_code=10023 description=insufficient resources» pin=1",
        r#"{"err":"«nats: API error: code=404 err_code=10059 description=stream not found»","pin":1}"#,
        "x: «nats: NotFoundError: code=404 err_code=10059 description='stream not found'» kim",
        "pin 1234 io.nats.client.JetStreamApiException: «consumer not found [10014]»",
        "login hunter2 «JetStream system temporarily unavailable (10008)»",
        r#"{"out":"«nats: error: no stream \"A\"»","pin":1}"#,
        r#"job-7 | «nats: error: no stream "A" here»"#,
    ] {
        assert_eq!(Some(nats_error(&line.replace(['«', '»'], ""))), line.split(['«', '»']).nth(1));
    }
}

/// Secrets of random signs, with a mark at each end.
#[test]
fn no_sign_in_a_secret_lets_a_part_of_it_through() {
    let signs: Vec<&str> =
        "\"|'|\\| |@|/|#|?|:|,|=|{|}|[|]|(|)|é|注|%|$|&|a|7|, new=|got ".split('|').collect();
    let mut state = 47_usize;
    for _ in 0..500 {
        let mut sign = || {
            state = (state * 75 + 74) % 65_537;
            signs[state % signs.len()]
        };
        let secret = ["Zq7", sign(), sign(), sign(), sign(), "Zq7"].concat();
        let url = format!("nats://u:{secret}@h");
        for (content, text) in [
            (Content::Text, format!("opts={{\"password\":{secret:?}}}")),
            (Content::Text, format!("authentication error - Token {secret:?}")),
            (Content::Url, format!("cannot reach {url:?}")),
            (Content::Protocol, format!("sent {secret:?}")),
            (Content::Configuration, format!("for JetStreamKey: old={secret}, new={secret}")),
            (
                Content::Configuration,
                format!("s.conf:1:1: bad {secret} or {secret:?} or '{secret}'"),
            ),
        ] {
            assert!(!quotable(content, &text).contains("Zq7"), "{text}");
            let cut = &text[..text.floor_char_boundary(state % text.len())];
            assert!(!quotable(content, cut).contains("Zq7"), "{cut}");
            assert!(!nats_error(&format!("{text} err_code=10008 {text}")).contains("Zq7"));
        }
    }
}
