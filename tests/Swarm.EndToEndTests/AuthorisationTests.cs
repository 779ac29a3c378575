using System.Text.Json;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>A multi-user swarm: whose campaigns run where, and who may access them.</summary>
[Trait("Run", "CI")]
public sealed class AuthorisationTests(TestPrograms programs, ITestOutputHelper output)
    : IClassFixture<TestPrograms>, IAsyncLifetime
{
    private const int NotFound = 4;
    private const int NotAllowed = 77;
    private const int HostConfiguration = 78;

    private const string Workflow =
        """
        {
          "name": "one", "schemaVersion": "1.5",
          "workflow": {
            "specification": { "tasks": [{ "id": "t", "name": "t", "parents": [], "children": [] }], "files": [] },
            "execution": {
              "makespanInSeconds": 1, "executedAt": "2026-01-01T00:00:00Z",
              "tasks": [{ "id": "t", "runtimeInSeconds": 1 }]
            }
          }
        }
        """;

    private static readonly TimeSpan s_limit = TestHome.CommandTimeout;

    private readonly TestSwarm _swarm = TestSwarm.Empty(programs, output, observer: "olga");

    private TestHome Home => _swarm.Home;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _swarm.DisposeAsync();

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task An_agent_runs_only_what_it_allows_and_only_owners_and_operators_access_a_campaign()
    {
        TestAgent a = await FoundAsync();
        await StartAsync("b", "allow: [{ owners: ['@lab'], executables: [/bin/bash], cores: 1, hours: 1 }]");
        await _swarm.WaitForViewAsync("a", "a", "b");

        // Placed on an agent that does not allow her, it is refused with each agent's reason.
        CommandResult refused = await DispatchAsync("ann", "one", "--on", "a", "--within", "60");
        refused.AssertRefused(
            NotFound, "a: the 'allow' of a names neither user ann", "b: the activity is placed on 'a'");
        (await DispatchAsync("ann", "one", "--within", "7200")).AssertRefused(NotFound, "at most 1 hours");
        (await DispatchAsync("bob", "one", "--within", "60"))
            .AssertRefused(
                NotFound, "the 'allow' of a names neither user bob", "the 'allow' of b names neither user bob");
        (await DispatchAsync("nobody", "one", "--within", "60")).AssertRefused(NotAllowed, "swarm ca user");

        // A plan reports the same, without running anything.
        CommandResult plan = await AsAsync("bob", "campaign", "plan", Home.File("one.json", Workflow), "--agent", "b");
        Assert.Equal(NotFound, plan.ExitCode);
        Assert.Contains("the 'allow' of b names neither user bob", plan.Output, StringComparison.Ordinal);

        // It runs on the agent that allows her, and both agents show its owner.
        string id = (await DispatchAsync("ann", "one", "--within", "60")).AssertSuccess().Output.Trim();
        await KnownToAsync(id, "b");
        (await AsAsync("ann", "campaign", "watch", id, "--agent", "b")).AssertSuccess();
        foreach (string agent in (string[])["a", "b"])
        {
            CommandResult shown = await AsAsync("ann", "campaign", "show", id, "--agent", agent, "-o", "json");
            Assert.Equal("ann", shown.AssertSuccess().Json.GetProperty("owner").GetString());
        }

        string why = (await AsAsync("bob", "activity", "explain", id, "one", "--agent", "b")).AssertSuccess().Output;
        Assert.Contains("names neither user ann", why.Replace("\n", " "), StringComparison.Ordinal);

        // Other users see that it exists, and no more.
        (await AsAsync("bob", "data", "get", $"{id}/one", Home.File("x"), "--agent", "b"))
            .AssertRefused(NotAllowed, "belongs to user ann", "operator");
        (await AsAsync("bob", "activity", "logs", id, "one", "--agent", "a"))
            .AssertRefused(NotAllowed, "belongs to user ann");
        (await AsAsync("bob", "campaign", "retry", id, "--agent", "a")).AssertRefused(NotAllowed, "you are user bob");
        (await AsAsync("nobody", "data", "get", $"{id}/one", Home.File("x"), "--agent", "b")).AssertRefused(NotAllowed);
        (await AsAsync("bob", "activity", "debug", id, "one", "--agent", "a"))
            .AssertRefused(NotAllowed, "you are user bob");
        (await AsAsync("bob", "activity", "show", id, "one", "--agent", "a"))
            .AssertRefused(NotAllowed, "you are user bob");
        JsonElement asOtherUser =
            (await AsAsync("bob", "campaign", "show", id, "--agent", "a", "-o", "json")).AssertSuccess().Json;
        Assert.Equal(0, asOtherUser.GetProperty("published").GetArrayLength());
        await a.WaitForLogAsync("refused user bob at /swarm.v1.Control/RetryCampaign");

        string file = Home.File("ann.txt");
        (await AsAsync("ann", "data", "get", $"{id}/one", file, "--agent", "a")).AssertSuccess();
        Assert.Equal("b", File.ReadAllText(file).Trim());
        (await AsAsync("olga", "data", "get", $"{id}/one", Home.File("olga.txt"), "--agent", "a")).AssertSuccess();
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Leftovers_reach_their_owner_and_operators_through_another_agent_and_nobody_else()
    {
        await FoundAsync();
        await StartAsync("b", "allow: [{ owners: ['@lab'] }]");
        await _swarm.WaitForViewAsync("a", "a", "b");
        Home.File("c.cs", """
            var c = new Swarm.Sdk.Campaign("left");
            c.Step("one").Bash($"echo $SWARM_AGENT > made.txt");
            await c.DispatchAsync();
            """);
        CommandResult run = await AsAsync("ann", "campaign", "run", "c.cs", "--id", "left", "--agent", "a");
        string[] fetch = LeftoverTests.PrintedCommandOf(run.AssertSuccess());

        (await AsAsync("bob", fetch)).AssertRefused(NotAllowed, "belongs to user ann");
        Assert.DoesNotContain("made.txt", (await AsAsync("bob", "campaign", "show", "left", "--agent", "a")).Output);
        Assert.False(Path.Exists(Home.File("leftovers")));
        foreach (string user in (string[])["ann", "olga"])
        {
            (await AsAsync(user, fetch)).AssertSuccess();
            Assert.Equal("b\n", File.ReadAllText(Home.File("leftovers/left/one/made.txt")));
            Directory.Delete(Home.File("leftovers"), recursive: true);
        }

        Directory.Delete(Path.Combine(_swarm["b"].StateFolder, "data/.swarm/leftovers"), recursive: true);
        (await AsAsync("ann", fetch)).AssertRefused(NotFound, "leftovers of 'one' are missing: agent b has none");
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Another_user_cannot_read_an_output_by_its_published_path()
    {
        TestAgent a = await FoundAsync("allow: [{ owners: ['*'] }]");
        string id = (await DispatchAsync("ann", "one")).AssertSuccess().Output.Trim();
        string path = $"campaigns/{id}/one/one.txt";
        string file = Path.Combine(a.StateFolder, "data", path);
        await Until.HoldsAsync(() => File.Exists(file), s_limit, "the output is shown");

        (await GetAsync("ann", $"a://{path}")).AssertSuccess();
        Assert.Equal("a", File.ReadAllText(Home.File("ann.txt")).Trim());
        (await GetAsync("bob", $"a://{path}")).AssertRefused(NotAllowed, "belongs to user ann", "you are user bob");
        Assert.Contains("leads to the outputs", (await GetAsync("bob", $"a://{file}")).Error, StringComparison.Ordinal);
        Assert.False(File.Exists(Home.File("bob.txt")));
        (await DispatchAsync("bob", "one", "--reads", $"a://{path}")).AssertRefused(NotFound, "may read its outputs");
        (await DispatchAsync("bob", "one", "--writes", $"a://campaigns/{id}/x"))
            .AssertRefused(NotFound, "may write there");

        Task<CommandResult> GetAsync(string user, string reference) =>
            AsAsync(user, "data", "get", reference, Home.File($"{user}.txt"), "--agent", "a");
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Uploads_need_an_allow_rule_and_obey_its_quota()
    {
        await FoundAsync("allow: [{ owners: ['@lab'], keepMib: 1 }]");
        string small = Home.File("small", new string('x', 1 << 20));
        string large = Home.File("large", new string('x', 8 << 20));

        (await PutAsync("nobody", small)).AssertRefused(NotAllowed, "swarm ca user");
        (await PutAsync("bob", small)).AssertRefused(NotAllowed, "no agent's 'allow' names user bob");
        (await PutAsync("ann", large)).AssertRefused(NotAllowed, "more than 1048576 bytes for user ann");
        (await PutAsync("ann", small)).AssertSuccess();
        (await PutAsync("olga", large)).AssertSuccess();

        Task<CommandResult> PutAsync(string user, string file) => AsAsync(user, "data", "put", file, "--agent", "a");
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Another_user_cannot_cancel_a_campaign_but_an_operator_can()
    {
        await FoundAsync();
        await StartAsync("b", "allow: [{ owners: [ann] }]");
        await _swarm.WaitForViewAsync("a", "a", "b");
        string gate = Home.File("gate");
        string id = (await DispatchAsync(
            "ann", $"while [ ! -e {gate} ]; do sleep 0.1; done; echo x", "--within", "60")).AssertSuccess()
                .Output.Trim();

        await KnownToAsync(id, "b");
        (await AsAsync("bob", "campaign", "cancel", id, "--agent", "b"))
            .AssertRefused(NotAllowed, "belongs to user ann");
        Assert.Equal("ann", (await ShownAsync(id)).GetProperty("owner").GetString());
        (await AsAsync("olga", "campaign", "cancel", id, "--agent", "a")).AssertSuccess();
        await Until.HoldsAsync(
            async () => (await ShownAsync(id)).GetProperty("state").GetString() == "Canceled", s_limit, "it ends");
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Last_and_a_name_mean_the_own_campaign_and_only_a_read_falls_back()
    {
        await FoundAsync("allow: [{ owners: ['*'] }]");
        string anns = (await DispatchAsync("ann", "one")).AssertSuccess().Output.Trim();
        (await AsAsync("ann", "campaign", "watch", anns, "--agent", "a")).AssertSuccess();

        foreach (string[] change in (string[][])
            [
                ["campaign", "cancel", "last"], ["campaign", "retry", "small"], ["campaign", "delete", "last"],
                ["activity", "cancel", "one"],
            ])
        {
            (await AsAsync("olga", [.. change, "--agent", "a"]))
                .AssertRefused(NotAllowed, "you have no campaign", $"{anns}, belongs to user ann");
        }

        CommandResult shown = await AsAsync("olga", "campaign", "show", "--agent", "a", "-o", "json");
        Assert.Equal("ann", shown.AssertSuccess().Json.GetProperty("owner").GetString());
        Assert.Contains("belongs to user ann", shown.Error, StringComparison.Ordinal);
        CommandResult logs = await AsAsync("olga", "activity", "logs", "one", "--agent", "a");
        Assert.Contains("belongs to user ann", logs.AssertSuccess().Error, StringComparison.Ordinal);

        string olgas = (await DispatchAsync("olga", "one")).AssertSuccess().Output.Trim();
        (await DispatchAsync("ann", "one")).AssertSuccess();
        foreach (string selector in (string[])["last", "small"])
        {
            CommandResult own = await AsAsync("olga", "campaign", "cancel", selector, "--agent", "a", "-o", "quiet");
            Assert.Equal((olgas, ""), (own.AssertSuccess().Output.Trim(), own.Error));
        }
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task After_a_start_from_a_checkpoint_only_the_owner_frees_a_campaign()
    {
        TestAgent a = await FoundAsync("allow: [{ owners: ['*'] }]");
        string id = (await DispatchAsync("ann", "echo mine")).AssertSuccess().Output.Trim();
        (await AsAsync("ann", "campaign", "watch", id, "--agent", "a")).AssertSuccess();
        (await AsAsync("ann", "pool", "snapshot", "--agent", a.Endpoint)).AssertRefused(NotAllowed, "operator");
        (await AsAsync("olga", "pool", "snapshot", "--agent", "a")).AssertSuccess();
        await a.KillAsync();
        await a.StartAsync();
        await _swarm.WaitForViewAsync("a", "a");

        (await AsAsync("bob", "campaign", "delete", id, "--agent", "a"))
            .AssertRefused(NotAllowed, "belongs to user ann");
        (await AsAsync("ann", "campaign", "delete", id, "--agent", "a")).AssertSuccess();

        Assert.Equal((0, 1), (await CollectAsync("bob"), await CollectAsync("ann")));

        async Task<int> CollectAsync(string user) => (await AsAsync(user, "data", "gc", "--agent", "a", "-o", "json"))
            .AssertSuccess().Json[0].GetProperty("files").GetInt32();
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Filters_and_pins_cover_the_callers_campaigns_and_only_an_operator_sets_the_retention()
    {
        TestAgent a = await FoundAsync("allow: [{ owners: ['*'] }]");
        (string pinned, string other) = (await FinishAsync(), await FinishAsync());
        (await RunAsync("bob", $"pin {pinned}")).AssertRefused(NotAllowed, "belongs to user ann");
        await AssertAsync("ann", $"pin {pinned}", pinned);
        await AssertAsync("olga", "delete --name *", "");
        await AssertAsync("ann", "delete --older-than 1d", "");
        await AssertAsync("ann", "delete --state failed", "");
        await AssertAsync("ann", "delete --name no*such", "");
        await AssertAsync("ann", "delete --name * --dry-run", other);
        await AssertAsync("ann", "delete --older-than 1ms --state completed", other);
        await AssertAsync("ann", "list", pinned);

        await AssertAsync("ann", $"unpin {pinned}", pinned);
        (await RunAsync("ann", "retention --max-age 1ms")).AssertRefused(NotAllowed, "operator");
        (await RunAsync("olga", "retention --max-age 6M")).AssertRefused(2, "could mean months");
        await AssertAsync("olga", "retention --max-age 1ms --max-size 1GiB --min-age 1ms", "on");
        await a.WaitForLogAsync($"campaign {pinned} was deleted");

        async Task<string> FinishAsync()
        {
            string id = (await DispatchAsync("ann", "true")).AssertSuccess().Output.Trim();
            (await RunAsync("ann", $"watch {id}")).AssertSuccess();
            return id;
        }

        Task<CommandResult> RunAsync(string user, string command) =>
            AsAsync(user, ["campaign", .. command.Split(' '), "--agent", "a", "-o", "quiet"]);

        async Task AssertAsync(string user, string command, string expected) =>
            Assert.Equal(expected, (await RunAsync(user, command)).AssertSuccess().Output.Trim());
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_revoked_or_expired_user_is_refused_and_the_agent_logs_why()
    {
        TestAgent a = await FoundAsync("allow: [{ owners: ['*'] }]");
        string id = (await DispatchAsync("ann", "one")).AssertSuccess().Output.Trim();
        (await AsAsync("ann", "campaign", "watch", id, "--agent", "a")).AssertSuccess();

        (await AsAsync("olga", "ca", "revoke", "ann", "--user", "--why", "left the lab")).AssertSuccess();
        await a.WaitForLogAsync("trust list 2 is active");
        (await DispatchAsync("ann", "one"))
            .AssertRefused(NotAllowed, "certificate of user ann was revoked", "left the lab");
        (await AsAsync("ann", "campaign", "retry", id, "--agent", "a")).AssertRefused(NotAllowed, "left the lab");
        CommandResult remote = await AsAsync("ann", "agent", "list", "--agent", a.Endpoint);
        remote.AssertRefused(HostConfiguration, "left the lab", "ask the swarm's operator");
        Assert.DoesNotContain("ssh -L", remote.Error);
        await a.WaitForLogAsync(
            "SubmitCampaign", "/Submit: the campaign is not accepted: the certificate of user ann was");

        // The expiry is truncated to a whole second, and the certificate must still be valid once its issuance is
        // recorded.
        await UserAsync("carl", "--good-for", "6s");
        await Until.HoldsAsync(
            async () => (await DispatchAsync("carl", "one")).ExitCode == NotAllowed, s_limit, "carl's time is over");
        (await DispatchAsync("carl", "one")).AssertRefused(NotAllowed, "certificate of user carl expired");
        await a.WaitForLogAsync("the certificate of user carl expired");
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Only_the_owner_approves_and_revoking_her_stops_generated_work()
    {
        TestAgent a = await FoundAsync("allow: [{ owners: ['*'] }]");
        string gate = Home.File("gate");
        string id = (await DispatchAsync(
            "ann", "echo yes", "--if", "then", $"while [ ! -e {gate} ]; do sleep 0.1; done", "--approval", "review"))
            .AssertSuccess().Output.Trim();

        (await AsAsync("bob", "activity", "reject", id, "review", "--agent", "a"))
            .AssertRefused(NotAllowed, "belongs to user ann");
        (await AsAsync("olga", "activity", "approve", id, "review", "--agent", "a"))
            .AssertRefused(NotAllowed, "only user ann");
        (await AsAsync("ann", "activity", "approve", id, "review", "--agent", "a")).AssertSuccess();
        await Until.HoldsAsync(
            async () => (await ShownAsync(id)).GetProperty("activities").EnumerateArray()
                .Select(one => $"{one.GetProperty("activity")} {one.GetProperty("state")}")
                .Count(one => one is "review Completed" or "then.first Running") == 2,
            s_limit,
            "the approval is applied and the generated activity runs");

        (await AsAsync("olga", "ca", "revoke", "ann", "--user", "--why", "left the lab", "--keep-running"))
            .AssertSuccess();
        await a.WaitForLogAsync("trust list 2 is active");
        await File.WriteAllTextAsync(gate, "");

        CommandResult watched = await AsAsync("olga", "campaign", "watch", id, "--agent", "a");
        Assert.Contains("'then.second' failed", watched.Output, StringComparison.Ordinal);
        Assert.Contains("left the lab", watched.Output, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server")]
    public async Task All_errors_in_allow_rules_are_reported_together()
    {
        string config = Home.File("wrong.yaml", """
            name: wrong
            allow:
              - owners: []
                cores: -1
              - owners: [Ann Smith, '@lab']
                data: [../elsewhere]
                hours: -2
            """);

        CommandResult refused = await Home.RunAsync("agent", "start", "--config", config, "--port", "0");

        refused.AssertRefused(
            HostConfiguration, "'allow.0.owners' is empty", "'allow.0.cores'", "'allow.1.owners' has 'Ann Smith'",
            "'allow.1.data' has '../elsewhere'", "'allow.1.hours'");
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Only_its_owner_or_an_operator_forgets_a_lost_campaign()
    {
        TestAgent a = await FoundAsync("allow: [{ owners: ['*'] }]");
        (await AsAsync("olga", "pool", "backup", "log.tar")).AssertSuccess();
        string anns = (await DispatchAsync("ann", "one")).AssertSuccess().Output.Trim();
        string bobs = (await DispatchAsync("bob", "one")).AssertSuccess().Output.Trim();
        (await AsAsync("olga", "pool", "restore", "log.tar", "--force")).AssertSuccess();
        await a.WaitForExitAsync(s_limit);
        await a.StartAsync();
        string[] forget = ["pool", "lost", "--forget", "-o", "quiet"];

        Assert.Contains("2 campaigns of ann, bob", (await AsAsync("nobody", "status")).Output);
        (await AsAsync("nobody", forget)).AssertRefused(NotAllowed);
        Assert.Equal(1, (await AsAsync("bob", [.. forget, anns])).ExitCode);
        Assert.Equal(bobs, (await AsAsync("bob", forget)).AssertSuccess().Output.Trim());
        Assert.Equal(anns, (await AsAsync("olga", forget)).AssertSuccess().Output.Trim());
    }

    // Olga is the founder and operator, Ann is in the group lab, and Bob has no group.
    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_trigger_needs_access_to_its_folder_and_stops_when_its_owner_is_revoked()
    {
        TestAgent a = await FoundAsync("allow: [{ owners: ['*'], data: [in] }]");
        string folder = Directory.CreateDirectory(Path.Combine(a.StateFolder, "data", "in")).FullName;
        string[] add = ["trigger", "add", "frames", TriggerTests.Template(_swarm), "--settle", "100ms", "--watch"];
        (await AsAsync("ann", [.. add, "a://private"])).AssertRefused(NotAllowed, "in none of the folders");
        (await AsAsync("ann", [.. add, "a://in"])).AssertSuccess();
        (await AsAsync("bob", "trigger", "remove", "frames")).AssertRefused(NotAllowed, "belongs to user ann");
        File.WriteAllText(Path.Combine(folder, "before"), "before");
        await Until.HoldsAsync(() => _swarm.Executions().Count > 0, s_limit, "the first file is processed");

        (await AsAsync("olga", "ca", "revoke", "ann", "--user", "--why", "left the lab")).AssertSuccess();
        await a.WaitForLogAsync("trust list 2 is active");
        File.WriteAllText(Path.Combine(folder, "after"), "after");

        await a.WaitForLogAsync("trigger frames cannot fire: its owner is not trusted");
        JsonElement listed = (await AsAsync("olga", "trigger", "list", "-o", "json")).AssertSuccess().Json[0];
        Assert.Equal(
            ("revoked", 1), (listed.GetProperty("state").GetString(), listed.GetProperty("started").GetInt32()));
    }

    private async Task<TestAgent> FoundAsync(string allow = "{}")
    {
        (await AsAsync("olga", "ca", "init", "--title", "lab", "--owner", "olga")).AssertSuccess();
        await UserAsync("ann", "--group", "lab");
        await UserAsync("bob");
        return await StartAsync("a", allow, "--accept-data-loss");
    }

    private async Task UserAsync(string name, params string[] flags)
    {
        string folder = Home.File($"of-{name}/swarm/user");
        (await AsAsync("olga", ["ca", "user", name, "--to", folder, .. flags])).AssertSuccess();
    }

    private async Task<TestAgent> StartAsync(string name, string allow, params string[] flags)
    {
        string[] issuer = _swarm.Agents.Count == 0 ? ["--issuer"] : [];
        string token =
            (await AsAsync("olga", ["ca", "token", "--for", name, "-o", "quiet", .. issuer])).AssertSuccess().Output;
        (await Home.RunWithInputAsync(token, "ca", "join", "-")).AssertSuccess();
        string config = Home.File($"{name}.yaml", $"name: {name}\n{(allow == "{}" ? "" : allow)}\n");
        return await _swarm.AddWithFlagsAsync(name, flags, config);
    }

    private Task<CommandResult> AsAsync(string user, params string[] arguments) => Home.RunAsAsync(user, arguments);

    // Dispatches one activity that writes its agent's name, or runs the given command.
    private async Task<CommandResult> DispatchAsync(string user, string what, params string[] verbs)
    {
        string command = what == "one" ? "echo \"$SWARM_AGENT\" > one.txt" : $"{what} > one.txt";
        await using ChildProgram program = ChildProgram.Start(
            [.. programs.Shape, "small", "--bash", "one", command, "--writes", "one.txt", .. verbs],
            [.. Home.Variables, Home.DataOf(user), new("SWARM_AGENT", "a")],
            Home.Folder);
        return await program.WaitAsync(TestHome.CommandTimeout);
    }

    private Task KnownToAsync(string id, string agent) => Until.HoldsAsync(
        async () => (await AsAsync("ann", "campaign", "show", id, "--agent", agent)).ExitCode == 0, s_limit,
        $"{agent} knows campaign {id}");

    private async Task<JsonElement> ShownAsync(string id) =>
        (await AsAsync("bob", "campaign", "show", id, "--agent", "a", "-o", "json")).AssertSuccess().Json;
}
