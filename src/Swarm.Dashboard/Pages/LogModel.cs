using Swarm.Analysis.Traces;
using Swarm.Dashboard.Campaigns;

namespace Swarm.Dashboard.Pages;

/// <summary>One page of the output of a campaign's activities, with an account of what it covers.</summary>
public sealed class LogModel
{
    internal const int MaxLines = 500;
    internal const int MaxActivities = 1000;

    // The size of a log is known only once it is read, so this bounds what is read beyond the end of the page.
    private const int MaxUnread = 50;
    private const long MaxSize = 16 << 20;

    private static readonly TimeSpan s_maxWait = TimeSpan.FromSeconds(1);

    private readonly TracedActivity[] _selected;
    private readonly List<LogMatch> _lines = [];
    private readonly List<TracedActivity> _covered = [];
    private readonly List<TracedActivity> _unread = [];
    private readonly List<TracedActivity> _cut = [];
    private readonly List<(TracedActivity, string)> _unavailable = [];

    private LogModel(CampaignView view, LogFilter filter, TracedActivity[] selected) =>
        (View, Filter, _selected) = (view, filter, selected);

    public CampaignView View { get; }

    public LogFilter Filter { get; }

    public IReadOnlyList<LogMatch> Lines => _lines;

    /// <summary>The activities of this page, including the unread and unavailable ones.</summary>
    public IReadOnlyList<TracedActivity> Covered => _covered;

    /// <summary>Those whose logs are still being read.</summary>
    public IReadOnlyList<TracedActivity> Unread => _unread;

    /// <summary>Those of whose logs only the end was searched.</summary>
    public IReadOnlyList<TracedActivity> Cut => _cut;

    public IReadOnlyList<(TracedActivity Activity, string Reason)> Unavailable => _unavailable;

    /// <summary>Where the next page begins; null on the last one.</summary>
    public LogFilter? Next { get; private set; }

    /// <summary>The number of activities that pass the filters and have run, on all pages.</summary>
    public int Total => _selected.Length;

    /// <summary>How many of them come before this page.</summary>
    public int Earlier => _selected.Count(activity => activity.Index < Filter.From);

    /// <summary>Reads the logs of a page for at most a second. Later updates add those that take longer.</summary>
    internal static async Task<LogModel> ReadAsync(
        LogCache logs, CampaignView view, LogFilter filter, TimeProvider time, CancellationToken cancellationToken)
    {
        TracedActivity[] selected =
        [
            .. view.Trace.Activities.Where(
                one => view.Trace.HasMessages && one is { Latest: not null, IsReused: false } && filter.Selects(one)),
        ];
        using CancellationTokenSource late = new(s_maxWait, time);
        using CancellationTokenSource limit =
            CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        LogModel page = Search();
        for (int round = 0; round <= MaxActivities / MaxUnread && !limit.IsCancellationRequested; round++)
        {
            await Task.WhenAll(page.Covered.Select(activity => logs.UpdateAsync(view.Trace.Id, activity)))
                .WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            page = Search();
            if (page.Unread.Count == 0)
            {
                break;
            }
        }

        logs.Trim();
        return page;

        LogModel Search()
        {
            LogModel model = new(view, filter, selected);
            model.Fill(logs);
            return model;
        }
    }

    private void Fill(LogCache logs)
    {
        long size = 0;
        foreach (TracedActivity activity in _selected.SkipWhile(one => one.Index < Filter.From))
        {
            if (_lines.Count == MaxLines || _covered.Count == MaxActivities || _unread.Count == MaxUnread
                || size >= MaxSize)
            {
                Next ??= Filter with { From = activity.Index, Skip = 0 };
                return;
            }

            _covered.Add(activity);
            Fetched<LogLines>? log = logs.Find(View.Trace.Id, activity);
            if (log is null)
            {
                _unread.Add(activity);
            }
            else if (log.Value is null)
            {
                _unavailable.Add((activity, log.Error!));
            }
            else
            {
                size += log.Value.Size;
                AddMatches(activity, log.Value);
            }
        }
    }

    private void AddMatches(TracedActivity activity, LogLines log)
    {
        if (log.IsCut)
        {
            _cut.Add(activity);
        }

        int skipped = activity.Index == Filter.From ? Filter.Skip : 0;
        int matches = 0;
        foreach ((string text, bool isError) in log.Lines)
        {
            int at = text.IndexOf(Filter.Search, StringComparison.OrdinalIgnoreCase);
            if (at < 0 || ++matches <= skipped)
            {
                continue;
            }

            if (_lines.Count == MaxLines)
            {
                Next = Filter with { From = activity.Index, Skip = matches - 1 };
                return;
            }

            _lines.Add(LogMatch.Of(activity, isError, text, at, Filter.Search.Length));
        }
    }
}
