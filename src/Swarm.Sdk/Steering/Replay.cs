using System.Diagnostics;
using Swarm.Sdk.Wire;

namespace Swarm.Sdk.Steering;

/// <summary>
/// Compares the steps of a program that runs again with those that its campaign has. New steps must wait until the
/// program has added all of those again, because only then is it known to be on the same path.
/// </summary>
internal sealed class Replay(CampaignId id, RecordedProgram? recorded)
{
    private readonly Lock _lock = new();
    private readonly Queue<RecordedStep> _expected = new(recorded?.Required ?? []);
    private readonly Dictionary<string, long> _missing =
        (recorded?.Required ?? []).ToDictionary(step => step.Name, step => step.Declaration, StringComparer.Ordinal);

    private (string Step, string Place)? _firstNew;

    /// <summary>Whether the program has added all steps that the campaign had.</summary>
    internal bool IsComplete
    {
        get
        {
            lock (_lock)
            {
                return _missing.Count == 0;
            }
        }
    }

    /// <summary>The first step that it has not; null for none.</summary>
    internal RecordedStep? Expected
    {
        get
        {
            lock (_lock)
            {
                while (_expected.TryPeek(out RecordedStep? step) && !_missing.ContainsKey(step.Name))
                {
                    _expected.Dequeue();
                }

                return _expected.Count == 0 ? null : _expected.Peek();
            }
        }
    }

    /// <summary>The number of the first event that the program must not see before it has added that step.</summary>
    internal long Horizon => Expected is { Horizon: > 0 } step ? step.Horizon : long.MaxValue;

    /// <summary>How many steps it has added that the campaign did not have.</summary>
    internal int NewSteps { get; private set; }

    /// <summary>The bundled files that the campaign had, by their paths.</summary>
    internal IReadOnlyDictionary<string, CarriedFile> Files { get; } =
        (recorded?.Files ?? []).ToDictionary(file => file.Path, StringComparer.Ordinal);

    /// <summary>Those of some steps that the campaign does not have.</summary>
    /// <exception cref="SwarmException">It has another step of such a name, or is closed.</exception>
    internal ActivitySpec[] FindNew(IReadOnlyList<ActivitySpec> steps)
    {
        List<ActivitySpec> added = [];
        lock (_lock)
        {
            foreach (ActivitySpec step in steps)
            {
                if (!_missing.Remove(step.Name, out long declaration))
                {
                    added.Add(step);
                }
                else if (declaration != step.Declaration && recorded is not { IsStopping: true })
                {
                    // After a stop only the clean-up can run, and an edit must not keep it from that.
                    throw Stop($"its step {Name(step.Name)}{Place()} has another command, code, value or file");
                }
            }

            if (added is [var first, ..] && recorded is { State: ProgramState.Completed, IsPast: false })
            {
                throw Stop($"it adds {Name(first.Name)}{Place()}, which the first run did not");
            }

            NewSteps += added.Count;
            _firstNew ??= added.Count > 0 && _missing.Count > 0 ? (added[0].Name, Place()) : null;
        }

        return [.. added];
    }

    /// <summary>The error of a program that gets no further, or ends, before it has added all steps again.</summary>
    internal SwarmException Divergence()
    {
        lock (_lock)
        {
            string expected = Name(Expected?.Name ?? "");
            return Stop(_firstNew is var (step, place) ? $"it adds {Name(step)}{place} in place of {expected}"
                : $"it ends before it has added {expected}");
        }
    }

    /// <summary>The error of an edited program that would change a step which stands.</summary>
    internal SwarmException OtherArguments(string step) =>
        Stop($"its finished step {Name(step)}{Place()} has another command line, value or input");

    private static string Name(string step) => $"'{Printable.Of(step, 60)}'";

    // The await that sends a step is on the stack.
    private static string Place() => new StackTrace(fNeedFileInfo: true).GetFrames()
        .Where(frame => frame.GetFileLineNumber() > 0 && frame.GetMethod()?.Module != typeof(Replay).Module)
        .Select(frame => $" ({Path.GetFileName(frame.GetFileName())}:{frame.GetFileLineNumber()})")
        .FirstOrDefault("");

    private SwarmException Stop(string difference) => new(
        ErrorCode.CampaignConflict,
        $"The program cannot continue campaign {id}, because it takes another path: {difference}. Nothing new has "
        + "run. " + (recorded?.IsPast == true
            ? "To apply the edit from now on, put it under if (c.HasChanged(\"NAME\")), which is false while the past "
                + $"replays, and keep the old code for that. To compute the past again, use --resume {id}."
            : $"After an edit, run the file with --continue {id} in place of --id. Otherwise the program decides by "
                + "the clock, an unseeded Random or a file that changes; get those from a step."));
}
