using Swarm.Sdk;

namespace Swarm.EndToEndTests.Colleagues;

/// <summary>
/// A swarm of <c>swarm init</c> with the default rules: the operator's host <c>store</c>, and the colleague
/// <c>ann</c> and any others, each with a home of their own.
/// </summary>
internal sealed class SharedFacility : IAsyncDisposable
{
    internal const string Operator = "operator";

    private static readonly string[] s_onLoopback = ["--port", "0", "--set", "listen=127.0.0.1"];

    // Takes a shell line, the agent, the input or "", and the destination or "".
    private const string Campaign = """
        using Swarm.Sdk;
        var c = new Campaign("job");
        var work = c.Step("work").Bash(args[0]).Stdout("out").On(args[1]);
        Input InputOf(string text) => text == "trigger" ? Trigger.File
            : text.StartsWith("earlier:") ? Campaign.OutputOf(text[8..], "work", "out") : new Input(text);
        work = args[2] == "" ? work.Repeatable() : work.Reads(InputOf(args[2]).As("in"));
        if (args[3] != "") { c.Transfer("save", from: work.Output, to: args[3]); }
        await c.DispatchAsync();
        """;

    private readonly Dictionary<string, TestHome> _homes = [];

    internal TestHome this[string name] => _homes[name];

    internal string Root => this[Operator].File("root");

    internal static async Task<SharedFacility> StartAsync(params string[] others)
    {
        SharedFacility facility = new();
        try
        {
            await facility.FoundAsync(Operator, "store");
            await Task.WhenAll(others.Prepend("ann").Select(name => facility.JoinAsync(name, ["--user"])));
            return facility;
        }
        catch
        {
            await facility.DisposeAsync();
            throw;
        }
    }

    /// <summary>The arguments that make <c>job.cs</c> run a shell line.</summary>
    internal static string[] Job(string line, string agent = "store", string input = "", string saveTo = "") =>
        ["job.cs", "--", line, agent, input, saveTo];

    /// <summary>Founds a swarm whose root is the folder <c>root</c> of a new home.</summary>
    internal async Task<TestHome> FoundAsync(string name, string agent, params string[] flags)
    {
        TestHome home = Add(name);
        string[] root = ["--set", $"fabric.root={home.File("root")}"];
        (await home.RunAsync(["init", "--name", agent, .. s_onLoopback, "--accept-data-loss", .. root, .. flags]))
            .AssertSuccess();
        return home;
    }

    /// <summary>Adds an ordinary host.</summary>
    internal Task<TestHome> AddHostAsync(string name, params string[] flags) =>
        JoinAsync(name, [], [.. s_onLoopback, .. flags]);

    /// <summary>Writes a file of the operator with the modes of it and its folder.</summary>
    internal void Write(string path, string text, string mode = "644", string folderMode = "755")
    {
        string full = Path.Combine(Root, path);
        File.SetUnixFileMode(Directory.CreateDirectory(Path.GetDirectoryName(full)!).FullName, ModeOf(folderMode));
        File.WriteAllText($"{full}.tmp", text);
        File.SetUnixFileMode($"{full}.tmp", ModeOf(mode));
        File.Move($"{full}.tmp", full);
    }

    /// <summary>A client with a user's certificate, at one agent.</summary>
    internal SwarmClient Connect(string user, string host = Operator, string agent = "store") => SwarmClient.Connect(
        new AgentLocator(this[user].Variables.DistinctBy(one => one.Key).ToDictionary().GetValueOrDefault)
            .Locate(AddressOf(host, agent)));

    internal string AddressOf(string host, string agent) =>
        $"127.0.0.1:{File.ReadAllText(Path.Combine(this[host].StateOf(agent), "port")).Trim()}";

    public async ValueTask DisposeAsync()
    {
        foreach (TestHome home in _homes.Values)
        {
            await home.DisposeAsync();
        }
    }

    private static UnixFileMode ModeOf(string octal) => (UnixFileMode)Convert.ToInt32(octal, 8);

    private TestHome Add(string name)
    {
        TestHome home = _homes[name] = new();
        home.File("job.cs", Campaign);
        return home;
    }

    private async Task<TestHome> JoinAsync(string name, string[] kind, params string[] flags)
    {
        TestHome home = Add(name);
        string invitation = (await this[Operator].RunAsync(["invite", name, .. kind])).AssertSuccess().Output;
        (await home.RunWithInputAsync(invitation, ["join", .. flags])).AssertSuccess();
        return home;
    }
}
