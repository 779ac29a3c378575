using System.Reflection;
using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>
/// The end-to-end tests run without privileges, so they meet the file modes and the shared inputs that users meet.
/// </summary>
[Collection<CommandCollection>]
public sealed class OrdinaryUserTests(SoloSwarm solo, ITestOutputHelper output) : IDisposable
{
    // More than is copied for one attempt.
    private const string Enlarge = "truncate -s 65M";

    public void Dispose() => solo.WriteLogs(output);

    // Otherwise test.sh would run it as the ordinary user, who skips it, or leave it out without counting it.
    [Fact]
    public void A_test_that_needs_root_has_the_traits_by_which_it_gets_root() => Assert.Empty(
        from type in typeof(OrdinaryUserTests).Assembly.GetTypes()
        from test in type.GetMethods()
        where test.GetCustomAttribute<RequiresToolAttribute>() is { AsRoot: true }
        let traits = test.CustomAttributes.Concat(type.CustomAttributes)
            .Where(attribute => attribute.AttributeType == typeof(TraitAttribute))
            .Select(trait => $"{trait.ConstructorArguments[0].Value}={trait.ConstructorArguments[1].Value}")
        where !traits.Contains("User=Root") || !traits.Contains("Tier=Full")
        select $"{type.Name}.{test.Name}");

