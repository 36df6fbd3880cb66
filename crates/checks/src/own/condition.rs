//! Conditions over the columns of a table, in CEL, the Common Expression Language.
//!
//! All numbers are fractions, because people write `used > 0.9 * limit`. What a reply does not tell makes the
//! answer unknown, unless the rest decides it: `&&` and `||` of CEL see to that. So does a division by zero.

use std::sync::{Arc, LazyLock};
use std::thread;

use cel::common::ast::{Expr, IdedExpr, LiteralValue, SourceInfo, operators};
use cel::common::types::CelDouble;
use cel::{Context, Env, ExecutionError, Program, Value};
use nats_hindsight_model::conf;
use nats_hindsight_model::order::Order as _;
use nats_hindsight_verdict::suggest;

use super::Mistake;
use super::table::{Column, Table};
use super::value::{self, NANOS};

/// Most characters of a condition. With the next two limits, none can take much time or memory.
const LONGEST: usize = 1000;
/// Most brackets in brackets.
const DEEPEST: usize = 16;
/// Most levels of an expression. The parser has this limit, and we only name it.
const LEVELS: usize = 96;
/// Bytes of the stack on which conditions are read. The parser takes up to 150 KB for a level.
const STACK: usize = 256 << 20;

/// The time of the epoch, beside the columns.
const NOW: &str = "now";

/// The function that replaces `/`. CEL divides by zero as IEEE 754 does, and an infinity or NaN would then
/// decide a comparison. No condition can spell this name.
const DIVIDE: &str = "@divide";

/// Names that people write in place of large numbers.
const NUMBERS: [(&str, f64); 7] = [
    ("second", NANOS),
    ("minute", 60.0 * NANOS),
    ("hour", 3600.0 * NANOS),
    ("day", 86_400.0 * NANOS),
    ("KiB", 1024.0),
    ("MiB", 1_048_576.0),
    ("GiB", 1_073_741_824.0),
];

/// What CEL can do without any column.
static ENV: LazyLock<Arc<Env>> = LazyLock::new(|| Arc::new(Env::stdlib()));

/// A condition that is true, false or not known of a row.
#[derive(Debug)]
pub(super) struct Condition {
    expression: IdedExpr,
    divides: bool,
    /// The columns that it reads.
    pub(super) columns: Vec<Column>,
}

impl Condition {
    /// Reads a condition over the columns of a table. `field` says where it stands.
    pub(super) fn read(field: &'static str, text: &str, table: Table) -> Result<Self, Mistake> {
        let mistake = move |at: Option<usize>, why: String| Mistake { field, at, why };
        let depth = text.chars().scan(0_usize, |depth, c| {
            *depth = match c {
                '(' | '[' | '{' => *depth + 1,
                ')' | ']' | '}' => depth.saturating_sub(1),
                _ => *depth,
            };
            Some(*depth)
        });
        if text.chars().count() > LONGEST || depth.max().unwrap_or_default() > DEEPEST {
            let why = format!("at most {LONGEST} characters and {DEEPEST} brackets in brackets");
            return Err(mistake(None, why));
        }
        let text = text.to_owned();
        let read = move || read(&text, table).map_err(|(at, why)| mistake(at, why));
        let thread = thread::Builder::new().stack_size(STACK).spawn(read);
        let ended = thread.map_err(|error| mistake(None, error.to_string()))?.join();
        ended.unwrap_or_else(|_| Err(mistake(None, "this cannot be read".to_owned())))
    }

    /// Whether it holds, if the columns have these values; `None` if that is not known.
    pub(super) fn holds(
        &self,
        now: Option<jiff::Timestamp>,
        value: impl Fn(Column) -> Option<Value>,
    ) -> Option<bool> {
        let mut context = context(now);
        if self.divides {
            context.add_function(DIVIDE, divide).ok()?;
        }
        for column in &self.columns {
            if let Some(value) = value(*column) {
                context.add_variable_from_value(column.name().to_lowercase(), value);
            }
        }
        match context.resolve(&self.expression) {
            Ok(Value::Bool(holds)) => Some(holds),
            _ => None,
        }
    }
}

fn context(now: Option<jiff::Timestamp>) -> Context<'static, 'static> {
    let mut context = Context::with_env(Arc::clone(&ENV));
    if let Some(now) = now {
        context.add_variable_from_value(NOW, value::moment(now));
    }
    context
}

/// The quotient of two numbers, or an error if it is not a finite number.
fn divide(dividend: Value, divisor: Value) -> Result<Value, ExecutionError> {
    let (Some(one), Some(other)) = (value::number(&dividend), value::number(&divisor)) else {
        return Err(ExecutionError::UnsupportedBinaryOperator("div", dividend, divisor));
    };
    let quotient = Some(one / other).filter(|quotient| quotient.is_finite());
    quotient.map(Value::Float).ok_or(ExecutionError::DivisionByZero(dividend))
}

