//! Tasks of the workspace: `cargo xtask <task>`.

mod alarms;
mod bench;
mod cause_page;
mod demo;
mod dist;
mod docs;
mod drill;
mod load;
mod log_page;
mod messages;
mod mutants;
mod new_check;
mod picture;
mod record;
mod record_metrics;
mod record_outcomes;
mod record_replies;
mod record_tool;
mod release;
mod sources;
mod table_page;
mod test;

use std::io::Write;
use std::process::ExitCode;

use clap::{Parser, Subcommand};
use mimalloc::MiMalloc;

/// Benchmarks compare code of this program with the tool, so both use the same allocator.
#[global_allocator]
static ALLOCATOR: MiMalloc = MiMalloc;

/// The result of a task: whether it succeeded, or why it could not run.
type Outcome = Result<bool, Box<dyn std::error::Error>>;

/// Tasks of the NATS Hindsight workspace
#[derive(Parser)]
#[command(name = "cargo xtask", bin_name = "cargo xtask", arg_required_else_help = true)]
struct Arguments {
    #[command(subcommand)]
    task: Task,
}

#[derive(Subcommand)]
enum Task {
    Demo(demo::Demo),
    Test(test::Test),
    Record(record::Record),
    RecordReplies(record_replies::RecordReplies),
    RecordTool(record_tool::RecordTool),
    RecordMetrics(record_metrics::RecordMetrics),
    RecordOutcomes(record_outcomes::RecordOutcomes),
    NewCheck(new_check::NewCheck),
    Docs(docs::Docs),
    Messages(messages::Messages),
    Dist(dist::Dist),
    Release(release::Release),
    Load(load::Load),
    Picture(picture::Picture),
    Mutants(mutants::Mutants),
    Bench(bench::Bench),
    Alarms(alarms::Alarms),
    Drill(drill::Drill),
}

fn main() -> ExitCode {
    let outcome = match Arguments::parse().task {
        Task::Demo(task) => task.run(),
        Task::Test(task) => task.run(),
        Task::Record(task) => task.run(),
        Task::RecordReplies(task) => task.run(),
        Task::RecordTool(task) => task.run(),
        Task::RecordMetrics(task) => task.run(),
        Task::RecordOutcomes(task) => task.run(),
        Task::NewCheck(task) => task.run(),
        Task::Docs(task) => task.run(),
        Task::Messages(task) => task.run(),
        Task::Dist(task) => task.run(),
        Task::Release(task) => task.run(),
        Task::Load(task) => task.run(),
        Task::Picture(task) => task.run(),
        Task::Mutants(task) => task.run(),
        Task::Bench(task) => task.run(),
        Task::Drill(task) => task.run(),
        Task::Alarms(task) => task.run(),
    };
    match outcome {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(error) => {
            // If this cannot be written, there is no other output.
            let _ = writeln!(std::io::stderr(), "error: {error}");
            ExitCode::FAILURE
        }
    }
}
