using Swarm.Model;
using Swarm.TestCampaign;

namespace Swarm.EndToEndTests.Histories;

/// <summary>The sequential reference: works through the steps of one round in order.</summary>
/// <param name="round">The round; for a retry, with the steps and files as they were submitted.</param>
/// <param name="rules">The memory of the earlier rounds.</param>
/// <param name="folders">Where commands run.</param>
/// <param name="harmed">The activities whose work or outputs a harmed agent may have taken with it.</param>
internal sealed class ReferenceRound(Round round, ReuseRules rules, PlainFolders folders, IReadOnlySet<string> harmed)
{
    private readonly Dictionary<string, Outcome> _outcomes = [];
    private readonly HashSet<string> _read = [];

    /// <summary>Whether it is a retry that makes lost results again, so that the campaign ends once more.</summary>
    internal bool RemakesResults { get; init; }

    internal async Task<Expectation> RunAsync()
    {
        rules.Begin(round);
        Expectation expectation = new(_outcomes, _read);
        await RunAllAsync(round.Steps.Where(step => step.Hook is null), new Scope(null, [], "", "", "", null));
        bool hasRunWork = round.Verb != Verb.Retry || RemakesResults
            || _outcomes.Keys.Any(name => rules.CompletedBefore(name) is null);
        foreach (Step hook in round.Steps.Where(step => step.Hook is not null))
        {
            Need need = hook.HookOf is { } target
                ? NeedOf(hook.Hook!.Value, _outcomes[target])
                : NeedOf(hook.Hook!.Value, expectation.State, hasRunWork);
            _outcomes[hook.Name] = await folders.RunAsync(hook.Name, hook, "", new FileTree()) with
            {
                Need = need,
                MayRepeat = harmed.Contains(hook.Name) || (hook.HookOf is { } of && _outcomes[of].MayRepeat
                    && hook.Hook != HookEvent.Failure),
            };
        }

        rules.End(_outcomes);
        return expectation;
    }

    private static bool Fires(HookEvent on, bool hasSucceeded) =>
        on != (hasSucceeded ? HookEvent.Failure : HookEvent.Success);

    private static Need NeedOf(HookEvent on, Outcome target)
    {
        if (target.State == ActivityState.Failed || target.HasFailedBody)
        {
            return Fires(on, hasSucceeded: false) ? Need.Must : Need.MustNot;
        }

        return target.IsCompleted && Fires(on, hasSucceeded: true) ? target.Need : Need.MustNot;
    }

    private Need NeedOf(HookEvent on, ActivityState campaign, bool hasRunWork)
    {
        bool fires = on == HookEvent.Start
            ? round.Verb != Verb.Retry
            : hasRunWork && Fires(on, campaign == ActivityState.Completed);
        return fires ? Need.Must : Need.MustNot;
    }

    // Returns the name of the last step.
    private async Task<string> RunAllAsync(IEnumerable<Step> steps, Scope scope)
    {
        string name = "";
        foreach (Step step in steps)
        {
            name = scope.NameOf(step.Name);
            _outcomes[name] =
                await (step.Body.Count > 0 ? RunBlockAsync(name, step, scope) : RunStepAsync(name, step, scope));
        }

        return name;
    }

    private async Task<Outcome> RunStepAsync(string name, Step step, Scope scope)
    {
        StepInput[] reads = [.. step.Reads.Select(scope.Resolve)];
        string[] read = [.. reads.Select(input => input.From).Where(from => from != StepInput.Bundle)];
        _read.UnionWith(reads.Select(input => Path.Join(input.From, input.Path.Split('/')[0])));
        Outcome[] producers = [.. read.Select(from => _outcomes[from])];
        Outcome[] after = [.. step.After.Select(scope.NameOf).Except(read).Select(other => _outcomes[other])];
        if (!after.Concat(step.HasSurvivors ? [] : producers).All(other => other.IsCompleted))
        {
            return new Outcome(step, ActivityState.Skipped, Need.MustNot);
        }

        FileTree inputs = FileTree.Merge(reads.Index()
            .Where(read => !step.HasSurvivors || _outcomes[read.Item.From].IsCompleted)
            .Select(read => DataOf(read.Item).Under($"in/{read.Index}")));
        int version = step.Kind == StepKind.Run ? round.ToolVersion : 0;
        string missing = string.Concat(producers.Select(producer => producer.Missing));
        string key = string.Join('\0', step.Name, step.Command, version, scope.Item, inputs, missing);
        Need need = rules.Decide(round.Verb, name, step, key, producers, after);
        Outcome? known = round.Verb == Verb.Retry && need == Need.MustNot ? rules.CompletedBefore(name) : null;
        known ??= need == Need.Must ? null : rules.Find(key);
        return (known ?? await ExecuteAsync(name, step, scope.Item, inputs) with { Key = key }) with
        {
            Step = step,
            Need = need,

            // Intermediate outputs are deleted after a while, and made again if they are needed.
            MayRepeat = harmed.Contains(name) || (step.IsIntermediate && (need != Need.Must || harmed.Count > 0)),
        };
    }

