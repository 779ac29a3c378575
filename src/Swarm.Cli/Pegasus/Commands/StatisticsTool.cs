using System.Globalization;
using System.Text.RegularExpressions;
using Swarm.Analysis.Client;
using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Cli.Insight;
using Swarm.Cli.Local;
using Swarm.Cli.Output;
using Swarm.Cli.Pegasus.Runs;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Pegasus.Commands;

/// <summary><c>pegasus-statistics</c>: the counts and times of all runs of a workflow.</summary>
internal sealed partial class StatisticsTool(RunState state)
{
    private readonly List<CampaignTrace> _traces = [];
    private readonly List<Try> _tries = [];
    private readonly HashSet<string> _names = [];

    internal static Tool Tool => new(
        "statistics", "[DIR]", "statistics-level,s= output,o= file,f= verbose,v quiet,q ignore-db-inconsistency,i",
        RunAsync);

    private static async Task RunAsync(ToolArguments given, CommandContext context, CancellationToken cancellationToken)
    {
        string[] levels = given.Among("statistics-level", "all", "summary", "wf_stats", "jb_stats", "tf_stats");
        bool isCsv = given.Among("file", "text", "csv") is [.., "csv"];
        SubmitFolder folder = SubmitFolder.Open(given.Operand);
        RunState state = await new RunControl(folder, context).RefreshAsync(cancellationToken);
        StatisticsTool tool = new(state);
        if (state.Campaigns.Count > 0)
        {
            await RunAgent.UseAsync(state, LocalUse.Read, context, tool.ReadAsync, cancellationToken);
        }

        string target = Directory.CreateDirectory(given.Value("output") ?? folder.In("statistics")).FullName;
        await context.Terminal.Output.WriteLineAsync(
            Format(tool.Counts(), isCsv: false) + tool.Times(), cancellationToken);
        (string Level, string Name, Func<Grid> Table)[] files =
        [
            ("summary", "summary", tool.Counts), ("wf_stats", "workflow", tool.Counts),
            ("jb_stats", "jobs", tool.Jobs), ("tf_stats", "breakdown", tool.Breakdown),
        ];
        foreach ((string level, string name, Func<Grid> table) in files
            .Where(file => file.Level == "summary" || levels.Contains(file.Level) || levels.Contains("all")))
        {
            string file = Path.Combine(target, name + (isCsv ? ".csv" : ".txt"));
            SubmitFolder.Replace(file, Format(table(), isCsv) + (level == "summary" && !isCsv ? tool.Times() : ""));
            await context.Terminal.Output.WriteLineAsync($"Saved {file}", cancellationToken);
        }
    }

    private static string Format(Grid table, bool isCsv)
    {
        using StringWriter text = new();
        if (isCsv)
        {
            SpreadsheetCsv.Write(table, text);
        }
        else
        {
            new TableOutput(new Terminal(text, text, false, false)).Write(new Report().Table("", "", table));
        }

        return text.ToString();
    }

    private static string Seconds(double micros) => (micros / 1e6).ToString("0.0##", CultureInfo.InvariantCulture);

    private static Grid Table(string heads, IEnumerable<object[]> rows) => Grid.Of(
        rows, [.. heads.Split(' ').Select((head, i) => new Column<object[]>(head, head, row => Cell.Of($"{row[i]}")))]);

    // The other activities are what Pegasus calls auxiliary jobs.
    private bool IsTask(TracedActivity activity) => !activity.Definition.IsHook
        && activity.Definition.Kind.Plugin is not ("noop" or "pegasus" or Expansion.Plugin)
        && !AuxiliaryName().IsMatch(activity.Name)
        && !HasCounterpart(activity.Name, "merge_", "") && !HasCounterpart(activity.Name, "cleanup_", "create_dir_");

    // Transformations are called merge and cleanup too.
    private bool HasCounterpart(string name, string prefix, string other) =>
        name.IndexOf(prefix, StringComparison.Ordinal) is >= 0 and int at
        && _names.Contains(name[..at] + other + name[(at + prefix.Length)..]);

    [GeneratedRegex(@"(^|\.)(stage_out|create_dir)_")]
    private static partial Regex AuxiliaryName();

