using Swarm.Model;
using Swarm.Sdk;
using Swarm.TestCampaign;

namespace Swarm.EndToEndTests.Histories;

/// <summary>Compares what a growing campaign has done with an undisturbed run of its program.</summary>
/// <param name="events">The campaign's events.</param>
/// <param name="runs">The starts of its steps.</param>
/// <param name="notes">What each run of the program has seen.</param>
/// <param name="agents">The agents, some of which were harmed.</param>
internal sealed class ProgramChecks(
    IReadOnlyList<CampaignEvent> events, Witness[] runs, string[][] notes, HistoryAgents agents)
{
    private readonly ILookup<string, CampaignEvent> _changes = events
        .Where(change => change.Activity is not (null or "campaign-program")).ToLookup(change => change.Activity!);

    internal async Task<IEnumerable<Mismatch>> CompareAsync(IEnumerable<Move> moves, CommandResult command)
    {
        ReferenceSteps reference = new(
            [.. events.Where(change => change.State.IsFinal()).Select(change => change.Activity).OfType<string>()],
            notes.SelectMany(lines => lines).Select(line => line.Split(' '))
                .Where(words => runs.Any(run => (run.Activity, run.Seen) == (words[0], words[1])))
                .DistinctBy(words => words[0]).ToDictionary(words => words[0], words => words[1]),
            _changes.Where(WasInterrupted).Select(step => step.Key).ToHashSet());
        await new GrowingProgram(reference).RunAsync(moves);
        return CheckNotes(reference.Notes).Concat(CheckEnd(reference, command))
            .Concat(reference.Results.Values.SelectMany(Check));
    }

    private bool WasInterrupted(IEnumerable<CampaignEvent> changes) =>
        changes.Last() is { State: ActivityState.Failed, Code: ErrorCode.AlreadyStarted }
        && changes.Any(change => agents.Harmed.Contains(change.Agent));

    private IEnumerable<Mismatch> CheckNotes(IReadOnlyList<string> expected)
    {
        foreach (string[] seen in notes)
        {
            int same = seen.Zip(expected).TakeWhile(pair => pair.First == pair.Second).Count();
            if (same < seen.Length)
            {
                yield return new("seen", $"a run saw '{seen[same]}' in place of '{expected.ElementAtOrDefault(same)}'");
            }
        }

        if (notes.All(seen => seen.Length < expected.Count))
        {
            yield return new("seen", $"no run saw '{expected[^1]}'");
        }
    }

    private IEnumerable<Mismatch> CheckEnd(ReferenceSteps reference, CommandResult command)
    {
        if (events[^1].State != reference.State)
        {
            yield return new("state", $"the campaign is {events[^1].State}: {events[^1].Message}");
        }

        if (command.ExitCode != (reference.State == ActivityState.Completed ? ExitCode.Done : ExitCode.Failed))
        {
            yield return new("exit code", $"{command.ExitCode}: {command.Error}");
        }

        foreach (string other in _changes.Select(step => step.Key).Except(reference.Results.Keys))
        {
            yield return new("state", $"an undisturbed run has no step {other}");
        }
    }

    private IEnumerable<Mismatch> Check(ReferenceSteps.Result expected)
    {
        string name = expected.Step.Name;
        CampaignEvent? last = _changes[name].LastOrDefault();
        Witness[] starts = [.. runs.Where(run => run.Activity == name)];
        if (last?.State != expected.State && !(expected.IsUnwanted && last?.State == ActivityState.Canceled))
        {
            yield return new("state", $"{name} is {last?.State}, not {expected.State}: {last?.Message}");
        }

        if (!expected.Step.IsRandom && starts.Any(run => run.Seen != expected.Value))
        {
            yield return new("inputs", $"{name} had another argument or input");
        }

        if (starts.Length == 0 && expected is { IsUnwanted: false, State: not ActivityState.Skipped }
            && !WasInterrupted([.. _changes[name].DefaultIfEmpty(events[0])]))
        {
            yield return new("did not run", name);
        }

        int allowed = expected.State == ActivityState.Skipped ? 0
            : expected.Step.StartsOnce ? 1 : 1 + starts.Count(run => agents.Harmed.Contains(run.Agent));
        if (starts.Length > allowed)
        {
            yield return new("ran", $"{name} ran at {string.Join(", ", starts.Select(run => run.Agent))}");
        }

        // Only an agent that has left the swarm takes outputs with it.
        if (_changes[name].SkipLast(1).Any(change => change.State == ActivityState.Completed
            && !agents.Lost.Contains(change.Agent) && !agents.Frozen.Contains(change.Agent)))
        {
            yield return new("ran", $"{name} was opened again after it had completed");
        }
    }
}
