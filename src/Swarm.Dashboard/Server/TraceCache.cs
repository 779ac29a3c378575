using Swarm.Analysis.Client;
using Swarm.Analysis.Traces;
using Swarm.Dashboard.Campaigns;
using Swarm.Sdk;

namespace Swarm.Dashboard.Server;

/// <summary>The most recently viewed campaigns, so that an update reads only the new changes. Thread-safe.</summary>
internal sealed class TraceCache(SwarmClient client)
{
    private const int MaxCampaigns = 8;
    private const int MaxActivities = 500_000;

    private readonly Lock _gate = new();
    private readonly List<CampaignView> _views = [];

    /// <summary>The current state of a campaign, named by an id, an id prefix, a name or <c>last</c>.</summary>
    internal async Task<CampaignView> GetAsync(string campaign, CancellationToken cancellationToken)
    {
        CampaignView? view;
        lock (_gate)
        {
            view = _views.Find(known => known.Trace.Id == campaign);
        }

        if (view is null)
        {
            view = new CampaignView(await client.ReadTraceAsync(campaign, cancellationToken), isLinked: true);
        }
        else
        {
            CampaignTrace trace = await client.RefreshAsync(view.Trace, cancellationToken);
            bool isSame =
                (trace.LastChange, trace.CanceledFigures) == (view.Trace.LastChange, view.Trace.CanceledFigures);
            view = isSame && trace.State.IsFinal() ? view : view.With(trace);
        }

        lock (_gate)
        {
            _views.RemoveAll(known => known.Trace.Id == view.Trace.Id);
            _views.Add(view);
            while (_views.Count > MaxCampaigns
                || (_views.Count > 1 && _views.Sum(known => known.Trace.Activities.Count) > MaxActivities))
            {
                _views.RemoveAt(0);
            }
        }

        return view;
    }
}
