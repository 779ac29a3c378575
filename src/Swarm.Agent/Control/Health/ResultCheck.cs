using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Transfers;
using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Health;

/// <summary>
/// Finds the finished campaigns whose results are away or lost. It looks first at those that an absent or evicted agent
/// worked on and at the newest, and then sweeps all others, because any agent may have come back with an empty disk. A
/// verdict is kept until its campaign or the members change, and a check that runs out of time is continued by the
/// next.
/// </summary>
internal sealed class ResultCheck(
    PeerIdentity identity, ICoreReader reader, CopyFinder copies, LostResultFinder finder, TimeProvider time)
{
    private const int NewestCampaigns = 10;
    private const int MaxNamed = 3;
    private const int MaxCauses = 20;

    private static readonly TimeSpan s_budget = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_maxAge = TimeSpan.FromMinutes(1);

    // Only the one running check uses these.
    private readonly Dictionary<CampaignId, Verdict> _verdicts = [];
    private readonly Dictionary<CampaignId, CampaignHeader> _due = [];
    private readonly HashSet<CampaignId> _slow = [];
    private readonly HashSet<CampaignId> _running = [];
    private CampaignSweep _sweep = new(time);
    private Seen? _seen;
    private long _trustVersion;

    private readonly Lock _gate = new();
    private Task<V1.HealthFinding[]> _checking = Task.FromResult<V1.HealthFinding[]>([]);

    /// <summary>The findings. Callers that overlap share one check.</summary>
    internal Task<V1.HealthFinding[]> RunAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            _checking = _checking.IsCompleted ? CheckAsync() : _checking;
            return _checking.WaitAsync(cancellationToken);
        }
    }

    // The pilots in an older log have left their results with another agent.
    private static Seen Read(AgentCore core, Instant now)
    {
        AgentId[] gone =
        [
            .. LostResultFinder.EverSeen(core.Queries).Where(one => one.Capabilities.EndsMicros == 0)
                .Select(one => one.Agent).Where(agent => !LostResultFinder.IsRunning(core, agent, now)),
        ];
        IEnumerable<string> states = core.Queries.View.Members.Select(one => $"{one.Key}")
            .Concat(gone.Select(agent => $"{agent}:{core.Queries.GetEvictionReason(agent) is null}"));
        return new Seen(core.Queries.Headers, gone, string.Join(' ', states));
    }

    private static bool IsFinished(CampaignHeader header) =>
        header is { IsDeleted: false, Completed: > 0 } && header.State.IsFinal();

    private static V1.HealthFinding Describe(string owner, MissingResult first, CampaignHeader[] campaigns)
    {
        string named = string.Join(", ", campaigns.Take(MaxNamed).Select(
            one => one.Name == one.Id.Text ? one.Name : $"{Printable.Of(one.Name, 60)} ({one.Id})"));
        string more = campaigns.Length > MaxNamed ? $" and {campaigns.Length - MaxNamed} more" : "";
        string delete = first.IsLost ? $", or give them up with 'swarm campaign delete {first.Campaign}'" : "";
        string others = campaigns.Length > 1 ? "; do the same for each of the other campaigns" : "";
        return HealthFindings.Problem(
            first.IsLost ? HealthFindings.LostResult : HealthFindings.AwayResult,
            owner,
            $"results of {named}{more} are {first.Whereabouts}",
            first.GetRemedy() + delete + others).AsNote(!first.IsLost);
    }

    private async Task<V1.HealthFinding[]> CheckAsync()
    {
        using CancellationTokenSource late = new(s_timeout, time);
        long began = time.GetTimestamp();
        Seen seen = await reader.QueryAsync(Read, CancellationToken.None);
        HolderSurvey survey = await copies.BeginSurveyAsync(CancellationToken.None);
        Update(seen);
        Dictionary<CampaignId, CampaignHeader> newest =
            seen.Headers.NewestFirst().Where(IsFinished).Take(NewestCampaigns).ToDictionary(one => one.Id);
        foreach (CampaignHeader header in newest.Values.Where(one => !_verdicts.ContainsKey(one.Id)))
        {
            _due[header.Id] = header;
        }

        // Files are also removed and restored by hand, and a campaign that has ended may have made another's again.
        // A revocation changes the remedy.
        long trustVersion = identity.Credentials.Trust.Bundle.Version;
        bool hasNews = _due.Count > 0 || trustVersion != _trustVersion;
        _trustVersion = trustVersion;
        CampaignHeader[] order =
        [
            .. _due.Values.Where(one => !_slow.Contains(one.Id)).OrderByDescending(one => one.Accepted),
            .. _verdicts.Values.Where(one => IsWatched(one.Header.Id) && !_due.ContainsKey(one.Header.Id)
                    && (time.GetElapsedTime(one.CheckedAt) > s_maxAge || (hasNews && one.Missing.Length > 0)))
                .OrderBy(one => one.CheckedAt).Select(one => one.Header),
        ];
        CampaignHeader[] slow = [.. _due.Values.Where(one => _slow.Contains(one.Id))];
        foreach (CampaignHeader header in WithinBudget(order))
        {
            await ExamineAsync(header, survey, isKept: true, late.Token);
        }

        // After a failure the broker may be down, which would make every further campaign due.
        TimeSpan left = s_budget - time.GetElapsedTime(began);
        foreach (CampaignHeader header in _sweep.Continue(seen.Headers, left > s_budget / 2 ? left : s_budget / 2))
        {
            if (IsFinished(header) && !_due.ContainsKey(header.Id) && !IsWatched(header.Id)
                && (late.IsCancellationRequested || !await ExamineAsync(header, survey, isKept: false, late.Token)))
            {
                break;
            }
        }

        foreach (CampaignHeader header in WithinBudget(slow))
        {
            await ExamineAsync(header, survey, isKept: true, late.Token);
        }

        return [.. Findings()];

        IEnumerable<CampaignHeader> WithinBudget(CampaignHeader[] headers) =>
            headers.TakeWhile((_, i) => i == 0 || time.GetElapsedTime(began) < s_budget);

        bool IsWatched(CampaignId id) => newest.ContainsKey(id) || HasMissing(id);
    }

    private bool HasMissing(CampaignId id) => _verdicts.GetValueOrDefault(id) is { Missing.Length: > 0 };

    // What was missing stays a finding until it has been examined again.
    private void Update(Seen seen)
    {
        HeaderList[] affected = [.. seen.Gone.Select(seen.Headers.MayHaveOutputsAt)];
        foreach (CampaignId dropped in _seen is null ? [] : seen.Headers.DroppedSince(_seen.Headers))
        {
            _verdicts.Remove(dropped);
            _due.Remove(dropped);
            _running.Remove(dropped);
        }

        if (seen.Members != _seen?.Members)
        {
            _due.Clear();
            _slow.Clear();
            _sweep = new CampaignSweep(time);
            foreach (CampaignId whole in _verdicts.Keys.Where(id => !HasMissing(id)).ToArray())
            {
                _verdicts.Remove(whole);
            }

            foreach (CampaignHeader header in _verdicts.Values.Select(one => one.Header)
                .Concat(affected.SelectMany(headers => headers).Where(IsFinished)))
            {
                _due[header.Id] = header;
            }
        }

        foreach (CampaignHeader header in seen.Headers.ChangedSince((_seen ?? seen).Headers))
        {
            // The sweep may have passed it while it was running.
            bool hasEnded = header.State.IsFinal() && _running.Remove(header.Id);
            if (!header.State.IsFinal() && !header.IsDeleted)
            {
                _running.Add(header.Id);
            }

            if (!IsFinished(header))
            {
                _verdicts.Remove(header.Id);
                _due.Remove(header.Id);
            }
            else if (_verdicts.GetValueOrDefault(header.Id) is { } known
                ? known.Header.LastChange != header.LastChange
                : hasEnded || affected.Any(headers => headers.Matches(header)))
            {
                _due[header.Id] = header;
            }
        }

        _seen = seen;
    }

    // The sweep keeps no verdict on a campaign that is whole, because there may be very many.
    private async Task<bool> ExamineAsync(
        CampaignHeader header, HolderSurvey survey, bool isKept, CancellationToken cancellationToken)
    {
        try
        {
            MissingResult[] missing =
                await finder.DescribeAsync(header.Id, [], onlyOfAbsent: false, survey, cancellationToken);
            if (isKept || missing.Length > 0)
            {
                _verdicts[header.Id] = new(header, [.. missing.DistinctBy(one => one.Cause)], time.GetTimestamp());
            }

            _due.Remove(header.Id);
            _slow.Remove(header.Id);
            return true;
        }
        catch (Exception failure) when (failure is OperationCanceledException or SwarmException or IOException)
        {
            // It is due, but must not keep the others from being examined.
            _due[header.Id] = header;
            _slow.Add(header.Id);
            return false;
        }
    }

    private IEnumerable<V1.HealthFinding> Findings()
    {
        IEnumerable<V1.HealthFinding> missing =
            from verdict in _verdicts.Values.Where(one => one.Missing.Length > 0)
                .OrderByDescending(one => one.Header.Accepted)
            from result in verdict.Missing
            group (verdict.Header, Result: result) by verdict.Header.Owner into owned
            from same in owned.GroupBy(one => one.Result.Cause).Take(MaxCauses)
            select Describe(owned.Key, same.First().Result, [.. same.Select(one => one.Header)]);
        return _due.Count == 0 && !_sweep.IsBehind ? missing : missing.Append(HealthFindings.Problem(
            HealthFindings.Copies,
            "",
            $"the results of {(_sweep.IsBehind ? "older" : $"{_due.Count}")} campaigns have not been checked yet",
            "run 'swarm status' again, which continues with them").AsNote());
    }

    /// <summary>The catalog, the agents that do not run, and a text that changes when an agent's state does.</summary>
    private sealed record Seen(HeaderList Headers, AgentId[] Gone, string Members);

    /// <summary>One missing result of a campaign for each cause.</summary>
    private sealed record Verdict(CampaignHeader Header, MissingResult[] Missing, long CheckedAt);
}
