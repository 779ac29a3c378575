using System.Diagnostics;
using Swarm.Faults.Net;
using Swarm.Sdk.Views;
using Xunit;

namespace Swarm.Faults.Scenarios;

/// <summary>
/// Test 16: a wide-area network at packet level. Agents measure the latencies of a matrix and agree on rings. Then all
/// links get light loss, and one site is cut off during a campaign.
/// </summary>
/// <param name="file">The latency matrix.</param>
/// <param name="agents">The number of sites with an agent; the seed chooses them.</param>
internal sealed class WideArea(string file, int agents) : IFaultTest
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(120);

    public int Number => 16;

    public string Name => "wide-area";

    public string Description => "agents at the sites of a matrix, 1 % loss on every link; then a site is cut off";

    public string? GetSkipReason() => NamespaceNetwork.GetSkipReason();

    public async Task RunAsync(FaultRun run)
    {
        SiteMatrix sites = new(file);
        string[] names = [.. sites.Sites.OrderBy(_ => run.Random.Next()).Take(agents)];
        await using NamespaceNetwork network = await NamespaceNetwork.StartAsync(run, names, sites);
        await ShareRingsAsync(run, names);
        await MeasureTheMatrixAsync(run, names, sites);

        long epoch = await run.EpochAsync(names[0]);
        network.SetAll(LinkQuality.Clean with { Loss = 0.01 });
        await run.SubmitLoadAsync(run.OneOf(names));
        await run.DoneAsync(run.Random.Next(2, 15), s_limit);
        string victim = run.OneOf(names[1..]);
        string[] others = [.. names.Where(name => name != victim)];
        network.Isolate(victim);
        long cut = Stopwatch.GetTimestamp();
        await Until.HoldsAsync(async () => await run.EpochAsync(names[0]) > epoch, s_limit, $"{victim} is left out");
        run.Measure("view_after_s", Stopwatch.GetElapsedTime(cut).TotalSeconds);
        await run.WaitUntilSuspectedAsync(names[0], victim);
        await run.CompletesAsync(names[0], s_limit);
        await ShareRingsAsync(run, others);
        Assert.Equal(epoch + 1, await run.EpochAsync(names[0]));

        network.Heal();
        await run.Swarm.WaitForCommonViewAsync(names);
        await run.VerifyAsync();
    }

    private static Task ShareRingsAsync(FaultRun run, string[] names) => Until.HoldsAsync(
        async () =>
        {
            OverlayReport[] seen = await Task.WhenAll(names.Select(run.Observer.RingsAsync));
            return seen.All(rings => rings.Generation > 0 && rings.Members.Count == names.Length
                && rings.Fingerprint == seen[0].Fingerprint);
        },
        s_limit,
        $"{names.Length} agents use the same rings");

    private static async Task MeasureTheMatrixAsync(FaultRun run, string[] names, SiteMatrix sites)
    {
        List<TimeSpan> excess = [];
        foreach (string name in names)
        {
            foreach (AgentEntry peer in (await run.Observer.AgentsAsync(name)).Where(peer => peer.RoundTrip.Ticks > 0))
            {
                TimeSpan emulated = sites.Between(name, peer.Agent) + sites.Between(peer.Agent, name);
                Assert.True(
                    peer.RoundTrip >= emulated, $"{name} has {peer.Agent} {peer.RoundTrip} away, not {emulated}");
                excess.Add(peer.RoundTrip - emulated);
            }
        }

        Assert.True(excess.Count >= names.Length, $"only {excess.Count} round trips are measured");
        run.Measure("round_trip_excess_ms", excess.Order().ElementAt(excess.Count / 2).TotalMilliseconds);
    }
}
