using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Campaign;

/// <summary>Thins out the lines of an open campaign, whose program may run thousands of rounds.</summary>
/// <param name="state">The campaign's state before the first event, if that is not its submission.</param>
internal sealed class LineLimit(ActivityState? state = null)
{
    private const int MaxLines = 100;

    private static readonly TimeSpan s_interval = TimeSpan.FromMinutes(1);

    private ActivityState? _campaign = state;
    private DateTimeOffset _last;
    private int _lines;

    /// <summary>Takes the next event, and returns what to print for it.</summary>
    internal IEnumerable<string> LinesFor(CampaignEvent change)
    {
        if (change.Activity is null)
        {
            // The end of the program is an event of its campaign, which may leave the state as it is.
            (ActivityState? before, _campaign) = (_campaign, change.State);
            return before == change.State ? [] : [$"{change}"];
        }

        if (change.Code != ErrorCode.None || change is { State: ActivityState.Completed, Message.Length: > 0 })
        {
            return [$"{change}"];
        }

        if (_lines == MaxLines && (change.State != ActivityState.Completed || change.Time - _last < s_interval))
        {
            return [];
        }

        _last = change.Time;
        return _lines < MaxLines && ++_lines == MaxLines
            ? [$"{change}", "From here on, the steps that go well get one line a minute."] : [$"{change}"];
    }
}
