using System.Text.Json;
using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests.Installation;

/// <summary>The self-contained tarball on a host without .NET.</summary>
[Collection(InstallationCollection.Name)]
[Trait("Needs", "Packages")]
[Trait("Tier", "Full")]
public sealed class TarballTests(SourceBuild build, Packages packed) : IClassFixture<Packages>
{
    [RequiresTool("nats-server")]
    public async Task Its_agent_runs_campaigns_with_its_own_runtime_and_says_what_needs_dotnet()
    {
        await using TestHome host = new();
        await build.UnpackAsync(packed.Tarball, host);
        (await build.RunAsync(host, [host.File("share/swarm/install-nats.sh")])).AssertRefused(2, "--static FOLDER");
        Assert.Contains(
            "Apache", File.ReadAllText(host.File("lib/swarm/nats-server.LICENSE")), StringComparison.Ordinal);

        string tools = Directory.CreateDirectory(host.File("tools")).FullName;
        foreach (string tool in new[] { "setsid", "sh", "bash", "tr" })
        {
            File.CreateSymbolicLink(Path.Combine(tools, tool), RequiresToolAttribute.Find(tool)!);
        }

        Task<CommandResult> SwarmAsync(params string[] words) => build.RunAsync(
            host, [host.File("bin/swarm"), .. words], new("PATH", tools), new("DOTNET_ROOT", host.File("absent")),
            new("DOTNET_HOST_PATH", null));
        string[] start = ["agent", "start", "--detach", "--name", "bare", "--port", "0", "--accept-data-loss"];
        JsonElement started = (await SwarmAsync([.. start, "-o", "json"])).AssertSuccess().Json;

        string mapped = await File.ReadAllTextAsync($"/proc/{started.GetProperty("processId")}/maps");
        string runtime = SwarmBinary.IsNative ? "swarm" : "libcoreclr.so";
        Assert.Contains(host.File($"lib/swarm/{runtime}"), mapped, StringComparison.Ordinal);
        Assert.DoesNotContain("/shared/Microsoft.", mapped, StringComparison.Ordinal);
        (await SwarmAsync("campaign", "run", host.File("one.json", WorkflowText.Waiting("one", 0)))).AssertSuccess();
        string hello = Path.Combine(build.Campaigns, "hello", "campaign.cs");
        (await SwarmAsync("campaign", "run", hello, "--results", "out")).AssertSuccess();
        Assert.Equal("HELLO, SWARM\n", File.ReadAllText(host.File("out/loud.txt")));
        hello = host.File("hello.cs", $"#:property Optimize=true\n//{File.ReadAllText(hello)}");
        (await SwarmAsync("campaign", "run", hello)).AssertRefused(78, "#:property Optimize", "Install the .NET SDK");
        string call = host.File("call.cs", """
            var c = new Swarm.Sdk.Campaign("call");
            c.Step("square").Call(x => x * x, 3);
            await c.DispatchAsync();
            """);
        (await SwarmAsync("campaign", "run", call, "--results", "called")).AssertSuccess();
        Assert.Equal("9\n", File.ReadAllText(host.File("called/square/value.json")));

        // Where the SDK is installed, the tarball's command builds that file too.
        (await build.RunAsync(host, [host.File("bin/swarm"), "campaign", "run", hello])).AssertSuccess();
        (await SwarmAsync("data", "get", "hello/shout/loud.txt")).AssertSuccess();
        Assert.Equal("HELLO, SWARM\n", File.ReadAllText(host.File("loud.txt")));
        (await SwarmAsync("agent", "stop", "bare")).AssertSuccess();
    }

    [RequiresTool("nats-server", "bwrap", "gcc", "objdump", RequiresToolAttribute.OldGlibc)]
    public async Task Its_worker_is_native_and_no_program_needs_a_glibc_after_2_28()
    {
        const string Script = """
            objdump -T lib/swarm/swarm lib/swarm/swarm-worker > symbols
            grep -o 'GLIBC_2[0-9.]*' symbols | cut -d. -f2 | sort -n | tail -1 > glibc
            bin/swarm agent start --detach --name bare --port 0 --accept-data-loss --set workers.only=true
            bin/swarm worker token --to token
            bin/swarm worker start --token-file token --copy --scratch . &
            trap "kill $!; wait; bin/swarm agent stop bare" EXIT
            bin/swarm campaign run "$1/hello/campaign.cs" --results out
            readlink /proc/$!/exe > program
            """;
        await using TestHome host = new();
        await build.UnpackAsync(packed.Tarball, host);

        (await build.RunAsync(host, SourceBuild.WithoutSources("sh", "-ec", Script, "sh", build.Campaigns)))
            .AssertSuccess();

        Assert.InRange(int.Parse(File.ReadAllText(host.File("glibc"))), 2, 28);
        Assert.Equal(host.File("lib/swarm/swarm-worker") + "\n", File.ReadAllText(host.File("program")));
        Assert.Equal("HELLO, SWARM\n", File.ReadAllText(host.File("out/loud.txt")));
    }
}