/// [`divide`] for the sample, whose numbers are all zero. An error would hide the mistakes around the quotient.
fn divide_sample(dividend: Value, divisor: Value) -> Result<Value, ExecutionError> {
    match divide(dividend, divisor) {
        Err(ExecutionError::DivisionByZero(_)) => Ok(Value::Float(0.0)),
        other => other,
    }
}

/// A mistake, and its place in the text if there is one.
type At = (Option<usize>, String);

fn read(text: &str, table: Table) -> Result<Condition, At> {
    let program = Program::compile(text).map_err(|errors| {
        let Some(first) = errors.errors.first() else { return (None, "this is no CEL".to_owned()) };
        let (line, column) = first.pos;
        let number = |number: isize| usize::try_from(number).unwrap_or(1).saturating_sub(1);
        let before = text.split_inclusive('\n').take(number(line)).map(str::len).sum::<usize>();
        if first.msg.contains("Recursion limit") {
            return (None, format!("at most {LEVELS} levels of operators and brackets"));
        }
        // The parser lists all that it knows.
        let why = first.msg.split(" expecting ").next().unwrap_or(&first.msg);
        // It counts columns in characters.
        let within = text[before..].chars().take(number(column)).map(char::len_utf8).sum::<usize>();
        (Some(before + within), why.to_owned())
    })?;
    let mut reader =
        Reader { table, info: program.source_info(), columns: Vec::new(), divides: false };
    let mut expression = program.expression().clone();
    reader.prepare(&mut expression)?;
    reader.check(&expression, &reader.sample()?)?;
    reader.columns.order_by_key(|column| column.name());
    reader.columns.dedup_by_key(|column| column.name());
    Ok(Condition { expression, divides: reader.divides, columns: reader.columns })
}

/// Finds the columns of a condition and its mistakes.
struct Reader<'a> {
    table: Table,
    info: &'a SourceInfo,
    columns: Vec<Column>,
    divides: bool,
}

impl Reader<'_> {
    fn at(&self, node: &IdedExpr) -> Option<usize> {
        self.info.offset_for(node.id).and_then(|(from, _)| usize::try_from(from).ok())
    }

    /// Makes all numbers fractions, and notes the columns.
    fn prepare(&mut self, node: &mut IdedExpr) -> Result<(), At> {
        let at = self.at(node);
        let number = |number: f64| Expr::Literal(LiteralValue::Double(CelDouble::from(number)));
        match &mut node.expr {
            Expr::Literal(LiteralValue::Int(whole)) => {
                node.expr = number(*whole.inner() as f64);
            }
            Expr::Literal(LiteralValue::UInt(whole)) => {
                node.expr = number(*whole.inner() as f64);
            }
            Expr::Literal(_) => {}
            Expr::Ident(name) if name == NOW => {}
            Expr::Ident(name) => {
                if let Some((_, value)) = NUMBERS.iter().find(|(known, _)| known == name) {
                    node.expr = number(*value);
                } else {
                    self.columns.push(self.column(name).map_err(|why| (at, why))?);
                }
            }
            Expr::Call(call) => {
                if call.func_name == operators::DIVIDE {
                    DIVIDE.clone_into(&mut call.func_name);
                    self.divides = true;
                }
                call.target.iter_mut().try_for_each(|target| self.prepare(target))?;
                call.args.iter_mut().try_for_each(|argument| self.prepare(argument))?;
            }
            Expr::List(list) => {
                list.elements.iter_mut().try_for_each(|element| self.prepare(element))?;
            }
            Expr::Select(select) => self.prepare(&mut select.operand)?,
            _ => {
                let why =
                    "a condition has no loops and no objects; `\"x\" in names` looks for a name";
                return Err((at, why.to_owned()));
            }
        }
        Ok(())
    }

    fn column(&self, name: &str) -> Result<Column, String> {
        let all = self.table.columns();
        let found = all.iter().find(|column| column.name().to_lowercase() == name);
        found.copied().ok_or_else(|| {
            let names: Vec<String> =
                all.iter().map(|column| column.name().to_lowercase()).collect();
            let names: Vec<&str> = names.iter().map(String::as_str).collect();
            suggest::unknown(&format!("column of {}", self.table.name()), name, &names)
        })
    }

    /// Values of the types that the columns have.
    fn sample(&self) -> Result<Context<'static, 'static>, At> {
        let mut context = context(Some(jiff::Timestamp::UNIX_EPOCH));
        context.add_function(DIVIDE, divide_sample).map_err(|error| (None, error.to_string()))?;
        for column in &self.columns {
            context
                .add_variable_from_value(column.name().to_lowercase(), value::sample(column.of()));
        }
        Ok(context)
    }

    /// A check that compares `key` with an alias or a misspelt key would never fire.
    fn check_keys(&self, sides: &[IdedExpr], sample: &Context<'_, '_>) -> Result<(), At> {
        let is_key = |side: &IdedExpr| matches!(&side.expr, Expr::Ident(name) if name == "key");
        if self.table != Table::Settings || !sides.iter().any(is_key) {
            return Ok(());
        }
        let keys: Vec<&str> = conf::keys().collect();
        let values = sides.iter().flat_map(|side| match &side.expr {
            Expr::List(list) => &list.elements[..],
            _ => std::slice::from_ref(side),
        });
        for node in values.filter(|node| matches!(node.expr, Expr::Literal(_))) {
            if let Ok(Value::String(key)) = sample.resolve(node)
                && !key.is_empty()
                && !keys.contains(&key.as_str())
            {
                let near = suggest::nearest(&key, keys.iter().map(|it| (*it, *it)));
                let near = near.map(|it| format!(" (did you mean `{it}`?)")).unwrap_or_default();
                return Err((self.at(node), format!("no setting has the key `{key}`{near}")));
            }
        }
        Ok(())
    }

    /// Finds parts that no row could answer. `&&` and `||` would hide them.
    fn check(&self, node: &IdedExpr, sample: &Context<'_, '_>) -> Result<(), At> {
        let logical = [operators::LOGICAL_AND, operators::LOGICAL_OR, operators::LOGICAL_NOT];
        if let Expr::Call(call) = &node.expr {
            if logical.contains(&call.func_name.as_str()) {
                return call.args.iter().try_for_each(|argument| self.check(argument, sample));
            }
            let compares = [operators::EQUALS, operators::NOT_EQUALS].contains(&&*call.func_name);
            if compares || call.func_name == operators::IN {
                self.check_keys(&call.args, sample)?;
            }
            if let ([one, other], true) = (&call.args[..], compares)
                && let (Ok(one), Ok(other)) = (sample.resolve(one), sample.resolve(other))
                && value::word(&one) != value::word(&other)
            {
                let why =
                    format!("{} is never equal to {}", value::word(&one), value::word(&other));
                return Err((self.at(node), why));
            }
        }
        match sample.resolve(node) {
            // The sample may have no such key, and a zero where a row has none.
            Ok(Value::Bool(_))
            | Err(
                ExecutionError::NoSuchKey(_)
                | ExecutionError::IndexOutOfBounds(_)
                | ExecutionError::DivisionByZero(_)
                | ExecutionError::RemainderByZero(_),
            ) => Ok(()),
            Ok(other) => {
                let why =
                    format!("this is {}, and a condition is true or false", value::word(&other));
                Err((self.at(node), why))
            }
            Err(error) => Err((self.at(node), error.to_string())),
        }
    }
}

