using System.Text.RegularExpressions;
using Xunit;
using static Swarm.EndToEndTests.Compatibility.CommonFixtureChecks;
using static Swarm.EndToEndTests.Compatibility.ReleasedState;

namespace Swarm.EndToEndTests.Compatibility;

/// <summary>Today's agent continues a swarm that <c>swarm init</c> has founded, with its colleague.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class FourthReleaseStateTests(TestPrograms programs, ITestOutputHelper output)
    : IClassFixture<TestPrograms>
{
    // 'swarm init' names the operator after the account that made the fixture.
    private const string Operator = "swarm-test";

    [RequiresTool("nats-server")]
    public Task Its_users_keep_their_files_and_its_functions_waits_and_kept_programs_continue() => ContinueAsync("v4");

    [RequiresTool("nats-server")]
    public Task The_same_holds_for_the_swarm_of_the_fifth_release() => ContinueAsync("v5");

    private async Task ContinueAsync(string release)
    {
        await using TestSwarm swarm = await StartAsync(release);

        await AssertAsReleasedAsync(swarm, "*", "init/expected");
        await AssertFilesAsync(swarm);

        // The keeper has died with its host, so the program starts again without waiting for its lease.
        Assert.Equal("Completed", (await swarm.WaitForEndAsync("kept", "first")).State);
        Assert.Equal("attempt 2\n", await FetchAsync(swarm, "kept/sleep/out.txt"));

        CampaignJson waited = await swarm.WaitForEndAsync("waiting", "first");
        Assert.Equal("Completed", waited.State);
        Assert.True(waited.AttemptsOf("write") > 1, "it has waited");
        Assert.Equal("free\n", await FetchAsync(swarm, "waiting/write/out.txt"));

        // The released assembly runs on today's SDK, with a captured variable, records and an array as its values.
        CampaignJson called = await swarm.WaitForEndAsync("functions", "first");
        Assert.Equal("Completed", called.State);
        Assert.All(["fit-2", "grid", "best"], name => Assert.Equal(1, called.AttemptsOf(name)));
        Assert.Equal("50009", (await FetchAsync(swarm, "functions/best/value.json")).Trim());
    }

    private static async Task AssertFilesAsync(TestSwarm swarm)
    {
        Assert.Equal("NOTES OF OPERATOR\n", await FetchAsync(swarm, "of-operator/shout/loud.txt"));
        Assert.Equal("published by operator\n", await FetchAsync(swarm, "first://shared/operator.txt"));
        Assert.Equal("upload of operator\n", await FetchAsync(swarm, UploadOf("operator")));
        Assert.Equal("upload of ann\n", await FetchAsync(swarm, UploadOf("ann")));

        Assert.Equal("NOTES OF ANN\n", await FetchAsAsync("ann", "of-ann/shout/loud.txt"));
        (await GetAsAsync("ann", "of-operator/shout/loud.txt")).AssertRefused(77);

        // Both files were published world-readable, and only the log says whose they are.
        Assert.Equal("published by ann\n", await FetchAsAsync("ann", "first://shared/ann.txt"));
        Assert.Equal("published by operator\n", await FetchAsAsync("bob", "first://shared/operator.txt"));
        (await GetAsAsync("bob", "first://shared/ann.txt")).AssertRefused(77);
        (await GetAsAsync("bob", UploadOf("ann"))).AssertRefused(77);

        string shared = Path.Combine(swarm.Home.StateOf("first"), "data", "shared");
        await Until.HoldsAsync(
            () => !File.GetUnixFileMode(Path.Combine(shared, "ann.txt")).HasFlag(UnixFileMode.OtherRead),
            TimeSpan.FromMinutes(2),
            "the colleague's file is closed");
        File.Move(Path.Combine(shared, "ann.txt"), Path.Combine(shared, "moved.txt"));
        (await GetAsAsync("bob", "first://shared/moved.txt")).AssertRefused(77);
        Assert.Equal("published by ann\n", await FetchAsync(swarm, "first://shared/moved.txt"));
        Assert.Equal("published by operator\n", await FetchAsAsync("bob", "first://shared/operator.txt"));

        string UploadOf(string user) => File.ReadAllText(swarm.Home.File($"init/upload-of-{user}")).Trim();

        Task<CommandResult> GetAsAsync(string user, string reference) =>
            swarm.Home.RunAsAsync(user, "data", "get", reference, "fetched.txt", "--agent", "first");

        async Task<string> FetchAsAsync(string user, string reference)
        {
            (await GetAsAsync(user, reference)).AssertSuccess();
            return File.ReadAllText(swarm.Home.File("fetched.txt"));
        }
    }

    private async Task<TestSwarm> StartAsync(string release)
    {
        TestSwarm swarm = TestSwarm.Empty(programs, output);
        try
        {
            TestHome home = swarm.Home;
            ReleasedFixture.ExtractTo(release, home.Folder);
            string state = home.StateOf("first");
            Directory.CreateDirectory(Path.GetDirectoryName(state)!);
            Directory.Move(home.File("first"), state);

            // These users can read, but cannot submit: the log accepts a new root only from the holder of the old one.
            await IssueNewCertificatesAsync(
                state,
                home.File("issuer"),
                [],
                [
                    (Operator, ["founder", "operator"], home.File("data/swarm/user")),
                    ("ann", ["sandboxed"], $"{home.DataOf("ann").Value}/swarm/user"),
                    ("bob", ["sandboxed"], $"{home.DataOf("bob").Value}/swarm/user"),
                ]);

            // The remembered ports may be taken here.
            string settings = Path.Combine(state, "settings.yaml");
            File.WriteAllLines(
                settings, File.ReadAllLines(settings).Where(line => !Regex.IsMatch(line, "[pP]ort:|advertise|broker")));

            // The wait may have reached its limit, and then the next try is the last.
            File.WriteAllText(Path.Combine(state, "data", "disk"), "free\n");
            await swarm.AddWithFlagsAsync("first", []);
            return swarm;
        }
        catch
        {
            await swarm.DisposeAsync();
            throw;
        }
    }
}
