using Swarm.Model;
using Swarm.Plugins.Map;
using Swarm.Plugins.Shell;

namespace Swarm.Plugins.Batch;

/// <summary>
/// Counts the outcomes of an array's elements, journals the successes, and combines them into the activity's outcome.
/// </summary>
/// <param name="journal">The elements finished by this and earlier attempts.</param>
/// <param name="open">How many elements this attempt runs.</param>
/// <param name="progress">Receives an update for each finished element.</param>
internal sealed class ElementTally(ElementJournal journal, int open, IProgress<ActivityProgress> progress)
{
    private const int MaxShown = 3;
    private const int MaxLength = 400;

    private readonly SortedDictionary<int, PluginOutcome> _failed = [];
    private ProgramUsage _usage = ProgramUsage.None;
    private (DateTime Start, DateTime End)? _ran;
    private bool _lacksTimes;
    private int _ended = journal.Count - open;

    /// <summary>What the ended elements have used.</summary>
    internal ProgramUsage Usage => _usage;

    /// <summary>How many elements have failed, other than by a fault of the infrastructure.</summary>
    internal int Failures { get; private set; }

    /// <summary>How many elements have not ended.</summary>
    internal int Unfinished => journal.Count - _ended;

    /// <summary>Records an element's outcome.</summary>
    internal void Add(int element, PluginOutcome outcome)
    {
        _ended++;
        _usage = _usage.Plus(outcome.Usage);
        _lacksTimes |= outcome.Ran is null;
        _ran = _lacksTimes ? null : Cover(_ran ?? outcome.Ran!.Value, outcome.Ran!.Value);
        if (outcome.IsDone)
        {
            RecordSuccess(element);
        }
        else
        {
            _failed[element] = outcome;
            Failures += outcome.Code.IsInfrastructure() ? 0 : 1;
        }

        string failures = _failed.Count > 0 ? $", {_failed.Count} failed" : "";
        progress.Report(new ActivityProgress(
            $"{_ended} of {journal.Count} elements{failures}", (double)_ended / journal.Count));
    }

    private static (DateTime, DateTime) Cover((DateTime Start, DateTime End) a, (DateTime Start, DateTime End) b) =>
        (a.Start < b.Start ? a.Start : b.Start, a.End > b.End ? a.End : b.End);

    // Notes on the whole attempt, such as its limit, are inserted before the first semicolon of its message.
    private static string Brief(PluginOutcome outcome)
    {
        string[] lines = outcome.Message.Split('\n');
        lines[0] = lines[0].Replace("; ", ", ", StringComparison.Ordinal);
        return Printable.Of(ProcessOutcome.OneLine(string.Join('\n', lines)), MaxLength);
    }

    private void RecordSuccess(int element)
    {
        try
        {
            journal.Add(new ElementResult(element, 1, 0, 0, ""));
        }
        catch (IOException)
        {
            // The disk is full, so a later attempt would rerun this element. Keep waiting for the others.
        }
    }

    /// <summary>
    /// The combined outcome. An exceeded limit comes first, so that a retry raises it. An infrastructure error is
    /// reported only if no element failed for another reason.
    /// </summary>
    internal PluginOutcome Sum(ActivitySpec activity)
    {
        if (_failed.Count == 0)
        {
            return PluginOutcome.Done with { Usage = _usage, Ran = _ran };
        }

        ErrorCode code = _failed.Values.Select(one => one.Code).OrderBy(one => one.IsInfrastructure())
            .ThenBy(one => one is not (ErrorCode.OutOfMemory or ErrorCode.TimedOut)).First();
        Func<int, string> nameOf = ElementTable.NamesOf(activity);
        IEnumerable<string> shown = _failed.Take(MaxShown).Select(one => $"{nameOf(one.Key)} ({Brief(one.Value)})");
        string more = _failed.Count > MaxShown ? ", …" : "";
        string message = $"{_failed.Count} of {journal.Count} elements failed: {string.Join(", ", shown)}{more}";
        return new PluginOutcome(code, message)
        {
            Facts = _failed.Values.First(one => one.Code == code).Facts with { IsOfPart = true, Output = message },
            Usage = _usage,
            Ran = _ran,
        };
    }
}
