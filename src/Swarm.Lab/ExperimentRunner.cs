using System.Reflection;
using Swarm.Lab.Backends;

namespace Swarm.Lab;

/// <summary>Runs each case of an experiment with each seed, and skips the runs that a folder already has.</summary>
internal sealed class ExperimentRunner(Experiment experiment, IBackend backend, ResultFolder folder)
{
    private static readonly string s_version =
        typeof(ExperimentRunner).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!
            .InformationalVersion;

    /// <summary>Whether saved runs are repeated.</summary>
    internal bool Repeats { get; init; }

    /// <summary>The answers that replace calls to a model; null to call it.</summary>
    internal RecordedAnswers? Replay { get; init; }

    /// <summary>How many runs are executed at a time.</summary>
    internal int Jobs { get; init; } = 1;

    /// <summary>Receives a line for each run that ends.</summary>
    internal Action<string> OnMessage { get; init; } = _ => { };

    /// <summary>Receives the state of a run in progress, often.</summary>
    internal Action<string> OnProgress { get; init; } = _ => { };

    /// <summary>Ignored keys, bids that a policy misses, and defaults that favour the scheduler.</summary>
    internal IReadOnlyList<string> Warnings =>
    [
        .. IgnoredKeys.Of(experiment.Cases, backend),
        .. BidWarnings.Of(experiment.Cases, backend),
        .. experiment.Cases.Any(one => one.Setup.Overlay is null && !one.Keys.Contains("workload.estimateError")
            && one.Setup.Workload.Campaign?.Graph.Activities.Any(job => job.ExpectedTime is not null) != false)
            ? ["The scheduler is told each job's exact run time. Set 'workload.estimateError' to 2x, or to 1x."]
            : (string[])[],
    ];

    /// <summary>Draws all plans, and asks the backend whether it can run them.</summary>
    /// <exception cref="FormatException">It cannot; the message lists the reasons.</exception>
    internal async Task<IReadOnlyList<(ExperimentCase Case, RunPlan Plan)>> CheckAsync(
        CancellationToken cancellationToken)
    {
        if (Replay is null && experiment.Cases
            .SelectMany(one => one.Setup.Agreement.Adviser?.Access.GetProblems() ?? []).FirstOrDefault() is { } problem)
        {
            throw new FormatException($"The experiment's {problem}.");
        }

        // Seeds are the outer loop, so that a slow change of the machine affects all cases alike.
        (ExperimentCase Case, RunPlan Plan)[] runs =
        [
            .. from seed in experiment.Seeds
               from one in experiment.Cases
               select (one, Draw(one, seed) with { Replayed = Replay?.Of(one, seed) }),
        ];
        IReadOnlyList<string> refusals =
            await backend.GetRefusalReasonsAsync([.. runs.Select(run => run.Plan)], cancellationToken);
        return refusals.Count == 0 ? runs : throw new FormatException(
            $"The backend '{backend.Name}' cannot run this experiment:"
            + string.Concat(refusals.Select(refusal => $"\n  - {refusal}")));
    }

    internal async Task<ExperimentResult> RunAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<(ExperimentCase Case, RunPlan Plan)> runs = await CheckAsync(cancellationToken);
        foreach (string ignored in IgnoredKeys.Of(experiment.Cases, backend))
        {
            OnMessage($"warning: {ignored}");
        }

        Directory.CreateDirectory(folder.Path);
        (ExperimentCase Case, RunPlan Plan)[] open =
            [.. runs.Where(run => Repeats || run.Plan.Replayed is not null
                || folder.FindRun(FileOf(run.Case, run.Plan.Seed)) is null)];
        int done = runs.Count - open.Length;
        if (done > 0)
        {
            OnMessage($"{done} of {runs.Count} runs are already in '{folder.Path}'; --again repeats them.");
        }

        await Parallel.ForEachAsync(
            open,
            new ParallelOptions { MaxDegreeOfParallelism = Jobs, CancellationToken = cancellationToken },
            async (run, token) =>
            {
                string name = (run.Case.Parameters.Count == 0 ? "" : $"{Parameter.Describe(run.Case.Parameters)}, ")
                    + $"seed {run.Plan.Seed}";
                RunRecord record = await backend.RunAsync(
                    run.Plan, state => OnProgress($"[{done + 1}/{runs.Count}] {name}: {state}"), token);
                folder.SaveRun(FileOf(run.Case, run.Plan.Seed), record);
                OnMessage($"[{Interlocked.Increment(ref done)}/{runs.Count}] {name}: {Describe(record)}"
                    + (record.Metrics.GetValueOrDefault(Metric.PolicyFallbacks.Key) is > 0 and double percent
                        ? $", with {Estimate.Format(percent)} % fallbacks to the default policy" : ""));
            });
        ExperimentResult result = Collect();
        folder.SaveIndex(result);
        return result;
    }

    private static RunPlan Draw(ExperimentCase one, int seed)
    {
        try
        {
            return RunPlan.Draw(one.Setup, seed);
        }
        catch (FormatException refused) when (one.Parameters.Count > 0)
        {
            throw new FormatException($"In case '{Parameter.Describe(one.Parameters)}', {refused.Message}", refused);
        }
    }

    private static string Describe(RunRecord run) => run.Verdict switch
    {
        Verdict.Violated => $"VIOLATED: {run.Violations[0]}",
        Verdict.Unverified => "not counted: "
            + run.Faults.Where(fault => !fault.IsVerified).Select(fault => $"{fault.Description}: {fault.Evidence}")
                .First(),
        _ when run.Jobs == 0 => $"diameter {Estimate.Format(run.Metrics[Metric.Diameter.Key])} ms",
        _ => $"{JobHistory.CompletionSeconds(run).Length} of {run.Jobs} jobs completed "
            + (run.IsTimedOut ? "at the timeout" : $"in {Estimate.Format(run.Metrics[Metric.Makespan.Key])} s"),
    };

    private string FileOf(ExperimentCase one, int seed) =>
        ResultFolder.FileOf(one.Setup, seed, $"{backend.Name} {backend.Environment} {s_version}");

    private ExperimentResult Collect() => new(
        experiment.Name,
        backend.Name,
        s_version,
        [
            .. from one in experiment.Cases
               let files = experiment.Seeds.Select(seed => FileOf(one, seed)).ToArray()
               let runs = files.Select(folder.FindRun).OfType<RunRecord>()
               select new CaseResult(one.Parameters, files) { Runs = [.. runs] },
        ])
    {
        Description = experiment.Description,
        Published = experiment.Published,
        Differences = experiment.Differences,
        Warnings = Warnings,
        Source = experiment.Source + string.Concat(
            experiment.Cases.Select(one => one.Setup.Agreement.Custom).OfType<PolicyFile>()
                .Select(file => $"\n\n# {Path.GetFileName(file.Path)}:\n# {file.Source.Replace("\n", "\n# ")}")
                .Distinct()),
    };
}
