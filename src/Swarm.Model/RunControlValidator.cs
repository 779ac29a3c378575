using System.Text.RegularExpressions;

namespace Swarm.Model;

/// <summary>
/// Validates an activity's execution controls: priority, limits, retries, checkpoints, streams and patterns.
/// </summary>
internal readonly struct RunControlValidator(ActivitySpec activity, ProblemList problems)
{
    private const int MaxPatterns = 32;
    private const int MaxPatternLength = 1000;
    private const int MaxCheckpointPaths = 64;

    // Building a non-backtracking expression is slow, and a sweep repeats the same one in every activity.
    [ThreadStatic]
    private static IReadOnlyList<string>? s_lastValidPatterns;

    /// <summary>Checks the priority of an activity or, without a name, of the campaign.</summary>
    internal static void CheckPriority(string? name, int priority, ProblemList problems)
    {
        const int Max = CampaignSettings.MaxPriority;
        if (priority is < -Max or > Max)
        {
            problems.Add(
                name, $"{(name is null ? "the campaign's" : "its")} priority is {priority}", $"use -{Max} to {Max}");
        }
    }

    /// <summary>Adds every problem to the list.</summary>
    internal void Run()
    {
        CheckPriority(activity.Name, activity.Priority, problems);
        CheckLimits();
        CheckRetries();
        CheckWait(activity.Lease, "lease");
        CheckWait(activity.WaitLimit, "limit on waiting");
        CheckCheckpoint();
        CheckSingleStart();
        if (activity.Instrument is { } use && !(InstrumentUse.IsName(use.Name) && Enum.IsDefined(use.Hold)))
        {
            Add($"'{Printable.Of(use.Name, 60)}' is no name of an instrument", $"use {InstrumentUse.NameRule}");
        }

        foreach ((string What, string Remedy) problem in ServiceValidator.ProblemsOf(activity))
        {
            Add(problem.What, problem.Remedy);
        }

        if (RequestSizer.FindObstacle(activity) is var (what, remedy))
        {
            Add($"it is sized automatically, but {what}", remedy);
        }

        if (activity.Pause is { LengthMicros: < 0 })
        {
            Add("its delay is negative", "use zero or more");
        }

        CheckOutputs();
        CheckPath(activity.StandardInput, "standard input");
        CheckPath(activity.StandardOutput, "standard output");
        CheckPath(activity.StandardError, "standard error");
        CheckStreams();
        CheckFailurePatterns();
    }

    private void CheckLimits()
    {
        if (activity.Limits.Count == 0 || IsTooMany(activity.Limits.Count, ConcurrencyLimit.MaxPerActivity, "limits"))
        {
            return;
        }

        HashSet<string> names = new(StringComparer.Ordinal);
        foreach (ConcurrencyLimit limit in activity.Limits)
        {
            string name = Printable.Of(limit.Name, 60);
            if (Names.ProblemOf(limit.Name) is { } problem)
            {
                Add($"the name of its limit '{name}' {problem}", "use a short name in plain characters");
            }
            else if (!names.Add(limit.Name))
            {
                Add($"it has the limit '{name}' twice", "keep one");
            }

            if (limit.Max < 1)
            {
                Add($"its limit '{name}' allows {limit.Max} at a time, so it could never start", "allow at least 1");
            }
        }
    }

    private void CheckRetries()
    {
        if (activity.RetryPolicy is not { } policy)
        {
            return;
        }

        if (policy is not
            { MemoryPercent: >= 100 and <= RetryPolicy.MaxPercent, TimePercent: >= 100 and <= RetryPolicy.MaxPercent })
        {
            Add("a factor of its retries is out of range", $"use 1 to {RetryPolicy.MaxPercent / 100}");
        }

        if (policy.MemoryPercent > 100 && activity.Resources.MemoryBytes == 0)
        {
            Add("its retries raise the memory limit, but it has none", "add .Needs(memory: \"2 GiB\")");
        }

        if (policy.TimePercent > 100 && activity.TimeLimit is null && !BatchSystems.RaisesOnlyWalltime(activity))
        {
            Add("its retries raise the time limit, but it has none", "add .Within(...)");
        }

        if (policy.Delay < TimeSpan.Zero || policy.Delay > RetryPolicy.MaxDelay)
        {
            Add($"it waits {policy.Delay} before a retry", "use at most one day");
        }
    }

    private void CheckSingleStart()
    {
        (string What, string Remedy)? conflict = activity switch
        {
            { StartsOnce: false } => null,
            { Retries: > 0 } => ("it has retries", "remove .Retry(...), or the retries that the profile gives it"),
            { Checkpoint: not null } => ("it has a checkpoint for a further start", "remove .Checkpoint(...)"),
            { IsIntermediate: true } => ("its outputs would be deleted", "remove .Intermediate()"),
            { IsRepeatable: true } => ("it is repeatable", "remove .Repeatable()"),
            { Hook: not null } => ("a hook runs for each of its events", "make it an ordinary step"),
            { Plugin: Expansion.Plugin } => ("it only gathers results", "mark the activities of its body"),
            { NeedsApproval: true } or { Pause: not null } => ("it only waits", "mark the step that comes after it"),
            _ => null,
        };
        if (conflict is var (what, remedy))
        {
            Add($"it starts at most once, but {what}", remedy);
        }
    }

    private void CheckWait(TimeSpan? time, string role)
    {
        if (time is { } span && (span < TimeSpan.Zero || span > ActivitySpec.MaxWait))
        {
            Add($"its {role} is {DurationParser.Write(span)}", $"use 0 to {ActivitySpec.MaxWait.Days} days");
        }
    }

    private void CheckCheckpoint()
    {
        if (activity.Checkpoint is not { } checkpoint
            || IsTooMany(checkpoint.Paths.Count, MaxCheckpointPaths, "checkpoint paths"))
        {
            return;
        }

        if (checkpoint.Paths.Count == 0)
        {
            Add("its checkpoint has no path", "name the files or folders to save, as in .Checkpoint(\"state\")");
        }

        foreach (string path in checkpoint.Paths)
        {
            CheckPath(path, "checkpoint");
        }

        if (checkpoint.Interval < CheckpointPolicy.MinInterval || checkpoint.Interval > CheckpointPolicy.MaxInterval)
        {
            Add($"its checkpoint interval is {checkpoint.Interval}", "use one second to 30 days");
        }

        if (checkpoint.Grace <= TimeSpan.Zero || checkpoint.Grace > CheckpointPolicy.MaxGrace)
        {
            Add($"its grace period is {checkpoint.Grace}", "use a positive time of at most one hour");
        }
    }

    private void CheckOutputs()
    {
        if (activity.OptionalOutputs.Count > 0)
        {
            foreach (DataRef optional in activity.OptionalOutputs.Except(activity.Outputs))
            {
                Add($"its optional output '{Printable.Of(optional.ToString())}' is not among its outputs",
                    "add it there");
            }
        }

        if (activity.OutputPatterns.Count > 0
            && !IsTooMany(activity.OutputPatterns.Count, MaxPatterns, "output patterns"))
        {
            foreach (OutputPattern pattern in activity.OutputPatterns)
            {
                CheckPath(pattern.Glob, "output pattern");
            }
        }
    }

    private void CheckStreams()
    {
        if (activity.StandardOutput is null && activity.StandardError is null)
        {
            return;
        }

        foreach (ActivityInput input in activity.Inputs)
        {
            if (input.Name == activity.StandardOutput || input.Name == activity.StandardError)
            {
                Add(
                    $"its output stream would overwrite its input '{Printable.Of(input.Name)}' before it is read",
                    "give one of them another name");
            }
        }
    }

    private void CheckFailurePatterns()
    {
        IReadOnlyList<string> patterns = activity.FailurePatterns;
        if (patterns.Count == 0
            || IsTooMany(patterns.Count, MaxPatterns, "failure patterns")
            || s_lastValidPatterns?.SequenceEqual(patterns) == true)
        {
            return;
        }

        bool areValid = true;
        foreach (string pattern in patterns)
        {
            if (ProblemOf(pattern) is { } problem)
            {
                areValid = false;
                Add(
                    $"its failure pattern '{Printable.Of(pattern, 60)}' {problem}",
                    "write a regular expression without backreferences and lookarounds; Regex.Escape makes one of "
                    + "plain text");
            }
        }

        s_lastValidPatterns = areValid ? [.. patterns] : null;
    }

    private static string? ProblemOf(string pattern)
    {
        if (pattern.Length is 0 or > MaxPatternLength)
        {
            return $"has {pattern.Length} characters, where 1 to {MaxPatternLength} are allowed";
        }

        try
        {
            _ = new Regex(pattern, RegexOptions.NonBacktracking | RegexOptions.CultureInvariant);
            return null;
        }
        catch (RegexParseException invalid)
        {
            return $"is invalid at character {invalid.Offset} ({invalid.Error})";
        }
        catch (NotSupportedException)
        {
            return "cannot be matched in linear time";
        }
    }

    private void CheckPath(string? path, string role)
    {
        if (path is not null && !RefPath.IsPlain(path))
        {
            Add(
                $"its {role} '{Printable.Of(path, 100)}' is not a plain relative path",
                "write it without a leading '/', '.', '..' and doubled '/'");
        }
    }

    private bool IsTooMany(int count, int max, string what)
    {
        if (count > max)
        {
            Add($"it has {count} {what}", $"use at most {max}");
        }

        return count > max;
    }

    private void Add(string what, string remedy) => problems.Add(activity.Name, what, remedy);
}
