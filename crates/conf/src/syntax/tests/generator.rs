//! Seeded configurations. After any change here, the answers of the servers must be recorded again.

use super::Case;

#[rustfmt::skip]
const VALUES: &[&str] = &[
    "0", "007 ", "-12", "-0.0", "2.0", "0.25", "0.00000012", "1230000000000000000000.5", "3k", "3KB", "5Mi", "2gib",
    "-1T", "7p", "99Eb", "9223372036854775807 ", "10s", "5ms", "on", "No", "TRUE", "word", "a#b", "a//b", "größe",
    "127.0.0.1:80", "nats://u:p@h:1", "''", "'a \\n \"b'", r#""<a&b>\t\"\\""#, r#""\x08\x0c\x01\x7f\xc3\xa9""#,
    "\"\u{2028}\n\"", r"o\x6e", "$2a$11$abc", "\"$E\"", "$E", "2024-02-29T23:59:59Z", "(\n a) \n)\n", "yes'",
];
#[rustfmt::skip]
const PIECES: &[&str] = &[
    "1", "42", "8", "-", ".", "k", "M", "e", "b", "i", "x", " ", "\n", "\r", "\t", "\u{a0}", ",", ";", ":", "=", "{", "}",
    "[", "]", "(", ")", "'", "\"", "\\", "/", "//", "#", "$", "4e2", "8mbi", "2023-02-29T00:00:00Z",
    "9223372036854775808",
];
const KEYS: &[&str] = &["a", "b", "B", "'c d'", "\"e\\n\"", "f.>", "é", "9", "\"include\"", "/g"];
const ASSIGNMENTS: &[&str] = &[": ", ":", "=", " = ", " ", "\t", "\n", "\n: "];
const SEPARATORS: &[&str] = &["\n", "\n\n  ", ", ", ",\n", " # it's {\n", " // ]\n", "\n# a\n"];

struct Generator(u64);

pub(super) fn case(seed: u64) -> Case {
    let mut generator = Generator((seed + 1).wrapping_mul(0x9E37_79B9_7F4A_7C15));
    let mut main = match seed % 5 {
        0 => {
            let value: String = (0..=generator.below(3)).map(|_| generator.pick(PIECES)).collect();
            frame(&value)
        }
        1 => frame(&generator.value(2, &[])),
        _ => generator.file(),
    };
    if seed % 5 == 4 {
        let at = main.floor_char_boundary(generator.below(main.len() + 1));
        main.insert_str(at, generator.pick(PIECES));
    }
    let mut part = format!("a: {}\nz: $a\ninclude 'inner.conf'", generator.pick(VALUES));
    if generator.below(4) == 0 {
        main = main.replace('\n', "\r\n");
        part = part.replace('\n', "\r\n");
    }
    let inner = format!("b = {}", generator.pick(VALUES).trim_end());
    let environment =
        generator.pick(&["", "2MB", "x # y", "'a b'", "[a, b]", "$F", "/data", "off"]);
    Case::new(&main)
        .file("part.conf", &part)
        .file("inner.conf", &inner)
        .env("E", environment)
        .env("F", "1.5")
}

/// The server accepts any value under a key that is used as a variable.
fn frame(value: &str) -> String {
    format!("X: {value}\nserver_name: $X\nserver_name: s\n")
}

impl Generator {
    fn below(&mut self, bound: usize) -> usize {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        usize::try_from(self.0 >> 33).unwrap() % bound
    }

    fn pick(&mut self, choices: &[&'static str]) -> &'static str {
        choices[self.below(choices.len())]
    }

    fn entry(&mut self, key: &str, value: &str) -> String {
        let end = if value.ends_with('\n') {
            ""
        } else if self.below(8) == 0 {
            ";"
        } else {
            self.pick(SEPARATORS)
        };
        [key, self.pick(ASSIGNMENTS), value, end].concat()
    }

    fn value(&mut self, depth: usize, variables: &[&'static str]) -> String {
        match self.below(6) {
            0 | 1 if depth > 0 => self.block(depth - 1, variables.to_vec()),
            2 if depth > 0 => {
                let items: String = (0..self.below(4))
                    .map(|_| self.value(depth - 1, variables) + self.pick(SEPARATORS))
                    .collect();
                format!("[{}]", items.trim_end_matches(", "))
            }
            3 if !variables.is_empty() => format!("${}", self.pick(variables)),
            _ => self.pick(VALUES).to_owned(),
        }
    }

    fn block(&mut self, depth: usize, mut variables: Vec<&'static str>) -> String {
        let mut body = String::new();
        for _ in 0..self.below(5) {
            if self.below(6) == 0 {
                body += self.pick(&[
                    "include part.conf\n",
                    "INCLUDE \"part.conf\",",
                    "include\t'part.conf';",
                ]);
                variables.push("z");
            }
            let (key, value) = (self.pick(KEYS), self.value(depth, &variables));
            body += &self.entry(key, &value);
            if key.chars().all(char::is_alphanumeric) {
                variables.push(key);
            }
        }
        format!("{{{}}}", body.trim_end_matches(", "))
    }

    fn file(&mut self) -> String {
        let (outer, inner) = (self.value(3, &[]), self.value(2, &["X"]));
        let login = format!("{{{}user: $V, user: u, password: p}}", self.entry("V", &inner));
        let mut body = [("X", &*outer), ("server_name", "$X"), ("server_name", "s"), ("L", &login)]
            .map(|(key, value)| self.entry(key, value))
            .concat();
        body += self.pick(&[
            "authorization: $L",
            "authorization { users: [$L] }",
            "accounts { A { users = [$L] } }\nPort 4222",
            "authorization { users: [$L] }\ncluster { name: $server_name, authorization: $L }",
        ]);
        let outline = self.pick(&[
            "@",
            "@\n",
            "# a\n@ # b",
            "{@}",
            "{\n@\n}\n",
            "{@\n",
            "@\n}\n",
            "{{@}}",
            "@}",
        ]);
        outline.replace('@', &body)
    }
}
