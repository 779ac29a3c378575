using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.State.Ledger;

namespace Swarm.Core.Queries;

/// <summary>
/// Says what a campaign that resumes another would reuse, by applying the ledger's rules to a private record. It
/// assumes that an activity which runs again gives its earlier outputs, and says what depends on that.
/// </summary>
/// <remarks>Its methods read the replicated state, so they are only for the event loop.</remarks>
public sealed class ResumeForecaster
{
    private static readonly OutputManifest s_unknown = new(Digest.Of("swarm unknown outputs"u8), 1, 0, null);

    private readonly CampaignRecord _campaign;
    private readonly List<CampaignRecord> _earlier = [];
    private readonly ReuseForecast[] _forecasts;
    private readonly List<(int Index, AgentId Producer, ReuseCandidate Candidate)> _unchecked = [];

    /// <summary>Begins the forecast of a campaign that was not submitted.</summary>
    public ResumeForecaster(CampaignGraph graph, CampaignOwner owner)
    {
        _campaign = new CampaignRecord(new LogEntry.CampaignSubmitted(graph, default) { Owner = owner }, 0, 0)
        {
            HasControls = true,
        };
        _campaign.Reuse.Resumes = graph.Settings.ResumeFrom;
        _forecasts = new ReuseForecast[graph.Activities.Count];
    }

    /// <summary>The activities whose outside inputs were compared, each with what changed or else null.</summary>
    public IReadOnlyDictionary<int, string?> Checked { get; init; } = new Dictionary<int, string?>();

    /// <summary>The other activities so far whose earlier results depend on outside inputs.</summary>
    public IReadOnlyList<(int Index, AgentId Producer, ReuseCandidate Candidate)> Unchecked => _unchecked;

    /// <summary>Reads the campaigns that it resumes. A repeated call continues where the last one ended.</summary>
    /// <returns>How many there are.</returns>
    /// <exception cref="CampaignArchivedException">The next one has to be read from the archive first.</exception>
    public int ReadEarlier(CoreQueries queries)
    {
        while (_earlier.Count < ReuseFinder.MaxResumed
            && (_earlier.LastOrDefault() ?? _campaign).Reuse.Resumes is { } id && queries.Find(id) is { } earlier)
        {
            _earlier.Add(earlier.Record);
        }

        return _earlier.Count;
    }

    /// <summary>The forecast for an activity whose parents have had theirs, with its reason or condition.</summary>
    public (ReuseForecast Forecast, string Reason) Next(CoreQueries queries, int index)
    {
        (_forecasts[index], string reason) = Decide(queries, index);
        if (_forecasts[index] != ReuseForecast.Reused && _campaign.Graph.Activities[index].StartsOnce
            && SingleStarts.UsedIn(_campaign, index, _earlier) is { } earlier)
        {
            reason += $"; it has started in {earlier}, so it fails instead unless --rerun names it";
        }

        _campaign.Activities[index].Outputs ??= EarlierOutputs(index) ?? s_unknown;
        _campaign.Set(index, ActivityState.Completed);
        return (_forecasts[index], reason);
    }

    private (ReuseForecast, string) Decide(CoreQueries queries, int index)
    {
        ActivitySpec spec = _campaign.Graph.Activities[index];
        if (spec.Hook is not null)
        {
            return (ReuseForecast.Depends, "it is a hook, and runs if its event happens");
        }

        if (spec.Expansion is not null)
        {
            return (ReuseForecast.Runs, "it adds the activities of its block, which are then compared one by one");
        }

        if (BlockHooks.IsJoin(spec))
        {
            // An activity that comes after it may be reused with it.
            AssumeReused(index);
            return (ReuseForecast.Depends, "it gathers activities that are known only at run time");
        }

        ReuseFinder finder = queries.ReuseFinder.With(id => _earlier.Find(earlier => earlier.Graph.Id == id));
        if (finder.Find(_campaign, index, queries.View) is not { } check)
        {
            return (ReuseForecast.Runs, _campaign.RerunReason(index));
        }

        if (Checked.GetValueOrDefault(index) is { } change)
        {
            return (ReuseForecast.Runs, change);
        }

        bool isUnchecked = spec.Inputs.Any(Provenance.IsOutside) && !Checked.ContainsKey(index);
        if (isUnchecked)
        {
            _unchecked.Add((index, check.Origin.Producer, check.Candidate));
        }

        _campaign.Reuse.Adopt(index, check);
        _campaign.Activities[index].Outputs = check.Candidate.Outputs;
        foreach (int parent in _campaign.Graph.Parents(index))
        {
            if (_forecasts[parent] != ReuseForecast.Reused)
            {
                string name = Printable.Of(_campaign.Graph.Activities[parent].Name);
                return (ReuseForecast.Depends, $"it runs if the result of '{name}' changes");
            }
        }

        return (ReuseForecast.Reused, isUnchecked ? "unless an outside input changed" : "");
    }

    private void AssumeReused(int index)
    {
        if (EarlierResult(index) is var (earlier, old))
        {
            ActivityRecord source = earlier.Activities[old];
            _campaign.Reuse.Adopt(index, ReuseCheck.Of(
                _campaign.Graph.Activities[index], ResultOrigin.Of(earlier, old), source.Holder.Agent, source.Outputs!,
                checksHost: false, needsOutputs: true));
        }
    }

    private OutputManifest? EarlierOutputs(int index) =>
        EarlierResult(index) is var (earlier, old) ? earlier.Activities[old].Outputs : null;

    private (CampaignRecord Campaign, int Index)? EarlierResult(int index)
    {
        foreach (CampaignRecord earlier in _earlier)
        {
            if (earlier.Graph.TryFind(_campaign.Graph.Activities[index].Name, out int old)
                && earlier.Activities[old].State == ActivityState.Completed)
            {
                return (earlier, old);
            }
        }

        return null;
    }
}
