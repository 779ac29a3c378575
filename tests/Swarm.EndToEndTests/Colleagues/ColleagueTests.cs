using Swarm.Agent.Platform;
using Swarm.Model;
using Swarm.Sdk;
using Xunit;
using static Swarm.EndToEndTests.Colleagues.SharedFacility;

namespace Swarm.EndToEndTests.Colleagues;

/// <summary>What a colleague of <c>swarm invite --user</c> may change, and what ends with a revocation.</summary>
[Trait("Run", "CI")]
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
        Assert.Contains(
            "edge can read the log and all data of the swarm.",
            (await facility[Operator].RunAsync("invite", "edge")).AssertSuccess().Error);
    }

    [RequiresTool("nats-server", "bwrap", AsOrdinaryUser = true)]
    [Trait("Tier", "Full")]
    public async Task A_colleague_removes_only_an_upload_that_is_theirs_alone_and_that_no_campaign_uses()
    {
        await using SharedFacility facility = await StartAsync();
        (TestHome ann, TestHome boss) = (facility["ann"], facility[Operator]);
        string digest = Digest.Of("cohort"u8).ToString();
        async Task PutAsync(TestHome home) =>
            (await home.RunAsync("data", "put", home.File("cohort", "cohort"))).AssertSuccess();

        await PutAsync(boss);
        await PutAsync(ann);
        (await ann.RunAsync("data", "rm", digest)).AssertRefused(ExitCode.NotAllowed, "not an upload of user ann");
        (await boss.RunAsync("data", "rm", digest)).AssertSuccess();

        await PutAsync(ann);
        (await ann.RunAsync(["campaign", "run", "--id", "reader", .. Job("cat in", input: "cohort")])).AssertSuccess();
        CommandResult used = await ann.RunAsync("data", "rm", digest, "-o", "json");
        Assert.Equal(ExitCode.Failed, used.ExitCode);
        Assert.Contains("is used by a campaign", used.Json[0].GetProperty("problem").GetString());

        (await ann.RunAsync("campaign", "delete", "reader")).AssertSuccess();
        (await boss.RunAsync("data", "get", digest, "before")).AssertSuccess();
        (await ann.RunAsync("data", "rm", digest)).AssertSuccess();
        Assert.NotEqual(ExitCode.Done, (await boss.RunAsync("data", "get", digest, "after")).ExitCode);
    }

    [RequiresTool("nats-server", "bwrap", AsOrdinaryUser = true)]
    [Trait("Tier", "Full")]
    public async Task A_revocation_ends_the_open_streams_and_the_programs_unless_they_are_kept()
    {
        await using SharedFacility facility = await StartAsync();
        TestHome ann = facility["ann"];
        string id = CampaignId.New().Text;
        (await ann.RunAsync(["campaign", "run", "--id", "over", .. Job("true")])).AssertSuccess();
        (await ann.RunAsync(["campaign", "run", "--id", id, "--detach", .. Job("echo on >&2; sleep 600")]))
            .AssertSuccess();
        await using ChildProgram logs = ann.Start(["activity", "logs", $"{id}/work", "--follow"]);
        await using ChildProgram watch = ann.Start(["campaign", "watch", id]);
        await Until.HoldsAsync(
            () => logs.Output.Concat(logs.Error).Contains("on") && watch.Output.Count + watch.Error.Count > 0,
            s_limit,
            "both streams are open");

        string[] revoke = ["ca", "revoke", "ann", "--user", "--why", "has left", "-o", "json"];
        CommandResult revoked = await facility[Operator].RunAsync([.. revoke, "--keep-running"]);

        Assert.Equal([id], revoked.Json.GetProperty("running").EnumerateArray().Select(one => one.GetString()));
        Assert.Contains($"swarm campaign cancel {id}", revoked.Error);
        foreach (CommandResult ended in await Task.WhenAll(logs.WaitAsync(s_limit), watch.WaitAsync(s_limit)))
        {
            Assert.Equal(ExitCode.NotAllowed, ended.ExitCode);
            Assert.Contains("revoked", ended.Error);
        }

        Assert.NotEmpty(ProcessTable.WithVariable($"SWARM_CAMPAIGN={id}"));
        revoked = (await facility[Operator].RunAsync(revoke)).AssertSuccess();
        Assert.Equal([id], revoked.Json.GetProperty("canceled").EnumerateArray().Select(one => one.GetString()));
        Assert.Empty(revoked.Json.GetProperty("running").EnumerateArray());
        await Until.HoldsAsync(
            () => !ProcessTable.WithVariable($"SWARM_CAMPAIGN={id}").Any(), s_limit, "the program has ended");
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
