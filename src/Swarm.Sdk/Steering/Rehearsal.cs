using Swarm.Sdk.Authoring;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;

namespace Swarm.Sdk.Steering;

/// <summary>
/// Checks whether an edited program can continue a campaign. The program replays that campaign without changing it,
/// and exits once it has added all steps that stand (docs/design/programs.md).
/// </summary>
internal sealed class Rehearsal
{
    private const int MaxNamed = 10;

    private readonly string _latest;
    private readonly Dictionary<string, RecordedStep> _steps;
    private readonly HashSet<string> _standing;
    private readonly HashSet<string> _spent;
    private readonly List<string> _changed = [];
    private string? _forced;

    private Rehearsal(CampaignId past, string latest, RecordedProgram recorded)
    {
        (Past, _latest, Recorded) = (past, latest, recorded);
        _steps = recorded.Steps.ToDictionary(step => step.Name);
        _standing = [.. recorded.Required.Select(step => step.Name)];
        _spent = [.. _steps.Values.Where(step => step.Decision == StepDecision.Spent).Select(step => step.Name)];
        Replay = new(past, recorded);
    }

    internal CampaignId Past { get; }

    internal RecordedProgram Recorded { get; }

    internal Replay Replay { get; }

    /// <summary>Reads the campaign that the command line names.</summary>
    /// <exception cref="SwarmException">There is none, or it cannot be continued now.</exception>
    internal static async Task<Rehearsal> BeginAsync(Campaign campaign, SwarmClient client)
    {
        CampaignSummary past = await CampaignResume
            .FindAsync(campaign.Name, null, campaign.Launch.Continues!, client, default).ConfigureAwait(false)
            ?? throw Refuse($"You have no campaign named '{Printable.Of(campaign.Name)}' to continue. Leave out "
                + "--continue, or give it the campaign's id.");

        // Only the first campaign that resumes another may start its at-most-once steps.
        IReadOnlyList<CampaignSummary> own = await client.OwnCampaignsAsync(past.Name, default).ConfigureAwait(false);
        CampaignSummary latest = past;
        while (own.Where(one => one.ResumedFrom == latest.Id).MinBy(one => one.Submitted) is { } next)
        {
            latest = next;
        }

        CampaignId id = CampaignId.Parse(past.Id);
        RecordedProgram recorded = (await new ProgramClient(client, id).ReadPastAsync(false).ConfigureAwait(false))!;
        if (CampaignId.TryParse(recorded.FullerPast, out CampaignId fuller))
        {
            id = fuller;
            recorded = (await new ProgramClient(client, id).ReadPastAsync(false).ConfigureAwait(false))!;
        }

        return recorded.State == ProgramState.None
                ? throw Refuse($"Campaign {id} was submitted whole, so it has no program to continue. Use --resume.")
            : !recorded.KeepsSeen ? throw Refuse("--continue needs agents of Swarm 0.6. Upgrade them, or use --resume.")
            : !latest.State.IsFinal() && (latest.Program == ProgramState.Running || latest.Running > 0)
                ? throw Refuse($"Campaign {latest.Id} is still at work. "
                    + (latest.Running > 0 ? "Wait for its running steps" : "If its program has died, wait a minute")
                    + $", or stop it safely with 'swarm campaign cancel {latest.Id}"
                    + $"{(campaign.Launch.IsLocal ? " --local" : "")}'; then repeat this command.")
            : new(id, latest.Id, recorded);
    }

    /// <summary>Whether the program gets an event. It would not get the ends of steps that run again.</summary>
    internal bool Shows(CampaignEvent change) => change.Activity is { } name
        && (_standing.Contains(name) || _steps.GetValueOrDefault(name) is null or { Decision: StepDecision.Repeated });

    /// <summary>Compares some new steps of the program with the past.</summary>
    /// <returns>Whether the check is over.</returns>
    /// <exception cref="SwarmException">One that stands has other arguments, or one could not start again.</exception>
    internal bool Check(IReadOnlyList<ActivitySpec> steps, StepEnds ends)
    {
        List<ActivitySpec> compared = [];
        foreach (ActivitySpec step in steps)
        {
            RecordedStep? old = _steps.GetValueOrDefault(step.Name);
            if (old is not null && _standing.Contains(step.Name))
            {
                _forced ??= step.IsForced ? step.Name : null;
                if (_forced is null && !step.RunsEachTime && StepDecision.Of(step) != old.Decision)
                {
                    throw Replay.OtherArguments(step.Name);
                }

                _changed.AddRange(step.Declaration == old.Declaration || step.RunsEachTime ? [] : [step.Name]);
                compared.Add(step with { Declaration = old.Declaration });
            }
            else if (_spent.Remove(step.Name) && step is { StartsOnce: true, IsForced: false })
            {
                string name = Printable.Of(step.Name, 200);
                throw Refuse($"'{name}' has started in campaign {Past} without a result, and starts at most once. Let "
                    + $"the program skip it, or add --rerun {ShellWords.Quote(name)} to start it again.");
            }
            else if (step.RunsEachTime && old?.Decision != StepDecision.Repeated)
            {
                ends.OnEvent(new(0, default, step.Name, ActivityState.Completed, 1, "", default, "", RunFigures.None));
            }
            else if (old is null && step.Hook is null)
            {
                compared.Add(step);
            }
        }

        _ = Replay.FindNew(compared);
        return (Replay.IsComplete && (_spent.Count == 0 || Replay.NewSteps > 0)) || _forced is not null;
    }

    internal RehearsalReport Report()
    {
        string more = _changed.Count > MaxNamed ? $" and {_changed.Count - MaxNamed} more" : "";
        string changed = string.Join(", ", _changed.Take(MaxNamed).Select(name => Printable.Of(name, 60))) + more;
        string?[] lines =
        [
            _forced is null
                ? $"The program continues campaign {Past}, of which {_standing.Count} finished step(s) stand."
                : $"The program continues campaign {Past}. '{Printable.Of(_forced, 60)}' runs again, and so does what "
                    + "depends on its result.",
            _changed.Count == 0 ? null : $"These keep their results, although their code has changed: {changed}.",
        ];
        return new(Past.Text, _latest, [.. lines.OfType<string>()]);
    }

    private static SwarmException Refuse(string message) => new(ErrorCode.CampaignConflict, message);
}
