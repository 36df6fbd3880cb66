//! A marked secret in every place of a login, also where it does not belong, reaches no output.

use nats_hindsight_testkit::{System, V2_14, Validity};
use serde_json::json;

use super::mock::Echo;
use super::user::{Home, embedded};
use crate::recorder::Any;
use crate::secrets::run::{Case, leaks};

const MARK: &str = "markedzq7x";

/// Each field of a context, with its flag and its variable.
const FIELDS: [(&str, &str, &str); 10] = [
    ("user", "--user", "NATS_USER"),
    ("password", "--password", "NATS_PASSWORD"),
    ("token", "--token", "NATS_TOKEN"),
    ("creds", "--creds", "NATS_CREDS"),
    ("nkey", "--nkey", "NATS_NKEY"),
    ("user_jwt", "--jwt", "NATS_JWT"),
    ("user_seed", "--seed", "NATS_SEED"),
    ("ca", "--tlsca", "NATS_CA"),
    ("cert", "--tlscert", "NATS_CERT"),
    ("key", "--tlskey", "NATS_KEY"),
];

struct Scene {
    home: Home,
    echo: Echo,
    /// A monitoring port that answers, so that a failed login is recorded in a snapshot.
    monitor: String,
    creds: String,
    marks: Vec<String>,
    _system: System,
}

impl Scene {
    fn new() -> Any<Self> {
        let system = System::builder().operator_mode().standalone("a1", V2_14).start()?;
        let creds = system.creds("SYS", "collector", Validity::Forever)?;
        let signature = creds.jwt.rsplit('.').next().unwrap_or_default().to_owned();
        // The client library changes the case of a server's errors.
        let marks = vec![MARK.to_owned(), creds.seed.clone(), creds.seed.to_lowercase(), signature];
        let (home, echo, monitor) = (Home::new(), Echo::start(), system.monitor_url("a1")?);
        Ok(Self { home, echo, monitor, creds: creds.file(), marks, _system: system })
    }

    fn seed(&self) -> &str {
        &self.marks[1]
    }

    fn case(&self, words: &[&str], variables: &[(&str, &str)]) -> Case {
        self.home
            .case(&[words, &["--profile", "light", "--http", &self.monitor]].concat(), variables)
    }

    /// Returns whether a snapshot was written.
    #[track_caller]
    fn search(&self, case: Case) -> bool {
        let run = case.run();
        assert_eq!(leaks(&run, &self.marks), [""; 0], "{run}");
        assert!(!run.output.is_empty());
        run.bytes_recorded > 0
    }
}

#[test]
fn no_field_of_a_context_is_repeated() -> Any<()> {
    let scene = Scene::new()?;
    let damaged = scene.home.file("damaged", &format!("-----BEGIN {MARK}\nSU{MARK}\n"));
    let values = [MARK.to_owned(), scene.creds.clone(), embedded(&scene.creds), damaged];
    let mut recorded = 0;
    for (field, ..) in FIELDS {
        for value in &values {
            let mut fields = json!({ "url": scene.echo.url, field: value });
            let partner = [("password", "user"), ("cert", "key"), ("key", "cert")];
            if let Some((_, partner)) = partner.iter().find(|(known, _)| *known == field) {
                fields[partner] = value.as_str().into();
            }
            scene.home.context("x", &fields);
            recorded += usize::from(scene.search(scene.case(&["--account-context", "x"], &[])));
        }
    }
    assert!(recorded >= 2 * FIELDS.len(), "only {recorded} runs wrote a snapshot");
    for text in [format!("{MARK:?}"), format!(r#"{{"url":[{MARK:?}]}}"#), format!("{{{MARK}")] {
        scene.home.file(".config/nats/context/x.json", &text);
        scene.search(scene.case(&["--context", "x"], &[]));
    }
    Ok(())
}

#[test]
fn no_flag_and_no_variable_is_repeated() -> Any<()> {
    let scene = Scene::new()?;
    let (url, dashed) = (&*scene.echo.url, format!("--{MARK}"));
    let partners = [("NATS_CERT", MARK), ("NATS_KEY", MARK)];
    for (_, flag, variable) in FIELDS {
        for value in [MARK, scene.seed(), &scene.creds] {
            scene.search(scene.home.case(&["-s", url, flag, value], &partners));
            let variables = [("NATS_URL", url), (variable, value)];
            scene.search(scene.home.case(&["--dry-run"], &variables));
        }
    }
    let variables = FIELDS.map(|(.., variable)| (variable, MARK));
    for command in [&["collect"][..], &["watch"], &["gate", "--no-new", "warning"]] {
        for words in [
            &["--help"][..],
            &["-s", url],
            &["-s", url, "--password", &dashed],
            &["-s", url, "--creds", &embedded(&scene.creds)],
            &["-s", url, "--every", &url.replace("://", &format!("://u:{MARK}@"))],
        ] {
            scene.search(scene.home.case(words, &variables).command(command));
        }
    }
    Ok(())
}

#[test]
fn no_part_of_a_url_with_a_secret_is_repeated() -> Any<()> {
    let scene = Scene::new()?;
    let host = scene.echo.url.trim_start_matches("nats://");
    for odd in [",", "/", "#", "?", "@", ":", " ", "%"] {
        for login in [format!("{MARK}{odd}{MARK}"), format!("u:{MARK}{odd}{MARK}")] {
            scene.search(scene.home.case(&["-s", &format!("nats://{login}@{host}")], &[]));
        }
    }
    let list = format!("nats://u:p@{host},nats://v:{MARK}@{host}");
    assert!(scene.search(scene.case(&["--account-server", &list], &[])));
    for words in [["--context", &list], ["-s", scene.seed()], ["--http", &format!("u:{MARK}")]] {
        scene.search(scene.home.case(&words, &[]));
    }
    Ok(())
}
