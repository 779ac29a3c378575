using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;

namespace Swarm.UnitTests.Core.Status;

/// <summary>A log with each kind of outcome, note and wait, in the words and with the facts of a real agent.</summary>
internal sealed class StatusLog
{
    internal const string Worker = "node7-x1";

    private static readonly Outage s_archive = Outage.BusyServer with { Name = "https://archive" };

    private readonly LogBuilder _log = new(cores: 64);
    private readonly MemberKey _a;
    private readonly MemberKey _b;
    private readonly MemberKey _away;

    private StatusLog(int protocol)
    {
        Capabilities withShell = _log.Settings.Capabilities with { Plugins = ["noop", "shell"] };
        (_a, _b, _away) = (_log.Found("a", protocol), _log.Join("b", withShell), _log.Join("away"));
        _log.Install([_a], _a, _away, _b);
    }

    internal static Digest Claim { get; } = Digest.Of([7]);

    private long InAnHour => _log.State.BrokerMicros + 3_600_000_000;

    internal static IReadOnlyList<AgentInput.LogEntryRead> Of(int protocol)
    {
        StatusLog script = new(protocol);
        script.AddFailures();
        script.AddWorkers();
        script.AddWaits();
        return script._log.Log;
    }

    private static ActivityOutcome.Failed Failed(ErrorCode code, string message, StatusFacts facts) =>
        new(code, message, new RunFigures(RunMicros: 1_000_000)) { Facts = facts };

    private static ActivityOutcome.Failed Exit(int code, string output) => Failed(
        ErrorCode.ExitCode,
        $"exit code {code} in line 2 (sort); stderr ends:\n{output}\nworkspace kept on a: /w",
        new StatusFacts { ExitCode = code, Location = "line 2 (sort)", Output = output });

    private void AddFailures()
    {
        CampaignGraph graph = Submit("absent", "broken", "killed", "edited", "thrown", "untidy", "requeued");

        // Another agent may have the program, so this costs no retry.
        _log.Run(graph, 0, _a, Exit(127, "bwa: command not found"));
        _log.Run(graph, 1, _a, Exit(1, "ModuleNotFoundError: No module named 'numpy'"));
        _log.Run(graph, 2, _a, Failed(ErrorCode.Signal, "ended by signal 11 (SIGSEGV)", new() { Signal = 11 }));
        _log.Run(graph, 3, _a, Failed(
            ErrorCode.BadReference,
            "'raw.h5' has changed since this campaign first read it",
            StatusFacts.Of(StatusCause.ChangedInput)));
        const string Thrown = "System.FormatException in fit.cs:12: no number";
        _log.Run(graph, 4, _b, Failed(
            ErrorCode.ExitCode,
            Thrown,
            new() { Exception = "System.FormatException", Location = "fit.cs:12", Output = Thrown }));
        _log.Run(graph, 5, _b, new ActivityOutcome.Succeeded(OutputManifest.Empty, RunFigures.None)
        {
            Warning = "a process was killed\n" + Leftovers.WarningOf(graph.Activities[5], ["w.bin"], [], isKept: true),
            Facts = new() { LeftoverLine = 1, AreLeftoversKept = true },
        });
        while (_log.State.Ledger.Find(graph.Id)!.Activities[6].State != ActivityState.Failed)
        {
            _log.Wait(1_000_000_000);
            _log.Run(graph, 6, _b, new ActivityOutcome.Released(ErrorCode.TransferFailed, "the transfer broke"));
        }
    }

    private void AddWorkers()
    {
        WorkerShape shape = new("cpu", new Resources(128_000)) { LifetimeMicros = 3_600_000_000 };
        _log.Read("b", new LogEntry.WorkersOffered(_b.Incarnation, new([shape], new Resources(0), IsExclusive: false)
        {
            Problems = [new("cpu", "the batch system has suspended job 9", IsSuspended: true)],
        }));
        ActivitySpec wide = new() { Name = "wide", Plugin = "shell", Arguments = ["true"], Resources = new(100_000) };
        _log.Submit(CampaignOwner.Anonymous, null, [wide]);

        CampaignGraph graph = Submit("lost", "moved", "silent");
        StatusNote started = new($"worker {Worker}", new StatusFacts { Worker = Worker });
        _log.End(Begin(graph, 0, _b, started), _b, new ActivityOutcome.Released(
            ErrorCode.JobLost, $"worker {Worker}: its wall time has ended")
        {
            Facts = new() { Worker = Worker, Cause = StatusCause.WallTimeEnded },
        });

        // The fault of a worker's node does not count against its agent.
        _log.End(Begin(graph, 1, _b, started), _b, new ActivityOutcome.Released(
            ErrorCode.CannotStart, $"worker {Worker}: 'bwa' is not on PATH; its step now avoids node node7")
        {
            Facts = new() { Worker = Worker, Cause = StatusCause.MissingProgram },
        });
        Report(Begin(graph, 2, _b, started), _b, LeaseNote.Of(Worker, InAnHour, started));
    }

    private void AddWaits()
    {
        CampaignGraph graph = Submit("fetch", "upload", "submit", "frozen", "leased");
        _log.Run(graph, 0, _a, new ActivityOutcome.Released(ErrorCode.DiskFull, "no space"));
        Begin(graph, 1, _a, new(
            s_archive.Note(InAnHour, "it is busy"), new() { Wait = s_archive.WaitUntil(InAnHour), Claim = Claim }));
        Outage slurm = Outage.BusyServer with { Name = "Slurm" };
        Begin(graph, 2, _a, new(
            slurm.Note(InAnHour, "it is not responding: timeout"),
            StatusFacts.Of(slurm.WaitUntil(InAnHour) with { Kind = WaitKind.BatchSystem })));
        Begin(graph, 3, _a, StatusNote.Of("suspended as job 8 of Slurm", WaitKind.Suspension));
        Begin(graph, 4, _away, new("publishing its outputs", new() { Claim = Claim }));
        _log.Install([_a, _b], _a, _b);
    }

    private CampaignGraph Submit(params string[] names) => _log.Submit(
        CampaignOwner.Anonymous,
        null,
        [.. names.Select(name => new ActivitySpec { Name = name, Plugin = "noop", Lease = new(7, 0, 0) })]).Graph;

    private (ActivityId, Attempt) Begin(CampaignGraph graph, int index, MemberKey holder, StatusNote note)
    {
        (ActivityId, Attempt) run = _log.Assign(graph, index, holder);
        Report(run, holder, note);
        return run;
    }

    private void Report((ActivityId Activity, Attempt Attempt) run, MemberKey holder, StatusNote note)
    {
        RunReport report = new(run.Activity, run.Attempt, ActivityState.Running, note);
        _log.Read(holder.Agent.Text, new LogEntry.Running(holder, [report.For(_log.State.Views.Protocol)]));
    }
}
