using System.Globalization;
using System.Text.Json;
using Swarm.Analysis.Client;
using Swarm.Analysis.Findings;
using Swarm.Analysis.Traces;
using Swarm.Cli.Insight;
using Swarm.Cli.Local;
using Swarm.Cli.Pegasus.Runs;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Pegasus.Commands;

/// <summary><c>pegasus-analyzer</c>: Pegasus' summary of a workflow, and Swarm's findings.</summary>
internal sealed class AnalyzerTool(SubmitFolder folder, RunState state)
{
    private readonly string _status = $"{state.Phase}".ToLowerInvariant();
    private readonly List<FailedJob> _failed = [];
    private AnalysisOutput? _findings;

    internal static Tool Tool => new(
        "analyzer", "[DIR]",
        "dir,d= input-dir,i= json,j summary,S quiet,q verbose,v recurse,r traverse-all,T files,f strict,s", RunAsync);

    private static async Task RunAsync(ToolArguments given, CommandContext context, CancellationToken cancellationToken)
    {
        SubmitFolder folder = SubmitFolder.Open(given.Value("dir") ?? given.Value("input-dir") ?? given.Operand);
        RunState state = await new RunControl(folder, context).RefreshAsync(cancellationToken);
        AnalyzerTool analyzer = new(folder, state);
        if (state is { Phase: RunPhase.Running or RunPhase.Failure, Problem: null, Campaigns.Count: > 0 }
            && !given.Has("summary"))
        {
            await RunAgent.UseAsync(state, LocalUse.Read, context, analyzer.ReadAsync, cancellationToken);
        }

        if (given.Has("json"))
        {
            await context.Terminal.Output.WriteLineAsync(analyzer.ToJson(), cancellationToken);
        }
        else
        {
            analyzer.Write(context.Terminal, showsOutput: !given.Has("quiet"));
        }
    }

    private static string Heading(string text, char fill) =>
        $"\n{text.PadLeft(40 + (text.Length / 2), fill).PadRight(80, fill)}\n";

    // Only pegasus-run saves the outputs of another attempt.
    private static Finding WithoutReruns(Finding finding) => finding with
    {
        // A generated script would hide the job's own command.
        Arguments = finding.Arguments is [{ } script] && script.Contains('\n') ? [] : finding.Arguments,
        NextSteps =
        [
            .. finding.NextSteps.Where(step => !step.Command.Contains("campaign retry", StringComparison.Ordinal)
                && !step.Command.Contains("campaign run", StringComparison.Ordinal)),
        ],
    };

    private async Task<int> ReadAsync(CommandContext agent, CancellationToken cancellationToken)
    {
        using SwarmClient client = agent.Connect();
        CampaignTrace trace = await client.ReadTraceAsync(state.Campaigns[^1], cancellationToken);
        AnalysisContext facts = await client.ReadAnalysisContextAsync(trace, cancellationToken);
        CampaignAnalysis analysis = CampaignAnalyzer.Analyze(trace, facts with { AgentFlag = agent.AgentFlag });
        _findings =
            new AnalysisOutput(trace, analysis with { Findings = [.. analysis.Findings.Select(WithoutReruns)] });
        foreach (TracedActivity one in trace.Activities.Where(one => one.State == ActivityState.Failed))
        {
            // Hooks and the activities that Swarm adds have no site of their own.
            string site = (await client.ShowActivityAsync(trace.Id, $"@{one.Index}", cancellationToken))
                .Variables.GetValueOrDefault(PegasusTerms.SiteVariable, "local");
            _failed.Add(new FailedJob(one.Name, "JOB_FAILURE", site, one.Message));
        }

        return ExitCode.Done;
    }

    private void Write(Output.Terminal terminal, bool showsOutput)
    {
        TextWriter output = terminal.Output;
        JobCounts jobs = state.Jobs;
        output.WriteLine(Heading("Summary", '*'));
        output.WriteLine($" Submit Directory   : {folder.Path}\n Workflow Status    : {_status}");
        (string, int)[] counts =
        [
            ("Total jobs", jobs.Total), ("# jobs succeeded", jobs.Succeeded), ("# jobs failed", jobs.Failed),
            ("# jobs held", 0), ("# jobs unsubmitted", jobs.Unready + jobs.Ready),
        ];
        foreach ((string label, int count) in counts)
        {
            output.WriteLine(string.Create(
                CultureInfo.InvariantCulture, $" {label,-19}: {count,6} ({100.0 * count / jobs.Total:0.00}%)"));
        }

        foreach (FailedJob job in _failed)
        {
            output.WriteLine(Heading(Printable.Of(job.JobName, 200), '='));
            output.WriteLine($" last state: {job.State}\n       site: {Printable.Of(job.Site)}");
            foreach (string line in showsOutput ? job.Message.Split('\n') : [])
            {
                output.WriteLine(" " + Printable.Of(line, 1000));
            }
        }

        output.WriteLine(state.Problem is null ? "" : $"\n{state.Problem}");
        _findings?.WriteText(terminal);
        output.Write(string.Concat(state.Warnings.Select(warning => $"Warning: {Printable.Of(warning, 1000)}.\n")));
        output.WriteLine(state.Phase != RunPhase.Failure ? Heading("Done", '*')
            : $"\nWorkflow failed. To continue it: pegasus-run {ShellWords.Quote(folder.Path)}");
    }

    private string ToJson()
    {
        var jobs = new
        {
            state.Jobs.Total,
            Success = state.Jobs.Succeeded,
            state.Jobs.Failed,
            Held = 0,
            Unsubmitted = state.Jobs.Unready + state.Jobs.Ready,
            JobDetails = new { FailedJobsDetails = _failed.ToDictionary(job => job.JobName) },
        };
        var root = new { WfUuid = state.Uuid, SubmitDir = folder.Path, WfStatus = _status, state.Problem, jobs };
        return JsonSerializer.Serialize(
            new { RootWfUuid = state.Uuid, SubmitDirectory = folder.Path, Workflows = new { root } },
            SubmitFolder.Json);
    }

    private sealed record FailedJob(string JobName, string State, string Site, string Message);
}