    private bool IsSubWorkflow(TracedActivity activity) => !IsTask(activity)
        && activity.Name.StartsWith("subworkflow_", StringComparison.Ordinal)
        && (activity.Definition.Kind.Plugin == "noop" ? !activity.Name.EndsWith(".end", StringComparison.Ordinal)
            : activity.Name.EndsWith(".expand", StringComparison.Ordinal));

    private async Task<int> ReadAsync(CommandContext agent, CancellationToken cancellationToken)
    {
        using SwarmClient client = agent.Connect();
        Dictionary<string, int> numbers = [];
        foreach (CampaignSummary campaign in await RunAgent.CampaignsAsync(state, client, cancellationToken))
        {
            CampaignTrace trace = await client.ReadTraceAsync(campaign.Id, cancellationToken);
            _traces.Add(trace);
            _names.UnionWith(trace.Activities.Select(job => job.Name));
            _tries.AddRange(trace.Activities.SelectMany(job => job.Attempts
                .Where(attempt => attempt.Outcome() != AttemptOutcome.ReuseCheck)
                .Select(attempt => new Try(
                    job, attempt, numbers[job.Name] = numbers.GetValueOrDefault(job.Name) + 1,
                    attempt.RunMicros(trace.UntilMicros)))));
        }

        return _traces.Count > 0 || state.Problem is not null ? ExitCode.Done : throw new SwarmException(
            ErrorCode.UnknownCampaign, "The workflow's campaigns were deleted, and their statistics with them.");
    }

    private Grid Counts()
    {
        return Table(
            "Type Succeeded Failed Incomplete Total Retries Total+Retries",
            [Row("Tasks", IsTask), Row("Jobs", job => !job.Definition.IsHook), Row("Sub-Workflows", IsSubWorkflow)]);

        object[] Row(string type, Func<TracedActivity, bool> counts)
        {
            TracedActivity[] all = [.. _traces.TakeLast(1).SelectMany(trace => trace.Activities).Where(counts)];
            int done = all.Count(job => job.State == ActivityState.Completed);
            int failed = all.Count(job => job.State == ActivityState.Failed);
            int retries = _tries.Count(one => one.Number > 1 && counts(one.Job));
            return [type, done, failed, all.Length - done - failed, all.Length, retries, done + failed + retries];
        }
    }

    private string Times()
    {
        (string Label, long Micros)[] times =
        [
            ("Workflow wall time", _traces.Sum(trace => trace.UntilMicros - trace.SubmittedMicros)),
            ("Cumulative job wall time", _tries.Sum(one => one.RunMicros)),
            ("Cumulative job badput wall time", _tries.Where(one => one.IsBadput).Sum(one => one.RunMicros)),
        ];
        return "\n" + string.Concat(times.Select(time => $"{time.Label,-32}: {Seconds(time.Micros)} secs\n"));
    }

    private Grid Jobs() => Table("Job Try Hostname Runtime CPU-Time Outcome", _tries.Select(one => new object[]
    {
        one.Job.Name, one.Number, one.Attempt.Agent, Seconds(one.RunMicros),
        Seconds(one.Attempt.Figures?.Usage.CpuMicros ?? 0), one.Attempt.Outcome(),
    }));

    private Grid Breakdown() => Table(
        "Transformation Count Succeeded Failed Min Max Mean Total",
        _tries.Where(one => !one.IsOpen).GroupBy(one => one.Job.Definition.Kind.Name).Select(same => new object[]
        {
            same.Key, same.Count(), same.Count(one => !one.IsWasted), same.Count(one => one.IsWasted),
            Seconds(same.Min(one => one.RunMicros)), Seconds(same.Max(one => one.RunMicros)),
            Seconds(same.Average(one => one.RunMicros)), Seconds(same.Sum(one => one.RunMicros)),
        }));

    private sealed record Try(TracedActivity Job, TracedAttempt Attempt, int Number, long RunMicros)
    {
        internal bool IsOpen => Attempt.IsOpen;

        internal bool IsWasted => Attempt.IsWasted(Job);

        internal bool IsBadput => Attempt.IsBadput(Job);
    }
}
