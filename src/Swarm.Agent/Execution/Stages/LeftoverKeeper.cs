using Swarm.Agent.Execution.Context;
using Swarm.Agent.Programs;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Primitives;

namespace Swarm.Agent.Execution.Stages;

/// <summary>Keeps the <see cref="Leftovers"/> of an attempt, and words its warning.</summary>
internal static class LeftoverKeeper
{
    /// <summary>A success with the warning of <see cref="Keep"/> as its last line.</summary>
    internal static ActivityOutcome.Succeeded AddTo(
        ActivityOutcome.Succeeded succeeded, (string Warning, bool AreKept) leftovers)
    {
        ActivityOutcome.Succeeded warned = succeeded.WithWarning(leftovers.Warning);
        int? line = leftovers.Warning.Length == 0 ? null : warned.Warning.AsSpan().Count('\n');
        return line is null && !leftovers.AreKept
            ? succeeded : warned with { Facts = new() { LeftoverLine = line, AreLeftoversKept = leftovers.AreKept } };
    }

    /// <returns>The warning, which is empty if none is due, and whether the files can be fetched.</returns>
    internal static (string Warning, bool AreKept) Keep(
        AttemptScope attempt, StagedAttempt staged, IReadOnlyList<OutputFile> outputs)
    {
        (Workspace workspace, ActivitySpec spec) = (attempt.Workspace, attempt.Spec);
        if (!workspace.IsCreated || PluginTraits.StartsNoProgram(spec))
        {
            return ("", false);
        }

        LeftoverFinder finder = new(workspace, hasSucceeded: true);
        bool warns = Leftovers.MatterFor(spec);
        List<(string Path, string Name)> files = [];
        string[] dropped = [];
        bool isKept = false;
        try
        {
            files.AddRange(Find(finder, staged.Inputs, outputs));
            dropped = warns ? finder.ReadDropped() : [];
            if (files.Count > 0 && LeftoverStore.Takes(spec, attempt.Services.Options))
            {
                attempt.Services.Staging.Leftovers.Keep(attempt.Order.Activity, attempt.Order.Attempt, files);
                isKept = true;
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The warning says that they were not kept.
        }

        if (!warns)
        {
            return ("", isKept);
        }

        // The advice depends on the inputs, and a call's adjusted spec lacks those that are in the log.
        ActivitySpec written = attempt.Order.Graph.Activities[attempt.Order.Activity.Index];
        string[] kept = Shown(files.Select(file => file.Name).Order(StringComparer.Ordinal));
        return kept.Length + dropped.Length == 0
            ? ("", false) : (Leftovers.WarningOf(written, kept, Shown(dropped), isKept), isKept);

        string[] Shown(IEnumerable<string> names) =>
            [.. names.Take(Leftovers.MaxNamed + 1).Select(staged.Secrets.Mask)];
    }

    /// <inheritdoc cref="IrreplaceableWork.Mark"/>
    internal static void Protect(AttemptScope attempt)
    {
        if (MayHaveLeftovers(attempt))
        {
            IrreplaceableWork.Mark(attempt.Workspace);
        }
    }

    /// <summary>
    /// Keeps what an unsuccessful attempt had made. The message says so if that is costly to make again.
    /// </summary>
    internal static ActivityOutcome KeepWork(AttemptScope attempt, StagedInputs inputs, ActivityOutcome outcome)
    {
        (Workspace workspace, ActivitySpec spec) = (attempt.Workspace, attempt.Spec);
        if (!MayHaveLeftovers(attempt))
        {
            return outcome;
        }

        try
        {
            bool areKept = spec.StartsOnce
                ? IrreplaceableWork.Rescue(workspace.Root, attempt.Services.Staging.Leftovers)
                : KeepAll(attempt, inputs);
            if (!areKept)
            {
                return outcome;
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The attempt's own failure is the one to report.
            return outcome;
        }

        string hint = !spec.StartsOnce && !EngineProjects.IsProject(spec) ? ""
            : $"; 'swarm {Leftovers.FetchArguments(attempt.Order.Activity.Campaign.Text)}' fetches what it had made";
        outcome = outcome with { Facts = outcome.Facts with { AreLeftoversKept = true } };
        return outcome switch
        {
            ActivityOutcome.Failed failed => failed with { Message = FailureMessage.AfterCause(failed.Message, hint) },
            ActivityOutcome.Released released => released with { Message = released.Message + hint },
            _ => outcome,
        };
    }

    private static bool KeepAll(AttemptScope attempt, StagedInputs inputs)
    {
        (string Path, string Name)[] files = [.. Find(new(attempt.Workspace, hasSucceeded: false), inputs, null)];
        if (files.Length > 0)
        {
            // The workspace stays, for inspection or for the next attempt.
            attempt.Services.Staging.Leftovers.Keep(
                attempt.Order.Activity, attempt.Order.Attempt, files, mayMove: false);
        }

        return files.Length > 0;
    }

    private static bool MayHaveLeftovers(AttemptScope attempt) => attempt.Workspace.IsCreated
        && !PluginTraits.StartsNoProgram(attempt.Spec) && LeftoverStore.Takes(attempt.Spec, attempt.Services.Options);

    // The outputs are null after a failure.
    private static IEnumerable<(string Path, string Name)> Find(
        LeftoverFinder finder, StagedInputs inputs, IReadOnlyList<OutputFile>? outputs)
    {
        Workspace workspace = inputs.Layout.Workspace;
        ActivitySpec spec = workspace.Order.Spec;
        OutputGlob[] patterns = outputs is null ? [] : [.. spec.OutputPatterns.Select(one => new OutputGlob(one.Glob))];
        HashSet<string?>? copies = null;
        HashSet<(string, long)>? returned = null;
        return finder
            .Find(path => inputs.Layout.IsInput(path) || inputs.Layout.IsMounted(path) || IsMatch(path) || IsCopy(path))
            .Where(file => !IsReturned(file.Path, file.SizeBytes))
            .Select(file => (file.Path, Name: finder.NameOf(file.Path))).Where(file => RefPath.IsPlain(file.Name));

        bool IsMatch(string path) => RefPath.IsWithin(path, workspace.OutputDir)
            && patterns.Any(glob => glob.Covers(Path.GetRelativePath(workspace.OutputDir, path)));

        // A script that names an input below @agentdir gets a second copy there.
        bool IsCopy(string path) => !RefPath.IsWithin(path, workspace.WorkingDir) && (copies ??=
        [
            .. spec.Inputs.Zip(inputs.Plans).SelectMany(
                input => input.Second.Select(file => AgentDirPaths.Of(workspace, input.First, file.Target))),
        ]).Contains(Path.GetRelativePath(workspace.AgentDir, path));

        // A function with further outputs gets a copy of each file in its result, and the original stays.
        bool IsReturned(string path, long sizeBytes) => (returned ??=
        [
            .. (outputs ?? []).Where(file => RefPath.IsWithin(file.Path, FunctionCalls.Attachments))
                .Select(file => (RefPath.BaseName(file.Path), file.SizeBytes)),
        ]).Contains((Path.GetFileName(path), sizeBytes));
    }
}