    private async Task<Outcome> ExecuteAsync(string name, Step step, string item, FileTree inputs)
    {
        if (step.Kind == StepKind.Approval)
        {
            ActivityState state = round.Rejects(name) ? ActivityState.Canceled : ActivityState.Completed;
            return new Outcome(step, state, Need.Must) { Runs = [new Witness(name, "", "")] };
        }

        if (step.Kind != StepKind.Transfer)
        {
            return await folders.RunAsync(name, step, item, inputs);
        }

        if (round.IsBroken && Path.GetDirectoryName(step.Writes[0]) == Round.BlockedFolder)
        {
            return new Outcome(step, ActivityState.Failed, Need.Must);
        }

        // A file arrives as itself, and a folder by its contents.
        FileTree source = inputs.At("in/0");
        return new Outcome(step, ActivityState.Completed, Need.Must)
        {
            Outputs = (source.Files.Contains("") ? source.Under("out") : source).Under(step.Name),
        };
    }

    private async Task<Outcome> RunBlockAsync(string name, Step block, Scope scope)
    {
        StepInput source = scope.Resolve(block.Reads[0]);
        if (block.Kind != StepKind.Repeat)
        {
            _read.Add(Path.Join(source.From, source.Path));
        }

        Step[] all = [.. block.Flatten()];
        IEnumerable<string> needed = all.SelectMany(step => step.Reads).Select(input => input.From)
            .Concat(block.After).Except([StepInput.Bundle, StepInput.Item, .. all.Select(step => step.Name)]);
        if (!needed.All(other => _outcomes[scope.NameOf(other)].IsCompleted))
        {
            return new Outcome(block, ActivityState.Skipped, Need.MustNot);
        }

        List<(string Folder, string Activity)> results = await RunBodiesAsync(name, block, source, scope);
        _read.UnionWith(results.Select(result => result.Activity));
        string[] missing = [.. results.Select(result => result.Activity).Where(one => !_outcomes[one].IsCompleted)];
        results.RemoveAll(result => block.HasSurvivors && missing.Contains(result.Activity));
        if (!results.All(result => _outcomes[result.Activity].IsCompleted))
        {
            return new Outcome(block, ActivityState.Skipped, Need.MustNot) { HasFailedBody = true };
        }

        // The join is an activity too, and may be reused or lost.
        Need need = round.IsFresh ? Need.Must : Need.May;
        return new Outcome(block, ActivityState.Completed, need)
        {
            Outputs = FileTree.Merge(results.Select(result => _outcomes[result.Activity].Outputs.Under(result.Folder))),
            MayRepeat = harmed.Count > 0,
            Missing = string.Join(' ', missing),
        };
    }

    // Returns the activities whose outputs the join gathers.
    private async Task<List<(string Folder, string Activity)>> RunBodiesAsync(
        string name, Step block, StepInput source, Scope scope)
    {
        Task<string> Run(IReadOnlyList<Step> body, string key, string item, StepInput? data) =>
            RunAllAsync(body, new Scope(scope, body, name, key, item, data));

        FileTree data = DataOf(source);
        List<(string, string)> results = [];
        switch (block.Kind)
        {
            case StepKind.ForEachLine:
                foreach ((int i, string line) in data.Entries[""].Split('\n').SkipLast(1).Index())
                {
                    string key = block.IsKeyed ? line : $"{i + 1}";
                    results.Add((block.IsInOrder ? $"{i + 1:D5}" : key, await Run(block.Body, key, line, null)));
                }

                break;
            case StepKind.ForEachFile:
                foreach (string file in data.Files)
                {
                    string stem = Path.GetFileNameWithoutExtension(file);
                    results.Add((stem, await Run(block.Body, stem, file, source with { Path = $"out/{file}" })));
                }

                break;
            case StepKind.If:
                if ((data.Entries[""] == "1\n" ? block.Body : block.Otherwise) is [_, ..] branch)
                {
                    results.Add(("", await Run(branch, "", "", null)));
                }

                break;
            case StepKind.Expand:
                results.Add(("", await Run(block.Body, "", "", null)));
                break;
            default:
                string last = source.From;
                for (int number = 1; number <= block.Count; number++)
                {
                    last = await Run(block.Body, $"{number}", $"{number}", new StepInput(last));
                    if (_outcomes[last].Outputs.Entries.GetValueOrDefault("done") != "0\n")
                    {
                        break;
                    }
                }

                results.Add(("", last));
                break;
        }

        return results;
    }

    private FileTree DataOf(StepInput input) =>
        (input.From == StepInput.Bundle ? new FileTree(round.Files) : _outcomes[input.From].Outputs).At(input.Path);

    /// <summary>One copy of a body, or the campaign itself.</summary>
    private sealed record Scope(
        Scope? Parent, IReadOnlyList<Step> Body, string Block, string Key, string Item, StepInput? Data)
    {
        internal string NameOf(string name) =>
            Body.Any(step => step.Name == name) ? $"{Block}.{name}.{Key}".TrimEnd('.') : Parent?.NameOf(name) ?? name;

        internal StepInput Resolve(StepInput input) =>
            input.From == StepInput.Item ? Data! : input with { From = NameOf(input.From) };
    }
}
