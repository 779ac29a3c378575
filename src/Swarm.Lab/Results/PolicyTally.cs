using Swarm.Core.Messages;
using Swarm.Model.Scheduling;

namespace Swarm.Lab.Results;

/// <summary>Counts how often the default policy decided in place of a custom policy or a model.</summary>
internal sealed class PolicyTally
{
    private readonly OrderedDictionary<string, PolicyCalls> _sums = [];
    private readonly List<ModelAnswer> _answers = [];
    private readonly HashSet<PolicyChoice> _choices = [];

    /// <summary>A short list that gives the same tally.</summary>
    internal PolicyCalls[] Condensed =>
    [
        .. _sums.Values.Select(
            one => one.Callee == nameof(IPolicy.Choose) ? one with { Choices = [.. _choices] } : one),
        .. _answers.Select(one => new PolicyCalls(PolicyCalls.Model, 0, 0, "") { Answer = one }),
    ];

    internal static PolicyTally Of(IEnumerable<PolicyCalls> all)
    {
        PolicyTally tally = new();
        foreach (PolicyCalls calls in all)
        {
            tally.Add(calls);
        }

        return tally;
    }

    internal void Add(PolicyCalls calls)
    {
        PolicyCalls sum = _sums.GetValueOrDefault(calls.Callee) ?? new(calls.Callee, 0, 0, "");
        _sums[calls.Callee] = new PolicyCalls(
            calls.Callee, sum.Count + calls.Count, sum.Fallbacks + calls.Fallbacks,
            sum.Fallbacks > 0 ? sum.Cause : calls.Cause);
        _choices.UnionWith(calls.Choices);
        if (calls.Answer is { } answer)
        {
            _answers.Add(answer);
        }
    }

    /// <summary>Adds the metric, the warnings and the model's answers to a measured run.</summary>
    internal RunRecord AddTo(RunRecord run, RunPlan plan)
    {
        if (plan.Setup.Agreement is { Custom: null, Adviser: null })
        {
            return run;
        }

        run = plan.Setup.Agreement.Custom is null ? run : WithChoices(run);

        // Every agent ranks each job and only one places it, so a share of all calls would hide a failing Choose.
        double percent = _sums.Values.Where(sum => sum.Count > 0)
            .Select(sum => 100.0 * sum.Fallbacks / sum.Count).DefaultIfEmpty(100).Max();
        return run with
        {
            Metrics = new Dictionary<string, double>(run.Metrics) { [Metric.PolicyFallbacks.Key] = percent },
            Warnings = [.. WarningsOf(plan), .. run.Warnings],
            ModelAnswers = plan.Setup.Agreement.Adviser is null ? null : _answers,
        };
    }

    // A choice may be repeated or never take effect, so assignments are counted instead of calls.
    private RunRecord WithChoices(RunRecord run)
    {
        PolicyChoice[] placed =
        [
            .. run.Events.Concat(run.Hosted).Where(one => one.State == ActivityState.Assigned && !one.IsAtSite)
                .Select(one => new PolicyChoice(one.Campaign, one.Job, one.Attempt, one.Agent)).Distinct(),
        ];
        int chosen = placed.Count(_choices.Contains);
        string warning = $"Choose decided only {chosen} of {placed.Length} placements. It is asked only if two agents "
            + "bid, and busy agents seldom do; to compare placement rules, lower the load.";
        bool hasFailed = _sums.GetValueOrDefault(nameof(IPolicy.Choose))?.Fallbacks > 0;
        return placed.Length == 0 ? run : run with
        {
            Metrics = new Dictionary<string, double>(run.Metrics)
            {
                [Metric.PolicyChoices.Key] = 100.0 * chosen / placed.Length,
            },
            Warnings = 2 * chosen < placed.Length && !hasFailed ? [warning, .. run.Warnings] : run.Warnings,
        };
    }

    private IEnumerable<string> WarningsOf(RunPlan plan)
    {
        PolicyFile? file = plan.Setup.Agreement.Custom;
        string place = file is null ? "" : $" in {Path.GetFileName(file.Path)}";
        foreach (PolicyCalls sum in _sums.Values.Where(sum => sum.Fallbacks > 0))
        {
            yield return $"{sum.Fallbacks} of {sum.Count} calls to {sum.Callee}{place} fell back to the default "
                + $"policy. The first cause: {sum.Cause.TrimEnd('.')}.";
        }

        if (_sums.Values.All(sum => sum.Count == 0))
        {
            yield return file is not null ? "The policy was never asked, so the figures are the default policy's."
                : "The model gave no answer during the run, so the figures are the default policy's. It is asked only "
                    + "while two jobs have waited 0.5 s: add jobs, or make them longer.";
        }

        if (_answers.Exists(one => one.Problem.Length == 0) && _answers.TrueForAll(one => one.Decisions.Count == 0))
        {
            yield return "No answer of the model had a decision, so the figures are the default policy's.";
        }

        // A tenth of the budget may be used at once.
        if (plan.Setup.Agreement.Adviser is { CallsPerHour: < PolicySettings.MaxCallsPerHour and int budget }
            && _answers.Count >= Math.Max(1, budget / 10))
        {
            yield return $"The budget may have withheld calls beyond these {_answers.Count}, which leaves the default "
                + "order and counts as no fallback. Raise or remove 'adviser.callsPerHour'.";
        }

        if (file is null && plan.Faults.Any(fault => fault.Unreachable.Any(one => one == plan.Setup.FounderOf(one))))
        {
            yield return "A fault takes the adviser away. Meanwhile the model is not asked, and no fallback counts.";
        }
    }
}
