using Swarm.Model;
using Swarm.Sdk;
using Xunit;
using static Swarm.EndToEndTests.Colleagues.SharedFacility;

namespace Swarm.EndToEndTests.Colleagues;

/// <summary>What a colleague of <c>swarm invite --user</c> may change, and what ends with a revocation.</summary>
public sealed class ColleagueTests
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(2);

    [RequiresTool("nats-server", "bwrap", AsOrdinaryUser = true)]
    public async Task A_colleague_adds_files_except_in_a_watched_folder_and_replaces_only_their_own()
    {
        await using SharedFacility facility = await StartAsync();
        facility.Write("runs/1/out", "the only copy", "444");
        facility.Write("incoming/first", "");
        Directory.CreateSymbolicLink($"{facility.Root}/alias", "incoming");
        (await facility[Operator].RunAsync(
            ["trigger", "add", "--watch", "store://incoming", "reduce", .. Job("true", input: "trigger")]))
            .AssertSuccess();

        Task<CommandResult> SaveAsync(string text, string folder) =>
            facility["ann"].RunAsync(["campaign", "run", .. Job($"echo {text}", saveTo: $"store://{folder}")]);

        CommandResult replacing = await SaveAsync("cleaned", "runs/1");
        (await SaveAsync("cleaned", "incoming")).AssertRefused(ExitCode.NotAllowed, "watches 'store://incoming'");
        CommandResult feeding = await SaveAsync("cleaned", "alias/deep");
        Directory.CreateDirectory($"{facility.Root}/incoming/unwatched");
        (await SaveAsync("first", "incoming/unwatched")).AssertSuccess();
        (await SaveAsync("first", "runs/1/ann")).AssertSuccess();
        (await SaveAsync("second", "runs/1/ann")).AssertSuccess();

        Assert.Equal((ExitCode.Failed, ExitCode.Failed), (replacing.ExitCode, feeding.ExitCode));
        Assert.Contains("'runs/1/out' exists, and user ann may replace only", replacing.Output + replacing.Error);
        Assert.Matches(@"a trigger of \S+ watches 'incoming'", feeding.Output + feeding.Error);
        Assert.Equal("the only copy", File.ReadAllText($"{facility.Root}/runs/1/out"));
        Assert.Equal("second\n", File.ReadAllText($"{facility.Root}/runs/1/ann/out"));
        Assert.False(Path.Exists($"{facility.Root}/incoming/deep"));
        Assert.Contains(
            "eve can add files on the hosts, and read their own and the world-readable ones.",
            (await facility[Operator].RunAsync("invite", "eve", "--user")).AssertSuccess().Error);
    }

    [RequiresTool("nats-server", "bwrap", AsOrdinaryUser = true)]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task A_revocation_ends_the_open_streams_and_lists_what_still_runs()
    {
        await using SharedFacility facility = await StartAsync();
        TestHome ann = facility["ann"];
        (await ann.RunAsync(["campaign", "run", "--id", "over", .. Job("true")])).AssertSuccess();
        (await ann.RunAsync(["campaign", "run", "--id", "long", "--detach", .. Job("echo on >&2; sleep 600")]))
            .AssertSuccess();
        await using ChildProgram logs = ann.Start(["activity", "logs", "long/work", "--follow"]);
        await using ChildProgram watch = ann.Start(["campaign", "watch", "long"]);
        await Until.HoldsAsync(
            () => logs.Output.Concat(logs.Error).Contains("on") && watch.Output.Count + watch.Error.Count > 0,
            s_limit,
            "both streams are open");

        CommandResult revoked = await facility[Operator].RunAsync("ca", "revoke", "ann", "--user", "-o", "json");

        Assert.Equal(["long"], revoked.Json.GetProperty("running").EnumerateArray().Select(id => id.GetString()));
        Assert.Contains("swarm campaign cancel long", revoked.Error);
        foreach (CommandResult ended in await Task.WhenAll(logs.WaitAsync(s_limit), watch.WaitAsync(s_limit)))
        {
            Assert.Equal(ExitCode.NotAllowed, ended.ExitCode);
            Assert.Contains("revoked", ended.Error);
        }
    }

    [RequiresTool("nats-server", "bwrap", AsOrdinaryUser = true)]
    [Trait("Tier", "Full")]
    public async Task An_agent_that_has_not_listed_them_serves_a_colleagues_own_files_by_digest()
    {
        await using SharedFacility facility = await StartAsync();
        facility.Write("open/x", "for all");
        facility["ann"].File("bundled", "sent along");
        (await facility["ann"].RunAsync(["campaign", "run", .. Job("rev in", input: "bundled")])).AssertSuccess();
        (await facility["ann"].RunAsync("data", "put", facility["ann"].File("put", "put by hand"))).AssertSuccess();
        await facility.AddHostAsync("edge");
        using SwarmClient client = facility.Connect("ann", "edge", "edge");

        async Task<Digest> FetchAsync(Digest digest, string listedBy = "")
        {
            using MemoryStream content = new();
            await new Sdk.Wire.ResumingFetch(client.Connection, $"{digest}", content) { ListedBy = listedBy }
                .RunAsync(null, CancellationToken.None);
            return Digest.Of(content.ToArray());
        }

        Digest open = Digest.Of("for all"u8);
        Digest[] hers = [Digest.Of("gnola tnes"u8), Digest.Of("sent along"u8), Digest.Of("put by hand"u8)];
        foreach (Digest own in hers)
        {
            Assert.Equal(own, await FetchAsync(own));
        }

        Assert.Equal(ErrorCode.NotAllowed, (await Assert.ThrowsAsync<SwarmException>(() => FetchAsync(open))).Code);
        Assert.Equal(open, await FetchAsync(open, "store://open"));
    }
}
