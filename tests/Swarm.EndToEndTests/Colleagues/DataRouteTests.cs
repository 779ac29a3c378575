using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Wire;
using Xunit;
using static Swarm.EndToEndTests.Colleagues.SharedFacility;

namespace Swarm.EndToEndTests.Colleagues;

/// <summary>
/// Every route to data, taken by two colleagues and an operator. Each secret is a word, and a user has reached it if
/// the word is in anything that the route gave them. docs/reference/authorisation.md has the rules.
/// </summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class DataRouteTests
{
    private const string All = "ann bob operator";
    private const string Bob = "bob operator";

    private const string Untidy = """
        var c = new Swarm.Sdk.Campaign("untidy");
        c.Step("work").Bash("echo bobs-leftover > undeclared").On("store");
        await c.DispatchAsync();
        """;

    private const string Call = """
        var c = new Swarm.Sdk.Campaign("call");
        _ = c.Step("work").Call(() => "bobs-value").On("store");
        await c.DispatchAsync();
        """;

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(2);
    private static readonly string[] s_users = ["ann", "bob", Operator];

    // Large enough that a client first asks whether the agent has it.
    private static readonly string s_upload = "bobs-upload".PadRight(Upload.MinAskedBytes);
    private static readonly Digest s_uploaded = Digest.Of(Encoding.UTF8.GetBytes(s_upload));
    private static readonly Digest s_result = Digest.Of("bobs-result\n"u8);

    private readonly ConcurrentDictionary<string, ChildProgram> _dashboards = [];
    private SharedFacility _facility = null!;
    private int _folders;

    private string LoginRoot => _facility["login"].File("root");

    private string NodeRoot => _facility["hpc"].File("root");

    [RequiresTool("nats-server", "bwrap", AsOrdinaryUser = true)]
    public async Task Each_route_gives_a_secret_only_to_those_who_may_read_it()
    {
        await using SharedFacility facility = _facility = await StartAsync("bob");
        await using ChildProgram worker = await AddPlacesAsync();
        string nonce = await AddSecretsAsync();
        string server = $"http://127.0.0.1:{LoopbackPort.Reserve()}/";
        using HttpListener empty = new() { Prefixes = { server } };
        empty.Start();
        Task refusing = RefuseAllAsync(empty);
        string edge = facility.AddressOf("edge", "edge");
        (string Route, string Secret, string Readers, Func<string, Task<string>> Take)[] table =
        [
            ("data get, a world-readable file", "open-data", All, Get("store://open")),
            ("data get, a closed folder", "closed-data", Operator, Get("store://closed")),
            ("data get, a file in it", "closed-data", Operator, Get("store://closed/secret-name")),
            ("data get, a published file", "bobs-result", Bob, Get("store://open/bob/out")),
            ("data get, the folder above it", "bobs-result", Bob, Get("store://open")),
            ("data get, at another agent", "bobs-result", Bob, Get("store://open/bob", "--agent", edge)),
            ("data get, by campaign", "bobs-result", Bob, Get("bobs/work")),
            ("data get, the campaign's folder", "bobs-result", Bob, Get("store://campaigns/bobs")),
            ("data get, leftovers", "bobs-leftover", Bob, Get("untidy", "--leftovers")),
            ("data get, a value in the log", "bobs-value", Bob, Get("call/work/value.json", "--agent", edge)),
            ("data get, its path", "bobs-value", Bob, Get("store://campaigns/call/work/value.json")),
            ("that path as an input", "bobs-value", Bob, Run("edge", "store://campaigns/call/work/value.json")),
            ("a value in the log, with its event", "bobs-value", Bob, WatchAsync),
            ("data ls", "\"out\"", Bob, Command("data", "ls", "bobs", "--all", "-o", "json")),
            ("data locate, names", "secret-name", Operator, Command("data", "locate", "store://closed")),
            ("a reference, a world-readable file", "open-data", All, Run("store", "store://open/x")),
            ("a reference, at its agent", "closed-data", Operator, Run("store", "store://closed/secret-name")),
            ("a reference, at another agent", "bobs-result", Bob, Run("edge", "store://open/bob/out")),
            ("a reference, as file://", "bobs-result", Bob, Run("store", $"file://{facility.Root}/open/bob/out")),
            ("an output of an earlier campaign", "bobs-result", Bob, Run("store", "earlier:bobs")),
            ("the program itself", "closed-data", Operator, Run("store", "", $"cat {facility.Root}/closed/*")),
            ("the digest of a result", "bobs-result", Bob, Get($"{s_result}", "--agent", edge)),
            ("the digest of an upload", "bobs-upload", Bob, Get($"{s_uploaded}")),
            ("a digest as a pin", "bobs-result", Bob, Run("store", $"{server}x#sha256={s_result}")),
            ("a digest as a bundled file", "bobs-upload", Bob, BundleAsync),
            ("a digest in place of an upload", "confirmed", Bob, ConfirmAsync),
            ("reuse of a repeatable result", nonce, "bob", Run("store", "", "head -c 9 /dev/urandom | base64")),
            ("logs of an activity", "bobs-log", Bob, Command("activity", "logs", "bobs/work")),
            ("logs of a campaign", "bobs-log", Bob, Command("campaign", "logs", "bobs")),
            ("the command", "bobs-log", Bob, Command("activity", "show", "bobs/work", "-o", "json")),
            ("provenance", "bobs-log", Bob, Command("campaign", "export", "bobs", "--format", "prov")),
            ("lineage of a digest", "\"bobs\"", Bob, Command("data", "lineage", $"{s_result}", "-o", "json")),
            ("activity debug", "bobs-upload", Bob, DebugAsync),
            ("a worker, by reference", "bobs-result", Bob, Run("login", "store://open/bob/out")),
            ("a worker, its program", "closed-data", Operator, Run("login", "", $"cat {LoginRoot}/x")),
            ("a linked site, as an input", "bobs-result", Bob, Run("site:hpc", "store://open/bob/out")),
            ("a linked site, a world-readable file", "open-there", All, Get("site:hpc/node://open")),
            ("a linked site, data get", "bobs-there", Bob, Get("site:hpc/node://bob/out")),
            ("a linked site, a reference", "bobs-there", Bob, Run("site:hpc", "site:hpc/node://bob/out")),
            ("a linked site, its program", "bobs-there", Operator, Run("site:hpc", "", $"cat {NodeRoot}/bob/out")),
            ("the dashboard, a preview", "bobs-result", Bob, Page($"previews/{s_result}")),
            ("the dashboard, a download", "bobs-upload", Bob, Page($"files/{s_uploaded}")),
            ("the dashboard, a log", "bobs-log", Bob, Page("campaigns/bobs/activities/0/attempts/1/log")),
            ("a trigger", "bobs-late", Bob, FireAsync),
        ];

        List<string> wrong = [];
        foreach ((string route, string secret, string readers, Func<string, Task<string>> take) in table)
        {
            string[] got = await Task.WhenAll(s_users.Select(take));
            string reached = string.Join(' ', s_users.Where((_, i) => got[i].Contains(secret)));
            if (reached != readers)
            {
                wrong.Add($"{route}: '{reached}' instead of '{readers}'\n"
                    + string.Join('\n', s_users.Select((user, i) => $"  {user}: {Printable.Of(got[i], 1500)}")));
            }
        }

        empty.Stop();
        await Task.WhenAny(refusing);
        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }

    private static async Task RefuseAllAsync(HttpListener listener)
    {
        while (true)
        {
            using HttpListenerResponse response = (await listener.GetContextAsync()).Response;
            response.StatusCode = 404;
        }
    }

    private static string TextIn(string folder) => !Directory.Exists(folder) ? ""
        : string.Concat(Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Select(File.ReadAllText));

    // A second host, a login node with a worker, and a linked site that has opened nothing.
    private async Task<ChildProgram> AddPlacesAsync()
    {
        await _facility.AddHostAsync("edge");
        TestHome login =
            await _facility.AddHostAsync("login", "--set", "workers.only=true", "--set", "fabric.root=root");
        (await login.RunAsync("worker", "token", "--to", "token")).AssertSuccess();
        TestHome site = await _facility.FoundAsync("hpc", "node", Support.LinkedSites.AllowFlags);
        string token =
            (await site.RunAsync("site", "invite", "lab", "--as", "hpc", "--cores", "4")).AssertSuccess().Output;
        (await _facility[Operator].RunWithInputAsync(token, "site", "link", "-")).AssertSuccess();
        await Until.HoldsAsync(
            async () => (await _facility[Operator].RunAsync("site", "list")).Output.Contains("connected"),
            s_limit,
            "the link");
        return login.Start(["worker", "start", "--token-file", "token", "--scratch", "scratch"]);
    }

    // Returns the random result of bob's repeatable activity.
    private async Task<string> AddSecretsAsync()
    {
        _facility.Write("open/x", "open-data");
        _facility.Write("closed/secret-name", "closed-data", folderMode: "700");
        _facility.Write($"{LoginRoot}/x", "closed-data", mode: "600");
        _facility.Write($"{NodeRoot}/open/x", "open-there");
        TestHome bob = _facility["bob"];
        bob.File("upload", s_upload);
        string[][] runs =
        [
            ["--id", "bobs", .. Job("echo bobs-log >&2; echo bobs-result", "store", "upload", "store://open/bob")],
            Job("echo bobs-there", "site:hpc", saveTo: "site:hpc/node://bob"),
            ["--id", "untidy", bob.File("untidy.cs", Untidy)],
            ["--id", "call", bob.File("call.cs", Call)],
            Job("echo late", saveTo: "store://late/bobs-late"),
            ["--results", "nonce", .. Job("head -c 9 /dev/urandom | base64")],
        ];
        foreach (string[] run in runs)
        {
            (await bob.RunAsync(["campaign", "run", .. run])).AssertSuccess();
        }

        _facility.Write("late/marker", "");
        return File.ReadAllText(bob.File("nonce/work/out"));
    }

    private Func<string, Task<string>> Command(params string[] words) => async user =>
    {
        CommandResult result = await _facility[user].RunAsync(words);
        return result.Output + result.Error;
    };

    // The command gets the name of a new folder, whose files count as its output.
    private Func<string, Task<string>> Saving(Func<string, string[]> words) => async user =>
    {
        string folder = _facility[user].File($"got-{Interlocked.Increment(ref _folders)}/");
        return await Command(words(folder))(user) + TextIn(folder);
    };

    private Func<string, Task<string>> Get(string reference, params string[] flags) =>
        Saving(folder => ["data", "get", reference, folder, .. flags]);

    private Func<string, Task<string>> Run(string agent, string input, string line = "cat in") =>
        Saving(folder => ["campaign", "run", "--results", folder, .. Job(line, agent, input)]);

    private Task<string> DebugAsync(string user) =>
        Saving(folder => ["activity", "debug", "bobs/work", "--to", folder, "--run"])(user);

    private Func<string, Task<string>> Page(string path) => async user =>
    {
        // It ends with its home.
        ChildProgram dashboard =
            _dashboards.GetOrAdd(user, _ => _facility[user].Start(["dashboard", "--no-browser", "-o", "quiet"]));
        await Until.HoldsAsync(() => dashboard.Output.Count > 0, s_limit, "the dashboard's URL");
        Uri start = new(dashboard.Output[0]);
        using HttpClient browser = new();
        (await browser.GetAsync(start)).EnsureSuccessStatusCode();
        using HttpResponseMessage page = await browser.GetAsync(new Uri(start, path.TrimStart('/')));
        return await page.Content.ReadAsStringAsync();
    };

    // The SDK always uploads what it bundles, so this campaign is put together by hand.
    private async Task<string> BundleAsync(string user)
    {
        ActivitySpec work = new()
        {
            Name = "work",
            Plugin = "shell",
            Arguments = ["cat", "in"],
            Inputs = [ActivityInput.Of(DataRef.Parse("in"))],
        };
        CampaignGraph graph =
            CampaignGraph.Create(CampaignId.New(), "job", [work], [new("in", s_upload.Length, s_uploaded, false)]);
        using SwarmClient client = _facility.Connect(user);
        try
        {
            await client.SubmitAsync(new FrozenCampaign(graph, CampaignBytes.Encode(graph), []), default);
        }
        catch (SwarmException refused) when (refused.Code == ErrorCode.NotAllowed)
        {
            return refused.Message;
        }

        return await Command("activity", "logs", $"{graph.Id}/work", "--follow")(user);
    }

    private async Task<string> WatchAsync(string user)
    {
        using SwarmClient client = _facility.Connect(user);
        return string.Concat(await client.WatchAsync("call", 0, 0, default, withValues: true)
            .Select(change => Encoding.UTF8.GetString(change.Value.Span)).ToListAsync());
    }

    private async Task<string> ConfirmAsync(string user)
    {
        using SwarmClient client = _facility.Connect(user);
        using var call = client.Connection.ForUploads(0).Put();
        return await Upload.ConfirmAsync(call, s_uploaded, "", default) ? "confirmed" : "it has to be sent";
    }

    // The oldest file fires first, so nothing else fires after the marker.
    private async Task<string> FireAsync(string user)
    {
        (await _facility[user].RunAsync(
            [
                "trigger", "add", "--watch", "store://late", "--pattern", "**/*", "--existing", "--settle", "100ms",
                $"of-{user}", .. Job("true", input: "trigger"),
            ])).AssertSuccess();
        using SwarmClient client = _facility.Connect(user);
        string fired = "";
        await Until.HoldsAsync(
            async () =>
            {
                fired = "";
                foreach (Sdk.Views.CampaignSummary campaign in await client.ListCampaignsAsync())
                {
                    fired += !campaign.Id.StartsWith($"of-{user}-", StringComparison.Ordinal) ? ""
                        : string.Join(' ', (await client.ShowActivityAsync(campaign.Id, "work")).Inputs);
                }

                return fired.Contains("marker");
            },
            s_limit,
            "the firing for the marker");
        return fired + await Command("trigger", "list", "-o", "json")(user);
    }
}