#[cfg(test)]
mod tests {
    use nats_hindsight_model::rows::TableKind;

    use super::*;

    fn read(text: &str) -> Result<Condition, Mistake> {
        Condition::read("finding", text, Table::Replies(TableKind::Streams))
    }

    /// The answer for a stream with two subjects.
    fn holds(text: &str, bytes: f64, messages: f64) -> Option<bool> {
        let value = |column: Column| match column.name().to_lowercase().as_str() {
            "bytes" => Some(Value::Float(bytes)),
            "messages" => Some(Value::Float(messages)),
            "subjects" => Some(vec!["a", "b"].into()),
            _ => None,
        };
        read(text).unwrap().holds(Some(jiff::Timestamp::UNIX_EPOCH), value)
    }

    #[test]
    fn a_condition_may_divide_by_a_column() {
        assert_eq!(holds("bytes / messages > 10", 21.0, 2.0), Some(true));
        assert_eq!(holds("bytes / messages > 10", 20.0, 2.0), Some(false));
        assert_eq!(holds("bytes / KiB / messages == 0.5", 1024.0, 2.0), Some(true));
        assert_eq!(holds("messages / size(subjects) == 1.5", 0.0, 3.0), Some(true));
    }

    #[test]
    fn a_division_by_zero_is_unknown_unless_the_rest_decides() {
        for bytes in [0.0, 5.0] {
            for (text, answer) in [
                ("bytes / messages > 10", None),
                ("!(bytes / messages > 10)", None),
                ("bytes / messages == 10", None),
                ("bytes / messages != 10", None),
                ("bytes / messages in [1, 2]", None),
                ("1 / (bytes / messages) < 10", None),
                ("messages == 0 && bytes / messages > 10", None),
                ("messages > 0 && bytes / messages > 10", Some(false)),
                ("bytes / messages > 10 && messages > 0", Some(false)),
                ("bytes / messages > 10 || messages == 0", Some(true)),
                ("(messages > 0 ? bytes / messages : 0) > 10", Some(false)),
            ] {
                assert_eq!(holds(text, bytes, 0.0), answer, "{text} with {bytes} bytes");
            }
        }
    }

    #[test]
    fn a_quotient_hides_no_mistake() {
        for (text, why) in [
            ("bytes / messages", "a condition is true or false"),
            ("bytes / messages == 'x'", "a number is never equal to a text"),
            ("bytes / messages > 'x'", "no matching overload"),
            ("bytes / name > 1", "div"),
        ] {
            let said = read(text).unwrap_err().why;
            assert!(said.contains(why), "{text}: {said}");
        }
    }
}