    [RequiresTool("nats-server", AsOrdinaryUser = true)]
    public async Task An_activity_that_unlocks_and_changes_a_shared_input_fails_but_may_touch_it()
    {
        TestSwarm swarm = await solo.UseAsync();

        string id = await swarm.DispatchAsync(
            "solo", "unlocked",
            "--bash", "one", $"echo 1 > f; {Enlarge} f", "--writes", "f",
            "--bash", "two", $"echo 2 > f; {Enlarge} f", "--writes", "f",
            "--bash", "change", "chmod 644 f; echo changed >> f", "--reads", "one",
            "--bash", "touch", "touch f", "--reads", "two");

        CampaignJson facts = await swarm.WaitForEndAsync(id, "solo");
        Assert.Equal(("Failed", "Completed"), (facts.StateOf("change"), facts.StateOf("touch")));
        Assert.Contains(".Writable()", facts.RootCause, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server", AsOrdinaryUser = true)]
    public async Task A_command_that_says_that_it_unlocks_its_input_gets_a_copy()
    {
        TestSwarm swarm = await solo.UseAsync();

        string id = await swarm.DispatchAsync(
            "solo", "unlocks",
            "--bash", "make", $"seq 40999 > f; {Enlarge} f", "--writes", "f",
            "--bash", "change", "test $(stat -c %h f) = 1 && chmod u+w f && : > f", "--reads", "make");

        Assert.Equal("Completed", (await swarm.WaitForEndAsync(id, "solo")).StateOf("change"));
        (await swarm.RunAsync("data", "get", $"{id}/make/f", "unlocked")).AssertSuccess();
        Assert.Equal(41000, File.ReadLines(swarm.Home.File("unlocked")).Count());
    }

    [RequiresTool("nats-server", AsOrdinaryUser = true)]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task The_producer_of_an_input_that_is_unlocked_and_changed_keeps_its_result()
    {
        TestSwarm swarm = await solo.UseAsync();
        string root = swarm.Home.File("root.txt");
        const string Make =
            "mkdir d; seq 39999 > d/large; seq 49999 > d/moved; for i in {1..70}; do seq $i > d/$i; done; "
            + $"{Enlarge} d/large d/moved";

        string id = await swarm.DispatchAsync(
            "solo", "kept",
            "--bash", "make", $"{Make}; echo -n ${{PWD%/.swarm/*}} > {root}", "--writes", "d",
            "--bash", "change", "chmod 644 d/*; for f in d/*; do : > $f; done; mv d/moved m", "--reads", "make");

        Assert.Equal("Failed", (await swarm.WaitForEndAsync(id, "solo")).StateOf("change"));
        (await swarm.RunAsync("data", "get", $"{id}/make", "kept")).AssertSuccess();
        Assert.All([swarm.Home.File("kept"), $"{File.ReadAllText(root)}/campaigns/{id}/make"], folder => Assert.Equal(
            [40000, 50000, 70],
            ((string[])["large", "moved", "70"]).Select(name => File.ReadLines($"{folder}/d/{name}").Count())));
    }

    [RequiresTool("nats-server", AsOrdinaryUser = true)]
    public async Task An_activity_cannot_change_an_input_that_it_shares_with_others()
    {
        TestSwarm swarm = await solo.UseAsync();

        string id = await swarm.DispatchAsync(
            "solo", "shared",
            "--bash", "make", $"id -u > uid.txt; {Enlarge} made.txt", "--writes", "uid.txt", "--writes", "made.txt",
            "--bash", "change", "echo changed >> made.txt", "--reads", "make");

        CampaignJson facts = await swarm.WaitForEndAsync(id, "solo");
        Assert.Equal("Failed", facts.StateOf("change"));
        Assert.Contains("Permission denied", facts.RootCause, StringComparison.Ordinal);
        (await swarm.RunAsync("data", "get", $"{id}/make", "made")).AssertSuccess();
        Assert.Equal(65 << 20, new FileInfo(swarm.Home.File("made/made.txt")).Length);
        Assert.NotEqual("0\n", File.ReadAllText(swarm.Home.File("made/uid.txt")));
    }

    [RequiresTool("nats-server", AsOrdinaryUser = true)]
    public async Task Read_only_folders_of_an_activity_are_collected_read_and_removed()
    {
        TestSwarm swarm = await solo.UseAsync();
        const string Litter =
            "mkdir -p cache/deep closed; touch cache/deep/x closed/x; chmod -R a-w cache; chmod 0 closed";

        string id = await swarm.DispatchAsync(
            "solo", "modes",
            "--bash", "make", $"mkdir -p out/sub; echo 1 > out/sub/a; chmod -R a-w out; {Litter}", "--writes", "out/",
            "--bash", "use", $"cat out/sub/a > b; chmod 400 b; {Litter}", "--reads", "make", "--writes", "b");

        CampaignJson facts = await swarm.WaitForEndAsync(id, "solo");
        Assert.True(facts.State == "Completed", $"{facts.State}: {facts.RootCause}");
        for (int round = 0; round < 2; round++)
        {
            (await swarm.RunAsync("data", "get", id, "modes", "--all")).AssertSuccess();
            Assert.Equal("1\n", File.ReadAllText(swarm.Home.File("modes/use/b")));
        }

        string runs = Path.Combine(swarm.Founder.StateFolder, "data", ".swarm", "runs", id);
        await Until.HoldsAsync(
            () => !Directory.Exists(runs) || Directory.GetFileSystemEntries(runs).Length == 0,
            TestHome.CommandTimeout,
            "the workspaces are removed");
    }

    [RequiresTool("nats-server", AsOrdinaryUser = true)]
    public async Task An_unreadable_folder_in_an_input_or_an_output_fails_at_once_with_the_remedy()
    {
        TestSwarm swarm = await solo.UseAsync();
        string closed = Directory.CreateDirectory(swarm.Home.File("reads/closed")).FullName;
        File.SetUnixFileMode(closed, UnixFileMode.None);
        CommandResult refused = await swarm.TryDispatchAsync(
            "solo", null, "input", "--bash", "list", "ls reads", "--reads", "reads");
        Directory.Delete(closed);

        string id = await swarm.DispatchAsync(
            "solo", "output",
            "--bash", "make", $"{swarm.RecordExecution}; mkdir -p d/e; touch d/e/f; chmod 0 d/e", "--writes", "d");

        refused.AssertRefused(2, "reads/closed", "make it readable");
        CampaignJson facts = await swarm.WaitForEndAsync(id, "solo");
        Assert.Equal("OutputRejected", facts.CodeOf("make"));
        Assert.Contains("make it readable", facts.RootCause, StringComparison.Ordinal);
        Assert.Single(swarm.Executions());

        // The workspace of a failure is kept, and the test's home must be removable.
        await SystemTool.RunAsync("chmod", "-R", "u+rwX", Path.Combine(swarm.Founder.StateFolder, "data"));
    }

    [RequiresTool("nats-server", AsOrdinaryUser = true)]
    public async Task An_unwritable_folder_or_an_unreadable_file_is_named_with_the_remedy()
    {
        TestSwarm swarm = await solo.UseAsync();
        string id = await swarm.DispatchAsync("solo", "denied", "--bash", "make", "echo 1 > x", "--writes", "x");
        await swarm.WaitForEndAsync(id, "solo");
        string closed = Directory.CreateDirectory(
            swarm.Home.File("closed"), UnixFileMode.UserRead | UnixFileMode.UserExecute).FullName;
        string hidden = swarm.Home.File("unreadable.json", WorkflowText.Waiting("one", 0));
        File.SetUnixFileMode(hidden, UnixFileMode.None);
        string[][] commands =
        [
            ["data", "get", $"{id}/make/x", $"{closed}/x"], ["data", "get", id, closed],
            ["campaign", "export", id, "--to", $"{closed}/x"], ["campaign", "report", id, "--to", $"{closed}/x"],
            ["pool", "backup", $"{closed}/x"], ["data", "put", hidden], ["campaign", "run", hidden],
        ];

        foreach (string[] command in commands)
        {
            (await swarm.RunAsync(command)).AssertRefused(
                74, "Permission denied", command[^1] == hidden ? $"file '{hidden}'" : $"folder '{closed}'", "ls -l");
        }
    }
}
