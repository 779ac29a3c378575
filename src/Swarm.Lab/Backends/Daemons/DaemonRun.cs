using System.Diagnostics;
using Swarm.Lab.Nodes;
using Swarm.Sdk;
using Swarm.Sdk.Wire;

namespace Swarm.Lab.Backends.Daemons;

/// <summary>One run on a formed swarm of real agents: submits the workload, plays the faults, and collects.</summary>
internal sealed class DaemonRun(
    RunPlan plan, IReadOnlyList<DeployedAgent> agents, INetwork network, Action<string> progress)
{
    // The histories of so many agents are compared.
    private const int MaxHistories = 4;

    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(200);

    private readonly IReadOnlyList<Submission> _workload = plan.DrawWorkload();
    private readonly List<CampaignGraph> _acknowledged = [];
    private readonly MembershipLog _members = new(agents.Select(agent => agent.Name));
    private readonly Stopwatch _clock = new();

    internal async Task<RunRecord> RunAsync(CancellationToken cancellationToken)
    {
        using DaemonInjector injector = new(plan, agents, network, _clock);
        (long Messages, IReadOnlyList<LinkRecord> Links) before = await CountAsync();

        // Events have the broker's timestamps, so its host's clock gives the origin.
        Stopwatch asked = Stopwatch.StartNew();
        DateTimeOffset origin = await agents[0].Node.GetTimeAsync() + (asked.Elapsed / 2);
        _clock.Start();

        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task faults = injector.PlayAsync(over.Token);
        Task submissions = SubmitAsync(injector, over.Token);
        (long Messages, IReadOnlyList<LinkRecord> Links)? after;
        try
        {
            after = await WatchAsync(injector, faults, submissions, cancellationToken);
        }
        finally
        {
            await over.CancelAsync();
            await Task.WhenAll(faults, submissions).WaitAsync(cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        double end = _clock.Elapsed.TotalSeconds;
        progress("collecting the results");
        (long messages, IReadOnlyList<LinkRecord> links) = after ?? await CountAsync();
        (JobEvent[] events, string[] violations) =
            await ReadHistoryAsync(injector, origin).WaitAsync(cancellationToken);
        RunRecord run = new()
        {
            EndSeconds = Math.Max(end, events.Select(one => one.Seconds).DefaultIfEmpty().Max()),
            IsTimedOut = after is null,
            Violations = violations,
            Faults = injector.Records,
            Messages = messages - before.Messages,
            Links = [.. links.Zip(before.Links, (now, then) => now with { Bytes = now.Bytes - then.Bytes })],
            Membership = _members.Events,
            Events = events,
            Witness =
            [
                .. (await Task.WhenAll(agents.Select(one => one.Node.ReadWitnessAsync(one.Name))))
                    .SelectMany(lines => lines).Select(ExecutionRecord.Read)
                    .Where(line => line.Campaign != WarmUp.Campaign),
            ],
            Logs = (await Task.WhenAll(agents.Select(async one => (one.Name, await one.Node.ReadLogAsync(one.Name)))))
                .ToDictionary(),
        };
        return RunMeasurement.Measure(plan, _workload, RunAudit.Check(run, _acknowledged, WitnessedJob.CanWrap));
    }

    private IEnumerable<DeployedAgent> Healthy(DaemonInjector injector) =>
        agents.OrderBy(injector.IsUnreachable).ThenBy(agent => !_members.IsMember(agent.Name));

    private async Task<(long Messages, IReadOnlyList<LinkRecord> Links)> CountAsync() => (
        (await Task.WhenAll(agents.Select(agent => agent.Node.CountAsync(agent.Name))))
            .Sum(counters => counters.GetValueOrDefault("sent")),
        network.Traffic);

    // Returns the counters at the end of the work; null at the timeout.
    private async Task<(long Messages, IReadOnlyList<LinkRecord> Links)?> WatchAsync(
        DaemonInjector injector, Task faults, Task submissions, CancellationToken cancellationToken)
    {
        (long Messages, IReadOnlyList<LinkRecord> Links)? atEnd = null;
        int jobs = _workload.Sum(one => one.Graph.Activities.Count);
        while (atEnd is null ? _clock.Elapsed < plan.Setup.Timeout : !IsSettled())
        {
            await (submissions.IsFaulted ? submissions : faults.IsFaulted ? faults : Task.CompletedTask);
            await Task.Delay(s_pollInterval, TimeProvider.System, cancellationToken);
            DeployedAgent observer = Healthy(injector).First();
            try
            {
                // An agent that is paused during the request would not answer it.
                SwarmProgress seen = await observer.Node.PollAsync(observer.Name, _workload[0].Graph.Name)
                    .WaitAsync(10 * s_pollInterval, TimeProvider.System, cancellationToken);
                _members.OnView(_clock.Elapsed.TotalSeconds, seen.Members);
                progress($"{_clock.Elapsed.TotalSeconds:0} s, {seen.Completed} of {jobs} jobs, "
                    + $"{seen.Members.Length} agents");
                atEnd ??= seen.Ended == _workload.Count && submissions.IsCompleted ? await CountAsync() : null;
            }
            catch (Exception silent) when (silent is NodeException or TimeoutException)
            {
                progress($"{_clock.Elapsed.TotalSeconds:0} s, {observer.Name} does not answer");
            }
        }

        return atEnd;

        bool IsSettled() => _clock.Elapsed > plan.LastFaultEvent + RunPlan.SettleLimit
            || (faults.IsCompleted && plan.IsFinalView(_members.IsMember));
    }

    private async Task SubmitAsync(DaemonInjector injector, CancellationToken cancellationToken)
    {
        Dictionary<string, byte[]> files =
            plan.Setup.Workload.Campaign?.Files
                .ToDictionary(file => file.Carried.Path, file => File.ReadAllBytes(file.FullPath))
            ?? [];
        foreach ((TimeSpan at, CampaignGraph graph) in _workload)
        {
            byte[] campaign = CampaignBytes.Encode(WorkloadGenerator.Rewrite(graph, WitnessedJob.Wrap)).ToArray();
            await _clock.WaitUntilAsync(at, cancellationToken);
            while (!await TrySubmitAsync(campaign))
            {
                await Task.Delay(s_pollInterval, TimeProvider.System, cancellationToken);
            }

            _acknowledged.Add(graph);
        }

        // Like a user, it repeats a submission that a fault prevents. The campaign's id makes that idempotent.
        async Task<bool> TrySubmitAsync(byte[] campaign)
        {
            DeployedAgent agent = Healthy(injector).First();
            try
            {
                await agent.Node.SubmitAsync(agent.Name, campaign, files).WaitAsync(cancellationToken);
                return true;
            }
            catch (NodeException) when (plan.Faults.Any(fault => fault.Setup.At <= _clock.Elapsed))
            {
                return false;
            }
        }
    }

    private async Task<(JobEvent[] Events, string[] Violations)> ReadHistoryAsync(
        DaemonInjector injector, DateTimeOffset origin)
    {
        List<(string Agent, Dictionary<string, List<CampaignEvent>> History)> read = [];
        foreach (DeployedAgent agent in Healthy(injector).Take(MaxHistories))
        {
            try
            {
                read.Add((agent.Name, await agent.Node.ReadHistoryAsync(agent.Name)));
            }
            catch (NodeException)
            {
                // It is dead or paused.
            }
        }

        if (read.Count == 0)
        {
            throw new NodeException("No agent is left to report the run's history. Let one agent survive the faults.");
        }

        // An agent may lag, but what it has must agree with the others.
        (string first, Dictionary<string, List<CampaignEvent>> longest) =
            read.MaxBy(one => one.History.Values.Sum(changes => changes.Count));
        return (
            [
                .. from campaign in longest.OrderBy(campaign => campaign.Value[0].Time)
                   from change in campaign.Value
                   where change.Activity is not null && campaign.Key != WarmUp.Campaign
                   select new JobEvent(
                       (change.Time - origin).TotalSeconds, campaign.Key, change.Activity!, change.State,
                       change.Attempt, change.Agent, change.Code, change.Cost.RunMicros / 1e6),
            ],
            [
                .. from other in read
                   from campaign in other.History
                   where campaign.Value.Zip(longest.GetValueOrDefault(campaign.Key) ?? [])
                       .Any(two => two.First != two.Second)
                   select $"I1: {first} and {other.Agent} report different histories of {campaign.Key}",
            ]);
    }
}
