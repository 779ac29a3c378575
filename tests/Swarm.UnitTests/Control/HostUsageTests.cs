using System.Collections.Concurrent;
using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Control.Administration;
using Swarm.Agent.Platform;
using Swarm.Model;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.UnitTests.Control;

/// <summary>How an agent measures its host and collects the figures of the others.</summary>
public sealed class HostUsageTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly ConcurrentQueue<string> _asked = new();

    [Fact]
    public async Task The_CPU_is_measured_since_a_recent_request_or_else_afresh()
    {
        string stat = "cpu 0 0 0 0 0 0 0 0";
        HostUsageMeter meter = new(
            new AgentFolders(Path.GetTempPath()),
            path => path == "/proc/stat" ? stat : "MemTotal: 8 kB\nMemAvailable: 5 kB",
            _time);

        V1.HostUsage first = await MeasureAsync("cpu 10 0 0 30 0 0 0 0");
        Assert.Equal((250, 3072, 8192), (first.CpuPermille, first.MemoryUsedBytes, first.MemoryTotalBytes));
        Assert.InRange(first.DiskFreeBytes, 1, new DriveInfo(Path.GetTempPath()).TotalSize);

        _time.Advance(TimeSpan.FromSeconds(1));
        stat = "cpu 100 0 0 40 0 0 0 0";
        Assert.Equal([250, 900], (await meter.MeasureAsync(default)).Samples.Select(sample => sample.CpuPermille));

        _time.Advance(TimeSpan.FromHours(1));
        stat = "cpu 9000 0 0 40 0 0 0 0";
        V1.HostUsage last = await MeasureAsync("cpu 9004 0 0 76 0 0 0 0");
        Assert.Equal((100, 200_000), (last.CpuPermille, Assert.Single(last.Samples).LengthMicros));

        Task<V1.HostUsage> MeasureAsync(string later)
        {
            Task<V1.HostUsage> usage = meter.MeasureAsync(default);
            stat = later;
            _time.Advance(TimeSpan.FromMilliseconds(200));
            return usage;
        }
    }

    [Fact]
    public async Task What_cannot_be_read_is_absent()
    {
        Task<V1.HostUsage> usage =
            new HostUsageMeter(new AgentFolders("/no/such/folder"), _ => null, _time).MeasureAsync(default);
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(new V1.HostUsage(), await usage);
    }

    [Fact]
    public async Task Only_reachable_members_are_asked_and_an_old_one_has_no_figures()
    {
        HostUsageSurvey survey = new(AskAsync, _time);
        V1.AgentEntry[] agents = [Of("a", "self"), Of("old"), Of("b"), Of("c", "suspected"), Of("d", "lost")];

        await survey.FillAsync(agents, default);
        await survey.FillAsync(agents, default);

        Assert.Equal([700, null, 700, null, null], agents.Select(agent => agent.Usage?.CpuPermille));
        Assert.Equal(["a", "b", "old"], _asked.Order());
    }

    [Fact]
    public async Task An_agent_that_hangs_delays_one_request_and_its_old_figures_are_dropped()
    {
        TaskCompletionSource<V1.HostUsage> never = new();
        bool isHanging = false;
        HostUsageSurvey survey = new((agent, token) => isHanging ? never.Task : AskAsync(agent, token), _time);
        V1.AgentEntry agent = Of("a");
        await survey.FillAsync([agent], default);
        Assert.NotNull(agent.Usage);

        isHanging = true;
        _time.Advance(TimeSpan.FromSeconds(10));
        Task first = survey.FillAsync([agent], default);
        _time.Advance(TimeSpan.FromMilliseconds(500));
        await first;

        Assert.Null(agent.Usage);
        Assert.True(survey.FillAsync([agent], default).IsCompletedSuccessfully);
    }

    [Fact]
    public async Task A_large_swarm_is_asked_in_part()
    {
        await new HostUsageSurvey(AskAsync, _time).FillAsync(Enumerable.Range(0, 80).Select(i => Of($"a{i}")), default);

        Assert.Equal(50, _asked.Count);
    }

    private static V1.AgentEntry Of(string name, string state = "member") => new() { Agent = name, State = state };

    private Task<V1.HostUsage> AskAsync(V1.AgentEntry agent, CancellationToken cancellationToken)
    {
        _asked.Enqueue(agent.Agent);
        return agent.Agent == "old" ? throw new SwarmException(ErrorCode.PeerRefused, "not a compatible agent")
            : Task.FromResult(new V1.HostUsage { CpuPermille = 700 });
    }
}
